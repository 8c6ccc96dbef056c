using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>Computes the operations that undo changes to a list or text, or restore an earlier version.</summary>
/// <remarks>
/// <para>To revert an insert, it deletes the elements that are still visible.
/// To revert a move, it moves the element back, unless someone has moved it again.</para>
/// <para>To revert a delete, it inserts copies, because a deleted element can never reappear.
/// A later undo treats such a copy as the original element. See <see cref="RestoredCopies"/>.</para>
/// </remarks>
internal abstract class RunPatch
{
    private readonly RunView _view;
    private readonly RunState _state;
    private readonly RestoredCopies _copies;
    private readonly Patch _patch;
    private readonly PatchVersion _from, _to, _now;
    private readonly HashSet<int> _reused = [];
    private readonly List<Placement> _moves = [];

    protected RunPatch(RunView now, Patch patch)
    {
        (_view, _state, _patch) = (now, now.State, patch);
        (_from, _to, _now) = patch.VersionsFor(now.Runs.Scope, now.Runs.Authority);
        _copies = new(_state, _now, AreEqual);
    }

    /// <summary>An element that an undo or restore must bring back or move, and its destination.</summary>
    /// <param name="Element">The element.</param>
    /// <param name="Place">The number of the tree node after which the element must appear.</param>
    /// <param name="Reusable">
    /// The element itself or a restored copy, if one of them is visible and due to be deleted. Keeping it saves a delete and an insert.
    /// It is -1 if there is none.
    /// </param>
    protected readonly record struct Placement(int Element, int Place, int Reusable);

    /// <summary>The elements to delete. Each maps to the number of the tree node at which it is now shown.</summary>
    protected Dictionary<int, int> ToDelete { get; } = [];

