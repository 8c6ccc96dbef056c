using Hhs.Actors.Journal;

namespace Hhs.Cluster.Journal;

/// <summary>Key-value table for the store's data other than logs: the settings, the list of objects and the quarantine.</summary>
/// <remarks>
/// The table is one stream to which all nodes append. The database refuses a write that is based on an outdated table, so the writer refreshes and retries.
/// All rows are cached in memory, and a refresh reads only the new events.
/// When most events are obsolete, a node writes a snapshot of the whole table and deletes the earlier events.
/// Both <c>changes-1</c> and <c>table-1</c> events hold a random mark, a count, the rows (key, has-value flag, value) and a checksum.
/// </remarks>
internal sealed class SharedTable(Streams streams, string stream, Func<long> newMark, string store)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, byte[]> _rows = new(StringComparer.Ordinal);
    private long _last, _sinceWhole;

    /// <summary>A change of one row. A null value removes the row.</summary>
    internal readonly record struct Change(string Key, byte[]? Value);

    /// <summary>Reads and applies the events that other nodes have appended.</summary>
    internal void Refresh()
    {
        lock (_lock)
        {
            for (int attempt = 0; ; attempt++)
            {
                var (events, last) = streams.Read(stream, _last + 1);
                if (TryTake(events, last)) return;
                if (attempt == AttemptsMax) throw Damaged(_last + 1, "events are missing");
                // Another node has written a snapshot and deleted the events before it. Start again from the beginning.
                _last = 0;
                _rows.Clear();
            }
        }
    }

    private bool TryTake(List<Numbered> events, long last)
    {
        int whole = events.FindLastIndex(e => e.Manifest == Whole);
        var rest = whole > 0 ? events[whole..] : events;
        if (rest.Count == 0) return last <= _last;
        if (whole < 0 && rest[0].Sequence != _last + 1) return false;
        if (rest[^1].Sequence != rest[0].Sequence + rest.Count - 1) return false;
        foreach (var e in rest) Apply(e.Sequence, Read(e), e.Manifest == Whole);
        return true;
    }

    private List<Change> Read(Numbered e)
    {
        var from = new EventReader(e.Bytes);
        var changes = new List<Change>();
        from.Number();   // Skip the random mark.
        for (long left = from.Number(); left > 0 && !from.Failed; left--)
        {
            string key = from.Text();
            bool hasValue = from.Number() != 0;
            byte[] value = from.Bytes().ToArray();
            changes.Add(new(key, hasValue ? value : null));
        }
        if (e.Manifest is not (Changes or Whole)) throw Damaged(e.Sequence, "its format is unknown to this release");
        if (!from.IsSealed(new(stream, e.Sequence, e.Manifest))) throw Damaged(e.Sequence, "it does not match its checksum");
        return changes;
    }

    private void Apply(long sequence, IEnumerable<Change> changes, bool isWhole)
    {
        if (isWhole) _rows.Clear();
        foreach (var (key, value) in changes)
        {
            if (value is null) _rows.Remove(key);
            else _rows[key] = value;
        }
        _last = sequence;
        _sinceWhole = isWhole ? 0 : _sinceWhole + 1;
    }

    private JournalException Damaged(long sequence, string what) => new(
        JournalFault.Corrupt,
        $"The journal in {store}: event {sequence} of {stream}, which has the settings and the list of objects, cannot be used: {what}. "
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

    /// <summary>The next sequence number, according to the cached state.</summary>
    internal long Next
    {
        get { lock (_lock) return _last + 1; }
    }

    /// <summary>Builds the event that applies changes to the cached version of the table. Nothing is written yet.</summary>
    internal Addition Prepare(IReadOnlyList<Change> changes)
    {
        lock (_lock) return new(stream, _last + 1, [Write(_last + 1, Changes, changes)]);
    }

    /// <summary>
    /// Returns true if an addition targets this table and its sequence number was already used.
    /// The database detects that only until the earlier event is deleted.
    /// </summary>
    internal bool IsOutdated(Addition addition) => addition.Stream == stream && streams.Last(stream) >= addition.Sequence;

    /// <summary>Builds a snapshot event of the cached table. After the snapshot is stored, all earlier events can be deleted.</summary>
    internal Addition PrepareWhole()
    {
        lock (_lock) return new(stream, _last + 1, [Write(_last + 1, Whole, [.. _rows.Select(r => new Change(r.Key, r.Value))])]);
    }

    private StoredEvent Write(long sequence, string manifest, IReadOnlyList<Change> changes)
    {
        var to = new EventWriter().Put(newMark()).Put(changes.Count);
        foreach (var (key, value) in changes) to.Put(key).Put(value is null ? 0 : 1).Put(value ?? []);
        return new(manifest, to.Seal(new(stream, sequence, manifest)).ToArray());
    }

    /// <summary>Applies a stored event to the cache, and compacts the stream if most of its events are obsolete.</summary>
    internal void Stored(Addition addition, IReadOnlyList<Change> changes)
    {
        lock (_lock)
        {
            // Otherwise a refresh has already applied the event, or will apply it.
            if (_last == addition.Sequence - 1) Apply(addition.Sequence, changes, isWhole: false);
            if (_sinceWhole < OutdatedMin || _sinceWhole < 2 * _rows.Count) return;
            var whole = PrepareWhole();
            if (streams.Write([whole]) is not null) return;   // Compaction is optional, so a conflict or failure is ignored.
            (_last, _sinceWhole) = (_last + 1, 0);
            streams.Delete(stream, _last - 1);
        }
    }

    private const string Changes = "changes-1", Whole = "table-1";
    private const int AttemptsMax = 5, OutdatedMin = 200;
}
