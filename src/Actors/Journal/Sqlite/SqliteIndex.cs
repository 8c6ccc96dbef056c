using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>The index records of one object in a SQLite store, from blocks and from rows of their own.</summary>
/// <remarks>The caller holds a transaction, and uses the session for no other index meanwhile.</remarks>
internal sealed class SqliteIndex(SqliteSession session, long objectNumber, ContentHash objectId)
{
    /// <summary>The payload of the record that came last, if it was in a block: then it was read and hashed.</summary>
    internal ReadOnlyMemory<byte>? Payload { get; private set; }

    /// <summary>Blocks of which some part does not match its checksum, whatever of their records came through.</summary>
    internal List<long> Damaged { get; } = [];

    /// <summary>A walk over the records.</summary>
    internal IndexScan Scan(IReadOnlyDictionary<long, string> damaged, EntryNames? before = null) =>
        new(objectId, Counts("SELECT entries, next, frontier FROM object WHERE id = ?", hasFrontier: true), damaged, before);

    /// <summary>A walk over the records of an old or broken store, which may have no frontiers.</summary>
    internal IndexScan SalvageScan() =>
        new(objectId, Counts("SELECT entries, next FROM object WHERE id = ?", hasFrontier: false), new Dictionary<long, string>());

    private IndexCounts Counts(string query, bool hasFrontier)
    {
        var row = session[query].Bind(objectNumber);
        IndexCounts counts = default;
        if (row.Step()) counts = IndexCounts.Read(objectId, row.Integer(0), row.Integer(1), hasFrontier ? row.Blob(2) : default);
        row.Reset();
        return counts;
    }

    /// <summary>The records from a number on, in the order of their places.</summary>
    internal IEnumerable<IIndexRow> Rows(long from = 0)
    {
        using var blocks = SqliteBlock.Read(session, objectNumber, objectId, from).GetEnumerator();
        var block = blocks.MoveNext() ? blocks.Current : null;
        var rows = session[$"{Columns} WHERE place >= ? AND place < ? ORDER BY place"]
            .Bind(RecordCode.Place(objectNumber, from)).Bind(RecordCode.Place(objectNumber + 1, 0));
        var row = new Row(rows);
        for (bool more = rows.Step(); more || block is not null;)
        {
            if (block is null || (more && row.Place < block.Place))
            {
                Payload = null;
                yield return row;
                more = rows.Step();
                continue;
            }
            foreach (var record in RecordsOf(block)) yield return record;
            block = blocks.MoveNext() ? blocks.Current : null;
        }
    }

    /// <summary>The same, going on behind pages that cannot be read.</summary>
    internal IEnumerable<IIndexRow> RowsSkippingBadPages(bool hasBlocks)
    {
        long next = Counts("SELECT entries, next FROM object WHERE id = ?", hasFrontier: false).Next;
        for (long number = 0; number < next; number++)
        {
            long place = RecordCode.Place(objectNumber, number);
            var row = session[$"{Columns} WHERE place = ?"].Bind(place);
            if (IsRead(row.Step))
            {
                Payload = null;
                yield return new Row(row);
                continue;
            }
            SqliteBlock? block = null;
            if (!hasBlocks || !IsRead(() => (block = SqliteBlock.At(session, objectId, place)) is not null)) continue;
            foreach (var record in RecordsOf(block!)) if (record.Place >= place) yield return record;
            number = block!.Number + block.Count - 1;
        }
    }

    private static bool IsRead(Func<bool> read)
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
        if (!block.IsIntact) Damaged.Add(block.Place);
        foreach (var record in block.Records())
        {
            Payload = record.Payload;
            yield return record;
        }
    }

    /// <summary>The log as it is kept, without hashing anything again; null if something in it has to be put right.</summary>
    internal StoredLog? ReadLog()
    {
        var counts = Counts("SELECT entries, next, frontier FROM object WHERE id = ?", hasFrontier: true);
        if (!counts.Trusted || counts.Entries > Array.MaxLength) return null;   // nor does it say how much room is needed
        var room = new LogRoom((int)counts.Entries);
        var names = new EntryNames(room.Names);
        var numbers = new DenseNumbers();
        var logs = new List<LogBlock>();
        var rows = SqliteBlock.Rows(session, objectNumber);
        while (rows.Step())
        {
            int first = (int)RecordCode.Number(rows.Integer(0));
            if (first > names.Count && RowsAsBlock(names.Count, first, room) is { } between && !TryTake(names.Count, between)) return null;
            if (SqliteBlock.ReadLog(rows, objectId, room) is not { } log || !TryTake(first, log)) return null;
        }
        var scan = Scan(new Dictionary<long, string>(), names);
        IndexedEntry[] rest = [.. scan.Walk(Rows(names.Count)).Select(found => found.Entry)];
        return scan.NeedsRepair || Damaged.Count > 0 ? null : new(new(room.Names, logs), rest);

        bool TryTake(int first, LogBlock log)
        {
            if (!names.TryAdd(first, log) || numbers.Renumber(first, log) is not { } dense) return false;
            logs.Add(dense);
            return true;
        }
    }

    // Rows before a block are those that were damaged when it was made, and have been put right since. Null if there are none, or not all.
    private LogBlock? RowsAsBlock(long from, long to, LogRoom room)
    {
        if (to - from > SqliteBlockCode.EntriesMax) return null;
        var links = new LinksWriter();
        byte[] names = new byte[(to - from) * ContentHash.SizeBytes];
        long number = from;
        var rows = session[$"{Columns} WHERE place >= ? AND place < ? ORDER BY place /* between blocks */"]
            .Bind(RecordCode.Place(objectNumber, from)).Bind(RecordCode.Place(objectNumber, to));
        var row = new Row(rows);
        while (rows.Step())
        {
            if (row.Place != RecordCode.Place(objectNumber, number) || !row.IsIntact(objectId)) break;
            row.Hash.CopyTo(names.AsSpan((int)(number - from) * ContentHash.SizeBytes));
            links.Add(row.Prev, row.Tags);
            number++;
        }
        rows.Reset();
        return number == to && room.TryName(names) ? new((int)(to - from), links.Prev, links.Tags) : null;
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
            && RecordCode.Checksum(objectId, Place, Hash, PayloadHash, Prev, Tags) == Checksum;
    }

    private const string Columns = "SELECT place, hash, payload_hash, prev, tags, checksum FROM entry";
}
