using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>
/// Handles the sync messages for all objects that run on other cluster nodes.
/// It connects each peer session on this node to a proxy actor on the object's node.
/// </summary>
/// <remarks>
/// A session subscribes to an object through Akka's shard region, which finds or starts the object.
/// After that, the messages bypass the region, and travel in batches: see <see cref="SessionBatches"/> and <see cref="RemoteNodeActor"/>.
/// Back-pressure works end to end. A peer's message counts as processed only after the remote object has processed it.
/// An object's message counts as sent only after the local session has sent it.
/// If a node dies or a message is lost, the sessions subscribe to the object again.
/// A timeout reveals the loss of a peer's message. A gap in the numbers, or <see cref="CheckRoutes"/>, reveals the loss of an object's message.
/// </remarks>
internal sealed class RemoteSessionsActor : ReceiveActor, IWithTimers
{
    private readonly IActorRef _region, _topics;
    private readonly ProcessingTimeout _timeouts;
    private readonly SessionBatches _batches;
    private readonly Dictionary<PeerId, Session> _sessions = [];
    private readonly Dictionary<long, Route> _routes = [];
    private readonly Dictionary<(string Topic, PeerId Peer), Route> _byTopic = [];
    // The proxies of ended sessions, until they have stopped. Each has the time at which it is told again.
    private readonly Dictionary<IActorRef, TimeSpan> _endingProxies = [];
    private readonly long _started = Stopwatch.GetTimestamp();
    private long _lastNumber;

    public static Props Props(IActorRef region, IActorRef topics, ClusterSettings settings) =>
        Akka.Actor.Props.Create(() => new RemoteSessionsActor(region, topics, settings));

    public RemoteSessionsActor(IActorRef region, IActorRef topics, ClusterSettings settings)
    {
        ActorNote.Begin(Context, "carries what sessions here and objects elsewhere say");
        (_region, _topics, _timeouts) = (region, topics, new(settings.LostAfter));
        _batches = new(Timers, Self, ((ExtendedActorSystem)Context.System).Provider, settings.BatchDelays);
        Receive<MeshProtocol.PeerJoined>(OnPeerJoined);
        Receive<MeshProtocol.PeerLeft>(OnPeerLeft);
        Receive<MeshProtocol.TopicMessage>(OnTopicMessage);
        Receive<MeshProtocol.TopicDrained>(drained => { if (_sessions.TryGetValue(drained.Peer, out var session)) OnDrained(session, drained.Bytes); });
        Receive<Joined>(OnJoined);
        Receive<ToSessions>(batch =>
        {
            foreach (var processed in batch.Processed) OnProcessed(processed);
            foreach (var message in batch.Messages) OnToPeers(message);
        });
        Receive<CheckRoutes>(OnCheck);
        Receive<SessionBatches.Due>(due => _batches.Send(due.Reader));
        Receive<Charged>(charged =>
        {
            if (_sessions.TryGetValue(charged.Peer, out var session)) session.Actor.Tell(new MeshProtocol.Charge(charged.Why, charged.Points));
        });
        Receive<Parted>(OnParted);
        Receive<Terminated>(OnTerminated);
        Receive<Tick>(_ => OnTick());
    }

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    private sealed class Session(IActorRef actor)
    {
        public IActorRef Actor => actor;
        public HashSet<IActorRef> Proxies { get; } = [];
        public Queue<(Route Route, int Channel, int Bytes, bool IsPush)> Unsent { get; } = new();
    }

    /// <summary>One session's subscription to one remote object.</summary>
    private sealed class Route(long number, ContentHash topic, MeshProtocol.PeerJoined joined)
    {
        public long Number => number;
        public ContentHash Topic => topic;
        public MeshProtocol.PeerJoined Peer => joined;
        public IActorRef? Proxy { get; set; }
        // The RemoteNodeActor on the node that runs the object. It gets reports of how many bytes the session has sent to the peer, for flow control.
        public IActorRef? Outbox { get; set; }
        public TimeSpan RetryAt { get; set; }
        public int JoinAttempts { get; set; }
        // The peer's messages wait here until the object's node has confirmed the subscription.
        // The list stays small, because the connection stops reading when too many of its messages are unprocessed.
        public List<MeshProtocol.TopicMessage> Waiting { get; } = [];
        public Dictionary<long, (Action Release, TimeSpan At)> Unprocessed { get; } = [];
        public long Received { get; set; }
        public long DrainedBytes { get; set; }
        // Null until a device gets a push, and again after a response, because the next stage of a download waits for the device's heads.
        public PushConfirmations? Confirmations { get; set; }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, TickInterval);

