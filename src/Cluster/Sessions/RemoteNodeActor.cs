using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Protocols;

namespace Hhs.Cluster.Sessions;

/// <summary>Outbox for the sessions of one other node. A message for several of those sessions crosses the network only once.</summary>
/// <remarks>
/// Every message to such a session passes through this actor, from a channel or from the <see cref="SessionProxyActor"/>, which preserves the order.
/// Nothing is buffered: each batch from a channel is bundled and sent at once. The channel applies its own flow control, as for a local session.
/// DistributedPubSub is not used for announcing new entries.
/// It would gossip a registry entry for each object and node, lose messages silently, reorder a session's messages, and lack flow control
/// (decision 064).
/// </remarks>
internal sealed class RemoteNodeActor : ReceiveActor
{
    private readonly IActorRef _node;
    private readonly Dictionary<long, Part> _routes = [];
    private readonly Dictionary<(string Topic, PeerId Peer), Part> _parts = [];

    public static Props Props(IActorRef node) => Akka.Actor.Props.Create(() => new RemoteNodeActor(node));

    public RemoteNodeActor(IActorRef node)
    {
        ActorNote.Begin(Context, "sends what is for the sessions of another node").About = $"{node.Path.Address}";
        _node = node;
        Receive<Takes>(OnTakes);
        Receive<Gone>(gone => Remove(gone.Route));
        Receive<MeshProtocol.SendToMany>(OnSend);
        Receive<Drained>(OnDrained);
    }

    /// <summary>Registers a session's subscription to an object, or changes the subscription's channel.</summary>
    /// <param name="Route">The id of the subscription.</param>
    /// <param name="Topic">The object's id.</param>
    /// <param name="Peer">The name of the session's proxy.</param>
    /// <param name="Channel">The object's channel, or null if it currently has none.</param>
    /// <param name="Number">The channel's generation, which increases with each change of channel.</param>
    internal sealed record Takes(long Route, string Topic, PeerId Peer, IActorRef? Channel, int Number);

    /// <summary>Removes a session's subscription to an object.</summary>
    internal sealed record Gone(long Route);

    private sealed class Part(Takes takes)
    {
        public string Topic => takes.Topic;
        public PeerId Peer => takes.Peer;
        public long Route => takes.Route;
        public IActorRef? Channel { get; set; }
        public int Number { get; set; }
        public long Sent { get; set; }
    }

    private void OnTakes(Takes takes)
    {
        if (!_routes.TryGetValue(takes.Route, out var part))
        {
            if (_parts.TryGetValue((takes.Topic, takes.Peer), out var before)) Remove(before.Route);
            part = new(takes);
            _routes.Add(takes.Route, part);
            _parts.Add((takes.Topic, takes.Peer), part);
        }
        (part.Channel, part.Number) = (takes.Channel, takes.Number);
    }

    private void Remove(long route)
    {
        if (_routes.Remove(route, out var part)) _parts.Remove((part.Topic, part.Peer));
    }

    private void OnSend(MeshProtocol.SendToMany send)
    {
        var bundles = new Bundles();
        foreach (var (peer, message) in send.Messages)
            if (_parts.TryGetValue((send.TopicText, peer), out var part))
                bundles.Add(new(part.Route, ++part.Sent, Sender.Equals(part.Channel) ? part.Number : 0), message);
        foreach (var bundle in bundles.All) _node.Tell(bundle);
    }

    private void OnDrained(Drained drained)
    {
        foreach (var (route, channel, bytes) in drained.Parts)
            if (_routes.TryGetValue(route, out var part) && part.Number == channel) part.Channel?.Tell(new MeshProtocol.TopicDrained(part.Peer, bytes), Self);
    }
}
