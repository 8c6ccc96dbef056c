using System.Runtime.CompilerServices;

namespace Hhs.Model.Dag;

/// <summary>
/// The vector clock of each entry in a log. Most entries share the previous entry's clock, so the clocks are kept in a list and each entry
/// stores only an index into it.
/// </summary>
internal sealed class EntryClocks
{
    private readonly List<HistoryClock> _distinct = [];
    private RunLengthList _indexOfEntry;

    public HistoryClock this[int entry] => _distinct[_indexOfEntry[entry]];

    /// <summary>Adds a new clock for the next entry.</summary>
    public void Add(HistoryClock clock)
    {
        _indexOfEntry.Add(_distinct.Count);
        _distinct.Add(clock);
    }

    /// <summary>Makes the next entry share the clock of the given earlier entry.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AddShared(int entry) => _indexOfEntry.Add(_indexOfEntry[entry]);

    /// <summary>Makes the next <paramref name="count"/> entries share the clock of the given earlier entry.</summary>
    public void AddShared(int entry, int count) => _indexOfEntry.AddRun(_indexOfEntry[entry], 0, count);
}
