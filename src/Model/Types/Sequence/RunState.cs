using Hhs.Model.Types.Authority;
using System.Collections;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Hhs.Model.Types.Sequence;

/// <summary>All that the entries of a sequence or text say, resolved to places, and what of it is shown at the frontier.</summary>
/// <remarks>
/// Brought up to date when a view is asked for; the facts (tree, deletes, moves) hold for every version, and only what is
/// shown differs. Admission never needs it.
/// </remarks>
internal sealed class RunState
{
    private readonly ReplicatedRuns _runs;
    private readonly DagLog _log;
    private readonly DeleteIndex _deleteIndex;
    private IntList _deleteEntry, _deleteEnd;   // of each delete: its entry, ascending, and where its ranges end in the pool
    private IntList _ranges;                    // from and to of each range, by places
    private readonly Dictionary<int, int> _elementOf = [];   // of each move's spot
    private readonly Dictionary<int, List<int>> _spotsOf = [];   // of each moved element
    private readonly Dictionary<int, int> _shownSpot = [];   // of each moved element, at the frontier
    private readonly BitArray _gone = new(0);   // elements deleted or void, at the frontier

    public RunState(ReplicatedRuns runs)
    {
        (_runs, _log) = (runs, runs.Scope.Log);
        Tree = new(_log);
        _deleteIndex = new(Tree);
    }

    /// <summary>All places, in order; shown are those at <see cref="Applied"/>.</summary>
    public FugueTree Tree { get; }

    /// <summary>The version that the state is of.</summary>
    public DagVersion Applied { get; private set; } = DagVersion.Empty;

    /// <summary>Entries that were applied, and not taken over from before.</summary>
    public int AppliedAnew { get; private set; }

    /// <summary>Elements that were moved at some time.</summary>
    public IEnumerable<int> MovedElements => _spotsOf.Keys;

    /// <summary>Applies what came to the log since.</summary>
    public void CatchUp()
    {
        var frontier = _log.FrontierVersion;
        if (ReferenceEquals(frontier, Applied)) return;
        var counts = _runs.Counts(frontier);
        var touched = new HashSet<int>();
        foreach (int entry in _log.EntriesBetween(Applied, frontier, _runs.OperationFilter)) Apply(entry, counts, touched);
        bool isRejudged = counts is not null && HasOtherAuthority(Applied, frontier);
        Applied = frontier;
        if (isRejudged) Reshow(counts);
        else foreach (int element in touched) ShowMoved(element, counts);
    }

    /// <summary>Whether other operations may count at a later version than at an earlier one.</summary>
    public bool HasOtherAuthority(DagVersion before, DagVersion after) =>
        _runs.AuthorityFilters().Any(filter => _log.EntriesBetween(before, after, filter).Count > 0);

    /// <summary>Which places are shown at a version.</summary>
    public BitArray ShownAt(DagVersion at, Func<int, bool>? counts)
    {
        var gone = new BitArray(Tree.Count);
        MarkGone(at, counts, gone);
        var shown = new BitArray(gone).Not();
        foreach (int spot in _elementOf.Keys) shown[spot] = false;
        foreach (int element in _spotsOf.Keys)
        {
            shown[element] = false;
            if (!gone[element]) shown[SpotOf(element, at, counts)] = true;
        }
        return shown;
    }

    /// <summary>The element that is shown at a place: its own, or the one that a move brought there.</summary>
    public int ElementAt(int place) => _elementOf.GetValueOrDefault(place, place);

    /// <summary>The place where an element is, if it is shown at all.</summary>
    public int SpotOf(int element, DagVersion at, Func<int, bool>? counts)
    {
        if (!_spotsOf.ContainsKey(element)) return element;
        if (ReferenceEquals(at, Applied) && _shownSpot.TryGetValue(element, out int spot)) return spot;
        var moves = Moves(element, at, counts);
        if (moves.Count == 0) return element;
        return Tree.TryRun(moves[^1], out int run) ? Tree.FirstOfRun(run) : throw new UnreachableException("a move without a spot");
    }

    /// <summary>The maximal moves of an element at a version, in ascending order of their hashes.</summary>
    public IReadOnlyList<int> Moves(int element, DagVersion at, Func<int, bool>? counts) =>
        _log.Cover(at, TagFilter.Of(_runs.MoveTag(IdOf(element))), counts);

    /// <summary>The lasting name of a place.</summary>
    public ElementId IdOf(int place)
    {
        int run = Tree.RunOf(place);
        return new(_log.HashOf(Tree.EntryOfRun(run)), place - Tree.FirstOfRun(run));
    }

    /// <summary>What an entry made; false if that was nothing, or is not applied yet.</summary>
    public bool TryMade(int entry, out int first, out int length, out bool isMove)
    {
        (first, length, isMove) = (0, 0, false);
        if (!Tree.TryRun(entry, out int run)) return false;
        first = Tree.FirstOfRun(run);
        (length, isMove) = (Tree.EndOfRun(run) - first, _elementOf.ContainsKey(first));
        return true;
    }

