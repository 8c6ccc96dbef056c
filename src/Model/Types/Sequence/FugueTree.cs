using System.Runtime.InteropServices;
using Hhs.Model.Packing;

namespace Hhs.Model.Types.Sequence;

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
    private IntList _runEntry, _runFirst;   // The entry and the first place of each run. Both ascend, because runs are added in log order.
    // The left and right children of each place, encoded as AddChild describes. The root's children are in _ofRoot.
    private int[] _left = new int[16], _right = new int[16];
    private readonly List<List<int>> _siblings = [];
    private int _rootSlot;

    /// <summary>The order of all places, and which of them are visible.</summary>
    public SpanTree Order { get; } = new();

    /// <summary>Number of places.</summary>
    public int Count { get; private set; }

    /// <summary>Number of runs.</summary>
    public int RunCount => _runEntry.Count;

    /// <summary>Returns the number of the entry that created the run.</summary>
    public int EntryOfRun(int run) => _runEntry[run];

    /// <summary>Returns the first place of the run.</summary>
    public int FirstOfRun(int run) => _runFirst[run];

    /// <summary>Returns true if a place, or the root (-1), has a right child that another entry created.</summary>
    public bool HasRightChild(int place) => place < 0 ? _rootSlot != 0 : _right[place] != 0;

    /// <summary>Returns the first places of the runs that are right children of a place, or of the root (-1).</summary>
    public int[] RightChildren(int place) => ChildrenIn(place < 0 ? _rootSlot : _right[place]).ToArray();

    /// <summary>Returns the exclusive end of the run: its last place plus one.</summary>
    public int EndOfRun(int run) => run + 1 < _runFirst.Count ? _runFirst[run + 1] : Count;

    /// <summary>Returns the run that contains the place.</summary>
    public int RunOf(int place) => _runFirst.CountBelow(place + 1) - 1;

    /// <summary>Finds the run that an entry created. Returns false if the entry created none.</summary>
    public bool TryFindRun(int entry, out int run)
    {
        run = _runEntry.CountBelow(entry);
        return run < _runEntry.Count && _runEntry[run] == entry;
    }

    /// <summary>Adds an entry's run as a child of a place, or of the root (-1). Returns the run's first place.</summary>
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
            // The first right child directly follows its parent, because only the last place of a run can take a right child.
            if (at > 0) Order.AddAfter(RightEdge(siblings[at - 1]), first, length);
            else if (parent >= 0) Order.AddAfter(parent, first, length);
            else Order.AddFirst(first, length);
        }
        else
        {
            Order.AddBefore(at < siblings.Length ? LeftEdge(siblings[at]) : parent, first, length);
        }
        AddChild(ref slot, at, first);
        return first;
    }

    /// <summary>Serializes the tree for the stored index.</summary>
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

    // Writes only the occupied slots, because most places have no child from another entry.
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

    // A slot is 0 for no child, and the place + 1 for a single child, which is the common case.
    // For several children it is the bitwise complement of an index into _siblings.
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

    private int LeftEdge(int place)
    {
        while (_left[place] != 0) place = ChildrenIn(_left[place])[0];
        return place;
    }

    private int RightEdge(int first)
    {
        while (true)
        {
            int last = EndOfRun(RunOf(first)) - 1;
            if (_right[last] == 0) return last;
            first = ChildrenIn(_right[last])[^1];
        }
    }

    private int EntryOf(int place) => _runEntry[RunOf(place)];

    private ref int SlotOf(int place, TreeSide side)
    {
        if (place < 0) return ref _rootSlot;
        return ref side == TreeSide.Left ? ref _left[place] : ref _right[place];
    }
}
