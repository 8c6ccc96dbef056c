using System.Diagnostics;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Provides the payloads of one object's entries. A payload is read from the writes that are not stored yet, from a bounded LRU cache, or from the journal.
/// </summary>
/// <remarks>Thread-safe, because the object and its gossip channel use it concurrently.</remarks>
internal sealed class PayloadStore(ContentHash objectId, IJournal journal, int cachedBytesMax) : IScannablePayloadSource
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ContentHash, ReadOnlyMemory<byte>> _pending = [];
    private readonly Dictionary<ContentHash, LinkedListNode<(ContentHash Entry, ReadOnlyMemory<byte> Json)>> _cached = [];
    private readonly LinkedList<(ContentHash Entry, ReadOnlyMemory<byte> Json)> _lru = [];
    private int _cachedBytes;
    private int _lastBlock;   // The block of the last payload that was read from a database server.
    private PayloadBlock? _scanned;   // The block that a scan has reached.

    /// <summary>The journal that holds the stored payloads.</summary>
    public IJournal Journal => journal;

    /// <summary>The object's log, or null until it is loaded. An entry's index in the log helps the journal to find its payload.</summary>
    public DagLog? Log { get; set; }

    /// <inheritdoc cref="StoredLog.FindUnpacked"/>
    public Func<int, PayloadBlock?>? FindUnpacked { get; set; }

    /// <summary>
    /// Returns the record to store in the journal for a validated entry.
    /// Also keeps the entry's payload in memory, so that it can be read before it is stored.
    /// </summary>
    public JournalEntry Record(Entry entry, IReadOnlyList<Tag> tags)
    {
        var json = entry.CanonicalText is { } received ? received : AttachmentPayloads.TextOf(entry.Payload);
        Hold(entry.Hash, json);
        return new(entry.Header, json, TagCode.Encode(tags));
    }

    /// <summary>Keeps a payload in memory until <see cref="MarkStored"/> is called for it.</summary>
    public void Hold(ContentHash entry, ReadOnlyMemory<byte> json)
    {
        lock (_lock) _pending[entry] = json;
    }

    /// <summary>Releases a held payload, because the journal has stored it.</summary>
    /// <param name="entry">The entry's hash.</param>
    /// <param name="shouldCache">True to cache the payload. Pass false for a large batch, whose payloads would only evict each other.</param>
    public void MarkStored(ContentHash entry, bool shouldCache = true)
    {
        lock (_lock)
        {
            if (_pending.Remove(entry, out var json) && shouldCache) Cache(entry, json);
        }
    }

    /// <summary>Reads the JSON payload of an entry in the object's log, and caches it. Returns false if the entry is unknown.</summary>
    public bool TryRead(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        if (TryReadFromMemory(entry, out json)) return true;
        if (!TryReadStored(entry, out json)) return false;
        Cache(entry, json);
        return true;
    }

    /// <summary>Reads a payload without caching it. Use it for a sequential scan, which will not need the payload again soon.</summary>
    /// <param name="entry">The entry's hash.</param>
    /// <param name="number">The entry's index in the log.</param>
    /// <param name="json">The payload.</param>
    public bool TryReadUncached(ContentHash entry, int number, out ReadOnlyMemory<byte> json) =>
        TryReadFromMemory(entry, out json) || TryReadStored(entry, number, out json);

    private bool TryReadFromMemory(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        lock (_lock)
        {
            if (_pending.TryGetValue(entry, out json)) return true;
            if (!_cached.TryGetValue(entry, out var node)) return false;
            _lru.Remove(node);
            _lru.AddLast(node);
            json = node.Value.Json;
            return true;
        }
    }

    private bool TryReadStored(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        if (Log is { } log && log.TryIndex(entry, out int number)) return TryReadStored(entry, number, out json);
        return journal.TryReadPayload(objectId, entry, out json);
    }

    private bool TryReadStored(ContentHash entry, int number, out ReadOnlyMemory<byte> json) =>
        TryReadAhead(entry, number, out json) || journal.TryReadPayload(objectId, entry, number, out json);

    // A database server costs a round trip for each read. So reads that move through the log, or begin at its start, fetch whole blocks.
    private bool TryReadAhead(ContentHash entry, int number, out ReadOnlyMemory<byte> json)
    {
        json = default;
        if (journal.Batches is not { } server) return false;
        int block = number / IBatchJournal.BlockEntries;
        if (Math.Abs(block - Interlocked.Exchange(ref _lastBlock, block)) > 1) return false;
        foreach (var (hash, payload) in server.ReadPayloadsAround(objectId, entry, payloadBytesMax: cachedBytesMax / IBatchJournal.BlockEntries / 8))
        {
            Cache(hash, payload);
            if (hash == entry) json = payload;
        }
        return !json.IsEmpty;
    }

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) => LiteralReader.TryRead(TextOf(entry).Span, out var literal, out var why)
        ? (Literal.Map)literal : throw new UnreachableException($"entry {entry.Short} of object {objectId.Short}: {why}");

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> TextOf(ContentHash entry) => TryRead(entry, out var json) ? json : throw NotInJournal(entry);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> ScanTextOf(ContentHash entry, int number)
    {
        if (_scanned is { } block && block.TryRead(entry, number, out var json)) return json;
        if (!TryReadUncached(entry, number, out json)) throw NotInJournal(entry);
        _scanned = FindUnpacked?.Invoke(number);
        return json;
    }

    private UnreachableException NotInJournal(ContentHash entry) =>
        new($"entry {entry.Short} of object {objectId.Short} is in the index and not in the journal");

    private void Cache(ContentHash entry, ReadOnlyMemory<byte> json)
    {
        // Do not cache the pieces of an attachment, because each is read only once. Every open attachment has its own cache, and would fill it for nothing.
        if (AttachmentPayloads.IsAttachmentJson(json)) return;
        lock (_lock)
        {
            if (_cached.ContainsKey(entry)) return;
            _cached.Add(entry, _lru.AddLast((entry, json)));
            _cachedBytes += json.Length + CacheItemBytes;
            while (_cachedBytes > cachedBytesMax && _lru.First is { } oldest)
            {
                _lru.RemoveFirst();
                _cached.Remove(oldest.Value.Entry);
                _cachedBytes -= oldest.Value.Json.Length + CacheItemBytes;
            }
        }
    }

    private const int CacheItemBytes = 160;   // The memory that a cache item needs in addition to its payload.
}
