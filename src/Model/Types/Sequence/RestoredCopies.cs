namespace Hhs.Model;

/// <summary>Recognizes the elements of a list or text that an undo or restore has brought back.</summary>
/// <remarks>
/// A deleted element can never become visible again. So an undo inserts a copy directly after the element's tombstone.
/// An ordinary insert or move never goes after a tombstone, only after a visible element.
/// This difference identifies a copy: in its writer's version of the list, it directly follows tombstones with the same contents.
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

    /// <summary>
    /// Undo brings a deleted element back by inserting a copy.
    /// This returns true if two tree nodes are the same node, an original and its copy, or copies of one original.
    /// </summary>
    public bool HaveSameOrigin(int place, int other) => OriginalPlaceOf(place) == OriginalPlaceOf(other);

    /// <summary>
    /// Undo brings a deleted element back by inserting a copy. This returns the newest copy of a tree node, or the node itself if it has no copy.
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

    /// <summary>
    /// Undo brings a deleted element back by inserting a copy, which can itself be deleted and copied.
    /// This returns that chain backwards, from the given element to the original.
    /// </summary>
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
    /// Undo brings a deleted element back by inserting a copy. An original and its copies form a family.
    /// This returns the other members of the element's family.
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

    // Searches the inserts for restored copies of the element `original`.
    // A copy is made only after a delete, so the search covers the inserts since the element's first delete.
    // An element can also be hidden without a delete, for lack of permission. Then the search covers all inserts since the element's own.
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

    // Walks backwards through the list from `place`, skipping what the writer of `entry` had not seen.
    // Returns the first tree node that the writer knew. Returns -1 at the start of the list, or after UnseenRunsMax skipped inserts.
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

    // Limits the backward search from a restored copy to its deleted original.
    // Concurrent and later inserts can lie between the two, and the search skips at most this many.
    // After that, the element counts as new and not as a copy. Without a limit, a list that grows at its start would cost O(n²).
    private const int UnseenRunsMax = 256;
}
