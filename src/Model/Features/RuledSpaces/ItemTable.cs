using Hhs.Model.Packing;

namespace Hhs.Model.Types.Ruled;

/// <summary>The saved items of up to 32 versions of one map, sorted by key. An item that several versions have is stored once.</summary>
/// <param name="items">The items. A key occurs once for each of its values.</param>
/// <param name="masks">For each item, a bit for each version that has it.</param>
/// <param name="counts">The number of items of each version.</param>
internal sealed class ItemTable(RuledItem[] items, int[] masks, int[] counts)
{
    public static readonly ItemTable Empty = new([], [], []);

    /// <summary>Returns the versions, in the order in which they were added.</summary>
    public ItemMap[] ToMaps() => [.. counts.Select((count, version) => new ItemMap(this, version, count))];

    public RuledItem? Find(string key, int version)
    {
        int row = 0;
        for (int end = items.Length; row < end;)
        {
            int middle = (row + end) / 2;
            if (string.CompareOrdinal(items[middle].Key, key) < 0) row = middle + 1;
            else end = middle;
        }
        for (; row < items.Length && items[row].Key == key; row++)
        {
            if ((masks[row] & (1 << version)) != 0) return items[row];
        }
        return null;
    }

    public RuledItem[] ItemsOf(int version)
    {
        if (items.Length == 0) return [];
        var found = new RuledItem[counts[version]];
        for (int row = 0, count = 0; count < found.Length; row++)
        {
            if ((masks[row] & (1 << version)) != 0) found[count++] = items[row];
        }
        return found;
    }

    /// <summary>Returns a table with one more version.</summary>
    public ItemTable With(ItemMap map)
    {
        var merged = new RuledItem[items.Length + map.Count];
        int[] mergedMasks = new int[merged.Length];
        int row = 0, count = 0;
        foreach (var item in map.ToSorted())
        {
            bool isKnown = false;
            while (!isKnown && row < items.Length && (items[row] == item || string.CompareOrdinal(items[row].Key, item.Key) <= 0))
            {
                isKnown = RuledItem.AreEqual(items[row], item);
                merged[count] = items[row];
                mergedMasks[count++] = masks[row++];
            }
            if (!isKnown) merged[count++] = item;
            mergedMasks[count - 1] |= 1 << counts.Length;
        }
        return new([.. merged.AsSpan(0, count), .. items.AsSpan(row)], [.. mergedMasks.AsSpan(0, count), .. masks.AsSpan(row)], [.. counts, map.Count]);
    }

    /// <summary>Writes the table, and drops the parsed forms of its items.</summary>
    public void Save(SnapshotWriter writer)
    {
        var texts = new JsonBuffer();
        foreach (var item in items)
        {
            item.Compact();
            texts.Add(item.Text);
        }
        writer.WriteString(string.Concat(Array.ConvertAll(items, item => item.Key)));
        writer.WriteInts(Array.ConvertAll(items, item => item.Key.Length));
        writer.WriteBytes(texts.Written);
        writer.WriteInts(Array.ConvertAll(items, item => item.Text.Length));
        writer.WriteInts(masks);
        writer.WriteInts(counts);
    }

    public static ItemTable Restore(SnapshotReader reader)
    {
        string keys = reader.ReadString();
        var keyLengths = reader.ReadInts();
        var texts = reader.ReadBytes().Span;
        var textLengths = reader.ReadInts();
        var items = new RuledItem[keyLengths.Length];
        for (int row = 0, keyStart = 0, textStart = 0; row < items.Length; row++)
        {
            items[row] = new(keys.Substring(keyStart, keyLengths[row]), texts.Slice(textStart, textLengths[row]).ToArray());
            keyStart += keyLengths[row];
            textStart += textLengths[row];
        }
        return new(items, reader.ReadInts().ToArray(), reader.ReadInts().ToArray());
    }
}
