using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Runs a node's <see cref="RestoreWatch"/>: it stores a relay's heartbeat, and logs when the relay's wait begins and ends.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class NodeSealing : IDisposable
{
    private readonly IJournal _journal;
    private readonly Action<string> _warn;
    private readonly ITimer? _heartbeat;
    private SealerWait? _logged;

    public NodeSealing(IJournal journal, HhsSettings settings, Action<string> warn)
    {
        (_journal, _warn) = (journal, warn);
        var user = settings.IsOffline ? StoreUser.Command : settings.Relay.Enabled ? StoreUser.Relay : StoreUser.Device;
        Watch = CreateWatch(journal, settings, user);
        if (user != StoreUser.Relay) return;
        LogChange();
        Watch.Waits.Changed += LogChange;
        _heartbeat = TimeProvider.System.CreateTimer(_ => Beat(), null, HeartbeatInterval, Timeout.InfiniteTimeSpan);
    }

    public RestoreWatch Watch { get; }

    public static RestoreWatch CreateWatch(IJournal journal, HhsSettings settings, StoreUser user) =>
        new(journal, StampOf(settings), settings.Clock, user, isShared: journal.Server is not null || settings.Singletons.IsShared);

    /// <summary>Returns the stamp of a node's SQLite store, or null for any other store.</summary>
    public static StoreStamp? StampOf(HhsSettings settings) => settings switch
    {
        { Store: not null } or { IsStoreCopy: true } => null,
        { DataDirectory: { } folder, Journal.Provider: JournalProvider.Sqlite } => new(Path.Join(folder, JournalStore.FileName)),

        // One file can have a store for each prefix.
        { Journal: { Provider: JournalProvider.AkkaPersistence, AkkaPersistence: var akka } } when akka.FindFile() is { } file => new($"{file}.{akka.Prefix}"),
        _ => null,
    };

    public void Dispose()
    {
        _heartbeat?.Dispose();
        Watch.Stop();
    }

    // The timer is set again only afterwards, so that an outage of the database blocks at most one thread.
    private void Beat()
    {
        try
        {
            if (_journal.Database?.OutageReason is null) Watch.Beat();
            LogChange();
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The store reports its own failures.
        }
        catch (Exception failure)   // An exception on a timer's thread would end the process.
        {
            _warn($"The relay's heartbeat was not stored: {failure.Message}");
        }
        _heartbeat!.Change(HeartbeatInterval, Timeout.InfiniteTimeSpan);
    }

    private void LogChange()
    {
        var wait = Watch.Waits.Current;
        if (Interlocked.Exchange(ref _logged, wait)?.Id == wait?.Id) return;
        _warn(WaitReport.ReasonOf(Watch) is { } reason ? $"{reason} {Advice}" : "The wait is over, and the relay seals again.");
    }

    private const string Advice = "'hhs relay status' shows who is missing. If the store lacks nothing, as after a planned move, run 'hhs relay resume'. "
        + "If the relay is part of an app, stop that first. A deployed group's app has 'site.sh resume'.";

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMinutes(1);
}