    /// <summary>The place with a name; false if nothing has it.</summary>
    public bool TryPlace(ElementId id, out int place)
    {
        place = -1;
        if (!_log.TryIndex(id.Entry, out int entry) || !Tree.TryRun(entry, out int run)) return false;
        place = Tree.FirstOfRun(run) + id.Offset;
        return id.Offset >= 0 && id.Offset < Tree.EndOfRun(run) - Tree.FirstOfRun(run);   // the sum may have overflowed
    }

    /// <summary>The places of which it may differ between two versions whether they are shown.</summary>
    public SortedSet<int> Touched(DagVersion start, DagVersion end, DagVersion bound)
    {
        var places = new SortedSet<int>();
        var entries = _log.EntriesBetween(bound, start, _runs.OperationFilter).Concat(_log.EntriesBetween(bound, end, _runs.OperationFilter));
        foreach (int element in ElementsOf(entries)) TouchAll(element, places);
        return places;
    }

    /// <summary>The entry that made a place.</summary>
    public int EntryOf(int place) => Tree.EntryOfRun(Tree.RunOf(place));

    /// <summary>The elements that entries insert, move or delete, each once. Many small entries can name the same long range.</summary>
    public IEnumerable<int> ElementsOf(IEnumerable<int> entries)
    {
        var named = new RangeSet();
        foreach (var (from, to) in entries.SelectMany(RangesNamedBy).SelectMany(range => named.Add(range.From, range.To)))
        {
            for (int element = from; element < to; element++) yield return element;
        }
    }

    /// <summary>The delete of an element that came here first; 0 if there is none.</summary>
    public int FirstDeleteOf(int element) => UpdatedDeleteIndex().FirstDeleteOf(element);

    /// <summary>The place at which a version shows an element; -1 if it does not.</summary>
    public int SpotIn(Sight sight, int element)
    {
        if (!sight.Has(EntryOf(element)) || UpdatedDeleteIndex().IsDeletedIn(sight, element)) return -1;
        if (!_spotsOf.ContainsKey(element)) return element;
        var moves = Moves(element, sight.At, sight.Counts);
        return moves.Count > 0 && Tree.TryRun(moves[ConflictWinner.Index], out int run) ? Tree.FirstOfRun(run) : element;
    }

    /// <summary>Whether a place is shown at every version that has it.</summary>
    public bool IsUntouched(int place) => FirstDeleteOf(place) == 0 && !_elementOf.ContainsKey(place) && !_spotsOf.ContainsKey(place);

    /// <summary>Writes all down for <see cref="TryTake"/>; to be called where every entry counts.</summary>
    public void WriteTo(JsonBuffer to)
    {
        Tree.WriteTo(to);
        RunIndex.WriteAscending(_deleteEntry.Span, to);
        RunIndex.WriteAscending(_deleteEnd.Span, to);
        RunIndex.Write(_ranges.Span, to);
        int[] spots = [.. _elementOf.Keys.Order()], moved = [.. _shownSpot.Keys.Order()];
        RunIndex.Write(spots, to);
        RunIndex.Write([.. spots.Select(spot => _elementOf[spot])], to);
        RunIndex.Write(moved, to);
        RunIndex.Write([.. moved.Select(element => _shownSpot[element])], to);
        AppliedAnew = 0;
    }

