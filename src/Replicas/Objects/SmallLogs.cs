using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Reads and encodes the whole logs of small objects for first downloads, without loading the objects.</summary>
/// <remarks>
/// Recent logs are cached, because many devices fetch the same shared collections. A cached log is used while its object's size is unchanged.
/// An outdated log would do no harm, because the object announces its own heads afterwards. Any thread may call this class.
/// </remarks>
internal sealed class SmallLogs(IJournal journal)
{
    private readonly Lock _lock = new();

    // When the recent logs fill half of the cache, they replace the older ones. So a log stays cached as long as devices keep asking for it.
    private Dictionary<ContentHash, CachedLog> _recent = [], _older = [];
    private int _recentBytes;

    /// <summary>Reads the logs of the first topics, until they fill a batch. A log is null if it is large or cannot be read.</summary>
    public List<(string Topic, EncodedLog? Log)> Read(IReadOnlyList<string> topics)
    {
        if (journal.Batches is { } server) return ReadTogether(server, [.. topics.Take(BatchTopicsMax)]);
        var (logs, bytes) = (new List<(string, EncodedLog?)>(), 0);
        foreach (string topic in topics)
        {
            var log = Find(ContentHash.Parse(topic));
            logs.Add((topic, log));
            bytes += log?.Message.Length ?? 0;
            if (bytes >= BatchBytesMax) break;
        }
        return logs;
    }

    // A database server is asked only twice: for the sizes, and for the logs that are not cached.
    private List<(string Topic, EncodedLog? Log)> ReadTogether(IBatchJournal server, string[] topics)
    {
        try
        {
            ContentHash[] ids = [.. topics.Select(topic => ContentHash.Parse(topic))];
            var sizes = server.GetSizes(ids).Where(size => size.Value is > 0 and <= StoredBytesMax).ToDictionary();
            int count = 0;
            for (long bytes = 0; count < ids.Length && bytes < StoredBytesMax; count++) bytes += sizes.GetValueOrDefault(ids[count]);
            var logs = ids[..count].Distinct().Where(sizes.ContainsKey).ToDictionary(id => id, id => FindCached(id, sizes[id]));
            var stored = server.ReadLogs([.. logs.Keys.Where(id => logs[id] is null)], StoredBytesMax);
            foreach (var (id, entries) in stored) logs[id] = Encode(id, entries);
            foreach (var (id, log) in logs.Where(one => one.Value is not null)) Cache(id, new(sizes[id], log!));
            return [.. topics[..count].Zip(ids, (topic, id) => (topic, logs.GetValueOrDefault(id)))];
        }
        catch (Exception failure) when (failure is JournalException or InvalidDataException)
        {
            return [.. topics.Select(topic => (topic, (EncodedLog?)null))];
        }
    }

    private EncodedLog? Find(ContentHash id)
    {
        try
        {
            long storedBytes = journal.BytesOf(id);
            if (storedBytes is 0 or > StoredBytesMax) return null;
            var log = FindCached(id, storedBytes) ?? Encode(id, ReadEntries(id));
            if (log is not null) Cache(id, new(storedBytes, log));
            return log;
        }
        catch (Exception failure) when (failure is JournalException or InvalidDataException)
        {
            // The device then asks the object itself, which meets the same error and reports it.
            return null;
        }
    }

    // Returns no entries if a payload is missing, or the object has grown too large since its size was read.
    private List<JournalEntry> ReadEntries(ContentHash id)
    {
        var (entries, bytes) = (new List<JournalEntry>(), 0);
        foreach (var (header, tags) in journal.ReadIndex(id).Take(EntriesMax).ToList())
        {
            if (!journal.TryReadPayload(id, header.Hash, entries.Count, out var json)) return [];
            bytes += json.Length;
            if (bytes > StoredBytesMax) return [];
            entries.Add(new(header, json, tags));
        }
        return entries;
    }

    private static EncodedLog? Encode(ContentHash id, List<JournalEntry> stored)
    {
        var (entries, heads, keys) = (new List<EntryText>(), new HashSet<ContentHash>(), new TagCode.KeyPool());
        foreach (var (header, json, tags) in stored)
        {
            entries.Add(new(header, json) { IsRespelled = ReplicaStorage.DecodeTags(id, header, tags, keys).Contains(Replica.RespelledTag) });
            heads.ExceptWith(header.PrevEntryHashes);
            heads.Add(header.Hash);
        }
        if (entries.Count is 0 or EntriesMax) return null;
        var frontier = Position.Of([.. heads]);
        return new(frontier, EntriesWriter.EncodeAnnouncement(frontier, entries));
    }

    private EncodedLog? FindCached(ContentHash id, long storedBytes)
    {
        lock (_lock)
        {
            var cached = _recent.GetValueOrDefault(id) ?? _older.GetValueOrDefault(id);
            return cached?.StoredBytes == storedBytes ? cached.Log : null;
        }
    }

    private void Cache(ContentHash id, CachedLog log)
    {
        lock (_lock)
        {
            _recentBytes += log.Cost - (_recent.GetValueOrDefault(id)?.Cost ?? 0);
            _recent[id] = log;
            if (_recentBytes > CacheBytesMax / 2) (_older, _recent, _recentBytes) = (_recent, [], 0);
        }
    }

    private sealed record CachedLog(long StoredBytes, EncodedLog Log)
    {
        public int Cost => Log.Message.Length + (Log.Heads.Count * ContentHash.SizeBytes) + CacheItemBytes;
    }

    /// <summary>The size of the largest object whose log is sent whole, as <see cref="IJournal.BytesOf"/> counts it.</summary>
    public const int StoredBytesMax = 256 << 10;
    private const int EntriesMax = StoredBytesMax / JournalEntry.OverheadBytes;
    private const int BatchBytesMax = 128 << 10, BatchTopicsMax = 256;
    private const int CacheBytesMax = 8 << 20, CacheItemBytes = 256;
}
