namespace Hhs.Model.Types.Sealed;

/// <summary>For entries of an encrypted (outer) log, the latest decrypted entries among them and their ancestors: the heads of the inner log there.</summary>
/// <remarks>
/// A small merge without content can have thousands of such heads. So all lists here are links, and a long one becomes one of the <see cref="SharedMerges"/>.
/// </remarks>
internal sealed class InnerHeads(DagLog outer, DagLog inner)
{
    private readonly List<int[]?> _links = [];

    /// <summary>Returns true if the heads of an entry are recorded.</summary>
    public bool Has(int entry) => entry < _links.Count && _links[entry] is not null;

    public bool HasAll(ReadOnlySpan<int> entries)
    {
        foreach (int entry in entries)
        {
            if (!Has(entry)) return false;
        }
        return true;
    }

    /// <summary>Records the heads of an entry, once those of its predecessors are recorded.</summary>
    /// <param name="entry">The outer entry.</param>
    /// <param name="own">Its number in the inner log, or null if it only passes on the heads before it.</param>
    public void Record(int entry, int? own)
    {
        int[] links = Before(entry);
        if (own is { } number) links = inner.LinksOf(number).SequenceEqual(links) ? [number] : inner.Merges.Reduce([.. links, number]);
        while (_links.Count <= entry) _links.Add(null);
        _links[entry] = links.Length <= ShortLengthMax ? links : [inner.Merges.Add(links)];
    }

    public int[] Before(int entry) => Of(outer.PrevOf(entry));

    /// <summary>Returns the links to the inner heads of some recorded entries.</summary>
    public int[] Of(ReadOnlySpan<int> entries)
    {
        if (entries is [var only]) return _links[only]!;
        HashSet<int[]> lists = [];
        foreach (int entry in entries) lists.Add(_links[entry]!);
        return lists.Count == 1 ? lists.First() : inner.Merges.Reduce(lists.SelectMany(list => list));
    }

    private const int ShortLengthMax = 16;
}
