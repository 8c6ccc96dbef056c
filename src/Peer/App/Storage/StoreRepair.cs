using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer;

/// <summary>Rebuilds a device's database from its intact records when SQLite reports it as corrupt. A device has no operator who could do that.</summary>
/// <remarks>
/// The repair runs only at a start, under the folder's lock, because a running peer relies on settings that the repair may lose.
/// It writes a draft, and commits by renaming the draft. After a crash, the next start begins again or finishes the exchange of the files.
/// </remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class StoreRepair(DeviceFiles files, Action<string> warn, StoreCipher? cipher = null)
{
    /// <summary>Receives the path under which a repair has kept the damaged database.</summary>
    public Action<string>? CopyKept { get; init; }

    private string RequestFile => files.Database + ".needs-repair";

    private string Draft => files.RepairDraft;

    private string Repaired => files.Repaired;

    private string DamagedCopy => files.DamagedDatabase;

    /// <summary>Has the next start repair the database.</summary>
    public void Request()
    {
        try
        {
            File.WriteAllBytes(RequestFile, []);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next read of the damaged part requests the repair again.
        }
    }

    /// <summary>Finishes an interrupted repair, or runs a requested one. If the latter fails, the database stays in use as it is.</summary>
    public void RunIfRequested()
    {
        if (!File.Exists(files.Database)) File.Delete(RequestFile);
        if (File.Exists(Repaired)) Install();
        if (!File.Exists(RequestFile)) return;
        try
        {
            Run();
        }
        catch (JournalException failure)
        {
            warn(failure.Message);
        }
    }

    /// <exception cref="JournalException">The database cannot be repaired, and has lost nothing by the attempt.</exception>
    public void Run()
    {
        try
        {
            SnapshotFiles.RunWithRoom(files.Database, WriteDraft);
            DeleteWithSideFiles(DamagedCopy);
            File.Move(Draft, Repaired);
        }
        catch (JournalException failure)
        {
            throw new JournalException(failure.Fault, $"{files.Database} is damaged, and cannot be repaired. {AdviceFor(failure)}", failure);
        }
        finally
        {
            DeleteWithSideFiles(Draft);
        }
        Install();
    }

    /// <summary>Deletes the copies that a repair or a migration has kept, because they contain data that has been erased since.</summary>
    public void DeleteDamagedCopies()
    {
        DeleteWithSideFiles(DamagedCopy);
        File.Delete(files.DamagedCopy);
    }

    private void WriteDraft()
    {
        DeleteWithSideFiles(Draft);
        SqliteSalvage.Copy(files.Database, Draft, cipher);
        // Closing a database moves its write-ahead log into the file, unless the disk is full.
        if (SqliteJournal.HasLog(Draft)) throw new JournalException(JournalFault.Full, "the repaired copy is incomplete");
    }

    private void Install()
    {
        FolderFlush.Flush(files.Folder);
        foreach (string suffix in (string[])["-wal", "-shm", ""])
        {
            if (File.Exists(files.Database + suffix)) File.Move(files.Database + suffix, DamagedCopy + suffix, overwrite: true);
        }
        File.Delete(RequestFile);
        FolderFlush.Flush(files.Folder);   // The old write-ahead log must be gone before the new database appears.
        File.Move(Repaired, files.Database, overwrite: true);
        FolderFlush.Flush(files.Folder);
        CopyKept?.Invoke(DamagedCopy);
        warn($"{files.Database} was damaged, and was rebuilt from its intact parts. Delete the old file {DamagedCopy} when you miss nothing.");
    }

    private void DeleteWithSideFiles(string database) =>
        Array.ForEach(Directory.GetFiles(files.Folder, Path.GetFileName(database) + "*"), File.Delete);

    private static string AdviceFor(JournalException failure) => failure.Fault switch
    {
        JournalFault.Full => "The disk is full: free as much space as the file takes, and start the app again.",
        _ => StoreErrors.AdviceFor(failure.Fault),
    };
}
