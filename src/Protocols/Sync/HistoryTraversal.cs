namespace Hhs.Protocols;

/// <summary>Traversals of a replica's history from newer to older entries. They return the entries' indices.</summary>
internal static class HistoryTraversal
{
    /// <summary>
    /// Traverses the history breadth first from <paramref name="start"/>, as the TypeScript implementation does.
    /// It does not pass through the entries in <paramref name="limits"/>. Their predecessors are still returned if another path leads to them.
    /// </summary>
    public static int[] BreadthFirst(ISyncReplica replica, IReadOnlyList<ContentHash> start, IReadOnlyList<ContentHash> limits, int max)
    {
        // Mark the entries in `limits` as visited, so that the traversal neither returns them nor passes through them.
        var visited = new HashSet<int>();
        foreach (var limit in limits) { if (replica.TryIndex(limit, out int index)) visited.Add(index); }
        var walked = new List<int>();
        foreach (var hash in start) { if (replica.TryIndex(hash, out int index)) Visit(index); }
        for (int next = 0; next < walked.Count && walked.Count < max; next++)
        {
            foreach (int prev in replica.PrevAt(walked[next])) Visit(prev);
        }
        return [.. walked];

        void Visit(int index)
        {
            if (walked.Count < max && visited.Add(index)) walked.Add(index);
        }
    }

    /// <summary>
    /// Returns the entries that a peer lacks, newest first. They are the history of <paramref name="start"/> minus the history of <paramref name="limits"/>.
    /// </summary>
    /// <remarks>
    /// <para>With many concurrent writers, some paths bypass the limits and lead into history that the peer already has.
    /// So this method traverses both histories together, from the highest index down.
    /// That order settles whether the peer has an entry before the entry is visited.
    /// The cost is bounded, and depends on how much the two histories differ.</para>
    /// <para>The peer is only assumed to have the <paramref name="stops"/>. They stop the traversal, but their history is not excluded.</para>
    /// </remarks>
    public static int[] Difference(ISyncReplica replica, IEnumerable<ContentHash> start, IEnumerable<ContentHash> limits,
        IEnumerable<ContentHash> stops, int max) =>
        Difference(replica, start, limits, stops, max, out _);

    /// <summary>
    /// Returns the entries that are in the history of <paramref name="start"/> but not in the history of <paramref name="limits"/>.
    /// <paramref name="steps"/> is the number of visited entries.
    /// </summary>
    public static int[] Difference(
        ISyncReplica replica,
        IEnumerable<ContentHash> start,
        IEnumerable<ContentHash> limits,
        IEnumerable<ContentHash> stops,
        int max,
        out int steps)
    {
        var peerHas = new Dictionary<int, bool>();
        var queue = new PriorityQueue<int, int>();
        int wanted = 0, excludedCount = 0;
        foreach (var limit in limits) { if (replica.TryIndex(limit, out int index) && peerHas.TryAdd(index, true)) queue.Enqueue(index, -index); }
        // A peer with any entry has the create entry. Each deferred grant follows that entry, and would otherwise cause a search of the whole log.
        if (peerHas.Count > 0) peerHas.TryAdd(0, true);
        foreach (var stop in stops) { if (replica.TryIndex(stop, out int index)) peerHas.TryAdd(index, true); }
        foreach (var hash in start) { if (replica.TryIndex(hash, out int index)) Include(index); }
        var walked = new List<int>();
        while (wanted > 0 && walked.Count < max && queue.TryDequeue(out int index, out _))
        {
            // The entry can be removed from the map. All its successors have been visited, so it cannot be reached again.
            peerHas.Remove(index, out bool isExcluded);
            if (isExcluded)
            {
                if (++excludedCount > ExcludedMax) continue;
                foreach (int prev in replica.PrevAt(index)) Exclude(prev);
                continue;
            }
            wanted--;
            walked.Add(index);
            foreach (int prev in replica.PrevAt(index)) Include(prev);
        }
        steps = walked.Count + excludedCount;
        return [.. walked];

        void Include(int index)
        {
            if (!peerHas.TryAdd(index, false)) return;
            wanted++;
            queue.Enqueue(index, -index);
        }

        void Exclude(int index)
        {
            if (peerHas.TryAdd(index, true)) queue.Enqueue(index, -index);
            else if (!peerHas[index])
            {
                peerHas[index] = true;   // The peer has this entry after all. The entry stays queued, but will not be returned.
                wanted--;
            }
        }
    }

    private const int ExcludedMax = 16_384;
}
