using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace Hhs.Loop;

/// <summary>
/// The framing of records in a store file. A record consists of a marker (8 random bytes, fixed per file), the body's length, a checksum and the body.
/// </summary>
/// <remarks>
/// A record that a crash has cut off fails its checksum.
/// After a damaged record, the reader searches for the marker to find the next record. The marker is random so that peers cannot know it.
/// Otherwise a peer could hide a fake record inside an entry, and the search after damage would load that fake record.
/// </remarks>
internal sealed class RecordFraming
{
    private readonly byte[] _marker;

    private RecordFraming(byte[] marker) => _marker = marker;

    /// <summary>The size of a record's header in bytes.</summary>
    public const int HeaderBytes = MarkerBytes + 8;

    /// <summary>The size of the file's header in bytes.</summary>
    public const int FileHeaderBytes = MarkerBytes * 3;

    /// <summary>Returns the framing for a new file, with a random marker.</summary>
    public static RecordFraming New() => new(RandomNumberGenerator.GetBytes(MarkerBytes));

    /// <summary>Returns the framing of an existing file; null if the bytes are not a store file.</summary>
    public static RecordFraming? FromFile(ReadOnlySpan<byte> file)
    {
        if (file.Length < FileHeaderBytes) return null;
        // Read the marker that starts every record. The file header holds two copies, in case one is damaged.
        // If they differ, the marker of the first record decides which copy is right.
        ReadOnlySpan<byte> first = file.Slice(MarkerBytes, MarkerBytes), second = file.Slice(2 * MarkerBytes, MarkerBytes);
        if (file.StartsWith(SecondMagic) || first.SequenceEqual(Inverted(second))) second = Inverted(second);
        bool usesSecond = !first.SequenceEqual(second) && file[FileHeaderBytes..].StartsWith(second);
        if (!file.StartsWith(Magic) && !file.StartsWith(SecondMagic) && !first.SequenceEqual(second)) return null;
        return new(usesSecond ? second.ToArray() : first.ToArray());
    }

    /// <summary>Returns the possible framings of a file with blocks: none for another header, and two if a copy of the marker is damaged.</summary>
    public static RecordFraming[] FromBlockFile(ReadOnlySpan<byte> file)
    {
        byte[] first = file.Slice(MarkerBytes, MarkerBytes).ToArray(), second = Masked(file.Slice(2 * MarkerBytes, MarkerBytes));
        if (first.AsSpan().SequenceEqual(second)) return [new(first)];
        return file.StartsWith(BlockMagic) ? [new(first), new(second)] : [];
    }

    /// <summary>Whether the marker is one repeated byte. Such a header was never written, or was overwritten, although its two copies agree.</summary>
    public bool IsBlank => !_marker.AsSpan().ContainsAnyExcept(_marker[0]);

    /// <summary>The framing of the file's catalogs. It has another marker, so that a reader of the log never sees them.</summary>
    public RecordFraming ForCatalogs => new(Masked(_marker));

    /// <summary>The header of a file with blocks. Earlier releases refuse it, because both the name and the second marker are unknown to them.</summary>
    public byte[] BlockFileHeader => [.. BlockMagic, .. _marker, .. Masked(_marker)];

    /// <summary>The file's header: the name of the format, and two copies of the random marker that starts every record.</summary>
    public byte[] FileHeader => [.. Magic, .. _marker, .. _marker];

    /// <summary>The header of a file in which entries were replaced. Earlier releases would skip those records, so they must refuse the file.</summary>
    /// <remarks>They take another name alone for damage. So the second copy of the marker is inverted too.</remarks>
    public byte[] SecondFileHeader => [.. SecondMagic, .. _marker, .. Inverted(_marker)];

