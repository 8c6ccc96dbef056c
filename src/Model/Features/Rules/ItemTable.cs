namespace Hhs.Model;

/// <summary>The saved items of up to 32 versions of one map, sorted by key. An item that several versions have is stored once.</summary>
/// <param name="items">The items. A key occurs once for each of its values.</param>
/// <param name="masks">For each item, a bit for each version that has it.</param>
/// <param name="counts">The number of items of each version.</param>
/// <param name="indexes">For each id of an index, some of the rows in its order. That order holds in every version.</param>
internal sealed class ItemTable(PackedItems items, int[] masks, int[] counts, OrderedDictionary<string, int[]> indexes)
{
    public static readonly ItemTable Empty = new(PackedItems.Of([]), [], [], []);

    public GroupItem this[int row] => items[row];

    /// <summary>The texts of all versions' items, concatenated.</summary>
    public ReadOnlySpan<byte> Texts => items.Texts;

    /// <summary>The saved indexes, from the most to the least recently used.</summary>
    public IEnumerable<SortedItems> Indexes => indexes.Select(index => new SortedItems(index.Key, index.Value.Select(row => items[row])));

    /// <summary>Returns the sorted rows of a saved index, or null.</summary>
    public int[]? FindIndex(string id) => indexes.GetValueOrDefault(id);

    /// <summary>Returns true if an index can be saved without displacing another.</summary>
    public bool HasRoomFor(string id) => indexes.Count < IndexesMax || indexes.ContainsKey(id);

    /// <summary>Returns the versions, in the order in which they were added.</summary>
    public ItemMap[] ToMaps() => [.. counts.Select((count, version) => new ItemMap(this, version, count))];

    public GroupItem? Find(string key, int version) => FindRow(key, version) is >= 0 and var row ? items[row] : null;

    /// <summary>Returns the row of a version's item, or -1.</summary>
    public int FindRow(string key, int version)
    {
        int row = 0;
        for (int end = masks.Length; row < end;)
        {
            int middle = (row + end) / 2;
            if (items.KeyOf(middle).SequenceCompareTo(key) < 0) row = middle + 1;
            else end = middle;
        }
        for (; row < masks.Length && items.KeyOf(row).SequenceEqual(key); row++)
        {
            if ((masks[row] & (1 << version)) != 0) return row;
        }
        return -1;
    }

    public GroupItem[] ItemsOf(int version)
    {
        if (masks.Length == 0) return [];
        var found = new GroupItem[counts[version]];
        for (int row = 0, count = 0; count < found.Length; row++)
        {
            if ((masks[row] & (1 << version)) != 0) found[count++] = items[row];
        }
        return found;
    }

    /// <summary>Returns for each row whether a version has it.</summary>
    public bool[] RowsOf(int version)
    {
        bool[] has = new bool[masks.Length];
        for (int row = 0; row < has.Length; row++) has[row] = (masks[row] & (1 << version)) != 0;
        return has;
    }

    public void Save(SnapshotWriter writer)
    {
        items.Save(writer);
        writer.WriteInts(masks);
        writer.WriteInts(counts);
        writer.WriteInt(indexes.Count);
        foreach (var (id, rows) in indexes)
        {
            writer.WriteString(id);
            writer.WriteInts(rows);
        }
    }

    public static ItemTable Restore(SnapshotReader reader)
    {
        var items = PackedItems.Restore(reader);
        int[] masks = reader.ReadInts().ToArray();
        int[] counts = reader.ReadInts().ToArray();
        OrderedDictionary<string, int[]> indexes = [];
        for (int left = reader.ReadInt(); left > 0; left--) indexes[reader.ReadString()] = reader.ReadInts().ToArray();
        return new(items, masks, counts, indexes);
    }

    /// <summary>The indexes that are saved with one map. Any other is built again after a start.</summary>
    public const int IndexesMax = 8;
}
