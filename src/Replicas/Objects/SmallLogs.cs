using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Protocols.Session;
using Hhs.Protocols.Wire;

namespace Hhs.Actors.Objects;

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

    private EncodedLog? Find(ContentHash id)
    {
        try
        {
            long storedBytes = journal.BytesOf(id);
            if (storedBytes is 0 or > StoredBytesMax) return null;
            var log = FindCached(id, storedBytes) ?? Encode(id);
            if (log is not null) Cache(id, new(storedBytes, log));
            return log;
        }
        catch (Exception failure) when (failure is JournalException or InvalidDataException)
        {
            // The device then asks the object itself, which meets the same error and reports it.
            return null;
        }
    }

    private EncodedLog? Encode(ContentHash id)
    {
        var (entries, heads, keys) = (new List<EntryText>(), new HashSet<ContentHash>(), new TagCode.KeyPool());
        // The object can grow after its size was read.
        int bytes = 0;
        foreach (var (header, tags) in journal.ReadIndex(id).Take(EntriesMax).ToList())
        {
            if (!journal.TryReadPayload(id, header.Hash, entries.Count, out var json)) return null;
            bytes += json.Length;
            if (bytes > StoredBytesMax) return null;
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
    private const int BatchBytesMax = 128 << 10;
    private const int CacheBytesMax = 8 << 20, CacheItemBytes = 256;
}
