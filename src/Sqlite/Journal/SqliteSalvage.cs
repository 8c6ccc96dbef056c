using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Copies the intact data of a corrupt SQLite store into a new store.</summary>
/// <remarks>
/// Records are read one by one, so an unreadable page loses only its own records and their successors.
/// Each copied record passes the same checks as on a normal read. Peers can supply the rest.
/// </remarks>
internal static class SqliteSalvage
{
    /// <summary>The result of a salvage.</summary>
    /// <param name="Objects">The number of objects of which at least one entry was saved.</param>
    /// <param name="Entries">The number of saved entries.</param>
    /// <param name="Lost">The number of entries that the old store had counted or quarantined, and that could not be saved.</param>
    public sealed record Report(int Objects, long Entries, long Lost);

    /// <summary>Copies the intact entries and the settings of one store into a store that does not exist yet.</summary>
    /// <exception cref="JournalException">The old file is in use, or too damaged to list its objects. The fault says which.</exception>
    /// <exception cref="ArgumentException">A file already exists at the new path.</exception>
    public static Report Copy(string damagedPath, string freshPath) => Copy(damagedPath, freshPath, cipher: null);

    /// <summary>Copies a store. With a cipher, both stores are encrypted with it.</summary>
    internal static Report Copy(string damagedPath, string freshPath, StoreCipher? cipher)
    {
        damagedPath = Path.GetFullPath(damagedPath);
        if (File.Exists(freshPath)) throw new ArgumentException($"{freshPath} exists already; salvage writes a new file", nameof(freshPath));
        using var lockFile = StoreLock.Take(damagedPath);
        SqliteWal.SetAsideIfForeign(damagedPath, cipher);
        using var old = new SqliteSession(damagedPath, SessionMode.ReadWrite, CacheKibibytes, salvage: true, cipher: cipher);
        old.Execute("PRAGMA query_only = 1");
        if (old.QueryNumber("PRAGMA application_id") != SqliteSchema.ApplicationId)
            throw JournalFaults.Of(JournalFault.ForeignSchema, damagedPath, "the database is not an Hhs store");

        var objects = ObjectsOf(old);
        bool hasBlocks = old.QueryNumber("PRAGMA user_version") >= SqliteSchema.BlocksSince;
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(freshPath))!);
        TempFiles.CreateForOwner(freshPath);
        var options = old.IsDeviceStore ? SqliteOptions.Device : new();
        using var fresh = SqliteJournal.Open(freshPath, options with { Cipher = cipher });
        long lost = CountQuarantined(old);
        foreach (var (id, hash, counted) in objects) lost += Math.Max(0, counted - CopyObject(old, id, hash, hasBlocks, fresh));
        fresh.Import(SettingsOf(old), old.IsDeviceStore ? LossesOf(old, fresh) : []);
        return new(fresh.Objects.Count, fresh.Objects.Sum(o => o.EntryCount), lost);
    }

    // A device's new store lists the losses, so that the app is warned until they are back, and keeps the attachments that they refer to.
    private static List<QuarantinedRecord> LossesOf(SqliteSession old, SqliteJournal fresh)
    {
        var losses = new List<QuarantinedRecord>();
        TryRead(() => losses.AddRange(SqliteRepair.ReadQuarantine(old)));
        var rows = old["SELECT hash, entries, frontier FROM object"];
        while (rows.Step())
        {
            if (rows.Blob(0) is not { Length: ContentHash.SizeBytes } hash) continue;
            var id = ContentHash.FromDigest(hash);
            if (!FrontierCodec.TryRead(id, rows.Integer(1), rows.Blob(2), out var heads) || heads is null) continue;
            losses.AddRange(heads.Where(head => !fresh.Contains(id, head)).Select(head => new QuarantinedRecord(id, head, LostHead)));
        }
        return losses;
    }

    // Returns false if the read meets a corrupt page.
    private static bool TryRead(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return false;
        }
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
        long count = 0;
        TryRead(() => count = old.QueryNumber("SELECT COUNT(*) FROM quarantine"));
        return count;
    }

    private static long CopyObject(SqliteSession old, long id, ContentHash hash, bool hasBlocks, SqliteJournal fresh)
    {
        var index = new SqliteIndex(old, id, hash);
        var scan = index.SalvageScan();
        var batch = new List<JournalEntry>();
        long batchBytes = 0;
        foreach (var (place, entry) in scan.Scan(index.RowsSkippingBadPages(hasBlocks)))
        {
            if ((index.LastPayload?.ToArray() ?? PayloadAt(old, place, entry.Header.Hash)) is not { } payload)
            {
                scan.Withdraw(place);
                continue;
            }
            batch.Add(new(entry.Header, payload, entry.Tags));
            batchBytes += payload.Length;
            if (batch.Count < EntriesPerCommit && batchBytes < BytesPerCommit) continue;
            fresh.Append([new(hash, batch)]);
            batch.Clear();
            batchBytes = 0;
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

    // Lost settings, such as the names of objects, must not fail the salvage, because the entries matter more.
    private static Dictionary<string, ReadOnlyMemory<byte>> SettingsOf(SqliteSession old)
    {
        var (table, found) = (new SqliteSettings(old), new Dictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal));
        if (!TryRead(Scan)) TryRead(LookUpEachName);
        return found;

        void Scan()
        {
            foreach (var (name, value) in table.ReadIntact(old, prefix: "")) found[name] = value;
        }

        // A device's store has the names in a separate index, which leads to the settings behind a corrupt page.
        void LookUpEachName()
        {
            var names = old["SELECT name FROM setting ORDER BY name"];
            while (names.Step()) TryRead(() => LookUp(names.Text(0)));
        }

        void LookUp(string name)
        {
            if (table.Read(old, name, out _) is { } value) found[name] = value;
        }
    }

    /// <summary>The reason of a record that stands for an object's newest entry, and for an unknown number of entries before it.</summary>
    internal const string LostHead = "the entry was lost with a corrupt part of the database, and earlier entries may be lost too";

    private const int CacheKibibytes = 32 << 10;
    private const int EntriesPerCommit = 1000;
    private const int BytesPerCommit = 4 << 20;
}
