namespace Hhs.Model.Types.Sequence;

/// <summary>View of a list or text at a version, as judged from a later one.</summary>
/// <remarks>
/// At the frontier it reads the live order; elsewhere a <see cref="RunSnapshot"/>. A view outlives its
/// frontier: when the log has grown, it makes itself one. Source: docs/protocol/types.md.
/// </remarks>
public abstract class RunView
{
    private readonly ReplicatedRuns _runs;
    private readonly RunState _state;
    private readonly Func<int, bool>? _counts;
    private RunSnapshot? _snapshot;

    internal RunView(ReplicatedRuns runs, DagVersion at, DagVersion from)
    {
        // However the frontier was spelled, the live order serves it.
        var frontier = runs.Scope.Log.FrontierVersion;
        (_runs, At, From) = (runs, at.Tips.SequenceEqual(frontier.Tips) ? frontier : at, from);
        _state = runs.State;
        _counts = runs.Counts(from);
        if (!IsLive) _snapshot = runs.SnapshotOf(this);
    }

    /// <summary>The version that is shown.</summary>
    public DagVersion At { get; }

    /// <summary>The version that it is judged from.</summary>
    public DagVersion From { get; }

    /// <summary>Number of elements: items, or UTF-16 units.</summary>
    public int Count => Snapshot is { } s ? s.Count : _state.Tree.Order.ShownCount;

    /// <summary>The lasting name of the element at an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public ElementId ElementAt(int index) => _state.IdOf(_state.ElementAt(PlaceAt(index)));

    /// <summary>The index of an element; false if it is not shown here.</summary>
    public bool TryIndexOf(ElementId element, out int index)
    {
        index = -1;
        if (!TrySpot(element, out int spot) || !IsShown(spot)) return false;
        index = ShownBefore(spot);
        return true;
    }

    /// <summary>A cursor at an index, that stays with the element before it, or with the one after it.</summary>
    /// <param name="index">From 0 to <see cref="Count"/>.</param>
    /// <param name="stickToNext">Whether it stays before the next element (what is typed at it comes before it) rather than after the previous one.</param>
    public SequenceCursor CursorAt(int index, bool stickToNext = false)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Count);
        if (stickToNext) return index == Count ? SequenceCursor.End : new(ElementAt(index), TreeSide.Left);
        return index == 0 ? SequenceCursor.Start : new(ElementAt(index - 1), TreeSide.Right);
    }

    /// <summary>Where a cursor is here; where its element is not shown, the index at which it would be.</summary>
    /// <remarks>A cursor at an element that is not known here is at the start.</remarks>
    public int IndexOf(SequenceCursor cursor)
    {
        if (cursor.Element is not { } element) return cursor.Side == TreeSide.Left ? Count : 0;
        if (!TrySpot(element, out int spot)) return 0;
        return ShownBefore(spot) + (cursor.Side == TreeSide.Right && IsShown(spot) ? 1 : 0);
    }

    /// <summary>Where an insert between the elements at <paramref name="index"/> - 1 and <paramref name="index"/> has to hang.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such index.</exception>
    public TreeAnchor AnchorAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Count);
        return AnchorBehind(index == 0 ? -1 : PlaceAt(index - 1));
    }

    /// <summary>Where an insert has to hang that is to be right behind a place, shown or not; -1 for the start.</summary>
    internal TreeAnchor AnchorBehind(int left)
    {
        int next = NextKnown(left);
        // Fugue: the left neighbour takes a right child if it has none here; else the element that follows takes a left one.
        if (next >= 0 && HasRightChild(left)) return new(_state.IdOf(next), TreeSide.Left);
        return new(left < 0 ? null : _state.IdOf(left), TreeSide.Right);
    }

    /// <summary>The names of the elements from an index on, those of one entry together where they stand together.</summary>
    internal IEnumerable<ElementRange> Ranges(int index, int count)
    {
        for (int length; count > 0; index += length, count -= length)
        {
            int place = PlaceAt(index), element = _state.ElementAt(place);
            length = element == place ? Together(index, place, count) : 1;   // what was moved stands alone
            var id = _state.IdOf(element);
            yield return new(id.Entry, id.Offset, length);
        }
    }

    private int Together(int index, int place, int most)
    {
        int end = place + Math.Min(most, _state.Tree.EndOfRun(_state.Tree.RunOf(place)) - place);
        if (Snapshot is not { } s) return Math.Min(end, _state.Tree.Order.EndOfSpan(place)) - place;
        int length = 1;
        while (place + length < end && index + length < s.Count && s.PlaceAt(index + length) == place + length) length++;
        return length;
    }

    internal RunState State => _state;

    internal Func<int, bool>? Counts => _counts;

    internal ReplicatedRuns Runs => _runs;

    internal RunSnapshot? Snapshot
    {
        get
        {
            if (_snapshot?.IsStale ?? !IsLive) _snapshot = _runs.SnapshotOf(this);
            return _snapshot;
        }
    }

    internal int PlaceAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
        return Snapshot is { } s ? s.PlaceAt(index) : _state.Tree.Order.ShownAt(index);
    }

    internal bool IsShown(int place) => Snapshot is { } s ? s.IsShown(place) : _state.Tree.Order.IsShown(place);

    internal bool Shows(int place) => Knows(place) && IsShown(place);

    internal int ShownBefore(int place) => Snapshot is { } s ? s.ShownBefore(place) : _state.Tree.Order.ShownBefore(place);

    // The stretches of places shown, in order.
    internal IEnumerable<(int First, int Length)> Stretches()
    {
        if (Snapshot is { } s) return (s as FlatSnapshot ?? _runs.FlatSnapshotOf(this)).Stretches();
        return _state.Tree.Order.Spans().Where(span => span.IsShown).Select(span => (span.First, span.Length));
    }

    internal int SpotOf(int element) => _state.SpotOf(element, At, _counts);

    private bool IsLive => ReferenceEquals(_state.Applied, At) && ReferenceEquals(At, _runs.Scope.Log.FrontierVersion);

    private bool TrySpot(ElementId id, out int spot)
    {
        spot = -1;
        if (!_state.TryPlace(id, out int place) || !Knows(place)) return false;
        spot = SpotOf(_state.ElementAt(place));
        return true;
    }

    // Whether the place was made in the history shown.
    internal bool Knows(int place) =>
        Snapshot is null || _runs.Scope.Log.Includes(At, _state.Tree.EntryOfRun(_state.Tree.RunOf(place)));

    internal int NextKnown(int place)
    {
        var tree = _state.Tree;
        do place = place < 0 ? tree.Order.First : tree.Order.Next(place);
        while (place >= 0 && !Knows(place));
        return place;
    }

    // In the version shown: the rest of its own run, or a run hung on it.
    private bool HasRightChild(int place)
    {
        var tree = _state.Tree;
        if (place >= 0 && place + 1 < tree.EndOfRun(tree.RunOf(place))) return true;
        if (Snapshot is null) return tree.HasRightChild(place);
        foreach (int child in tree.RightChildren(place))
        {
            if (Knows(child)) return true;
        }
        return false;
    }
}

/// <summary>A spot in a sequence that stays with an element when others are inserted, deleted or moved.</summary>
/// <param name="Element">The element; null for one of the two ends.</param>
/// <param name="Side">Left: before the element (or the end of all); right: after it (or the start of all).</param>
public readonly record struct SequenceCursor(ElementId? Element, TreeSide Side)
{
    /// <summary>Before everything.</summary>
    public static readonly SequenceCursor Start = new(null, TreeSide.Right);

    /// <summary>After everything.</summary>
    public static readonly SequenceCursor End = new(null, TreeSide.Left);
}
