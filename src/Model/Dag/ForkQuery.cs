namespace Hhs.Model.Dag;

/// <summary>Computes where the histories of two versions diverge, as a <see cref="ForkPosition"/>.</summary>
/// <remarks>
/// A version's branch starts at the entries that only this version has, and that have a shared predecessor or no predecessor.
/// The log is split into chains, in which each entry is an ancestor of the next.
/// So in each chain, the unshared entries form one range after the shared entries.
/// Most entries in that range have only the previous, unshared entry as their predecessor, and cannot start a branch.
/// The query therefore checks only the range's first entry, and the entries that have other predecessors (junctions).
/// The cost is proportional to the number of chains in which the versions differ, plus the junctions in those ranges.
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

    // Returns the heads of the history that versions `a` and `b` share.
    // Such a head is either a head of `a`, or a predecessor of an entry that only `a` has.
    // `commonOfA` holds those predecessors, so no candidates from the side of `b` are needed.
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
