using System.Collections;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>In-memory state of a list or text: all its inserts, deletes and moves, and which elements are visible at the latest version.</summary>
/// <remarks>
/// <para>A "place" is a numbered node of the <see cref="FugueTree"/>. An element is identified by the place where it was inserted.
/// A "spot" is the place where an element appears, which differs after a move.</para>
/// <para>The state is updated when a view is requested.
/// The tree, deletes and moves are valid for every version; only visibility differs between versions.
/// Validating an entry never requires this state.</para>
/// </remarks>
internal sealed class RunState
{
    private readonly ReplicatedRuns _runs;
    private readonly DagLog _log;
    private readonly DeleteIndex _deleteIndex;
    private IntList _deleteEntry, _deleteEnd;   // For each delete, its entry number (ascending) and the end of its ranges in _ranges.
    private IntList _ranges;                    // The element numbers that the deletes cover, as pairs of start and exclusive end.
    private readonly Dictionary<int, int> _elementOf = [];   // Maps the destination of each move to the moved element.
    private readonly HashSet<int> _moved = [];
    private readonly Dictionary<int, int> _currentSpot = [];   // Maps each moved element to the tree node at which it appears at the latest version.
    // One bit per element. It is set if, at the latest version, the element is deleted or its insert is ignored for lack of permission.
    private readonly BitArray _hidden = new(0);
    private int _unfinishedCalls;

    public RunState(ReplicatedRuns runs)
    {
        (_runs, _log) = (runs, runs.Scope.Log);
        Tree = new(_log);
        _deleteIndex = new(Tree);
    }

    /// <summary>The tree that orders all elements ever inserted, and records which are visible at the version <see cref="Applied"/>.</summary>
    public FugueTree Tree { get; }

    /// <summary>The version up to which entries have been applied.</summary>
    public DagVersion Applied { get; private set; } = DagVersion.Empty;

    /// <summary>The number of entries applied since the state was created, loaded or last serialized.</summary>
    public int NewlyAppliedCount { get; private set; }

    /// <summary>True if an error has interrupted an update. Such a state must not be saved, so that the next start repairs it.</summary>
    public bool WasInterrupted => _unfinishedCalls > 0;

    /// <summary>The elements that were ever moved.</summary>
    public IEnumerable<int> MovedElements => _moved;

    /// <summary>Applies the entries that were appended to the log since the last call.</summary>
    public void CatchUp()
    {
        var frontier = _log.FrontierVersion;
        if (ReferenceEquals(frontier, Applied)) return;
        _unfinishedCalls++;
        var isEffective = _runs.Counts(frontier);
        var movedElements = new HashSet<int>();
        foreach (int entry in _log.EntriesBetween(Applied, frontier, _runs.OperationFilter)) Apply(entry, isEffective, movedElements);
        bool havePermissionsChanged = isEffective is not null && HavePermissionsChanged(Applied, frontier);
        Applied = frontier;
        if (havePermissionsChanged) RecomputeVisibility(isEffective);
        else foreach (int element in movedElements) UpdateMovedElement(element, isEffective);
        _unfinishedCalls--;
    }

    /// <summary>Returns true if permissions may have changed between two versions, so that different operations may be ignored.</summary>
    public bool HavePermissionsChanged(DagVersion before, DagVersion after) => _runs.HavePermissionsChanged(before, after);

    /// <summary>
    /// Returns a bit for each place (a numbered slot that an insert or move created). The bit is set if that slot shows an element at the version.
    /// </summary>
    public BitArray VisibleAt(DagVersion at, Func<int, bool>? isEffective)
    {
        var hidden = new BitArray(Tree.Count);
        MarkHidden(at, isEffective, hidden);
        var shown = new BitArray(hidden).Not();
        foreach (int spot in _elementOf.Keys) shown[spot] = false;
        foreach (int element in _moved)
        {
            shown[element] = false;
            if (!hidden[element]) shown[SpotOf(element, at, isEffective)] = true;
        }
        return shown;
    }

    /// <summary>
    /// Returns the element for a tree node. For the destination of a move, that is the moved element.
    /// Any other node is itself an element, so its own number is returned.
    /// </summary>
    public int ElementAt(int place) => _elementOf.GetValueOrDefault(place, place);

