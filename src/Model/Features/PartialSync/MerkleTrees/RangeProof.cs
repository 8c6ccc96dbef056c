using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Packing;

namespace Hhs.Model.States;

/// <summary>Merkle proof of a range: whole leaves side by side, and of each level above the neighbours that complete their parents.</summary>
/// <remarks>
/// Whoever has it builds the nodes again by the same rule and comes to the root, or does not. So what is proven is that these are the items
/// between the neighbours, all of them, each with its value, and how many elements there are. Source: docs/protocol/states.md#proofs.
/// </remarks>
internal sealed class RangeProof
{
    private readonly ProofItem[] _items;
    private readonly ProofLevel[] _levels;

    private RangeProof(ProofItem[] items, ProofLevel[] levels) => (_items, _levels) = (items, levels);

    /// <summary>Writes the proof of some leaves.</summary>
    /// <param name="tree">The tree.</param>
    /// <param name="first">The first leaf.</param>
    /// <param name="last">The last leaf.</param>
    /// <param name="valueOf">The value of an item whose leaf has only the digest; null to leave it out.</param>
    /// <param name="to">Where it is written.</param>
    internal static void Write(StateTree tree, int first, int last, Func<TreeItem, ReadOnlyMemory<byte>?> valueOf, JsonBuffer to)
    {
        WriteLevels(tree, first, last, to);
        int count = 0;
        for (int leaf = first; leaf <= last; leaf++) count += tree.Leaves[leaf].Count;
        Varint.Write(count, to);
        for (int leaf = first; leaf <= last; leaf++)
        {
            foreach (var item in tree.Leaves[leaf].Items) ProofItem.Write(item, item.IsShort ? item.Held : valueOf(item), to);
        }
    }

    /// <summary>Writes what a proof of some leaves has before their items.</summary>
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
        (proof, why) = (null, Broken);
        return false;
    }

    internal static bool TryTake(ref ReadOnlyMemory<byte> from, [NotNullWhen(true)] out RangeProof? proof, out Reject why)
    {
        proof = null;
        why = Broken;
        if (!TryTakeCount(ref from, out int height)) return false;
        if (height > StateLimits.LevelsMax) return Over("levels", StateLimits.LevelsMax, out why);
        var levels = new ProofLevel[height];
        for (int i = 0; i < height; i++)
        {
            if (!TryTake(ref from, out TreeChild[] before) || !TryTake(ref from, out TreeChild[] after)) return false;
            levels[i] = new(before, after);
        }
        if (!TryTakeCount(ref from, out int count)) return false;
        if (count > StateLimits.ProofItemsMax) return Over("items", StateLimits.ProofItemsMax, out why);
        if (count > from.Length) return false;   // each takes a byte at least: no room is made for what cannot be there
        var items = new ProofItem[count];
        for (int i = 0; i < count; i++)
        {
            if (!ProofItem.TryTake(ref from, out items[i])) return false;
        }
        (proof, why) = (new(items, levels), default);
        return true;
    }

    /// <summary>Checks the proof; what comes out is as true as the root.</summary>
    /// <remarks>Errors: <see cref="RejectCode.HashMismatch"/> if it is of something else, or changed in any way.</remarks>
    /// <param name="root">The root of the collection's tree.</param>
    /// <param name="objectId">The object.</param>
    /// <param name="isKeyed">Whether the collection has keys.</param>
    /// <param name="range">What is proven.</param>
    /// <param name="why">The reason, if it is false.</param>
    public bool TryVerify(ContentHash root, ContentHash objectId, bool isKeyed, [NotNullWhen(true)] out ProvenRange? range, out Reject why)
    {
        range = null;
        why = Wrong;
        long size = 0, before = 0;
        foreach (var item in _items) size += item.Item.Size;
        foreach (var level in _levels)
        {
            foreach (var child in level.Before) before += child.Size;
            foreach (var child in level.After) size += child.Size;
        }
        if (before + size > int.MaxValue) return false;
        if (!TryRoot(objectId, isKeyed, out var found) || found != root) return false;
        var neighbour = _levels.FirstOrDefault(level => level.Before.Length > 0);
        ReadOnlyMemory<byte>? keyBefore = neighbour?.Before[^1].LastKey;
        // A claim can be of a tree that nobody would build.
        if (isKeyed && !IsAscending(keyBefore)) return false;
        bool reachesEnd = _levels.All(level => level.After.Length == 0);
        var items = _items.Select(item => new ProvenItem(item.Item.Key, item.Item.Size, item.Value));
        range = new([.. items], (int)before, (int)(before + size), keyBefore, reachesEnd);
        why = default;
        return true;
    }

    private bool TryRoot(ContentHash objectId, bool isKeyed, out ContentHash root)
    {
        root = default;
        var nodes = new List<TreeNode>();
        var cutter = new NodeCutter(objectId, isKeyed, 0);
        foreach (var item in _items)
        {
            if (cutter.Add(item.Item)) nodes.Add(cutter.Close(isEnded: true));
        }
        if (cutter.Count > 0 || nodes.Count == 0) nodes.Add(cutter.Close(isEnded: false));
        for (int i = 0; i < _levels.Length; i++)
        {
            var children = _levels[i].Before.Concat(nodes.Select(node => node.AsChild)).Concat(_levels[i].After);
            cutter = new(objectId, isKeyed, i + 1);
            nodes = [];
            foreach (var child in children)
            {
                if (cutter.Add(child)) nodes.Add(cutter.Close(isEnded: true));
            }
            if (cutter.Count > 0) nodes.Add(cutter.Close(isEnded: false));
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

    private static bool Over(string what, int most, out Reject why) => Reject.Refuse(RejectCode.OverLimit, $"a proof with more than {most} {what}", out why);

    private static readonly Reject Broken = new(RejectCode.Malformed, "a proof that is not well formed");
    private static readonly Reject Wrong = new(RejectCode.HashMismatch, "the proof does not lead to the root");

    /// <summary>The neighbours, at one level, of what is shown.</summary>
    private sealed record ProofLevel(TreeChild[] Before, TreeChild[] After);
}

/// <summary>Items of a collection that somebody has proven to be there, side by side, with nothing between them.</summary>
internal sealed class ProvenRange
{
    internal ProvenRange(ProvenItem[] items, int before, int size, ReadOnlyMemory<byte>? keyBefore, bool isAtEnd) =>
        (Items, Before, Size, KeyBefore, IsAtEnd) = (items, before, size, keyBefore, isAtEnd);

    /// <summary>The items, in order.</summary>
    public IReadOnlyList<ProvenItem> Items { get; }

    /// <summary>How many elements come before them.</summary>
    public int Before { get; }

    /// <summary>How many elements the whole collection has.</summary>
    public int Size { get; }

    /// <summary>The key of the item before the first; null where that is the first of all.</summary>
    public ReadOnlyMemory<byte>? KeyBefore { get; }

    /// <summary>Whether nothing comes after them.</summary>
    public bool IsAtEnd { get; }

    /// <summary>Whether every item with a key from one up to another is among them: what is not, is not there.</summary>
    public bool Covers(ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> upTo)
    {
        if (KeyBefore is { } before && StateTree.Compare(before, from) >= 0) return false;
        if (IsAtEnd) return true;
        return Items.Count > 0 && StateTree.Compare(Items[^1].Key, upTo) >= 0;
    }
}

/// <summary>An item that is proven to be there.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Size">How many elements it stands for.</param>
/// <param name="Value">Its value; null where only its digest was shown.</param>
internal readonly record struct ProvenItem(ReadOnlyMemory<byte> Key, int Size, ReadOnlyMemory<byte>? Value);
