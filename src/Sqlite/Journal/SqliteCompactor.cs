using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Compaction of a SQLite store: replaces the oldest rows of an object with one compressed block.</summary>
/// <remarks>
/// One transaction deletes the rows and inserts the block, so after a crash each entry is stored exactly once.
/// That transaction is not flushed to disk until the next normal commit. A power failure can undo the compaction, but loses no entries.
/// All members except <see cref="IsBehind"/> need the journal's write lock.
/// </remarks>
internal sealed class SqliteCompactor(SqliteConnections connections, SqliteCatalog catalog, SqliteEntryLocator locator, SqliteOptions options)
{
    // The objects that have enough rows for a block.
    private readonly HashSet<ContentHash> _pending = [];

    // The objects that were appended to since the store was opened.
    private readonly HashSet<ContentHash> _appended = [];

    private SqliteSession Writer => connections.Writer;

    /// <summary>Whether some object has enough rows for a block.</summary>
    internal bool HasPending => _pending.Count > 0;

    /// <summary>Whether an object has so many rows that the next commit should wait until one block is compacted.</summary>
    internal bool IsBehind { get; set; }

    /// <summary>The maximum number of uncompacted entries that one object should have. Above it, compaction runs even while writes are waiting.</summary>
    internal long BacklogMax => (long)options.BlockEntries * PendingBlocksMax;

    /// <summary>Schedules the object for compaction if it has enough rows for a block.</summary>
    internal void Schedule(SqliteObject o)
    {
        if (o.Uncompacted < options.BlockEntries) return;
        _pending.Add(o.Hash);
        IsBehind |= o.Uncompacted > BacklogMax;
    }

    /// <summary>Records that entries of the object were committed, and schedules it for compaction if needed.</summary>
    internal void OnAppended(SqliteObject o)
    {
        _appended.Add(o.Hash);
        Schedule(o);
    }

    /// <summary>Compacts one block of a scheduled object, in its own transaction. Requires <see cref="HasPending"/>.</summary>
    internal void CompactNext()
    {
        var id = _pending.First();
        // Take the object off the pending set first. If its compaction keeps failing, the other objects still get their turn.
        _pending.Remove(id);
        if (!catalog.TryGet(id, out var o)) return;
        connections.WithoutFlush(() => connections.Commit(() => o = CompactOldest(o, allowPartial: false)));
        catalog.Put(o);
        Schedule(o);
    }

    /// <summary>Compacts all full blocks of an object that a batch was just appended to. An app may be killed before any later chance.</summary>
    internal void CompactAfter(ObjectBatch batch)
    {
        _pending.Remove(batch.ObjectId);
        bool hasLargeEntries = batch.Entries.Any(entry => entry.Payload.Length > options.BlockBytes / options.BlockEntries);
        while (catalog.TryGet(batch.ObjectId, out var o))
        {
            bool isFull = o.Uncompacted >= options.BlockEntries || (hasLargeEntries && UncompactedBytes(o) >= options.BlockBytes);
            if (!isFull) return;
            var compacted = o;
            connections.WithoutFlush(() => connections.Commit(() => compacted = CompactOldest(o, allowPartial: false)));
            if (compacted.CompactedBelow == o.CompactedBelow) return;
            catalog.Put(compacted);
        }
    }

    private long UncompactedBytes(SqliteObject o) =>
        Writer["SELECT SUM(length(body)) FROM payload WHERE place >= ? AND place < ?"]
            .Bind(RecordCodec.Place(o.Id, o.CompactedBelow)).Bind(RecordCodec.Place(o.Id + 1, 0)).First() ?? 0;

    /// <summary>
    /// Before the store closes, compacts leftover rows even if they do not fill a block.
    /// An app that runs only briefly each time would otherwise keep many uncompacted rows.
    /// </summary>
    /// <remarks>To keep closing fast, this covers only a limited number of the objects that were appended to.</remarks>
    internal void CompactBeforeClosing()
    {
        var objects = _appended
            .Select(id => catalog.TryGet(id, out var o) ? o : null)
            .Where(o => o is not null && o.Uncompacted >= options.BlockEntries / PartialBlockDivisor)
            .Take(ObjectsAtClosingMax)
            .ToArray();
        if (objects.Length == 0) return;
        try
        {
            connections.WithoutFlush(() => Writer.InTransaction(() =>
            {
                foreach (var o in objects) catalog.Put(CompactOldest(o!, allowPartial: true));
            }));
        }
        catch (JournalException)
        {
            // Ignore a failed compaction: the entries simply remain as uncompacted rows. A disk problem is reported by normal writes.
        }
    }

