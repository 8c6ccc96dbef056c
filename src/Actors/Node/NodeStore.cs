using System.Runtime.CompilerServices;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Opens the store of a node with its locks, and closes it when no actor uses it any longer.</summary>
internal sealed class NodeStore(HhsSettings settings)
{
    private static readonly ConditionalWeakTable<IActorRef, NodeStore> LeftOpen = [];
    private IJournal? _journal;
    private IDisposable? _folderLock;
    // A node inside an app marks its store as "used by an app", in a file beside the store's lock.
    // This is the path of that store, so that the mark can be removed when the node stops. Null if no mark was written.
    private string? _appStorePath;

    /// <summary>Null until the store is open.</summary>
    public NodeSealing? Sealing { get; private set; }

    /// <summary>Opens the store. If the node's actor has restarted, this first closes what its former instance left open.</summary>
    public IJournal Open(IActorRef node, Action<string> warn)
    {
        if (LeftOpen.Remove(node, out var former)) former.Close(isRestart: true);
        string? directory = settings.DataDirectory;
        if (directory is not null) DataFolder.Prepare(directory);
        _folderLock = settings.Store is null ? JournalStore.Lock(settings.Journal, directory, isCommand: settings.IsOffline) : null;
        _journal = JournalStore.OpenForNode(settings.Store, settings.Journal, directory, warn, settings.StartCancellation);
        bool isAppStore = settings is { Store: null, IsCommandLine: false, IsOffline: false };
        if (directory is not null && isAppStore) _appStorePath = Path.Combine(directory, JournalStore.FileName);
        if (_appStorePath is not null) StoreLock.WriteHolder(_appStorePath, isApp: true);
        Sealing = new(_journal, settings, warn);
        return _journal;
    }

    /// <summary>Has the actor's next instance close the store. Akka creates that instance only when all children have stopped.</summary>
    public void LeaveOpen(IActorRef node) => LeftOpen.TryAdd(node, this);

    public void Close() => Close(isRestart: false);

    private void Close(bool isRestart)
    {
        Sealing?.Dispose();
        if (_appStorePath is not null && File.Exists(_appStorePath + StoreLock.HolderSuffix)) StoreLock.WriteHolder(_appStorePath, isApp: false);
        // A store that the app has opened outlasts a restart, because the node could not open it again.
        if (!isRestart || settings.Store is null) _journal?.Dispose();
        _folderLock?.Dispose();
    }
}