    /// <summary>Fills in the header at the start of a record. The body must already follow the header.</summary>
    public void WriteHeader(Span<byte> record)
    {
        _marker.CopyTo(record);
        BinaryPrimitives.WriteInt32LittleEndian(record[MarkerBytes..], record.Length - HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(record[(MarkerBytes + 4)..], Checksum(record[HeaderBytes..]));
    }

    /// <summary>Reads the next valid record, skipping any damaged bytes before it. Returns false if no valid record follows.</summary>
    /// <param name="file">The contents of the file.</param>
    /// <param name="offset">The offset at which to start. On success, it is set to the end of the record.</param>
    /// <param name="body">The body of the record.</param>
    /// <param name="isDamaged">Whether damaged bytes were skipped.</param>
    public bool TryReadNext(ReadOnlyMemory<byte> file, ref int offset, out ReadOnlyMemory<byte> body, out bool isDamaged)
    {
        (body, isDamaged) = (default, false);
        for (int from = offset; file.Span[from..].IndexOf(_marker) is >= 0 and var ahead; from += ahead + MarkerBytes)
        {
            if (!TryReadAt(file[(from + ahead)..], out body)) continue;
            isDamaged = from + ahead > offset;
            offset = from + ahead + HeaderBytes + body.Length;
            return true;
        }
        return false;
    }

    /// <summary>Returns the offset and the body of the last valid record in some bytes, or null if they have none.</summary>
    public (int Offset, ReadOnlyMemory<byte> Body)? FindLast(ReadOnlyMemory<byte> bytes)
    {
        for (int end = bytes.Length; bytes.Span[..end].LastIndexOf(_marker) is >= 0 and var offset; end = offset + MarkerBytes - 1)
        {
            if (TryReadAt(bytes[offset..], out var body)) return (offset, body);
        }
        return null;
    }

    /// <summary>
    /// Splits a damaged range of the file at the markers that start records, and returns the record bodies without checking them.
    /// If a record's marker is destroyed, that record is returned as part of the previous one.
    /// </summary>
    public IEnumerable<ReadOnlyMemory<byte>> BodiesIn(ReadOnlyMemory<byte> damaged)
    {
        while (!damaged.IsEmpty)
        {
            // Search only after the header. Otherwise a marker that overlaps itself, such as eight zeros, would make each byte a record.
            var rest = damaged[Math.Min(HeaderBytes, damaged.Length)..];
            int next = rest.Span.IndexOf(_marker);
            int length = next < 0 ? rest.Length : next;
            yield return rest[..length];
            damaged = rest[length..];
        }
    }

    private static bool TryReadAt(ReadOnlyMemory<byte> record, out ReadOnlyMemory<byte> body)
    {
        body = default;
        if (record.Length < HeaderBytes) return false;
        int length = BinaryPrimitives.ReadInt32LittleEndian(record.Span[MarkerBytes..]);
        if (length < 0 || length > record.Length - HeaderBytes) return false;
        body = record.Slice(HeaderBytes, length);
        return BinaryPrimitives.ReadUInt32LittleEndian(record.Span[(MarkerBytes + 4)..]) == Checksum(body.Span);
    }

    private static uint Checksum(ReadOnlySpan<byte> body)
    {
        uint crc = BitOperations.Crc32C(uint.MaxValue, (uint)body.Length);
        for (; body.Length >= 8; body = body[8..]) crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(body));
        foreach (byte last in body) crc = BitOperations.Crc32C(crc, last);
        return ~crc;
    }

    private const int MarkerBytes = 8;
    private static ReadOnlySpan<byte> Magic => "HHSTORE1"u8;

    private static ReadOnlySpan<byte> SecondMagic => "HHSTORE2"u8;

    private static ReadOnlySpan<byte> BlockMagic => "HHBLOCK1"u8;

    private static byte[] Masked(ReadOnlySpan<byte> bytes) => Array.ConvertAll(bytes.ToArray(), each => (byte)(each ^ 0x55));

    private static byte[] Inverted(ReadOnlySpan<byte> bytes) => Array.ConvertAll(bytes.ToArray(), each => (byte)~each);
}
