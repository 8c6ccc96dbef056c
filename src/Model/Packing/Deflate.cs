using System.IO.Compression;

namespace Hhs.Model.Packing;

/// <summary>Bytes compressed in memory: by deflate, which browsers have, too.</summary>
internal static class Deflate
{
    public static byte[] Compress(ReadOnlySpan<byte> bytes)
    {
        using var compressed = new MemoryStream(bytes.Length / 8);   // texts of one log shrink to a fraction
        using (var deflate = new DeflateStream(compressed, CompressionLevel.Optimal, leaveOpen: true)) deflate.Write(bytes);
        return compressed.ToArray();
    }

    /// <summary>Decompresses bytes of anybody; false unless they come to exactly the length given.</summary>
    public static bool TryExpand(ReadOnlyMemory<byte> compressed, int length, out byte[] bytes)
    {
        // Grows with what comes: a few bytes that promise millions are not believed.
        bytes = new byte[Math.Min(length, Math.Max(compressed.Length, 1024) * 4)];
        using var deflate = new DeflateStream(new MemoryStream(compressed.ToArray()), CompressionMode.Decompress);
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
