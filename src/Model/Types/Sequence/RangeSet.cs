namespace Hhs.Model.Types.Sequence;

/// <summary>Interval set of places: ranges that overlap or touch are merged, so a repeated range costs the same whatever its length.</summary>
internal sealed class RangeSet
{
    // The ranges of the set are apart, so a search finds one that overlaps.
    private static readonly Comparer<(int From, int To)> Apart =
        Comparer<(int From, int To)>.Create((x, y) => x.To <= y.From ? -1 : y.To <= x.From ? 1 : 0);

    private readonly SortedSet<(int From, int To)> _ranges = new(Apart);

    public bool Contains(int place) => _ranges.Contains((place, place + 1));

    /// <summary>Adds the places from one up to, but without, another; answers the ranges of those that are new, ascending.</summary>
    public List<(int From, int To)> Add(int from, int to)
    {
        List<(int From, int To)> met = [], added = [];
        while (_ranges.TryGetValue((from - 1, to + 1), out var range))
        {
            _ranges.Remove(range);
            met.Add(range);
        }
        met.Sort(Apart);
        int next = from;
        foreach (var range in met)
        {
            if (next < range.From) added.Add((next, range.From));
            next = range.To;
        }
        if (next < to) added.Add((next, to));
        _ranges.Add((met.Count == 0 ? from : Math.Min(from, met[0].From), Math.Max(next, to)));
        return added;
    }
}
