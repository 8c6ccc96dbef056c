using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Copies the intact data of a corrupt SQLite store into a new store.</summary>
/// <remarks>
/// Records are read one by one, so an unreadable page loses only its own records and their successors.
/// Each copied record passes the same checks as on a normal read. Peers can supply the rest.
/// </remarks>
[EditorBrowsable(Never)] public static class SqliteSalvage
{
    /// <summary>The result of a salvage.</summary>
    /// <param name="Objects">The number of objects of which at least one entry was saved.</param>
    /// <param name="Entries">The number of saved entries.</param>
    /// <param name="Lost">The number of entries that the old store had counted or quarantined, and that could not be saved.</param>
    public sealed record Report(int Objects, long Entries, long Lost);

    /// <summary>Copies the intact entries and the settings of one store into a store that does not exist yet.</summary>
    /// <exception cref="JournalException">The old file is in use, or too damaged to list its objects. The fault says which.</exception>
    /// <exception cref="ArgumentException">A file already exists at the new path.</exception>
    public static Report Copy(string damagedPath, string freshPath)
    {
        damagedPath = Path.GetFullPath(damagedPath);
        if (File.Exists(freshPath)) throw new ArgumentException($"{freshPath} exists already; salvage writes a new file", nameof(freshPath));
        using var lockFile = StoreLock.Take(damagedPath);
        SqliteWal.SetAsideIfForeign(damagedPath);
        using var old = new SqliteSession(damagedPath, SessionMode.ReadWrite, CacheKibibytes, salvage: true);
        old.Execute("PRAGMA query_only = 1");
        if (old.QueryNumber("PRAGMA application_id") != SqliteSchema.ApplicationId)
            throw JournalFaults.Of(JournalFault.ForeignSchema, damagedPath, "the database is not an Hhs store");

        var objects = ObjectsOf(old);
        bool hasBlocks = old.QueryNumber("PRAGMA user_version") >= SqliteSchema.BlocksSince;
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(freshPath))!);
        TempFiles.CreateForOwner(freshPath);
        using var fresh = SqliteJournal.Open(freshPath);
        long lost = CountQuarantined(old);
        foreach (var (id, hash, counted) in objects) lost += Math.Max(0, counted - CopyObject(old, id, hash, hasBlocks, fresh));
        CopySettings(old, fresh);
        return new(fresh.Objects.Count, fresh.Objects.Sum(o => o.EntryCount), lost);
    }

    private static List<(long Id, ContentHash Hash, long Counted)> ObjectsOf(SqliteSession old)
    {
        var objects = new List<(long, ContentHash, long)>();
        var rows = old["SELECT id, hash, entries FROM object ORDER BY id"];
        while (rows.Step())
        {
            if (rows.Blob(1) is { Length: ContentHash.SizeBytes } hash) objects.Add((rows.Integer(0), ContentHash.FromDigest(hash), rows.Integer(2)));
        }
        return objects;
    }

    // Counts the entries that the old store had already quarantined as damaged. They count as lost too, but are no longer part of any object's entry count.
    private static long CountQuarantined(SqliteSession old)
    {
        try
        {
            return old.QueryNumber("SELECT COUNT(*) FROM quarantine");
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return 0;
        }
    }

    private static long CopyObject(SqliteSession old, long id, ContentHash hash, bool hasBlocks, SqliteJournal fresh)
    {
        var index = new SqliteIndex(old, id, hash);
        var scan = index.SalvageScan();
        var batch = new List<JournalEntry>();
        foreach (var (place, entry) in scan.Scan(index.RowsSkippingBadPages(hasBlocks)))
        {
            if ((index.LastPayload?.ToArray() ?? PayloadAt(old, place, entry.Header.Hash)) is not { } payload)
            {
                scan.Withdraw(place);
                continue;
            }
            batch.Add(new(entry.Header, payload, entry.Tags));
            if (batch.Count < EntriesPerCommit) continue;
            fresh.Append([new(hash, batch)]);
            batch.Clear();
        }
        fresh.Append([new(hash, batch)]);
        return scan.Intact;
    }

    private static byte[]? PayloadAt(SqliteSession old, long place, ContentHash entry)
    {
        var row = old["SELECT body, checksum FROM payload WHERE place = ?"].Bind(place);
        try
        {
            if (!row.Step()) return null;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return null;
        }
        var body = row.Blob(0);
        return RecordCodec.PayloadChecksum(place, entry.ToBytes(), body) == row.Integer(1) ? body.ToArray() : null;
    }

    private static void CopySettings(SqliteSession old, SqliteJournal fresh)
    {
        try
        {
            var rows = old["SELECT name, value FROM setting"];
            while (rows.Step()) fresh.PutSetting(rows.Text(0), rows.Blob(1).ToArray());
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            // Lost settings, such as the names of objects, must not fail the salvage, because the entries matter more.
        }
    }

    private const int CacheKibibytes = 32 << 10;
    private const int EntriesPerCommit = 1000;
}
