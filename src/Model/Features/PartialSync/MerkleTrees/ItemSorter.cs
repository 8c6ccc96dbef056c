using System.Buffers.Binary;

namespace Hhs.Model.States;

/// <summary>Sorts the items of a snapshot collection by key.</summary>
/// <remarks>
/// There can be millions of items, so they are packed into a few large buffers in their leaf encoding.
/// Most comparisons use one integer per item: the eight key bytes after the prefix that all keys share.
/// </remarks>
internal sealed class ItemSorter
{
    private readonly List<JsonBuffer> _chunks = [new()];
    private readonly List<long> _places = [];   // For each item, its chunk index (high 32 bits) and its offset in the chunk (low 32 bits).
    private byte[] _shared = [];                // The first key. Its first _sharedLength bytes are the prefix that all keys share.
    private int _sharedLength;

    /// <summary>Adds an item. Items can be added in any order.</summary>
    public void Add(in TreeItem item)
    {
        if (_places.Count == 0) (_shared, _sharedLength) = (item.Key.ToArray(), item.Key.Length);
        else _sharedLength = item.Key.Span.CommonPrefixLength(_shared.AsSpan(0, _sharedLength));
        if (_chunks[^1].Length > ChunkBytes - RecordBytes)
        {
            // Once a chunk has filled up, allocate the next at full size instead of growing it by doubling.
            _chunks.Add(new());
            _chunks[^1].Room(ChunkBytes);
        }
        _places.Add(((long)(_chunks.Count - 1) << 32) | (uint)_chunks[^1].Length);
        item.WriteTo(_chunks[^1]);
        if (item.IsKept) _chunks[^1].Add(item.Value.Span);
    }

    /// <summary>Returns all added items in ascending order of their keys.</summary>
    public IEnumerable<TreeItem> InOrder()
    {
        long[] places = [.. _places];
        ulong[] order = new ulong[places.Length];
        for (int i = 0; i < order.Length; i++) order[i] = NumberOf(ItemAt(places[i]).Key.Span[_sharedLength..]);
        Array.Sort(order, places);
        for (int from = 0, to; from < places.Length; from = to)
        {
            for (to = from + 1; to < places.Length && order[to] == order[from]; to++) { }
            if (to > from + 1) places.AsSpan(from..to).Sort((one, other) => StateTree.Compare(ItemAt(one).Key, ItemAt(other).Key));
        }
        foreach (long place in places) yield return ItemAt(place);
    }

    private TreeItem ItemAt(long place)
    {
        var bytes = _chunks[(int)(place >> 32)].WrittenMemory[(int)place..];
        return TreeItem.TryTake(ref bytes, out var item) ? item.With(ref bytes) : throw new System.Diagnostics.UnreachableException("an item of our own");
    }

    private static ulong NumberOf(ReadOnlySpan<byte> key)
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
