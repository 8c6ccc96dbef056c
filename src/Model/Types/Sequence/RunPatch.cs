using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sequence;

/// <summary>
/// Undo and restore for a list or text. Inserted elements are deleted if they are still visible.
/// Deleted elements are inserted again after their tombstones. Moved elements move back, unless they were moved again.
/// </summary>
/// <remarks>A copy from an earlier undo or restore can represent its original element. See <see cref="RunCopies"/>.</remarks>
internal abstract class RunPatch
{
    private readonly RunView _view;
    private readonly RunState _state;
    private readonly RunCopies _copies;
    private readonly Patch _patch;
    private readonly Sight _from, _to, _now;
    private readonly HashSet<int> _heirs = [];
    private readonly List<Arrival> _moves = [];

    protected RunPatch(RunView now, Patch patch)
    {
        (_view, _state, _patch) = (now, now.State, patch);
        (_from, _to, _now) = patch.Sights(now.Runs.Scope, now.Runs.Authority);
        _copies = new(_state, _now, AreEqual);
    }

    /// <summary>An element that must appear after a given place once the patch is applied.</summary>
    /// <param name="Element">The element.</param>
    /// <param name="Place">The place that the element must follow.</param>
    /// <param name="Heir">
    /// The element itself or a copy, which is visible now at a place that it must leave and can be reused. It is -1 if there is none.
    /// </param>
    protected readonly record struct Arrival(int Element, int Place, int Heir);

    /// <summary>The elements to delete, each with its place.</summary>
    protected Dictionary<int, int> Going { get; } = [];

    /// <summary>The elements to insert again, in order.</summary>
    protected List<Arrival> Coming { get; } = [];

    /// <summary>The maximum size of one insert, in the units of <see cref="SizeOf"/>.</summary>
    protected abstract int SizeMax { get; }

    protected abstract int SizeOf(int element);

    protected abstract bool AreEqual(int element, int other);

    /// <summary>Returns the elements in the form that an insert payload uses: an array or a string.</summary>
    protected abstract Literal RunOf(IReadOnlyList<int> elements);

    /// <summary>Decides which elements to delete, insert and move.</summary>
    protected void Plan()
    {
        var runs = _view.Runs;
        var changes = _state.ElementsOf(_patch.Changed(runs.Scope, runs.Authority, ReplicatedRuns.OperationKey))
            .Select(element => (Element: element, Was: _state.SpotIn(_from, element), Wanted: _state.SpotIn(_to, element)))
            .Where(change => change.Was != change.Wanted).ToList();
        var deletedSince = new List<int>();
        foreach (var (element, _, _) in changes.Where(change => change.Wanted < 0))
        {
            if (ShownAs(element, _from) is var shown and >= 0) Going[shown] = _state.SpotIn(_now, shown);
            else deletedSince.Add(element);
        }
        var unwanted = deletedSince.Select(_copies.OriginalOf).ToHashSet();
        var arrivals = changes.Where(change => change.Wanted >= 0)
            .Select(change => change.Was < 0 ? ComingBack(change.Element, change.Wanted, unwanted) : MovingBack(change.Element, change.Was, change.Wanted))
            .OfType<Arrival>().OrderBy(arrival => RankOf(arrival.Place)).ToList();
        if (_heirs.Count == 0 && arrivals.TrueForAll(arrival => LatestPlaceOf(arrival) == arrival.Place)) Coming.AddRange(arrivals);
        else Place(arrivals);
        if (!_patch.IsRestore) LeaveOutRetyped();
    }

    /// <summary>Returns the planned operations: first inserts, then moves, then deletes.</summary>
    /// <remarks>
    /// Two devices may restore the same elements concurrently.
    /// If operations are unsigned, both use a shared nonce, so their inserts become the same entries and are not duplicated.
    /// An operation with the writer's own nonce must follow. If the plan has no move or delete, a deleted element is deleted again for that purpose.
    /// </remarks>
    protected IEnumerable<Literal.Map> Operations()
    {
        bool isShared = !_patch.IsLenient && Coming.Count > 0 && _now.Counts is null && _view.Runs.Scope.Outside is null;
        IEnumerable<int> deleted = isShared && Going.Count + _moves.Count == 0 ? CharacterAt(Coming[0].Element) : Going.Keys;
        return
        [
            .. Inserts().Select(insert => isShared ? insert.With(GuardedObject.Nonce, Stamp.Shared.ToNonce()) : insert),
            .. _moves.Select(move => SequencePayloads.Move(_state.IdOf(move.Heir), _view.AnchorBehind(move.Place))),
            .. SequencePayloads.Delete(deleted.Select(_state.IdOf)),
        ];

        int[] CharacterAt(int element) => Coming is [_, var next, ..] && !_view.Runs.PartsAt(next.Element) ? [element, next.Element] : [element];
    }

    private Arrival? ComingBack(int element, int place, HashSet<int> unwanted)
    {
        int heir = _copies.RelativesOf(element).FirstOrDefault(relative => Going.ContainsKey(relative) && !_heirs.Contains(relative), -1);
        if (heir >= 0) _heirs.Add(heir);
        if (_patch.IsRestore) return new(element, place, heir);
        if (heir < 0 && (ShownAs(element, _to) >= 0 || unwanted.Contains(_copies.OriginalOf(element)))) return null;
        return new(element, _copies.LastPlaceOf(place), heir);
    }

