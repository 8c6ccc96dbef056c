using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Finds peers on the local network. Broadcasts UDP announcements of this node, and reports nearby peers that are known to sync an object.</summary>
/// <remarks>
/// Nearby peers connect to a separate listener. It accepts only clients whose request path has a token derived from this node's announcements.
/// Source: docs/protocol/local-discovery.md.
/// </remarks>
internal sealed class LocalDiscoveryActor : HandlerActor, IWithTimers
{
    private readonly LocalDiscoverySetup _setup;
    private readonly LocalPeers _localPeers;
    private readonly KnownPeerStore _storedPeers;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Listeners _listeners = new();
    private readonly List<LanSocket> _sockets = [];
    private readonly NetworkMonitor _networkMonitor;
    // Creates this node's announcements. Null until there is a port to announce. Volatile, because the listener's threads read it.
    private volatile Announcer? _announcer;
    private IReadOnlyList<LocalNetwork> _networks = [];
    private HashSet<ContentHash> _carried = [];
    private Dictionary<ContentHash, HashSet<KeyId>> _unsaved = [];
    private bool _isSaving;
    private Socket? _listenSocket;
    private int? _port;

    public static Props Props(LocalDiscoverySetup setup) => Akka.Actor.Props.Create(() => new LocalDiscoveryActor(setup));

    public LocalDiscoveryActor(LocalDiscoverySetup setup)
    {
        ActorNote.Begin(Context, "finds peers on the local network");
        (_setup, _localPeers, _storedPeers) = (setup, new(setup.Self), new(setup.Journal));
        _networkMonitor = new(Self);
        foreach (var key in setup.ConfiguredPeers) _localPeers.LearnForAll(key);
        ReceiveKnown();
        Receive<GetNearbyNodes>(_ => Sender.Tell(new NearbyNodes(_port, [.. _networks.Select(network => network.LocalAddress)], _localPeers.All(Now))));
        Receive<DiscoveryProtocol.Find>(find => ReportCandidates(find.Topic));
        Receive<MeshProtocol.TopicLeft>(_ => { });   // Ignored: a peer that stops syncing an object stays known, because it may return.
        Receive<MeshProtocol.Introduced>(_ => { });
        Receive<StartWebServer>(_ => OnStartWebServer());
        Receive<WebServerStarted>(_ => { });
        Receive<WebServerFailed>(failed => _log.Warning("Peers on the local network cannot connect to this node: {0}", failed.Reason));
        Receive<NetworkMonitor.Changed>(_ => RefreshNetworks());
        Receive<AnnounceTick>(_ => Announce());
        Receive<ReceiveTick>(tick => ReceiveNext(tick.Socket));
        Receive<AnnouncementReceived>(OnAnnouncementReceived);
        Receive<ReceiveFailed>(failed => Timers.StartSingleTimer(failed.Socket, new ReceiveTick(failed.Socket), ReceiveRetryDelay));
    }

    /// <summary>Searches the local network for the peers of an object, by asking all nearby nodes to announce themselves.</summary>
    /// <param name="Topic">The id of the object.</param>
    /// <param name="Keys">The keys of the peers that sync the object.</param>
    /// <param name="StartsDiscovery">True to start local discovery for this search even if the settings do not enable it.</param>
    internal sealed record Seek(ContentHash Topic, IReadOnlyList<KeyId> Keys, bool StartsDiscovery);

    /// <summary>
    /// Reports which objects the peer with this key syncs, as learned from other peers (peer exchange).
    /// An empty list means that peer exchange has forgotten the peer.
    /// </summary>
    internal sealed record Introduced(KeyId Key, IReadOnlyList<ContentHash> Topics);

    /// <summary>Asks for the nodes that were seen on the local network. The reply is <see cref="NearbyNodes"/>.</summary>
    internal sealed record GetNearbyNodes;

    /// <summary>The nodes whose announcements were received on the local network.</summary>
    /// <param name="Port">The TCP port on which this node accepts local peers, or null if it is not listening.</param>
    /// <param name="Own">This node's addresses on the local networks.</param>
    /// <param name="Nodes">The other nodes. The key is null for a node that is not recognized.</param>
    internal sealed record NearbyNodes(int? Port, IReadOnlyList<IPAddress> Own, IReadOnlyList<(string At, KeyId? Key, TimeSpan Ago)> Nodes);

    private sealed record KnownPeersLoaded(IReadOnlyList<(ContentHash Topic, IReadOnlyList<KeyId> Keys)> Topics);

    private sealed record PeersSaved;

    private sealed record StartWebServer
    {
        public static readonly StartWebServer Instance = new();
    }

