using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>The entries that one commit adds to one object. The object's cached state is updated only after the entries are stored.</summary>
internal sealed class ObjectCommit
{
    private readonly StreamState _state;
    private readonly string _indexStream, _payloadStream;
    private readonly long _lastSequence;
    private readonly Head _before;
    private readonly Dictionary<ContentHash, long> _numbers = [];
    private readonly List<(Header Header, IndexRecord Record)> _added = [];
    private readonly List<StoredEvent> _payloads = [];
    private readonly HashSet<ContentHash> _tips;
    private EventWriter _payloadGroup = new();
    private long _bytes, _payloadGroupBytes;
    private Head _after;

    internal ObjectCommit(StreamState state, string index, string payloads)
    {
        (_state, _indexStream, _payloadStream) = (state, index, payloads);
        // Copy these values under the lock, because another thread changes them when it takes ownership of the object. The commit is built from the copies.
        lock (state) (_lastSequence, _before, _tips) = (state.LastSequence, state.Head, [.. state.Tips]);
        _after = _before;
    }

    internal ContentHash Id => _state.Id;

    /// <summary>The object's summary (owner, entry count, size and frontier) before this commit.</summary>
    internal Head Before => _before;

    internal bool IsEmpty => _added.Count == 0;

    internal IEnumerable<ContentHash> Added => _numbers.Keys;

    /// <summary>Adds an entry, unless it is already stored or part of this commit.</summary>
    /// <exception cref="JournalException">A predecessor is missing.</exception>
    internal void Add(JournalEntry entry)
    {
        if (_numbers.ContainsKey(entry.Entry) || _state.Locations.ContainsKey(entry.Entry)) return;
        long number = _before.Next + _added.Count;
        var predecessors = entry.Header.PrevEntryHashes;
        long[] numbers = new long[predecessors.Count];
        for (int i = 0; i < numbers.Length; i++)
        {
            if (_numbers.TryGetValue(predecessors[i], out long own)) numbers[i] = own;
            else if (_state.Locations.TryGetValue(predecessors[i], out var known)) numbers[i] = known.Number;
            else throw JournalException.MissingPredecessor(_state.Id, entry.Entry, predecessors[i]);
        }
        byte[] buffer = new byte[numbers.Length * 5], hash = entry.Entry.ToBytes(),
        payloadHash = entry.Header.PayloadHash.ToBytes(), tags = entry.Tags.ToArray();
        byte[] prev = buffer[..RecordCodec.WritePrev(number, numbers, buffer)];
        PayloadEvents.Add(_payloadGroup, number, hash, entry.Payload.Span);
        long checksum = RecordCodec.Checksum(_state.Id, number, hash, payloadHash, prev, tags);
        long payloadEvent = _before.Payloads + _payloads.Count + 1;
        _added.Add((entry.Header, new(number, hash, payloadHash, prev, tags, checksum, payloadEvent)));
        if ((_payloadGroupBytes += entry.Payload.Length) >= PayloadEvents.GroupBytes) FlushPayloadGroup();
        _numbers.Add(entry.Entry, number);
        _tips.ExceptWith(predecessors);
        _tips.Add(entry.Entry);
        _bytes += entry.Payload.Length + tags.Length + prev.Length + JournalEntry.OverheadBytes;
    }

    private void FlushPayloadGroup()
    {
        if (_payloadGroupBytes == 0 && _payloadGroup.IsEmpty) return;
        _payloads.Add(new(PayloadEvents.Payloads, _payloadGroup.ToArray()));
        (_payloadGroup, _payloadGroupBytes) = (new(), 0);
    }

    /// <summary>
    /// Returns the events that store this commit: the entries' contents for the object's payload stream, and their headers for its index stream.
    /// </summary>
    internal IReadOnlyList<StreamAppend> Prepare(long mark)
    {
        FlushPayloadGroup();
        var head = _before;
        _after = head with
        {
            Entries = head.Entries + _added.Count, Next = head.Next + _added.Count, Bytes = head.Bytes + _bytes, Payloads = head.Payloads + _payloads.Count,
            Frontier = FrontierCodec.Bounded(_tips), Mark = mark,
        };
        var place = new EventAddress(_indexStream, _lastSequence + 1, IndexEvents.Entries);
        return
        [
            new(_payloadStream, head.Payloads + 1, [.. _payloads]),
            new(_indexStream, _lastSequence + 1, [IndexEvents.Write(_state.Id, place, _after, [.. _added.Select(a => a.Record)])]),
        ];
    }

    /// <summary>Applies the commit to the object's cached state after the events were stored, and returns that state.</summary>
    internal StreamState ApplyToState()
    {
        lock (_state)
        {
            // The cached state has changed since the commit was prepared, so do not apply the commit to it. The state will be reloaded from the database.
            if (_state.LastSequence != _lastSequence) return _state;
            foreach (var (header, record) in _added) _state.Add(header, record.Place, record.Payload);
            _state.Advance(_lastSequence + 1, _after);
            return _state;
        }
    }
}
