using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Cache of deferred entries. An entry is deferred if its validation needs missing entries of another object, such as its permissions.</summary>
/// <remarks>
/// <para>The cache has its own size limit. When it is full, it evicts the entries of the peer that uses the most space.
/// Eviction only delays an entry, because peers keep announcing it.</para>
/// <para>For evicted entries and for successors of deferred entries, only the hash is kept. This prevents requesting them again too early.</para>
/// </remarks>
internal sealed class DeferredEntries(SyncSettings settings, WaitingEntriesBudget nodeBudget)
{
    private readonly Dictionary<ContentHash, DeferredEntry> _entries = [];
    private readonly Dictionary<PeerId, int> _bytesByPeer = [];   // The bytes cached for each peer that has supplied an entry.
    // The entries that cannot be validated yet and are remembered only by hash.
    // Each maps to the entry that it waits for, or to itself if it was evicted from the cache.
    private readonly Dictionary<ContentHash, ContentHash> _blockedHashes = [];
    private readonly Queue<ContentHash> _order = [];
    private bool _mayBeUnblocked;   // True if some entries in _blockedHashes may no longer have to wait.

    /// <summary>The number of cached entries, plus the number of waiting entries that are remembered only by hash.</summary>
    public int Count => _entries.Count + _blockedHashes.Count;

    public IReadOnlyCollection<DeferredEntry> Entries => _entries.Values;

    public bool Contains(ContentHash hash) => _entries.ContainsKey(hash) || _blockedHashes.ContainsKey(hash);

    /// <summary>
    /// Returns the deferred entry that blocks the validation of the given entry, or null if there is none.
    /// An entry that is itself deferred (waiting for another object) is its own blocker.
    /// </summary>
    public ContentHash? BlockerOf(ContentHash hash)
    {
        if (_entries.ContainsKey(hash)) return hash;
        return _blockedHashes.TryGetValue(hash, out var blocker) ? blocker : null;
    }

    /// <summary>Caches an entry that must wait for another object. If no space can be freed for the entry, only its hash is remembered.</summary>
    public void Add(Entry entry, PeerId from, int bytes, TimeSpan now)
    {
        while (!TryReserve(bytes))
        {
            var (largestPeer, largestBytes) = _bytesByPeer.Count == 0 ? default : _bytesByPeer.MaxBy(b => b.Value);
            if (largestBytes <= _bytesByPeer.GetValueOrDefault(from) + bytes)
            {
                RememberBlocked(entry.Hash, entry.Hash);
                return;
            }
            Evict(other => other.From == largestPeer);
        }
        _bytesByPeer[from] = _bytesByPeer.GetValueOrDefault(from) + bytes;
        _entries.Add(entry.Hash, new(entry, from, bytes) { ExpiresAt = now + Lifetime });
        _blockedHashes.Remove(entry.Hash);
    }

    /// <summary>
    /// Records that entry <paramref name="hash"/> must wait for entry <paramref name="blocker"/>.
    /// This keeps the waiting entry from being requested again too early.
    /// </summary>
    public void RememberBlocked(ContentHash hash, ContentHash blocker)
    {
        if (_entries.ContainsKey(hash) || !_blockedHashes.TryAdd(hash, blocker)) return;
        _order.Enqueue(hash);
        if (_order.Count > settings.DeferredEntriesMax) _blockedHashes.Remove(_order.Dequeue());
    }

    /// <summary>Removes an entry that has been found valid or invalid. Returns the peer that supplied the entry, or null if it was not cached.</summary>
    public PeerId? Remove(ContentHash hash)
    {
        _blockedHashes.Remove(hash);
        if (!_entries.Remove(hash, out var entry)) return null;
        _mayBeUnblocked = true;
        if ((_bytesByPeer[entry.From] -= entry.Bytes) == 0) _bytesByPeer.Remove(entry.From);
        nodeBudget.Free(entry.Bytes);
        return entry.From;
    }

    /// <summary>
    /// Records that another object has received new entries. Entries that were waiting for that object and were evicted may now be worth requesting again.
    /// </summary>
    public void OnOtherObjectGrew() => _mayBeUnblocked = true;

    /// <summary>
    /// Forgets the hashes of waiting entries whose blocking entry has left the cache. Those entries can then be requested again.
    /// Returns true if any hash was forgotten.
    /// </summary>
    public bool ForgetUnblocked()
    {
        if (!_mayBeUnblocked) return false;
        _mayBeUnblocked = false;
        int before = _blockedHashes.Count;
        foreach (var (hash, blocker) in _blockedHashes) { if (!_entries.ContainsKey(blocker)) _blockedHashes.Remove(hash); }
        return _blockedHashes.Count < before;
    }

    /// <summary>
    /// Makes the entries from a peer that has left expire within one minute.
    /// Nothing is lost if other peers have those entries, because they keep announcing them.
    /// </summary>
    public void OnPeerLeft(PeerId peer, TimeSpan now)
    {
        if (!_bytesByPeer.ContainsKey(peer)) return;
        foreach (var entry in _entries.Values)
            { if (entry.From == peer && entry.ExpiresAt > now + LifetimeAfterLeaving) entry.ExpiresAt = now + LifetimeAfterLeaving; }
    }

    /// <summary>Evicts the entries that have expired.</summary>
    public void EvictExpired(TimeSpan now) => Evict(entry => entry.ExpiresAt <= now);

    /// <summary>Evicts all entries and frees their share of the node's budget. Called when the object stops syncing.</summary>
    public void Clear() => Evict(_ => true);

    private void Evict(Func<DeferredEntry, bool> predicate)
    {
        bool mayBeUnblocked = _mayBeUnblocked;
        foreach (var entry in _entries.Values.Where(predicate).ToArray())
        {
            Remove(entry.Entry.Hash);
            RememberBlocked(entry.Entry.Hash, entry.Entry.Hash);
        }
        _mayBeUnblocked = mayBeUnblocked;
    }

    private bool TryReserve(int bytes) => _bytesByPeer.Values.Sum() + bytes <= settings.WaitingBytesMax && nodeBudget.TryReserve(bytes);

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan LifetimeAfterLeaving = TimeSpan.FromMinutes(1);
}

/// <summary>A cached entry that waits for another object, with the peer that supplied it and its size in bytes.</summary>
internal sealed record DeferredEntry(Entry Entry, PeerId From, int Bytes)
{
    /// <summary>The time at which the entry is evicted, so that only its hash remains.</summary>
    public TimeSpan ExpiresAt { get; set; }
}
