namespace Hhs.Model.Types.Sealed;

/// <summary>Entries that wait for events, indexed by event. So an event costs nothing for the entries that wait for other events.</summary>
/// <param name="ready">Receives each entry when all its events have happened.</param>
/// <typeparam name="TEvent">Names an event, such as the arrival of a key.</typeparam>
internal sealed class WaitList<TEvent>(ISet<int> ready) where TEvent : notnull
{
    private readonly Dictionary<TEvent, List<int>> _entriesByEvent = [];
    private readonly Dictionary<int, int> _eventCounts = [];

    /// <summary>The events for which an entry waits.</summary>
    public IReadOnlyCollection<TEvent> Events => _entriesByEvent.Keys;

    public void Add(int entry, TEvent awaited)
    {
        if (!_entriesByEvent.TryGetValue(awaited, out var entries)) _entriesByEvent.Add(awaited, entries = new(1));
        entries.Add(entry);
        _eventCounts[entry] = _eventCounts.GetValueOrDefault(entry) + 1;
    }

    /// <summary>Records that an event has happened.</summary>
    public void Signal(TEvent happened)
    {
        if (!_entriesByEvent.Remove(happened, out var entries)) return;
        foreach (int entry in entries)
        {
            if (--_eventCounts[entry] > 0) continue;
            _eventCounts.Remove(entry);
            ready.Add(entry);
        }
    }
}
