using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Hhs.Actors.Collections;

/// <summary>An item in an index.</summary>
/// <param name="sort">The item's values in the columns of the index, encoded by <see cref="SortKey"/>.</param>
/// <param name="key">The item's key.</param>
/// <param name="text">The item's JSON text, which is shared with the map's cache.</param>
internal sealed class IndexRow(byte[] sort, string key, byte[] text)
{
    public readonly byte[] Sort = sort;
    public readonly string Key = key;
    public readonly byte[] Text = text;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Compare(IndexRow a, IndexRow b)
    {
        int order = new ReadOnlySpan<byte>(a.Sort).SequenceCompareTo(b.Sort);
        return order != 0 ? order : string.CompareOrdinal(a.Key, b.Key);
    }
}

/// <summary>Sorted rows in blocks, like the leaves of a B-tree, so that a change shifts only the rows of one block.</summary>
/// <remarks>
/// A position is a <see cref="long"/> with the block number in its upper half and the row number in its lower half. It is valid until the next change.
/// </remarks>
internal sealed class SortedRows
{
    private readonly List<List<IndexRow>> _blocks = [];   // No block is empty.

    public SortedRows(List<IndexRow> rows)
    {
        rows.Sort(IndexRow.Compare);
        for (int at = 0; at < rows.Count; at += BlockRowsMax / 2) _blocks.Add(rows.GetRange(at, Math.Min(BlockRowsMax / 2, rows.Count - at)));
    }

    public IndexRow this[long place] => _blocks[(int)(place >> 32)][(int)place];

    public long After(long place) => (int)place + 1 < _blocks[(int)(place >> 32)].Count ? place + 1 : ((place >> 32) + 1) << 32;

    /// <summary>
    /// Returns the position of the first row that starts with the bound or with greater bytes. <paramref name="isPast"/> excludes the bound itself.
    /// </summary>
    public long Seek(byte[] bound, bool isPast) => FirstNot(row =>
    {
        int order = row.Sort.AsSpan(0, Math.Min(bound.Length, row.Sort.Length)).SequenceCompareTo(bound);
        return isPast ? order <= 0 : order < 0;
    });

    /// <summary>Returns the position of the first row after the given row, which need not be in the index.</summary>
    public long Past(IndexRow row) => FirstNot(other => IndexRow.Compare(other, row) <= 0);

    public void Add(IndexRow row)
    {
        long place = PlaceOf(row);
        if (_blocks.Count == 0) _blocks.Add([]);
        int number = Math.Min((int)(place >> 32), _blocks.Count - 1);
        var block = _blocks[number];
        block.Insert(number == place >> 32 ? (int)place : block.Count, row);
        if (block.Count <= BlockRowsMax) return;
        _blocks[number] = block.GetRange(0, BlockRowsMax / 2);
        _blocks.Insert(number + 1, block.GetRange(BlockRowsMax / 2, block.Count - (BlockRowsMax / 2)));
    }

    /// <summary>Removes the row with the same values and key, which must exist.</summary>
    public void Remove(IndexRow row)
    {
        long place = PlaceOf(row);
        var block = _blocks[(int)(place >> 32)];
        if (block[(int)place].Key != row.Key) throw new UnreachableException("an index lacks an item");
        block.RemoveAt((int)place);
        if (block.Count == 0) _blocks.RemoveAt((int)(place >> 32));
        else if (block.Count < block.Capacity / 4) block.TrimExcess();
    }

    private long PlaceOf(IndexRow row) => FirstNot(other => IndexRow.Compare(other, row) < 0);

    private long FirstNot(Predicate<IndexRow> isBefore)
    {
        int number = 0, at = 0;
        for (int end = _blocks.Count; number < end;)
        {
            int middle = (number + end) / 2;
            if (isBefore(_blocks[middle][^1])) number = middle + 1;
            else end = middle;
        }
        for (int end = number < _blocks.Count ? _blocks[number].Count : 0; at < end;)
        {
            int middle = (at + end) / 2;
            if (isBefore(_blocks[number][middle])) at = middle + 1;
            else end = middle;
        }
        return ((long)number << 32) + at;
    }

    private const int BlockRowsMax = 512;
}
