using System.Runtime.CompilerServices;

namespace Hhs.Model.Types.Sequence;

/// <summary>Index from the elements of a list or text to the entries that delete them.</summary>
/// <remarks>
/// Undo and restore ask whether single elements are deleted at a past version. Without this index, they would need a
/// view of that version, which costs a pass over all places. <see cref="RunState"/> fills the index on first use.
/// </remarks>
internal sealed class DeleteIndex(FugueTree tree)
{
    private int[] _firstDelete = [];   // For each element, the first entry that deleted it. 0 means none, because entry 0 is the create entry.
    // For each run, the deleted ranges that overlap an earlier delete.
    private readonly Dictionary<int, List<(int From, int To, int Entry)>> _overlappingByRun = [];
    private readonly RangeSet _allOverlapping = new();
    // For each version and run, the ranges of _deletedAgain that the version contains. The cache lives as long as the Sight.
    private ConditionalWeakTable<PatchVersion, Dictionary<int, RangeSet>>? _overlappingByVersion;

    /// <summary>The number of delete entries that have been added.</summary>
    public int Count { get; private set; }

    /// <summary>Adds the next delete entry, in the order of the log.</summary>
    /// <param name="entry">The entry's index in the log.</param>
    /// <param name="ranges">The first place and the exclusive end of each deleted range, in pairs.</param>
    public void Add(int entry, ReadOnlySpan<int> ranges)
    {
        if (tree.Count > _firstDelete.Length) Array.Resize(ref _firstDelete, tree.Count + (tree.Count / 4));
        for (int i = 0; i < ranges.Length; i += 2) AddRange(ranges[i], ranges[i + 1], entry);
        Count++;
    }

    /// <summary>Returns the first entry in the local log that deletes the element, or 0 if no entry does.</summary>
    public int FirstDeleteOf(int element) => element < _firstDelete.Length ? _firstDelete[element] : 0;

    /// <summary>Returns true if the version contains a delete of the element that is not ignored.</summary>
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
