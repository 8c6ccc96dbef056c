using Hhs.Actors.Journal;

namespace Hhs.Cluster;

/// <summary>
/// Key-value table for everything in the store except the objects' logs: the settings, the list of objects and the list of damaged records.
/// </summary>
/// <remarks>
/// The table is stored as one event stream, to which all nodes append their changes.
/// If another node has appended first, the database refuses the write, and the writer refreshes its table and retries.
/// All rows are cached in memory, and a refresh reads only the new events.
/// When most events are obsolete, a node writes a snapshot of the whole table and deletes the earlier events.
/// A change event (<c>changes-1</c>) and a snapshot (<c>table-1</c>) have the same format: a random number that identifies the write, the
/// row count, the rows (key, has-value flag, value) and a checksum.
/// </remarks>
internal sealed class SharedTable(StreamClient streams, string stream, Func<long> newMark, string store)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, byte[]> _rows = new(StringComparer.Ordinal);
    private long _lastSequence, _eventsSinceSnapshot;

    /// <summary>A change of one row. A null value removes the row.</summary>
    internal readonly record struct Change(string Key, byte[]? Value);

    /// <summary>Reads and applies the events that other nodes have appended.</summary>
    internal void Refresh()
    {
        lock (_lock)
        {
            for (int attempt = 0; ; attempt++)
            {
                var (events, last) = streams.Read(stream, _lastSequence + 1);
                if (TryApply(events, last)) return;
                if (attempt == AttemptsMax) throw Damaged(_lastSequence + 1, "events are missing");
                // Another node has written a snapshot and deleted the events before it. Start again from the beginning.
                _lastSequence = 0;
                _rows.Clear();
            }
        }
    }

    private bool TryApply(List<SequencedEvent> events, long last)
    {
        int snapshotIndex = events.FindLastIndex(e => e.Manifest == SnapshotManifest);
        var rest = snapshotIndex > 0 ? events[snapshotIndex..] : events;
        if (rest.Count == 0) return last <= _lastSequence;
        if (snapshotIndex < 0 && rest[0].Sequence != _lastSequence + 1) return false;
        if (rest[^1].Sequence != rest[0].Sequence + rest.Count - 1) return false;
        foreach (var e in rest) Apply(e.Sequence, Read(e), e.Manifest == SnapshotManifest);
        return true;
    }

    private List<Change> Read(SequencedEvent e)
    {
        var from = new EventReader(e.Bytes);
        var changes = new List<Change>();
        from.Number();   // Skip the random number at the start of the event. It only lets a writer recognize its own event.
        for (long remaining = from.Number(); remaining > 0 && !from.Failed; remaining--)
        {
            string key = from.Text();
            bool hasValue = from.Number() != 0;
            byte[] value = from.Bytes().ToArray();
            changes.Add(new(key, hasValue ? value : null));
        }
        if (e.Manifest is not (ChangesManifest or SnapshotManifest)) throw Damaged(e.Sequence, "its format is unknown to this release");
        if (!from.ReadChecksumMatches(new(stream, e.Sequence, e.Manifest))) throw Damaged(e.Sequence, "it does not match its checksum");
        return changes;
    }

    private void Apply(long sequence, IEnumerable<Change> changes, bool isSnapshot)
    {
        if (isSnapshot) _rows.Clear();
        foreach (var (key, value) in changes)
        {
            if (value is null) _rows.Remove(key);
            else _rows[key] = value;
        }
        _lastSequence = sequence;
        _eventsSinceSnapshot = isSnapshot ? 0 : _eventsSinceSnapshot + 1;
    }

    private JournalException Damaged(long sequence, string reason) => new(
        JournalFault.Corrupt,
        $"The journal in {store}: event {sequence} of {stream}, which has the settings and the list of objects, cannot be used: {reason}. "
            + "Restore it from a backup of the database.");

    internal byte[]? Find(string key)
    {
        lock (_lock) return _rows.GetValueOrDefault(key);
    }

    /// <summary>Returns the cached rows whose keys start with a prefix, in ordinal order.</summary>
    internal KeyValuePair<string, byte[]>[] Rows(string prefix)
    {
        lock (_lock)
        {
            var fromPrefix = _rows.SkipWhile(r => string.CompareOrdinal(r.Key, prefix) < 0);
            return [.. fromPrefix.TakeWhile(r => r.Key.StartsWith(prefix, StringComparison.Ordinal))];
        }
    }

    /// <summary>The sequence number that the table's next event will get, unless another node has appended since the last refresh.</summary>
    internal long NextSequence
    {
        get { lock (_lock) return _lastSequence + 1; }
    }

    /// <summary>Builds an event with the changes, numbered to follow the last event that this node has read. The event is not written yet.</summary>
    internal StreamAppend Prepare(IReadOnlyList<Change> changes)
    {
        lock (_lock) return new(stream, _lastSequence + 1, [Write(_lastSequence + 1, ChangesManifest, changes)]);
    }

    /// <summary>
    /// Returns true if <paramref name="addition"/> would reuse a sequence number in this table's stream.
    /// The database normally refuses a used number, but cannot do so after compaction has deleted the event with that number.
    /// </summary>
    internal bool IsOutdated(StreamAppend addition) => addition.Stream == stream && streams.LastSequence(stream) >= addition.Sequence;

    /// <summary>Builds a snapshot event of the cached table. After the snapshot is stored, all earlier events can be deleted.</summary>
    internal StreamAppend PrepareSnapshot()
    {
        lock (_lock) return new(stream, _lastSequence + 1, [Write(_lastSequence + 1, SnapshotManifest, [.. _rows.Select(r => new Change(r.Key, r.Value))])]);
    }

    private StoredEvent Write(long sequence, string manifest, IReadOnlyList<Change> changes)
    {
        var to = new EventWriter().Put(newMark()).Put(changes.Count);
        foreach (var (key, value) in changes) to.Put(key).Put(value is null ? 0 : 1).Put(value ?? []);
        return new(manifest, to.PutChecksum(new(stream, sequence, manifest)).ToArray());
    }

    /// <summary>Applies a stored event to the cache, and compacts the stream if most of its events are obsolete.</summary>
    internal void OnStored(StreamAppend addition, IReadOnlyList<Change> changes)
    {
        lock (_lock)
        {
            // Apply the event only if it directly follows the cached state. In any other case, a refresh has already applied it or will apply it.
            if (_lastSequence == addition.Sequence - 1) Apply(addition.Sequence, changes, isSnapshot: false);
            if (_eventsSinceSnapshot < CompactionEventsMin || _eventsSinceSnapshot < 2 * _rows.Count) return;
            var snapshot = PrepareSnapshot();
            if (streams.Write([snapshot]) is not null) return;   // Compaction is optional, so a conflict or failure is ignored.
            (_lastSequence, _eventsSinceSnapshot) = (_lastSequence + 1, 0);
            streams.Delete(stream, _lastSequence - 1);
        }
    }

    private const string ChangesManifest = "changes-1", SnapshotManifest = "table-1";
    private const int AttemptsMax = 5, CompactionEventsMin = 200;
}
