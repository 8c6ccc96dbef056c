using System.Globalization;
using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Free space of a SQLite store: measures it, and rewrites the file (VACUUM) to shrink it or to erase deleted data.</summary>
/// <remarks>
/// A rewrite puts all data into a copy and then into the write-ahead log, so it needs free disk space of twice the data's size.
/// The caller holds the journal's write lock, or is still opening the store.
/// </remarks>
internal sealed class SqliteDiskSpace(SqliteConnections connections, SqliteOptions options)
{
    private SqliteSession Writer => connections.Writer;

    /// <summary>Returns the bytes of the unused pages inside the file. Later writes reuse those pages.</summary>
    internal long UnusedBytes() => Writer.QueryNumber("PRAGMA freelist_count") * Writer.QueryNumber("PRAGMA page_size");

    /// <summary>Shrinks a file that is at least half unused, if the rewrite is short enough and fits on the disk.</summary>
    internal void ShrinkIfMostlyUnused()
    {
        long pageBytes = Writer.QueryNumber("PRAGMA page_size");
        long free = Writer.QueryNumber("PRAGMA freelist_count") * pageBytes;
        long all = Writer.QueryNumber("PRAGMA page_count") * pageBytes;
        if (free < FreeBytesMin || free < all / 2) return;
        if (all - free > options.RewrittenBytesMax) return;
        long needed = 2 * (all - free);
        if (JournalFaults.FreeDiskBytes(connections.Path) is { } available && available < needed + FreeBytesMin)
        {
            options.Log?.Invoke(string.Create(
                CultureInfo.InvariantCulture,
                $"{free >> 20} MiB of the store {connections.Path} are free. "
                    + $"To give them back, {(needed + FreeBytesMin) >> 20} MiB have to be free on the disk "
                    + $"when the store is opened; until then they are reused for new data"));
            return;
        }
        if (all - free > LogAboveBytes)
            options.Log?.Invoke(string.Create(CultureInfo.InvariantCulture, $"The store gives {free >> 20} MiB back to the disk"));
        SqliteVacuum.Run(connections);
        SqliteConnections.TryCheckpoint(Writer);
    }

    /// <summary>Rewrites the database into its write-ahead log, without the deleted data that lies in its unused space.</summary>
    /// <exception cref="JournalException">The disk is too full.</exception>
    internal void Rewrite()
    {
        string path = connections.Path;
        long used = (Writer.QueryNumber("PRAGMA page_count") - Writer.QueryNumber("PRAGMA freelist_count")) * Writer.QueryNumber("PRAGMA page_size");
        if (JournalFaults.FreeDiskBytes(path) < 2 * used)
            throw JournalFaults.Of(JournalFault.Full, path, $"it must be rewritten, which needs {(2 * used >> 20) + 1} MiB on its disk");
        if (used > LogAboveBytes) options.Log?.Invoke("The store is being rewritten, to erase deleted data");
        SqliteVacuum.Run(connections);
    }

    private const long FreeBytesMin = 1 << 20;

    // The user gets a log message before a VACUUM of more than this many bytes, because it takes noticeably long.
    private const long LogAboveBytes = 256 << 20;
}
