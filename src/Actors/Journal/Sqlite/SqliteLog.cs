using Microsoft.Data.Sqlite;

namespace Hhs.Actors.Journal;

/// <summary>The write-ahead log that a crash leaves beside a store, and that belongs to that very file.</summary>
/// <remarks>
/// Whoever puts a backup in the place of a crashed node's store leaves its log there, and SQLite lays the log's pages over
/// those of the backup. Nothing in the two says that they are strangers. So what a crash has left is checked as a whole,
/// which reads the file once, and the log is set aside if the file is whole without it and not with it.
/// </remarks>
internal static class SqliteLog
{
    /// <summary>Sets aside a log that is not of this file; answers where it is then.</summary>
    internal static string? SetAsideIfForeign(string path)
    {
        string log = path + "-wal";
        if (!File.Exists(path) || !File.Exists(log) || new FileInfo(log).Length <= HeaderBytes) return null;
        if (HasLogs(path) && IsWhole(path)) return null;
        string aside = FreeName(path + "-wal.foreign");
        File.Move(log, aside);
        bool whole = false;
        try
        {
            File.Delete(path + "-shm");
            whole = IsWhole(path);
            return whole ? aside : null;
        }
        finally
        {
            if (!whole) File.Move(aside, log, overwrite: true);   // the log is not what is wrong; looking has made an empty one
        }
    }

    /// <summary>Whether all pages of a database fit together.</summary>
    internal static bool IsWhole(string path)
    {
        try
        {
            using var session = new SqliteSession(path, SqliteOpenMode.ReadWrite, CacheKibibytes);
            var answer = session["PRAGMA quick_check(1)"];
            return answer.Step() && answer.Text(0) == "ok";
        }
        catch (JournalException e) when (e.Fault is JournalFault.Corrupt or JournalFault.NotADatabase)
        {
            return false;
        }
    }

    /// <summary>The first name with a number behind it that no file has.</summary>
    internal static string FreeName(string path)
    {
        int number = 1;
        while (File.Exists($"{path}-{number}")) number++;
        return $"{path}-{number}";
    }

    // A store says in its header that it has logs before its first one is written; a fresh copy does not.
    private static bool HasLogs(string path)
    {
        Span<byte> header = stackalloc byte[WriteVersionAt + 1];
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length && header[WriteVersionAt] == WriteVersionOfLogs;
    }

    internal const string SetAsideMessage =
        "The write-ahead log belonged to another store, as after a restore by hand: it was renamed to {0}, and can be deleted";

    private const int HeaderBytes = 32;
    private const int WriteVersionAt = 18;
    private const byte WriteVersionOfLogs = 2;
    private const int CacheKibibytes = 32 << 10;
}
