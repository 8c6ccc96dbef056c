using System.Buffers.Binary;

namespace Hhs.Replicas;

/// <summary>Finds the metadata of a JPEG: its application segments, its comments, and everything after its first picture.</summary>
/// <remarks>Like a decoder, it skips stray bytes between segments. Source: ITU-T T.81 (1992), annex B.</remarks>
internal sealed class JpegMetadata(PhotoReader file, PhotoEdits edits)
{
    // The starts of the segments that say by their first bytes that they are metadata.
    private readonly HashSet<long> _labelled = [];
    private bool _hasFrame, _hasExif;

    public static bool IsStart(ReadOnlySpan<byte> head) => head is [0xFF, StartOfImage, 0xFF, ..];

    public async Task FindAsync()
    {
        long at = await NextMarkerAsync(2).ConfigureAwait(false);
        while (at < file.Length)
        {
            byte[] head = (await file.ReadAsync(at, HeadBytes).ConfigureAwait(false)).ToArray();
            if (head is [_, EndOfImage, ..]) at += 2;
            if (head is [_, StartOfImage or EndOfImage, ..] or { Length: < 4 }) break;
            long end = Math.Min(file.Length, at + 2 + Math.Max(2, (int)BinaryPrimitives.ReadUInt16BigEndian(head.AsSpan(2))));
            _hasFrame |= IsFrame(head);
            if (head[1] is (>= App0 and <= App15) or Comment)
                await EditAsync(at, end, head[1], head[4..(int)Math.Min(head.Length, end - at)]).ConfigureAwait(false);
            at = await NextMarkerAsync(end).ConfigureAwait(false);
        }
        edits.Replace(at, file.Length);
        // Without a frame, the file only begins like a JPEG. Its other bytes can look like markers by chance, and must stay.
        if (!_hasFrame) edits.RemoveAll(edit => !_labelled.Contains(edit.Start));
    }

    private async Task EditAsync(long start, long end, byte marker, byte[] data)
    {
        if (IsLabelled(data)) _labelled.Add(start);
        if (marker == App2 && data.StartsWith("ICC_PROFILE\0"u8)) return;
        if (marker == App0 && data.StartsWith("JFIF\0"u8)) Shorten(JfifBytes, [0, 0]);   // The two zeros are the size of its thumbnail.
        else if (marker == App14 && data.StartsWith("Adobe"u8)) Shorten(AdobeBytes, []);   // It says how the colours are encoded.
        else if (marker == App1 && data.StartsWith(ExifOrientation.Prefix[..^1]) && !_hasExif)
        {
            _hasExif = true;
            byte[]? exif = await ExifOrientation.ReduceAsync(file, start + 4, end).ConfigureAwait(false);
            edits.Replace(start, end, exif is null ? null : Segment(App1, [.. ExifOrientation.Prefix, .. exif]));
        }
        else edits.Replace(start, end);

        void Shorten(int kept, byte[] added)
        {
            if (data.Length > kept + added.Length) edits.Replace(start, end, Segment(marker, [.. data[..kept], .. added]));
        }
    }

    // Returns the offset of the next marker, or the file's length.
    private async ValueTask<long> NextMarkerAsync(long at)
    {
        while (await file.ReadAtLeastAsync(at, 2).ConfigureAwait(false) is { Length: >= 2 } bytes)
        {
            if (IndexOfMarker(bytes.Span) is >= 0 and var index) return at + index;
            at += bytes.Length - 1;
        }
        return file.Length;
    }

    // Compressed data has a zero or a restart code after each 0xFF. A further 0xFF is padding.
    private static int IndexOfMarker(ReadOnlySpan<byte> bytes)
    {
        for (int at = 0; bytes[at..^1].IndexOf((byte)0xFF) is >= 0 and var distance; at += distance + 1)
        {
            if (bytes[at + distance + 1] is not (0 or 1 or (>= 0xD0 and <= 0xD7) or 0xFF)) return at + distance;
        }
        return -1;
    }

    // A frame's length follows from its number of components.
    private static bool IsFrame(byte[] head) =>
        head is [_, (>= 0xC0 and <= 0xCF and not (0xC4 or 0xCC)) or 0xF7, 0, var length, _, _, _, _, _, var components, ..] && length == 8 + (3 * components);

    private static bool IsLabelled(byte[] data) => data.StartsWith("Exif\0"u8) || data.StartsWith("http://ns.adobe.com/"u8) || data.StartsWith("Photoshop"u8);

    private static byte[] Segment(byte marker, byte[] data) => [0xFF, marker, 0, (byte)(data.Length + 2), .. data];

    private const int HeadBytes = 32;
    private const int JfifBytes = 12, AdobeBytes = 12;
    private const byte StartOfImage = 0xD8, EndOfImage = 0xD9, App0 = 0xE0, App1 = 0xE1, App2 = 0xE2, App14 = 0xEE, App15 = 0xEF, Comment = 0xFE;
}
