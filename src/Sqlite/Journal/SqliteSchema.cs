using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>The tables of a SQLite journal and their migrations.</summary>
/// <remarks>
/// <para>An entry's key is called its place. It has the object's number in the upper 32 bits, and the entry's sequence number (or arrival
/// number) in the lower. So an object's entries are adjacent and in the order of storing, and appending is sequential.
/// Payloads have their own table with the same key, so reading the other columns does not load them.</para>
/// <para>Each new entry is stored as its own row.
/// Compaction later turns up to 256 consecutive entries into one row of <c>block</c>, with the key of the first entry.
/// The column <c>folded</c> is the sequence number below which nothing is left to compact.</para>
/// </remarks>
internal static class SqliteSchema
{
    /// <summary>The migration script of each version. The schema version is the number of scripts that have run.</summary>
    internal static readonly string[] Steps =
    [
        """
        CREATE TABLE object (id INTEGER PRIMARY KEY, hash BLOB NOT NULL UNIQUE, entries INTEGER NOT NULL, next INTEGER NOT NULL);
        CREATE TABLE entry (place INTEGER PRIMARY KEY, hash BLOB NOT NULL, payload_hash BLOB NOT NULL, prev BLOB NOT NULL,
            tags BLOB NOT NULL, checksum INTEGER NOT NULL);
        CREATE TABLE entry_name (object INTEGER NOT NULL, prefix INTEGER NOT NULL, place INTEGER NOT NULL,
            PRIMARY KEY (object, prefix, place)) WITHOUT ROWID;
        CREATE TABLE payload (place INTEGER PRIMARY KEY, body BLOB NOT NULL, checksum INTEGER NOT NULL);
        """,
        """
        CREATE TABLE quarantine (id INTEGER PRIMARY KEY, object BLOB NOT NULL, entry BLOB, reason TEXT NOT NULL,
            payload_hash BLOB, prev BLOB, tags BLOB, body BLOB);
        CREATE INDEX quarantine_entry ON quarantine (object, entry);
        CREATE TABLE setting (name TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;
        """,
        "ALTER TABLE object ADD COLUMN frontier BLOB",   // A null frontier is computed when the store is opened.
        "ALTER TABLE object ADD COLUMN bytes INTEGER",   // A null size is measured when the store is opened.
        // `folded` tracks compaction. It is null if a release without compaction wrote the object.
        $"{BlockTable}; ALTER TABLE object ADD COLUMN folded INTEGER",
    ];

    /// <summary>The first schema version that has blocks.</summary>
    internal const int BlocksSince = 5;

    internal const string BlockTable =
        """
        CREATE TABLE block (place INTEGER PRIMARY KEY, bytes INTEGER NOT NULL, text_bytes INTEGER NOT NULL,
            names_checksum INTEGER NOT NULL, links_checksum INTEGER NOT NULL, texts_checksum INTEGER NOT NULL,
            names BLOB NOT NULL, links BLOB NOT NULL, texts BLOB NOT NULL)
        """;

    // The differences of a device's store, applied once to the new, empty tables.
    // See SqliteSettings (checksum), SqliteEraser (padding, dropped), LostHeads and WalStamp.
    private static string DeviceTables =>
        $"""
        DROP TABLE setting;
        CREATE TABLE setting (name TEXT NOT NULL UNIQUE, value BLOB NOT NULL, checksum INTEGER NOT NULL);
        DROP TABLE block;
        {BlockTable.Replace("links BLOB", "padding BLOB NOT NULL, links BLOB", StringComparison.Ordinal)};
        CREATE TABLE dropped (id INTEGER PRIMARY KEY);
        CREATE TABLE lost_head (object BLOB NOT NULL, entry BLOB NOT NULL);
        CREATE TABLE wal_stamp (previous INTEGER NOT NULL, latest INTEGER NOT NULL);
        INSERT INTO wal_stamp VALUES (random(), random());
        """;

    /// <summary>The page size of a device's store.</summary>
    internal const int DevicePageBytes = 4096;

    /// <summary>Returns whether the store was created with <see cref="SqliteOptions.Device"/>.</summary>
    internal static bool IsDeviceStore(SqliteSession session) => session.QueryNumber("SELECT COUNT(*) FROM sqlite_master WHERE name = 'wal_stamp'") > 0;

    /// <summary>Returns whether the database has no remains of deleted or moved rows, which earlier releases and older versions of SQLite leave.</summary>
    internal static bool IsWiped(SqliteSession session) => session.QueryNumber("SELECT COUNT(*) FROM sqlite_master WHERE name = 'wiped'") > 0;

    /// <summary>Makes <see cref="IsWiped"/> true, in the caller's transaction. The version stays, because earlier releases ignore the additions.</summary>
    internal static void MarkAsWiped(SqliteSession session) =>
        session.Execute("CREATE TABLE IF NOT EXISTS dropped (id INTEGER PRIMARY KEY); CREATE VIEW wiped AS SELECT 1");

    /// <summary>Returns whether the store has the table <c>dropped</c>, which lists the objects whose blocks are still to be deleted.</summary>
    internal static bool ListsDropped(SqliteSession session) => session.QueryNumber("SELECT COUNT(*) FROM sqlite_master WHERE name = 'dropped'") > 0;

    /// <summary>The version that this release writes.</summary>
    internal static int Version => Steps.Length;

    /// <summary>Returns the schema version, or 0 for a new store. Throws for another program's database, a newer version or an inconsistent one.</summary>
    internal static int VersionOf(SqliteSession session, string path)
    {
        long owner = session.QueryNumber("PRAGMA application_id"), found = session.QueryNumber("PRAGMA user_version");
        bool empty = session.QueryNumber("SELECT COUNT(*) FROM sqlite_master") == 0;
        if (owner != ApplicationId && !(owner == 0 && empty)) throw JournalFaults.Of(JournalFault.ForeignSchema, path, "the database is not an Hhs store");
        if (found > Version) throw JournalFaults.Of(JournalFault.NewerSchema, path, $"schema version {found}, this release knows up to {Version}");
        if (found < 0 || (found == 0) != empty) throw JournalFaults.Of(JournalFault.Corrupt, path, $"schema version {found} does not match its tables");
        return (int)found;
    }

    /// <summary>Refuses a foreign or newer database before writing to it, and otherwise runs the missing migrations.</summary>
    /// <returns>The version that was found (0 for a new store), or null if it was already current.</returns>
    internal static int? Migrate(SqliteSession session, string path, bool isDevice = false)
    {
        int found = VersionOf(session, path);
        if (found == Version) return null;
        bool isNewDevice = isDevice && found == 0;
        // With auto_vacuum, the file shrinks whenever data is deleted. It can be turned on only before the first table exists.
        if (isNewDevice) session.Execute($"PRAGMA page_size = {DevicePageBytes}; PRAGMA auto_vacuum = FULL");
        session.InTransaction(() =>
        {
            for (int version = found; version < Version; version++) session.Execute(Steps[version]);
            if (isNewDevice) session.Execute(DeviceTables);
            if (found == 0) MarkAsWiped(session);
            session.Execute($"PRAGMA application_id = {ApplicationId}");
            session.Execute($"PRAGMA user_version = {Version}");
        });
        return found;
    }

    /// <summary>The ASCII bytes "hhsj" in the file header, by which tools such as file(1) can identify a store.</summary>
    internal const int ApplicationId = 0x6868736a;
}
