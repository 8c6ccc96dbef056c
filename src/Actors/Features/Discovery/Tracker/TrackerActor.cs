using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Tracker server. Records which peers have announced which topics, and answers queries for them. It sees ids and addresses, but no content.
/// </summary>
/// <remarks>
/// Send <see cref="TrackerProtocol.GetReady"/> to wait until the tracker is listening.
/// A protocol violation closes only the offending connection. <see cref="TrackerServerSettings"/> holds the limits.
/// Source: docs/protocol/trackers.md.
/// </remarks>
internal sealed class TrackerActor : HandlerActor, IWithTimers, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "tells peers of an object where others are");
    private readonly TrackerSetup _setup;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TrackerRegistry _registry;
    private readonly RequestQuota<KeyId> _perKey;
    private readonly RequestQuota<string> _perHost;
    // The actors of all client connections, including evicted connections that are still closing.
    private readonly HashSet<IActorRef> _connections = [];
    private readonly ConnectionPlaces<IActorRef> _slots;
    private readonly Listeners _listeners = new();
    private readonly TimeProvider _clock;
    private readonly long _started;
    private TrackerStore? _store;
    private Task _saving = Task.CompletedTask;
    private bool _changed;
    private long _connectionNumber, _reportedCount, _displaced, _turnedAway;

    /// <summary>Returns the props that start a tracker.</summary>
    public static Props Props(TrackerSetup setup) => Akka.Actor.Props.Create(() => new TrackerActor(setup));

    /// <summary>
    /// Returns the transport limits for a tracker. They are small, because each connection carries only one short request and one short response.
    /// </summary>
    public static ConnectionLimits LimitsOf(TrackerServerSettings settings, ConnectionLimits transport) => transport with
    {
        FrameBytesMax = TrackerLimits.RequestBytesMax + SecureChannel.Overhead,
        ReceiveWindowBytes = TrackerLimits.RequestBytesMax,
        SendQueueBytesMax = 2 * TrackerLimits.ResponseBytesMax,
        // Twice the tracker's limit, because the transport must accept a surplus connection before the tracker can refuse it.
        InboundMax = 2 * settings.ConnectionsMax,
    };

    /// <summary>Creates the actor. Start it through <see cref="Props"/> instead of calling this constructor.</summary>
    public TrackerActor(TrackerSetup setup)
    {
        _setup = setup;
        _clock = setup.Clock;
        _started = _clock.GetTimestamp();
        _registry = new(setup.Settings.Registry, setup.Random) { Relays = setup.Relays };
        _slots = new(setup.Settings.ConnectionsMax, setup.Settings.ConnectionsPerAddressMax);
        _perKey = new(setup.Settings.Registry.RequestsPerKeyMax, setup.Settings.Registry.RequestWindow);
        _perHost = new(setup.Settings.Registry.RequestsPerAddressMax, setup.Settings.Registry.RequestWindow);
        Become(_note.Enter(Starting));
    }

    /// <summary>A request from an authenticated client. The reply is a <see cref="TrackerResponse"/>.</summary>
    internal sealed record ClientRequest(KeyId KeyId, string Network, TrackerRequest Request);

    private sealed record Listening
    {
        public static readonly Listening Instance = new();
    }

    private sealed record Accepted(IFrameConnection Connection);

    private sealed record SweepTick
    {
        public static readonly SweepTick Instance = new();
    }

    private sealed record SaveFailed(string Reason);

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    public IStash Stash { get; set; } = null!;

    private protected override TimeSpan Now => _clock.GetElapsedTime(_started);

    /// <inheritdoc/>
    protected override void PreStart()
    {
        try
        {
            if (_setup.DataDirectory is { } directory) Load(directory);
            foreach (var address in _setup.Listen) Listen(address);
        }
        catch (Exception failure)   // Keep the actor alive after a failed start, so that it can answer every later request with this failure.
        {
            Fail(failure);
            return;
        }
        Timers.StartPeriodicTimer(nameof(SweepTick), SweepTick.Instance, _setup.Settings.SweepEvery);
        RunWhenListening();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        // Block until the listeners have closed and the store is saved, so that a new tracker can use the same port and folder immediately.
        _listeners.Close(StopTimeout);
        if (_store is not null && _saving.Wait(StopTimeout)) TrySave();
        _store?.Dispose();
        TrackerMetrics.Announcements(-_reportedCount);
        TrackerMetrics.Connections(-_connections.Count);
    }

    // A connection actor that throws is stopped, which affects no other connection.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => LogAndStop("A connection failed");

    private void Starting()
    {
        Receive<Listening>(_ => RunWhenListening());
        Receive<Status.Failure>(failure => Fail(failure.Cause));
        ReceiveAny(_ => Stash.Stash());
    }

    private void RunWhenListening()
    {
        if (_listeners.Addresses.Count < _setup.Listen.Count) return;
        Become(_note.Enter(Running));
        Stash.UnstashAll();
    }

    private void Running()
    {
        Receive<TrackerProtocol.GetReady>(_ => Sender.Tell(new TrackerProtocol.Ready(_setup.Handshake.Own.KeyId, _listeners.Addresses)));
        Receive<TrackerProtocol.GetCounts>(_ => Sender.Tell(new TrackerProtocol.Counts(_registry.Count, _connections.Count)));
        Receive<Accepted>(accepted => OnAccepted(accepted.Connection));
        Receive<ClientRequest>(OnClientRequest);
        Receive<Terminated>(ended => OnEnded(ended.ActorRef));
        Receive<SweepTick>(_ => OnSweep());
        Receive<SaveFailed>(failed => OnSaveFailed(failed.Reason));
    }

    private void Fail(Exception cause)
    {
        Timers.CancelAll();
        Become(_note.Enter(() =>
        {
            Receive<Listening>(_ => { });
            Receive<Accepted>(accepted => accepted.Connection.Refuse("the tracker did not start"));
            ReceiveAny(_ => Sender.Tell(new Status.Failure(cause)));
        }, "Failed"));
        Stash.UnstashAll();
    }

    private void Load(string directory)
    {
        Directory.CreateDirectory(directory);
        _store = new(directory);
        var now = Now;
        int restored = _store.Load(now, _clock.GetUtcNow(), out int damaged).Count(r => _registry.Restore(r, now));
        if (damaged > 0)
        {
            _log.Warning(
                "{0} lines of {1} in {2} could not be read, and were left out: those peers announce again", damaged, TrackerStore.Name, directory);
        }
        _log.Info("Restored {0} announcements that have not expired", restored);
        UpdateMetrics();
    }

    private void Listen(Uri address)
    {
        if (!_setup.Transports.TryGetValue(address.Scheme, out var transport))
        {
            string schemes = string.Join(", ", _setup.Transports.Keys.Order(StringComparer.Ordinal).Select(s => s + "://"));
            throw new TransportException($"cannot listen on {address}: no transport for '{address.Scheme}://', use one of {schemes}");
        }
        var self = Self;
        _listeners.Open(transport, address, connection => self.Tell(new Accepted(connection)))
            .PipeTo(self, success: _ => Listening.Instance, failure: failure => new Status.Failure((failure as AggregateException)?.InnerException ?? failure));
    }

    private void OnAccepted(IFrameConnection connection)
    {
        var (host, network) = SourceAddress.Of(connection.Remote);
        string? reason = _slots.RefusalFor(host) ?? (_perHost.TryTake(host, Now) ? null : "too many requests of one address");
        if (reason is not null)
        {
            TrackerMetrics.ConnectionRefused(reason);
            connection.Refuse(reason);
            return;
        }
        var child = Context.Watch(Context.StartActor(TrackerConnectionActor.Props(_setup, connection, Self), $"connection-{++_connectionNumber}"));
        _connections.Add(child);
        TrackerMetrics.Connections(1);
        if (_slots.Enter(child, host, network) is not { } evicted) return;
        TrackerMetrics.ConnectionRefused("gave way before its request");
        evicted.Tell(TrackerConnectionActor.Evict.Instance);
    }

    private void OnEnded(IActorRef connection)
    {
        if (!_connections.Remove(connection)) return;
        _slots.Leave(connection);
        TrackerMetrics.Connections(-1);
    }

    private void OnClientRequest(ClientRequest received)
    {
        _slots.Finished(Sender);
        var response = _perKey.TryTake(received.KeyId, Now)
            ? _registry.Answer(new(received.KeyId, received.Network), received.Request, Now)
            : new TrackerResponse.Error("too many requests");
        TrackerMetrics.Requested(response is TrackerResponse.Error ? "error" : received.Request switch
        {
            TrackerRequest.Announce => "announce",
            TrackerRequest.Leave => "leave",
            _ => "query",
        });
        if (response is TrackerResponse.Error error) _log.Info("A request of {0} was refused: {1}", received.KeyId.Short, error.Message);
        if (received.Request is not TrackerRequest.Query) _changed = true;
        UpdateMetrics();
        Sender.Tell(response);
    }

    private void OnSweep()
    {
        if (_registry.Sweep(Now) > 0) _changed = true;
        UpdateMetrics();
        if (_store is null || !_changed || !_saving.IsCompleted) return;
        _changed = false;
        var (store, now, utc) = (_store, Now, _clock.GetUtcNow());
        var registrations = _registry.Registrations(now);
        var self = Self;
        // Save in the background, because a slow disk must not block the actor.
        _saving = Task.Run(() =>
        {
            try
            {
                store.Save(registrations, now, utc);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                self.Tell(new SaveFailed(failure.Message));
            }
        });
    }

    private void TrySave()
    {
        try
        {
            _store!.Save(_registry.Registrations(Now), Now, _clock.GetUtcNow());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            OnSaveFailed(failure.Message);
        }
    }

    private void OnSaveFailed(string reason)
    {
        _changed = true;
        TrackerMetrics.SaveFailed();
        _log.Error("The announcements could not be saved, and a restart would lose them: {0}", reason);
    }

    private void UpdateMetrics()
    {
        TrackerMetrics.Announcements(_registry.Count - _reportedCount);
        TrackerMetrics.WasCrowded("displaced", _registry.Displaced - _displaced);
        TrackerMetrics.WasCrowded("turned away", _registry.TurnedAway - _turnedAway);
        (_reportedCount, _displaced, _turnedAway) = (_registry.Count, _registry.Displaced, _registry.TurnedAway);
    }

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);
}

/// <summary>Dependencies and settings of a <see cref="TrackerActor"/>.</summary>
/// <param name="Handshake">The tracker's identity and key agreement algorithms.</param>
/// <param name="Random">The source of randomness for handshakes and for sampling peers.</param>
/// <param name="Transports">The transports, by address scheme.</param>
/// <param name="Listen">The addresses on which to accept connections.</param>
/// <param name="DataDirectory">The folder in which announcements are saved across restarts. Null keeps them only in memory.</param>
/// <param name="Settings">The limits and intervals of the tracker.</param>
/// <param name="Clock">The clock, which a test can replace.</param>
internal sealed record TrackerSetup(
    HandshakeSettings Handshake, IRandomSource Random, IReadOnlyDictionary<string, ITransport> Transports, IReadOnlyList<Uri> Listen,
    string? DataDirectory, TrackerServerSettings Settings, TimeProvider Clock)
{
    /// <inheritdoc cref="TrackerRegistry.Relays"/>
    public IReadOnlyList<TrackerPeer> Relays { get; init; } = [];
}
