using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Cluster.Sessions;

/// <summary>Proxy that represents another node's session to the channels of local objects. <see cref="RemoteNodeActor"/> carries their responses.</summary>
/// <remarks>
/// If an object's channel is replaced, the proxy switches as a local session does (SessionTopics). The old channel can then hand over unprocessed messages.
/// </remarks>
internal sealed class SessionProxyActor : ReceiveActor
{
    private readonly IActorRef _node, _hub;
    private readonly Join _peer;
    private readonly PeerId _self;
    private readonly Dictionary<ContentHash, Part> _parts = [];

    public static Props Props(IActorRef node, IActorRef hub, Join peer) => Akka.Actor.Props.Create(() => new SessionProxyActor(node, hub, peer));

    public SessionProxyActor(IActorRef node, IActorRef hub, Join peer)
    {
        ActorNote.Begin(Context, "a session of another node, to the objects here").About = peer.KeyId.Short;
        (_node, _hub, _peer, _self) = (node, hub, peer, new(Self.Path.Name));
        Receive<TakePart>(OnTakePart);
        Receive<SessionProxiesActor.ChannelIs>(now => { if (_parts.TryGetValue(now.Topic, out var part)) Follow(now.Topic, part, now.Channel); });
        Receive<SessionProxiesActor.Part>(gone =>
        {
            if (!_parts.Remove(gone.Topic, out var part)) return;
            End(gone.Topic, part);
            _node.Tell(new Parted(part.Route));
        });
        Receive<Leave>(leave =>
        {
            // The session has left already, or has joined again with a new route.
            if (!_parts.TryGetValue(leave.Topic, out var part) || part.Route != leave.Route) return;
            _parts.Remove(leave.Topic);
            End(leave.Topic, part);
        });
        Receive<Ended>(_ => Context.Stop(Self));
        Receive<FromPeer>(OnFromPeer);
        Receive<Done>(done =>
        {
            if (!_parts.TryGetValue(done.Topic, out var part)) return;
            if (part.Unprocessed.Remove(done.Number)) _node.Tell(new Processed(part.Route, done.Number));
        });
        Receive<MeshProtocol.SendOnTopic>(send => _hub.Tell(new MeshProtocol.SendToMany(send.TopicText, [(_self, send.Message)]), Sender));
        Receive<MeshProtocol.Charge>(charge => _node.Tell(new Charged(_peer.Peer, charge.Why, charge.Points)));
    }

    /// <summary>Subscribes the session to an object. The channel is null if the object currently has none.</summary>
    internal sealed record TakePart(Join Join, IActorRef? Channel);

    private sealed record Done(ContentHash Topic, long Number);

    private sealed class Part(long route)
    {
        public long Route => route;
        public IActorRef? Channel { get; set; }
        public int Number { get; set; }   // The channel's generation, which increases with each change of channel.
        public HashSet<long> Unprocessed { get; } = [];
        // Messages that arrived while there was no channel. They are not acknowledged yet, so the receive window bounds the list.
        public List<FromPeer> Early { get; } = [];
    }

    private void OnTakePart(TakePart take)
    {
        var (topic, route) = (take.Join.Topic, take.Join.Route);
        if (_parts.TryGetValue(topic, out var part) && part.Route >= route)
        {
            if (part.Route == route) _node.Tell(new Joined(topic, route));   // The join request was repeated.
            return;
        }
        if (part is not null) End(topic, part);
        _parts[topic] = part = new(route);
        _node.Tell(new Joined(topic, route));
        Follow(topic, part, take.Channel);
    }

    private void Follow(ContentHash topic, Part part, IActorRef? next)
    {
        if (Equals(part.Channel, next)) return;
        var (name, before) = (topic.ToString(), part.Channel);
        (part.Channel, part.Number) = (next, part.Number + 1);
        _hub.Tell(new RemoteNodeActor.Takes(part.Route, name, _self, next, part.Number));
        before?.Tell(new MeshProtocol.PeerLeft(name, _self, next), Self);
        // Acknowledge the pending messages now, because the old channel either hands them over or drops them.
        foreach (long number in part.Unprocessed) _node.Tell(new Processed(part.Route, number));
        part.Unprocessed.Clear();
        if (next is null) return;
        next.Tell(new MeshProtocol.PeerJoined(name, _self, _peer.KeyId, _peer.Kind, Self, before, _hub)
        {
            TakesEntries = _peer.TakesEntries, TakesParts = _peer.TakesParts, TakesWide = _peer.TakesWide, TakesRfc8785 = _peer.TakesRfc8785,
        }, Self);
        foreach (var early in part.Early) PassOn(early, part, next);
        part.Early.Clear();
    }

    private void End(ContentHash topic, Part part)
    {
        Follow(topic, part, null);
        _hub.Tell(new RemoteNodeActor.Gone(part.Route));
    }

    private void OnFromPeer(FromPeer from)
    {
        // The session has left the object.
        if (!_parts.TryGetValue(from.Topic, out var part) || part.Route != from.Route) _node.Tell(new Processed(from.Route, from.Number));
        else if (part.Channel is { } channel) PassOn(from, part, channel);
        else part.Early.Add(from);
    }

    private void PassOn(FromPeer from, Part part, IActorRef channel)
    {
        var (self, done) = (Self, new Done(from.Topic, from.Number));
        part.Unprocessed.Add(from.Number);
        channel.Tell(new MeshProtocol.TopicMessage(from.Topic.ToString(), _self, from.Message, () => self.Tell(done)), Self);
    }

    protected override void PostStop()
    {
        foreach (var (topic, part) in _parts) End(topic, part);
    }
}
