using System.Buffers.Binary;

namespace Hhs.Hosting;

/// <summary>Identifies the newest decision that a device has got from each of <see cref="DecisionList.All"/>.</summary>
internal sealed class DecisionDigest(IReadOnlyList<DecisionDigest.Cursor> cursors)
{
    /// <summary>The digest of a device that has got no decision.</summary>
    public static readonly DecisionDigest Empty = new(new Cursor[DecisionList.All.Count]);

    public static readonly int SizeBytes = DecisionList.All.Count * CursorBytes;

    public IReadOnlyList<Cursor> Cursors => cursors;

    public static DecisionDigest Read(byte[] bytes) => new([.. bytes.Chunk(CursorBytes).Select(part =>
        new Cursor(BinaryPrimitives.ReadInt64BigEndian(part), BinaryPrimitives.ReadInt64BigEndian(part.AsSpan(sizeof(long)))))]);

    public byte[] ToBytes()
    {
        byte[] bytes = new byte[SizeBytes];
        foreach (var (index, cursor) in cursors.Index())
        {
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(index * CursorBytes), cursor.AddedAt);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan((index * CursorBytes) + sizeof(long)), cursor.Subject);
        }
        return bytes;
    }

    /// <summary>A position in a list, with the first bytes of that decision's subject. The default value precedes all decisions.</summary>
    /// <remarks>A restored server adds a repeated decision at a new time. So it still asks the next device, which may have more.</remarks>
    public readonly record struct Cursor(long AddedAt, long Subject)
    {
        public static Cursor Of(ListedDecision listed) => new(listed.AddedAt, BinaryPrimitives.ReadInt64BigEndian(listed.Decision.Subject.ToBytes()));
    }

    private const int CursorBytes = 2 * sizeof(long);
}
