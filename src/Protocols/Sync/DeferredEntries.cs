using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Sync;

/// <summary>Entries that the object has put off until another object has grown, and the names of what stands on them.</summary>
/// <remarks>
/// A cache: whoever has an entry goes on announcing it, so what is let go only comes later. The room is apart from that of entries that can be
/// judged, and the peer that has filled most of it gives way. Of what is not kept the name stays, so that it is not asked for again in vain.
/// </remarks>
internal sealed class DeferredEntries(SyncSettings settings, WaitingRoom ofAll)
{
    private readonly Dictionary<ContentHash, WaitingEntry> _entries = [];
    private readonly Dictionary<PeerId, int> _brought = [];   // bytes of each peer that has brought any
    private readonly Dictionary<ContentHash, ContentHash> _names = [];   // of what is not kept, with the entry at the bottom that was put off
    private readonly Queue<ContentHash> _order = [];
    private bool _isOver;   // for some of the names

    /// <summary>Entries and names.</summary>
    public int Count => _entries.Count + _names.Count;

    public IReadOnlyCollection<WaitingEntry> Entries => _entries.Values;

    public bool Contains(ContentHash hash) => _entries.ContainsKey(hash) || _names.ContainsKey(hash);

    /// <summary>The entry that was put off, if this is it or stands on it; null if it waits for nothing.</summary>
    public ContentHash? LowestOf(ContentHash hash)
    {
        if (_entries.ContainsKey(hash)) return hash;
        return _names.TryGetValue(hash, out var lowest) ? lowest : null;
    }

    /// <summary>Keeps an entry that was put off, or its name.</summary>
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

    /// <summary>Remembers an entry by name; it stands on one that was put off.</summary>
    public void Remember(ContentHash name, ContentHash lowest)
    {
        if (_entries.ContainsKey(name) || !_names.TryAdd(name, lowest)) return;
        _order.Enqueue(name);
        if (_order.Count > settings.DeferredEntriesMax) _names.Remove(_order.Dequeue());
    }

    /// <summary>The object has decided. Answers who brought the entry, if it was here.</summary>
    public PeerId? Remove(ContentHash hash)
    {
        _names.Remove(hash);
        if (!_entries.Remove(hash, out var entry)) return null;
        _isOver = true;
        if ((_brought[entry.From] -= entry.Bytes) == 0) _brought.Remove(entry.From);
        ofAll.Free(entry.Bytes);
        return entry.From;
    }

    /// <summary>Another object has grown: what is known by name alone may be worth asking for.</summary>
    public void Grew() => _isOver = true;

    /// <summary>Forgets the names of what waits for nothing that is kept, so that it is asked for again; whether there was any.</summary>
    public bool ForgetNames()
    {
        if (!_isOver) return false;
        _isOver = false;
        int before = _names.Count;
        foreach (var (name, lowest) in _names) { if (!_entries.ContainsKey(lowest)) _names.Remove(name); }
        return _names.Count < before;
    }

    /// <summary>What a peer has brought is kept for a moment longer: others who have it announce it, too.</summary>
    public void Left(PeerId peer, TimeSpan now)
    {
        if (!_brought.ContainsKey(peer)) return;
        foreach (var entry in _entries.Values) { if (entry.From == peer && entry.Until > now + KeptAfter) entry.Until = now + KeptAfter; }
    }

    /// <summary>Lets go of what has waited for too long.</summary>
    public void TimePassed(TimeSpan now) => LetGo(entry => entry.Until <= now);

    /// <summary>The machine ends.</summary>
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

/// <summary>An entry that was put off.</summary>
internal sealed record WaitingEntry(Entry Entry, PeerId From, int Bytes)
{
    /// <summary>When only its name stays.</summary>
    public TimeSpan Until { get; set; }
}
