using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>An item in an index.</summary>
/// <param name="sort">The item's values in the columns of the index, encoded by <see cref="SortKey"/>.</param>
/// <param name="key">The item's key.</param>
/// <param name="text">The item's JSON text, which is shared with the map's cache.</param>
internal sealed class IndexRow(byte[] sort, string key, byte[] text)
{
    public readonly byte[] Sort = sort;
    public readonly string Key = key;
    public readonly byte[] Text = text;
    // The first bytes of Sort. They decide most comparisons without a call, which is slow in a browser.
    private readonly ulong _prefix = sort.Length >= sizeof(ulong) ? BinaryPrimitives.ReadUInt64BigEndian(sort) : PrefixOfShort(sort);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Compare(IndexRow a, IndexRow b)
    {
        if (a._prefix != b._prefix) return a._prefix < b._prefix ? -1 : 1;
        int order = new ReadOnlySpan<byte>(a.Sort).SequenceCompareTo(b.Sort);
        return order != 0 ? order : string.CompareOrdinal(a.Key, b.Key);
    }

    private static ulong PrefixOfShort(byte[] sort)
    {
        ulong prefix = 0;
        for (int i = 0; i < sort.Length; i++) prefix |= (ulong)sort[i] << (8 * (sizeof(ulong) - 1 - i));
        return prefix;
    }
}

/// <summary>Sorted rows in blocks, like the leaves of a B-tree, so that a change shifts only the rows of one block.</summary>
/// <remarks>
/// A position is a <see cref="long"/> with the block number in its upper half and the row number in its lower half. It is valid until the next change.
/// </remarks>
internal sealed class SortedRows
{
    private readonly List<RowBlock> _blocks = [];   // No block is empty.

    public SortedRows(List<IndexRow> rows)
    {
        RowSorter.Sort(rows);
        for (int at = 0; at < rows.Count; at += BlockRowsMax / 2) _blocks.Add(new(rows.GetRange(at, Math.Min(BlockRowsMax / 2, rows.Count - at))!));
    }

    /// <summary>Takes the sorted part of a saved index. <paramref name="rowOf"/> is called only for the rows that are read.</summary>
    public SortedRows(SavedIndex saved, Func<GroupItem, IndexRow> rowOf)
    {
        var sorted = saved.Sorted.Span;
        for (int at = 0; at < sorted.Length; at += BlockRowsMax / 2)
        {
            List<int> numbers = [];
            numbers.AddRange(sorted.Slice(at, Math.Min(BlockRowsMax / 2, sorted.Length - at)));
            _blocks.Add(new([], new(numbers, saved.Table, rowOf)));
        }
    }

    /// <summary>Returns the items in their order, for a snapshot.</summary>
    public IEnumerable<GroupItem> ToItems()
    {
        foreach (var block in _blocks)
        {
            for (int at = 0; at < block.Count; at++) yield return block.ItemAt(at);
        }
    }

    public IndexRow this[long position] => _blocks[(int)(position >> 32)][(int)position];

    public long Next(long position) => (int)position + 1 < _blocks[(int)(position >> 32)].Count ? position + 1 : ((position >> 32) + 1) << 32;

    /// <summary>
    /// Returns the position of the first row whose sort key starts with <paramref name="bound"/> or is greater.
    /// If <paramref name="isPast"/> is true, rows that start with the bound are skipped too.
    /// </summary>
    public long Seek(byte[] bound, bool isPast) => FirstNot(row =>
    {
        int order = row.Sort.AsSpan(0, Math.Min(bound.Length, row.Sort.Length)).SequenceCompareTo(bound);
        return isPast ? order <= 0 : order < 0;
    });

    /// <summary>Returns the position of the first row after the given row, which need not be in the index.</summary>
    public long SeekAfter(IndexRow row) => FirstNot(other => IndexRow.Compare(other, row) <= 0);

    public void Add(IndexRow row)
    {
        long position = PositionOf(row);
        if (_blocks.Count == 0) _blocks.Add(new([]));
        int blockIndex = Math.Min((int)(position >> 32), _blocks.Count - 1);
        var block = _blocks[blockIndex];
        block.Insert(blockIndex == position >> 32 ? (int)position : block.Count, row);
        if (block.Count <= BlockRowsMax) return;
        _blocks[blockIndex] = block.GetRange(0, BlockRowsMax / 2);
        _blocks.Insert(blockIndex + 1, block.GetRange(BlockRowsMax / 2, block.Count - (BlockRowsMax / 2)));
    }

    /// <summary>Removes the row with the same values and key, which must exist.</summary>
    public void Remove(IndexRow row)
    {
        long position = PositionOf(row);
        var block = _blocks[(int)(position >> 32)];
        if (block[(int)position].Key != row.Key) throw new UnreachableException("an index lacks an item");
        block.RemoveAt((int)position);
        if (block.Count == 0) _blocks.RemoveAt((int)(position >> 32));
    }

    private long PositionOf(IndexRow row) => FirstNot(other => IndexRow.Compare(other, row) < 0);

    private long FirstNot(Predicate<IndexRow> isBefore)
    {
        int blockIndex = 0, at = 0;
        for (int end = _blocks.Count; blockIndex < end;)
        {
            int middle = (blockIndex + end) / 2;
            if (isBefore(_blocks[middle][^1])) blockIndex = middle + 1;
            else end = middle;
        }
        for (int end = blockIndex < _blocks.Count ? _blocks[blockIndex].Count : 0; at < end;)
        {
            int middle = (at + end) / 2;
            if (isBefore(_blocks[blockIndex][middle])) at = middle + 1;
            else end = middle;
        }
        return ((long)blockIndex << 32) + at;
    }

    private const int BlockRowsMax = 512;
}
