using Hhs.Actors.Journal;
using Hhs.Replicas;
using Npgsql;

namespace Hhs.Actors;

/// <summary>Queries that read many payloads in one round trip. They leave damaged records out, so that a single read finds and reports them.</summary>
internal static class PayloadRows
{
    /// <inheritdoc cref="IBatchJournal.ReadPayloadsAround"/>
    public static List<(ContentHash Entry, ReadOnlyMemory<byte> Payload)> ReadAround(
        NpgsqlConnection connection, ContentHash objectId, ContentHash entry, int payloadBytesMax)
    {
        using var command = connection.Command(
            """
            SELECT n.place, n.hash, p.body, p.checksum FROM object o JOIN entry e ON e.place >> 32 = o.id AND e.hash = $2
            JOIN entry n ON n.place >= e.place - e.place % $3 AND n.place < e.place - e.place % $3 + $3 JOIN payload p ON p.place = n.place
            WHERE o.hash = $1 AND (n.place = e.place OR octet_length(p.body) <= $4)
            """, objectId.ToBytes(), entry.ToBytes(), (long)IBatchJournal.BlockEntries, payloadBytesMax);
        using var rows = command.ExecuteReader();
        var payloads = new List<(ContentHash, ReadOnlyMemory<byte>)>();
        while (rows.Read())
        {
            byte[] hash = rows.GetFieldValue<byte[]>(1), body = rows.GetFieldValue<byte[]>(2);
            bool isIntact = hash.Length == ContentHash.SizeBytes && RecordCodec.PayloadChecksum(rows.GetInt64(0), hash, body) == rows.GetInt64(3);
            if (isIntact) payloads.Add((ContentHash.FromDigest(hash), body));
        }
        return payloads;
    }

    /// <inheritdoc cref="IBatchJournal.ReadLogs"/>
    public static Dictionary<ContentHash, List<JournalEntry>> ReadLogs(NpgsqlConnection connection, byte[][] objectIds, long objectBytesMax)
    {
        using var command = connection.Command(
            """
            SELECT e.place, e.hash, e.payload_hash, e.prev, e.tags, e.checksum, p.body, p.checksum, o.hash, o.entries, o.next, o.frontier
            FROM object o JOIN entry e ON e.place >= o.id << 32 AND e.place < (o.id + 1) << 32 LEFT JOIN payload p ON p.place = e.place
            WHERE o.hash = ANY ($1) AND o.bytes <= $2 ORDER BY e.place
            """, objectIds, objectBytesMax);
        using var reader = command.ExecuteReader();
        var stored = new Dictionary<ContentHash, (IndexCounts Counts, List<PostgresIndex.Row> Rows)>();
        while (reader.Read())
        {
            var row = new PostgresIndex.Row();
            row.Load(reader, withPayload: true);
            var id = ContentHash.FromDigest(reader.GetFieldValue<byte[]>(8));
            if (!stored.ContainsKey(id)) stored[id] = (IndexCounts.Read(id, reader.GetInt64(9), reader.GetInt64(10), reader.GetFieldValue<byte[]>(11)), []);
            stored[id].Rows.Add(row);
        }
        var logs = new Dictionary<ContentHash, List<JournalEntry>>();
        foreach (var (id, (counts, rows)) in stored)
        {
            if (Verify(id, counts, rows) is { } log) logs[id] = log;
        }
        return logs;
    }

    // Returns null if any record is damaged.
    private static List<JournalEntry>? Verify(ContentHash id, IndexCounts counts, List<PostgresIndex.Row> rows)
    {
        if (rows.Exists(row => row.Body is null || RecordCodec.PayloadChecksum(row.Place, row.Hash, row.Body) != row.BodyChecksum)) return null;
        var scan = new IndexScan(id, counts, new Dictionary<long, string>());
        var intact = scan.Scan(rows).ToList();
        return scan.NeedsRepair ? null : [.. intact.Zip(rows, (record, row) => new JournalEntry(record.Entry.Header, row.Body, record.Entry.Tags))];
    }
}
