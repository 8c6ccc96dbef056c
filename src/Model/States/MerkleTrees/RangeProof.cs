using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>The Merkle proof of a range: consecutive whole leaves and, for each higher level, the siblings needed to rebuild their parents.</summary>
/// <remarks>
/// The verifier rebuilds the nodes with the same chunking rule and compares the result with the root.
/// A match proves that the items are complete, that their values are correct, and how many elements the collection has.
/// Source: docs/protocol/states.md#proofs.
/// </remarks>
internal sealed class RangeProof
{
    private readonly ProofItem[] _items;
    private readonly ProofLevel[] _levels;

    private RangeProof(ProofItem[] items, ProofLevel[] levels) => (_items, _levels) = (items, levels);

    /// <summary>Writes the proof of a range of leaves.</summary>
    /// <param name="tree">The tree.</param>
    /// <param name="first">The index of the first leaf.</param>
    /// <param name="last">The index of the last leaf, inclusive.</param>
    /// <param name="valueOf">Returns the value of an item whose leaf stores only a digest, or null to send only the digest.</param>
    /// <param name="to">The output buffer.</param>
    internal static void Write(StateTree tree, int first, int last, Func<TreeItem, ReadOnlyMemory<byte>?> valueOf, JsonBuffer to)
    {
        WriteLevels(tree, first, last, to);
        int count = 0;
        for (int leaf = first; leaf <= last; leaf++) count += tree.Leaves[leaf].Count;
        Varint.Write(count, to);
        for (int leaf = first; leaf <= last; leaf++)
        {
            foreach (var item in tree.Leaves[leaf].Items) ProofItem.Write(item, item.IsShort ? item.ValueOrDigest : valueOf(item), to);
        }
    }

    /// <summary>Writes the first part of a proof: the sibling nodes at each level. The items follow that part.</summary>
    internal static void WriteLevels(StateTree tree, int first, int last, JsonBuffer to)
    {
        var levels = tree.Levels;
        Varint.Write(levels.Length - 1, to);
        int from = first, until = last;
        for (int level = 1; level < levels.Length; level++)
        {
            var (left, right) = (levels[level].ParentOf(from), levels[level].ParentOf(until));
            Write(levels[level - 1].Nodes.AsSpan(levels[level].Starts[left]..from), to);
            Write(levels[level - 1].Nodes.AsSpan((until + 1)..levels[level].EndOf(right)), to);
            (from, until) = (left, right);
        }
    }

    private static void Write(ReadOnlySpan<TreeNode> nodes, JsonBuffer to)
    {
        Varint.Write(nodes.Length, to);
        foreach (var node in nodes) node.AsChild.WriteTo(to);
    }

    /// <summary>Reads a proof that a peer sent. Never throws.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</remarks>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out RangeProof? proof, out Reject why)
    {
        if (!TryTake(ref bytes, out proof, out why)) return false;
        if (bytes.Length == 0) return true;
        (proof, why) = (null, MalformedError);
        return false;
    }

    internal static bool TryTake(ref ReadOnlyMemory<byte> from, [NotNullWhen(true)] out RangeProof? proof, out Reject why)
    {
        proof = null;
        why = MalformedError;
        if (!TryTakeCount(ref from, out int height)) return false;
        if (height > StateLimits.LevelsMax) return RejectOverLimit("levels", StateLimits.LevelsMax, out why);
        var levels = new ProofLevel[height];
        for (int i = 0; i < height; i++)
        {
            if (!TryTake(ref from, out TreeChild[] before) || !TryTake(ref from, out TreeChild[] after)) return false;
            levels[i] = new(before, after);
        }
        if (!TryTakeCount(ref from, out int count)) return false;
        if (count > StateLimits.ProofItemsMax) return RejectOverLimit("items", StateLimits.ProofItemsMax, out why);
        if (count > from.Length) return false;   // Each item needs at least one byte, so do not allocate for more items than the input can hold.
        var items = new ProofItem[count];
        for (int i = 0; i < count; i++)
        {
            if (!ProofItem.TryTake(ref from, out items[i])) return false;
        }
        (proof, why) = (new(items, levels), default);
        return true;
    }

    /// <summary>Verifies the proof against a root. The resulting range is as trustworthy as that root.</summary>
    /// <remarks>Errors: <see cref="RejectCode.HashMismatch"/> if the proof belongs to another tree or was altered.</remarks>
    /// <param name="root">The root hash of the collection's tree.</param>
    /// <param name="objectId">The object's id.</param>
    /// <param name="isKeyed">True if the collection has keys.</param>
    /// <param name="range">The proven items.</param>
    /// <param name="why">The reason, if the method returns false.</param>
    public bool TryVerify(ContentHash root, ContentHash objectId, bool isKeyed, [NotNullWhen(true)] out ProvenRange? range, out Reject why)
    {
        range = null;
        why = RootMismatchError;
        long size = 0, before = 0;
        foreach (var item in _items) size += item.Item.Size;
        foreach (var level in _levels)
        {
            foreach (var child in level.Before) before += child.Size;
            foreach (var child in level.After) size += child.Size;
        }
        if (before + size > int.MaxValue) return false;
        if (!TryComputeRoot(objectId, isKeyed, out var found) || found != root) return false;
        var neighbour = _levels.FirstOrDefault(level => level.Before.Length > 0);
        ReadOnlyMemory<byte>? keyBefore = neighbour?.Before[^1].LastKey;
        // Check the key order too, because a dishonest peer can sign a tree with unsorted keys.
        if (isKeyed && !IsAscending(keyBefore)) return false;
        bool reachesEnd = _levels.All(level => level.After.Length == 0);
        var items = _items.Select(item => new ProvenItem(item.Item.Key, item.Item.Size, item.Value));
        range = new([.. items], (int)before, (int)(before + size), keyBefore, reachesEnd);
        why = default;
        return true;
    }