    private TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    private void OnPeerJoined(MeshProtocol.PeerJoined joined)
    {
        if (!_sessions.ContainsKey(joined.Peer))
        {
            _sessions.Add(joined.Peer, new(joined.Session));
            Context.Watch(joined.Session);
        }
        var route = new Route(++_lastNumber, ContentHash.Parse(joined.Topic), joined);
        _routes.Add(route.Number, route);
        _byTopic[(joined.Topic, joined.Peer)] = route;
        SendJoin(route);
    }

    // Asks the object's node to subscribe a session to the object.
    // Nothing is sent during shutdown, because the request could delay it: the shard region buffers requests for a moving object, and does
    // not stop until it has delivered them.
    private void SendJoin(Route route)
    {
        if (CoordinatedShutdown.Get(Context.System).ShutdownReason is not null) return;
        route.RetryAt = Now + (JoinRetryDelay * (1 << Math.Min(route.JoinAttempts++, DoublingsMax)));
        var peer = route.Peer;
        var join = new Join(route.Topic, route.Number, peer.Peer, peer.KeyId, peer.Kind)
        {
            TakesEntries = peer.TakesEntries, IsAllowed = peer.IsAllowed, IsLogin = peer.IsLogin, PeerHeads = peer.PeerHeads, SentHeads = peer.SentHeads,
        };
        _region.Tell(new ToEntity(route.Topic, join));
    }

    private void OnJoined(Joined joined)
    {
        if (!_routes.TryGetValue(joined.Route, out var route))
        {
            // The session stopped syncing the object while the request was under way, so cancel the new subscription.
            Sender.Tell(new Leave(joined.Topic, joined.Route));
            return;
        }
        // Ignore a duplicate confirmation, which arrives if the join request was sent more than once.
        if (route.Proxy is { } known && known.Equals(Sender)) return;
        route.Proxy = Sender;
        Context.Watch(Sender);
        _sessions[route.Peer.Peer].Proxies.Add(Sender);
        foreach (var message in route.Waiting) Send(route, message);
        route.Waiting.Clear();
    }

    private void OnTopicMessage(MeshProtocol.TopicMessage message)
    {
        // The session no longer syncs this object. Drop the message, but report it as processed so that the connection keeps reading.
        if (!_byTopic.TryGetValue((message.Topic, message.Peer), out var route)) message.Release();
        else if (route.Proxy is null) route.Waiting.Add(message);
        else Send(route, message);
    }

    private void Send(Route route, MeshProtocol.TopicMessage message)
    {
        route.Unprocessed.Add(++_lastNumber, (message.Release, Now));
        bool isConfirmation = route.Confirmations?.Contains(message.Message) == true;
        _batches.Add(route.Proxy!, message.Peer, new FromPeer(route.Topic, route.Number, _lastNumber, message.Message), isConfirmation);
    }

    private void OnProcessed(Processed done)
    {
        if (!_routes.TryGetValue(done.Route, out var route) || !route.Unprocessed.Remove(done.Number, out var message)) return;
        _timeouts.OnProcessed(route.Topic);
        message.Release();
    }

    private void OnPeerLeft(MeshProtocol.PeerLeft left)
    {
        if (!_byTopic.Remove((left.Topic, left.Peer), out var route)) return;
        _routes.Remove(route.Number);
        if (route.Proxy is { } proxy) _batches.Add(proxy, left.Peer, new Leave(route.Topic, route.Number));
    }

    private void OnToPeers(ToPeers bundle)
    {
        bool isForDevices = bundle.To.Any(to => _routes.TryGetValue(to.Route, out var route) && route.Peer.IsLogin);
        byte[]? confirmation = isForDevices ? PushConfirmations.Of(bundle.Message) : null;
        foreach (var receiver in bundle.To) OnToPeer(receiver, bundle.Message, confirmation);
    }

