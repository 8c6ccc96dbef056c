using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Journal;

/// <summary>Cached state of one object's index stream up to some event: the head, and the location of each entry.</summary>
/// <remarks>Only the journal's single writer adds entries. Other threads read under a lock on this instance.</remarks>
internal sealed class StreamState(ContentHash id, long last, Head head)
{
    internal ContentHash Id => id;

    /// <summary>The sequence number of the last event that this state includes.</summary>
    internal long LastSequence { get; private set; } = last;

    internal Head Head { get; private set; } = head;

    /// <summary>For each entry's hash, the arrival number and the sequence number of the event with its payload.</summary>
    internal Dictionary<ContentHash, (long Number, long Payload)> Locations { get; } = [];

    /// <summary>All entries without a successor. Unlike the frontier in the head, this set has no size limit.</summary>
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
            // Keep the cached instance, because a writer may be using it.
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

    // Evicts down to half the limit, so that the states need not be sorted again soon.
    private void Trim()
    {
        foreach (var state in _states.Values.OrderBy(s => s.LastUsed).ToArray())
        {
            if (_totalWeight <= WeightMax / 2) break;
            Remove(state.Id);
        }
    }

    // Each cached entry takes about 100 bytes.
    private const long WeightMax = 1 << 20;
}
