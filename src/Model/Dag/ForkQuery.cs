namespace Hhs.Model.Dag;

/// <summary>Computes the <see cref="ForkPosition"/> of two versions. It visits only the chains in which their clocks differ.</summary>
/// <remarks>
/// An entry that only one version has belongs to the fork if it has no predecessor, or a predecessor in the shared history.
/// Within a chain, such unshared entries form one range after the shared entries. An entry whose only predecessor is the chain's
/// previous entry can qualify only if it is the first of that range. So the query checks the first entry and the junctions (all other entries).
/// The cost is proportional to the number of differing chains plus the junctions in their ranges.
/// </remarks>
internal static class ForkQuery
{
    public static ForkPosition Run(DagLog log, DagVersion a, DagVersion b)
    {
        var common = new HashSet<int>();
        var differences = HistoryClock.Differences(a.Clock, b.Clock);
        var forkA = Fork(log, differences, isLeft: true, b, common);
        var frontier = Frontier(log, a, b, common);
        var forkB = Fork(log, differences, isLeft: false, a, common);
        return new(frontier, log.SortByHash([.. common]), log.SortByHash(forkA), log.SortByHash(forkB));
    }

    public static DagVersion CommonFrontier(DagLog log, DagVersion a, DagVersion b)
    {
        if (log.Includes(a, b)) return log.MinimalCover(b);
        var common = new HashSet<int>();
        Fork(log, HistoryClock.Differences(a.Clock, b.Clock), isLeft: true, b, common);
        return Frontier(log, a, b, common);
    }

    private static List<int> Fork(
        DagLog log, IReadOnlyList<ClockDifference> differences, bool isLeft, DagVersion other, HashSet<int> common)
    {
        var fork = new List<int>();
        foreach (var (chain, left, right) in differences)
        {
            var (start, end) = isLeft ? (right, left) : (left, right);
            if (start >= end) continue;
            Visit(start);
            ref readonly var junctions = ref log.Chains.JunctionsOf(chain);
            for (int i = junctions.CountBelow(start + 1); i < junctions.Count && junctions[i] < end; i++) Visit(junctions[i]);

            void Visit(int position)
            {
                int entry = log.Chains.EntryAt(chain, position);
                var prev = log.PrevOf(entry);
                bool belongs = prev.Length == 0;
                foreach (int p in prev)
                {
                    if (!log.Includes(other, p)) continue;
                    belongs = true;
                    common.Add(p);
                }
                if (belongs) fork.Add(entry);
            }
        }
        return fork;
    }

    // A head of the shared history is either a tip of A, or all its successors in A's history are unshared. In the second case,
    // it is a shared predecessor of A's fork. So the candidates from A's side are enough.
    private static DagVersion Frontier(DagLog log, DagVersion a, DagVersion b, HashSet<int> commonOfA)
    {
        var candidates = new SortedSet<int>(commonOfA);
        foreach (int tip in a.Tips)
        {
            if (log.Includes(b, tip)) candidates.Add(tip);
        }
        return log.VersionOf(log.RemoveAncestors([.. candidates]));
    }
}
