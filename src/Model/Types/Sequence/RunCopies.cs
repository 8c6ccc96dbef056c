namespace Hhs.Model.Types.Sequence;

/// <summary>Copies in a list or text: the elements and places that patches have brought back, found from the order alone.</summary>
/// <remarks>
/// No operation undeletes, so a patch inserts equal elements right behind the hidden ones. People never write there: their inserts and moves go right behind
/// something that they see. So a run is a copy if its writer saw nothing before it but hidden places, with the same contents.
/// </remarks>
/// <param name="state">The list or text.</param>
/// <param name="now">The version that is patched.</param>
/// <param name="areEqual">Whether two elements have the same contents.</param>
internal sealed class RunCopies(RunState state, Sight now, Func<int, int, bool> areEqual)
{
    private readonly FugueTree _tree = state.Tree;
    private readonly Dictionary<int, int[]?> _sources = [];   // by run
    private readonly Dictionary<int, List<int>> _copies = [];   // by element, of the runs that were looked through
    private int _lookedFrom = state.Tree.RunCount;

    /// <summary>The place that a place is a copy of; -1 if it is none.</summary>
    public int SourceOf(int place)
    {
        int run = _tree.RunOf(place);
        if (!_sources.TryGetValue(run, out int[]? sources)) _sources.Add(run, sources = SourcesOf(run));
        return sources is null ? -1 : sources[place - _tree.FirstOfRun(run)];
    }

    /// <summary>Whether two places are the same, or copies of the same.</summary>
    public bool AreOnePlace(int place, int other) => FirstPlaceOf(place) == FirstPlaceOf(other);

    /// <summary>The place where the latest copy of a place was inserted; itself if there is none.</summary>
    public int LastPlaceOf(int place)
    {
        LookBehind(OriginalOf(state.ElementAt(place)));
        while (_copies.TryGetValue(state.ElementAt(place), out var copies))
        {
            int latest = copies.Where(copy => SourceOf(copy) == place).DefaultIfEmpty(-1).Max();
            if (latest < 0) break;
            place = latest;
        }
        return place;
    }

    /// <summary>An element, the one that it is a copy of, and so on.</summary>
    public IEnumerable<int> Ancestry(int element)
    {
        yield return element;
        while (SourceOf(element) is var source and >= 0) yield return element = state.ElementAt(source);
    }

    /// <summary>The element that somebody wrote, of which this one may be a copy.</summary>
    public int OriginalOf(int element)
    {
        while (SourceOf(element) is var source and >= 0) element = state.ElementAt(source);
        return element;
    }

    /// <summary>The other elements that have the same original.</summary>
    public IReadOnlyList<int> RelativesOf(int element)
    {
        int original = OriginalOf(element);
        LookBehind(original);
        if (!_copies.ContainsKey(original)) return [];
        List<int> all = [original];
        for (int i = 0; i < all.Count; i++) all.AddRange(_copies.GetValueOrDefault(all[i]) ?? []);
        all.Remove(element);
        return all;
    }

    private int FirstPlaceOf(int place)
    {
        while (SourceOf(place) is var source and >= 0) place = source;
        return place;
    }

    // Copies are younger than the deletion of their original. One without a deletion may be void.
    private void LookBehind(int original)
    {
        int since = state.FirstDeleteOf(original) is var delete and > 0 ? delete : state.EntryOf(original);
        while (_lookedFrom > 0 && _tree.EntryOfRun(_lookedFrom - 1) > since)
        {
            int run = --_lookedFrom, first = _tree.FirstOfRun(run);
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
        int source = SeenBefore(first, entry);
        if (!IsLike(source, last) || WasShown(source, entry)) return null;
        int[] sources = new int[last - first + 1];
        sources[^1] = source;
        for (int place = last - 1; place >= first; place--)
        {
            sources[place - first] = source = SeenBefore(source, entry);
            if (!IsLike(source, place)) return null;
        }
        return sources;
    }

    private bool IsLike(int source, int place) => source >= 0 && areEqual(state.ElementAt(source), state.ElementAt(place));

    // The place before one, of those that the writer of an entry knew; -1 if there is none near.
    private int SeenBefore(int place, int entry)
    {
        for (int skipped = 0; skipped < UnseenRunsMax && (place = _tree.Order.Previous(place)) >= 0; skipped++)
        {
            int run = _tree.RunOf(place);
            if (now.Log.Precedes(_tree.EntryOfRun(run), entry)) return place;
            place = _tree.FirstOfRun(run);
        }
        return -1;
    }

    private bool WasShown(int place, int entry)
    {
        if (now.Counts is null && state.IsUntouched(place)) return true;
        return state.SpotIn(now with { At = now.Log.VersionOf(now.Log.PrevOf(entry)) }, state.ElementAt(place)) == place;
    }

    // Only concurrent inserts get between a copy and its source. Behind more of them it counts as new: else a list that grows at its start costs n².
    private const int UnseenRunsMax = 256;
}
