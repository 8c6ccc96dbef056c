using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Node;

/// <summary>Gives <c>hhs list</c>, <c>show</c>, <c>verify</c> and <c>backup</c> access to the folder of an app's <c>HhsPeer</c>.</summary>
/// <remarks>No command migrates the folder, because the app may still be of a release that could not open it afterwards.</remarks>
internal sealed class DeviceFolder(DeviceFiles files)
{
    /// <summary>Returns the path of the database, and throws if the folder's data is not in it.</summary>
    public string RequireDatabase()
    {
        // Only the length is read, because a running app has locked the file.
        bool hasOldStore = new FileInfo(files.Marker) is { Exists: true } marker && marker.Length > FolderMarker.Text.Length;
        if (hasOldStore)
        {
            throw new CommandException(ExitCode.Store,
                $"{files.Folder} has the store of an earlier HhsPeer, which is not migrated yet: start the app once with the current Hhs.Peer. "
                + "For a backup before that, close the app and copy the folder");
        }
        if (StoreHeader.IsEncrypted(files.Database))
        {
            throw new CommandException(ExitCode.Store,
                $"{files.Folder} is encrypted with HhsPeer.StoreKey, so hhs cannot read it: open it in the app. "
                + "For a backup, close the app and copy the folder");
        }
        return File.Exists(files.Database) ? files.Database : throw CommandException.NotFound($"there is no {DeviceFiles.DatabaseName} in {files.Folder}");
    }

    /// <summary>Opens the store itself, which requires that the app is closed.</summary>
    public IJournal Open()
    {
        try
        {
            return SqliteJournal.Open(RequireDatabase(), SqliteOptions.Device with { RefusesEmpty = true });
        }
        catch (JournalException locked) when (locked.Fault == JournalFault.Locked)
        {
            throw new CommandException(ExitCode.Store,
                $"{files.Folder} is in use{StoreLock.DescribeHolder(files.Database)}. Close the app, or use 'hhs backup', which checks every entry too");
        }
    }

    /// <summary>Has the app's next start rebuild the database from its intact parts.</summary>
    public void RequestRepair() => new StoreRepair(files, warn: _ => { }).Request();

    /// <summary>Runs a command that only reads. In a device's folder, it runs on a temporary copy of the store.</summary>
    /// <remarks>So it works while the app runs, and the device gets none of the entries and settings that opening an object can write.</remarks>
    public static async Task<int> ReadAsync(ParseResult parsed, Func<CommandContext, Task<int>> command, CancellationToken cancel)
    {
        var context = new CommandContext(parsed, acceptsDevice: true);
        if (context.Device is not { } device) return await command(context);
        string folder = Directory.CreateTempSubdirectory("hhs-copy-").FullName;
        try
        {
            string copy = Path.Join(folder, JournalStore.FileName);
            SqliteBackup.Write(device.RequireDatabase(), copy, cancel);
            using (var journal = SqliteJournal.Open(copy))
            {
                NameServerCollections(journal);
                context.UseCopy(folder, KeyIn(journal));
            }
            return await command(context);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Writes a backup as a new device's folder, which appears only when it is complete and has passed the check.</summary>
    public SqliteBackup.Report BackUp(string folder, Action<string> check, CancellationToken cancel)
    {
        string database = RequireDatabase();
        var draft = new DeviceFiles(TempFiles.PathNextTo(folder));
        DataFolder.Prepare(draft.Folder);
        try
        {
            var report = SqliteBackup.Write(database, draft.Database, check, cancel);
            using (var marker = new StoreFile(draft.Marker)) marker.Write(0, FolderMarker.Text);
            FolderFlush.Flush(draft.Folder);
            Directory.Move(draft.Folder, folder);
            FolderFlush.FlushFolderOf(folder);
            return report;
        }
        catch
        {
            Directory.Delete(draft.Folder, recursive: true);
            throw;
        }
    }

    /// <summary>Returns the device's key. If the store has lost it, returns a new key, which cannot read private objects.</summary>
    public static SecretKey KeyIn(IJournal journal) =>
        journal.TryGetSetting(StoreKeys.Identity, out var seed) ? SecretKey.FromSeed(seed.Span) : SecretKey.Generate(SystemRandom.Instance);

    // Commands know only local names. A private collection can have the same name as one of the server's, which then gets a prefix.
    private static void NameServerCollections(IJournal copy)
    {
        var names = new LocalNames(copy);
        foreach (var (name, stored) in StoredCollection.ReadAll(copy).Where(each => copy.BytesOf(each.State.Id) > 0))
        {
            bool isTaken = names.TryFind(name, out var id) && id != stored.Id;
            names.Assign(isTaken ? $"server:{name}" : name, stored.Id);
        }
    }
}
