using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>An in-memory store, for tests and for nodes that need no persistence.</summary>
internal sealed class MemoryJournal : IJournal, IReplacingJournal
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ContentHash, StoredObject> _objects = [];
    private readonly List<StoredObject> _inOrder = [];
    private readonly Dictionary<string, byte[]> _settings = new(StringComparer.Ordinal);
    private readonly List<string> _settingNames = [];   // Sorted, so that the names with a prefix are found without a scan.

    private long _lastNumber;

    private sealed class StoredObject(ContentHash id, long number)
    {
        internal long Number { get; } = number;
        internal ContentHash Id { get; } = id;
        internal List<JournalEntry> Entries { get; } = [];
        internal Dictionary<ContentHash, JournalEntry> ByHash { get; } = [];
        internal long Bytes { get; set; }
        internal HashSet<ContentHash> Tips { get; } = [];
    }

    /// <inheritdoc/>
    public JournalOpening Opening { get; } = new(0, null, []);

    /// <inheritdoc/>
    public IReadOnlyList<ObjectSummary> Objects
    {
        get
        {
            lock (_lock) return [.. _inOrder.Select(SummaryOf)];
        }
    }

    /// <inheritdoc/>
    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary)
    {
        lock (_lock) summary = _objects.TryGetValue(objectId, out var o) && o.Entries.Count > 0 ? SummaryOf(o) : null;
        return summary is not null;
    }

    private static ObjectSummary SummaryOf(StoredObject o) => new(o.Id, o.Entries.Count, FrontierCodec.Bounded(o.Tips));

    /// <inheritdoc/>
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number)
    {
        lock (_lock) return [.. _inOrder.Where(o => o.Number >= number).Select(o => new NumberedObject(o.Number, o.Id))];
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash objectId, ContentHash entry)
    {
        lock (_lock) return _objects.TryGetValue(objectId, out var o) && o.ByHash.ContainsKey(entry);
    }

    /// <inheritdoc/>
    public IReadOnlyList<QuarantinedRecord> Quarantine => [];

    /// <inheritdoc/>
    public void ForgetQuarantine()
    {
        // There is nothing to forget: this store never checks for damage, so it quarantines nothing.
    }

    /// <inheritdoc/>
    public void Append(IReadOnlyList<ObjectBatch> batches)
    {
        lock (_lock)
        {
            RefuseMissingPredecessors(batches);
            foreach (var batch in batches)
            {
                foreach (var entry in batch.Entries) Store(batch.ObjectId, entry);
            }
        }
    }

    /// <inheritdoc/>
    void IReplacingJournal.Replace(LogReplacement replacement)
    {
        var id = replacement.ObjectId;
        lock (_lock)
        {
            var removed = Validate(replacement);
            if (_objects.TryGetValue(id, out var stored)) Remove(stored, removed);
            foreach (var entry in replacement.Added) Store(id, entry);
            foreach (var dropped in replacement.Dropped) Drop(dropped);
            foreach (var (name, value) in replacement.Settings) SetSetting(name, value?.ToArray());
        }
    }

    /// <summary>Does nothing, because this store has no files.</summary>
    void IReplacingJournal.Scrub()
    {
    }

    /// <summary>Throws if a new entry would lack a predecessor. Returns the entries that the replacement removes, with their descendants.</summary>
    internal HashSet<ContentHash> Validate(LogReplacement replacement)
    {
        using var locked = _lock.EnterScope();
        var removed = replacement.Removed.ToHashSet();
        foreach (var entry in _objects.GetValueOrDefault(replacement.ObjectId)?.Entries ?? [])
        {
            if (removed.Overlaps(entry.Header.PrevEntryHashes)) removed.Add(entry.Entry);
        }
        RefuseMissingPredecessors([new(replacement.ObjectId, replacement.Added)], removed);
        return removed;
    }

    private static void Remove(StoredObject stored, HashSet<ContentHash> removed)
    {
        foreach (var hash in removed) if (stored.ByHash.Remove(hash, out var entry)) stored.Bytes -= SizeOf(entry);
        stored.Entries.RemoveAll(entry => removed.Contains(entry.Entry));
        stored.Tips.Clear();
        foreach (var entry in stored.Entries) MoveTips(stored, entry);
    }

    private static void MoveTips(StoredObject stored, JournalEntry appended)
    {
        stored.Tips.ExceptWith(appended.Header.PrevEntryHashes);
        stored.Tips.Add(appended.Entry);
    }

    private static long SizeOf(JournalEntry entry) => entry.Payload.Length + entry.Tags.Length + JournalEntry.OverheadBytes;

    // Check all batches before storing any entry, so that a failed call stores nothing.
    private void RefuseMissingPredecessors(IReadOnlyList<ObjectBatch> batches, HashSet<ContentHash>? removed = null)
    {
        var earlier = new HashSet<(ContentHash Object, ContentHash Entry)>();
        foreach (var batch in batches)
        {
            var o = _objects.GetValueOrDefault(batch.ObjectId);
            foreach (var entry in batch.Entries)
            {
                foreach (var prev in entry.Header.PrevEntryHashes)
                {
                    if (earlier.Contains((batch.ObjectId, prev)) || (o is not null && o.ByHash.ContainsKey(prev) && removed?.Contains(prev) != true)) continue;
                    throw JournalException.MissingPredecessor(batch.ObjectId, entry.Entry, prev);
                }
                earlier.Add((batch.ObjectId, entry.Entry));
            }
        }
    }

    private void Store(ContentHash objectId, JournalEntry entry)
    {
        if (!_objects.TryGetValue(objectId, out var o))
        {
            _objects.Add(objectId, o = new(objectId, ++_lastNumber));
            _inOrder.Add(o);
        }
        // Copy the buffers, as a store on disk would, because the caller may reuse them.
        var stored = entry with { Payload = entry.Payload.ToArray(), Tags = entry.Tags.ToArray() };
        if (!o.ByHash.TryAdd(entry.Entry, stored)) return;
        o.Entries.Add(stored);
        o.Bytes += SizeOf(stored);
        MoveTips(o, stored);
    }

    /// <inheritdoc/>
    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId)
    {
        lock (_lock)
        {
            return _objects.TryGetValue(objectId, out var o) ? [.. o.Entries.Select(e => new IndexedEntry(e.Header, e.Tags))] : [];
        }
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        lock (_lock)
        {
            payload = default;
            if (!_objects.TryGetValue(objectId, out var o) || !o.ByHash.TryGetValue(entry, out var stored)) return false;
            payload = stored.Payload;
            return true;
        }
    }

    /// <inheritdoc/>
    public long BytesOf(ContentHash objectId)
    {
        lock (_lock) return _objects.TryGetValue(objectId, out var o) ? o.Bytes : 0;
    }

    /// <inheritdoc/>
    public void Drop(ContentHash objectId)
    {
        lock (_lock) if (_objects.Remove(objectId, out var o)) _inOrder.Remove(o);
    }

    /// <inheritdoc/>
    public JournalVerification VerifyAll(IProgress<long>? progress = null)
    {
        lock (_lock)
        {
            long entries = _inOrder.Sum(o => (long)o.Entries.Count);
            progress?.Report(entries);
            return new(entries, _inOrder.Sum(o => o.Entries.Sum(e => (long)e.Payload.Length)), []);
        }
    }

    /// <inheritdoc/>
    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value)
    {
        lock (_lock)
        {
            bool found = _settings.TryGetValue(name, out var bytes);
            value = bytes;
            return found;
        }
    }

    /// <inheritdoc/>
    public void PutSetting(string name, ReadOnlyMemory<byte>? value)
    {
        lock (_lock) SetSetting(name, value?.ToArray());
    }

    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix)
    {
        lock (_lock)
        {
            var found = new List<KeyValuePair<string, ReadOnlyMemory<byte>>>();
            for (int i = IndexOfSetting(prefix); i < _settingNames.Count && _settingNames[i].StartsWith(prefix, StringComparison.Ordinal); i++)
                found.Add(new(_settingNames[i], _settings[_settingNames[i]]));
            return found;
        }
    }

    private void SetSetting(string name, byte[]? value)
    {
        if (value is null)
        {
            if (_settings.Remove(name)) _settingNames.RemoveAt(IndexOfSetting(name));
        }
        else if (_settings.TryAdd(name, value)) _settingNames.Insert(IndexOfSetting(name), name);
        else _settings[name] = value;
    }

    // Returns the index of a name, or else the index at which it belongs.
    private int IndexOfSetting(string name)
    {
        int index = _settingNames.BinarySearch(name, StringComparer.Ordinal);
        return index < 0 ? ~index : index;
    }

    /// <summary>Does nothing. The entries are freed when this instance is garbage-collected.</summary>
    public void Dispose()
    {
    }
}
