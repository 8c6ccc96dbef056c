using Hhs.Actors.Mesh;
using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The state of this peer's address at a blind relay.</summary>
/// <param name="Relay">The relay.</param>
/// <param name="Address">The address that other peers dial to reach this peer.</param>
/// <param name="IsOpen">Whether other peers can reach this peer at the address.</param>
/// <param name="Error">The reason why the address is unreachable; null if it is reachable, or if no reason is known yet.</param>
internal sealed record BlindRelayState(PeerAddress Relay, PeerAddress Address, bool IsOpen, string? Error);

/// <summary>
/// Keeps this peer registered at blind relays, which are servers that forward encrypted connections. It also accepts the forwarded connections.
/// </summary>
/// <remarks>The relays are needed because a browser cannot listen for connections. Source: docs/protocol/relayed-connections.md.</remarks>
internal sealed class LoopBlindRelays(
    EventLoop loop, SecretKey identity, OpenObjects objects, Connections connections, LoopPeerExchange? peerExchange, Connect connect, Action onChanged)
{
    private readonly Dictionary<Destination, (PeerAddress Address, ReadOnlyMemory<byte> Secret)> _registrations = [];
    private readonly Dictionary<PeerId, BlindRelayConnection> _links = [];
    private int _linkCount, _pendingCalls;

    /// <summary>Whether the registration at any relay is still in progress.</summary>
    public bool IsRegistering => RelayDialler.Machine.PersistentTargets.Any(relay => relay.IsActive && !IsOpen(relay));

    /// <summary>The state of the address at each relay. Any thread may read it.</summary>
    public IReadOnlyList<BlindRelayState> States { get; private set; } = [];

    /// <summary>Registers at a relay, and stays connected to it from now on.</summary>
    public void Add(PeerAddress relay)
    {
        var destination = relay.ToDestination();
        if (_registrations.ContainsKey(destination)) return;
        _registrations[destination] = (BlindRelaySecrets.AddressOf(identity.KeyId, relay, objects.Journal), BlindRelaySecrets.For(relay, objects.Journal));
        UpdateDialler((dialler, now) => dialler.AddPersistent(destination, now));
    }

    /// <summary>
    /// Connects to or disconnects from the relays, to match the online state of <see cref="Connections"/>. Call it after that state has changed.
    /// </summary>
    public void UpdateOnline() => RelayDialler.Do(connections.IsOnline ? (dialler, now) => dialler.GoOnline(now) : (dialler, _) => dialler.GoOffline(Offline));

    /// <summary>Dials without waiting for the back-off. Call it when the network may be available again.</summary>
    public void DialNow() => RelayDialler.Do((dialler, now) => dialler.Woken(now));

    private LoopDialler RelayDialler => field ??= connections.NewDialler(Dial, _links.GetValueOrDefault);

    private bool IsOpen(DialTarget relay) => relay.Session is { } id && _links[id].IsRegistered;

    private void UpdateDialler(Action<Dialler, TimeSpan> input)
    {
        RelayDialler.Do(input);
        PublishStates();
    }

    private void PublishStates()
    {
        States = [.. from relay in RelayDialler.Machine.PersistentTargets
                     let isOpen = IsOpen(relay)
                     select new BlindRelayState(PeerAddress.Of(relay.Where), _registrations[relay.Where].Address, isOpen, isOpen ? null : relay.LastError)];
        peerExchange?.SetOwnAddresses(States.Where(state => state.IsOpen).Select(state => state.Address.Endpoint.OriginalString));
        onChanged();
    }

    private void Dial(Destination relay) => _ = connect.DialAsync(
        loop,
        RelayedAddress.At(relay.Endpoint, RelayedAddress.RegisterPath),
        onConnected: frames => OnConnected(relay, frames),
        onFailed: reason => UpdateDialler((dialler, now) => dialler.Failed(relay, Error($"{relay.Endpoint} cannot be reached: {reason}"), now)));

    private void OnConnected(Destination relay, IFrameTransport frames) => RelayDialler.Do((dialler, now) =>
    {
        var id = new PeerId($"standby-{++_linkCount}");
        if (dialler.Connected(relay, id, now) is null)
        {
            frames.Close(Offline);
            PublishStates();
            return;
        }
        var handshake = new InitiatorHandshake(HandshakeSettings.For(identity), objects.Random, relay.KeyId);
        _links[id] = new(loop, frames, handshake, _registrations[relay].Secret, PublishStates, ticket =>
            AnswerCall(relay, ticket), end => OnEnded(relay, id, end));
        _links[id].Start();
    });

    private void OnEnded(Destination relay, PeerId id, SessionEnd end)
    {
        _links.Remove(id);
        var reason = new Reject(RejectCode.Declined, Error($"{relay.Endpoint}: {end.Why?.Detail}"));
        UpdateDialler((dialler, now) => dialler.Ended(id, end with { Why = reason }, now));
    }

    private string Error(string reason) => connections.IsOnline ? reason : Offline;

    // Accepts an incoming connection that the relay has announced, by dialling the relay with the caller's ticket.
    // A malicious relay gains little by inventing callers: this peer dials only that relay, and stops at ConnectionsMax.
    private void AnswerCall(Destination relay, string ticket)
    {
        if (_pendingCalls + connections.Sessions.Count >= ConnectionsMax) return;
        _pendingCalls++;
        _ = connect.DialAsync(loop, RelayedAddress.At(relay.Endpoint, RelayedAddress.AnswerPath, ticket), OnAnswered, onFailed: _ => _pendingCalls--);

        void OnAnswered(IFrameTransport frames)
        {
            _pendingCalls--;
            connections.AcceptRelayed(frames);
        }
    }

    private const string Offline = "this page is offline";
    private const int ConnectionsMax = 64;
}
