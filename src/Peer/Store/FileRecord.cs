using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace Hhs.Peer.Store;

/// <summary>Framing of records in a file: the file's mark, the record's length, a checksum, the body.</summary>
/// <remarks>
/// What a crash has cut off has no right checksum, and behind a damaged record the mark shows where the next begins. The mark is random and each file's own:
/// a peer whose entry is stored could otherwise write something into it that is taken for a record once the one around it is damaged.
/// </remarks>
internal sealed class FileRecord
{
    private readonly byte[] _mark;

    private FileRecord(byte[] mark) => _mark = mark;

    /// <summary>What comes before the body.</summary>
    public const int HeadBytes = MarkBytes + 8;

    /// <summary>What comes before the first record.</summary>
    public const int FileHeadBytes = MarkBytes * 3;

    /// <summary>For a new file.</summary>
    public static FileRecord New() => new(RandomNumberGenerator.GetBytes(MarkBytes));

    /// <summary>For a file that is there; null where it is none of these.</summary>
    public static FileRecord? Of(ReadOnlySpan<byte> all)
    {
        if (all.Length < FileHeadBytes) return null;
        // The mark is there twice, and once more where a record follows: one copy may be damaged.
        ReadOnlySpan<byte> one = all.Slice(MarkBytes, MarkBytes), other = all.Slice(2 * MarkBytes, MarkBytes);
        bool isOther = !one.SequenceEqual(other) && all[FileHeadBytes..].StartsWith(other);
        if (!all.StartsWith(Name) && !one.SequenceEqual(other)) return null;
        return new(isOther ? other.ToArray() : one.ToArray());
    }

    /// <summary>The first bytes of the file.</summary>
    public byte[] FileHead => [.. Name, .. _mark, .. _mark];

    /// <summary>Writes the head over the first bytes of a record, whose body is behind them already.</summary>
    public void Seal(Span<byte> record)
    {
        _mark.CopyTo(record);
        BinaryPrimitives.WriteInt32LittleEndian(record[MarkBytes..], record.Length - HeadBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(record[(MarkBytes + 4)..], Checksum(record[HeadBytes..]));
    }

    /// <summary>Takes the next whole record from a place on; what is damaged before it is passed over. False at the end.</summary>
    /// <param name="all">The file.</param>
    /// <param name="at">Where to look; then where the record ends.</param>
    /// <param name="body">The body.</param>
    /// <param name="isDamaged">Whether something was passed over.</param>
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

    /// <summary>The unchecked bodies of the records in a damaged part of the file. Records whose marks are destroyed count as one.</summary>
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