    /// <summary>Compacts the object's oldest rows into one block, in the caller's transaction. Returns the updated object.</summary>
    internal SqliteObject CompactOldest(SqliteObject o, bool allowPartial)
    {
        var run = ReadRun(o, allowPartial, out long next);
        if (run.Count > 0)
        {
            DeleteRows(o, next - run.Count, run);
            WriteBlock(o, next - run.Count, run);
        }
        if (next == o.CompactedBelow) return o;
        o = o with { CompactedBelow = next };
        catalog.WriteCompactedBelow(o);
        return o;
    }

    /// <summary>
    /// Stores consecutive entries as one compressed block. <paramref name="first"/> is the sequence number of the first entry within the object.
    /// </summary>
    internal void WriteBlock(SqliteObject o, long first, List<BlockRecordData> records)
    {
        SqliteBlock.Write(Writer, o.Hash, RecordCodec.Place(o.Id, first), records, DistanceBeforeBlock);

        int DistanceBeforeBlock(ContentHash mentioned)
        {
            long number = locator.NumberOfMentioned(o, mentioned) ?? first;
            return number < first ? (int)(first - 1 - number) : -1;
        }
    }

    /// <summary>Reads the oldest uncompacted rows of an object, as many as fit into one block.</summary>
    /// <remarks>
    /// The result ends before a damaged row. That row is left in place instead of being repaired here, because the loaded object learns of
    /// damage only through its own reads.
    /// </remarks>
    /// <param name="o">The object.</param>
    /// <param name="allowPartial">Whether to return rows that do not fill a block. If false, too few rows give an empty result.</param>
    /// <param name="next">The sequence number at which the next compaction continues.</param>
    internal List<BlockRecordData> ReadRun(SqliteObject o, bool allowPartial, out long next)
    {
        var run = new List<BlockRecordData>();
        next = o.CompactedBelow;
        int bytes = 0;
        bool isFull = false;
        var rows = Writer[
            """
            SELECT e.place, e.hash, e.payload_hash, e.prev, e.tags, e.checksum, p.body, p.checksum FROM entry e LEFT JOIN payload p ON p.place = e.place
            WHERE e.place >= ? AND e.place < ? ORDER BY e.place
            """].Bind(RecordCodec.Place(o.Id, o.CompactedBelow)).Bind(RecordCodec.Place(o.Id + 1, 0));
        while (!isFull && rows.Step())
        {
            long number = RecordCodec.Number(rows.Integer(0));
            bool isIntact = IsIntact(rows, o.Hash);
            int size = rows.Blob(3).Length + rows.Blob(4).Length + rows.Blob(6).Length;
            if (run.Count > 0 && (number != next || !isIntact || bytes + size > options.BlockBytes))
            {
                // End the block before this row, which follows a gap, is damaged, or does not fit.
                isFull = true;
                break;
            }
            next = number + 1;
            if (!isIntact) continue;
            run.Add(new(ContentHash.FromDigest(rows.Blob(1)), rows.Blob(3).ToArray(), rows.Blob(4).ToArray(), rows.Blob(6).ToArray()));
            bytes += size;
            isFull = run.Count >= options.BlockEntries || bytes >= options.BlockBytes;
        }
        rows.Reset();
        if (isFull || allowPartial) return run;
        next -= run.Count;
        return [];
    }

    /// <summary>
    /// Deletes the uncompacted rows of consecutive entries. <paramref name="first"/> is the sequence number of the first entry within the object.
    /// </summary>
    internal void DeleteRows(SqliteObject o, long first, List<BlockRecordData> run)
    {
        long place = RecordCodec.Place(o.Id, first);
        for (int i = 0; i < run.Count; i++)
        {
            Writer["DELETE FROM entry_name WHERE object = ? AND prefix = ? AND place = ?"]
                .Bind(o.Id).Bind(RecordCodec.Prefix(run[i].Entry)).Bind(place + i).Run();
        }
        foreach (string table in RowTables)
        {
            Writer[$"DELETE FROM {table} WHERE place >= ? AND place < ?"].Bind(place).Bind(place + run.Count).Run();
        }
    }

    private static bool IsIntact(SqliteStatement row, ContentHash objectId)
    {
        long place = row.Integer(0);
        var hash = row.Blob(1);
        if (hash.Length != ContentHash.SizeBytes || row.IsNull(6)) return false;
        return RecordCodec.Checksum(objectId, place, hash, row.Blob(2), row.Blob(3), row.Blob(4)) == row.Integer(5)
            && RecordCodec.PayloadChecksum(place, hash, row.Blob(6)) == row.Integer(7);
    }

    private static readonly string[] RowTables = ["entry", "payload"];
    private const int PendingBlocksMax = 8;

    // At closing, rows are compacted if they fill at least an eighth of a block.
    private const int PartialBlockDivisor = 8;
    private const int ObjectsAtClosingMax = 100;
}
