using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Cluster.Sessions;

/// <summary>Local channel for all objects that run on other nodes. It connects this node's sessions to their proxies on those nodes.</summary>
/// <remarks>
/// A session joins an object through the shard region, which locates or places the object. After that, this actor and the proxy communicate directly.
/// Back-pressure works end to end. A peer's message is released only after the remote channel has processed it.
/// A channel's message is reported as drained only after the local session has sent it.
/// If a node dies or a message is lost, the sessions join the object again.
/// </remarks>
internal sealed class RemoteSessionsActor : ReceiveActor, IWithTimers
{
    private readonly IActorRef _region, _topics;
    private readonly ProcessingTimeout _timeouts;
    private readonly Dictionary<PeerId, Session> _sessions = [];
    private readonly Dictionary<long, Route> _routes = [];
    private readonly Dictionary<(string Topic, PeerId Peer), Route> _byTopic = [];
    private readonly Dictionary<IActorRef, Dictionary<(long Route, int Channel), int>> _drained = [];
    private readonly long _started = Stopwatch.GetTimestamp();
    private long _lastNumber;

    public static Props Props(IActorRef region, IActorRef topics, ClusterSettings settings) =>
        Akka.Actor.Props.Create(() => new RemoteSessionsActor(region, topics, settings));

    public RemoteSessionsActor(IActorRef region, IActorRef topics, ClusterSettings settings)
    {
        ActorNote.Begin(Context, "carries what sessions here and objects elsewhere say");
        (_region, _topics, _timeouts) = (region, topics, new(settings.LostAfter));
        Receive<MeshProtocol.PeerJoined>(OnPeerJoined);
        Receive<MeshProtocol.PeerLeft>(OnPeerLeft);
        Receive<MeshProtocol.TopicMessage>(OnTopicMessage);
        Receive<MeshProtocol.TopicDrained>(drained => { if (_sessions.TryGetValue(drained.Peer, out var session)) OnDrained(session, drained.Bytes); });
        Receive<Joined>(OnJoined);
        Receive<Processed>(done =>
        {
            if (!_routes.TryGetValue(done.Route, out var route) || !route.Unprocessed.Remove(done.Number, out var message)) return;
            _timeouts.OnProcessed(route.Topic);
            message.Release();
        });
        Receive<ToPeers>(to => { foreach (var receiver in to.To) OnToPeer(receiver, to.Message); });
        Receive<FlushDrained>(_ => OnFlushDrained());
        Receive<Charged>(charged =>
        {
            if (_sessions.TryGetValue(charged.Peer, out var session)) session.Actor.Tell(new MeshProtocol.Charge(charged.Why, charged.Points));
        });
        Receive<Parted>(parted => { if (_routes.TryGetValue(parted.Route, out var route)) _topics.Tell(new TopicsActor.RejoinTopics([route.Topic])); });
        Receive<Terminated>(OnTerminated);
        Receive<Tick>(_ => OnTick());
    }

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    private sealed record FlushDrained
    {
        public static readonly FlushDrained Instance = new();
    }

    private sealed class Session(IActorRef actor)
    {
        public IActorRef Actor => actor;
        public HashSet<IActorRef> Proxies { get; } = [];
        public Queue<(Route Route, int Channel, int Bytes)> Unsent { get; } = new();
    }

    /// <summary>One session's subscription to one remote object.</summary>
    private sealed class Route(long number, ContentHash topic, MeshProtocol.PeerJoined joined)
    {
        public long Number => number;
        public ContentHash Topic => topic;
        public MeshProtocol.PeerJoined Peer => joined;
        public IActorRef? Proxy { get; set; }
        public IActorRef? Outbox { get; set; }   // This is the RemoteNodeActor on the object's node, which receives the drain reports.
        public TimeSpan RetryAt { get; set; }
        public int JoinAttempts { get; set; }
        // These messages are not released yet, so the connection's receive window bounds the list.
        public List<MeshProtocol.TopicMessage> Waiting { get; } = [];
        public Dictionary<long, (Action Release, TimeSpan At)> Unprocessed { get; } = [];
        public long Received { get; set; }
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

    // Sends a join request, except during shutdown. A leaving node's region stops only after forwarding all buffered messages.
    // A join would therefore delay the shutdown until the object has moved.
    private void SendJoin(Route route)
    {
        if (CoordinatedShutdown.Get(Context.System).ShutdownReason is not null) return;
        route.RetryAt = Now + (JoinRetryDelay * (1 << Math.Min(route.JoinAttempts++, DoublingsMax)));
        var peer = route.Peer;
        var join = new Join(route.Topic, route.Number, peer.Peer, peer.KeyId, peer.Kind, peer.TakesEntries, peer.TakesParts, peer.TakesWide, peer.TakesRfc8785);
        _region.Tell(new ToEntity(route.Topic, join));
    }

