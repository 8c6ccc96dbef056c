namespace Hhs.Model.Types.Sequence;

/// <summary>
/// The contents of a list or text at one version. Changes whose author lacked permission are ignored.
/// Permissions are taken from that version, or from a later version that the caller chooses.
/// </summary>
/// <remarks>
/// A view of the latest version reads the object's live state, and other views read a <see cref="RunSnapshot"/>.
/// When the log grows, a view switches to a snapshot, so it keeps showing its own version. Source: docs/protocol/types.md.
/// </remarks>
public abstract class RunView
{
    private readonly ReplicatedRuns _runs;
    private readonly RunState _state;
    private readonly Func<int, bool>? _isEffective;
    private RunSnapshot? _snapshot;

    internal RunView(ReplicatedRuns runs, DagVersion at, DagVersion from)
    {
        // If `at` equals the latest version, use the log's own instance of that version.
        // IsCurrent compares by reference, and a current view needs no snapshot.
        var frontier = runs.Scope.Log.FrontierVersion;
        (_runs, At, From) = (runs, at.Tips.SequenceEqual(frontier.Tips) ? frontier : at, from);
        _state = runs.State;
        _isEffective = runs.Counts(from);
        if (!IsCurrent) _snapshot = runs.SnapshotOf(this);
    }

    /// <summary>The version whose contents the view shows.</summary>
    public DagVersion At { get; }

    /// <summary>The version whose permissions decide which changes are ignored.</summary>
    public DagVersion From { get; }

    /// <summary>The number of elements: items in a list, or UTF-16 code units in a text.</summary>
    public int Count => Snapshot is { } s ? s.Count : _state.Tree.Order.VisibleCount;

    /// <summary>Returns the stable id of the element at an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public ElementId ElementAt(int index) => _state.IdOf(_state.ElementAt(PlaceAt(index)));

    /// <summary>Finds the index of an element. Returns false if the element is not visible in this view.</summary>
    internal bool TryIndexOf(ElementId element, out int index)
    {
        index = -1;
        if (!TryFindSpot(element, out int spot) || !IsVisible(spot)) return false;
        index = VisibleBefore(spot);
        return true;
    }

