using Hhs.Actors.BlindRelay;
using Hhs.Actors.Mesh;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Peer.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Pool;

namespace Hhs.Peer.Sessions;

/// <summary>The state of this peer's address at a blind relay.</summary>
/// <param name="Relay">The relay.</param>
/// <param name="Address">The address that other peers dial to reach this peer.</param>
/// <param name="IsOpen">Whether other peers can reach this peer at the address.</param>
/// <param name="Trouble">The reason why the address is unreachable; null if it is reachable, or if no reason is known yet.</param>
internal sealed record BlindRelayState(PeerAddress Relay, PeerAddress Address, bool IsOpen, string? Trouble);

/// <summary>Keeps this peer registered at blind relays, and accepts the connections that the relays forward.</summary>
/// <remarks>A browser cannot accept connections itself. Source: docs/protocol/relayed-connections.md.</remarks>
internal sealed class LoopBlindRelays(EventLoop loop, SecretKey own, LoopObjects objects, Connections connections, Connect connect, Action changed)
{
    private readonly Dictionary<Destination, (PeerAddress Address, ReadOnlyMemory<byte> Secret)> _places = [];
    private readonly Dictionary<PeerId, Standby> _standbys = [];
    private int _made, _answering;

    /// <summary>Whether the registration at any relay is still in progress.</summary>
    public bool AreOpening => Relays.Machine.Kept.Any(relay => relay.IsUnderWay && !IsOpen(relay));

    /// <summary>The state of the address at each relay. Any thread may read it.</summary>
    public IReadOnlyList<BlindRelayState> States { get; private set; } = [];

    /// <summary>Registers at a relay, and stays connected to it from now on.</summary>
    public void Add(PeerAddress relay)
    {
        var where = relay.ToDestination();
        if (_places.ContainsKey(where)) return;
        _places[where] = (BlindRelaySecrets.AddressOf(own.KeyId, relay, objects.Journal), BlindRelaySecrets.For(relay, objects.Journal));
        Change((dialler, now) => dialler.Keep(where, now));
    }

    /// <summary>Goes online or offline to match <see cref="Connections"/>. Call it after their state has changed.</summary>
    public void FollowOnline() => Relays.Do(connections.IsOnline ? (dialler, now) => dialler.GoOnline(now) : (dialler, _) => dialler.GoOffline(Offline));

    /// <summary>Dials without waiting for the back-off. Call it when the network may be available again.</summary>
    public void DialNow() => Relays.Do((dialler, now) => dialler.Woken(now));

    private LoopDialler Relays => field ??= connections.NewDialler(Dial, _standbys.GetValueOrDefault);

    private bool IsOpen(DialTarget relay) => relay.Session is { } id && _standbys[id].IsStanding;

    private void Change(Action<Dialler, TimeSpan> input)
    {
        Relays.Do(input);
        Changed();
    }

    private void Changed()
    {
        States = [.. from relay in Relays.Machine.Kept
                     let isOpen = IsOpen(relay)
                     select new BlindRelayState(PeerAddress.Of(relay.Where), _places[relay.Where].Address, isOpen, isOpen ? null : relay.Trouble)];
        connections.Introductions?.Move(States.Where(door => door.IsOpen).Select(door => door.Address.Endpoint.OriginalString));
        changed();
    }

    private void Dial(Destination relay) => _ = connect.DialAsync(
        loop,
        RelayedAddress.At(relay.Endpoint, RelayedAddress.StandPath),
        connected: frames => OnConnected(relay, frames),
        failed: why => Change((dialler, now) => dialler.Failed(relay, Trouble($"{relay.Endpoint} cannot be reached: {why}"), now)));

    private void OnConnected(Destination relay, IFrames frames) => Relays.Do((dialler, now) =>
    {
        var id = new PeerId($"standby-{++_made}");
        if (dialler.Connected(relay, id, now) is null)
        {
            frames.Close(Offline);
            Changed();
            return;
        }
        var handshake = new InitiatorHandshake(HandshakeSettings.For(own), objects.Random, relay.KeyId);
        _standbys[id] = new(loop, frames, handshake, _places[relay].Secret, Changed, ticket => Answer(relay, ticket), end => OnEnded(relay, id, end));
        _standbys[id].Start();
    });

    private void OnEnded(Destination relay, PeerId id, SessionEnd end)
    {
        _standbys.Remove(id);
        var why = new Reject(RejectCode.Declined, Trouble($"{relay.Endpoint}: {end.Why?.Detail}"));
        Change((dialler, now) => dialler.Ended(id, end with { Why = why }, now));
    }

    private string Trouble(string why) => connections.IsOnline ? why : Offline;

    // A malicious relay that invents callers can only make this peer dial that relay, and only up to the limit of connections.
    private void Answer(Destination relay, string ticket)
    {
        if (_answering + connections.Sessions.Count >= ConnectionsMax) return;
        _answering++;
        _ = connect.DialAsync(loop, RelayedAddress.At(relay.Endpoint, RelayedAddress.AnswerPath, ticket), Answered, failed: _ => _answering--);

        void Answered(IFrames frames)
        {
            _answering--;
            connections.TakeCaller(frames);
        }
    }

    private const string Offline = "this page is offline";
    private const int ConnectionsMax = 64;
}
