using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Keeps snapshots in files beside a database, so that they are in no backup, and deleting them frees space at once.</summary>
/// <remarks>
/// A snapshot's salt is not in its file, but in the setting <see cref="StoreKeys.Index"/>. Every release deletes that setting with the object,
/// which makes the file unreadable. The file is named after the salt's hash, so it does not reveal the objects of an encrypted store.
/// </remarks>
/// <param name="journal">The store of the settings.</param>
/// <param name="storePath">The full path with which the files' names begin.</param>
internal sealed class SnapshotFiles(IJournal journal, string storePath) : ISnapshotStore
{
    public byte[]? Read(ContentHash objectId)
    {
        byte[]? snapshot = null;
        Try(() =>
        {
            if (SaltOf(objectId) is { } salt) snapshot = [.. salt, .. File.ReadAllBytes(PathOf(salt))];
        });
        return snapshot;
    }

    public bool HasRoom(long bytes) => JournalFaults.FreeDiskBytes(storePath) is not { } free || free >= bytes + SpareBytes;

    public void Write(ContentHash objectId, byte[] snapshot)
    {
        byte[] salt = snapshot[..SnapshotCipher.SaltBytes];
        string path = PathOf(salt);
        Delete(objectId);
        bool isWritten = Try(() =>
        {
            // The setting comes first, so that another thread never takes the file for an orphan.
            journal.PutSetting(StoreKeys.Index + objectId, salt);
            TempFiles.CreateForOwner(path);
            File.WriteAllBytes(path, snapshot.AsSpan(salt.Length));
        });
        if (!isWritten) TryDelete(path);
    }

    public void Delete(ContentHash objectId) => Try(() =>
    {
        if (SaltOf(objectId) is { } salt) File.Delete(PathOf(salt));
    });

    /// <summary>Deletes the files that have lost their setting, for example because a backup was restored.</summary>
    public void DeleteOrphans() => Try(() =>
    {
        if (FilesOf(storePath) is not [_, ..] files) return;
        var salts = journal.Settings(StoreKeys.Index).Where(setting => setting.Value.Length == SnapshotCipher.SaltBytes);
        foreach (string orphan in files.Except(salts.Select(salt => PathOf(salt.Value.Span)))) TryDelete(orphan);
    });

    /// <summary>Deletes all snapshots of a store. Returns true if that has freed space.</summary>
    public static bool DeleteAll(string storePath) => FilesOf(Path.GetFullPath(storePath)).Count(TryDelete) > 0;

    /// <summary>Runs a write. If the disk is full, deletes the store's snapshots and runs it again.</summary>
    public static void RunWithRoom(string storePath, Action write)
    {
        try
        {
            write();
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.Full)
        {
            if (!DeleteAll(storePath)) throw;
            write();
        }
    }

    private byte[]? SaltOf(ContentHash objectId) =>
        journal.TryGetSetting(StoreKeys.Index + objectId, out var salt) && salt.Length == SnapshotCipher.SaltBytes ? salt.ToArray() : null;

    private string PathOf(ReadOnlySpan<byte> salt) => storePath + Infix + Convert.ToHexStringLower(ContentHash.Of(salt).ToBytes(), 0, NameBytes);

    // The whole name must match, because an operator may have named a copy of the store "store.db.snapshot-monday".
    private static string[] FilesOf(string storePath)
    {
        string prefix = storePath + Infix;
        string[] files = [];
        Try(() => files = Directory.GetFiles(Path.GetDirectoryName(prefix)!, Path.GetFileName(prefix) + "*"));
        return Array.FindAll(files, file => file.Length == prefix.Length + (2 * NameBytes) && file[prefix.Length..].All(char.IsAsciiHexDigitLower));
    }

    private static bool TryDelete(string path) => Try(() => File.Delete(path));

    private static bool Try(Action access)
    {
        try
        {
            access();
            return true;
        }
        // .NET throws ArgumentOutOfRangeException at a file size limit.
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException or JournalException)
        {
            return false;
        }
    }

    private const string Infix = ".snapshot-";
    private const int NameBytes = 16;
    private const int SpareBytes = 16 << 20;
}
