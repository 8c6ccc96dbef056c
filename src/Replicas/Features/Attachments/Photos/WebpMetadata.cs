using System.Buffers.Binary;
using System.Text;

namespace Hhs.Replicas;

/// <summary>Finds the metadata of a WebP file: the chunks that a viewer does not need, and everything after the last chunk.</summary>
/// <remarks>Source: RFC 9649, section 2.</remarks>
internal static class WebpMetadata
{
    public static bool IsStart(ReadOnlySpan<byte> head) => head.Length >= 16 && head.StartsWith("RIFF"u8) && head[8..].StartsWith("WEBPVP8"u8);

    public static async Task FindAsync(PhotoReader file, PhotoEdits edits)
    {
        byte[] header = (await file.ReadAsync(0, FlagsAt + 1).ConfigureAwait(false)).ToArray();
        long length = Math.Min(file.Length, HeadBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(4))), at = FirstChunkAt;
        bool hasExif = false;
        while (at < length && await file.ReadAsync(at, HeadBytes).ConfigureAwait(false) is { Length: HeadBytes } head)
        {
            string type = Encoding.Latin1.GetString(head.Span[..4]);
            long size = BinaryPrimitives.ReadUInt32LittleEndian(head.Span[4..]), end = Math.Min(file.Length, at + HeadBytes + size + (size % 2));
            byte[]? exif = type == "EXIF" ? await ExifOrientation.ReduceAsync(file, at + HeadBytes, end).ConfigureAwait(false) : null;
            hasExif |= exif is not null;
            if (!IsNeeded(type)) edits.Replace(at, end, exif is null ? null : Chunk(exif));
            at = end;
        }
        if (at == FirstChunkAt) throw new InvalidDataException();
        edits.Replace(at, file.Length);
        if (edits.Count == 0) return;

        byte[] newSize = new byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(newSize, (uint)(file.Length + edits.Growth - HeadBytes));
        edits.Overwrite(4, HeadBytes, newSize);
        if (header.Length <= FlagsAt || !header.AsSpan(FirstChunkAt).StartsWith("VP8X"u8)) return;
        edits.Overwrite(FlagsAt, FlagsAt + 1, new[] { (byte)(header[FlagsAt] & ~(hasExif ? XmpFlag : XmpFlag | ExifFlag)) });
    }

    private static bool IsNeeded(string type) => type is "VP8 " or "VP8L" or "VP8X" or "ALPH" or "ANIM" or "ANMF" or "ICCP";

    private static byte[] Chunk(byte[] exif) => [.. "EXIF"u8, (byte)exif.Length, 0, 0, 0, .. exif];

    private const int HeadBytes = 8, FirstChunkAt = 12, FlagsAt = 20;
    private const int XmpFlag = 4, ExifFlag = 8;
}
