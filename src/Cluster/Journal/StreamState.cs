namespace Hhs.Cluster;

/// <summary>
/// Cached state of one object, as of some event in its index stream. It holds the object's summary (<c>Head</c>), and records where each entry is stored.
/// </summary>
/// <remarks>Only the one thread that writes to the store adds entries. Other threads read under a lock on this instance.</remarks>
internal sealed class StreamState(ContentHash id, long last, Head head)
{
    internal ContentHash Id => id;

    /// <summary>The sequence number of the last event that this state includes.</summary>
    internal long LastSequence { get; private set; } = last;

    internal Head Head { get; private set; } = head;

    /// <summary>
    /// Maps each entry's hash to two numbers: the entry's position in the order of storing, and the sequence number of the event that holds its payload.
    /// </summary>
    internal Dictionary<ContentHash, (long Number, long Payload)> Locations { get; } = [];

    /// <summary>
    /// The object's frontier: all entries without a successor.
    /// This set is always complete, whereas <c>Head.Frontier</c> is null if the frontier is too large.
    /// </summary>
    internal HashSet<ContentHash> Tips { get; } = [];

    internal long LastUsed { get; set; }

    internal long Weight { get; set; }

    internal void Add(Header header, long number, long payload)
    {
        Locations[header.Hash] = (number, payload);
        Tips.ExceptWith(header.PrevEntryHashes);
        Tips.Add(header.Hash);
    }

    internal void Advance(long lastEvent, Head newHead) => (LastSequence, Head) = (lastEvent, newHead);

    internal bool TryFind(ContentHash entry, out long number, out long payload)
    {
        lock (this)
        {
            bool found = Locations.TryGetValue(entry, out var place);
            (number, payload) = place;
            return found;
        }
    }
}

/// <summary>Least-recently-used cache of <see cref="StreamState"/>s, limited by their total number of entries.</summary>
internal sealed class StreamStateCache
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ContentHash, StreamState> _states = [];
    private long _clock, _totalWeight;

    internal StreamState? Find(ContentHash id)
    {
        lock (_lock)
        {
            if (_states.TryGetValue(id, out var state)) state.LastUsed = ++_clock;
            return state;
        }
    }

    /// <summary>Caches a state, unless another state that is at least as recent is already cached.</summary>
    internal void Store(StreamState state)
    {
        lock (_lock)
        {
            // If the cache already has a state that is at least as recent, keep that instance, because a writer may be using it.
            if (_states.TryGetValue(state.Id, out var cached) && cached != state && cached.LastSequence >= state.LastSequence) return;
            Remove(state.Id);
            _states[state.Id] = state;
            state.LastUsed = ++_clock;
            _totalWeight += state.Weight = 8 + state.Head.Entries;
            if (_totalWeight > WeightMax) Trim();
        }
    }

    internal void Evict(ContentHash id)
    {
        lock (_lock) Remove(id);
    }

    private void Remove(ContentHash id)
    {
        if (_states.Remove(id, out var cached)) _totalWeight -= cached.Weight;
    }

    // Evicts the least recently used states until the cache is half full. Evicting needs a sort of all states, so freeing this much keeps it rare.
    private void Trim()
    {
        foreach (var state in _states.Values.OrderBy(s => s.LastUsed).ToArray())
        {
            if (_totalWeight <= WeightMax / 2) break;
            Remove(state.Id);
        }
    }

    // The size limit of the cache, roughly as a number of log entries. Each cached entry takes about 100 bytes.
    private const long WeightMax = 1 << 20;
}
