using System.Buffers.Binary;
using System.Text;

namespace Hhs.Replicas;

/// <summary>Finds the metadata of a PNG: the chunks that a viewer does not need, and everything after the last chunk.</summary>
/// <remarks>Source: PNG, third edition (2025), section 5.</remarks>
internal static class PngMetadata
{
    public static bool IsStart(ReadOnlySpan<byte> head) => head is [0x89, (byte)'P', (byte)'N', (byte)'G', 13, 10, 26, 10, ..];

    public static async Task FindAsync(PhotoReader file, PhotoEdits edits)
    {
        for (long at = SignatureBytes; await file.ReadAsync(at, HeadBytes).ConfigureAwait(false) is { Length: HeadBytes } head;)
        {
            string type = Encoding.Latin1.GetString(head.Span[4..]);
            // Viewers stop here too. The rest stays, because the file may only begin like a PNG.
            if (!type.All(char.IsAsciiLetter)) return;
            long end = Math.Min(file.Length, at + HeadBytes + BinaryPrimitives.ReadUInt32BigEndian(head.Span) + ChecksumBytes);
            if (type == "IEND")
            {
                edits.Replace(end, file.Length);
                return;
            }
            byte[]? exif = type == "eXIf" ? await ExifOrientation.ReduceAsync(file, at + HeadBytes, end).ConfigureAwait(false) : null;
            if (!IsNeeded(type)) edits.Replace(at, end, exif is null ? null : Chunk([.. "eXIf"u8, .. exif]));
            at = end;
        }
    }

    // A viewer must understand each chunk that begins with a capital. The others here are for transparency, colours, size and animation.
    private static bool IsNeeded(string type) => char.IsAsciiLetterUpper(type[0])
        || type is "tRNS" or "bKGD" or "gAMA" or "cHRM" or "sRGB" or "iCCP" or "sBIT" or "cICP" or "mDCV" or "cLLI" or "pHYs" or "acTL" or "fcTL" or "fdAT";

    private static byte[] Chunk(byte[] typeAndData)
    {
        byte[] chunk = [0, 0, 0, (byte)(typeAndData.Length - 4), .. typeAndData, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32BigEndian(chunk.AsSpan(^ChecksumBytes), Crc32(typeAndData));
        return chunk;
    }

    // The runtime has only CRC-32C, which is another polynomial.
    private static uint Crc32(byte[] bytes)
    {
        uint crc = uint.MaxValue;
        foreach (byte next in bytes)
        {
            crc ^= next;
            for (int bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) * 0xEDB88320);
        }
        return ~crc;
    }

    private const int SignatureBytes = 8, HeadBytes = 8, ChecksumBytes = 4;
}
