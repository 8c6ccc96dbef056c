namespace Hhs.Model;

/// <summary>For entries of an encrypted (outer) log, the latest decrypted entries among them and their ancestors: the heads of the inner log there.</summary>
/// <remarks>
/// A small merge without content can have thousands of such heads. So all lists here are links, and a long one becomes one of the <see cref="SharedMerges"/>.
/// </remarks>
internal sealed class InnerHeads(DagLog outer, DagLog inner)
{
    // A code for each outer entry: Unrecorded, or the number of its only head, or the bitwise complement of an offset into _pool,
    // which holds a count and then the links. Entries that only pass on a list share its code.
    private IntList _codes, _pool;

    /// <summary>Returns true if the heads of an entry are recorded.</summary>
    public bool Has(int entry) => entry < _codes.Count && _codes[entry] != Unrecorded;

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
    public void Record(int entry, int? own) => Set(entry, CodeOf(outer.PrevOf(entry), own));

    /// <summary>Does the same as <see cref="Record"/> for an entry that is based on all heads before it, and so is the only head.</summary>
    public void RecordSoleHead(int entry, int own) => Set(entry, own);

    public int[] Before(int entry) => Of(outer.PrevOf(entry));

    /// <summary>Returns the links to the inner heads of some recorded entries.</summary>
    public int[] Of(ReadOnlySpan<int> entries)
    {
        if (HaveSameCode(entries)) return LinksOf(entries[0]).ToArray();
        // The usual merge, of two concurrent writes.
        if (entries is [int first, int second] && (_codes[first], _codes[second]) is ( >= 0 and var one, >= 0 and var other))
            return inner.RemoveAncestors([Math.Min(one, other), Math.Max(one, other)]);
        HashSet<int> codes = [];
        List<int> links = [];
        foreach (int entry in entries)
        {
            if (codes.Add(_codes[entry])) links.AddRange(LinksOf(entry));
        }
        return inner.Merges.Reduce(links);
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInts(_codes.Span);
        writer.WriteInts(_pool.Span);
    }

    public void Restore(SnapshotReader reader)
    {
        _codes.AddRange(reader.ReadInts());
        _pool.AddRange(reader.ReadInts());
    }

    private void Set(int entry, int code)
    {
        while (_codes.Count <= entry) _codes.Add(Unrecorded);
        _codes.Set(entry, code);
    }

    private int CodeOf(ReadOnlySpan<int> predecessors, int? own)
    {
        if (own is not { } number) return HaveSameCode(predecessors) ? _codes[predecessors[0]] : Encode(Of(predecessors));
        int[] links = Of(predecessors);
        return inner.LinksOf(number).SequenceEqual(links) ? number : Encode(inner.Merges.Reduce([.. links, number]));
    }

    private int Encode(int[] links)
    {
        if (links is [>= 0 and var only]) return only;
        if (links.Length > ShortLengthMax) links = [inner.Merges.Add(links)];
        int code = ~_pool.Count;
        _pool.Add(links.Length);
        foreach (int link in links) _pool.Add(link);
        return code;
    }

    private ReadOnlySpan<int> LinksOf(int entry)
    {
        int code = _codes[entry];
        return code >= 0 ? _codes.Slice(entry, 1) : _pool.Slice(~code + 1, _pool[~code]);
    }

    private bool HaveSameCode(ReadOnlySpan<int> entries)
    {
        for (int i = 1; i < entries.Length; i++)
        {
            if (_codes[entries[i]] != _codes[entries[0]]) return false;
        }
        return !entries.IsEmpty;
    }

    private const int Unrecorded = int.MinValue;
    private const int ShortLengthMax = 16;
}
