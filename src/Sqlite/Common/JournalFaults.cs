using Hhs.Actors.Journal;
using Hhs.Replicas;
using SQLitePCL;

namespace Hhs.Sqlite;

/// <summary>Turns SQLite's result codes and file errors into exceptions whose messages tell the user what to do.</summary>
internal static class JournalFaults
{
    internal static JournalException FromSqlite(int code, string detail, string path, Exception? inner)
    {
        // Treat a short read as corruption: the file has fewer pages than its header says.
        if (code == raw.SQLITE_IOERR_SHORT_READ) code = raw.SQLITE_CORRUPT;
        int primary = code & 0xff;
        var fault = primary switch
        {
            // Treat these I/O errors as a full disk. SQLite reports them when it has no space for its side files (-wal, -shm).
            raw.SQLITE_IOERR when code == raw.SQLITE_IOERR_SHMSIZE || IsFull(path) => JournalFault.Full,
            raw.SQLITE_BUSY or raw.SQLITE_LOCKED => JournalFault.Locked,
            raw.SQLITE_FULL => JournalFault.Full,
            raw.SQLITE_NOTADB => JournalFault.NotADatabase,
            raw.SQLITE_CANTOPEN or raw.SQLITE_READONLY or raw.SQLITE_PERM or raw.SQLITE_AUTH => JournalFault.Unwritable,
            // These codes all count as corruption. The schema was valid at opening, so a missing table or a violated constraint means that
            // the file was damaged since.
            raw.SQLITE_CORRUPT or raw.SQLITE_ERROR or raw.SQLITE_CONSTRAINT or raw.SQLITE_MISMATCH => JournalFault.Corrupt,
            _ => JournalFault.InputOutput,
        };
        // If the disk is gone, SQLite reports the file as damaged or as impossible to open.
        bool mayBeTheDisk = fault is JournalFault.Corrupt or JournalFault.InputOutput or JournalFault.Unwritable;
        if (mayBeTheDisk && IsDiskUnavailable(path)) (fault, detail) = (JournalFault.InputOutput, "its disk does not answer");
        string advice = fault == JournalFault.Full
            ? $"Free some space on the disk {MountPointOf(path)}, or raise the store's size limit; then it takes writes again."
            : Advice(fault);
        return new(fault, $"The journal {path}: {detail} (SQLite code {code}). {advice}", inner)
        {
            Cause = detail,
            IsTransient = fault is JournalFault.Full or JournalFault.InputOutput or JournalFault.Locked or JournalFault.Unwritable,
        };
    }

    internal static JournalException Of(JournalFault fault, string path, string detail, Exception? inner = null) =>
        new(fault, $"The journal {path}: {detail}. {Advice(fault)}", inner) { Cause = detail };

    /// <summary>Returns the mount point of the disk that contains the file, or the file's full path if that is unknown.</summary>
    private static string MountPointOf(string path)
    {
        path = Path.GetFullPath(path);
        try
        {
            var mountPoints = DriveInfo.GetDrives()
                .Select(disk => disk.Name)
                .Where(disk => path.StartsWith(Path.EndsInDirectorySeparator(disk) ? disk : disk + Path.DirectorySeparatorChar, StringComparison.Ordinal));
            return mountPoints.MaxBy(disk => disk.Length) ?? path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return path;
        }
    }

    /// <summary>Returns whether the disk of a store has failed or was removed.</summary>
    internal static bool IsDiskUnavailable(string path)
    {
        try
        {
            // Test the disk by flushing a file, because a read could be served from the cache.
            // Use the small .holder file beside the store for that.
            // The store's own file is unsuitable, because closing it would release SQLite's locks.
            using var holderFile = File.OpenHandle(path + StoreLock.HolderSuffix, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            FileFlush.Flush(holderFile, path);
            return false;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static bool IsFull(string path) => FreeDiskBytes(path) < FreeBytesToOpen;

    /// <summary>Returns the free bytes on the disk that contains the file, or null if the system does not report them.</summary>
    internal static long? FreeDiskBytes(string path)
    {
        try
        {
            // Prefer the folder, because listing the mount points is slow, and a phone's sandbox hides some of them.
            string? folder = Path.GetDirectoryName(Path.GetFullPath(path));
            return new DriveInfo(Directory.Exists(folder) ? folder : MountPointOf(path)).AvailableFreeSpace;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private const long FreeBytesToOpen = 64 << 10;

    private static string Advice(JournalFault fault) => fault switch
    {
        JournalFault.Corrupt => "Stop the node, keep a copy of the file, "
            + "and copy the intact records into a new one with 'hhs verify --salvage FOLDER'; peers supply the rest again.",
        JournalFault.DamagedRecord => "The record and those based on it are in quarantine; reopen the object, and peers supply them again.",
        JournalFault.ForeignSchema => "It belongs to another program and was left alone: give this node another data directory.",
        JournalFault.Full => "Free some space there.",
        JournalFault.InputOutput => "If the disk was removed, put it back; otherwise check the disk and the system log. Nothing is stored until then.",
        JournalFault.Locked => "Stop the other process that uses it, or give this node another data directory.",
        JournalFault.NewerSchema => "Run the newer release again; an older one cannot read its stores.",
        JournalFault.NotADatabase => "Move the file away to start afresh (peers supply what they have), or restore a backup.",
        JournalFault.Unwritable => "Check that the directory exists and that this user may write to it.",
        _ => "",
    };
}
