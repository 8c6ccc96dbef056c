using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>
/// Reads the index records (entry hashes, predecessors and other metadata) of one object in a SQLite store, from both compressed blocks and uncompacted rows.
/// </summary>
/// <remarks>The caller holds a transaction, and must not use another instance on the same connection meanwhile.</remarks>
internal sealed class SqliteIndex(SqliteSession session, long objectNumber, ContentHash objectId)
{
    /// <summary>
    /// The payload of the most recently returned entry, if that entry came from a compressed block. Such a payload has already been hashed.
    /// Null for an uncompacted entry.
    /// </summary>
    internal ReadOnlyMemory<byte>? LastPayload { get; private set; }

    /// <summary>The keys of the blocks read so far that failed a checksum. A block is listed even if all its entries turned out to be intact.</summary>
    internal List<long> DamagedBlocks { get; } = [];

    /// <summary>Creates an integrity scan for the object's records.</summary>
    internal IndexScan Scan(IReadOnlyDictionary<long, string> damaged, EntryHashIndex? before = null) =>
        new(objectId, ReadCounts("SELECT entries, next, frontier FROM object WHERE id = ?", hasFrontier: true), damaged, before);

    /// <summary>Creates an integrity scan that ignores the stored heads, which an old or damaged store may lack.</summary>
    internal IndexScan SalvageScan() =>
        new(objectId, ReadCounts("SELECT entries, next FROM object WHERE id = ?", hasFrontier: false), new Dictionary<long, string>());

    private IndexCounts ReadCounts(string query, bool hasFrontier)
    {
        var row = session[query].Bind(objectNumber);
        IndexCounts counts = default;
        if (row.Step()) counts = IndexCounts.Read(objectId, row.Integer(0), row.Integer(1), hasFrontier ? row.Blob(2) : default);
        row.Reset();
        return counts;
    }

    /// <summary>Returns the object's entries in the order in which they were stored, starting at the sequence number <paramref name="from"/>.</summary>
    internal IEnumerable<IIndexRow> Rows(long from = 0)
    {
        using var blocks = SqliteBlock.Read(session, objectNumber, objectId, from).GetEnumerator();
        var block = blocks.MoveNext() ? blocks.Current : null;
        var rows = session[$"{Columns} WHERE place >= ? AND place < ? ORDER BY place"]
            .Bind(RecordCodec.Place(objectNumber, from)).Bind(RecordCodec.Place(objectNumber + 1, 0));
        var row = new Row(rows);
        for (bool more = rows.Step(); more || block is not null;)
        {
            if (block is null || (more && row.Place < block.Place))
            {
                LastPayload = null;
                yield return row;
                more = rows.Step();
                continue;
            }
            foreach (var record in RecordsOf(block)) yield return record;
            block = blocks.MoveNext() ? blocks.Current : null;
        }
    }

    /// <summary>Returns the object's entries in the order in which they were stored, and skips those on unreadable database pages.</summary>
    internal IEnumerable<IIndexRow> RowsSkippingBadPages(bool hasBlocks)
    {
        long next = ReadCounts("SELECT entries, next FROM object WHERE id = ?", hasFrontier: false).Next;
        for (long number = 0; number < next; number++)
        {
            long place = RecordCodec.Place(objectNumber, number);
            var row = session[$"{Columns} WHERE place = ?"].Bind(place);
            if (TryRead(row.Step))
            {
                LastPayload = null;
                yield return new Row(row);
                continue;
            }
            SqliteBlock? block = null;
            if (!hasBlocks || !TryRead(() => (block = SqliteBlock.At(session, objectId, place)) is not null)) continue;
            foreach (var record in RecordsOf(block!)) if (record.Place >= place) yield return record;
            number = block!.Number + block.Count - 1;
        }
    }

    private static bool TryRead(Func<bool> read)
    {
        try
        {
            return read();
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return false;
        }
    }

    private IEnumerable<SqliteBlock.Record> RecordsOf(SqliteBlock block)
    {
        if (!block.IsIntact) DamagedBlocks.Add(block.Place);
        foreach (var record in block.Records())
        {
            LastPayload = record.Payload;
            yield return record;
        }
    }