    /// <summary>Returns a cursor at an index. The cursor follows the element before or after it through later edits.</summary>
    /// <param name="index">An index from 0 to <see cref="Count"/>.</param>
    /// <param name="stickToNext">
    /// True to stay before the next element, so that text inserted at the index appears before the cursor. False to stay after the previous element.
    /// </param>
    internal SequenceCursor CursorAt(int index, bool stickToNext = false)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Count);
        if (stickToNext) return index == Count ? SequenceCursor.End : new(ElementAt(index), TreeSide.Left);
        return index == 0 ? SequenceCursor.Start : new(ElementAt(index - 1), TreeSide.Right);
    }

    /// <summary>Returns the index of a cursor in this view. If its element is deleted, returns the index that the element would have.</summary>
    /// <remarks>Returns 0 if the cursor's element is unknown at this version.</remarks>
    public int IndexOf(SequenceCursor cursor)
    {
        if (cursor.Element is not { } element) return cursor.Side == TreeSide.Left ? Count : 0;
        if (!TryFindSpot(element, out int spot)) return 0;
        return VisibleBefore(spot) + (cursor.Side == TreeSide.Right && IsVisible(spot) ? 1 : 0);
    }

    /// <summary>Returns where in the list's tree a new element must be attached, so that it appears at <paramref name="index"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    internal TreeAnchor AnchorAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Count);
        return AnchorAfter(index == 0 ? -1 : PlaceAt(index - 1));
    }

    /// <summary>
    /// Returns where in the list's tree a new element must be attached, so that it directly follows the tree node <paramref name="left"/>.
    /// That node may be hidden. Pass -1 to insert at the start.
    /// </summary>
    internal TreeAnchor AnchorAfter(int left)
    {
        int next = NextKnown(left);
        // This is the insert rule of the Fugue list CRDT.
        // If the left neighbour has no right child in this version, the new element becomes its right child.
        // Otherwise the new element becomes the left child of the next node.
        if (next >= 0 && HasRightChild(left)) return new(_state.IdOf(next), TreeSide.Left);
        return new(left < 0 ? null : _state.IdOf(left), TreeSide.Right);
    }

    /// <summary>Returns the ids of <paramref name="count"/> elements from an index on. Adjacent elements of one insert are combined into a range.</summary>
    internal IEnumerable<ElementRange> Ranges(int index, int count)
    {
        for (int length; count > 0; index += length, count -= length)
        {
            int place = PlaceAt(index), element = _state.ElementAt(place);
            length = element == place ? ConsecutiveLength(index, place, count) : 1;   // A moved element forms its own range.
            var id = _state.IdOf(element);
            yield return new(id.Entry, id.Offset, length);
        }
    }

    private int ConsecutiveLength(int index, int place, int maxLength)
    {
        int end = place + Math.Min(maxLength, _state.Tree.EndOfRun(_state.Tree.RunOf(place)) - place);
        if (Snapshot is not { } s) return Math.Min(end, _state.Tree.Order.EndOfSpan(place)) - place;
        int length = 1;
        while (place + length < end && index + length < s.Count && s.PlaceAt(index + length) == place + length) length++;
        return length;
    }

    internal RunState State => _state;

    internal Func<int, bool>? Counts => _isEffective;

    internal ReplicatedRuns Runs => _runs;

    internal RunSnapshot? Snapshot
    {
        get
        {
            if (_snapshot?.IsStale ?? !IsCurrent) _snapshot = _runs.SnapshotOf(this);
            return _snapshot;
        }
    }

    internal int PlaceAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
        return Snapshot is { } s ? s.PlaceAt(index) : _state.Tree.Order.VisibleAt(index);
    }

    internal bool IsVisible(int place) => Snapshot is { } s ? s.IsVisible(place) : _state.Tree.Order.IsVisible(place);

    internal bool ContainsVisible(int place) => ContainsPlace(place) && IsVisible(place);

    internal int VisibleBefore(int place) => Snapshot is { } s ? s.VisibleBefore(place) : _state.Tree.Order.VisibleBefore(place);

    // Returns the visible tree nodes in list order, as ranges of consecutive node numbers.
    internal IEnumerable<(int First, int Length)> VisibleRanges()
    {
        if (Snapshot is { } s) return (s as FlatSnapshot ?? _runs.FlatSnapshotOf(this)).VisibleRanges();
        return _state.Tree.Order.Spans().Where(span => span.IsShown).Select(span => (span.First, span.Length));
    }

    internal int SpotOf(int element) => _state.SpotOf(element, At, _isEffective);

    private bool IsCurrent => ReferenceEquals(_state.Applied, At) && ReferenceEquals(At, _runs.Scope.Log.FrontierVersion);

    private bool TryFindSpot(ElementId id, out int spot)
    {
        spot = -1;
        if (!_state.TryFindPlace(id, out int place) || !ContainsPlace(place)) return false;
        spot = SpotOf(_state.ElementAt(place));
        return true;
    }

    // Returns true if the given tree node already existed at this view's version, whether or not it is visible.
    internal bool ContainsPlace(int place) =>
        Snapshot is null || _runs.Scope.Log.Includes(At, _state.Tree.EntryOfRun(_state.Tree.RunOf(place)));

    internal int NextKnown(int place)
    {
        var tree = _state.Tree;
        do place = place < 0 ? tree.Order.First : tree.Order.Next(place);
        while (place >= 0 && !ContainsPlace(place));
        return place;
    }

    // Returns true if the tree node has a right child in this version.
    // That child is either the next element of the same insert, or was attached by a later entry.
    private bool HasRightChild(int place)
    {
        var tree = _state.Tree;
        if (place >= 0 && place + 1 < tree.EndOfRun(tree.RunOf(place))) return true;
        if (Snapshot is null) return tree.HasRightChild(place);
        foreach (int child in tree.RightChildren(place))
        {
            if (ContainsPlace(child)) return true;
        }
        return false;
    }
}

/// <summary>A cursor in a list or text, which stays next to one element when other elements are inserted, deleted or moved.</summary>
/// <param name="Element">The element, or null for the start or the end.</param>
/// <param name="Side">Left means before the element, and right means after it. Without an element, left means the end and right means the start.</param>
public readonly record struct SequenceCursor(ElementId? Element, TreeSide Side)
{
    /// <summary>The cursor that stays before all elements.</summary>
    public static readonly SequenceCursor Start = new(null, TreeSide.Right);

    /// <summary>The cursor that stays after all elements.</summary>
    public static readonly SequenceCursor End = new(null, TreeSide.Left);
}
