using System.IO.Compression;
using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>Compresses bytes in memory with Deflate, which is also available in browsers.</summary>
internal static class Deflate
{
    public static byte[] Compress(ReadOnlySpan<byte> bytes)
    {
        // Start with a small capacity, because JSON payloads usually compress to a small fraction of their size.
        using var compressed = new MemoryStream(bytes.Length / 8);
        using (var deflate = new DeflateStream(compressed, CompressionLevel.Optimal, leaveOpen: true)) deflate.Write(bytes);
        return compressed.ToArray();
    }

    /// <summary>Decompresses untrusted bytes. Returns false if they are corrupt, or if the result does not have exactly the given length.</summary>
    public static bool TryDecompress(ReadOnlyMemory<byte> compressed, int length, out byte[] bytes)
    {
        // Grow the buffer as data arrives, so that a tiny input cannot force a huge allocation by claiming a large length.
        bytes = new byte[Math.Min(length, Math.Max(compressed.Length, 1024) * 8L)];
        if (!MemoryMarshal.TryGetArray(compressed, out var input)) input = compressed.ToArray();
        using var deflate = new DeflateStream(new MemoryStream(input.Array!, input.Offset, input.Count), CompressionMode.Decompress);
        try
        {
            int at = 0;
            while (deflate.Read(bytes, at, bytes.Length - at) is > 0 and var read)
            {
                at += read;
                if (at == bytes.Length && at < length) Array.Resize(ref bytes, (int)Math.Min(length, at * 2L));
            }
            return at == length && deflate.ReadByte() < 0;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
