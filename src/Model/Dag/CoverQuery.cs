namespace Hhs.Model;

/// <summary>
/// Finds a cover: the latest entries in a history that match a tag filter and a predicate. "Latest" means that no other matching entry descends from
/// them.
/// </summary>
/// <remarks>
/// <para>The search visits newer entries first, so it sees descendants before their ancestors.
/// The log is split into chains, in which each entry is an ancestor of the next.
/// When the search reaches a match or an ancestor of a match, it skips the rest of that chain.
/// The search can also be limited to entries that are concurrent with a second version.</para>
/// <para>The specification describes another algorithm. It walks back from the heads along every path, and stops at the first match.
/// Then it drops each stop that is an ancestor of another stop. The result is the same.
/// No match lies between a head and a latest match, so every latest match is a stop and is kept.
/// Every other stop is an ancestor of a latest match, and is dropped.</para>
/// </remarks>
internal readonly ref struct CoverQuery
{
    private readonly DagLog _log;
    // For each tag or tag key in the filter, the list of entries that have it, shortest list first.
    // The search iterates over the first list, and looks up each candidate in the others.
    private readonly Postings[] _terms;
    private readonly DagVersion _concurrentTo;
    private readonly bool _lackingAnyTip;

    private CoverQuery(DagLog log, Postings[] terms, DagVersion concurrentTo, bool lackingAnyTip) =>
        (_log, _terms, _concurrentTo, _lackingAnyTip) = (log, terms, concurrentTo, lackingAnyTip);

    /// <summary>Returns the cover of the entries that match a filter.</summary>
    public static IReadOnlyList<int> Run(DagLog log, DagVersion from, DagVersion concurrentTo, TagFilter filter, Func<int, bool>? predicate,
        bool lackingAnyTip = false) =>
        log.TryFindPostings(filter, out var terms) ? Run(log, from, concurrentTo, terms, predicate, lackingAnyTip) : [];

    /// <summary>Returns the cover of the entries that are in all lists. The search ends at a result for which <paramref name="suffices"/> is true.</summary>
    public static IReadOnlyList<int> Run(DagLog log, DagVersion from, DagVersion concurrentTo, Postings[] terms, Func<int, bool>? predicate,
        bool lackingAnyTip = false, Func<int, bool>? suffices = null)
    {
        if (terms is [{ ChainCount: 1 } only] && concurrentTo.Tips.Length == 0)
        {
            // Fast path for the common case that all entries with the tag lie in one chain (a linear sequence of entries).
            // The last match in that chain descends from all other matches, so it is the only result.
            int chain = only.Chain(0);
            for (int at = log.CountIncluded(only, 0, from) - 1; at >= 0; at--)
            {
                int entry = log.Chains.EntryAt(chain, only.Position(0, at));
                if (predicate?.Invoke(entry) != false) return [entry];
            }
            return [];
        }
        var query = new CoverQuery(log, terms, concurrentTo, lackingAnyTip);
        var cursors = terms.Length > 0 ? query.CursorsOfTerm(from) : query.CursorsOfAll(from.Clock);
        return log.SortByHash(query.FindMaximal(cursors, predicate, suffices));
    }

    /// <summary>Returns any matching entry of a list, or null. Unlike the search for a cover, it need not visit all chains.</summary>
    public static int? FindAny(DagLog log, DagVersion from, DagVersion concurrentTo, Postings term, Func<int, bool> predicate)
    {
        var query = new CoverQuery(log, [term], concurrentTo, lackingAnyTip: false);
        for (int n = 0; n < term.ChainCount; n++)
        {
            if (query.CursorOfTerm(n, from) is not { } cursor) continue;
            for (int at = cursor.At; at >= cursor.Low; at--)
            {
                int entry = query.EntryAt(cursor with { At = at });
                if (predicate(entry)) return entry;
            }
        }
        return null;
    }

    private List<int> FindMaximal(List<Cursor> cursors, Func<int, bool>? predicate, Func<int, bool>? suffices)
    {
        var queue = new PriorityQueue<Cursor, int>(cursors.Count);
        foreach (var cursor in cursors) queue.Enqueue(cursor, -EntryAt(cursor));
        var found = new List<int>();
        var ancestors = HistoryClock.Empty;
        while (queue.TryDequeue(out var cursor, out int negated))
        {
            int entry = -negated;
            if (_log.Includes(ancestors, entry)) continue;
            if (HasAllTerms(entry) && (predicate is null || predicate(entry)))
            {
                found.Add(entry);
                if (suffices?.Invoke(entry) == true) break;
                if (queue.Count > 0) ancestors = _log.UnionClock(ancestors, entry);
            }
            else if (cursor.At > cursor.Low)
            {
                var next = cursor with { At = cursor.At - 1 };
                queue.Enqueue(next, -EntryAt(next));
            }
        }
        return found;
    }

    private bool HasAllTerms(int entry)
    {
        for (int i = 1; i < _terms.Length; i++)
        {
            if (!_terms[i].Contains(_log.ChainOf(entry), _log.PositionInChain(entry))) return false;
        }
        return true;
    }

    private List<Cursor> CursorsOfTerm(DagVersion from)
    {
        var cursors = new List<Cursor>();
        for (int n = 0; n < _terms[0].ChainCount; n++)
        {
            if (CursorOfTerm(n, from) is { } cursor) cursors.Add(cursor);
        }
        return cursors;
    }

    private Cursor? CursorOfTerm(int nth, DagVersion from)
    {
        ref readonly var term = ref _terms[0];
        int end = _log.CountIncluded(term, nth, from);
        return end > 0 ? ConcurrentPartOf(new(term.Chain(nth), nth, _log.CountIncluded(term, nth, _concurrentTo), end - 1)) : null;
    }

    private List<Cursor> CursorsOfAll(HistoryClock history)
    {
        var cursors = new List<Cursor>();
        foreach (var (chain, _, end) in HistoryClock.Differences(HistoryClock.Empty, history))
        {
            if (ConcurrentPartOf(new(chain, 0, _concurrentTo.Clock.Get(chain), end - 1)) is { } cursor) cursors.Add(cursor);
        }
        return cursors;
    }

    // Narrows a cursor to the entries that are concurrent with the version _concurrentTo. Returns null if there are none.
    // A chain has three parts: first that version's history, then the concurrent entries, and last the version's descendants.
    // cursor.Low already excludes the first part. A binary search finds where the last part begins.
    private Cursor? ConcurrentPartOf(Cursor cursor)
    {
        int low = cursor.Low, end = cursor.At + 1;
        if (_concurrentTo.Tips.Length > 0)
        {
            while (low < end)
            {
                int middle = (low + end) >>> 1;
                if (_log.DescendsFrom(EntryAt(cursor with { At = middle }), _concurrentTo, ofAllTips: _lackingAnyTip)) end = middle; else low = middle + 1;
            }
        }
        return end > cursor.Low ? cursor with { At = end - 1 } : null;
    }

    private int EntryAt(Cursor cursor) =>
        _log.Chains.EntryAt(cursor.Chain, _terms.Length > 0 ? _terms[0].Position(cursor.Nth, cursor.At) : cursor.At);

    /// <summary>The state of a backward search through one chain (a linear sequence of entries).</summary>
    /// <remarks>The search visits only the entries with the filter's rarest tag. If the filter is empty, it visits all entries.</remarks>
    /// <param name="Chain">The chain's number.</param>
    /// <param name="Nth">The chain's index among the chains that contain the rarest tag.</param>
    /// <param name="Low">The index of the last candidate to visit.</param>
    /// <param name="At">The index of the current candidate.</param>
    private readonly record struct Cursor(int Chain, int Nth, int Low, int At);
}
