namespace Hhs.Model;

/// <summary>
/// A set of integers that is stored as ranges. Overlapping or adjacent ranges are merged, so the cost of adding a range does not depend on its length.
/// </summary>
internal sealed class RangeSet
{
    // Compares two ranges as equal if they overlap. A lookup in the sorted set then finds a stored range that overlaps the given range.
    // The order stays consistent, because stored ranges never overlap each other.
    private static readonly Comparer<(int From, int To)> OverlapComparer =
        Comparer<(int From, int To)>.Create((x, y) => x.To <= y.From ? -1 : y.To <= x.From ? 1 : 0);

    private readonly SortedSet<(int From, int To)> _ranges = new(OverlapComparer);

    public bool Contains(int place) => _ranges.Contains((place, place + 1));

    /// <summary>
    /// Adds the integers from <paramref name="from"/> up to, but excluding, <paramref name="to"/>.
    /// Returns the ranges that were not yet in the set, in ascending order.
    /// </summary>
    public List<(int From, int To)> Add(int from, int to)
    {
        List<(int From, int To)> touching = [], added = [];
        while (_ranges.TryGetValue((from - 1, to + 1), out var range))
        {
            _ranges.Remove(range);
            touching.Add(range);
        }
        touching.Sort(OverlapComparer);
        int next = from;
        foreach (var range in touching)
        {
            if (next < range.From) added.Add((next, range.From));
            next = range.To;
        }
        if (next < to) added.Add((next, to));
        _ranges.Add((touching.Count == 0 ? from : Math.Min(from, touching[0].From), Math.Max(next, to)));
        return added;
    }
}
