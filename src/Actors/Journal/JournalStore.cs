using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Opens the store that the settings select.</summary>
internal static class JournalStore
{
    /// <summary>The file name of the SQLite store in a data folder.</summary>
    public const string FileName = KeyFile.NodeStore;

    /// <summary>
    /// The name of a lock in the data folder. It ensures that only one command-line command at a time uses a shared database from that folder.
    /// </summary>
    internal const string CommandLockName = "commands";

    /// <summary>Opens the store of a node.</summary>
    /// <param name="settings">The kind of store and the address of its database.</param>
    /// <param name="directory">The data folder, or null if there is none.</param>
    /// <exception cref="JournalException">The store cannot be used. The fault gives the reason.</exception>
    /// <exception cref="Akka.Configuration.ConfigurationException">The program lacks the package for this store, or the settings are invalid.</exception>
    public static IJournal Open(JournalSettings settings, string? directory) => Open(settings, directory, log: null);

    /// <summary>Opens the store, and logs slow steps and warnings. Cancellation ends the wait for an unreachable server.</summary>
    internal static IJournal Open(JournalSettings settings, string? directory, Action<string>? log, CancellationToken cancel = default)
    {
        var journal = OpenProvider(settings, directory, log, cancel);
        // Recover can move half of the user's recovery phrase from the store into a key file.
        // That file belongs in a node's folder, but a command can open a database from any folder.
        // So call Recover only if the store already knows where its key file goes.
        if (journal.Persistent?.RecoveryKey is not null) new UserSetting(journal).Recover(log);
        return journal;
    }

    /// <summary>Opens the store for a node, and uses the node's folder for the key file of the recovery phrase.</summary>
    /// <param name="given">A store that the host has already opened, or null to open the one that the settings select.</param>
    /// <param name="settings">The kind of store and the address of its database.</param>
    /// <param name="directory">The data folder, or null if there is none.</param>
    /// <param name="log">Receives log messages about slow steps, and about old values that could not be erased.</param>
    /// <param name="cancel">Ends the wait for an unreachable server.</param>
    internal static IJournal OpenForNode(IJournal? given, JournalSettings settings, string? directory, Action<string> log, CancellationToken cancel)
    {
        var journal = given ?? OpenProvider(settings, directory, log, cancel);
        if (journal.Persistent is { } store) store.RecoveryKey ??= KeyFile.In(directory);
        if (journal.Server is not null && directory is not null) AddSnapshots(journal.Persistent!, directory);
        new UserSetting(journal).Recover(log);
        return journal;
    }

    // A cache does not belong into a database server and its backups, so the snapshots go into the node's folder.
    private static void AddSnapshots(IPersistentJournal store, string directory)
    {
        var files = new SnapshotFiles(store, Path.GetFullPath(Path.Join(directory, "node")));
        files.DeleteOrphans();
        store.Snapshots = files;
    }

    private static IJournal OpenProvider(JournalSettings settings, string? directory, Action<string>? log, CancellationToken cancel) => settings.Provider switch
    {
        JournalProvider.AkkaPersistence => WithLog(JournalPlugin.AkkaPersistence().Open(settings.AkkaPersistence), log),
        JournalProvider.PostgreSql => PostgresJournal.Open(settings.PostgreSql, log, cancel),
        JournalProvider.Sqlite when directory is not null =>
            SqliteJournal.Open(Path.Combine(directory, FileName), new SqliteOptions { Log = log, RefusesEmpty = true }),
        _ => new MemoryJournal(),
    };

    private static IJournal WithLog(IJournal journal, Action<string>? log)
    {
        if (journal.Server is { } store) store.Outage.Log = log;
        return journal;
    }

    /// <summary>Locks a data folder for this process. Returns null if there is no folder, or if the store is SQLite, which locks itself.</summary>
    /// <remarks>
    /// A command-line command may use a shared database while a node starts.
    /// But two commands must not run at once, because they would take the write access to objects from each other.
    /// So with a shared database, commands use a separate lock.
    /// </remarks>
    /// <exception cref="JournalException">Another process holds the lock.</exception>
    internal static IDisposable? Lock(JournalSettings settings, string? directory, bool isCommand)
    {
        if (directory is null || settings.Provider == JournalProvider.Sqlite) return null;
        return StoreLock.Take(Path.Combine(directory, isCommand && settings.IsShared ? CommandLockName : FileName));
    }

    /// <summary>Returns whether a command-line command is currently using a shared database from this data folder, as shown by its lock file.</summary>
    internal static bool IsLockedByCommand(string directory)
    {
        string lockPath = Path.Combine(directory, CommandLockName);
        try
        {
            if (File.Exists(lockPath + StoreLock.Suffix)) StoreLock.Reserve(lockPath).Dispose();
            return false;
        }
        catch (JournalException failure)
        {
            return failure.Fault == JournalFault.Locked;
        }
    }
}
