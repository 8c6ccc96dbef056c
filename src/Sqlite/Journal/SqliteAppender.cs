using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Appends batches of entries to a SQLite store in one flushed transaction. The caller holds the journal's write lock.</summary>
internal sealed class SqliteAppender(
    SqliteConnections connections,
    SqliteCatalog catalog,
    SqliteEntryLocator locator,
    SqliteCompactor compactor,
    SqliteRepair repair,
    SqliteOptions options)
{
    private volatile bool _wasLastCommitFast;

    private SqliteSession Writer => connections.Writer;

    /// <summary>Whether the last append succeeded within <see cref="FastCommit"/>. It can be read without the write lock.</summary>
    internal bool WasLastCommitFast => _wasLastCommitFast;

    /// <summary>Commits all batches or none. Entries that are already stored are skipped.</summary>
    /// <param name="batches">The new entries.</param>
    /// <param name="prepare">Runs first in the same transaction. It returns the object whose log it has shortened, or null.</param>
    internal void Append(IReadOnlyList<ObjectBatch> batches, Func<SqliteObject?>? prepare = null)
    {
        var updated = new Dictionary<ContentHash, SqliteObject>();
        locator.TrimRecent();
        long began = Stopwatch.GetTimestamp();
        _wasLastCommitFast = false;
        try
        {
            connections.Commit(() =>
            {
                if (prepare?.Invoke() is { } shortened) updated[shortened.Hash] = shortened;
                foreach (var batch in batches) AppendBatch(batch, updated);
                foreach (var o in updated.Values) catalog.WriteCounts(o);
                foreach (var o in updated.Values) catalog.WriteSize(o);
            });
        }
        catch
        {
            // The transaction was rolled back, so clear the cache of recent entries, which may include its entries.
            locator.ClearRecent();
            throw;
        }
        _wasLastCommitFast = Stopwatch.GetElapsedTime(began) < FastCommit;
        foreach (var o in updated.Values)
        {
            catalog.Put(o);
            compactor.OnAppended(o);
        }
    }

    private void AppendBatch(ObjectBatch batch, Dictionary<ContentHash, SqliteObject> updated)
    {
        if (batch.Entries.Count == 0 && !updated.ContainsKey(batch.ObjectId)) return;
        if (!updated.TryGetValue(batch.ObjectId, out var o) && !catalog.TryGet(batch.ObjectId, out o)) o = catalog.Insert(batch.ObjectId);
        var heads = o.Frontier is { } frontier ? new HashSet<ContentHash>(frontier) : null;
        var large = TryBeginLargeBatch(o, batch.Entries);
        foreach (var entry in batch.Entries)
        {
            Span<byte> prev = new byte[entry.Header.PrevEntryHashes.Count * 5];
            long last = EncodePredecessors(o, entry, ref prev);
            if (!locator.TryAddNew(o, entry.Entry, last)) continue;
            if (large is null) InsertRow(o, entry, prev);
            else large.Add(o, entry, prev);
            repair.RemoveFromQuarantine(o.Hash, entry.Entry);
            long bytes = o.Bytes + entry.Payload.Length + entry.Tags.Length + prev.Length + JournalEntry.OverheadBytes;
            o = o with { Entries = o.Entries + 1, Next = o.Next + 1, Bytes = bytes };
            foreach (var predecessor in entry.Header.PrevEntryHashes.Hashes) heads?.Remove(predecessor);
            heads?.Add(entry.Entry);
        }
        if (large is not null) o = large.Finish(o);
        updated[batch.ObjectId] = o with { Frontier = heads is null ? null : FrontierCodec.Bounded(heads) };
    }

    // Prepares to write a large batch directly as compressed blocks.
    // The object's uncompacted rows are removed from the tables, and go into the first block.
    // Returns null if the batch is small, or if those rows are too many, damaged or not consecutive.
    private SqliteLargeBatch? TryBeginLargeBatch(SqliteObject o, IReadOnlyList<JournalEntry> entries)
    {
        if (entries.Count == 0) return null;
        bool isAttachment = AttachmentPayloads.IsAttachmentJson(entries[0].Payload);
        bool isLarge = isAttachment || entries.Count * 2 >= options.BlockEntries;
        // Free SQLite's page cache while a large attachment is written.
        // Its pages are never read again on this connection, and would otherwise fill the cache.
        if (isAttachment && o.Bytes > CachedAttachmentBytesMax) Writer.Execute("PRAGMA shrink_memory");
        if (!isLarge || o.Uncompacted >= options.BlockEntries) return null;
        var tail = compactor.ReadRun(o, allowPartial: true, out long next);
        if (next != o.Next || tail.Count != o.Uncompacted) return null;
        compactor.DeleteRows(o, o.CompactedBelow, tail);
        // Add the entries to the lookup cache. Their rows were just deleted, so until their block is committed they can be found nowhere else.
        for (int i = 0; i < tail.Count; i++) locator.AddRecent(o, tail[i].Entry, o.CompactedBelow + i);
        // Pieces do not compress and are read one at a time, so larger blocks would only slow them down.
        int blockBytes = isAttachment ? Math.Min(options.BlockBytes, SqliteOptions.DefaultBlockBytes) : options.BlockBytes;
        return new(compactor, options with { BlockBytes = blockBytes }, tail, entries.Count);
    }

    // Encodes the entry's predecessors into `prev`, and shortens `prev` to the bytes written.
    // Returns the highest sequence number among the predecessors, or -1 if there are none.
    private long EncodePredecessors(SqliteObject o, JournalEntry entry, ref Span<byte> prev)
    {
        var prevEntries = entry.Header.PrevEntryHashes;
        Span<long> numbers = prevEntries.Count <= 16 ? stackalloc long[prevEntries.Count] : new long[prevEntries.Count];
        long last = -1;
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = locator.NumberOf(o, prevEntries[i]) ?? throw JournalException.MissingPredecessor(o.Hash, entry.Entry, prevEntries[i]);
            last = Math.Max(last, numbers[i]);
        }
        prev = prev[..RecordCodec.WritePrev(o.Next, numbers, prev)];
        return last;
    }

    private void InsertRow(SqliteObject o, JournalEntry entry, ReadOnlySpan<byte> prev)
    {
        Span<byte> hash = stackalloc byte[ContentHash.SizeBytes], payloadHash = stackalloc byte[ContentHash.SizeBytes];
        entry.Entry.CopyTo(hash);
        entry.Header.PayloadHash.CopyTo(payloadHash);
        long place = RecordCodec.Place(o.Id, o.Next);
        Writer["INSERT INTO entry VALUES (?, ?, ?, ?, ?, ?)"].Bind(place).Bind(hash).Bind(payloadHash).Bind(prev).Bind(entry.Tags.Span)
            .Bind(RecordCodec.Checksum(o.Hash, place, hash, payloadHash, prev, entry.Tags.Span)).Run();
        Writer["INSERT INTO entry_name VALUES (?, ?, ?)"].Bind(o.Id).Bind(RecordCodec.Prefix(entry.Entry)).Bind(place).Run();
        Writer["INSERT INTO payload VALUES (?, ?, ?)"].Bind(place).Bind(entry.Payload.Span)
            .Bind(RecordCodec.PayloadChecksum(place, hash, entry.Payload.Span)).Run();
    }

    private const int CachedAttachmentBytesMax = 4 << 20;

    // A commit counts as fast if it takes less than this. After a fast commit, the next one may run directly on the caller's thread.
    // Slow commits must not run there, because other actors share that thread.
    private static readonly TimeSpan FastCommit = TimeSpan.FromMilliseconds(10);
}
