namespace Hhs.Model;

/// <summary>Computes where the histories of two versions diverge, as a <see cref="ForkPosition"/>.</summary>
/// <remarks>
/// <para>An entry is shared if both histories contain it.
/// An unshared entry starts a branch if it has a shared predecessor, or no predecessor at all.</para>
/// <para>The log is split into chains, in which each entry is an ancestor of the next. In each chain, the shared entries come first.
/// Most unshared entries only follow the unshared entry before them, so they cannot start a branch.
/// The query therefore checks just the first unshared entry, and the entries with other predecessors (junctions).</para>
/// <para>The cost is proportional to the number of chains that differ, plus their unshared junctions.</para>
/// <para>An unshared entry on <see cref="SharedMerges"/> always counts as a start, so that each merge is opened once.
/// The common heads stay exact. A comparison of the versions may begin earlier than it must.</para>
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
        HashSet<int>? seenMerges = null;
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
                var prev = log.LinksOf(entry);
                bool belongs = prev.Length == 0 || SharedMerges.AreAmong(prev);
                if (SharedMerges.AreAmong(prev)) prev = log.Merges.EntriesOf(prev, seenMerges ??= []);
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
    // Each of them is a head of `a`, or directly precedes an entry that only `a` has. The caller passes the second kind in `commonOfA`.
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
