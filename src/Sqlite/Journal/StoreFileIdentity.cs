using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Detects that the files of an open SQLite store were deleted, moved or replaced.</summary>
/// <remarks>
/// On Unix, writing to a deleted file or to an unmounted disk gives no error.
/// So each commit first checks that the paths still lead to the files that were opened.
/// </remarks>
internal sealed class StoreFileIdentity(string path)
{
    private FileIdentity?[] _numbers = [];

    /// <summary>Whether the database, -wal, -shm and lock files are still the ones that were opened. False if any was deleted, moved or replaced.</summary>
    internal bool IsInPlace
    {
        get
        {
            for (int i = 0; i < _numbers.Length; i++)
            {
                if (FileIdentity.Of(path + Suffixes[i]) != _numbers[i]) return false;
            }
            return true;
        }
    }

    /// <summary>Whether the database file is still the one that was opened, regardless of its side files.</summary>
    internal bool IsSameDatabase => FileIdentity.Of(path) == _numbers[0];

    /// <summary>Remembers the file system identities of the store's files, so that a later deletion or replacement can be detected.</summary>
    internal void Record() => _numbers = Array.ConvertAll(Suffixes, suffix => FileIdentity.Of(path + suffix));

    /// <summary>Creates the error for a store whose files are missing. It is transient, because they may be put back.</summary>
    internal JournalException MissingError(string reason)
    {
        string message = $"The journal {path}: {reason}. Nothing more is stored until it is back: "
            + "put the folder back as it was, or restart the node to use what is there.";
        return new(JournalFault.Unwritable, message) { Cause = reason, IsTransient = true };
    }

    private static readonly string[] Suffixes = ["", "-wal", "-shm", StoreLock.Suffix];
}