    private void OnJoined(Joined joined)
    {
        if (!_routes.TryGetValue(joined.Route, out var route))
        {
            Sender.Tell(new Leave(joined.Topic, joined.Route));   // The session has left meanwhile.
            return;
        }
        if (route.Proxy is { } known && known.Equals(Sender)) return;   // This is the response to a repeated join request.
        route.Proxy = Sender;
        Context.Watch(Sender);
        _sessions[route.Peer.Peer].Proxies.Add(Sender);
        foreach (var message in route.Waiting) Send(route, message);
        route.Waiting.Clear();
    }

    private void OnTopicMessage(MeshProtocol.TopicMessage message)
    {
        if (!_byTopic.TryGetValue((message.Topic, message.Peer), out var route)) message.Release();   // The session has left the object.
        else if (route.Proxy is null) route.Waiting.Add(message);
        else Send(route, message);
    }

    private void Send(Route route, MeshProtocol.TopicMessage message)
    {
        route.Unprocessed.Add(++_lastNumber, (message.Release, Now));
        route.Proxy.Tell(new FromPeer(route.Topic, route.Number, _lastNumber, message.Message));
    }

    private void OnPeerLeft(MeshProtocol.PeerLeft left)
    {
        if (!_byTopic.Remove((left.Topic, left.Peer), out var route)) return;
        _routes.Remove(route.Number);
        route.Proxy?.Tell(new Leave(route.Topic, route.Number));
    }

    private void OnToPeer(Receiver to, ReadOnlyMemory<byte> message)
    {
        if (!_routes.TryGetValue(to.Route, out var route) || !_sessions.TryGetValue(route.Peer.Peer, out var session)) return;
        if (to.Number != ++route.Received)
        {
            _topics.Tell(new TopicsActor.RejoinTopics([route.Topic]));
            return;
        }
        route.Outbox = Sender;
        session.Unsent.Enqueue((route, to.Channel, message.Length));
        session.Actor.Tell(new MeshProtocol.SendOnTopic(route.Peer.Topic, message));
    }

    // A session reports drained bytes in sending order and without a topic, so the queue attributes them to routes.
    private void OnDrained(Session session, int bytes)
    {
        while (bytes > 0 && session.Unsent.TryDequeue(out var first))
        {
            bytes -= first.Bytes;
            if (first.Route.Outbox is not { } outbox) continue;
            if (_drained.Count == 0) Timers.StartSingleTimer(nameof(FlushDrained), FlushDrained.Instance, DrainReportDelay);
            if (!_drained.TryGetValue(outbox, out var drained)) _drained.Add(outbox, drained = []);
            drained[(first.Route.Number, first.Channel)] = drained.GetValueOrDefault((first.Route.Number, first.Channel)) + first.Bytes;
        }
    }

    private void OnFlushDrained()
    {
        foreach (var (outbox, drained) in _drained) outbox.Tell(new Drained([.. drained.Select(d => (d.Key.Route, d.Key.Channel, d.Value))]));
        _drained.Clear();
    }

    private void OnTerminated(Terminated ended)
    {
        var peer = new PeerId(ended.ActorRef.Path.Name);
        if (_sessions.TryGetValue(peer, out var session) && session.Actor.Equals(ended.ActorRef))
        {
            _sessions.Remove(peer);
            foreach (var proxy in session.Proxies)
            {
                Context.Unwatch(proxy);
                proxy.Tell(Ended.Instance);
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
        var lost = _routes.Values
            .Where(r => r.Unprocessed.Count > 0)
            .Where(r => _timeouts.For(r.Topic) is var timeout && r.Unprocessed.Values.Any(m => now - m.At >= timeout))
            .Select(r => r.Topic)
            .ToHashSet();
        foreach (var topic in lost) _timeouts.OnExpired(topic);
        if (lost.Count > 0) _topics.Tell(new TopicsActor.RejoinTopics(lost));
    }

    // Keep the delay short, because it adds to the round trip of the send window.
    private static readonly TimeSpan DrainReportDelay = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan JoinRetryDelay = TimeSpan.FromSeconds(5);
    private const int DoublingsMax = 3;
}
