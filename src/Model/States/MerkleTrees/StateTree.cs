namespace Hhs.Model;

/// <summary>An immutable prolly tree over one snapshot collection: a Merkle tree whose shape depends only on its contents.</summary>
/// <remarks>
/// Replicas with the same data have the same root, in whatever order they received the changes.
/// An updated tree shares its unchanged nodes with the old tree.
/// Each level is one array, so an update checks every node for reuse, which is cheap compared with hashing. Source: docs/protocol/states.md#the-tree.
/// </remarks>
internal sealed class StateTree
{
    private readonly ContentHash _objectId;
    private readonly TreeLevel[] _levels;

    internal StateTree(ContentHash objectId, bool isKeyed, TreeNode[] leaves) : this(objectId, isKeyed, [.. BuildLevels(objectId, isKeyed, leaves, null)])
    {
    }

    private StateTree(ContentHash objectId, bool isKeyed, TreeLevel[] levels) => (_objectId, IsKeyed, _levels) = (objectId, isKeyed, levels);

    /// <summary>True if the items have keys and are sorted by them.</summary>
    public bool IsKeyed { get; }

    /// <summary>The hash of the topmost node.</summary>
    public ContentHash Root => _levels[^1].Nodes[0].Hash;

    /// <summary>The number of elements in the collection.</summary>
    public int Size => _levels[^1].Nodes[0].Size;

    internal ReadOnlySpan<TreeLevel> Levels => _levels;

    internal TreeNode[] Leaves => _levels[0].Nodes;

    /// <summary>Builds the tree of a collection.</summary>
    /// <param name="objectId">The id of the top-level object that contains the collection.</param>
    /// <param name="isKeyed">True if the collection has keys.</param>
    /// <param name="items">The items. Keys must be unique and in ascending byte order.</param>
    public static StateTree Build(ContentHash objectId, bool isKeyed, IEnumerable<StateItem> items)
    {
        var builder = new TreeBuilder(objectId, isKeyed);
        foreach (var item in items) builder.Add(TreeItem.Of(item));
        return builder.Build();
    }

    /// <summary>Returns the tree that results from changing items of a keyed collection.</summary>
    /// <param name="changes">Unique keys in ascending order, each with its new item, or with null to remove the item.</param>
    public StateTree With(IReadOnlyList<(ReadOnlyMemory<byte> Key, StateItem? Item)> changes)
    {
        if (!IsKeyed) throw new InvalidOperationException("a collection without keys is built anew");
        if (changes.Count == 0) return this;
        var leaves = new List<TreeNode>(Leaves.Length + 16);
        var chunker = new NodeChunker(_objectId, IsKeyed, 0);
        int next = 0;
        for (int i = 0; i < Leaves.Length; i++)
        {
            var leaf = Leaves[i];
            bool isLast = i == Leaves.Length - 1;
            bool isTouched = next < changes.Count && (isLast || Compare(changes[next].Key, leaf.LastKey) <= 0);
            if (!isTouched && chunker.Count == 0)
            {
                leaves.Add(leaf);
                continue;
            }
            foreach (var item in leaf.Items)
            {
                int order = -1;
                while (next < changes.Count && (order = Compare(changes[next].Key, item.Key)) < 0) Add(changes[next++].Item);
                if (next < changes.Count && order == 0) Add(changes[next++].Item);
                else if (chunker.Add(item)) leaves.Add(chunker.Close(endsAtBoundary: true));
            }
            while (isLast && next < changes.Count) Add(changes[next++].Item);
        }
        if (chunker.Count > 0 || leaves.Count == 0) leaves.Add(chunker.Close(endsAtBoundary: false));
        return new(_objectId, IsKeyed, [.. BuildLevels(_objectId, IsKeyed, [.. leaves], _levels)]);

        void Add(StateItem? item)
        {
            if (item is { } added && chunker.Add(TreeItem.Of(added))) leaves.Add(chunker.Close(endsAtBoundary: true));
        }
    }

