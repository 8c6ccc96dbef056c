using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.LocalDiscovery;

namespace Hhs.Actors.LocalDiscovery;

/// <summary>
/// Discovery source for the local network. Broadcasts this node's announcements, and reports nearby peers that are known to sync an object.
/// </summary>
/// <remarks>
/// Nearby peers connect to a separate listener, which refuses clients that have not received an announcement. Source: docs/protocol/local-discovery.md.
/// </remarks>
internal sealed class LocalDiscoveryActor : HandlerActor, IWithTimers
{
    private readonly LocalDiscoverySetup _setup;
    private readonly LocalPeers _neighbourhood;
    private readonly MetPeers _met;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Listeners _listeners = new();
    private readonly List<LanSocket> _sockets = [];
    private readonly NetworkWatch _watch;
    private volatile Announcer? _announcer;   // Null until there is a port to announce. Volatile, because the listener's threads read it.
    private IReadOnlyList<LocalNetwork> _networks = [];
    private HashSet<ContentHash> _carried = [];
    private Dictionary<ContentHash, HashSet<KeyId>> _toKeep = [];
    private bool _isKeeping;
    private Socket? _door;
    private int? _port;

    public static Props Props(LocalDiscoverySetup setup) => Akka.Actor.Props.Create(() => new LocalDiscoveryActor(setup));

    public LocalDiscoveryActor(LocalDiscoverySetup setup)
    {
        ActorNote.Begin(Context, "finds peers on the local network");
        (_setup, _neighbourhood, _met) = (setup, new(setup.Self), new(setup.Journal));
        _watch = new(Self);
        foreach (var key in setup.Named) _neighbourhood.LearnForAll(key);
        ReceiveKnown();
        Receive<GetNear>(_ => Sender.Tell(new Near(_port, [.. _networks.Select(network => network.Own)], _neighbourhood.All(Now))));
        Receive<DiscoveryProtocol.Find>(find => Name(find.Topic));
        Receive<MeshProtocol.TopicLeft>(_ => { });   // A peer that has left is remembered, because it may return.
        Receive<MeshProtocol.Introduced>(_ => { });
        Receive<AnswerCallers>(_ => OnAnswerCallers());
        Receive<Answering>(_ => { });
        Receive<NotAnswering>(failed => _log.Warning("Peers on the local network cannot connect to this node: {0}", failed.Why));
        Receive<NetworkWatch.Changed>(_ => LookAtNetworks());
        Receive<SayTick>(_ => Say());
        Receive<HearTick>(tick => Hear(tick.Socket));
        Receive<Heard>(OnHeard);
        Receive<Deaf>(deaf => Timers.StartSingleTimer(deaf.Socket, new HearTick(deaf.Socket), HearAgainAfter));
    }

    /// <summary>Searches the local network for the peers of an object, by asking all nearby nodes to announce themselves.</summary>
    /// <param name="Topic">The id of the object.</param>
    /// <param name="Keys">The keys of the peers that sync the object.</param>
    /// <param name="IsToBegin">True to start local discovery for this search even if the settings do not enable it.</param>
    internal sealed record Seek(ContentHash Topic, IReadOnlyList<KeyId> Keys, bool IsToBegin);

    /// <summary>Reports the objects that a key syncs, according to peer exchange. An empty list means that the key has been forgotten.</summary>
    internal sealed record Introduced(KeyId Key, IReadOnlyList<ContentHash> Topics);

    /// <summary>Asks for the nodes that were seen on the local network. The reply is <see cref="Near"/>.</summary>
    internal sealed record GetNear;

    /// <summary>The nodes whose announcements were received on the local network.</summary>
    /// <param name="Port">The TCP port on which this node accepts local peers, or null if it is not listening.</param>
    /// <param name="Own">This node's addresses on the local networks.</param>
    /// <param name="Nodes">The other nodes. The key is null for a node that is not recognized.</param>
    internal sealed record Near(int? Port, IReadOnlyList<IPAddress> Own, IReadOnlyList<(string At, KeyId? Key, TimeSpan Ago)> Nodes);

    private sealed record Known(IReadOnlyList<(ContentHash Topic, IReadOnlyList<KeyId> Keys)> Topics);

    private sealed record Kept;

    private sealed record AnswerCallers
    {
        public static readonly AnswerCallers Instance = new();
    }

    private sealed record Answering
    {
        public static readonly Answering Instance = new();
    }

    private sealed record NotAnswering(string Why);

