using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Passes the records of new decisions to the devices that are connected to this instance. Any thread may call this class.</summary>
/// <remarks>
/// Each list has its own rate limit. So a job that forgets many collections costs each device few messages, and delays no revocation or deletion.
/// Other instances call this class when they hear of a changed user or collection. Source: docs/protocol/recovery.md#decisions.
/// </remarks>
internal sealed class DecisionPublisher
{
    private readonly Lock _loadLock = new();
    private readonly ILoginHost _host;
    private readonly SocketTable _sockets;
    private readonly Throttle _users, _deletions, _forgettings, _polls;
    private RecentDecisions? _recent;
    private int _isOutdated;

    public DecisionPublisher(ILoginHost host, SocketTable sockets)
    {
        (_host, _sockets) = (host, sockets);
        _users = new(host, burst: 256, TimeSpan.FromSeconds(1), SendAsync);
        _deletions = new(host, burst: 256, TimeSpan.FromSeconds(5), SendAsync);
        _forgettings = new(host, burst: 64, TimeSpan.FromMinutes(5), SendAsync);
        _polls = new(host, burst: 1, TimeSpan.FromMinutes(5), () => PublishAsync(_users));
    }

    public TokenCipher Cipher => field ??= new(_host.TokenKey);

    /// <summary>Completes when the sockets have begun to send the latest erasure, or when the rate limit has postponed that.</summary>
    public Task LastErasure { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the decisions, which are read from the store only after a change.</summary>
    public RecentDecisions Read()
    {
        lock (_loadLock)
        {
            if (Interlocked.Exchange(ref _isOutdated, 0) == 0 && _recent is not null) return _recent;
            var before = _recent;
            _recent = null;   // The store can throw.
            var stored = new RecentDecisions(_host.Journal, Cipher);
            // Most news of a changed user is no decision. A socket that has the same snapshot then has no work.
            return _recent = before is not null && before.All.SequenceEqual(stored.All) ? before : stored;
        }
    }

    /// <summary>Makes the next <see cref="Read"/> use the store.</summary>
    public void Invalidate() => Volatile.Write(ref _isOutdated, 1);

    /// <summary>Publishes after a user may have been revoked or deleted.</summary>
    public Task OnUserChangedAsync() => PublishAsync(_users);

    /// <summary>Publishes after a collection may have been deleted, or its history forgotten. It does not block.</summary>
    public void OnReplaced(string name)
    {
        Invalidate();
        if (!_sockets.IsEmpty) LastErasure = _host.RunAsync(() => ThrottleFor(name).RequestAsync());
    }

    /// <summary>Looks for the decisions of other instances now and then, because their news can be lost.</summary>
    public void Poll()
    {
        if (_host.IsShared) _ = _polls.RequestAsync();
    }

    private Task PublishAsync(Throttle throttle)
    {
        Invalidate();
        return _sockets.IsEmpty ? Task.CompletedTask : throttle.RequestAsync();
    }

    // It does not wait for the devices, because one of them may have stopped reading.
    private Task SendAsync()
    {
        foreach (var socket in _sockets.All) socket.Loop.Post(() => _ = socket.Decisions.SendNewAsync());
        return Task.CompletedTask;
    }

    private Throttle ThrottleFor(string name)
    {
        try
        {
            // The name may be in use again already, so IsDeleted cannot tell.
            var state = new GenerationStore(_host.Journal).Read(name);
            return state.Number == state.Origin ? _deletions : _forgettings;
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            return _deletions;
        }
    }
}
