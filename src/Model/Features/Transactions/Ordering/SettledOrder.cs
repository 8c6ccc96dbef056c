namespace Hhs.Model;

/// <summary>Topological sort of entries, ties broken by rank (Kahn's algorithm with a priority queue).</summary>
/// <remarks>Source: docs/protocol/spaces.md#the-settled-order.</remarks>
internal static class SettledOrder
{
    /// <summary>Sorts entries topologically. Each step takes the lowest-ranked entry whose predecessors are all taken.</summary>
    /// <param name="log">The log.</param>
    /// <param name="entries">The distinct entries to sort. Predecessors outside this list count as taken.</param>
    /// <param name="rankOf">Returns the rank of an entry.</param>
    public static List<int> Sort(DagLog log, IReadOnlyList<int> entries, Func<int, Rank> rankOf)
    {
        if (IsChain(log, entries)) return [.. entries];
        HashSet<int> merges = [];
        foreach (int entry in entries)
        {
            if (SharedMerges.AreAmong(log.LinksOf(entry))) log.Merges.Open(log.LinksOf(entry), merges);
        }
        if (merges.Count == 0) return SortLinks(log, entries, rankOf);
        // A shared merge is taken as early as possible, so that an entry on it waits only for its predecessors.
        return SortLinks(log, [.. entries, .. merges], link => link < 0 ? BeforeAll : rankOf(link)).FindAll(link => link >= 0);
    }

    private static bool IsChain(DagLog log, IReadOnlyList<int> entries)
    {
        for (int i = 1; i < entries.Count; i++)
        {
            if (!log.LinksOf(entries[i]).Contains(entries[i - 1])) return false;
        }
        return true;
    }

    private static List<int> SortLinks(DagLog log, IReadOnlyList<int> entries, Func<int, Rank> rankOf)
    {
        var indexOf = new Dictionary<int, int>(entries.Count);
        for (int i = 0; i < entries.Count; i++) indexOf.Add(entries[i], i);
        int[] pendingCount = new int[entries.Count];
        var successors = new List<int>?[entries.Count];
        for (int i = 0; i < entries.Count; i++)
        {
            foreach (int prev in log.LinksOf(entries[i]))
            {
                if (!indexOf.TryGetValue(prev, out int p)) continue;
                pendingCount[i]++;
                (successors[p] ??= new(1)).Add(i);
            }
        }
        var ready = new PriorityQueue<int, Rank>();
        List<int> unranked = [];
        for (int i = 0; i < entries.Count; i++)
        {
            if (pendingCount[i] == 0) unranked.Add(i);
        }
        var order = new List<int>(entries.Count);
        while (ready.Count + unranked.Count > 0)
        {
            // A rank costs a hash, and an entry without a rival needs none.
            bool hasRivals = ready.Count + unranked.Count > 1;
            foreach (int i in unranked) ready.Enqueue(i, hasRivals ? rankOf(entries[i]) : default);
            unranked.Clear();
            int next = ready.Dequeue();
            order.Add(entries[next]);
            foreach (int successor in successors[next] ?? [])
            {
                if (--pendingCount[successor] == 0) unranked.Add(successor);
            }
        }
        return order;
    }

    /// <summary>
    /// Sorts seals (entries that make their history final) topologically. Among concurrent seals, the lowest rank comes first.
    /// Their histories are then applied in this order.
    /// </summary>
    /// <param name="log">The log.</param>
    /// <param name="entries">The seals and all entries between them, in ascending order.</param>
    /// <param name="isSeal">Returns true if an entry is a seal.</param>
    /// <param name="rankOf">Returns the rank of an entry.</param>
    public static List<int> SortSeals(DagLog log, IReadOnlyList<int> entries, Func<int, bool> isSeal, Func<int, Rank> rankOf)
    {
        var seals = entries.Where(isSeal).ToList();
        bool isChain = true;
        for (int i = 1; i < seals.Count && isChain; i++) isChain = log.Precedes(seals[i - 1], seals[i]);
        if (isChain) return seals;
        // The other entries are taken as early as possible, so that a seal waits only for the seals in its history.
        return [.. Sort(log, entries, entry => isSeal(entry) ? rankOf(entry) : BeforeAll).Where(isSeal)];
    }

    private static readonly Rank BeforeAll = new(-1, 0, 0);
}
