using System.Buffers.Binary;

namespace Hhs.Replicas;

/// <summary>Reduces an EXIF block to its orientation. Source: TIFF 6.0 (1992), section 2.</summary>
internal static class ExifOrientation
{
    /// <summary>The prefix of an EXIF block in a JPEG. Some programs write it in other formats too.</summary>
    public static ReadOnlySpan<byte> Prefix => "Exif\0\0"u8;

    /// <summary>Returns a block that has only the orientation of the block in a range. Returns null if the picture needs no turning.</summary>
    public static async Task<byte[]?> ReduceAsync(PhotoReader file, long start, long end)
    {
        if ((await file.ReadAsync(start, Prefix.Length).ConfigureAwait(false)).Span.StartsWith(Prefix[..^1])) start += Prefix.Length;
        var header = await file.ReadAsync(start, HeaderBytes).ConfigureAwait(false);
        if (header.Span is not ([0x4D, 0x4D, 0, 42, _, _, _, _] or [0x49, 0x49, 42, 0, _, _, _, _])) return null;
        bool isBigEndian = header.Span[0] == 0x4D;
        long at = start + (isBigEndian ? BinaryPrimitives.ReadUInt32BigEndian(header.Span[4..]) : BinaryPrimitives.ReadUInt32LittleEndian(header.Span[4..]));
        var directory = await file.ReadAsync(at, (int)Math.Clamp(end - at, 0, DirectoryBytesMax)).ConfigureAwait(false);
        return OrientationIn(directory.Span, isBigEndian) is >= 2 and <= 8 and var orientation ? BlockOf((byte)orientation) : null;
    }

    /// <summary>Returns a block with one tag, the orientation. The value 1 means upright.</summary>
    public static byte[] BlockOf(byte orientation) => [0x4D, 0x4D, 0, 42, 0, 0, 0, 8, 0, 1, 1, 0x12, 0, Short, 0, 0, 0, 1, 0, orientation, 0, 0, 0, 0, 0, 0];

    private static int OrientationIn(ReadOnlySpan<byte> directory, bool isBigEndian)
    {
        int count = directory.Length < 2 ? 0 : Math.Min(NumberAt(directory), (directory.Length - 2) / TagBytes);
        for (int i = 0; i < count; i++)
        {
            var tag = directory.Slice(2 + (i * TagBytes), TagBytes);
            if (NumberAt(tag) == OrientationTag) return NumberAt(tag[(isBigEndian && NumberAt(tag[2..]) != Short ? 10 : 8)..]);
        }
        return 0;

        int NumberAt(ReadOnlySpan<byte> bytes) => isBigEndian ? BinaryPrimitives.ReadUInt16BigEndian(bytes) : BinaryPrimitives.ReadUInt16LittleEndian(bytes);
    }

    private const int HeaderBytes = 8;
    private const int TagBytes = 12;
    private const int DirectoryBytesMax = 4096;
    private const int OrientationTag = 0x112;
    private const byte Short = 3;
}
