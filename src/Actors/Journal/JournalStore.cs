using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.Private;

namespace Hhs.Actors.Journal;

/// <summary>Opens the store that the settings say.</summary>
[EditorBrowsable(Never)] public static class JournalStore
{
    /// <summary>Name of the SQLite store in a data folder.</summary>
    public const string FileName = KeyFile.NodeStore;

    /// <summary>Name of the lock by which the commands of a data folder take turns at a shared store.</summary>
    internal const string CommandsName = "commands";

    /// <summary>Opens the store of a node.</summary>
    /// <param name="settings">Which, and where the database is.</param>
    /// <param name="directory">The data folder; null where there is none.</param>
    /// <exception cref="JournalException">It cannot be used; the fault says why.</exception>
    /// <exception cref="Akka.Configuration.ConfigurationException">This program has no such store, or its settings make no sense.</exception>
    public static IJournal Open(JournalSettings settings, string? directory) => Open(settings, directory, tell: null);

    /// <summary>As <see cref="Open(JournalSettings, string)"/>, telling what takes long; cancelled, it waits no longer for a server that is away.</summary>
    internal static IJournal Open(JournalSettings settings, string? directory, Action<string>? tell, CancellationToken cancel = default)
    {
        var journal = OpenAsItIs(settings, directory, tell, cancel);
        // Any folder will do to look at a database. Half of its recovery phrase goes only into the folder of a node.
        // So only a store that brings its own key file is tidied here.
        if (journal is IKeepsPhrase { RecoveryKey: not null }) new PersonSetting(journal).Tidy(tell);
        return journal;
    }

    /// <summary>The store of a node, with the key file of its recovery phrase in the node's folder.</summary>
    /// <param name="given">A store that the host has opened; null opens the one that the settings say.</param>
    /// <param name="settings">Which, and where the database is.</param>
    /// <param name="directory">The data folder; null where there is none.</param>
    /// <param name="tell">Told what takes long, and what could not be erased.</param>
    /// <param name="cancel">Ends the wait for a server that is away.</param>
    internal static IJournal OpenForNode(IJournal? given, JournalSettings settings, string? directory, Action<string> tell, CancellationToken cancel)
    {
        var journal = given ?? OpenAsItIs(settings, directory, tell, cancel);
        if (journal is IKeepsPhrase store) store.RecoveryKey ??= KeyFile.In(directory);
        new PersonSetting(journal).Tidy(tell);
        return journal;
    }

    private static IJournal OpenAsItIs(JournalSettings settings, string? directory, Action<string>? tell, CancellationToken cancel) => settings.Provider switch
    {
        JournalProvider.AkkaPersistence => Telling(JournalPlugin.AkkaPersistence().Open(settings.AkkaPersistence), tell),
        JournalProvider.PostgreSql => PostgresJournal.Open(settings.PostgreSql, tell, cancel),
        JournalProvider.Sqlite when directory is not null =>
            SqliteJournal.Open(Path.Combine(directory, FileName), new SqliteOptions { Tell = tell, RefusesEmpty = true }),
        _ => new MemoryJournal(),
    };

    private static IJournal Telling(IJournal journal, Action<string>? tell)
    {
        if (journal is IServerStore store) store.Outage.Tell = tell;
        return journal;
    }

    /// <summary>Keeps a data folder for one process where the store in it does not do so by itself; null if there is nothing to keep.</summary>
    /// <remarks>A command on a shared store keeps other commands out, which would take its objects from it. A node can start beside it.</remarks>
    /// <exception cref="JournalException">Another process has it.</exception>
    internal static IDisposable? Lock(JournalSettings settings, string? directory, bool isCommand)
    {
        if (directory is null || settings.Provider == JournalProvider.Sqlite) return null;
        return StoreLock.Take(Path.Combine(directory, isCommand && settings.IsShared ? CommandsName : FileName));
    }

    /// <summary>Whether a command of a data folder has its turn at the shared store.</summary>
    internal static bool HasCommand(string directory)
    {
        string turn = Path.Combine(directory, CommandsName);
        try
        {
            if (File.Exists(turn + StoreLock.Suffix)) StoreLock.Reserve(turn).Dispose();
            return false;
        }
        catch (JournalException failure)
        {
            return failure.Fault == JournalFault.Locked;
        }
    }
}
