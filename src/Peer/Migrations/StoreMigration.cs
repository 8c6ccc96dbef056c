using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Locks a device's folder, and migrates the store of an earlier release to SQLite.</summary>
/// <remarks>
/// <para>
/// The inputs are <c>store.hhs</c> and <c>attachments.hhs</c>, and the output is <c>device.db</c>. Both formats share <c>recovery.key</c>.
/// The work blocks the calling thread, and the callbacks run on it.
/// </para>
/// <list type="number">
/// <item>Lock <c>store.hhs</c>, as earlier releases do. That file is never replaced, so the lock has no gap.</item>
/// <item>Copy the store into a draft, and verify the draft.</item>
/// <item>Commit: overwrite the start of <c>store.hhs</c> with the <see cref="FolderMarker"/>.</item>
/// <item>Rename the draft to <c>device.db</c>, and erase the old data.</item>
/// </list>
/// <para>
/// Before the commit, the old files are unchanged. An earlier release may write to them again, so each attempt begins a new draft.
/// After the commit, earlier releases refuse the folder, and the next start finishes step 4.
/// So a crash never leaves an old store beside <c>device.db</c>. If there is one, it was copied there, and the folder is refused.
/// </para>
/// </remarks>
internal sealed class StoreMigration(DeviceFiles files)
{
    /// <summary>Receives warnings about damaged or missing data.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Receives the finished share after each step, from 0 to 1. It is not called if there is nothing to migrate.</summary>
    public Action<double>? Progress { get; init; }

    /// <summary>Receives the locked <c>store.hhs</c> before any file is changed. It may throw to refuse the folder.</summary>
    public Action<IStoreFile>? Locked { get; init; }

    /// <summary>Cancels a migration that has not committed yet.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>Prepares the folder for opening its database. Returns the folder's lock, which the caller holds until the database is closed.</summary>
    /// <exception cref="JournalException">The store cannot be migrated. The message names the cause.</exception>
    /// <exception cref="IOException">The folder is in use, or cannot be written.</exception>
    public StoreFile LockAndRun()
    {
        var marker = new StoreFile(files.Marker);
        try
        {
            Locked?.Invoke(marker);
            Run(marker);
            return marker;
        }
        catch
        {
            marker.Dispose();
            throw;
        }
    }

    private void Run(StoreFile marker)
    {
        bool hasDatabase = File.Exists(files.Database);
        if (FolderMarker.IsIn(marker)) Finish(marker);
        else if (hasDatabase && marker.Length > FolderMarker.Text.Length) throw TwoStores();
        else if (hasDatabase || marker.Length < RecordFraming.FileHeaderBytes) Mark(marker);
        else Migrate(marker);
    }

    // Marks a folder without an old store: a new folder, a restored backup, or a folder whose marker is damaged.
    private void Mark(StoreFile marker)
    {
        // A draft remains if an earlier release signed the user out between two attempts. It must not count as committed.
        DeleteDraft();
        FolderFlush.FlushAllAbove(files.Marker);
        marker.Write(0, FolderMarker.Text);
    }

    private void Migrate(StoreFile marker)
    {
        try
        {
            WriteDraft(marker);
        }
        catch (Exception failure)
        {
            TryDeleteDraft();
            if (failure is JournalException or IOException or UnauthorizedAccessException or InvalidDataException) throw NotMigrated(failure, marker);
            throw;
        }
        // The draft stays if this write fails, because the marker may have reached the disk all the same.
        marker.Write(0, FolderMarker.Text);
        Finish(marker);
    }

    private void WriteDraft(StoreFile records)
    {
        var version = VersionOf(records);
        ReportOrCancel(0);
        DeleteDraft();
        using var pieces = File.Exists(files.OldPieces) ? new StoreFile(files.OldPieces) : null;
        using var old = new OldStore(records, pieces);
        var copier = new StoreCopier(old, share => ReportOrCancel(share * CopyShare));
        copier.Write(files.Draft);
        copier.Verify(files.Draft);

        var damage = new OldStoreDamage(old, files, warning => Warn?.Invoke(warning));
        damage.Report();
        damage.KeepCopy(records);
        FolderFlush.Flush(files.Folder);
        // On Unix, the lock does not stop a program that copies a backup over the file.
        if (VersionOf(records) != version) throw new JournalException(JournalFault.Locked, "another program wrote to it meanwhile");
    }

    // Runs the steps after the commit. Each of them can be repeated after a crash.
    private void Finish(StoreFile marker)
    {
        bool hasOldData = marker.Length > FolderMarker.Text.Length;
        if (!File.Exists(files.Database) && File.Exists(files.Draft)) RenameDraft();
        if (!hasOldData) return;
        if (!File.Exists(files.Database))
            throw new JournalException(JournalFault.Corrupt, $"{files.Draft} was removed during a migration: put it back, or restore a backup of the folder.");

        FolderFlush.Flush(files.Folder);
        Progress?.Invoke(CopyShare);
        DeleteDraft();
        File.Delete(files.OldPieces);
        FolderFlush.Flush(files.Folder);
        Progress?.Invoke(CopyShare);
        marker.Truncate(FolderMarker.Text.Length);
        Progress?.Invoke(1);
    }

    private void RenameDraft()
    {
        Progress?.Invoke(CopyShare);
        // SQLite would apply the log of a database that was deleted by hand to the new one.
        File.Delete(files.Database + "-wal");
        File.Delete(files.Database + "-shm");
        File.Move(files.Draft, files.Database, overwrite: true);
    }

    private (long Length, DateTime Written) VersionOf(StoreFile records) => (records.Length, File.GetLastWriteTimeUtc(files.Marker));

    private void ReportOrCancel(double share)
    {
        Progress?.Invoke(share);
        Cancel.ThrowIfCancellationRequested();
    }

    // Deletes the draft with its log and lock files.
    private void DeleteDraft()
    {
        foreach (string file in Directory.GetFiles(files.Folder, Path.GetFileName(files.Draft) + "*")) File.Delete(file);
    }

    private void TryDeleteDraft()
    {
        try
        {
            DeleteDraft();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The first error names the cause, and the next attempt deletes the draft.
        }
    }

    private JournalException TwoStores() => new(
        JournalFault.ForeignSchema,
        $"{files.Folder} has two stores, as after copying an old backup into it. Neither was changed. "
            + $"To use the backup, move {DeviceFiles.DatabaseName}* out of the folder. "
            + $"To keep the newer data, move {DeviceFiles.MarkerName} and {DeviceFiles.OldPiecesName} out.");

    private JournalException NotMigrated(Exception failure, StoreFile records)
    {
        var fault = failure switch
        {
            JournalException known => known.Fault,
            InvalidDataException => JournalFault.Corrupt,
            IOException { HResult: DiskFullOnUnix or DiskFullOnWindows } => JournalFault.Full,
            _ => JournalFault.Unwritable,
        };
        long bytes = records.Length + (File.Exists(files.OldPieces) ? new FileInfo(files.OldPieces).Length : 0);
        bytes += bytes / 10;   // Attachments take a little more room in SQLite.
        string cause = fault == JournalFault.Full
            ? $"the disk is full. Free about {(bytes >> 20) + LogMebibytes} MiB, and start the app again."
            : failure.Message;
        return new(fault, $"{files.Marker} cannot be migrated to SQLite, and was not changed: {cause}", failure);
    }

    private const double CopyShare = 0.99;
    private const int LogMebibytes = 32;
    private const int DiskFullOnUnix = 28, DiskFullOnWindows = unchecked((int)0x80070070);
}
