using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace Hhs.Peer.Store;

/// <summary>The framing of records in a store file. A record consists of the file's marker, the body's length, a checksum and the body.</summary>
/// <remarks>
/// A record that a crash has cut off fails its checksum. After a damaged record, the marker shows where the next record starts.
/// Each file has its own random marker. Otherwise a peer could embed a fake record in an entry, which would be loaded once the enclosing record is damaged.
/// </remarks>
internal sealed class FileRecord
{
    private readonly byte[] _mark;

    private FileRecord(byte[] mark) => _mark = mark;

    /// <summary>The size of a record's header in bytes.</summary>
    public const int HeadBytes = MarkBytes + 8;

    /// <summary>The size of the file's header in bytes.</summary>
    public const int FileHeadBytes = MarkBytes * 3;

    /// <summary>Returns the framing for a new file, with a random marker.</summary>
    public static FileRecord New() => new(RandomNumberGenerator.GetBytes(MarkBytes));

    /// <summary>Returns the framing of an existing file; null if the bytes are not a store file.</summary>
    public static FileRecord? Of(ReadOnlySpan<byte> all)
    {
        if (all.Length < FileHeadBytes) return null;
        // One copy of the marker may be damaged. The header has two copies, and the first record has a third copy.
        ReadOnlySpan<byte> one = all.Slice(MarkBytes, MarkBytes), other = all.Slice(2 * MarkBytes, MarkBytes);
        bool isOther = !one.SequenceEqual(other) && all[FileHeadBytes..].StartsWith(other);
        if (!all.StartsWith(Name) && !one.SequenceEqual(other)) return null;
        return new(isOther ? other.ToArray() : one.ToArray());
    }

    /// <summary>The file's header: the name of the format, and two copies of the marker.</summary>
    public byte[] FileHead => [.. Name, .. _mark, .. _mark];

    /// <summary>Fills in the header at the start of a record. The body must already follow the header.</summary>
    public void Seal(Span<byte> record)
    {
        _mark.CopyTo(record);
        BinaryPrimitives.WriteInt32LittleEndian(record[MarkBytes..], record.Length - HeadBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(record[(MarkBytes + 4)..], Checksum(record[HeadBytes..]));
    }

    /// <summary>Reads the next valid record, skipping any damaged bytes before it. Returns false if no valid record follows.</summary>
    /// <param name="all">The contents of the file.</param>
    /// <param name="at">The offset at which to start. On success, it is set to the end of the record.</param>
    /// <param name="body">The body of the record.</param>
    /// <param name="isDamaged">Whether damaged bytes were skipped.</param>
    public bool TryTake(ReadOnlyMemory<byte> all, ref int at, out ReadOnlyMemory<byte> body, out bool isDamaged)
    {
        (body, isDamaged) = (default, false);
        for (int from = at; all.Span[from..].IndexOf(_mark) is >= 0 and var ahead; from += ahead + MarkBytes)
        {
            if (!TryReadAt(all[(from + ahead)..], out body)) continue;
            isDamaged = from + ahead > at;
            at = from + ahead + HeadBytes + body.Length;
            return true;
        }
        return false;
    }

    /// <summary>
    /// Returns the unverified bodies of the records in a damaged range. A record whose marker is destroyed merges with the record before it.
    /// </summary>
    public IEnumerable<ReadOnlyMemory<byte>> BodiesIn(ReadOnlyMemory<byte> damaged)
    {
        while (!damaged.IsEmpty)
        {
            int next = damaged.Span[1..].IndexOf(_mark);
            int length = next < 0 ? damaged.Length : next + 1;
            yield return damaged[Math.Min(HeadBytes, length)..length];
            damaged = damaged[length..];
        }
    }

    private static bool TryReadAt(ReadOnlyMemory<byte> record, out ReadOnlyMemory<byte> body)
    {
        body = default;
        if (record.Length < HeadBytes) return false;
        int length = BinaryPrimitives.ReadInt32LittleEndian(record.Span[MarkBytes..]);
        if (length < 0 || length > record.Length - HeadBytes) return false;
        body = record.Slice(HeadBytes, length);
        return BinaryPrimitives.ReadUInt32LittleEndian(record.Span[(MarkBytes + 4)..]) == Checksum(body.Span);
    }

    private static uint Checksum(ReadOnlySpan<byte> body)
    {
        uint crc = BitOperations.Crc32C(uint.MaxValue, (uint)body.Length);
        for (; body.Length >= 8; body = body[8..]) crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(body));
        foreach (byte last in body) crc = BitOperations.Crc32C(crc, last);
        return ~crc;
    }

    private const int MarkBytes = 8;
    private static ReadOnlySpan<byte> Name => "HHSTORE1"u8;
}
