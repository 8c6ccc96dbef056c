using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Npgsql;

namespace Hhs.Actors;

/// <summary>Moves the damaged records of a PostgreSQL store and their successors to the quarantine, and recounts the object.</summary>
/// <remarks>The caller holds the journal's write lock.</remarks>
/// <param name="acquiredObjects">The objects that this journal has acquired for writing. A repair updates their counts.</param>
internal sealed class PostgresRepair(ConcurrentDictionary<ContentHash, AcquiredObject> acquiredObjects)
{
    /// <summary>Scans and repairs one object in one transaction, with its row locked. Returns the newly quarantined records.</summary>
    internal List<QuarantinedRecord> Rescan(NpgsqlConnection connection, ContentHash objectId, long objectNumber, IReadOnlyDictionary<long, string> damaged)
    {
        var quarantined = new List<QuarantinedRecord>();
        using var transaction = connection.BeginTransaction();
        // Lock the object's row. If there is no row with this number, the object was deleted after the damage was found, so there is nothing to repair.
        object? locked = connection.Scalar("SELECT epoch FROM object WHERE id = $1 AND hash = $2 FOR UPDATE", objectNumber, objectId.ToBytes());
        if (locked is not long epoch) return quarantined;
        IndexScan scan;
        IndexCounts counts;
        using (var index = new PostgresIndex(connection, objectId, withPayloads: false, inTransaction: true))
        {
            counts = index.Counts;
            scan = new(objectId, counts, damaged);
            foreach (var _ in scan.Scan(index.Rows())) { }
        }
        foreach (var condemned in scan.BadRecords)
        {
            MoveToQuarantine(connection, objectId, condemned);
            quarantined.Add(new(objectId, condemned.Entry, condemned.Reason));
        }
        if (scan.Missing > 0)
        {
            string reason = $"{scan.Missing} records are missing";
            connection.Execute("INSERT INTO quarantine (object, reason) VALUES ($1, $2)", objectId.ToBytes(), reason);
            quarantined.Add(new(objectId, null, reason));
        }
        Recount(connection, objectId, objectNumber, new(epoch), scan, counts, anyQuarantined: quarantined.Count > 0);
        transaction.Commit();
        JournalMetrics.Quarantined(quarantined.Count);
        return quarantined;
    }

    private static void MoveToQuarantine(NpgsqlConnection connection, ContentHash objectId, IndexScan.BadRecord condemned)
    {
        connection.Execute(
            """
            INSERT INTO quarantine (object, entry, reason, payload_hash, prev, tags, body)
            SELECT $1, e.hash, $2, e.payload_hash, e.prev, e.tags, p.body FROM entry e LEFT JOIN payload p ON p.place = e.place WHERE e.place = $3
            """, objectId.ToBytes(), condemned.Reason, condemned.Place);
        connection.Execute("DELETE FROM entry WHERE place = $1", condemned.Place);
        connection.Execute("DELETE FROM payload WHERE place = $1", condemned.Place);
    }

    // Updates the object's stored counts after damaged records were removed.
    // The object's writer may be another process, which still has those records in memory.
    // In that case the object gets a new epoch (fencing token), so that the next write of that process is refused.
    // A writer in this process notices the damage through its own reads.
    private void Recount(NpgsqlConnection connection, ContentHash objectId, long number, Epoch epoch, IndexScan scan, IndexCounts counts, bool anyQuarantined)
    {
        bool isAcquiredLocally = acquiredObjects.TryGetValue(objectId, out var acquired) && acquired.Epoch == epoch;
        if (!isAcquiredLocally) epoch = new((long)connection.Scalar("SELECT nextval('epoch')")!);
        long from = RecordCodec.Place(number, 0), to = RecordCodec.Place(number + 1, 0);
        // Never lower the object's next sequence number, even if the last entries were removed. A new entry could otherwise be confused with a removed one.
        object? highest = connection.Scalar("SELECT max(place) FROM entry WHERE place >= $1 AND place < $2", from, to);
        long last = highest is long place ? RecordCodec.Number(place) + 1 : 0;
        long next = Math.Max(Math.Max(counts.Next, last), isAcquiredLocally ? acquired!.Next : 0);
        long bytes = Sum(connection, $"length(prev) + length(tags) + {JournalEntry.OverheadBytes}", "entry", from, to)
            + Sum(connection, "length(body)", "payload", from, to);
        connection.Execute("UPDATE object SET epoch = $2, entries = $3, next = $4, frontier = $5, bytes = $6 WHERE id = $1",
            number, epoch.Number, scan.Intact, next, FrontierCodec.Write(objectId, scan.Intact, scan.Frontier), bytes);
        if (!isAcquiredLocally) return;
        // It is safe to update the cache before the transaction commits. A failed commit can leave a wrong sequence number in the cache.
        // But the server checks that number, and would refuse the next write.
        acquiredObjects.TryUpdate(objectId,
            new(number, objectId, epoch, scan.Intact, next, scan.Frontier, bytes, acquired!.AnyQuarantined || anyQuarantined), acquired);
    }

    private static long Sum(NpgsqlConnection connection, string expression, string table, long from, long to) =>
        (long)connection.Scalar($"SELECT coalesce(sum({expression}), 0)::bigint FROM {table} WHERE place >= $1 AND place < $2", from, to)!;
}
