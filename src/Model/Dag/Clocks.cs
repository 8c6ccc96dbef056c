namespace Hhs.Model.Dag;

/// <summary>The vector clock of each entry in a log. Most entries share the previous entry's clock, so each entry stores only an index.</summary>
internal sealed class Clocks
{
    private readonly List<HistoryClock> _distinct = [];
    private RunList _of;

    public HistoryClock this[int entry] => _distinct[_of[entry]];

    /// <summary>Adds a new clock for the next entry.</summary>
    public void Add(HistoryClock clock)
    {
        _of.Add(_distinct.Count);
        _distinct.Add(clock);
    }

    /// <summary>Makes the next entry share the clock of the given earlier entry.</summary>
    public void AddThatOf(int entry) => _of.Add(_of[entry]);

    /// <summary>Makes the next <paramref name="count"/> entries share the clock of the given earlier entry.</summary>
    public void AddThatOf(int entry, int count) => _of.AddRun(_of[entry], 0, count);
}