    /// <summary>
    /// Returns the tree node at which an element appears at a version: the destination of its winning move, or its own node if it was not
    /// moved. Does not check whether the element is deleted.
    /// </summary>
    public int SpotOf(int element, DagVersion at, Func<int, bool>? isEffective)
    {
        if (!_moved.Contains(element)) return element;
        if (ReferenceEquals(at, Applied) && _currentSpot.TryGetValue(element, out int spot)) return spot;
        var moves = LatestMoves(element, at, isEffective);
        if (moves.Count == 0) return element;
        return Tree.TryFindRun(moves[^1], out int run) ? Tree.FirstOfRun(run) : throw new UnreachableException("a move without a spot");
    }

    /// <summary>Returns an element's latest moves at a version, sorted by hash. There are several if the moves were concurrent.</summary>
    public IReadOnlyList<int> LatestMoves(int element, DagVersion at, Func<int, bool>? isEffective) =>
        _log.Cover(at, TagFilter.Of(_runs.MoveTag(IdOf(element))), isEffective);

    /// <summary>Converts the local number of a tree node into its id, which is the same on every replica.</summary>
    public ElementId IdOf(int place)
    {
        int run = Tree.RunOf(place);
        return new(_log.HashOf(Tree.EntryOfRun(run)), place - Tree.FirstOfRun(run));
    }

    /// <summary>
    /// Finds the range of tree nodes that an insert or move entry created. Returns false if the entry created none or has not been applied yet.
    /// </summary>
    public bool TryGetCreatedRun(int entry, out int first, out int length, out bool isMove)
    {
        (first, length, isMove) = (0, 0, false);
        if (!Tree.TryFindRun(entry, out int run)) return false;
        first = Tree.FirstOfRun(run);
        (length, isMove) = (Tree.EndOfRun(run) - first, _elementOf.ContainsKey(first));
        return true;
    }

    /// <summary>Converts an element id into the local number of its tree node. Returns false if the id is unknown.</summary>
    public bool TryFindPlace(ElementId id, out int place)
    {
        place = -1;
        if (!_log.TryIndex(id.Entry, out int entry) || !Tree.TryFindRun(entry, out int run)) return false;
        place = Tree.FirstOfRun(run) + id.Offset;
        // Check the offset rather than `place`, because a huge offset makes the addition above overflow.
        return id.Offset >= 0 && id.Offset < Tree.EndOfRun(run) - Tree.FirstOfRun(run);
    }

    /// <summary>
    /// Returns the elements whose visibility or spot may differ between two versions.
    /// Both versions share the history up to <paramref name="bound"/>, so only later entries are examined.
    /// </summary>
    public IEnumerable<int> AffectedElements(DagVersion start, DagVersion end, DagVersion bound) =>
        ElementsOf(_log.EntriesBetween(bound, start, _runs.OperationFilter).Concat(_log.EntriesBetween(bound, end, _runs.OperationFilter)));

    /// <summary>Returns the number of the insert or move entry that created the given tree node.</summary>
    public int EntryOf(int place) => Tree.EntryOfRun(Tree.RunOf(place));

    /// <summary>
    /// Returns the elements that the entries insert, move or delete, each only once.
    /// Duplicates are removed range by range, which stays fast even if many entries delete the same long range.
    /// </summary>
    public IEnumerable<int> ElementsOf(IEnumerable<int> entries)
    {
        var named = new RangeSet();
        foreach (var (from, to) in entries.SelectMany(RangesNamedBy).SelectMany(range => named.Add(range.From, range.To)))
        {
            for (int element = from; element < to; element++) yield return element;
        }
    }

    /// <summary>Returns the first entry in the local log that deletes the element, or 0 if no entry does.</summary>
    public int FirstDeleteOf(int element) => UpdatedDeleteIndex().FirstDeleteOf(element);

    /// <summary>
    /// Returns the tree node at which the version <paramref name="sight"/> shows the element, or -1 if the element is not visible in that version.
    /// </summary>
    public int SpotIn(PatchVersion sight, int element)
    {
        if (!sight.Has(EntryOf(element)) || UpdatedDeleteIndex().IsDeletedIn(sight, element)) return -1;
        if (!_moved.Contains(element)) return element;
        var moves = LatestMoves(element, sight.At, sight.Counts);
        return moves.Count > 0 && Tree.TryFindRun(moves[ConflictWinner.Index], out int run) ? Tree.FirstOfRun(run) : element;
    }

    /// <summary>
    /// Returns true if no delete or move ever affected the given tree node. Such a node is visible in every version that contains its insert.
    /// </summary>
    public bool IsUntouched(int place) => FirstDeleteOf(place) == 0 && !_elementOf.ContainsKey(place) && !_moved.Contains(place);