    /// <summary>The elements to insert again, in order.</summary>
    protected List<Placement> ToInsert { get; } = [];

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
        var changes = _state.ElementsOf(_patch.ChangedEntries(runs.Scope, runs.Authority, ReplicatedRuns.OperationKey))
            .Select(element => (Element: element, Was: _state.SpotIn(_from, element), Wanted: _state.SpotIn(_to, element)))
            .Where(change => change.Was != change.Wanted).ToList();
        var deletedSince = new List<int>();
        foreach (var (element, _, _) in changes.Where(change => change.Wanted < 0))
        {
            if (VisibleElementOrCopy(element, _from) is var visible and >= 0) ToDelete[visible] = _state.SpotIn(_now, visible);
            else deletedSince.Add(element);
        }
        var unwanted = deletedSince.Select(_copies.OriginalOf).ToHashSet();
        var placements = changes.Where(change => change.Wanted >= 0)
            .Select(change => change.Was < 0 ? PlanReinsert(change.Element, change.Wanted, unwanted) : PlanMoveBack(change.Element, change.Was, change.Wanted))
            .OfType<Placement>().OrderBy(placement => RankOf(placement.Place)).ToList();
        if (_reused.Count == 0 && placements.TrueForAll(placement => LatestPlaceOf(placement) == placement.Place)) ToInsert.AddRange(placements);
        else Place(placements);
        if (!_patch.IsRestore) SkipRetyped();
    }

    /// <summary>Returns the operations of the undo or restore: first inserts, then moves, then deletes.</summary>
    /// <remarks>
    /// <para>Two devices may restore the same elements concurrently.
    /// To avoid duplicates, unsigned inserts get a fixed nonce, so that both devices produce identical entries.</para>
    /// <para>A fixed nonce records no writer and no time, so the history takes both from the following operation.
    /// If no move or delete follows, this method adds a harmless delete of an already deleted element.</para>
    /// </remarks>
    protected IEnumerable<Literal.Map> Operations()
    {
        bool isShared = !_patch.IsLenient && ToInsert.Count > 0 && _now.Counts is null && _view.Runs.Scope.ExternalPermissions is null;
        IEnumerable<int> deleted = isShared && ToDelete.Count + _moves.Count == 0 ? CharacterAt(ToInsert[0].Element) : ToDelete.Keys;
        return
        [
            .. Inserts().Select(insert => isShared ? insert.With(GuardedObject.Nonce, Stamp.Shared.ToNonce()) : insert),
            .. _moves.Select(move => SequencePayloads.Move(_state.IdOf(move.Reusable), _view.AnchorAfter(move.Place))),
            .. SequencePayloads.Delete(deleted.Select(_state.IdOf)),
        ];

        int[] CharacterAt(int element) => ToInsert is [_, var next, ..] && !_view.Runs.CanSplitAt(next.Element) ? [element, next.Element] : [element];
    }

    private Placement? PlanReinsert(int element, int place, HashSet<int> unwanted)
    {
        int reusable = _copies.RelativesOf(element).FirstOrDefault(relative => ToDelete.ContainsKey(relative) && !_reused.Contains(relative), -1);
        if (reusable >= 0) _reused.Add(reusable);
        if (_patch.IsRestore) return new(element, place, reusable);
        if (reusable < 0 && (VisibleElementOrCopy(element, _to) >= 0 || unwanted.Contains(_copies.OriginalOf(element)))) return null;
        return new(element, _copies.LatestCopyOf(place), reusable);
    }

    private Placement? PlanMoveBack(int element, int oldPlace, int targetPlace)
    {
        // The element's position comes from a move that is not being undone, so leave the element where it is.
        if (!_patch.IsRestore && _to.Has(_state.EntryOf(oldPlace))) return null;
        int visible = VisibleElementOrCopy(element, _from), place = visible < 0 ? -1 : _state.SpotIn(_now, visible);
        if (visible < 0 || !_copies.HaveSameOrigin(place, oldPlace)) return null;
        ToDelete[visible] = place;
        _reused.Add(visible);
        return new(element, targetPlace, visible);
    }

    // Returns the element if it is visible now, or else a visible copy from an earlier undo, or else -1.
    // A copy is passed over if it was already visible at the version `sight`, because it is then an element in its own right.
    private int VisibleElementOrCopy(int element, PatchVersion sight)
    {
        if (IsAvailable(element)) return element;
        foreach (int relative in _copies.RelativesOf(element))
        {
            if (!IsAvailable(relative)) continue;
            int[] ancestry = [.. _copies.Ancestry(relative)];
            if (ancestry.Contains(element) || ancestry.All(each => _state.SpotIn(sight, each) < 0)) return relative;
        }
        return -1;

        bool IsAvailable(int each) => _state.SpotIn(_now, each) >= 0 && !ToDelete.ContainsKey(each);
    }

    // Chooses the final position of each element that is brought back or moved.
    // The untouched elements divide the list into gaps, and each gap is handled separately.
    // Within a gap, the positions from LatestPlaceOf are tried first, because they save operations.
    // If they give the wrong order, the gap uses the elements' original destinations.
    private void Place(List<Placement> placements)
    {
        int[] deletedRanks = [.. ToDelete.Values.Select(RankOf).Order()];
        foreach (var gap in placements.GroupBy(placement => GapOf(placement.Place)))
        {
            int[] places = [.. gap.Select(placement => LatestPlaceOf(placement) is var latest && GapOf(latest) == gap.Key ? latest : placement.Place)];
            bool isInOrder = places.Zip(places.Skip(1)).All(pair => RankOf(pair.First) < RankOf(pair.Second));
            foreach (var (placement, place) in gap.Zip(places)) AddPlacement(isInOrder ? placement with { Place = place } : placement);
        }

        int GapOf(int place)
        {
            int found = Array.BinarySearch(deletedRanks, RankOf(place));
            return _view.VisibleBefore(place) - (found >= 0 ? found : ~found);
        }
    }

    // Returns the preferred position for an element that is brought back or moved. A deleted element goes where its newest copy was.
    // In a restore, a visible element stays where it is.
    // An undo moves it back even if the order looks the same, because the next undo may expect it at its old position.
    private int LatestPlaceOf(Placement placement)
    {
        if (placement.Reusable >= 0)
            return _patch.IsRestore || _copies.HaveSameOrigin(ToDelete[placement.Reusable], placement.Place) ? ToDelete[placement.Reusable] : placement.Place;
        int last = _copies.LatestCopyOf(placement.Place);
        return _view.IsVisible(last) ? placement.Place : last;
    }

    private void AddPlacement(Placement placement)
    {
        bool stays = placement.Reusable >= 0 && ToDelete[placement.Reusable] == placement.Place;
        bool moves = placement.Reusable >= 0 && !stays && _view.Runs.SupportsMoves;
        if (moves) _moves.Add(placement);
        if (stays || moves) ToDelete.Remove(placement.Reusable);
        else ToInsert.Add(placement);
    }

    // Avoids duplicates when a user has already retyped the deleted elements.
    // If exactly the same elements now stand at that position, they are not inserted again.
    private void SkipRetyped()
    {
        var retyped = ToInsert.GroupBy(placement => _view.VisibleBefore(placement.Place)).Where(IsTypedBefore).SelectMany(gap => gap).ToHashSet();
        ToInsert.RemoveAll(retyped.Contains);

        bool IsTypedBefore(IGrouping<int, Placement> gap)
        {
            int start = gap.Key - gap.Count();
            if (start < 0 || (start > 0 && IsTyped(start - 1))) return false;
            return gap.Index().All(each => IsTyped(start + each.Index) && AreEqual(VisibleElementAt(start + each.Index), each.Item.Element));
        }

        bool IsTyped(int index) => !_from.Has(_state.EntryOf(VisibleElementAt(index))) && _copies.SourceOf(VisibleElementAt(index)) < 0;

        int VisibleElementAt(int index) => _state.ElementAt(_view.PlaceAt(index));
    }

    // Groups the elements to bring back into insert operations.
    // Two elements share an insert only if nothing lay between them, not even a deleted element.
    // That deleted element may be restored later, and must then appear between the two.
    private IEnumerable<Literal.Map> Inserts()
    {
        var run = new List<int>();
        int size = 0;
        for (int i = 0; i < ToInsert.Count; i++)
        {
            run.Add(ToInsert[i].Element);
            size += SizeOf(ToInsert[i].Element);
            if (i + 1 < ToInsert.Count && ContinuesRun(ToInsert[i].Place, ToInsert[i + 1])) continue;
            yield return SequencePayloads.Insert(_view.AnchorAfter(ToInsert[i].Place), _view.Runs.RunField, RunOf(run));
            run.Clear();
            size = 0;
        }

        bool ContinuesRun(int place, Placement next) =>
            !_view.Runs.CanSplitAt(next.Element) || (_view.NextKnown(place) == next.Place && size + SizeOf(next.Element) <= SizeMax);
    }

    private int RankOf(int place) => _state.Tree.Order.RankOf(place);
}