    /// <summary>Takes up what was written down at a version; false if it is damaged, and then the state is good for nothing.</summary>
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
            if (!_spotsOf.TryGetValue(elements[i], out var known)) _spotsOf.Add(elements[i], known = []);
            known.Add(spots[i]);
        }
        for (int i = 0; i < moved.Length; i++) _shownSpot.Add(moved[i], shown[i]);
        Applied = version;
        Grow();
        for (int i = 0; i < ranges.Length; i += 2) Set(_gone, ranges[i], ranges[i + 1]);
        return true;
    }

    // Authority has changed: what is shown at the frontier, from the facts.
    private void Reshow(Func<int, bool>? counts)
    {
        _shownSpot.Clear();
        var shown = ShownAt(Applied, counts);
        int count = Tree.Count;
        for (int from = 0, to; from < count; from = to)
        {
            for (to = from + 1; to < count && shown[to] == shown[from]; to++) { }
            Tree.Order.SetShown(from, to, shown[from]);
        }
        _gone.SetAll(false);
        MarkGone(Applied, counts, _gone);
        foreach (int element in _spotsOf.Keys) _shownSpot[element] = SpotOf(element, Applied, counts);
    }

    private void TouchAll(int element, SortedSet<int> places)
    {
        places.Add(element);
        if (_spotsOf.TryGetValue(element, out var spots)) places.UnionWith(spots);
    }

    private ReadOnlySpan<int> RangesOf(int deletion)
    {
        int start = deletion == 0 ? 0 : _deleteEnd[deletion - 1];
        return _ranges.Slice(start, _deleteEnd[deletion] - start);
    }

    private IEnumerable<(int From, int To)> RangesNamedBy(int entry)
    {
        if (TryMade(entry, out int first, out int length, out _)) return [(ElementAt(first), ElementAt(first) + length)];
        return RangesOf(_deleteEntry.CountBelow(entry)).ToArray().Chunk(2).Select(range => (range[0], range[1]));
    }

    private DeleteIndex UpdatedDeleteIndex()
    {
        for (int next = _deleteIndex.Count; next < _deleteEntry.Count; next++) _deleteIndex.Add(_deleteEntry[next], RangesOf(next));
        return _deleteIndex;
    }

    private void Apply(int entry, Func<int, bool>? counts, HashSet<int> touched)
    {
        AppliedAnew++;
        var payload = _runs.Scope.PayloadOf(entry);
        bool isVoid = counts is not null && !counts(entry);
        switch (RunOperation.TryRead(GuardedObject.Bare(payload), _runs.RunField))
        {
            case RunOperation.Insert insert:
                int length = _runs.Store(payload);
                int first = Tree.Add(entry, length, PlaceOf(insert.Anchor.Parent), insert.Anchor.Side);
                Grow();
                if (isVoid) Hide(first, first + length);
                break;
            case RunOperation.Delete delete:
                foreach (var range in delete.Ranges)
                {
                    int from = PlaceOf(new(range.Entry, range.Offset));
                    _ranges.Add(from);
                    _ranges.Add(from + range.Count);
                    if (!isVoid) Hide(from, from + range.Count);
                }
                _deleteEntry.Add(entry);
                _deleteEnd.Add(_ranges.Count);
                break;
            case RunOperation.Move move:
                int element = PlaceOf(move.Element);
                _runs.StoreNothing();
                int spot = Tree.Add(entry, 1, PlaceOf(move.Anchor.Parent), move.Anchor.Side);
                Grow();
                Tree.Order.SetShown(spot, spot + 1, false);
                _elementOf.Add(spot, element);
                if (!_spotsOf.TryGetValue(element, out var spots)) _spotsOf.Add(element, spots = []);
                spots.Add(spot);
                touched.Add(element);
                break;
            default:
                throw new UnreachableException("an admitted entry is no operation");
        }
    }

    private void Hide(int from, int to)
    {
        Set(_gone, from, to);
        Tree.Order.SetShown(from, to, false);
        if (_shownSpot.Count == 0) return;
        for (int element = from; element < to; element++)
        {
            if (_shownSpot.TryGetValue(element, out int spot)) Tree.Order.SetShown(spot, spot + 1, false);
        }
    }

    private void ShowMoved(int element, Func<int, bool>? counts)
    {
        int before = _shownSpot.GetValueOrDefault(element, element);
        _shownSpot.Remove(element);
        int now = SpotOf(element, Applied, counts);
        _shownSpot[element] = now;
        Tree.Order.SetShown(before, before + 1, false);
        if (!_gone[element]) Tree.Order.SetShown(now, now + 1, true);
    }

    private void MarkGone(DagVersion at, Func<int, bool>? counts, BitArray gone)
    {
        for (int run = 0; run < Tree.RunCount; run++)
        {
            int entry = Tree.EntryOfRun(run);
            if (_log.Includes(at, entry) && (counts is null || counts(entry))) continue;
            for (int place = Tree.FirstOfRun(run); place < Tree.EndOfRun(run); place++) gone[place] = true;
        }
        for (int deletion = 0; deletion < _deleteEntry.Count; deletion++)
        {
            int entry = _deleteEntry[deletion];
            if (!_log.Includes(at, entry) || (counts is not null && !counts(entry))) continue;
            var ranges = RangesOf(deletion);
            for (int i = 0; i < ranges.Length; i += 2) Set(gone, ranges[i], ranges[i + 1]);
        }
    }

    // By whole bytes: a small entry can delete a long range, and many can delete the same.
    private static void Set(BitArray bits, int from, int to)
    {
        while (from < to && from % 8 != 0) bits[from++] = true;
        while (from < to && to % 8 != 0) bits[--to] = true;
        if (from < to) CollectionsMarshal.AsBytes(bits)[(from / 8)..(to / 8)].Fill(byte.MaxValue);
    }

    private int PlaceOf(ElementId? id)
    {
        if (id is not { } named) return -1;
        return TryPlace(named, out int place) ? place : throw new UnreachableException("an admitted operation names a place that does not exist");
    }

    private void Grow()
    {
        if (Tree.Count > _gone.Length) _gone.Length = Math.Max(Tree.Count, _gone.Length * 2);
    }
}