    private bool TryComputeRoot(ContentHash objectId, bool isKeyed, out ContentHash root)
    {
        root = default;
        var nodes = new List<TreeNode>();
        var chunker = new NodeChunker(objectId, isKeyed, 0);
        foreach (var item in _items)
        {
            if (chunker.Add(item.Item)) nodes.Add(chunker.Close(endsAtBoundary: true));
        }
        if (chunker.Count > 0 || nodes.Count == 0) nodes.Add(chunker.Close(endsAtBoundary: false));
        for (int i = 0; i < _levels.Length; i++)
        {
            var children = _levels[i].Before.Concat(nodes.Select(node => node.AsChild)).Concat(_levels[i].After);
            chunker = new(objectId, isKeyed, i + 1);
            nodes = [];
            foreach (var child in children)
            {
                if (chunker.Add(child)) nodes.Add(chunker.Close(endsAtBoundary: true));
            }
            if (chunker.Count > 0) nodes.Add(chunker.Close(endsAtBoundary: false));
        }
        if (nodes.Count != 1) return false;
        root = nodes[0].Hash;
        return true;
    }

    private bool IsAscending(ReadOnlyMemory<byte>? last)
    {
        foreach (var item in _items)
        {
            if (last is { } before && StateTree.Compare(before, item.Item.Key) >= 0) return false;
            last = item.Item.Key;
        }
        return true;
    }

    private static bool TryTake(ref ReadOnlyMemory<byte> from, out TreeChild[] children)
    {
        children = [];
        if (!TryTakeCount(ref from, out int count) || count > StateLimits.NodeRecordsMax) return false;
        children = new TreeChild[count];
        for (int i = 0; i < count; i++)
        {
            if (!TreeChild.TryTake(ref from, out children[i])) return false;
        }
        return true;
    }

    internal static bool TryTakeCount(ref ReadOnlyMemory<byte> from, out int count)
    {
        var rest = from.Span;
        if (!Varint.TryTake(ref rest, out count)) return false;
        from = from[^rest.Length..];
        return true;
    }

    private static bool RejectOverLimit(string what, int limit, out Reject why) =>
        Reject.Refuse(RejectCode.OverLimit, $"a proof with more than {limit} {what}", out why);

    private static readonly Reject MalformedError = new(RejectCode.Malformed, "a proof that is not well formed");
    private static readonly Reject RootMismatchError = new(RejectCode.HashMismatch, "the proof does not lead to the root");

    /// <summary>The sibling nodes before and after the proven range, at one level of the tree.</summary>
    private sealed record ProofLevel(TreeChild[] Before, TreeChild[] After);
}

/// <summary>Consecutive items of a collection, whose presence and completeness a Merkle proof has shown.</summary>
internal sealed class ProvenRange
{
    internal ProvenRange(ProvenItem[] items, int before, int size, ReadOnlyMemory<byte>? keyBefore, bool isAtEnd) =>
        (Items, Before, Size, KeyBefore, IsAtEnd) = (items, before, size, keyBefore, isAtEnd);

    /// <summary>The items, in order.</summary>
    public IReadOnlyList<ProvenItem> Items { get; }

    /// <summary>The number of elements before the first item.</summary>
    public int Before { get; }

    /// <summary>The number of elements in the whole collection.</summary>
    public int Size { get; }

    /// <summary>The key that precedes the first item, or null if the range starts at the beginning of the collection.</summary>
    public ReadOnlyMemory<byte>? KeyBefore { get; }

    /// <summary>True if the range reaches the end of the collection.</summary>
    public bool IsAtEnd { get; }

    /// <summary>
    /// Returns true if the range contains every item with a key between the two inclusive bounds.
    /// Any other key between the bounds is then proven to be absent.
    /// </summary>
    public bool Covers(ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> upTo)
    {
        if (KeyBefore is { } before && StateTree.Compare(before, from) >= 0) return false;
        if (IsAtEnd) return true;
        return Items.Count > 0 && StateTree.Compare(Items[^1].Key, upTo) >= 0;
    }
}

/// <summary>An item whose presence a Merkle proof has shown.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Size">The number of elements that the item represents.</param>
/// <param name="Value">The item's value, or null if the proof contained only its digest.</param>
internal readonly record struct ProvenItem(ReadOnlyMemory<byte> Key, int Size, ReadOnlyMemory<byte>? Value);
