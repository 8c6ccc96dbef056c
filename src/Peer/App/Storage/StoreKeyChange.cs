using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer;

/// <summary>Replaces a device's closed database by a copy with another key. The caller holds the folder's lock.</summary>
/// <remarks>
/// One rename commits the change, so a crash leaves a whole store with one of the two keys.
/// All other files with old data are deleted before it, so none remains beside a database that has the new key.
/// </remarks>
/// <param name="files">The folder.</param>
/// <param name="progress">Receives the finished share, from 0 to 1.</param>
/// <param name="cancel">Cancels a change whose copy is not complete yet.</param>
[UnsupportedOSPlatform("browser")]
internal sealed class StoreKeyChange(DeviceFiles files, Action<double> progress, CancellationToken cancel)
{
    private string Draft => files.Database + ".encrypting";

    /// <param name="oldCipher">The database's key, or null if it is plain.</param>
    /// <param name="newCipher">The key that it gets.</param>
    public void Run(StoreCipher? oldCipher, StoreCipher newCipher)
    {
        // The command line takes only this lock, and not the folder's.
        using var storeLock = StoreLock.Take(files.Database);
        try
        {
            SnapshotFiles.RunWithRoom(files.Database, () => WriteDraft(oldCipher, newCipher));
            ReportOrCancel(CopyShare);
            DeleteOldData();
            progress(CopyShare);
            File.Move(Draft, files.Database, overwrite: true);
            FolderFlush.Flush(files.Folder);
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.Full)
        {
            throw DiskFull(failure);
        }
        finally
        {
            DeleteDraft();
        }
        progress(1);
    }

    /// <summary>Deletes the copy, which a killed process may have left behind.</summary>
    public void DeleteDraft() => DeleteWithSideFiles(Draft);

    private void WriteDraft(StoreCipher? oldCipher, StoreCipher newCipher)
    {
        DeleteDraft();
        using var source = new SqliteSession(files.Database, SessionMode.ReadWrite, CacheKibibytes, cipher: oldCipher);
        // The old database must be whole without its write-ahead log, which is deleted before the commit.
        source.EmptyLog();
        TempFiles.CreateForOwner(Draft);
        using var target = new SqliteSession(Draft, SessionMode.ReadWrite, CacheKibibytes, cipher: newCipher);
        ReportOrCancel(0);
        new SqliteRowCopy(source, target, share => ReportOrCancel(share * CopyShare)).Run();
    }

    private void DeleteOldData()
    {
        foreach (string copy in (string[])[files.Draft, files.RepairDraft, files.DamagedDatabase]) DeleteWithSideFiles(copy);
        foreach (string suffix in (string[])["-wal", "-shm", "-journal", SqliteVacuum.CopySuffix]) DeleteWithSideFiles(files.Database + suffix);
        File.Delete(files.DamagedCopy);
        File.Delete(files.OldPieces);
        FolderFlush.Flush(files.Folder);
    }

    private void DeleteWithSideFiles(string path) => Array.ForEach(Directory.GetFiles(files.Folder, Path.GetFileName(path) + "*"), File.Delete);

    private void ReportOrCancel(double share)
    {
        progress(share);
        cancel.ThrowIfCancellationRequested();
    }

    private JournalException DiskFull(JournalException failure) => new(
        JournalFault.Full,
        $"{files.Database} cannot get its new key, because the disk is full. Free a little more space than the file takes, and try again. "
            + "Until then, the store opens with its old StoreKey.",
        failure);

    private const double CopyShare = 0.99;
    private const int CacheKibibytes = 2 << 10;
}
