using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer;

/// <summary>Locks an app's folder, and opens or erases the store in it. <see cref="DeviceFiles"/> lists the files.</summary>
/// <remarks>The lock outlasts the open store, so that the next user's peer cannot enter the folder while it is being erased.</remarks>
/// <param name="folder">The folder as the app has named it.</param>
/// <param name="warn">Receives warnings, also after the opening. It must not block.</param>
[UnsupportedOSPlatform("browser")]
internal sealed class StoreFolder(string folder, Action<string> warn)
{
    private IDisposable? _folderLock;

    public DeviceFiles Files { get; } = new(Path.GetFullPath(HomeFolder.Resolve(folder)
        ?? throw new JournalException(JournalFault.Unwritable, $"There is no home folder for {folder}: give an absolute path.")));

    /// <inheritdoc cref="StoreMigration.Progress"/>
    public required Action<double> Progress { get; init; }

    /// <summary>Receives the device's key before a migration begins.</summary>
    public required Action<PublicKey> OldKeyRead { get; init; }

    /// <inheritdoc cref="StoreMigration.Cancel"/>
    public CancellationToken Cancel { get; init; }

    /// <summary>The bytes of <see cref="HhsPeer.StoreKey"/>, or null for a plain store.</summary>
    public byte[]? Key { get; init; }

    /// <summary>The value of <see cref="HhsPeer.OldStoreKeys"/>.</summary>
    public IReadOnlyList<byte[]?> OldKeys { get; init; } = [];

    /// <summary>The database's current cipher. Once the store is open, it has the <see cref="Key"/>.</summary>
    public StoreCipher? Cipher { get; private set; }

    /// <summary>The copies of damaged stores that the peer has made in all its attempts to open. The user could not save them yet.</summary>
    public List<string> NewRescueCopies { get; init; } = [];

    private StoreRepair Repair => new(Files, warn, Cipher) { CopyKept = NewRescueCopies.Add };

    /// <summary>Opens the store, and passes it to its owner. The store is first created, migrated, repaired or encrypted if necessary.</summary>
    /// <param name="start">Creates the owner. If its first reads meet a corrupt database, it is called again after the repair.</param>
    /// <exception cref="JournalException">The store cannot be opened. The message names the cause, and the folder is unlocked.</exception>
    public T Open<T>(Func<DeviceJournal, T> start)
    {
        if (Key is null && OldKeys.Count > 0) throw new ArgumentException("HhsPeer.OldStoreKeys is set, but StoreKey is null: set it to the new key.");
        try
        {
            var wanted = Key is null ? null : new StoreCipher(Key);
            LockAndPrepare(wanted);
            if (wanted is not null && Cipher != wanted) Cipher = RunOrRepair(() => ChangeKey(wanted));
            return RunOrRepair(() => Start(start));
        }
        catch (Exception failure)
        {
            Unlock();
            if (failure is IOException or UnauthorizedAccessException) throw StoreErrors.OfFolder(Files, failure);
            if (failure is JournalException { Cause: not null } refused) throw StoreErrors.OfDatabase(Files, refused);
            throw;
        }
    }

    /// <summary>Deletes all files of the closed store. Other files in the folder stay.</summary>
    public void Erase()
    {
        KeyFile.In(Files.Folder)!.Erase();
        Repair.DeleteDamagedCopies();
        File.Delete(Files.OldPieces);
        // After a crash, the app must find the current database or none. So old copies go first, and the write-ahead log goes last.
        foreach (string suffix in (string[])["-wal.foreign*", ".*", "", "-*"])
            Array.ForEach(Directory.GetFiles(Files.Folder, DeviceFiles.DatabaseName + suffix, ExactPatterns), File.Delete);
        if (OperatingSystem.IsWindows()) Unlock();   // Windows cannot delete an open file.
        File.Delete(Files.Marker);
        FolderFlush.Flush(Files.Folder);
    }

    public void Unlock() => _folderLock?.Dispose();

    private void LockAndPrepare(StoreCipher? wanted)
    {
        bool wasUsed = new FileInfo(Files.Marker) is { Exists: true, Length: > 0 };
        bool hasDatabase = File.Exists(Files.Database);
        if (File.Exists(Path.Join(Files.Folder, KeyFile.NodeStore)) && !wasUsed && !hasDatabase)
            throw new JournalException(JournalFault.ForeignSchema, $"{Files.Folder} is the folder of a node: choose another one, and sync with the node.");
        if (OperatingSystem.IsWindows()) RestrictFolder();
        else Directory.CreateDirectory(Files.Folder);
        // The check runs under the lock. But taking the lock would add the marker to a folder that is then refused.
        if (!File.Exists(Files.Marker)) FindKey(marker: null);
        if (wasUsed && !hasDatabase && wanted is null && OldStoreKey.Read(Files.Marker) is { } key) OldKeyRead(key);
        _folderLock = new StoreMigration(Files) { Warn = warn, Progress = Progress, Cancel = Cancel, Locked = FindKey }.LockAndRun();
        if (!hasDatabase && File.Exists(Files.DamagedCopy)) NewRescueCopies.Add(Files.DamagedCopy);
        new StoreKeyChange(Files, Progress, Cancel).DeleteDraft();
        Repair.RunIfRequested();
        if (wasUsed && !File.Exists(Files.Database))
            warn($"{Files.Database} is missing, so the app starts with an empty store and a new key. A backup must include the whole folder.");

        void FindKey(IStoreFile? marker) => Cipher = new StoreKeyCheck(Files, wanted).FindKey(marker, OldKeys);
    }

    // On Windows, SQLite's side files get the permissions of the folder. A folder that also has the app's own files keeps them.
    [SupportedOSPlatform("windows")]
    private void RestrictFolder()
    {
        OwnerAccess.CreateFolder(Files.Folder);
        var folder = new DirectoryInfo(Files.Folder);
        string[] names = [DeviceFiles.DatabaseName, DeviceFiles.MarkerName, DeviceFiles.OldPiecesName, KeyFile.FileName];
        FileInfo[] own = [.. names.SelectMany(name => folder.GetFiles(name + "*"))];
        if (own.Length == folder.GetFileSystemInfos().Length && OwnerAccess.TryRepair(folder)) return;
        foreach (var file in own) OwnerAccess.TryRepair(file);
    }

    private StoreCipher ChangeKey(StoreCipher wanted)
    {
        // The change deletes rescue copies, because they lack the new key. Opening without the change would make the app discard its old key.
        if (NewRescueCopies.Find(File.Exists) is { } copy) throw UnsavedCopy(copy);
        // Opening checks the database, and the write-ahead log that a crash has left.
        new DeviceJournal(this, warn).Dispose();
        new StoreKeyChange(Files, Progress, Cancel).Run(Cipher, wanted);
        return wanted;
    }

    private T RunOrRepair<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.Corrupt)
        {
            Repair.Run();
            return work();
        }
    }

    private T Start<T>(Func<DeviceJournal, T> start)
    {
        var store = new DeviceJournal(this, warn);
        try
        {
            store.WarnOfKnownDamage();
            new UserSetting(store).Recover(warn);
            return start(store);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    private static JournalException UnsavedCopy(string copy) => new(
        JournalFault.InputOutput,
        $"The store was damaged and has been rebuilt, but does not have its new key yet. The change of the key deletes the old file {copy}. "
            + $"To keep it, move {Path.GetFileName(copy)}* out of the folder. Then start the app again.");

    // By default, "device.db.*" would also match "device.db".
    private static readonly EnumerationOptions ExactPatterns = new() { MatchType = MatchType.Simple, AttributesToSkip = 0, IgnoreInaccessible = false };
}