    private Arrival? MovingBack(int element, int was, int wanted)
    {
        if (!_patch.IsRestore && _to.Has(_state.EntryOf(was))) return null;   // A move that is not undone has won, so leave the element where it is.
        int shown = ShownAs(element, _from), place = shown < 0 ? -1 : _state.SpotIn(_now, shown);
        if (shown < 0 || !_copies.AreOnePlace(place, was)) return null;
        Going[shown] = place;
        _heirs.Add(shown);
        return new(element, wanted, shown);
    }

    // Returns the element if it is visible now, otherwise a visible copy, or -1 if there is neither.
    // If the given version showed two copies at once, neither represents the other.
    private int ShownAs(int element, Sight sight)
    {
        if (IsFree(element)) return element;
        foreach (int relative in _copies.RelativesOf(element))
        {
            if (!IsFree(relative)) continue;
            int[] ancestry = [.. _copies.Ancestry(relative)];
            if (ancestry.Contains(element) || ancestry.All(each => _state.SpotIn(sight, each) < 0)) return relative;
        }
        return -1;

        bool IsFree(int each) => _state.SpotIn(_now, each) >= 0 && !Going.ContainsKey(each);
    }

    // Avoids needless operations if the resulting order is still correct: a reusable element stays where it is, and a deleted element
    // returns to the place of its latest copy.
    // The decision is made separately for each gap between two elements that stay in any case.
    private void Place(List<Arrival> arrivals)
    {
        int[] leaving = [.. Going.Values.Select(RankOf).Order()];
        foreach (var gap in arrivals.GroupBy(arrival => GapOf(arrival.Place)))
        {
            int[] places = [.. gap.Select(arrival => LatestPlaceOf(arrival) is var latest && GapOf(latest) == gap.Key ? latest : arrival.Place)];
            bool isInOrder = places.Zip(places.Skip(1)).All(pair => RankOf(pair.First) < RankOf(pair.Second));
            foreach (var (arrival, place) in gap.Zip(places)) Arrive(isInOrder ? arrival with { Place = place } : arrival);
        }

        int GapOf(int place)
        {
            int found = Array.BinarySearch(leaving, RankOf(place));
            return _view.ShownBefore(place) - (found >= 0 ? found : ~found);
        }
    }

    // An undo also reverses a move that did not change the order, because undoing the move before it expects the item at the earlier place.
    private int LatestPlaceOf(Arrival arrival)
    {
        if (arrival.Heir >= 0) return _patch.IsRestore || _copies.AreOnePlace(Going[arrival.Heir], arrival.Place) ? Going[arrival.Heir] : arrival.Place;
        int last = _copies.LastPlaceOf(arrival.Place);
        return _view.IsShown(last) ? arrival.Place : last;
    }

    private void Arrive(Arrival arrival)
    {
        bool stays = arrival.Heir >= 0 && Going[arrival.Heir] == arrival.Place;
        bool moves = arrival.Heir >= 0 && !stays && _view.Runs.Moves;
        if (moves) _moves.Add(arrival);
        if (stays || moves) Going.Remove(arrival.Heir);
        else Coming.Add(arrival);
    }

    // Skips restoring elements if a user has already typed exactly the same elements at that position.
    private void LeaveOutRetyped()
    {
        var retyped = Coming.GroupBy(arrival => _view.ShownBefore(arrival.Place)).Where(IsTypedBefore).SelectMany(gap => gap).ToHashSet();
        Coming.RemoveAll(retyped.Contains);

        bool IsTypedBefore(IGrouping<int, Arrival> gap)
        {
            int start = gap.Key - gap.Count();
            if (start < 0 || (start > 0 && IsTyped(start - 1))) return false;
            return gap.Index().All(each => IsTyped(start + each.Index) && AreEqual(ShownAt(start + each.Index), each.Item.Element));
        }

        bool IsTyped(int index) => !_from.Has(_state.EntryOf(ShownAt(index))) && _copies.SourceOf(ShownAt(index)) < 0;

        int ShownAt(int index) => _state.ElementAt(_view.PlaceAt(index));
    }

    // An insert ends wherever another place lies between two elements, even a hidden place.
    // That place may be restored later, and must then appear between the two.
    private IEnumerable<Literal.Map> Inserts()
    {
        var run = new List<int>();
        int size = 0;
        for (int i = 0; i < Coming.Count; i++)
        {
            run.Add(Coming[i].Element);
            size += SizeOf(Coming[i].Element);
            if (i + 1 < Coming.Count && GoesOn(Coming[i].Place, Coming[i + 1])) continue;
            yield return SequencePayloads.Insert(_view.AnchorBehind(Coming[i].Place), _view.Runs.RunField, RunOf(run));
            run.Clear();
            size = 0;
        }

        bool GoesOn(int place, Arrival next) =>
            !_view.Runs.PartsAt(next.Element) || (_view.NextKnown(place) == next.Place && size + SizeOf(next.Element) <= SizeMax);
    }

    private int RankOf(int place) => _state.Tree.Order.Before(place);
}