    private sealed record WebServerStarted
    {
        public static readonly WebServerStarted Instance = new();
    }

    private sealed record WebServerFailed(string Reason);

    private sealed record AnnouncementReceived(LanSocket Socket, Announcement Announcement, IPAddress From);

    private sealed record ReceiveFailed(LanSocket Socket);

    private sealed record ReceiveTick(LanSocket Socket);

    private sealed record AnnounceTick;

    /// <summary>Returns whether an address points at the listener of a node's local discovery.</summary>
    internal static bool IsLocalDiscoveryAddress(Uri address) => address.AbsolutePath.StartsWith($"/{Announcement.KnockPath}/", StringComparison.Ordinal);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _networks = LocalNetwork.Current();
        foreach (var family in (AddressFamily[])[AddressFamily.InterNetwork, AddressFamily.InterNetworkV6]) Open(family);
        Listen();
    }

    protected override void PostStop()
    {
        _networkMonitor.Dispose();
        foreach (var socket in _sockets) socket.Dispose();
        _listeners.Close(ListenerStopTimeout);
        _listenSocket?.Dispose();
    }

    private void ReceiveKnown()
    {
        Receive<DiscoveryProtocol.Carried>(OnCarried);
        Receive<MeshProtocol.AddPeer>(add => _localPeers.LearnForAll(new(add.Address.KeyId)));
        Receive<MeshProtocol.TopicJoined>(OnJoined);
        Receive<Introduced>(introduced =>
        {
            if (_localPeers.Introduce(introduced.Key, introduced.Topics)) foreach (var topic in introduced.Topics) ReportCandidates(topic);
        });
        Receive<Seek>(seek =>
        {
            foreach (var key in seek.Keys) _localPeers.Learn(key, seek.Topic);
            ReportCandidates(seek.Topic);
            _announcer?.StartQuery(Now);
            ScheduleAnnouncement();
        });
        Receive<KnownPeersLoaded>(known =>
        {
            foreach (var (topic, keys) in known.Topics.Where(one => _carried.Contains(one.Topic)))
            {
                foreach (var key in keys) _localPeers.Learn(key, topic);
                ReportCandidates(topic);
            }
        });
        Receive<Status.Failure>(failure => _log.Warning("Local discovery recognizes no peers, since the store could not be read: {0}", failure.Cause.Message));
        Receive<PeersSaved>(_ =>
        {
            _isSaving = false;
            SavePeers();
        });
    }

    private void OnCarried(DiscoveryProtocol.Carried carried)
    {
        var before = _carried;
        _carried = [.. carried.Topics];
        foreach (var removed in before.Except(_carried)) _localPeers.Forget(removed);
        ContentHash[] added = [.. _carried.Except(before)];
        if (added.Length == 0) return;
        StoreThreads.RunAsync(Context.System, () => new KnownPeersLoaded([.. added.Select(topic => (topic, _storedPeers.KeysOf(topic)))])).PipeTo(Self);
    }

    private void OnJoined(MeshProtocol.TopicJoined joined)
    {
        if (!ContentHash.TryParse(joined.Topic, out var topic) || !_localPeers.Learn(joined.KeyId, topic)) return;
        if (!_unsaved.TryGetValue(topic, out var keys)) _unsaved.Add(topic, keys = []);
        keys.Add(joined.KeyId);
        SavePeers();
    }

    // Run only one write at a time, because the store may be slow or unavailable.
    private void SavePeers()
    {
        if (_isSaving || _unsaved.Count == 0) return;
        var batch = _unsaved;
        (_unsaved, _isSaving) = ([], true);
        StoreThreads.RunAsync(Context.System, () =>
        {
            foreach (var (topic, keys) in batch) _storedPeers.Add(topic, keys);
            return new PeersSaved();
        // A failed save is not retried. The peers' keys can be learned again when those peers next sync.
        }).PipeTo(Self, failure: _ => new PeersSaved());
    }

    private void ReportCandidates(ContentHash topic)
    {
        if (_localPeers.CandidatesFor(topic, Now) is { Count: > 0 } near) _setup.Discovery.Tell(new DiscoveryProtocol.Found(topic, near));
    }

    // Bind the socket first, so that the port can be announced before the web server has started. Early connections wait in the socket's backlog.
    private void Listen()
    {
        _listenSocket = Bind(LanSocket.Port) ?? Bind(0);   // Another node on this machine may already use the default port.
        if (_listenSocket is null) return;
        _port = ((IPEndPoint)_listenSocket.LocalEndPoint!).Port;
        _announcer = new(_setup.Self, _port.Value, _setup.Random);
        _announcer.StartQuery(Now);
        Announce();
        Timers.StartSingleTimer(nameof(StartWebServer), StartWebServer.Instance, _setup.WebServerDelay);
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

    private void OnStartWebServer()
    {
        var mesh = _setup.Mesh;
        var transport = new WebSocketTransport(_setup.Limits) { BoundSocket = _listenSocket, PathHandler = RefuseUnknownClients };
        _listeners.Open(transport, new Uri($"ws://0.0.0.0:{_port}"), connection => mesh.Tell(new MeshActor.Accepted(connection)))
            .PipeTo(Self, success: _ => WebServerStarted.Instance, failure: why => new WebServerFailed(why.GetBaseException().Message));
    }

    private Task? RefuseUnknownClients(WebSocketRequest request)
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
            ReceiveNext(socket);
        }
        catch (SocketException failure)
        {
            // Warn only for IPv4, because many systems have no IPv6.
            if (family == AddressFamily.InterNetwork) _log.Warning("Local discovery is not working: UDP port {0}: {1}", LanSocket.Port, failure.Message);
        }
    }

    private void ReceiveNext(LanSocket socket) =>
        socket.ReceiveAsync().PipeTo(Self, success: received => new AnnouncementReceived(socket, received.Said, received.From), failure: _ =>
            new ReceiveFailed(socket));

    private void OnAnnouncementReceived(AnnouncementReceived received)
    {
        ReceiveNext(received.Socket);
        var announcement = received.Announcement;
        // Ignore packets from outside the local networks, so that a remote sender cannot make this node dial its address.
        if (!_networks.Any(network => network.Contains(received.From))) return;
        string host = received.From.AddressFamily == AddressFamily.InterNetwork ? $"{received.From}" : $"[{received.From}]";
        if (_localPeers.Receive(host, announcement, Now) is { } key)
        {
            _log.Info("{0} was found on this network, at {1}", key.Short, host);
            // The peer was seen at a new address, so check whether the existing connections to it still work.
            _setup.Mesh.Tell(new MeshProtocol.ProbePeer(key));
            foreach (var topic in _carried.Where(topic => _localPeers.SyncsTopic(key, topic))) ReportCandidates(topic);
        }
        if (!announcement.IsQuery || _announcer?.IsOwn(announcement) != false) return;
        _announcer.ScheduleReply(Now);
        ScheduleAnnouncement();
    }

    private void RefreshNetworks()
    {
        var now = LocalNetwork.Current();
        if (now.SequenceEqual(_networks)) return;
        _networks = now;
        _announcer?.RenewNonce(Now);
        _announcer?.StartQuery(Now);
        ScheduleAnnouncement();
    }

    private void Announce()
    {
        if (_networks.Count == 0) return;   // There is no network to announce on. RefreshNetworks schedules an announcement when one appears.
        if (_announcer?.Next(Now) is { } announcement)
            foreach (var network in _networks) foreach (var socket in _sockets) socket.TryBroadcast(network, announcement.Bytes.Span);
        ScheduleAnnouncement();
    }

    private void ScheduleAnnouncement()
    {
        if (_announcer is not { } announcer) return;
        var wait = announcer.NextAt - Now;
        Timers.StartSingleTimer(nameof(AnnounceTick), new AnnounceTick(), wait > TimeSpan.Zero ? wait : TimeSpan.Zero);
    }

    private const int NotFound = 404;
    private static readonly TimeSpan ReceiveRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ListenerStopTimeout = TimeSpan.FromSeconds(2);
}

/// <summary>Dependencies and settings of a <see cref="LocalDiscoveryActor"/>.</summary>
/// <param name="Self">This node's key id.</param>
/// <param name="ConfiguredPeers">The configured peers, which may be asked for every object at any address.</param>
/// <param name="Random">The source of randomness for nonces.</param>
/// <param name="Limits">The limits of each connection.</param>
/// <param name="Mesh">The mesh, which receives inbound connections.</param>
/// <param name="Discovery">The discovery actor, which receives the nearby peers as candidates.</param>
/// <param name="Journal">The store, which holds invitations and the keys of earlier peers.</param>
internal sealed record LocalDiscoverySetup(
    KeyId Self, IReadOnlyList<KeyId> ConfiguredPeers, IRandomSource Random, ConnectionLimits Limits, IActorRef Mesh, IActorRef Discovery, IJournal Journal)
{
    /// <summary>
    /// The delay before the web server for nearby peers is started.
    /// A node that searches for an object right at startup sets a delay, so that the search runs first.
    /// </summary>
    public TimeSpan WebServerDelay { get; init; }
}
