using System.Buffers;
using System.IO.Compression;

namespace Hhs.Sqlite;

/// <summary>Compresses a block of large payloads with Brotli. Only a device's store has such blocks.</summary>
/// <remarks>
/// An editor that autosaves writes nearly the same text again and again. Deflate looks back only 32 KiB, so it would miss the previous version.
/// The format is a zero byte, the length before compression as a varint, and the compressed output of <see cref="TextPacker"/>.
/// Other blocks start with their number of payloads, which is never zero.
/// </remarks>
internal static class LargePayloadCodec
{
    /// <summary>Returns whether the payloads are large enough for this format.</summary>
    internal static bool Suits(TextPacker payloads) => payloads.Count > 1 && payloads.TextBytes / payloads.Count >= AverageBytesMin;

    internal static byte[] Compress(TextPacker payloads)
    {
        byte[] plain = payloads.ToArray(deflates: false);
        byte[] stored = new byte[1 + Varint.BytesMax + BrotliEncoder.GetMaxCompressedLength(plain.Length)];
        int start = 1 + Varint.Write(plain.Length, stored.AsSpan(1));
        return BrotliEncoder.TryCompress(plain, stored.AsSpan(start), out int length, Quality, WindowBits) ? stored[..(start + length)] : plain;
    }

    /// <summary>Returns the input for <see cref="TextUnpacker"/> from a block of either format. It is empty if the bytes are malformed.</summary>
    /// <param name="stored">The block's payloads as they are stored.</param>
    /// <param name="rented">The array from the shared pool that holds the result, if there is one. The caller may return it afterwards.</param>
    internal static ReadOnlyMemory<byte> Expand(byte[] stored, out byte[]? rented)
    {
        rented = null;
        if (stored is not [0, ..]) return stored;
        int at = 1;
        if (!Varint.TryRead(stored, ref at, out long length) || length > ExpandedBytesMax) return default;
        rented = ArrayPool<byte>.Shared.Rent((int)length);
        var plain = rented.AsMemory(0, (int)length);
        return BrotliDecoder.TryDecompress(stored.AsSpan(at), plain.Span, out int written) && written == length ? plain : default;
    }

    private const int AverageBytesMin = 4 << 10;
    private const int ExpandedBytesMax = 1 << 30;
    private const int Quality = 4;
    private const int WindowBits = 21;
}
