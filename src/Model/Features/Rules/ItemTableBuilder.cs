namespace Hhs.Model;

/// <summary>Merges the versions of a map, and the orders of its indexes, into an <see cref="ItemTable"/>.</summary>
internal sealed class ItemTableBuilder
{
    private GroupItem[] _items = [];
    private int[] _masks = [];
    private Dictionary<string, int>? _latestRows;

    /// <summary>Builds a table. It also takes over the indexes of the last snapshot that no query has used since.</summary>
    /// <param name="versions">The versions, the latest first.</param>
    /// <param name="used">The indexes in memory, which may be outdated.</param>
    public static ItemTable Build(ItemMap[] versions, IEnumerable<SortedItems> used)
    {
        var builder = new ItemTableBuilder();
        for (int version = 0; version < versions.Length; version++) builder.Add(versions[version], version);
        OrderedDictionary<string, int[]> indexes = [];
        foreach (var index in used.Concat(versions[0].Saved.Indexes).DistinctBy(index => index.Id).Take(ItemTable.IndexesMax))
            indexes.Add(index.Id, builder.RowsOf(index));
        return new(PackedItems.Of(builder._items), builder._masks, Array.ConvertAll(versions, map => map.Count), indexes);
    }

    private void Add(ItemMap map, int version)
    {
        var merged = new GroupItem[_items.Length + map.Count];
        int[] mergedMasks = new int[merged.Length];
        int row = 0, count = 0;
        foreach (var item in map.ToSorted())
        {
            bool isKnown = false;
            while (!isKnown && row < _items.Length && (_items[row] == item || string.CompareOrdinal(_items[row].Key, item.Key) <= 0))
            {
                isKnown = GroupItem.AreEqual(_items[row], item);
                merged[count] = _items[row];
                mergedMasks[count++] = _masks[row++];
            }
            if (!isKnown) merged[count++] = item;
            mergedMasks[count - 1] |= 1 << version;
        }
        _items = [.. merged.AsSpan(0, count), .. _items.AsSpan(row)];
        _masks = [.. mergedMasks.AsSpan(0, count), .. _masks.AsSpan(row)];
    }

    // An item that has changed since it was sorted is left out, because it may belong elsewhere now.
    private int[] RowsOf(SortedItems index)
    {
        _latestRows ??= LatestRowsByKey();
        List<int> rows = new(_latestRows.Count);
        foreach (var item in index.Items)
        {
            if (!_latestRows.TryGetValue(item.Key, out int row)) continue;
            if (item == _items[row] || item.Text.SequenceEqual(_items[row].Text)) rows.Add(row);
        }
        return [.. rows];
    }

    private Dictionary<string, int> LatestRowsByKey()
    {
        Dictionary<string, int> rows = new(_items.Length, StringComparer.Ordinal);
        for (int row = 0; row < _items.Length; row++)
        {
            if ((_masks[row] & 1) != 0) rows.Add(_items[row].Key, row);
        }
        return rows;
    }
}
