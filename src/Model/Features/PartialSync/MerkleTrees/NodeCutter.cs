using System.Buffers.Binary;
using Hhs.Model.Packing;

namespace Hhs.Model.States;

/// <summary>Content-defined chunking of items, or of children, into nodes: where one ends depends on what is in it alone.</summary>
/// <remarks>Source: docs/protocol/states.md#where-a-node-ends.</remarks>
internal sealed class NodeCutter
{
    private readonly JsonBuffer _bytes = new();
    private readonly JsonBuffer _kept = new();   // values beside the digests
    private readonly ulong _start;
    private readonly int _level;
    private readonly bool _isKeyed;
    private ReadOnlyMemory<byte> _lastKey;
    private int _lastKeyAt;
    private long _size;

    /// <param name="objectId">The object: its id salts the marks, so that keys which spoil one object's trees spoil no other's.</param>
    /// <param name="isKeyed">Whether the collection has keys.</param>
    /// <param name="level">0 for items.</param>
    public NodeCutter(ContentHash objectId, bool isKeyed, int level)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        objectId.CopyTo(digest);
        (_isKeyed, _level, _start) = (isKeyed, level, BinaryPrimitives.ReadUInt64BigEndian(digest) ^ (uint)level);
    }

    /// <summary>How many are in the node that is being filled.</summary>
    public int Count { get; private set; }

    /// <summary>Adds an item; answers whether the node ends with it.</summary>
    public bool Add(in TreeItem item)
    {
        int at = Begin(item.Key, item.Size);
        _lastKeyAt = at + Varint.LengthOf(item.Key.Length);
        item.WriteTo(_bytes);
        if (item.IsKept && _isKeyed) _kept.Add(item.Value.Span);
        return Ends(_isKeyed ? item.Key.Span : _bytes.Written[at..]);
    }

    /// <summary>Adds a child; answers whether the node ends with it.</summary>
    public bool Add(in TreeChild child)
    {
        int at = Begin(child.LastKey, child.Size);
        child.WriteTo(_bytes);
        return Ends(_isKeyed ? child.LastKey.Span : _bytes.Written.Slice(at, ContentHash.SizeBytes));
    }

    /// <summary>Ends the node, and begins the next.</summary>
    /// <param name="isEnded">Whether it ends there whatever follows.</param>
    public TreeNode Close(bool isEnded)
    {
        if (Count == 0) Begin(default, 0);
        byte[] bytes = _level == 0 ? _bytes.Written.ToArray() : [];
        // A leaf has its last key itself: that of the item may be a part of something large, which would be kept for it.
        var lastKey = _level == 0 && Count > 0 ? bytes.AsMemory(_lastKeyAt, _lastKey.Length) : _lastKey;
        var node = new TreeNode(ContentHash.Of(_bytes.Written), lastKey, checked((int)_size), Count, isEnded, bytes)
        {
            Kept = _kept.Length == 0 ? default(ReadOnlyMemory<byte>) : _kept.Written.ToArray(),
        };
        _kept.Clear();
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

    private bool Ends(ReadOnlySpan<byte> identity) => ++Count == StateLimits.NodeRecordsMax || (Count > 1 && IsMarked(identity));

    // One in 32. A cheap hash does: whoever looks for keys that are marked, or that are not, finds them under any.
    private bool IsMarked(ReadOnlySpan<byte> identity)
    {
        ulong hash = _start;
        foreach (byte each in identity) hash = (hash ^ each) * 0x100000001B3;
        hash = (hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15;
        return hash >> 59 == 0;
    }
}

/// <summary>One node of a tree.</summary>
/// <param name="Hash">SHA-256 of its bytes.</param>
/// <param name="LastKey">The last key in or below it.</param>
/// <param name="Size">How many elements are in or below it.</param>
/// <param name="Count">How many items or children it has.</param>
/// <param name="IsEnded">Whether it ends where it does whatever follows.</param>
/// <param name="Bytes">Its bytes, if it is a leaf. What other nodes have is in the level below.</param>
internal sealed record TreeNode(ContentHash Hash, ReadOnlyMemory<byte> LastKey, int Size, int Count, bool IsEnded, ReadOnlyMemory<byte> Bytes)
{
    public TreeChild AsChild => new(Hash, LastKey, Size);

    /// <summary>Of a leaf of our own with keys: the values that are kept (<see cref="TreeItem.IsKept"/>), one behind the other.</summary>
    /// <remarks>They are no part of the node.</remarks>
    public ReadOnlyMemory<byte> Kept { get; init; }

    /// <summary>The items of a leaf of our own.</summary>
    public IEnumerable<TreeItem> Items
    {
        get
        {
            var (rest, kept) = (Bytes[1..], Kept);
            while (TreeItem.TryTake(ref rest, out var item)) yield return item.With(ref kept);
        }
    }
}
