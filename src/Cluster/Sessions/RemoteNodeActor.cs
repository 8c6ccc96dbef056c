using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Protocols;

namespace Hhs.Cluster.Sessions;

/// <summary>
/// Sends messages from this node's objects to the peer sessions on one other cluster node.
/// A message for several of those sessions crosses the network only once.
/// </summary>
/// <remarks>
/// All messages to those sessions pass through this actor, whether an object sends them directly or through a
/// <see cref="SessionProxyActor"/>. That keeps them in order.
/// Sync messages wait only for this actor's mailbox. The object applies its own flow control, as it does for a local session.
/// They travel as one <see cref="ToSessions"/> with the acknowledgements, once the other node has shown that it reads batches by sending one.
/// Akka's DistributedPubSub is not used to announce new entries.
/// It would gossip a registry entry for each object and node, lose messages silently, reorder a session's messages, and lack flow control
/// (decision 064).
/// </remarks>
internal sealed class RemoteNodeActor : ReceiveActor, IWithTimers
{
    private readonly IActorRef _node;
    private readonly BatchTimer _timer;
    private readonly Dictionary<long, SessionRoute> _routes = [];
    private readonly Dictionary<(string Topic, PeerId Peer), SessionRoute> _byTopicAndPeer = [];
    private MessageBundles _bundles = new();
    private List<Processed> _processed = [];
    private bool _readsBatches;

    public static Props Props(IActorRef node, BatchDelays delays) => Akka.Actor.Props.Create(() => new RemoteNodeActor(node, delays));

    public RemoteNodeActor(IActorRef node, BatchDelays delays)
    {
        ActorNote.Begin(Context, "sends what is for the sessions of another node").About = $"{node.Path.Address}";
        (_node, _timer) = (node, new(Timers, Self, new Due()));
        Receive<RouteUpdated>(OnRouteUpdated);
        Receive<RouteRemoved>(removed => Remove(removed.Route));
        Receive<MeshProtocol.SendToMany>(OnSend);
        Receive<Processed>(processed =>
        {
            _processed.Add(processed);
            if (_processed.Count * BatchLimits.ItemBytes >= BatchLimits.Bytes) Send();
            else _timer.SendWithin(delays.FlowControl);
        });
        Receive<Due>(_ => Send());
        Receive<Drained>(OnDrained);
        Receive<BatchArrived>(batch =>
        {
            _readsBatches = true;
            OnDrained(batch.Drained);
        });
    }

    /// <summary>Registers a remote session's subscription to an object, or reports that another actor now handles the object's sync messages.</summary>
    /// <param name="Route">The id of the subscription.</param>
    /// <param name="Topic">The object's id.</param>
    /// <param name="Peer">The name of the actor that represents the session on this node.</param>
    /// <param name="Channel">The actor that handles the object's sync messages, or null if there is none at the moment.</param>
    /// <param name="Generation">A counter that increases whenever <c>Channel</c> changes.</param>
    internal sealed record RouteUpdated(long Route, string Topic, PeerId Peer, IActorRef? Channel, int Generation);

    /// <summary>Removes a session's subscription to an object.</summary>
    internal sealed record RouteRemoved(long Route);

    /// <summary>Passes on the report of sent bytes from a batch of the other node.</summary>
    internal sealed record BatchArrived(Drained Drained);

    private sealed record Due;

    private sealed class SessionRoute(RouteUpdated update)
    {
        public string Topic => update.Topic;
        public PeerId Peer => update.Peer;
        public long Route => update.Route;
        public IActorRef? Channel { get; set; }
        public int Generation { get; set; }
        public long Sent { get; set; }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void OnRouteUpdated(RouteUpdated update)
    {
        if (!_routes.TryGetValue(update.Route, out var subscription))
        {
            if (_byTopicAndPeer.TryGetValue((update.Topic, update.Peer), out var before)) Remove(before.Route);
            subscription = new(update);
            _routes.Add(update.Route, subscription);
            _byTopicAndPeer.Add((update.Topic, update.Peer), subscription);
        }
        (subscription.Channel, subscription.Generation) = (update.Channel, update.Generation);
    }

    private void Remove(long route)
    {
        if (_routes.Remove(route, out var subscription)) _byTopicAndPeer.Remove((subscription.Topic, subscription.Peer));
    }

    private void OnSend(MeshProtocol.SendToMany send)
    {
        foreach (var (peer, message) in send.Messages)
            if (_byTopicAndPeer.TryGetValue((send.TopicText, peer), out var subscription))
                _bundles.Add(new(subscription.Route, ++subscription.Sent, Sender.Equals(subscription.Channel) ? subscription.Generation : 0), message);
        _timer.SendWithin(TimeSpan.Zero);
    }

    private void Send()
    {
        _timer.OnSent();
        IEnumerable<IRelayMessage> messages = _readsBatches ? Batches() : _processed.Concat<IRelayMessage>(_bundles.All);
        foreach (var message in messages) _node.Tell(message);
        (_processed, _bundles) = ([], new());
    }

    private IEnumerable<ToSessions> Batches()
    {
        var (processed, bundles, bytes) = (_processed, new List<ToPeers>(), _processed.Count * BatchLimits.ItemBytes);
        foreach (var bundle in _bundles.All)
        {
            bundles.Add(bundle);
            bytes += bundle.Message.Length + (bundle.To.Count * BatchLimits.ItemBytes);
            if (bytes < BatchLimits.Bytes) continue;
            yield return new(processed, bundles);
            (processed, bundles, bytes) = ([], [], 0);
        }
        if (processed.Count + bundles.Count > 0) yield return new(processed, bundles);
    }

    private void OnDrained(Drained drained)
    {
        foreach (var (route, channel, bytes) in drained.Parts)
            if (_routes.TryGetValue(route, out var subscription) && subscription.Generation == channel)
                subscription.Channel?.Tell(new MeshProtocol.TopicDrained(subscription.Peer, bytes), Self);
    }
}
