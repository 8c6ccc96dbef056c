namespace Hhs.Model;

/// <summary>Searches the entries with one tag for those that take effect, for one <see cref="RightsJudge"/>.</summary>
/// <remarks>
/// Void entries are dropped from the search. Otherwise each of a manager's grants would visit each of her undone appointments.
/// Dropping copies the list, so it waits until the visits to void entries have cost as much.
/// </remarks>
/// <param name="log">The object's log.</param>
/// <param name="tagged">The entries with the tag.</param>
/// <param name="counts">Returns true if an entry takes effect. Its answer for an entry must never change.</param>
internal sealed class ChangeSearch(DagLog log, Postings tagged, Func<int, bool> counts)
{
    private Postings _candidates = tagged;
    // An entry occurs once for each visit.
    private readonly List<int> _voidVisits = [];

    /// <summary>The number of entries that had the tag at the start. A further one needs a new instance.</summary>
    public int TaggedCount { get; } = tagged.Count;

    /// <summary>Returns any entry in the history of a version that takes effect and matches, or null.</summary>
    public int? FindIn(DagVersion at, Func<int, bool>? matches = null) => FindBeside(DagVersion.Empty, at, matches);

    /// <summary>Does the same for the entries of <paramref name="from"/> that are concurrent with <paramref name="at"/>.</summary>
    public int? FindBeside(DagVersion at, DagVersion from, Func<int, bool>? matches = null) =>
        CoverQuery.FindAny(log, from, at, Candidates(), entry => Counts(entry) && matches?.Invoke(entry) != false);

    /// <summary>Visits the latest entries that take effect in the history of a version, and returns the first match, or null.</summary>
    public int? FindLatest(DagVersion at, Func<int, bool> matches)
    {
        foreach (int entry in CoverQuery.Run(log, at, DagVersion.Empty, [Candidates()], Counts, suffices: matches))
        {
            if (matches(entry)) return entry;
        }
        return null;
    }

    private bool Counts(int entry)
    {
        if (counts(entry)) return true;
        _voidVisits.Add(entry);
        return false;
    }

    private Postings Candidates()
    {
        if (_voidVisits.Count <= _candidates.Count) return _candidates;
        HashSet<int> dropped = [.. _voidVisits];
        _voidVisits.Clear();
        var kept = default(Postings);
        for (int n = 0; n < _candidates.ChainCount; n++)
        {
            int chain = _candidates.Chain(n), length = _candidates.CountBelow(n, int.MaxValue);
            for (int at = 0; at < length; at++)
            {
                int position = _candidates.Position(n, at);
                if (!dropped.Contains(log.Chains.EntryAt(chain, position))) kept.Add(chain, position);
            }
        }
        return _candidates = kept;
    }
}
