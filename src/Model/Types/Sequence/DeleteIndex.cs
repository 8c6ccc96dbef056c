using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>Index from the elements of a list or text to the entries that delete them.</summary>
/// <remarks>
/// Undo and restore need to know whether a single element was deleted at a past version.
/// Without this index, they would have to build the whole list at that version. <see cref="RunState"/> fills the index on first use.
/// </remarks>
internal sealed class DeleteIndex(FugueTree tree)
{
    private int[] _firstDelete = [];   // For each element, the first entry that deleted it. 0 means none, because entry 0 is the create entry.
    // An element can be deleted more than once. This holds the second and later deletes, as ranges of element numbers.
    // They are grouped by the insert that created the elements.
    private readonly Dictionary<int, List<(int From, int To, int Entry)>> _overlappingByRun = [];
    private readonly RangeSet _allOverlapping = new();
    // Caches, for each version, the part of _overlappingByRun that belongs to that version, as merged ranges.
    // The garbage collector frees a cache entry together with its PatchVersion.
    private ConditionalWeakTable<PatchVersion, Dictionary<int, RangeSet>>? _overlappingByVersion;

    /// <summary>The number of delete entries that have been added.</summary>
    public int Count { get; private set; }

    /// <summary>Adds the next delete entry, in the order of the log.</summary>
    /// <param name="entry">The entry's index in the log.</param>
    /// <param name="ranges">The deleted ranges of element numbers, as pairs of start and exclusive end.</param>
    public void Add(int entry, ReadOnlySpan<int> ranges)
    {
        if (tree.Count > _firstDelete.Length) Array.Resize(ref _firstDelete, tree.Count + (tree.Count / 4));
        for (int i = 0; i < ranges.Length; i += 2) AddRange(ranges[i], ranges[i + 1], entry);
        Count++;
    }

    /// <summary>Returns the first entry in the local log that deletes the element, or 0 if no entry does.</summary>
    public int FirstDeleteOf(int element) => element < _firstDelete.Length ? _firstDelete[element] : 0;

    /// <summary>
    /// Returns true if the element is deleted at the version <paramref name="sight"/>. Deletes that are ignored for lack of permission do not count.
    /// </summary>
    public bool IsDeletedIn(PatchVersion sight, int element)
    {
        int first = FirstDeleteOf(element);
        if (first == 0) return false;
        if (sight.Has(first)) return true;
        return _allOverlapping.Contains(element) && OverlappingDeletesIn(sight, tree.RunOf(element)).Contains(element);
    }

    private RangeSet OverlappingDeletesIn(PatchVersion sight, int run)
    {
        var byRun = (_overlappingByVersion ??= []).GetValue(sight, _ => []);
        if (byRun.TryGetValue(run, out var merged)) return merged;
        byRun.Add(run, merged = new());
        foreach (var (from, to, _) in _overlappingByRun[run].Where(range => sight.Has(range.Entry))) merged.Add(from, to);
        return merged;
    }

    private void AddRange(int from, int to, int entry)
    {
        var firsts = _firstDelete.AsSpan(from, to - from);
        if (!firsts.ContainsAnyExcept(0))
        {
            firsts.Fill(entry);
            return;
        }
        int run = tree.RunOf(from);
        if (!_overlappingByRun.TryGetValue(run, out var ranges)) _overlappingByRun.Add(run, ranges = []);
        ranges.Add((from, to, entry));
        foreach (var (start, end) in _allOverlapping.Add(from, to)) _firstDelete.AsSpan(start..end).Replace(0, entry);
    }
}
