using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>A file that holds disk space for a device's store, so that the user can still open it and delete data on a full disk.</summary>
/// <remarks>
/// SQLite needs free space even to delete, because every change goes through the write-ahead log.
/// Large appends cannot use the reserve. Small ones, such as the removal of an item, can use a quarter. Other writes can use all of it.
/// The caller holds the journal's write lock.
/// </remarks>
internal sealed class DiskReserve(SqliteConnections connections)
{
    private long _bytes;

    /// <summary>Gives a store's reserve back to the disk.</summary>
    internal static void Release(string storePath)
    {
        string path = storePath + Suffix;
        // Deleting alone frees nothing while another process, such as a backup program, has the file open.
        IgnoreFileErrors(() => File.OpenHandle(path, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose());
        IgnoreFileErrors(() => File.Delete(path));
    }

    /// <summary>Runs a commit. If the disk is full, makes room and runs it once more.</summary>
    /// <param name="appendedBytes">The size of the commit's new entries, or 0 if it may use the whole reserve.</param>
    /// <param name="commit">The commit. It must change nothing if it fails.</param>
    internal void Run(long appendedBytes, Action commit)
    {
        try
        {
            Fill(FullBytes);
            RequireRoom(appendedBytes);
            commit();
        }
        catch (JournalException e) when (e.Fault == JournalFault.Full)
        {
            // Emptying the log frees its space, but the database must first grow by the log's new pages.
            Release(connections.Path);
            _bytes = 0;
            SqliteConnections.TryCheckpoint(connections.Writer);
            Fill(BytesToKeep(appendedBytes));
            RequireRoom(appendedBytes);
            commit();
        }
    }

    private static long BytesToKeep(long appendedBytes) => appendedBytes switch
    {
        0 => 0,
        <= SmallAppendBytes => FullBytes * 3 / 4,
        _ => FullBytes,
    };

    private void RequireRoom(long appendedBytes)
    {
        // A commit that fits into the log but not into the database as well would keep the log from ever being emptied.
        bool isTooLarge = appendedBytes > ChunkBytes && FreeDiskBytes() < 2 * appendedBytes;
        if (isTooLarge || _bytes < BytesToKeep(appendedBytes)) throw JournalFaults.Of(JournalFault.Full, connections.Path, "the disk is full");
    }

    private long? FreeDiskBytes() => JournalFaults.FreeDiskBytes(connections.Path);

    // Grows the file as far as the disk allows. If it fails for another reason than a full disk, the store works without a reserve.
    private void Fill(long bytes)
    {
        if (_bytes >= bytes) return;
        IgnoreFileErrors(() =>
        {
            string path = connections.Path + Suffix;
            if (!File.Exists(path)) TempFiles.CreateForOwner(path);
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            byte[] chunk = new byte[ChunkBytes];
            for (_bytes = RandomAccess.GetLength(file); _bytes < bytes; _bytes += chunk.Length)
            {
                Random.Shared.NextBytes(chunk);   // Zeros would take no space on a file system that compresses.
                RandomAccess.Write(file, chunk, _bytes);
            }
        });
        if (_bytes < bytes && FreeDiskBytes() > FullBytes) _bytes = bytes;
    }

    private static void IgnoreFileErrors(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // The commit that follows reports the state of the disk.
        }
    }

    /// <summary>The suffix of the reserve's file name.</summary>
    internal const string Suffix = ".reserve";

    private const int FullBytes = 2 << 20;
    private const int ChunkBytes = 64 << 10;
    private const int SmallAppendBytes = 2 << 10;
}