    /// <summary>Returns the index of the first leaf whose last key is not below the given key. Returns the last leaf's index if there is none.</summary>
    internal int LeafOf(ReadOnlyMemory<byte> key)
    {
        int low = 0, high = Leaves.Length - 1;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (Compare(Leaves[middle].LastKey, key) < 0) low = middle + 1; else high = middle;
        }
        return low;
    }

    /// <summary>Returns the index of the leaf that contains the element at an index. Returns the last leaf's index if the element is past the end.</summary>
    internal int LeafAt(int index)
    {
        int leaf = 0;
        for (long before = 0; leaf < Leaves.Length - 1 && (before += Leaves[leaf].Size) <= index;) leaf++;
        return leaf;
    }

    /// <summary>Compares keys byte by byte.</summary>
    internal static readonly Comparer<ReadOnlyMemory<byte>> ByKey = Comparer<ReadOnlyMemory<byte>>.Create(Compare);

    internal static int Compare(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) => one.Span.SequenceCompareTo(other.Span);

    // Builds the levels from the leaves up to the root. A parent whose children are all unchanged is reused from the old tree.
    private static IEnumerable<TreeLevel> BuildLevels(ContentHash objectId, bool isKeyed, TreeNode[] leaves, TreeLevel[]? before)
    {
        var below = new TreeLevel(leaves, []);
        yield return below;
        for (int level = 1; below.Nodes.Length > 1; level++)
        {
            below = BuildParents(new(objectId, isKeyed, level), below.Nodes, before?.Length > level ? (before[level], before[level - 1].Nodes) : null);
            yield return below;
        }
    }

    private static TreeLevel BuildParents(NodeChunker chunker, TreeNode[] children, (TreeLevel Level, TreeNode[] Children)? before)
    {
        var nodes = new List<TreeNode>(children.Length / 16);
        var starts = new List<int>(children.Length / 16);
        var known = new Dictionary<TreeNode, int>(ReferenceEqualityComparer.Instance);
        if (before is { } old)
        {
            for (int i = 0; i < old.Level.Nodes.Length; i++) known.TryAdd(old.Children[old.Level.Starts[i]], i);
        }
        for (int at = 0; at < children.Length;)
        {
            starts.Add(at);
            if (before is { } last && known.TryGetValue(children[at], out int same) && CanReuseParent(last, same, children, at))
            {
                nodes.Add(last.Level.Nodes[same]);
                at += last.Level.Nodes[same].Count;
                continue;
            }
            bool endsAtBoundary = false;
            while (at < children.Length && !endsAtBoundary) endsAtBoundary = chunker.Add(children[at++].AsChild);
            nodes.Add(chunker.Close(endsAtBoundary));
        }
        return new([.. nodes], [.. starts]);
    }

    private static bool CanReuseParent((TreeLevel Level, TreeNode[] Children) before, int parent, TreeNode[] children, int at)
    {
        var node = before.Level.Nodes[parent];
        int start = before.Level.Starts[parent], end = at + node.Count;
        if (end > children.Length || (end < children.Length && !node.EndsAtBoundary)) return false;
        for (int i = 0; i < node.Count; i++)
        {
            if (!ReferenceEquals(before.Children[start + i], children[at + i])) return false;
        }
        return true;
    }
}

/// <summary>One level of a Merkle tree.</summary>
/// <param name="Nodes">The level's nodes, in order.</param>
/// <param name="Starts">For each node, the index of its first child in the level below. Empty for the leaf level.</param>
internal sealed record TreeLevel(TreeNode[] Nodes, int[] Starts)
{
    /// <summary>Returns the index of the node that is the parent of a child in the level below.</summary>
    public int ParentOf(int child)
    {
        int at = Array.BinarySearch(Starts, child);
        return at >= 0 ? at : ~at - 1;
    }

    /// <summary>Returns the index just past a node's last child in the level below.</summary>
    public int EndOf(int node) => Starts[node] + Nodes[node].Count;
}
