using System.Runtime.InteropServices;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>The Fugue tree of a list or text, which puts all places that entries ever created into one total order.</summary>
/// <remarks>
/// <para>A "place" is a tree node: an inserted element, or the destination of a move. A "run" is the places that one entry created.
/// Places are numbered in the order of arrival, so the numbers of a run are consecutive.</para>
/// <para>Every place is a left or right child of another place or of the root, and a run is a chain of right children.
/// The order is the in-order traversal, with siblings sorted by the hashes of their entries.
/// It depends only on the set of inserts and moves, so the view of any version shows a subsequence of it.</para>
/// <para>The order itself is stored in <see cref="Order"/>.
/// The tree is only walked along the edge of a subtree, to insert a place next to a sibling.
/// Source: Weidner and Kleppmann, The Art of the Fugue (2023), section 4; docs/protocol/types.md.</para>
/// </remarks>
internal sealed class FugueTree(DagLog log)
{
    // For each run (the consecutive slots that one insert or move created), the entry that created it and the number of its first slot.
    // Both lists ascend, because runs are added in log order.
    private IntList _runEntry, _runFirst;
    // The left and right children of each tree node, encoded as AddChild describes. The root's children are in _rootSlot.
    private int[] _left = new int[16], _right = new int[16];
    private readonly List<List<int>> _siblings = [];
    private int _rootSlot;
    private EdgePaths? _leftEdges, _rightEdges;   // Their nodes are runs. Each is built when a walk along an edge first gets long.

    /// <summary>All tree nodes in list order, and which of them are visible.</summary>
    public SpanTree Order { get; } = new();

    /// <summary>The number of tree nodes: one for each element that was ever inserted, and one for each move.</summary>
    public int Count { get; private set; }

    /// <summary>The number of runs. A run is the consecutive tree nodes that one insert or move created.</summary>
    public int RunCount => _runEntry.Count;

    /// <summary>Returns the number of the insert or move entry that created the given run of tree nodes.</summary>
    public int EntryOfRun(int run) => _runEntry[run];

    /// <summary>Returns the number of the first tree node in a run (the nodes that one insert or move created).</summary>
    public int FirstOfRun(int run) => _runFirst[run];

    /// <summary>Returns true if a later entry attached a right child to the given tree node. Pass -1 for the root.</summary>
    public bool HasRightChild(int place) => place < 0 ? _rootSlot != 0 : _right[place] != 0;

    /// <summary>
    /// Returns the right children of a tree node, or of the root for -1.
    /// The next element of the same insert is not included, although it is a right child too.
    /// </summary>
    public int[] RightChildren(int place) => ChildrenIn(place < 0 ? _rootSlot : _right[place]).ToArray();

    /// <summary>Returns the exclusive end of a run's node numbers. A run consists of the tree nodes that one insert or move created.</summary>
    public int EndOfRun(int run) => run + 1 < _runFirst.Count ? _runFirst[run + 1] : Count;

    /// <summary>Returns the index of the run (the nodes that one insert or move created) that contains the given tree node.</summary>
    public int RunOf(int place) => _runFirst.CountBelow(place + 1) - 1;

    /// <summary>Finds the run of tree nodes that an insert or move entry created. Returns false if the entry created no nodes.</summary>
    public bool TryFindRun(int entry, out int run)
    {
        run = _runEntry.CountBelow(entry);
        return run < _runEntry.Count && _runEntry[run] == entry;
    }

    /// <summary>
    /// Adds the <paramref name="length"/> tree nodes of an insert or move below the node <paramref name="parent"/>, which is -1 for the
    /// root. Returns the number of the first new node.
    /// </summary>
    public int Add(int entry, int length, int parent, TreeSide side)
    {
        int first = Count;
        _runEntry.Add(entry);
        _runFirst.Add(first);
        Count += length;
        if (Count > _left.Length)
        {
            Array.Resize(ref _left, Math.Max(_left.Length * 2, Count));
            Array.Resize(ref _right, _left.Length);
        }

        ref int slot = ref SlotOf(parent, side);
        var siblings = ChildrenIn(slot);
        int at = InsertionIndex(siblings, entry);
        if (side == TreeSide.Right)
        {
            // The new nodes go after the subtree of their previous sibling. Without such a sibling, they go directly after the parent.
            // That is safe because only the last node of an insert can get a right child from another entry.
            if (at > 0) Order.AddAfter(EdgeOf(siblings[at - 1], side), first, length);
            else if (parent >= 0) Order.AddAfter(parent, first, length);
            else Order.AddFirst(first, length);
        }
        else
        {
            Order.AddBefore(at < siblings.Length ? EdgeOf(siblings[at], side) : parent, first, length);
        }
        AddChild(ref slot, at, first);
        if (parent >= 0 && EdgesOf(side) is { } edges && OutermostChild(RunOf(parent), side) == RunCount - 1) edges.Attach(RunOf(parent), RunCount - 1);
        return first;
    }

    /// <summary>Serializes the tree, so that it can be cached on disk and need not be rebuilt from the log.</summary>
    public void WriteTo(JsonBuffer to)
    {
        RunIndex.Write(Count, to);
        RunIndex.WriteAscending(_runEntry.Span, to);
        RunIndex.WriteAscending(_runFirst.Span, to);
        Write(_left.AsSpan(0, Count), to);
        Write(_right.AsSpan(0, Count), to);
        Write([_rootSlot], to);
        RunIndex.Write(_siblings.Count, to);
        foreach (var siblings in _siblings) RunIndex.Write(CollectionsMarshal.AsSpan(siblings), to);
        Order.WriteTo(to);
    }

