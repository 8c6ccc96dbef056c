using Hhs.Loop;
using Hhs.Peer.Sessions;
using Hhs.Protocols;

namespace Hhs.Login;

/// <summary>Notices a sync that waits for the server without progress, shows that as its trouble, and reconnects.</summary>
/// <remarks>
/// <para>
/// The server keeps its sync state for each socket, so a new socket repairs a stall whatever its cause. A failure that has a known reason is no stall.
/// </para>
/// <para>
/// The collections that are not synced are watched as a group, because they share the line and the server's queue. Progress of one counts for all.
/// Each leaves the group at its fixed goal, and none joins until the group is empty. So a busy collection cannot hide a stalled one.
/// </para>
/// <para>
/// On a slow line, data can be on its way for a long time. A ping waits behind that data, so a check counts fully only if the last ping has returned.
/// Counting checks also leaves out the time in which the device sleeps. An idle device has no timer. Use the class on the event loop.
/// </para>
/// </remarks>
internal sealed class SyncWatchdog(
    CollectionTable collections, ServerLink link, OpenObjects objects, Connections connections, SyncStateTracker states, KeptCollections kept, WriteOrder order)
{
    private readonly Dictionary<ServerCollection, WatchedCollection> _watched = [];
    private TimeSpan _idleTime;
    private int _stallCount;   // The number of stalls in a row.
    private long _transferCount, _pongCount;
    private bool _isScheduled;

    /// <summary>Raised with the log message when any device of this process stalls. Tests use it, because the reconnect would hide a bug.</summary>
    public static event Action<string>? Stalled;

    /// <summary>The <see cref="Timeout"/> of new devices. Tests raise it, because their machines are overloaded.</summary>
    public static TimeSpan DefaultTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The time without progress until the first reconnect. It doubles while the sync stays stalled.</summary>
    public TimeSpan Timeout { get; set; } = DefaultTimeout;

    /// <summary>Schedules a check. Call it after each event that can begin a wait for the server.</summary>
    public void Wake()
    {
        if (_isScheduled || !link.IsConnected) return;
        _isScheduled = true;
        objects.Loop.Schedule(Interval, Check);
    }

    public void OnConnected()
    {
        (_transferCount, _pongCount) = (0, 0);
        _watched.Clear();
        WatchAll();
    }

    /// <summary>Reports progress that no log shows yet, such as a verdict of the server's check.</summary>
    public void OnProgress() => _idleTime = TimeSpan.Zero;

    /// <summary>Handles a change of a collection's state. The trouble of a stalled one ends as soon as it is synced.</summary>
    public void OnChanged(ServerCollection collection)
    {
        Wake();
        if (collection.Stall is null || !link.IsConnected || !_watched.TryGetValue(collection, out var watched)) return;
        watched.Update();
        if (watched.Obstacle is null) collection.Stall = null;
    }

    private TimeSpan Interval => Timeout / ChecksPerTimeout;

    private bool AwaitsList => kept.WhyNotListed is { AwaitsServer: true };

    private void WatchAll()
    {
        _idleTime = TimeSpan.Zero;
        foreach (var collection in collections.All) _watched[collection] = new(collection, new(collection, link, objects, states, order), objects);
    }

    private void Check()
    {
        _isScheduled = false;
        if (states.ConnectionStatus is not null) return;
        var session = connections.Sessions.LastOrDefault(each => each is { IsOpen: true, RemoteRole: PeerRole.Server });
        // The handshake has its own timeout.
        if (session is null || CheckWaits(session)) Wake();
    }

    // Returns false if nothing waits for the server.
    private bool CheckWaits(SessionDriver session)
    {
        bool hasChanged = UpdateObstacles();
        if (_watched.Count == 0 && !AwaitsList)
        {
            _stallCount = 0;
            WatchAll();
            hasChanged = UpdateObstacles();
            if (_watched.Count == 0) return false;
        }

        bool hasProgress = MeasureProgress(session);
        bool isLineFree = session.PongCount != _pongCount;
        _pongCount = session.PongCount;
        if (hasChanged || hasProgress) _idleTime = TimeSpan.Zero;
        else _idleTime += isLineFree ? Interval : Interval / BusyLineFactor;

        if (_idleTime >= Interval * (ChecksPerTimeout << Math.Min(_stallCount, DoublingsMax))) Reconnect();
        else session.SendPing();
        return true;
    }

    // Returns true if an obstacle has changed.
    private bool UpdateObstacles()
    {
        bool hasChanged = false;
        foreach (var (collection, watched) in _watched.ToArray())
        {
            hasChanged |= watched.Update();
            if (watched.AwaitsServer) continue;
            _watched.Remove(collection);
            EndStall(collection);
        }
        return hasChanged;
    }

    private bool MeasureProgress(SessionDriver session)
    {
        bool hasProgress = session.TransferCount != _transferCount;
        _transferCount = session.TransferCount;
        foreach (var (collection, watched) in _watched)
        {
            if (!watched.MeasureProgress()) continue;
            hasProgress = true;
            EndStall(collection);
        }
        return hasProgress;
    }

    private void EndStall(ServerCollection collection)
    {
        if (collection.Stall is null) return;
        collection.Stall = null;
        states.Signals.Signal(collection.Name);
    }

    private void Reconnect()
    {
        _stallCount++;
        foreach (var (collection, watched) in _watched) collection.Stall = $"{NoProgress}: {watched.Obstacle!.Text}";
        if (AwaitsList) kept.Stall = $"{NoProgress}: {SyncObstacle.List.Text}";
        string message = $"{kept.Stall ?? _watched.Keys.Select(first => $"'{first.Name}': {first.Stall}").First()}; reconnecting";
        objects.Log(message);
        Stalled?.Invoke(message);
        link.Socket!.Close(NoProgress);
    }

    public const string NoProgress = "the sync makes no progress";

    private const int ChecksPerTimeout = 6, DoublingsMax = 4;
    // A server that has stopped reading answers no ping, so a busy line only slows the count down.
    private const int BusyLineFactor = 10;
}
