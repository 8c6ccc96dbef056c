using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>A random number that proves in constant time that a write-ahead log belongs to a device's database.</summary>
/// <remarks>
/// Apps are usually killed rather than closed, so most starts find a log. Without the stamp, <see cref="SqliteWal"/> would read the whole store.
/// The first commit after each checkpoint draws a new stamp and keeps the previous one.
/// The database file alone then has the previous stamp, or the new one once the next checkpoint has begun. An older copy has neither.
/// </remarks>
internal static class WalStamp
{
    /// <summary>Returns whether the next commit is the first after a checkpoint. Call it outside a transaction.</summary>
    internal static bool IsDue(SqliteSession writer)
    {
        var status = writer["PRAGMA wal_checkpoint(NOOP)"];
        status.Step();
        long frames = status.Integer(1), copiedFrames = status.Integer(2);
        status.Reset();
        return frames >= 0 && frames == copiedFrames;
    }

    /// <summary>Draws a new stamp, in the caller's transaction.</summary>
    internal static void Renew(SqliteSession writer) => writer["UPDATE wal_stamp SET previous = latest, latest = random()"].Run();

    /// <summary>Returns true if the log belongs to the database. False means that the stamps differ, are absent or cannot be read.</summary>
    internal static bool Matches(string path, StoreCipher? cipher = null)
    {
        try
        {
            // An immutable connection ignores the log.
            using var withoutLog = new SqliteSession(path, SessionMode.ReadOnly, CacheKibibytes, immutable: true, cipher: cipher);
            if (!withoutLog.IsDeviceStore) return false;
            long stamp = withoutLog.QueryNumber("SELECT latest FROM wal_stamp");
            using var withLog = new SqliteSession(path, SessionMode.ReadWrite, CacheKibibytes, cipher: cipher);
            return withLog["SELECT ? IN (previous, latest) FROM wal_stamp"].Bind(stamp).First() == 1;
        }
        catch (JournalException)
        {
            return false;
        }
    }

    private const int CacheKibibytes = 64;
}
