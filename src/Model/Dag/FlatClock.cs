namespace Hhs.Model;

/// <summary>A mutable vector clock with one count for each chain of a log. It unites the histories of many concurrent entries.</summary>
/// <remarks>Uniting immutable <see cref="HistoryClock"/>s allocates new nodes for each entry. This class allocates once, but visits all chains.</remarks>
internal sealed class FlatClock(DagLog log)
{
    private readonly int[] _counts = new int[log.Chains.Count];
    private HistoryClock? _lastAdded;

    /// <summary>Returns true if this class is the faster way to unite the histories of the entries.</summary>
    public static bool Suits(DagLog log, ReadOnlySpan<int> entries)
    {
        if (entries.Length < EntriesMin || log.Chains.Count > Math.Min(entries.Length, EntriesCounted) * ChainsPerEntryMax) return false;
        foreach (int entry in entries)
        {
            if (log.Clocks.LazyOf(entry) is not null) return false;
        }
        return true;
    }

    public bool Includes(int entry) => _counts[log.ChainOf(entry)] > log.PositionInChain(entry);

    /// <summary>Adds an entry and its ancestors.</summary>
    public void Add(int entry)
    {
        if (Includes(entry)) return;
        var clock = log.Clocks[entry];
        if (clock != _lastAdded) clock.Raise(_counts);
        _lastAdded = clock;
        _counts[log.ChainOf(entry)] = log.PositionInChain(entry) + 1;
    }

    public HistoryClock ToClock() => HistoryClock.Of(_counts);

    private const int EntriesMin = 8, EntriesCounted = 32, ChainsPerEntryMax = 32;
}
