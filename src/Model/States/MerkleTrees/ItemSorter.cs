using System.Buffers.Binary;

namespace Hhs.Model;

/// <summary>Sorts the items of a snapshot collection by key.</summary>
/// <remarks>
/// There can be millions of items, so they are packed into a few large buffers in their leaf encoding.
/// Most comparisons use one integer per item: the eight key bytes after the prefix that all keys share.
/// </remarks>
internal sealed class ItemSorter
{
    private readonly List<JsonBuffer> _chunks = [new()];
    private readonly List<long> _locations = [];   // For each item, its chunk index (high 32 bits) and its offset in the chunk (low 32 bits).
    // The key of the first added item. Its first `_prefixLength` bytes are the prefix that all keys share.
    private byte[] _firstKey = [];
    private int _prefixLength;

    /// <summary>Adds an item. Items can be added in any order.</summary>
    public void Add(in TreeItem item)
    {
        if (_locations.Count == 0) (_firstKey, _prefixLength) = (item.Key.ToArray(), item.Key.Length);
        else _prefixLength = item.Key.Span.CommonPrefixLength(_firstKey.AsSpan(0, _prefixLength));
        if (_chunks[^1].Length > ChunkBytes - RecordBytes)
        {
            // Once a chunk has filled up, allocate the next at full size instead of growing it by doubling.
            _chunks.Add(new());
            _chunks[^1].Room(ChunkBytes);
        }
        _locations.Add(((long)(_chunks.Count - 1) << 32) | (uint)_chunks[^1].Length);
        item.WriteTo(_chunks[^1]);
        if (item.IsValueCached) _chunks[^1].Add(item.Value.Span);
    }

    /// <summary>Returns all added items in ascending order of their keys.</summary>
    public IEnumerable<TreeItem> InOrder()
    {
        long[] locations = [.. _locations];
        ulong[] order = new ulong[locations.Length];
        for (int i = 0; i < order.Length; i++) order[i] = SortKeyOf(ItemAt(locations[i]).Key.Span[_prefixLength..]);
        Array.Sort(order, locations);
        for (int from = 0, to; from < locations.Length; from = to)
        {
            for (to = from + 1; to < locations.Length && order[to] == order[from]; to++) { }
            if (to > from + 1) locations.AsSpan(from..to).Sort((one, other) => StateTree.Compare(ItemAt(one).Key, ItemAt(other).Key));
        }
        foreach (long location in locations) yield return ItemAt(location);
    }

    private TreeItem ItemAt(long location)
    {
        var bytes = _chunks[(int)(location >> 32)].WrittenMemory[(int)location..];
        return TreeItem.TryTake(ref bytes, out var item)
            ? item.WithCachedValue(ref bytes)
            : throw new System.Diagnostics.UnreachableException("an item of our own");
    }

    private static ulong SortKeyOf(ReadOnlySpan<byte> key)
    {
        if (key.Length >= sizeof(ulong)) return BinaryPrimitives.ReadUInt64BigEndian(key);
        Span<byte> padded = stackalloc byte[sizeof(ulong)];
        padded.Clear();
        key.CopyTo(padded);
        return BinaryPrimitives.ReadUInt64BigEndian(padded);
    }

    private const int ChunkBytes = 1 << 20;
    private const int RecordBytes = StateLimits.KeyBytesMax + 512;   // An upper bound on the encoded size of one item.
}
