using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>
/// Represents a peer session of another cluster node to the objects on this node. The objects' responses go back through <see cref="RemoteNodeActor"/>.
/// </summary>
/// <remarks>
/// The actor that handles an object's sync messages can change, for example on passivation.
/// The proxy then switches to the new actor, as <c>PeerSessionActor</c> does, so that the old actor can pass on its unprocessed messages.
/// </remarks>
internal sealed class SessionProxyActor : ReceiveActor, IWithTimers
{
    private readonly IActorRef _node, _outbox;
    private readonly Join _peer;
    private readonly PeerId _self;
    private readonly Dictionary<ContentHash, TopicRoute> _subscriptions = [];
    private readonly HashSet<long> _parted = [];   // The routes to objects that have moved, until the session has left them.

    public static Props Props(IActorRef node, IActorRef outbox, Join peer, TimeSpan repeatAfter) =>
        Akka.Actor.Props.Create(() => new SessionProxyActor(node, outbox, peer, repeatAfter));

    public SessionProxyActor(IActorRef node, IActorRef outbox, Join peer, TimeSpan repeatAfter)
    {
        ActorNote.Begin(Context, "a session of another node, to the objects here").About = peer.KeyId.Short;
        (_node, _outbox, _peer, _self) = (node, outbox, peer, new(Self.Path.Name));
        Receive<JoinTopic>(OnJoinTopic);
        Receive<SessionProxiesActor.ChannelChanged>(change =>
            { if (_subscriptions.TryGetValue(change.Topic, out var subscription)) SwitchChannel(change.Topic, subscription, change.Channel); });
        Receive<SessionProxiesActor.ObjectRemoved>(removed =>
        {
            if (!_subscriptions.Remove(removed.Topic, out var subscription)) return;
            Unsubscribe(removed.Topic, subscription);
            _node.Tell(new Parted(subscription.Route));
            _parted.Add(subscription.Route);
            Timers.StartPeriodicTimer(nameof(RepeatParted), new RepeatParted(), repeatAfter);
        });
        Receive<RepeatParted>(_ =>
        {
            if (_parted.Count == 0) Timers.Cancel(nameof(RepeatParted));
            foreach (long route in _parted) _node.Tell(new Parted(route));
        });
        Receive<Leave>(leave =>
        {
            _parted.Remove(leave.Route);
            // Ignore an outdated request. The session has already unsubscribed from the object, or has subscribed again under a new route number.
            if (!_subscriptions.TryGetValue(leave.Topic, out var subscription) || subscription.Route != leave.Route) return;
            _subscriptions.Remove(leave.Topic);
            Unsubscribe(leave.Topic, subscription);
        });
        Receive<Ended>(_ => Context.Stop(Self));
        Receive<FromPeer>(OnFromPeer);
        Receive<Done>(done =>
        {
            if (!_subscriptions.TryGetValue(done.Topic, out var subscription)) return;
            if (subscription.Unprocessed.Remove(done.Number)) _outbox.Tell(new Processed(subscription.Route, done.Number));
        });
        Receive<MeshProtocol.SendOnTopic>(send => _outbox.Tell(new MeshProtocol.SendToMany(send.TopicText, [(_self, send.Message)]), Sender));
        Receive<MeshProtocol.Charge>(charge => _node.Tell(new Charged(_peer.Peer, charge.Why, charge.Points)));
    }

    /// <summary>
    /// Subscribes the session to an object. <c>Channel</c> is the actor that handles the object's sync messages, or null if there is none at the moment.
    /// </summary>
    internal sealed record JoinTopic(Join Join, IActorRef? Channel);

    private sealed record Done(ContentHash Topic, long Number);

    private sealed record RepeatParted;

    private sealed class TopicRoute(long route)
    {
        public long Route => route;
        public IActorRef? Channel { get; set; }
        // The request that began this subscription, until the first channel has been told its heads.
        public Join? Request { get; set; }
        // A counter that increases whenever Channel changes. It identifies flow-control reports that were meant for an earlier actor.
        public int Generation { get; set; }
        public HashSet<long> Unprocessed { get; } = [];
        // The peer's messages that arrived while no actor handled the object.
        // The list stays small: the messages are not acknowledged yet, so the peer's connection stops reading when too many wait.
        public List<FromPeer> Buffered { get; } = [];
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void OnJoinTopic(JoinTopic request)
    {
        var (topic, route) = (request.Join.Topic, request.Join.Route);
        if (_subscriptions.TryGetValue(topic, out var subscription) && subscription.Route >= route)
        {
            // The same join request has arrived a second time, so confirm it again.
            if (subscription.Route == route) _node.Tell(new Joined(topic, route));
            return;
        }
        if (subscription is not null) Unsubscribe(topic, subscription);
        _subscriptions[topic] = subscription = new(route) { Request = request.Join };
        _node.Tell(new Joined(topic, route));
        SwitchChannel(topic, subscription, request.Channel);
    }

    private void SwitchChannel(ContentHash topic, TopicRoute subscription, IActorRef? next)
    {
        if (Equals(subscription.Channel, next)) return;
        var (name, before) = (topic.ToString(), subscription.Channel);
        (subscription.Channel, subscription.Generation) = (next, subscription.Generation + 1);
        _outbox.Tell(new RemoteNodeActor.RouteUpdated(subscription.Route, name, _self, next, subscription.Generation));
        before?.Tell(new MeshProtocol.PeerLeft(name, _self, next), Self);
        // Acknowledge the unprocessed messages now, so that the peer's connection keeps reading.
        // The object's previous actor will not acknowledge them: it either passes them to the new actor or drops them.
        foreach (long number in subscription.Unprocessed) _outbox.Tell(new Processed(subscription.Route, number));
        subscription.Unprocessed.Clear();
        if (next is null) return;
        next.Tell(new MeshProtocol.PeerJoined(name, _self, _peer.KeyId, _peer.Kind, Self, before, _outbox)
        {
            TakesEntries = _peer.TakesEntries, IsAllowed = _peer.IsAllowed, IsLogin = _peer.IsLogin,
            PeerHeads = subscription.Request?.PeerHeads, SentHeads = subscription.Request?.SentHeads,
        }, Self);
        subscription.Request = null;
        foreach (var buffered in subscription.Buffered) Deliver(buffered, subscription, next);
        subscription.Buffered.Clear();
    }

    private void Unsubscribe(ContentHash topic, TopicRoute subscription)
    {
        SwitchChannel(topic, subscription, null);
        _outbox.Tell(new RemoteNodeActor.RouteRemoved(subscription.Route));
    }

    private void OnFromPeer(FromPeer from)
    {
        // If the message belongs to a subscription that has ended, drop it but acknowledge it, so that the peer's connection keeps reading.
        if (!_subscriptions.TryGetValue(from.Topic, out var subscription) || subscription.Route != from.Route)
            _outbox.Tell(new Processed(from.Route, from.Number));
        else if (subscription.Channel is { } channel) Deliver(from, subscription, channel);
        else subscription.Buffered.Add(from);
    }

    private void Deliver(FromPeer from, TopicRoute subscription, IActorRef channel)
    {
        var (self, done) = (Self, new Done(from.Topic, from.Number));
        subscription.Unprocessed.Add(from.Number);
        channel.Tell(new MeshProtocol.TopicMessage(from.Topic.ToString(), _self, from.Message, () => self.Tell(done)), Self);
    }

    protected override void PostStop()
    {
        foreach (var (topic, subscription) in _subscriptions) Unsubscribe(topic, subscription);
    }
}