    private void OnToPeer(Receiver to, ReadOnlyMemory<byte> message, byte[]? confirmation)
    {
        if (!_routes.TryGetValue(to.Route, out var route) || !_sessions.TryGetValue(route.Peer.Peer, out var session)) return;
        if (to.Number != ++route.Received)
        {
            _topics.Tell(new TopicsActor.RejoinTopics([route.Topic]));
            return;
        }
        route.Outbox = Sender;
        // Other peers wait for the answer to their heads, and get their next push only after the report that this one was sent.
        bool isPush = route.Peer.IsLogin && EntriesMessage.IsAnnouncement(message.Span);
        if (!isPush) route.Confirmations = null;
        else if (confirmation is not null) (route.Confirmations ??= new()).Expect(confirmation);
        session.Unsent.Enqueue((route, to.Channel, message.Length, isPush));
        session.Actor.Tell(new MeshProtocol.SendOnTopic(route.Peer.Topic, message));
    }

    // Handles a session's report that it has sent `bytes` to its peer. The report does not say for which object.
    // Messages are sent in order, so the queue of unsent messages shows which objects to credit.
    private void OnDrained(Session session, int bytes)
    {
        while (bytes > 0 && session.Unsent.TryDequeue(out var first))
        {
            bytes -= first.Bytes;
            first.Route.DrainedBytes += first.Bytes;
            if (first.Route.Outbox is { } outbox) _batches.AddDrained(outbox, first.Route.Number, first.Channel, first.Bytes, first.IsPush);
        }
    }

    private void OnCheck(CheckRoutes check)
    {
        List<(long Route, long Bytes)> totals = [];
        List<long> unknown = [];
        HashSet<ContentHash> lost = [];
        foreach (var (number, messages) in check.Totals)
        {
            if (!_routes.TryGetValue(number, out var route)) unknown.Add(number);
            else if (route.Received < messages) lost.Add(route.Topic);
            else totals.Add((number, route.DrainedBytes));
        }
        _batches.SendAfterReports(Sender, new(totals, unknown));
        if (lost.Count > 0) _topics.Tell(new TopicsActor.RejoinTopics(lost));
    }

    private void OnParted(Parted parted)
    {
        if (_routes.TryGetValue(parted.Route, out var route)) _topics.Tell(new TopicsActor.RejoinTopics([route.Topic]));
        else Sender.Tell(new Leave(Topic: default, parted.Route));   // The topic is forgotten, and the proxy needs only the route.
    }

    private void OnTerminated(Terminated ended)
    {
        if (_endingProxies.Remove(ended.ActorRef)) return;
        var peer = new PeerId(ended.ActorRef.Path.Name);
        if (_sessions.TryGetValue(peer, out var session) && session.Actor.Equals(ended.ActorRef))
        {
            _sessions.Remove(peer);
            foreach (var proxy in session.Proxies)
            {
                _endingProxies[proxy] = Now + EndRetryDelay;
                _batches.AddEnded(proxy, peer);
            }
            return;
        }
        foreach (var other in _sessions.Values) other.Proxies.Remove(ended.ActorRef);
        var lost = _routes.Values.Where(r => ended.ActorRef.Equals(r.Proxy)).Select(r => r.Topic).ToHashSet();
        if (lost.Count > 0) _topics.Tell(new TopicsActor.RejoinTopics(lost));
    }

    private void OnTick()
    {
        var now = Now;
        foreach (var route in _routes.Values) if (route.Proxy is null && now >= route.RetryAt) SendJoin(route);
        foreach (var (proxy, _) in _endingProxies.Where(ending => now >= ending.Value).ToArray())
        {
            _endingProxies[proxy] = now + EndRetryDelay;
            proxy.Tell(Ended.Instance);
        }
        var lost = _routes.Values
            .Where(r => r.Unprocessed.Count > 0)
            .Where(r => _timeouts.For(r.Topic) is var timeout && r.Unprocessed.Values.Any(m => now - m.At >= timeout))
            .Select(r => r.Topic)
            .ToHashSet();
        foreach (var topic in lost) _timeouts.OnExpired(topic);
        if (lost.Count > 0) _topics.Tell(new TopicsActor.RejoinTopics(lost));
    }

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan JoinRetryDelay = TimeSpan.FromSeconds(5), EndRetryDelay = TimeSpan.FromSeconds(5);
    private const int DoublingsMax = 3;
}
