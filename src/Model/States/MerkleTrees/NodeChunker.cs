using System.Buffers.Binary;

namespace Hhs.Model;

/// <summary>Content-defined chunking of items or child nodes into Merkle tree nodes. The end of a node depends only on the node's contents.</summary>
/// <remarks>Source: docs/protocol/states.md#where-a-node-ends.</remarks>
internal sealed class NodeChunker
{
    private readonly JsonBuffer _bytes = new();
    // The full values of the current leaf's medium-sized items. The leaf itself holds only their digests, and the values are cached to save reading the log.
    private readonly JsonBuffer _cachedValues = new();
    private readonly ulong _seed;
    private readonly int _level;
    private readonly bool _isKeyed;
    private ReadOnlyMemory<byte> _lastKey;
    private int _lastKeyAt;
    private long _size;

    /// <param name="objectId">The object's id. It salts the boundary hash, so keys that unbalance one object's trees do not affect other objects.</param>
    /// <param name="isKeyed">True if the collection has keys.</param>
    /// <param name="level">The level of the nodes to build, where 0 means leaves.</param>
    public NodeChunker(ContentHash objectId, bool isKeyed, int level)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        objectId.CopyTo(digest);
        (_isKeyed, _level, _seed) = (isKeyed, level, BinaryPrimitives.ReadUInt64BigEndian(digest) ^ (uint)level);
    }

    /// <summary>The number of items or children in the node that is being filled.</summary>
    public int Count { get; private set; }

    /// <summary>Adds an item, and returns true if the node ends with it.</summary>
    public bool Add(in TreeItem item)
    {
        int at = Begin(item.Key, item.Size);
        _lastKeyAt = at + Varint.LengthOf(item.Key.Length);
        item.WriteTo(_bytes);
        if (item.IsValueCached && _isKeyed) _cachedValues.Add(item.Value.Span);
        return AdvanceAndCheckEnd(_isKeyed ? item.Key.Span : _bytes.Written[at..]);
    }

    /// <summary>Adds a child, and returns true if the node ends with it.</summary>
    public bool Add(in TreeChild child)
    {
        int at = Begin(child.LastKey, child.Size);
        child.WriteTo(_bytes);
        return AdvanceAndCheckEnd(_isKeyed ? child.LastKey.Span : _bytes.Written.Slice(at, ContentHash.SizeBytes));
    }

    /// <summary>Finishes and returns the current node, and starts the next.</summary>
    /// <param name="endsAtBoundary">True if the node ends at a chunk boundary. False if it ends only because the input ended.</param>
    public TreeNode Close(bool endsAtBoundary)
    {
        if (Count == 0) Begin(default, 0);
        byte[] bytes = _level == 0 ? _bytes.Written.ToArray() : [];
        // Point the last key into the leaf's own bytes. The item's key may be a slice of a large buffer, which would otherwise stay in memory.
        var lastKey = _level == 0 && Count > 0 ? bytes.AsMemory(_lastKeyAt, _lastKey.Length) : _lastKey;
        var node = new TreeNode(ContentHash.Of(_bytes.Written), lastKey, checked((int)_size), Count, endsAtBoundary, bytes)
        {
            CachedValues = _cachedValues.Length == 0 ? default(ReadOnlyMemory<byte>) : _cachedValues.Written.ToArray(),
        };
        _cachedValues.Clear();
        (Count, _size) = (0, 0);
        return node;
    }

    private int Begin(ReadOnlyMemory<byte> key, int size)
    {
        if (Count == 0)
        {
            _bytes.Clear();
            _bytes.Add((byte)_level);
        }
        _lastKey = key;
        _size += size;
        return _bytes.Length;
    }

    private bool AdvanceAndCheckEnd(ReadOnlySpan<byte> identity) => ++Count == StateLimits.NodeRecordsMax || (Count > 1 && IsBoundary(identity));

    // Returns true if a tree node ends after this key, which holds for one key in 32 on average. A non-cryptographic hash is enough.
    // A stronger hash would not stop an attacker, who could still try keys until they give the wanted result.
    private bool IsBoundary(ReadOnlySpan<byte> identity)
    {
        ulong hash = _seed;
        foreach (byte each in identity) hash = (hash ^ each) * 0x100000001B3;
        hash = (hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15;
        return hash >> 59 == 0;
    }
}

/// <summary>One node of a snapshot's Merkle tree.</summary>
/// <param name="Hash">The SHA-256 hash of the node's bytes.</param>
/// <param name="LastKey">The last key in the node's subtree.</param>
/// <param name="Size">The number of elements in the node's subtree.</param>
/// <param name="Count">The number of the node's items or children.</param>
/// <param name="EndsAtBoundary">True if the node ends at a chunk boundary, so that appending items cannot extend it.</param>
/// <param name="Bytes">The encoded node if it is a leaf. Empty for an inner node, whose contents are in the level below.</param>
internal sealed record TreeNode(ContentHash Hash, ReadOnlyMemory<byte> LastKey, int Size, int Count, bool EndsAtBoundary, ReadOnlyMemory<byte> Bytes)
{
    public TreeChild AsChild => new(Hash, LastKey, Size);

    /// <summary>
    /// A cache of this leaf's medium-sized values, concatenated. The leaf itself holds only their digests: see <see cref="TreeItem.IsValueCached"/>.
    /// </summary>
    /// <remarks>Set only for a locally built leaf whose items have keys. The cache is not part of the node's bytes or hash.</remarks>
    public ReadOnlyMemory<byte> CachedValues { get; init; }

    /// <summary>The items of a locally built leaf.</summary>
    public IEnumerable<TreeItem> Items
    {
        get
        {
            var (rest, cached) = (Bytes[1..], CachedValues);
            while (TreeItem.TryTake(ref rest, out var item)) yield return item.WithCachedValue(ref cached);
        }
    }
}