    /// <summary>Loads a serialized tree into this empty tree. Returns false if the data is damaged.</summary>
    public bool TryTake(ref ReadOnlySpan<byte> from)
    {
        if (!Varint.TryTake(ref from, out int count)) return false;
        if (!RunIndex.TryTakeAscending(ref from, out int[] entries)) return false;
        if (!RunIndex.TryTakeAscending(ref from, out int[] firsts) || entries.Length != firsts.Length) return false;
        (_left, _right) = (new int[Math.Max(16, count)], new int[Math.Max(16, count)]);
        int[] rootSlot = new int[1];
        if (!TryTake(ref from, _left) || !TryTake(ref from, _right) || !TryTake(ref from, rootSlot) || !Varint.TryTake(ref from, out int siblings))
            return false;
        for (; siblings > 0; siblings--)
        {
            if (!RunIndex.TryTake(ref from, out int[] group)) return false;
            _siblings.Add([.. group]);
        }
        foreach (int entry in entries) _runEntry.Add(entry);
        foreach (int first in firsts) _runFirst.Add(first);
        (Count, _rootSlot) = (count, rootSlot[0]);
        return Order.TryTake(ref from, count);
    }

    // Writes the child links of the tree nodes. Only non-zero links are written, because most nodes have no child that another entry attached.
    private static void Write(ReadOnlySpan<int> slots, JsonBuffer to)
    {
        int[] occupied = [.. Enumerable.Range(0, slots.Length).Zip(slots.ToArray()).Where(slot => slot.Second != 0).Select(slot => slot.First)];
        RunIndex.WriteAscending(occupied, to);
        foreach (int place in occupied) RunIndex.Write(slots[place] > 0 ? slots[place] << 1 : (~slots[place] << 1) | 1, to);
    }

    private static bool TryTake(ref ReadOnlySpan<byte> from, int[] slots)
    {
        if (!RunIndex.TryTakeAscending(ref from, out int[] occupied) || (occupied.Length > 0 && occupied[^1] >= slots.Length)) return false;
        foreach (int place in occupied)
        {
            if (!Varint.TryTake(ref from, out int code)) return false;
            slots[place] = (code & 1) == 0 ? code >> 1 : ~(code >> 1);
        }
        return true;
    }

    private int InsertionIndex(ReadOnlySpan<int> siblings, int entry)
    {
        int low = 0, high = siblings.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (log.HashOf(EntryOf(siblings[middle])) < log.HashOf(entry)) low = middle + 1; else high = middle;
        }
        return low;
    }

    private ReadOnlySpan<int> ChildrenIn(in int slot)
    {
        if (slot == 0) return [];
        return slot > 0 ? new ReadOnlySpan<int>([slot - 1]) : CollectionsMarshal.AsSpan(_siblings[~slot]);
    }

    // Adds the node `first` to the children that `slot` encodes. The slot is 0 for no child.
    // For a single child, the common case, it is the child's number + 1.
    // For several children, it is the bitwise complement of an index into _siblings.
    private void AddChild(ref int slot, int at, int first)
    {
        if (slot == 0)
        {
            slot = first + 1;
            return;
        }
        if (slot > 0)
        {
            _siblings.Add([slot - 1]);
            slot = ~(_siblings.Count - 1);
        }
        _siblings[~slot].Insert(at, first);
    }

    // Returns the leftmost or rightmost place in the subtree of the run that begins at `first`.
    private int EdgeOf(int first, TreeSide side)
    {
        ref var edges = ref EdgesOf(side);
        int run = RunOf(first);
        for (int steps = 0; edges is null && OutermostChild(run, side) is { } child; steps++)
        {
            run = child;
            if (steps == LongEdgeLength) edges = BuildEdges(side);
        }
        return OutermostPlace(edges?.EndOf(run) ?? run, side);
    }

    private EdgePaths BuildEdges(TreeSide side)
    {
        var edges = new EdgePaths();
        for (int run = 0; run < RunCount; run++)
        {
            if (OutermostChild(run, side) is { } child) edges.Attach(run, child);
        }
        return edges;
    }

    private int? OutermostChild(int run, TreeSide side)
    {
        var children = ChildrenIn(SlotOf(OutermostPlace(run, side), side));
        if (children.IsEmpty) return null;
        return RunOf(side == TreeSide.Left ? children[0] : children[^1]);
    }

    private int OutermostPlace(int run, TreeSide side) => side == TreeSide.Left ? FirstOfRun(run) : EndOfRun(run) - 1;

    private ref EdgePaths? EdgesOf(TreeSide side) => ref side == TreeSide.Left ? ref _leftEdges : ref _rightEdges;

    private int EntryOf(int place) => _runEntry[RunOf(place)];

    private ref int SlotOf(int place, TreeSide side)
    {
        if (place < 0) return ref _rootSlot;
        return ref side == TreeSide.Left ? ref _left[place] : ref _right[place];
    }

    private const int LongEdgeLength = 64;
}
