namespace Hhs.Model;

/// <summary>Long lists of predecessors that a log stores once, however many entries are based on them.</summary>
/// <remarks>
/// <para>In the decrypted log of a private object, a small entry inherits all heads of the merges without content before it.
/// A list for each such entry would take memory and time that grow with the square of the log.</para>
/// <para>So an entry is stored with <i>links</i>. A link is an entry's number, or the negative number of a shared merge, which has links of its own.
/// The entry's predecessors are the latest entries that its links reach. In all other logs, the links are the predecessors.</para>
/// <para>A shared merge is no entry: it has no hash, rank or place in a chain, and is never a head. So it affects only costs, never a result.</para>
/// Source: docs/protocol/security.md#memory.
/// </remarks>
internal sealed class SharedMerges(DagLog log)
{
    private readonly List<(int[] Links, int Newest)> _merges = [];   // The links of each merge are sorted newest first.
    private readonly HashSet<int> _used = [];   // The merges on which an entry is based.
    private (int[] Links, int[] Heads) _lastHeads = ([], []);

    /// <summary>Returns true if a list of links has a shared merge. Such a list is ascending, so it begins with one.</summary>
    public static bool AreAmong(ReadOnlySpan<int> links) => links is [< 0, ..];

    /// <summary>Stores a result of <see cref="Reduce"/>, and returns the link that stands for it.</summary>
    public int Add(int[] links)
    {
        int[] sorted = [.. links.OrderBy(AgeOf)];
        log.Clocks.AddMerge(links);
        _merges.Add((sorted, log.NewestOf(sorted[0])));
        return -_merges.Count;
    }

    public int[] LinksOf(int merge) => _merges[~merge].Links;

    /// <summary>Returns the highest entry in the history of a merge.</summary>
    public int NewestOf(int merge) => _merges[~merge].Newest;

    /// <summary>Removes the links that add nothing to the history of the newer ones. The result is ascending.</summary>
    public int[] Reduce(IEnumerable<int> links)
    {
        int[] distinct = [.. links.Distinct().Order()];
        if (distinct.Length == 1 || !AreAmong(distinct)) return log.RemoveAncestors(distinct);
        return [.. Latest(distinct, opensMerges: false).Order()];
    }

    /// <summary>Returns the latest entries that a result of <see cref="Reduce"/> reaches, in ascending order. The cost grows with their number.</summary>
    public int[] HeadsOf(ReadOnlySpan<int> links)
    {
        if (!AreAmong(links)) return links.ToArray();
        if (links.SequenceEqual(_lastHeads.Links)) return _lastHeads.Heads;
        int[] copy = links.ToArray();
        _lastHeads = (copy, [.. Latest(copy, opensMerges: true).Reverse()]);
        return _lastHeads.Heads;
    }

    /// <summary>Returns true if a result of <see cref="Reduce"/> has more heads than a limit. It stops counting there.</summary>
    public bool HasMoreHeads(int[] links, int limit) =>
        AreAmong(links) ? Latest(links, opensMerges: true).Skip(limit).Any() : links.Length > limit;

    /// <summary>Returns the links, and the links of all merges among them, at any depth.</summary>
    /// <param name="links">The links to begin with.</param>
    /// <param name="seen">The merges to leave out. It receives the others, so a pass over many entries opens each merge once.</param>
    public List<int> Open(ReadOnlySpan<int> links, HashSet<int> seen)
    {
        List<int> found = [];
        Stack<int> pending = new(links.ToArray());
        while (pending.TryPop(out int link))
        {
            if (link < 0 && !seen.Add(link)) continue;
            found.Add(link);
            if (link >= 0) continue;
            foreach (int inner in LinksOf(link)) pending.Push(inner);
        }
        return found;
    }

    /// <summary>Returns the entries that <see cref="Open"/> finds. Some of them may be ancestors of others.</summary>
    public int[] EntriesOf(ReadOnlySpan<int> links, HashSet<int> seen) => [.. Open(links, seen).Where(link => link >= 0)];

    /// <summary>Records that a new entry has these links. Returns the entries that may get their first successor by that.</summary>
    public int[] Use(ReadOnlySpan<int> links) => EntriesOf(links, _used);

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInt(_merges.Count);
        foreach (var merge in _merges) writer.WriteInts([.. merge.Links.Order()]);
    }

    /// <summary>Reads the links of each saved merge, for <see cref="AddSaved"/>.</summary>
    public static Queue<int[]> ReadSaved(SnapshotReader reader)
    {
        Queue<int[]> saved = [];
        for (int count = reader.ReadInt(); count > 0; count--) saved.Enqueue(reader.ReadInts().ToArray());
        return saved;
    }

    /// <summary>Adds the next saved merges, as far as they link only to the log's first entries.</summary>
    public void AddSaved(Queue<int[]> saved, int entries)
    {
        while (saved.TryPeek(out int[]? links) && links[^1] < entries) Add(saved.Dequeue());
    }

    // Yields the links that no newer one covers, newest first. Each list is read only as far as the caller enumerates.
    private IEnumerable<int> Latest(int[] links, bool opensMerges)
    {
        var lists = new PriorityQueue<(int[] Links, int Next), (int, int)>();
        var (covered, seen) = (HistoryClock.Empty, new HashSet<int>());
        Enqueue([.. links.OrderBy(AgeOf)], 0);
        while (lists.TryDequeue(out var list, out _))
        {
            int link = list.Links[list.Next];
            Enqueue(list.Links, list.Next + 1);
            if (!seen.Add(link) || IsCovered(link, covered)) continue;
            if (link < 0 && opensMerges)
            {
                Enqueue(LinksOf(link), 0);
                continue;
            }
            yield return link;
            if (lists.Count > 0) covered = log.Clocks.Unite(covered, link);
        }

        void Enqueue(int[] sorted, int next)
        {
            if (next < sorted.Length) lists.Enqueue((sorted, next), AgeOf(sorted[next]));
        }
    }

    private bool IsCovered(int link, HistoryClock history) =>
        log.Includes(history, log.NewestOf(link)) && (link >= 0 || history.Contains(log.Clocks[link]));

    // In this order, each link comes before all links in its history.
    private (int, int) AgeOf(int link) => (-log.NewestOf(link), link);
}
