using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>The entries that have each tag of a log, as linked lists that begin with the latest entry.</summary>
/// <remarks>
/// Adding to a linked list allocates nothing, so a log is indexed quickly. Searches need <see cref="Postings"/>, which cost much more.
/// Those are built only for the tags that a search names.
/// </remarks>
/// <param name="locate">Returns an entry's chain, and its position in the chain.</param>
internal sealed class TagEntries(Func<int, (int Chain, int Position)> locate)
{
    // A list is the number of its only entry, or the bitwise complement of an offset into _links.
    // That offset holds the latest entry, followed by the list of the earlier entries.
    private IntList _listOfTag, _links;
    private Dictionary<int, SortedEntries>? _sorted;

    /// <summary>The number of tags.</summary>
    public int Count => _listOfTag.Count;

    public void Reserve(int tags) => _listOfTag.Reserve(tags);

    /// <summary>Adds the next tag, with its first entry.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AddTag(int entry) => _listOfTag.Add(entry);

    /// <summary>Adds the log's last entry to a tag. Adding it twice has no effect.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(int tag, int entry)
    {
        int list = _listOfTag[tag];
        if (LatestIn(list) == entry) return;
        _listOfTag.Set(tag, ~_links.Count);
        _links.Add(entry);
        _links.Add(list);
    }

    /// <summary>Returns a tag's last entry if all its other entries are ancestors of that one. Returns -1 if not, or if there are many.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindSoleLatest(int tag, DagLog log)
    {
        int list = _listOfTag[tag], latest = LatestIn(list);
        for (int count = 0; list < 0; count++)
        {
            list = _links[~list + 1];
            if (count == FewEntries || !log.Precedes(LatestIn(list), latest)) return -1;
        }
        return latest;
    }

    public Postings PostingsOf(int tag)
    {
        int list = _listOfTag[tag];
        if (list >= 0)
        {
            var only = default(Postings);
            Add(list, ref only);
            return only;
        }
        ref var sorted = ref CollectionsMarshal.GetValueRefOrAddDefault(_sorted ??= [], tag, out _);
        if (sorted.End <= LatestIn(list)) CatchUp(list, ref sorted);
        return sorted.Postings;
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInts(_listOfTag.Span);
        writer.WriteInts(_links.Span);
    }

    public void Restore(SnapshotReader reader)
    {
        _listOfTag.AddRange(reader.ReadInts());
        _links.AddRange(reader.ReadInts());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int LatestIn(int list) => list >= 0 ? list : _links[~list];

    private void CatchUp(int list, ref SortedEntries sorted)
    {
        var missing = default(IntList);
        for (; LatestIn(list) >= sorted.End; list = _links[~list + 1])
        {
            missing.Add(LatestIn(list));
            if (list >= 0) break;
        }
        for (int i = missing.Count - 1; i >= 0; i--) Add(missing[i], ref sorted.Postings);
        sorted.End = missing[0] + 1;
    }

    private void Add(int entry, ref Postings to)
    {
        var (chain, position) = locate(entry);
        to.Add(chain, position);
    }

    /// <summary>The postings of a tag's entries whose numbers are below <c>End</c>.</summary>
    private struct SortedEntries
    {
        public Postings Postings;
        public int End;
    }

    private const int FewEntries = 32;   // A search in the postings is faster for a longer list.
}
