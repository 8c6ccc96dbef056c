using Hhs.Actors.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Peer.Store;

namespace Hhs.Peer.App;

/// <summary>Opens and erases the store in an app's folder. Opening fails with a <see cref="JournalException"/> that explains the cause.</summary>
internal sealed class StoreFolder(string folder)
{
    private readonly string _path = Path.GetFullPath(HomeFolder.Resolve(folder)
        ?? throw new JournalException(JournalFault.Unwritable, $"There is no home folder for {folder}: give an absolute path."));

    private string RecordsPath => Path.Join(_path, RecordsName);

    private string PiecesPath => Path.Join(_path, "attachments.hhs");

    /// <summary>Opens the store, and creates the folder and its files if they do not exist.</summary>
    /// <param name="bytesMax">The size in bytes above which the store refuses new entries.</param>
    /// <param name="warn">Receives warnings about damage. A damaged store still opens.</param>
    public FileJournal Open(long bytesMax, Action<string> warn)
    {
        if (File.Exists(Path.Join(_path, KeyFile.NodeStore)))
            throw new JournalException(JournalFault.ForeignSchema, $"{_path} is the folder of a node: choose another one, and sync with the node.");
        var files = new List<StoreFile>();
        try
        {
            Directory.CreateDirectory(_path);
            foreach (string path in (string[])[RecordsPath, PiecesPath]) files.Add(new(path));
            long length = files[0].Length;
            if (length == 0) FolderFlush.FlushAllAbove(RecordsPath);
            var store = new FileJournal(files[0], files[1], ReservedBytes) { BytesMax = bytesMax };
            store.RecoveryKey = new StoreKeyFile(KeyFile.In(_path)!, store);
            if (store.Quarantine.Count > 0) warn(DamageWarning(store.Quarantine));
            if (store.Quarantine.Count > 0 && !store.TryGetSetting(StoreKeys.Identity, out _))
                warn("The device's key is lost, so a new key is generated. To read your private data again, use the recovery phrase in a new folder.");
            if (files[0].Length < length)
                warn($"The end of {RecordsPath} was discarded: a crash interrupted a write before it returned, or the file is damaged.");
            new UserSetting(store).Recover(warn);
            return store;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JournalException)
        {
            files.ForEach(file => file.Dispose());
            throw ToJournalException(failure);
        }
    }

    /// <summary>Deletes the files of a closed store. The main file is deleted last, because it contains the device's key.</summary>
    public void Erase()
    {
        KeyFile.In(_path)!.Erase();
        File.Delete(PiecesPath);
        File.Delete(RecordsPath);
        FolderFlush.Flush(_path);
    }

    /// <summary>Returns the free bytes on the folder's disk; null if the operating system does not report them.</summary>
    public long? FreeBytes()
    {
        try
        {
            return new DriveInfo(_path).AvailableFreeSpace;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private string DamageWarning(IReadOnlyList<QuarantinedRecord> quarantine)
    {
        // Each quarantine record describes one loss. A record without an entry id may cover many lost changes, so the count is then only a lower bound.
        string qualifier = quarantine.Any(record => record.Entry is null) ? "at least " : "";
        return $"{RecordsPath} is damaged. Missing changes: {qualifier}{quarantine.Count}. They will be fetched again from a peer that has them.";
    }

    private JournalException ToJournalException(Exception failure) => failure switch
    {
        JournalException { Fault: var fault } => new(fault, $"{RecordsPath} cannot be opened: {failure.Message}", failure),
        IOException { HResult: LockedOnLinux or LockedOnApple or LockedOnWindows } =>
            new(JournalFault.Locked, $"{_path} is in use by another process, or by another HhsPeer: close that one, or choose another folder.", failure),
        _ => new(JournalFault.Unwritable, $"The folder {_path} cannot be written: {failure.Message}", failure),
    };

    /// <summary>The name of the store's main file, which holds the entries and settings.</summary>
    public const string RecordsName = "store.hhs";

    // The disk space that attachments must leave free, so that changes to ordinary objects can still be stored.
    private const long ReservedBytes = 2 << 20;
    private const int LockedOnLinux = 11, LockedOnApple = 35, LockedOnWindows = unchecked((int)0x80070020);
}
