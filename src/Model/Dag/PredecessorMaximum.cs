namespace Hhs.Model;

/// <summary>Finds the largest value among the predecessors of entries. It reads each of the <see cref="SharedMerges"/> only once.</summary>
/// <param name="log">The log.</param>
/// <param name="valueOf">Returns an entry's value. It may also be asked for an ancestor of a predecessor.</param>
internal sealed class PredecessorMaximum(DagLog log, Func<int, long> valueOf)
{
    private readonly HashSet<int> _seen = [];
    private readonly Dictionary<int, long> _byMerge = [];

    /// <summary>Returns <see cref="long.MinValue"/> if the entry has no predecessors.</summary>
    public long Of(int entry)
    {
        var links = log.LinksOf(entry);
        if (!SharedMerges.AreAmong(links)) return MaximumOf(links);
        var oldestFirst = log.Merges.Open(links, _seen).Where(link => link < 0).OrderDescending();
        foreach (int merge in oldestFirst) _byMerge.Add(merge, MaximumOf(log.LinksOf(merge)));
        return MaximumOf(links);
    }

    private long MaximumOf(ReadOnlySpan<int> links)
    {
        long maximum = long.MinValue;
        foreach (int link in links) maximum = Math.Max(maximum, link < 0 ? _byMerge[link] : valueOf(link));
        return maximum;
    }
}