    /// <summary>
    /// Serializes the state for <see cref="TryTake"/>.
    /// Call it only if permissions cannot cause entries to be ignored, because the format does not record ignored entries.
    /// </summary>
    public void WriteTo(JsonBuffer to)
    {
        Tree.WriteTo(to);
        RunIndex.WriteAscending(_deleteEntry.Span, to);
        RunIndex.WriteAscending(_deleteEnd.Span, to);
        RunIndex.Write(_ranges.Span, to);
        int[] spots = [.. _elementOf.Keys.Order()], moved = [.. _currentSpot.Keys.Order()];
        RunIndex.Write(spots, to);
        RunIndex.Write([.. spots.Select(spot => _elementOf[spot])], to);
        RunIndex.Write(moved, to);
        RunIndex.Write([.. moved.Select(element => _currentSpot[element])], to);
        NewlyAppliedCount = 0;
    }

    /// <summary>
    /// Loads the state that was serialized at the given version. Returns false if the data is damaged; this instance must then be discarded.
    /// </summary>
    public bool TryTake(ref ReadOnlySpan<byte> from, DagVersion version)
    {
        if (!Tree.TryTake(ref from)) return false;
        if (!RunIndex.TryTakeAscending(ref from, out int[] deletes)) return false;
        if (!RunIndex.TryTakeAscending(ref from, out int[] ends)) return false;
        if (!RunIndex.TryTake(ref from, out int[] ranges)) return false;
        if (!RunIndex.TryTake(ref from, out int[] spots)) return false;
        if (!RunIndex.TryTake(ref from, out int[] elements)) return false;
        if (!RunIndex.TryTake(ref from, out int[] moved)) return false;
        if (!RunIndex.TryTake(ref from, out int[] shown)) return false;
        if (deletes.Length != ends.Length || spots.Length != elements.Length || moved.Length != shown.Length) return false;
        foreach (int entry in deletes) _deleteEntry.Add(entry);
        foreach (int end in ends) _deleteEnd.Add(end);
        foreach (int place in ranges) _ranges.Add(place);
        for (int i = 0; i < spots.Length; i++)
        {
            _elementOf.Add(spots[i], elements[i]);
            _moved.Add(elements[i]);
        }
        for (int i = 0; i < moved.Length; i++) _currentSpot.Add(moved[i], shown[i]);
        Applied = version;
        EnsureCapacity();
        for (int i = 0; i < ranges.Length; i += 2) SetBits(_hidden, ranges[i], ranges[i + 1]);
        return true;
    }

    // Recomputes which elements are visible at the latest version, after permissions have changed.
    private void RecomputeVisibility(Func<int, bool>? isEffective)
    {
        _currentSpot.Clear();
        var shown = VisibleAt(Applied, isEffective);
        int count = Tree.Count;
        for (int from = 0, to; from < count; from = to)
        {
            for (to = from + 1; to < count && shown[to] == shown[from]; to++) { }
            Tree.Order.SetVisible(from, to, shown[from]);
        }
        _hidden.SetAll(false);
        MarkHidden(Applied, isEffective, _hidden);
        foreach (int element in _moved) _currentSpot[element] = SpotOf(element, Applied, isEffective);
    }

    private ReadOnlySpan<int> RangesOf(int deletion)
    {
        int start = deletion == 0 ? 0 : _deleteEnd[deletion - 1];
        return _ranges.Slice(start, _deleteEnd[deletion] - start);
    }

    private IEnumerable<(int From, int To)> RangesNamedBy(int entry)
    {
        if (TryGetCreatedRun(entry, out int first, out int length, out _)) return [(ElementAt(first), ElementAt(first) + length)];
        return RangesOf(_deleteEntry.CountBelow(entry)).ToArray().Chunk(2).Select(range => (range[0], range[1]));
    }

    private DeleteIndex UpdatedDeleteIndex()
    {
        for (int next = _deleteIndex.Count; next < _deleteEntry.Count; next++) _deleteIndex.Add(_deleteEntry[next], RangesOf(next));
        return _deleteIndex;
    }

