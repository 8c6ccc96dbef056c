using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>Entries that wait for events, indexed by event. So an event costs nothing for the entries that wait for other events.</summary>
/// <param name="ready">Receives each entry when all its events have happened.</param>
/// <typeparam name="TEvent">Names an event, such as the arrival of a key.</typeparam>
internal sealed class WaitList<TEvent>(ISet<int> ready) where TEvent : unmanaged, IComparable<TEvent>
{
    private readonly Dictionary<TEvent, List<int>> _entriesByEvent = [];
    private readonly Dictionary<int, int> _eventCounts = [];
    // The waits of a snapshot, sorted by event. All entries after an unreadable one may wait for ever, so they are indexed only on demand.
    private TEvent[] _savedEvents = [];
    private int[] _savedEntries = [];
    private int _lastSavedEntry = -1;

    /// <summary>The events for which an entry waits.</summary>
    public IReadOnlyCollection<TEvent> Events
    {
        get
        {
            IndexSaved();
            return _entriesByEvent.Keys;
        }
    }

    public void Add(int entry, TEvent awaited)
    {
        if (entry <= _lastSavedEntry) IndexSaved();
        if (!_entriesByEvent.TryGetValue(awaited, out var entries)) _entriesByEvent.Add(awaited, entries = new(1));
        entries.Add(entry);
        _eventCounts[entry] = _eventCounts.GetValueOrDefault(entry) + 1;
    }

    /// <summary>Records that an event has happened.</summary>
    public void Signal(TEvent happened)
    {
        if (_savedEvents.Length > 0 && _savedEvents.AsSpan().BinarySearch(happened) >= 0) IndexSaved();
        if (!_entriesByEvent.Remove(happened, out var entries)) return;
        foreach (int entry in entries)
        {
            if (--_eventCounts[entry] > 0) continue;
            _eventCounts.Remove(entry);
            ready.Add(entry);
        }
    }

    public void Save(SnapshotWriter writer)
    {
        List<TEvent> events = [.. _savedEvents];
        List<int> entries = [.. _savedEntries];
        foreach (var (awaited, waiting) in _entriesByEvent)
        {
            entries.AddRange(waiting);
            while (events.Count < entries.Count) events.Add(awaited);
        }
        CollectionsMarshal.AsSpan(events).Sort(CollectionsMarshal.AsSpan(entries));
        writer.WriteBytes(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(events)));
        writer.WriteInts(CollectionsMarshal.AsSpan(entries));
        writer.WriteInt(entries.Count > 0 ? entries.Max() : -1);
    }

    public void Restore(SnapshotReader reader)
    {
        _savedEvents = MemoryMarshal.Cast<byte, TEvent>(reader.ReadBytes().Span).ToArray();
        _savedEntries = reader.ReadInts().ToArray();
        _lastSavedEntry = reader.ReadInt();
    }

    private void IndexSaved()
    {
        var (events, entries) = (_savedEvents, _savedEntries);
        (_savedEvents, _savedEntries, _lastSavedEntry) = ([], [], -1);
        for (int i = 0; i < events.Length; i++) Add(entries[i], events[i]);
    }
}
