using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Sync;

/// <summary>Cache of deferred entries, which cannot be validated until another object has received more entries.</summary>
/// <remarks>
/// Evicting an entry only delays it, because the peers that have the entry keep announcing it. The cache has its own size limit, separate from that
/// of other pending entries. When the cache is full, it evicts the entries of the peer that uses the most space.
/// The hashes of evicted entries, and of the successors of deferred entries, are remembered so that they are not requested again too early.
/// </remarks>
internal sealed class DeferredEntries(SyncSettings settings, WaitingRoom ofAll)
{
    private readonly Dictionary<ContentHash, WaitingEntry> _entries = [];
    private readonly Dictionary<PeerId, int> _brought = [];   // The bytes cached for each peer that has supplied an entry.
    // Maps the hash of an entry that is not cached to the deferred entry that blocks it.
    private readonly Dictionary<ContentHash, ContentHash> _names = [];
    private readonly Queue<ContentHash> _order = [];
    private bool _isOver;   // True if some of the remembered hashes may no longer be blocked.

    /// <summary>The number of cached entries plus the number of remembered hashes.</summary>
    public int Count => _entries.Count + _names.Count;

    public IReadOnlyCollection<WaitingEntry> Entries => _entries.Values;

    public bool Contains(ContentHash hash) => _entries.ContainsKey(hash) || _names.ContainsKey(hash);

    /// <summary>Returns the deferred entry that blocks the given entry, which may be that entry itself. Returns null if the entry is not blocked.</summary>
    public ContentHash? LowestOf(ContentHash hash)
    {
        if (_entries.ContainsKey(hash)) return hash;
        return _names.TryGetValue(hash, out var lowest) ? lowest : null;
    }

    /// <summary>Caches a deferred entry. If no space can be freed for the entry, only its hash is remembered.</summary>
    public void Add(Entry entry, PeerId from, int bytes, TimeSpan now)
    {
        while (!TryTake(bytes))
        {
            var (most, held) = _brought.Count == 0 ? default : _brought.MaxBy(b => b.Value);
            if (held <= _brought.GetValueOrDefault(from) + bytes)
            {
                Remember(entry.Hash, entry.Hash);
                return;
            }
            LetGo(other => other.From == most);
        }
        _brought[from] = _brought.GetValueOrDefault(from) + bytes;
        _entries.Add(entry.Hash, new(entry, from, bytes) { Until = now + KeptFor });
        _names.Remove(entry.Hash);
    }

    /// <summary>Remembers the hash of a blocked entry, together with the deferred entry that blocks it.</summary>
    public void Remember(ContentHash name, ContentHash lowest)
    {
        if (_entries.ContainsKey(name) || !_names.TryAdd(name, lowest)) return;
        _order.Enqueue(name);
        if (_order.Count > settings.DeferredEntriesMax) _names.Remove(_order.Dequeue());
    }

    /// <summary>Removes an entry that the object has admitted or refused. Returns the peer that supplied the entry, or null if it was not cached.</summary>
    public PeerId? Remove(ContentHash hash)
    {
        _names.Remove(hash);
        if (!_entries.Remove(hash, out var entry)) return null;
        _isOver = true;
        if ((_brought[entry.From] -= entry.Bytes) == 0) _brought.Remove(entry.From);
        ofAll.Free(entry.Bytes);
        return entry.From;
    }

    /// <summary>Records that another object has grown, so entries that are remembered only by hash may be worth requesting again.</summary>
    public void Grew() => _isOver = true;

    /// <summary>
    /// Forgets the hashes whose blocking entry is no longer cached, so that they are requested again. Returns true if any hash was forgotten.
    /// </summary>
    public bool ForgetNames()
    {
        if (!_isOver) return false;
        _isOver = false;
        int before = _names.Count;
        foreach (var (name, lowest) in _names) { if (!_entries.ContainsKey(lowest)) _names.Remove(name); }
        return _names.Count < before;
    }

    /// <summary>
    /// Limits the remaining lifetime of the entries from a peer that has left to one minute. Other peers that have them still announce them.
    /// </summary>
    public void Left(PeerId peer, TimeSpan now)
    {
        if (!_brought.ContainsKey(peer)) return;
        foreach (var entry in _entries.Values) { if (entry.From == peer && entry.Until > now + KeptAfter) entry.Until = now + KeptAfter; }
    }

    /// <summary>Evicts the entries that have expired.</summary>
    public void TimePassed(TimeSpan now) => LetGo(entry => entry.Until <= now);

    /// <summary>Evicts all entries and frees their share of the node's budget. Called when the object stops syncing.</summary>
    public void Clear() => LetGo(_ => true);

    private void LetGo(Func<WaitingEntry, bool> which)
    {
        bool isOver = _isOver;
        foreach (var entry in _entries.Values.Where(which).ToArray())
        {
            Remove(entry.Entry.Hash);
            Remember(entry.Entry.Hash, entry.Entry.Hash);
        }
        _isOver = isOver;
    }

    private bool TryTake(int bytes) => _brought.Values.Sum() + bytes <= settings.WaitingBytesMax && ofAll.TryTake(bytes);

    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan KeptAfter = TimeSpan.FromMinutes(1);
}

/// <summary>A cached deferred entry, with the peer that supplied it and its size in bytes.</summary>
internal sealed record WaitingEntry(Entry Entry, PeerId From, int Bytes)
{
    /// <summary>The time at which the entry is evicted, so that only its hash remains.</summary>
    public TimeSpan Until { get; set; }
}
