namespace Hhs.Model.Types.Sealed;

/// <summary>For each entry of an encrypted (outer) log, the latest decrypted entries among it and its ancestors: the heads of the inner log there.</summary>
/// <remarks>
/// A small merge without content can have thousands of such heads. Keeping them for each merge would take memory that grows with the square of the log.
/// So long lists are kept only within an allowance, and the others are computed on demand.
/// </remarks>
internal sealed class InnerHeads(DagLog outer, DagLog inner)
{
    private readonly List<int[]?> _heads = [];

    /// <summary>The number of outer entries that have been seen.</summary>
    public int Count => _heads.Count;

    /// <summary>The total length of the long lists that were kept.</summary>
    public long KeptLength { get; private set; }

    /// <summary>Records the heads of the next entry, or of an earlier one that may have been decrypted since.</summary>
    public void Update(int entry)
    {
        int[] before = Before(entry);
        int[] heads = inner.TryIndex(outer.HashOf(entry), out int own) ? Minimal([.. before, own]) : before;
        bool isFree = heads.Length <= ShortLengthMax || (outer.PrevOf(entry) is [var only] && _heads[only] == heads);
        bool fits = KeptLength + heads.Length <= (long)ShortLengthMax * outer.Count;
        if (!isFree && fits) KeptLength += heads.Length;
        if (entry == _heads.Count) _heads.Add(null);
        _heads[entry] = isFree || fits ? heads : null;
    }

    public int[] Before(int entry) => Of(outer.PrevOf(entry));

    /// <summary>Returns the inner heads of a version of the outer log.</summary>
    public int[] Of(ReadOnlySpan<int> entries)
    {
        if (entries is [var only] && _heads[only] is { } kept) return kept;
        HashSet<int> found = [], seen = [.. entries];
        HashSet<int[]> added = [];
        Stack<int> pending = new(seen);
        while (pending.TryPop(out int entry))
        {
            if (_heads[entry] is { } heads)
            {
                if (added.Add(heads)) found.UnionWith(heads);
                continue;
            }
            if (inner.TryIndex(outer.HashOf(entry), out int own)) found.Add(own);
            foreach (int prev in outer.PrevOf(entry)) if (seen.Add(prev)) pending.Push(prev);
        }
        return Minimal([.. found]);
    }

    /// <summary>Removes the inner entries that are ancestors of others.</summary>
    public int[] Minimal(int[] entries) => entries.Length < 2 ? entries : inner.MinimalVersionOf(entries).Tips.ToArray();

    private const int ShortLengthMax = 16;
}
