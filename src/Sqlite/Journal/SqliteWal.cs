using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Checks that a write-ahead log which a crash left beside a store really belongs to that store.</summary>
/// <remarks>
/// If a user copies a backup over a crashed node's store, the old log remains, and SQLite would apply its pages to the backup.
/// SQLite does not notice the mismatch, and only a device's store has a <see cref="WalStamp"/>.
/// Otherwise the database gets an integrity check together with the log. If that fails but the database is intact without the log, the log is renamed.
/// </remarks>
internal static class SqliteWal
{
    /// <summary>Renames a log that belongs to another database. Returns its new path, or null if nothing was renamed.</summary>
    internal static string? SetAsideIfForeign(string path, StoreCipher? cipher = null)
    {
        string log = path + "-wal";
        if (!File.Exists(path) || !File.Exists(log) || new FileInfo(log).Length <= HeaderBytes) return null;
        if (IsInWalMode(path) && (WalStamp.Matches(path, cipher) || IsIntact(path, cipher))) return null;
        string aside = UnusedPath(path + "-wal.foreign");
        File.Move(log, aside);
        bool isIntact = false;
        try
        {
            File.Delete(path + "-shm");
            isIntact = IsIntact(path, cipher);
            return isIntact ? aside : null;
        }
        finally
        {
            // If the database is damaged even without the write-ahead log, the log was not the cause, so move it back.
            // This overwrites the empty log that the integrity check created.
            if (!isIntact) File.Move(aside, log, overwrite: true);
        }
    }

    /// <summary>Returns whether the database passes SQLite's <c>quick_check</c>.</summary>
    internal static bool IsIntact(string path, StoreCipher? cipher = null)
    {
        try
        {
            using var session = new SqliteSession(path, SessionMode.ReadWrite, CacheKibibytes, cipher: cipher);
            var result = session["PRAGMA quick_check(1)"];
            return result.Step() && result.Text(0) == "ok";
        }
        catch (JournalException e) when (e.Fault is JournalFault.Corrupt or JournalFault.NotADatabase)
        {
            return false;
        }
    }

    /// <summary>Appends "-1", "-2" and so on to the path, and returns the first such path at which no file exists.</summary>
    internal static string UnusedPath(string path)
    {
        int number = 1;
        while (File.Exists($"{path}-{number}")) number++;
        return $"{path}-{number}";
    }

    // Returns whether the database header says WAL mode. A store sets that mode before it writes a write-ahead log.
    // So if the mode is not set, as in a fresh backup, any log beside the file belongs to another database.
    private static bool IsInWalMode(string path)
    {
        Span<byte> header = stackalloc byte[WriteVersionAt + 1];
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length && header[WriteVersionAt] == WalWriteVersion;
    }

    internal const string SetAsideMessage =
        "The write-ahead log belonged to another store, as after a restore by hand: it was renamed to {0}, and can be deleted";

    private const int HeaderBytes = 32;
    private const int WriteVersionAt = 18;
    private const byte WalWriteVersion = 2;
    private const int CacheKibibytes = 32 << 10;
}