    private sealed record Heard(LanSocket Socket, Announcement Said, IPAddress From);

    private sealed record Deaf(LanSocket Socket);

    private sealed record HearTick(LanSocket Socket);

    private sealed record SayTick;

    /// <summary>Returns whether an address points at the listener of a node's local discovery.</summary>
    internal static bool IsOfNeighbour(Uri address) => address.AbsolutePath.StartsWith($"/{Announcement.KnockPath}/", StringComparison.Ordinal);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _networks = LocalNetwork.Now();
        foreach (var family in (AddressFamily[])[AddressFamily.InterNetwork, AddressFamily.InterNetworkV6]) Open(family);
        Listen();
    }

    protected override void PostStop()
    {
        _watch.Dispose();
        foreach (var socket in _sockets) socket.Dispose();
        _listeners.Close(ListenersStop);
        _door?.Dispose();
    }

    private void ReceiveKnown()
    {
        Receive<DiscoveryProtocol.Carried>(OnCarried);
        Receive<MeshProtocol.AddPeer>(add => _neighbourhood.LearnForAll(new(add.Address.KeyId)));
        Receive<MeshProtocol.TopicJoined>(OnJoined);
        Receive<Introduced>(introduced =>
        {
            if (_neighbourhood.Introduce(introduced.Key, introduced.Topics)) foreach (var topic in introduced.Topics) Name(topic);
        });
        Receive<Seek>(seek =>
        {
            foreach (var key in seek.Keys) _neighbourhood.Learn(key, seek.Topic);
            Name(seek.Topic);
            _announcer?.Ask(Now);
            SayInTime();
        });
        Receive<Known>(known =>
        {
            foreach (var (topic, keys) in known.Topics.Where(one => _carried.Contains(one.Topic)))
            {
                foreach (var key in keys) _neighbourhood.Learn(key, topic);
                Name(topic);
            }
        });
        Receive<Status.Failure>(unread => _log.Warning("Local discovery recognizes no peers, since the store could not be read: {0}", unread.Cause.Message));
        Receive<Kept>(_ =>
        {
            _isKeeping = false;
            Keep();
        });
    }

    private void OnCarried(DiscoveryProtocol.Carried carried)
    {
        var before = _carried;
        _carried = [.. carried.Topics];
        foreach (var gone in before.Except(_carried)) _neighbourhood.Forget(gone);
        ContentHash[] added = [.. _carried.Except(before)];
        if (added.Length == 0) return;
        StoreThreads.AskAsync(Context.System, () => new Known([.. added.Select(topic => (topic, _met.KeysOf(topic)))])).PipeTo(Self);
    }

    private void OnJoined(MeshProtocol.TopicJoined joined)
    {
        if (!ContentHash.TryParse(joined.Topic, out var topic) || !_neighbourhood.Learn(joined.KeyId, topic)) return;
        if (!_toKeep.TryGetValue(topic, out var keys)) _toKeep.Add(topic, keys = []);
        keys.Add(joined.KeyId);
        Keep();
    }

    // Run only one write at a time, because the store may be slow or unavailable.
    private void Keep()
    {
        if (_isKeeping || _toKeep.Count == 0) return;
        var keep = _toKeep;
        (_toKeep, _isKeeping) = ([], true);
        StoreThreads.AskAsync(Context.System, () =>
        {
            foreach (var (topic, keys) in keep) _met.Add(topic, keys);
            return new Kept();
        }).PipeTo(Self, failure: _ => new Kept());   // A failed write is not retried, because the peers will be met again.
    }

    private void Name(ContentHash topic)
    {
        if (_neighbourhood.Near(topic, Now) is { Count: > 0 } near) _setup.Discovery.Tell(new DiscoveryProtocol.Found(topic, near));
    }

    // Bind the socket first, so that the port can be announced before the web server has started. Early connections wait in the socket's backlog.
    private void Listen()
    {
        _door = Bind(LanSocket.Port) ?? Bind(0);   // Another node on this machine may already use the default port.
        if (_door is null) return;
        _port = ((IPEndPoint)_door.LocalEndPoint!).Port;
        _announcer = new(_setup.Self, _port.Value, _setup.Random);
        _announcer.Ask(Now);
        Say();
        Timers.StartSingleTimer(nameof(AnswerCallers), AnswerCallers.Instance, _setup.AnswerAfter);
    }

    private Socket? Bind(int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);   // The socket is dual-stack if the system supports IPv6.
        try
        {
            socket.Bind(new IPEndPoint(socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, port));
            socket.Listen();
            return socket;
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            if (port == 0) _log.Warning("Peers on the local network cannot connect to this node: {0}", failure.Message);
            return null;
        }
    }

    private void OnAnswerCallers()
    {
        var mesh = _setup.Mesh;
        var transport = new WebSocketTransport(_setup.Limits) { Bound = _door, Paths = RefuseStrangers };
        _listeners.Open(transport, new Uri($"ws://0.0.0.0:{_port}"), connection => mesh.Tell(new MeshActor.Accepted(connection)))
            .PipeTo(Self, success: _ => Answering.Instance, failure: why => new NotAnswering(why.GetBaseException().Message));
    }

    private Task? RefuseStrangers(WebSocketRequest request)
    {
        if (request.Path is [Announcement.KnockPath, var knock] && _announcer?.Knocks.Contains(knock) == true) return null;
        request.Refuse(NotFound);
        return Task.CompletedTask;
    }

    private void Open(AddressFamily family)
    {
        try
        {
            var socket = new LanSocket(family);
            _sockets.Add(socket);
            Hear(socket);
        }
        catch (SocketException failure)
        {
            // Warn only for IPv4, because many systems have no IPv6.
            if (family == AddressFamily.InterNetwork) _log.Warning("Local discovery is not working: UDP port {0}: {1}", LanSocket.Port, failure.Message);
        }
    }

    private void Hear(LanSocket socket) =>
        socket.HearAsync().PipeTo(Self, success: heard => new Heard(socket, heard.Said, heard.From), failure: _ => new Deaf(socket));

    private void OnHeard(Heard heard)
    {
        Hear(heard.Socket);
        var said = heard.Said;
        // Ignore packets from outside the local networks, so that a remote sender cannot make this node dial its address.
        if (!_networks.Any(network => network.Has(heard.From))) return;
        string host = heard.From.AddressFamily == AddressFamily.InterNetwork ? $"{heard.From}" : $"[{heard.From}]";
        if (_neighbourhood.Hear(host, said, Now) is { } key)
        {
            _log.Info("{0} was found on this network, at {1}", key.Short, host);
            _setup.Mesh.Tell(new MeshProtocol.ProbePeer(key));   // The peer may have left the network over which it is currently connected.
            foreach (var topic in _carried.Where(topic => _neighbourhood.TakesPart(key, topic))) Name(topic);
        }
        if (!said.Asks || _announcer?.IsOwn(said) != false) return;
        _announcer.Answer(Now);
        SayInTime();
    }

    private void LookAtNetworks()
    {
        var now = LocalNetwork.Now();
        if (now.SequenceEqual(_networks)) return;
        _networks = now;
        _announcer?.Renew(Now);
        _announcer?.Ask(Now);
        SayInTime();
    }

    private void Say()
    {
        if (_networks.Count == 0) return;   // The announcement is sent as soon as a network is available.
        if (_announcer?.Next(Now) is { } said)
            foreach (var network in _networks) foreach (var socket in _sockets) socket.TrySay(network, said.Bytes.Span);
        SayInTime();
    }

    private void SayInTime()
    {
        if (_announcer is not { } announcer) return;
        var wait = announcer.NextAt - Now;
        Timers.StartSingleTimer(nameof(SayTick), new SayTick(), wait > TimeSpan.Zero ? wait : TimeSpan.Zero);
    }

    private const int NotFound = 404;
    private static readonly TimeSpan HearAgainAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ListenersStop = TimeSpan.FromSeconds(2);
}

/// <summary>Dependencies and settings of a <see cref="LocalDiscoveryActor"/>.</summary>
/// <param name="Self">This node's key id.</param>
/// <param name="Named">The configured peers, which may be asked for every object at any address.</param>
/// <param name="Random">The source of randomness for nonces.</param>
/// <param name="Limits">The limits of each connection.</param>
/// <param name="Mesh">The mesh, which receives inbound connections.</param>
/// <param name="Discovery">The discovery actor, which receives the nearby peers as candidates.</param>
/// <param name="Journal">The store, which holds invitations and the keys of earlier peers.</param>
internal sealed record LocalDiscoverySetup(
    KeyId Self, IReadOnlyList<KeyId> Named, IRandomSource Random, ConnectionLimits Limits, IActorRef Mesh, IActorRef Discovery, IJournal Journal)
{
    /// <summary>The delay before the web server starts to accept connections. A node that starts with a search uses it to run that search first.</summary>
    public TimeSpan AnswerAfter { get; init; }
}
