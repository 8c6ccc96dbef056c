namespace Hhs.Model.Dag;

/// <summary>Finds a cover: the latest entries in a history that match a tag filter and a predicate.</summary>
/// <remarks>
/// The specification defines a cover by a walk. The walk goes back from the version along every path, and stops at the first matching entry.
/// The cover is the set of stops, minus those that are ancestors of other stops. This equals the set of maximal matching entries:
/// <list type="bullet">
/// <item>A maximal matching entry m is a stop, because no entry between a head and m matches. For the same reason no stop is a descendant of m.</item>
/// <item>A stop that is not maximal has a maximal matching descendant. That descendant is a stop too, so the first stop is left out.</item>
/// </list>
/// A concurrent cover also requires matching entries to be concurrent with a second version.
/// The search visits the candidates of all chains in descending order of entry number, so it sees descendants before their ancestors.
/// When an entry matches, or is an ancestor of a match, the rest of its chain is skipped, because that rest consists of ancestors.
/// </remarks>
internal readonly ref struct CoverQuery
{
    private readonly DagLog _log;
    private readonly Postings[] _terms;   // The search iterates over the shortest posting list, and looks up each candidate in the others.
    private readonly DagVersion _concurrentTo;
    private readonly bool _lackingAnyTip;

    private CoverQuery(DagLog log, Postings[] terms, DagVersion concurrentTo, bool lackingAnyTip) =>
        (_log, _terms, _concurrentTo, _lackingAnyTip) = (log, terms, concurrentTo, lackingAnyTip);

    public static IReadOnlyList<int> Run(
        DagLog log, DagVersion from, DagVersion concurrentTo, TagFilter filter, Func<int, bool>? predicate, bool lackingAnyTip = false)
    {
        if (!log.TryFindPostings(filter, out var terms)) return [];
        if (terms is [{ ChainCount: 1 } only] && concurrentTo.Tips.Length == 0)
        {
            // Fast path: most tags occur in only one chain, where the last matching entry is a descendant of all other matches.
            int chain = only.Chain(0);
            for (int at = only.CountBelow(0, from.Clock.Get(chain)) - 1; at >= 0; at--)
            {
                int entry = log.Chains.EntryAt(chain, only.Position(0, at));
                if (predicate?.Invoke(entry) != false) return [entry];
            }
            return [];
        }
        var query = new CoverQuery(log, terms, concurrentTo, lackingAnyTip);
        var cursors = terms.Length > 0 ? query.CursorsOfTerm(from.Clock) : query.CursorsOfAll(from.Clock);
        return log.SortByHash(query.FindMaximal(cursors, predicate));
    }

    private List<int> FindMaximal(List<Cursor> cursors, Func<int, bool>? predicate)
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

    private List<Cursor> CursorsOfTerm(HistoryClock history)
    {
        var cursors = new List<Cursor>();
        ref readonly var term = ref _terms[0];
        for (int n = 0; n < term.ChainCount; n++)
        {
            int chain = term.Chain(n);
            int end = term.CountBelow(n, history.Get(chain));
            if (end > 0) AddConcurrent(cursors, new(chain, n, term.CountBelow(n, _concurrentTo.Clock.Get(chain)), end - 1));
        }
        return cursors;
    }

    private List<Cursor> CursorsOfAll(HistoryClock history)
    {
        var cursors = new List<Cursor>();
        foreach (var (chain, _, end) in HistoryClock.Differences(HistoryClock.Empty, history))
            AddConcurrent(cursors, new(chain, 0, _concurrentTo.Clock.Get(chain), end - 1));
        return cursors;
    }

    // Narrows the cursor to the entries that are concurrent with _concurrentTo. That version's history is a prefix of the chain,
    // which Low already excludes. Its descendants are a suffix of the chain, which a binary search finds.
    private void AddConcurrent(List<Cursor> cursors, Cursor cursor)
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
        if (end > cursor.Low) cursors.Add(cursor with { At = end - 1 });
    }

    private int EntryAt(Cursor cursor) =>
        _log.Chains.EntryAt(cursor.Chain, _terms.Length > 0 ? _terms[0].Position(cursor.Nth, cursor.At) : cursor.At);

    /// <summary>
    /// The search position among one chain's candidates. These are the first term's postings in its n-th chain, or the whole chain if there is no term.
    /// </summary>
    private readonly record struct Cursor(int Chain, int Nth, int Low, int At);
}
