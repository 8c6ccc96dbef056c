using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Repairs objects in a SQLite store. Moves damaged entries and their successors to a quarantine table, and updates the object's counts.</summary>
/// <remarks>The methods that write need the journal's write lock.</remarks>
internal sealed class SqliteRepair(SqliteConnections connections, SqliteCatalog catalog)
{
    private volatile bool _anyQuarantined;

    private SqliteSession Writer => connections.Writer;

    /// <summary>Reads the quarantine when the store is opened, and remembers whether it is empty.</summary>
    internal List<QuarantinedRecord> LoadQuarantine()
    {
        var quarantined = ReadQuarantine(Writer);
        _anyQuarantined = quarantined.Count > 0;
        return quarantined;
    }

    /// <summary>Returns all quarantined records, oldest first.</summary>
    internal static List<QuarantinedRecord> ReadQuarantine(SqliteSession session)
    {
        var records = new List<QuarantinedRecord>();
        var rows = session["SELECT object, entry, reason FROM quarantine ORDER BY id"];
        while (rows.Step())
        {
            if (rows.Blob(0) is not { Length: ContentHash.SizeBytes } objectId) continue;
            ContentHash? entry = rows.Blob(1) is { Length: ContentHash.SizeBytes } hash ? ContentHash.FromDigest(hash) : null;
            records.Add(new(ContentHash.FromDigest(objectId), entry, rows.Text(2)));
        }
        return records;
    }

    /// <summary>Returns the number of quarantined records of one object.</summary>
    internal int CountQuarantined(ContentHash objectId)
    {
        if (!_anyQuarantined) return 0;
        using var reader = connections.Rent();
        var count = reader.Session["SELECT COUNT(*) FROM quarantine WHERE object = ?"].Bind(objectId.ToBytes());
        count.Step();
        int records = (int)count.Integer(0);
        count.Reset();
        return records;
    }

    /// <summary>Deletes all quarantined records, in its own transaction.</summary>
    internal void ClearQuarantine()
    {
        connections.Commit(() =>
        {
            Writer["DELETE FROM quarantine"].Run();
            LostHeads.Prune(Writer);
        });
        _anyQuarantined = false;
    }

    /// <summary>Deletes the quarantined records of an object that is being dropped, in the caller's transaction.</summary>
    internal void RemoveFromQuarantine(ContentHash objectId)
    {
        Writer["DELETE FROM quarantine WHERE object = ?"].Bind(objectId.ToBytes()).Run();
        LostHeads.Prune(Writer);
    }

    /// <summary>Deletes the quarantined copy of an entry that is being stored again, in the caller's transaction.</summary>
    internal void RemoveFromQuarantine(ContentHash objectId, ContentHash entry)
    {
        if (!_anyQuarantined) return;
        Writer["DELETE FROM quarantine WHERE object = ? AND entry = ?"].Bind(objectId.ToBytes()).Bind(entry.ToBytes()).Run();
        if (!LostHeads.Remove(Writer, objectId, entry)) return;
        // Entries that were lost before a migration or a salvage have no payload hash. They stay, because the heads say nothing about them.
        Writer["DELETE FROM quarantine WHERE object = ? AND (payload_hash IS NOT NULL OR entry IS NULL)"].Bind(objectId.ToBytes()).Run();
    }

    /// <summary>Records a loss that was found elsewhere, in the caller's transaction.</summary>
    internal void AddToQuarantine(QuarantinedRecord record)
    {
        _anyQuarantined = true;
        Writer["INSERT INTO quarantine (object, entry, reason) VALUES (?, NULLIF(?, x''), ?)"]
            .Bind(record.ObjectId.ToBytes()).Bind(record.Entry?.ToBytes() ?? []).Bind(record.Reason).Run();
    }

    /// <summary>Records damaged settings, in its own transaction. Returns the records that are new.</summary>
    internal List<QuarantinedRecord> QuarantineSettings(IEnumerable<string> names)
    {
        List<QuarantinedRecord> added = [.. names.Select(DamagedSetting).Except(ReadQuarantine(Writer))];
        if (added.Count > 0) connections.Commit(() => added.ForEach(AddToQuarantine));
        return added;
    }

    /// <summary>Deletes the record of a damaged setting that is being written again, in the caller's transaction.</summary>
    internal void RemoveSettingFromQuarantine(string name)
    {
        if (!_anyQuarantined) return;
        var record = DamagedSetting(name);
        Writer["DELETE FROM quarantine WHERE object = ? AND reason = ?"].Bind(record.ObjectId.ToBytes()).Bind(record.Reason).Run();
    }

    private static QuarantinedRecord DamagedSetting(string name) => new(default, null, $"the setting {name} does not match its checksum");

    /// <summary>Scans and repairs one object in its own transaction. The caller puts the returned object into the catalog.</summary>
    /// <param name="o">The object.</param>
    /// <param name="damaged">The places of the records that a reader found damaged, each with the reason.</param>
    /// <param name="quarantined">Receives the records that are moved to the quarantine.</param>
    internal SqliteObject Repair(SqliteObject o, IReadOnlyDictionary<long, string> damaged, List<QuarantinedRecord> quarantined)
    {
        connections.Commit(() => o = Rescan(o, damaged, quarantined));
        _anyQuarantined |= quarantined.Count > 0;
        JournalMetrics.Quarantined(quarantined.Count);
        return o;
    }