    private void Apply(int entry, Func<int, bool>? isEffective, HashSet<int> movedElements)
    {
        NewlyAppliedCount++;
        var payload = _runs.Scope.PayloadOf(entry);
        bool isIgnored = isEffective is not null && !isEffective(entry);
        switch (RunOperation.TryRead(GuardedObject.WithoutEnvelope(payload), _runs.RunField))
        {
            case RunOperation.Insert insert:
                int length = _runs.StoreElements(payload);
                int first = Tree.Add(entry, length, PlaceOf(insert.Anchor.Parent), insert.Anchor.Side);
                EnsureCapacity();
                if (isIgnored) Hide(first, first + length);
                break;
            case RunOperation.Delete delete:
                foreach (var range in delete.Ranges)
                {
                    int from = PlaceOf(new(range.Entry, range.Offset));
                    _ranges.Add(from);
                    _ranges.Add(from + range.Count);
                    if (!isIgnored) Hide(from, from + range.Count);
                }
                _deleteEntry.Add(entry);
                _deleteEnd.Add(_ranges.Count);
                break;
            case RunOperation.Move move:
                int element = PlaceOf(move.Element);
                _runs.StoreMovePlaceholder();
                int spot = Tree.Add(entry, 1, PlaceOf(move.Anchor.Parent), move.Anchor.Side);
                EnsureCapacity();
                Tree.Order.SetVisible(spot, spot + 1, false);
                _elementOf.Add(spot, element);
                _moved.Add(element);
                movedElements.Add(element);
                break;
            default:
                throw new UnreachableException("an admitted entry is no operation");
        }
    }

    // Skips the elements that are hidden already, because many small entries can delete one long range that has many spans.
    private void Hide(int from, int to)
    {
        while ((from = NextWith(isHidden: false, from, to)) < to)
        {
            int end = NextWith(isHidden: true, from, to);
            HideShown(from, end);
            from = end;
        }
    }

    // Returns the first element of a range that is hidden, or that is not. Returns `to` if there is none.
    private int NextWith(bool isHidden, int from, int to)
    {
        for (; from < to && from % 8 != 0; from++)
        {
            if (_hidden[from] == isHidden) return from;
        }
        var bytes = CollectionsMarshal.AsBytes(_hidden)[(from / 8)..(to / 8)];
        int found = bytes.IndexOfAnyExcept(isHidden ? byte.MinValue : byte.MaxValue);
        from += 8 * (found < 0 ? bytes.Length : found);
        while (from < to && _hidden[from] != isHidden) from++;
        return from;
    }

    private void HideShown(int from, int to)
    {
        SetBits(_hidden, from, to);
        Tree.Order.SetVisible(from, to, false);
        if (_currentSpot.Count == 0) return;
        for (int element = from; element < to; element++)
        {
            if (_currentSpot.TryGetValue(element, out int spot)) Tree.Order.SetVisible(spot, spot + 1, false);
        }
    }

    private void UpdateMovedElement(int element, Func<int, bool>? isEffective)
    {
        int before = _currentSpot.GetValueOrDefault(element, element);
        _currentSpot.Remove(element);
        int now = SpotOf(element, Applied, isEffective);
        _currentSpot[element] = now;
        Tree.Order.SetVisible(before, before + 1, false);
        if (!_hidden[element]) Tree.Order.SetVisible(now, now + 1, true);
    }

    private void MarkHidden(DagVersion at, Func<int, bool>? isEffective, BitArray hidden)
    {
        for (int run = 0; run < Tree.RunCount; run++)
        {
            int entry = Tree.EntryOfRun(run);
            if (_log.Includes(at, entry) && (isEffective is null || isEffective(entry))) continue;
            for (int place = Tree.FirstOfRun(run); place < Tree.EndOfRun(run); place++) hidden[place] = true;
        }
        for (int deletion = 0; deletion < _deleteEntry.Count; deletion++)
        {
            int entry = _deleteEntry[deletion];
            if (!_log.Includes(at, entry) || (isEffective is not null && !isEffective(entry))) continue;
            var ranges = RangesOf(deletion);
            for (int i = 0; i < ranges.Length; i += 2) SetBits(hidden, ranges[i], ranges[i + 1]);
        }
    }

    // Fills whole bytes for speed, because a small entry can delete a long range, and many entries can delete the same range.
    private static void SetBits(BitArray bits, int from, int to)
    {
        while (from < to && from % 8 != 0) bits[from++] = true;
        while (from < to && to % 8 != 0) bits[--to] = true;
        if (from < to) CollectionsMarshal.AsBytes(bits)[(from / 8)..(to / 8)].Fill(byte.MaxValue);
    }

    private int PlaceOf(ElementId? id)
    {
        if (id is not { } named) return -1;
        return TryFindPlace(named, out int place) ? place : throw new UnreachableException("an admitted operation names a place that does not exist");
    }

    private void EnsureCapacity()
    {
        if (Tree.Count > _hidden.Length) _hidden.Length = Math.Max(Tree.Count, _hidden.Length * 2);
    }
}
