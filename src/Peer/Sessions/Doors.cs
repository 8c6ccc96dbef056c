using Hhs.Actors.Doors;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Peer.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;

namespace Hhs.Peer.Sessions;

/// <summary>An address at a relay that leads through to the tab.</summary>
/// <param name="Relay">The relay.</param>
/// <param name="Address">What others dial.</param>
/// <param name="IsOpen">Whether they get through.</param>
/// <param name="Trouble">Why they do not; null where nothing is wrong, or it is not known yet.</param>
internal sealed record DoorState(PeerAddress Relay, PeerAddress Address, bool IsOpen, string? Trouble);

/// <summary>Doors of a tab: nobody can dial a browser, so it stands by at relays, which pass callers on. Source: docs/protocol/doors.md.</summary>
internal sealed class Doors(EventLoop loop, SecretKey own, LoopObjects objects, Connections connections, Connect connect, Action changed)
{
    private readonly Dictionary<PeerAddress, Place> _places = [];
    private int _answering;

    /// <summary>Where the tab stands by.</summary>
    private sealed class Place(PeerAddress address, ReadOnlyMemory<byte> secret)
    {
        public PeerAddress Address => address;

        public ReadOnlyMemory<byte> Secret => secret;

        public Standby? Standby { get; set; }

        public IDisposable? Again { get; set; }

        public TimeSpan Pause { get; set; } = RedialMin;

        public TimeSpan OpenSince { get; set; }

        public string? Trouble { get; set; }

        public bool IsUnderWay { get; set; }

        public bool IsOpen => Standby?.IsStanding == true;
    }

    /// <summary>Whether it is not known yet of one whether callers get through.</summary>
    public bool AreOpening => _places.Values.Any(place => place.IsUnderWay && !place.IsOpen);

    /// <summary>How they stand. Anybody may ask.</summary>
    public IReadOnlyList<DoorState> States { get; private set; } = [];

    /// <summary>Stands by at a relay from now on.</summary>
    public void Add(PeerAddress relay)
    {
        if (_places.ContainsKey(relay)) return;
        _places[relay] = new(DoorSecrets.AddressOf(own.KeyId, relay, objects.Journal), DoorSecrets.For(relay, objects.Journal));
        Changed();
        Begin(relay);
    }

    /// <summary>Does what the <see cref="Connections"/> do, after they have gone offline or online.</summary>
    public void FollowOnline()
    {
        if (connections.IsOnline) DialNow();
        else foreach (var place in _places.Values) place.Standby?.Close(new(RejectCode.Declined, Offline));
    }

    /// <summary>The network may be back.</summary>
    public void DialNow()
    {
        foreach (var (relay, place) in _places)
        {
            place.Pause = RedialMin;
            place.Standby?.Probe();
            Begin(relay);
        }
    }

    private void Changed()
    {
        States = [.. _places.Select(p => new DoorState(p.Key, p.Value.Address, p.Value.IsOpen, p.Value.IsOpen ? null : p.Value.Trouble))];
        connections.Introductions?.Move(_places.Values.Where(place => place.IsOpen).Select(place => place.Address.Endpoint.OriginalString));
        changed();
    }

    private void Begin(PeerAddress relay)
    {
        var place = _places[relay];
        if (!connections.IsOnline || place.IsUnderWay) return;
        place.Again?.Dispose();
        place.IsUnderWay = true;
        _ = DialAsync(relay, place);
    }

    private async Task DialAsync(PeerAddress relay, Place place)
    {
        try
        {
            var frames = await connect(Door.At(relay.Endpoint, Door.StandPath)).ConfigureAwait(false);
            if (!loop.Post(() => OnConnected(relay, place, frames))) frames.Close("not needed any more");
        }
        catch (Exception failure)
        {
            loop.Post(() => OnEnded(relay, place, $"{relay.Endpoint} cannot be reached: {failure.Message}"));
        }
    }

    private void OnConnected(PeerAddress relay, Place place, IFrames frames)
    {
        if (!connections.IsOnline)
        {
            frames.Close(Offline);
            OnEnded(relay, place, Offline);
            return;
        }
        var handshake = new InitiatorHandshake(HandshakeSettings.For(own), objects.Random, new(relay.KeyId));
        place.Standby = new(loop, frames, handshake, place.Secret, standing: () =>
        {
            place.OpenSince = loop.Now;
            Changed();
        }, called: ticket => Answer(relay, ticket), ended: why =>
        {
            // Two devices that take the place from one another do not do so twice a second for ever.
            if (place.OpenSince > default(TimeSpan) && loop.Now - place.OpenSince >= LastingFor) place.Pause = RedialMin;
            OnEnded(relay, place, $"{relay.Endpoint}: {why.Detail}");
        });
        place.Standby.Start();
    }

    private void OnEnded(PeerAddress relay, Place place, string why)
    {
        (place.IsUnderWay, place.Standby, place.Trouble, place.OpenSince) = (false, null, connections.IsOnline ? why : Offline, default);
        if (connections.IsOnline)
        {
            place.Again = loop.After(Backoff.Spread(place.Pause, objects.Random), () => Begin(relay));
            place.Pause = Backoff.Next(place.Pause, RedialMax);
        }
        Changed();
    }

    // A relay that makes up callers has us dial itself alone, and keep no more connections than that.
    private void Answer(PeerAddress relay, string ticket)
    {
        if (_answering + connections.Sessions.Count >= ConnectionsMax) return;
        _answering++;
        _ = AnswerAsync(Door.At(relay.Endpoint, Door.AnswerPath, ticket));
    }

    private async Task AnswerAsync(Uri caller)
    {
        IFrames? frames = null;
        try
        {
            frames = await connect(caller).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // He has gone, and calls again if he still wants to.
        }
        bool isTaken = loop.Post(() =>
        {
            _answering--;
            if (frames is not null) connections.TakeCaller(frames);
        });
        if (!isTaken) frames?.Close("not needed any more");
    }

    private const string Offline = "this page is offline";
    private const int ConnectionsMax = 64;
    private static readonly TimeSpan LastingFor = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RedialMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RedialMax = TimeSpan.FromSeconds(30);
}