    /// <summary>Recomputes heads that are damaged, or that an older release did not store, in one transaction.</summary>
    internal void RecomputeHeads(IReadOnlyList<SqliteObject> objects)
    {
        if (objects.Count == 0) return;
        var quarantined = new List<QuarantinedRecord>();
        Writer.InTransaction(() =>
        {
            foreach (var o in objects)
            {
                try
                {
                    catalog.Put(Rescan(o, NoKnownDamage, quarantined));
                }
                catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
                {
                    // A database page of this object is unreadable. Mark its heads as unknown and continue: the error is reported when the object is read.
                    catalog.Put(o with { Frontier = null });
                }
            }
        });
        JournalMetrics.Quarantined(quarantined.Count);
    }

    private SqliteObject Rescan(SqliteObject o, IReadOnlyDictionary<long, string> damaged, List<QuarantinedRecord> quarantined)
    {
        var index = new SqliteIndex(Writer, o.Id, o.Hash);
        var scan = index.Scan(damaged);
        foreach (var _ in scan.Scan(index.Rows())) { }
        var reasons = new Dictionary<long, string>();
        foreach (var condemned in scan.BadRecords)
        {
            reasons[condemned.Place] = condemned.Reason;
            if (SqliteBlock.PlaceOf(Writer, condemned.Place) is { } block) index.DamagedBlocks.Add(block);
            else MoveToQuarantine(o, condemned);
            quarantined.Add(new(o.Hash, condemned.Entry, condemned.Reason));
        }
        foreach (long block in index.DamagedBlocks.Distinct()) Repack(o, block, reasons);
        if (scan.Missing > 0)
        {
            string reason = $"{scan.Missing} records are missing";
            Writer["INSERT INTO quarantine (object, reason) VALUES (?, ?)"].Bind(o.Hash.ToBytes()).Bind(reason).Run();
            quarantined.Add(new(o.Hash, null, reason));
        }
        LostHeads.Add(Writer, catalog[o.Hash], scan.Frontier);
        return Recount(o, scan.Intact, scan.Frontier);
    }

    private void MoveToQuarantine(SqliteObject o, IndexScan.BadRecord condemned)
    {
        Writer[
            """
            INSERT INTO quarantine (object, entry, reason, payload_hash, prev, tags, body)
            SELECT ?, e.hash, ?, e.payload_hash, e.prev, e.tags, p.body FROM entry e LEFT JOIN payload p ON p.place = e.place WHERE e.place = ?
            """].Bind(o.Hash.ToBytes()).Bind(condemned.Reason).Bind(condemned.Place).Run();
        Writer["DELETE FROM entry WHERE place = ?"].Bind(condemned.Place).Run();
        Writer["DELETE FROM payload WHERE place = ?"].Bind(condemned.Place).Run();
        // Delete by the row's key (`place`) instead of by the entry's hash, because the hash may be the damaged part.
        Writer["DELETE FROM entry_name WHERE object = ? AND place = ?"].Bind(o.Id).Bind(condemned.Place).Run();
    }

    // Rewrites a damaged block. The entries in `condemned` move to the quarantine, and each consecutive stretch of the other entries becomes a new block.
    private void Repack(SqliteObject o, long place, IReadOnlyDictionary<long, string> condemned)
    {
        if (SqliteBlock.At(Writer, o.Hash, place) is not { } block) return;
        var records = block.Records()
            .Select(r => (
                r.Place,
                Loose: new BlockRecordData(r.Entry, r.Prev, r.Tags, (r.Payload ?? default).ToArray()),
                PayloadHash: r.PayloadHash.ToArray()))
            .ToArray();
        Writer["DELETE FROM block WHERE place = ?"].Bind(block.Place).Run();
        var intact = new List<BlockRecordData>();
        foreach (var (at, record, payloadHash) in records)
        {
            if (!condemned.TryGetValue(at, out string? reason))
            {
                intact.Add(record);
                continue;
            }
            if (intact.Count > 0) SqliteBlock.Write(Writer, o.Hash, at - intact.Count, intact);
            intact.Clear();
            Writer["INSERT INTO quarantine (object, entry, reason, payload_hash, prev, tags, body) VALUES (?, ?, ?, ?, ?, ?, ?)"]
                .Bind(o.Hash.ToBytes()).Bind(record.Entry.ToBytes()).Bind(reason).Bind(payloadHash)
                .Bind(record.Prev.Span).Bind(record.Tags.Span).Bind(record.Payload.Span).Run();
        }
        if (intact.Count > 0) SqliteBlock.Write(Writer, o.Hash, records[^1].Place + 1 - intact.Count, intact);
    }

    private SqliteObject Recount(SqliteObject o, long entries, Position? frontier)
    {
        var last = Writer[
            """
            SELECT MAX(last) FROM (SELECT MAX(place) AS last FROM entry WHERE place >= ?1 AND place < ?2
                UNION ALL SELECT MAX(place + length(names) / 32 - 1) FROM block WHERE place >= ?1 AND place < ?2)
            """].Bind(RecordCodec.Place(o.Id, 0)).Bind(RecordCodec.Place(o.Id + 1, 0));
        last.Step();
        long next = last.IsNull(0) ? 0 : RecordCodec.Number(last.Integer(0)) + 1;
        last.Reset();
        var current = catalog.TryGet(o.Hash, out var known) ? known : o;
        // Never lower the object's next sequence number, even if the last entries were removed. A new entry could otherwise be confused with a removed one.
        var counted = current with { Entries = entries, Next = Math.Max(current.Next, next), Frontier = frontier, Bytes = catalog.Measure(o.Id) };
        catalog.WriteCounts(counted);
        catalog.WriteSize(counted);
        return counted;
    }

    /// <summary>An empty set of known damaged records. Pass it to a scan or repair if no specific record is known to be damaged.</summary>
    internal static readonly IReadOnlyDictionary<long, string> NoKnownDamage = new Dictionary<long, string>();
}
