namespace Hhs.Groups;

/// <summary>Collects the live writes after a position from consecutive blocks, until one query has done enough.</summary>
/// <param name="roster">The line.</param>
/// <param name="start">The position. The first blocks may come before it.</param>
/// <param name="sum">The sum of the devices' numbers before the first block.</param>
/// <param name="only">The item to which the writes are reduced, or null.</param>
internal sealed class FeedSlice(Roster roster, FeedPosition start, UInt128 sum, FeedItem? only)
{
    private long _entries, _blockBytes, _itemBytes;

    public List<FeedWrite> Writes { get; } = [];

    /// <summary>The sum after the blocks so far.</summary>
    public UInt128 Sum { get; private set; } = sum;

    /// <summary>The sum at the position, once the blocks have reached that.</summary>
    public UInt128 SumAtStart { get; private set; } = sum;

    /// <summary>The position of the last write, if the rest of its block was left out. Small writes can change large items.</summary>
    public FeedPosition? CutAt { get; private set; }

    public bool IsFull => _entries >= EntriesMax || _blockBytes >= BytesMax || CutAt is not null;

    /// <summary>Judges the next block.</summary>
    /// <param name="replay">The state before the block, which it advances.</param>
    /// <param name="block">The block.</param>
    /// <param name="keyBlock">The number of the block that has the chapter's true key.</param>
    /// <param name="open">Decrypts a transaction, or returns null.</param>
    /// <param name="comparedToStart">Negative if the block comes before that of the position, zero for that block, and else positive.</param>
    public void Read(FinalState replay, Block block, int keyBlock, Func<GroupEntry, OpenedWrite?> open, int comparedToStart)
    {
        var (place, before, index) = (new ChapterPlace(replay.Place.ChapterId, replay.Place.Count + 1, block.Id), replay.State, -1);
        (_entries, _blockBytes) = (_entries + block.Entries.Count, _blockBytes + block.Bytes.Length);
        replay.Read(block, roster, keyBlock, Open, (write, at, verdict, after) =>
        {
            Sum += (ulong)(write.Number - before.Numbers[write.Device]);
            if (comparedToStart < 0 || (comparedToStart == 0 && index <= start.Entry)) SumAtStart = Sum;
            else if (verdict.IsLive && CutAt is null) Add(write.At(roster, at, isOwn: false), new(place, index, Sum), block, before.Items, after);
            before = replay.State;
        });

        OpenedWrite? Open(GroupEntry entry)
        {
            do index++;
            while (block.Entries[index] != entry);
            return open(entry);
        }
    }

    private void Add(GroupWrite write, FeedPosition position, Block block, GroupItems before, GroupItems after)
    {
        var changes = FeedChange.AllOf(write.Transaction, before, after, only);
        if (only is not null && changes.Length == 0) return;
        Writes.Add(new($"{position}", write.Id, write.Person, write.Author!.Now, changes));
        _itemBytes += changes.Sum(change => SizeOf(change, before) + SizeOf(change, after));
        if (_itemBytes >= BytesMax) CutAt = position;
    }

    private static long SizeOf(FeedChange change, GroupItems items) => items[change.Map]!.Find(change.Key)?.Text.Length ?? 0;

    private const int EntriesMax = 128, BytesMax = 4 << 20;
}