    /// <summary>
    /// Reads the object's log quickly, by trusting the checksums of compressed blocks instead of rehashing their entries.
    /// Returns null if the object needs a repair.
    /// </summary>
    internal StoredLog? ReadLog()
    {
        if (ReadBlocks(below: long.MaxValue) is not var (names, blocks)) return null;
        var scan = Scan(new Dictionary<long, string>(), names);
        IndexedEntry[] rest = [.. scan.Scan(Rows(names.Count)).Select(found => found.Entry)];
        return scan.NeedsRepair || DamagedBlocks.Count > 0 ? null : new(blocks, rest);
    }

    /// <summary>Reads the blocks whose entries all have a sequence number below the given one. Returns null if the object needs a repair.</summary>
    internal (EntryHashIndex Hashes, StoredLogData Blocks)? ReadBlocks(long below)
    {
        var counts = ReadCounts("SELECT entries, next, frontier FROM object WHERE id = ?", hasFrontier: true);
        // The buffer is sized from the stored entry count, so give up if that count is unreliable or too large.
        if (!counts.Trusted || counts.Entries > Array.MaxLength) return null;
        var buffer = new LogReadBuffer((int)counts.Entries);
        var names = new EntryHashIndex(buffer.Hashes);
        var numbers = new LogRenumbering();
        var logs = new List<LogBlock>();
        var rows = SqliteBlock.Rows(session, objectNumber);
        while (rows.Step())
        {
            int first = (int)RecordCodec.Number(rows.Integer(0));
            if (first + (rows.Blob(5).Length / ContentHash.SizeBytes) > below) break;
            if (first > names.Count && RowsAsBlock(names.Count, first, buffer) is { } between && !TryTake(names.Count, between)) return null;
            if (SqliteBlock.ReadLog(rows, objectId, buffer) is not { } log || !TryTake(first, log)) return null;
        }
        rows.Reset();
        return (names, new(buffer.Hashes, logs));

        bool TryTake(int first, LogBlock log)
        {
            if (!names.TryAdd(first, log) || numbers.Renumber(first, log) is not { } dense) return false;
            logs.Add(dense);
            return true;
        }
    }

    // Reads the uncompacted rows between two blocks, and returns them in the form of a block.
    // Compaction skipped those rows because they appeared damaged then. Returns null unless every row in the range exists and is intact now.
    private LogBlock? RowsAsBlock(long from, long to, LogReadBuffer buffer)
    {
        if (to - from > SqliteBlockCodec.EntriesMax) return null;
        var links = new LinksWriter();
        byte[] names = new byte[(to - from) * ContentHash.SizeBytes];
        long number = from;
        var rows = session[$"{Columns} WHERE place >= ? AND place < ? ORDER BY place /* between blocks */"]
            .Bind(RecordCodec.Place(objectNumber, from)).Bind(RecordCodec.Place(objectNumber, to));
        var row = new Row(rows);
        while (rows.Step())
        {
            if (row.Place != RecordCodec.Place(objectNumber, number) || !row.IsIntact(objectId)) break;
            row.Hash.CopyTo(names.AsSpan((int)(number - from) * ContentHash.SizeBytes));
            links.Add(row.Prev, row.Tags);
            number++;
        }
        rows.Reset();
        return number == to && buffer.TryAddHashes(names) ? new((int)(to - from), links.Prev, links.Tags) : null;
    }

    private sealed class Row(SqliteStatement row) : IIndexRow
    {
        public long Place => row.Integer(0);
        public ReadOnlySpan<byte> Hash => row.Blob(1);
        public ReadOnlySpan<byte> PayloadHash => row.Blob(2);
        public ReadOnlySpan<byte> Prev => row.Blob(3);
        public ReadOnlySpan<byte> Tags => row.Blob(4);
        public long Checksum => row.Integer(5);

        internal bool IsIntact(ContentHash objectId) =>
            Hash.Length == ContentHash.SizeBytes
            && PayloadHash.Length == ContentHash.SizeBytes
            && RecordCodec.Checksum(objectId, Place, Hash, PayloadHash, Prev, Tags) == Checksum;
    }

    private const string Columns = "SELECT place, hash, payload_hash, prev, tags, checksum FROM entry";
}
