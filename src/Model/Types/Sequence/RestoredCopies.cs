namespace Hhs.Model.Types.Sequence;

/// <summary>Recognizes copies in a list or text: elements that an undo or restore inserted to bring deleted elements back.</summary>
/// <remarks>
/// A deleted element can never become visible again, so an undo inserts an equal element directly after its tombstone.
/// Ordinary inserts and moves always go directly after a visible element.
/// So an insert is a copy if, in the list that its writer saw, it directly follows tombstones with the same contents.
/// </remarks>
/// <param name="state">The state of the list or text.</param>
/// <param name="now">The version on which the undo or restore is written.</param>
/// <param name="areEqual">Returns true if two elements have the same contents.</param>
internal sealed class RestoredCopies(RunState state, PatchVersion now, Func<int, int, bool> areEqual)
{
    private readonly FugueTree _tree = state.Tree;
    // For each insert that was examined, the deleted elements that it brings back as copies. Null for an ordinary insert.
    private readonly Dictionary<int, int[]?> _sources = [];
    // For each deleted element, the copies that an undo or restore inserted to bring it back. It covers only the inserts that were scanned so far.
    private readonly Dictionary<int, List<int>> _copies = [];
    private int _firstScannedRun = state.Tree.RunCount;

    /// <summary>
    /// If an undo or restore inserted the given element as a copy of a deleted element, returns the deleted element's position number. Otherwise returns -1.
    /// </summary>
    public int SourceOf(int place)
    {
        int run = _tree.RunOf(place);
        if (!_sources.TryGetValue(run, out int[]? sources)) _sources.Add(run, sources = SourcesOf(run));
        return sources is null ? -1 : sources[place - _tree.FirstOfRun(run)];
    }

    /// <summary>Returns true if two position numbers are equal, or lead back to the same original through the copies that undo and restore insert.</summary>
    public bool HaveSameOrigin(int place, int other) => OriginalPlaceOf(place) == OriginalPlaceOf(other);

    /// <summary>
    /// Returns the position number of the newest copy that an undo or restore inserted for the given position. Returns the given number if there is no copy.
    /// </summary>
    public int LatestCopyOf(int place)
    {
        ScanForCopies(OriginalOf(state.ElementAt(place)));
        while (_copies.TryGetValue(state.ElementAt(place), out var copies))
        {
            int latest = copies.Where(copy => SourceOf(copy) == place).DefaultIfEmpty(-1).Max();
            if (latest < 0) break;
            place = latest;
        }
        return place;
    }

    /// <summary>Returns the element, then the deleted element of which it is a restored copy, and so on back to the original.</summary>
    public IEnumerable<int> Ancestry(int element)
    {
        yield return element;
        while (SourceOf(element) is var source and >= 0) yield return element = state.ElementAt(source);
    }

    /// <summary>
    /// Undo brings a deleted element back by inserting a copy.
    /// This follows such copies back and returns the original, or the element itself if it is not a copy.
    /// </summary>
    public int OriginalOf(int element)
    {
        while (SourceOf(element) is var source and >= 0) element = state.ElementAt(source);
        return element;
    }

    /// <summary>
    /// Undo brings a deleted element back by inserting a copy.
    /// This returns the element's original and all copies of that original, except the element itself.
    /// </summary>
    public IReadOnlyList<int> RelativesOf(int element)
    {
        int original = OriginalOf(element);
        ScanForCopies(original);
        if (!_copies.ContainsKey(original)) return [];
        List<int> all = [original];
        for (int i = 0; i < all.Count; i++) all.AddRange(_copies.GetValueOrDefault(all[i]) ?? []);
        all.Remove(element);
        return all;
    }

    private int OriginalPlaceOf(int place)
    {
        while (SourceOf(place) is var source and >= 0) place = source;
        return place;
    }

    // Scans the inserts that could be restored copies of the element `original`.
    // A copy is made only after the original is deleted, so older inserts are skipped.
    // An original that was never deleted may still be hidden for lack of permission. In that case, all inserts after the original are scanned.
    private void ScanForCopies(int original)
    {
        int since = state.FirstDeleteOf(original) is var delete and > 0 ? delete : state.EntryOf(original);
        while (_firstScannedRun > 0 && _tree.EntryOfRun(_firstScannedRun - 1) > since)
        {
            int run = --_firstScannedRun, first = _tree.FirstOfRun(run);
            if (state.ElementAt(first) != first || !now.Log.Includes(now.At, _tree.EntryOfRun(run)) || SourcesOf(run) is not { } sources) continue;
            _sources[run] = sources;
            for (int i = 0; i < sources.Length; i++)
            {
                int source = state.ElementAt(sources[i]);
                if (!_copies.TryGetValue(source, out var copies)) _copies.Add(source, copies = []);
                copies.Add(first + i);
            }
        }
    }

    private int[]? SourcesOf(int run)
    {
        int entry = _tree.EntryOfRun(run), first = _tree.FirstOfRun(run), last = _tree.EndOfRun(run) - 1;
        int source = PreviousKnownPlace(first, entry);
        if (!HasSameContents(source, last) || WasVisible(source, entry)) return null;
        int[] sources = new int[last - first + 1];
        sources[^1] = source;
        for (int place = last - 1; place >= first; place--)
        {
            sources[place - first] = source = PreviousKnownPlace(source, entry);
            if (!HasSameContents(source, place)) return null;
        }
        return sources;
    }

    private bool HasSameContents(int source, int place) => source >= 0 && areEqual(state.ElementAt(source), state.ElementAt(place));

    // Returns the nearest position before `place` that already existed for the writer of `entry`.
    // Returns -1 if there is none, or after skipping UnseenRunsMax inserts that the writer had not seen.
    private int PreviousKnownPlace(int place, int entry)
    {
        for (int skipped = 0; skipped < UnseenRunsMax && (place = _tree.Order.Previous(place)) >= 0; skipped++)
        {
            int run = _tree.RunOf(place);
            if (now.Log.Precedes(_tree.EntryOfRun(run), entry)) return place;
            place = _tree.FirstOfRun(run);
        }
        return -1;
    }

    private bool WasVisible(int place, int entry)
    {
        if (now.Counts is null && state.IsUntouched(place)) return true;
        return state.SpotIn(now with { At = now.Log.VersionOf(now.Log.PrevOf(entry)) }, state.ElementAt(place)) == place;
    }

    // The maximum number of inserts that are skipped when searching backwards from a restored copy for its deleted original.
    // Only inserts that the copy's writer had not seen can lie between the two.
    // Beyond the limit, the element counts as new rather than as a copy. Without a limit, a list that grows at its start would cost O(n²).
    private const int UnseenRunsMax = 256;
}
