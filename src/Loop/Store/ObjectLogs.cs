using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The entries of all objects in a <see cref="FileJournal"/>. This class changes only the memory, and the journal makes that durable.</summary>
/// <remarks>A call that meets a damaged block removes the block's entries and their descendants, and goes on with the rest.</remarks>
/// <param name="reader">Reads the blocks.</param>
/// <param name="onLost">Called with an object's id and its lost entries, after damage was found.</param>
internal sealed class ObjectLogs(BlockReader reader, Action<ContentHash, List<ContentHash>> onLost)
{
    private readonly OrderedDictionary<ContentHash, ObjectLog> _logs = [];
    private ObjectLog? _visited;   // The last used log that is not open. Of those logs, only this one keeps blocks in memory.

    /// <summary>The logs, in the order of their numbers.</summary>
    public IReadOnlyList<ObjectLog> All => _logs.Values;

    /// <summary>The highest number that an object has ever had.</summary>
    public long LastNumber { get; set; }

    public ObjectLog? Find(ContentHash id) => _logs.GetValueOrDefault(id);

    /// <summary>Adds an empty log.</summary>
    public ObjectLog Create(ContentHash id, long number) => _logs[id] = new(id, number, reader);

    public void Drop(ContentHash id)
    {
        if (_logs.Remove(id, out var log)) log.Unload();
    }

    public long BytesOf(ContentHash id) => Find(id)?.Bytes ?? 0;

    public bool Contains(ContentHash id, ContentHash entry) => Use(id, log => log.Find(entry) >= 0);

    /// <summary>Runs a function on an object's log, and again after removing any damage that it meets. Returns the default for an unknown object.</summary>
    public T? Use<T>(ContentHash id, Func<ObjectLog, T> use)
    {
        if (Visit(id) is not { } log) return default;
        while (true)
        {
            try
            {
                return use(log);
            }
            catch (InvalidDataException)
            {
                onLost(id, log.RemoveDamaged());
            }
        }
    }

    /// <inheritdoc cref="IPersistentJournal.TryReadPayload(ContentHash, ContentHash, long, out ReadOnlyMemory{byte})"/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        if (Visit(objectId) is not { } log) return false;
        try
        {
            if (number < 0 || number >= log.Count || log.HashAt((int)number) != entry) number = log.Find(entry);
            if (number >= 0) payload = log.PayloadAt((int)number);
            return number >= 0;
        }
        catch (InvalidDataException damage)
        {
            onLost(objectId, log.RemoveDamaged());
            throw new JournalException(JournalFault.DamagedRecord, $"{damage.Message}: its entries will be fetched again from a peer");
        }
    }

    /// <summary>Returns the entries of some batches that are not stored yet, by object.</summary>
    /// <exception cref="JournalException">A predecessor is missing.</exception>
    public List<NewEntries> Prepare(IReadOnlyList<ObjectBatch> batches)
    {
        if (batches is [var only]) return [Prepare(only.ObjectId, only.Entries)];
        return [.. batches.GroupBy(batch => batch.ObjectId).Select(group => Prepare(group.Key, group.SelectMany(batch => batch.Entries)))];
    }

    /// <summary>Adds the result of the last <see cref="Prepare(IReadOnlyList{ObjectBatch})"/>.</summary>
    public void Add(List<NewEntries> prepared)
    {
        foreach (var (id, entries) in prepared)
        {
            if (entries.Count == 0) continue;
            var log = Find(id) ?? Create(id, ++LastNumber);
            log.IsOpen = true;   // Only a loaded object gets new entries.
            log.Add(entries);
        }
    }

    public void Append(ObjectBatch batch) => Add(Prepare([batch]));

    /// <summary>Returns an action that takes back the next <see cref="Add"/> of these entries.</summary>
    public Action Snapshot(List<NewEntries> prepared)
    {
        var steps = prepared.ConvertAll(each => Find(each.ObjectId)?.Snapshot() ?? (() => Drop(each.ObjectId)));
        return () => steps.ForEach(undo => undo());
    }

    /// <summary>Throws if a new entry of a replacement would lack a predecessor.</summary>
    public void Validate(LogReplacement replacement)
    {
        if (replacement.Added.Count == 0) return;
        var id = replacement.ObjectId;
        var missing = Find(id) is null ? FindMissing(new(id, 0, reader)) : Use(id, FindMissing);
        if (missing is not null) throw missing;

        JournalException? FindMissing(ObjectLog log)
        {
            var (isRemoved, added) = (log.WithDescendants(replacement.Removed), new HashSet<ContentHash>());
            foreach (var entry in replacement.Added)
            {
                foreach (var prev in entry.Header.PrevEntryHashes.Where(prev => !added.Contains(prev)))
                    if (log.Find(prev) is var number && (number < 0 || isRemoved[number])) return JournalException.MissingPredecessor(id, entry.Entry, prev);
                added.Add(entry.Entry);
            }
            return null;
        }
    }

    /// <summary>Removes entries and their descendants. Returns the number of bytes by which the log has shrunk.</summary>
    public long Remove(ContentHash id, IReadOnlySet<ContentHash> entries) => entries.Count == 0 ? 0 : Use(id, log =>
    {
        long before = log.Bytes;
        log.Remove(log.WithDescendants(entries));
        return before - log.Bytes;
    });

    /// <summary>Packs the tails of some logs.</summary>
    public void Pack(Func<ContentHash, bool> isIncluded, PackingOptions options)
    {
        foreach (var log in All.Where(log => isIncluded(log.Id))) log.Pack(options);
    }

    private NewEntries Prepare(ContentHash id, IEnumerable<JournalEntry> entries) =>
        new(id, Use(id, log => log.Prepare(entries)) ?? new ObjectLog(id, 0, reader).Prepare(entries));

    private ObjectLog? Visit(ContentHash id)
    {
        if (!_logs.TryGetValue(id, out var log) || log.IsOpen || log == _visited) return log;
        if (_visited is { IsOpen: false }) _visited.Unload();
        return _visited = log;
    }
}

/// <summary>The entries of a commit that are new to an object.</summary>
internal sealed record NewEntries(ContentHash ObjectId, List<LogEntry> Entries);
