namespace Hhs.Model.Types.Sequence;

/// <summary>Finds the elements of a list or text that are copies, inserted by an undo or restore to bring deleted elements back.</summary>
/// <remarks>
/// No operation reverses a delete, so a patch inserts equal elements directly after the deleted ones.
/// Ordinary inserts and moves never go there, because they follow a visible element.
/// So a run is a copy if, as its writer saw the list, it directly follows hidden places with the same contents.
/// </remarks>
/// <param name="state">The state of the list or text.</param>
/// <param name="now">The version that is patched.</param>
/// <param name="areEqual">Returns true if two elements have the same contents.</param>
internal sealed class RestoredCopies(RunState state, PatchVersion now, Func<int, int, bool> areEqual)
{
    private readonly FugueTree _tree = state.Tree;
    private readonly Dictionary<int, int[]?> _sources = [];   // For each run, the places that it copies, or null if the run is not a copy.
    private readonly Dictionary<int, List<int>> _copies = [];   // For each element, its copies in the runs that have been scanned so far.
    private int _firstScannedRun = state.Tree.RunCount;

    /// <summary>Returns the place that the given place is a copy of, or -1 if it is not a copy.</summary>
    public int SourceOf(int place)
    {
        int run = _tree.RunOf(place);
        if (!_sources.TryGetValue(run, out int[]? sources)) _sources.Add(run, sources = SourcesOf(run));
        return sources is null ? -1 : sources[place - _tree.FirstOfRun(run)];
    }

    /// <summary>Returns true if two places are the same, or are copies of the same original place.</summary>
    public bool HaveSameOrigin(int place, int other) => OriginalPlaceOf(place) == OriginalPlaceOf(other);

    /// <summary>Returns the place of the latest copy of a place, or the place itself if it has no copy.</summary>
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

    /// <summary>Returns the element, then the element that it copies, and so on back to the original.</summary>
    public IEnumerable<int> Ancestry(int element)
    {
        yield return element;
        while (SourceOf(element) is var source and >= 0) yield return element = state.ElementAt(source);
    }

    /// <summary>Returns the original element of a chain of copies, or the element itself if it is not a copy.</summary>
    public int OriginalOf(int element)
    {
        while (SourceOf(element) is var source and >= 0) element = state.ElementAt(source);
        return element;
    }

    /// <summary>Returns the other elements that have the same original, including that original.</summary>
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

    // Scans the runs that could be copies of the original. A copy is newer than the original's deletion.
    // An original that was never deleted may be hidden because its entry is ignored, so the scan then starts at that entry.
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

    // Returns the nearest preceding place that the entry's writer knew, or -1 if there is none within UnseenRunsMax runs.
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

    // Only concurrent inserts can separate a copy from its source. A run after more of them than this limit is treated as new.
    // Without the limit, a list that grows at its start would cost O(n²).
    private const int UnseenRunsMax = 256;
}
