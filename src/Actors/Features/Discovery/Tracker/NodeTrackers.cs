using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Tracker;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connects a node to its trackers. Create it when the node listens, because trackers need the node's addresses.</summary>
internal sealed class NodeTrackers(NodeContext node, IActorRef discovery, IReadOnlyList<PeerAddress> blindRelayAddresses)
{
    private readonly Dictionary<TrackerAddress, IActorRef> _trackers = [];
    private readonly string _instance = TrackerRequest.NewInstance(SystemRandom.Instance);
    // In a cluster, one node announces all addresses to the trackers. This actor sends this node's addresses to that node.
    // Outside a cluster, the value is ActorRefs.Nobody.
    private IActorRef _announced = ActorRefs.Nobody;

    /// <summary>Adds the trackers of the node's settings.</summary>
    public void Start()
    {
        if (node.Settings.Singletons.IsShared) _announced = StartAnnouncer(node.Settings.Singletons);
        foreach (var tracker in node.Settings.Trackers) Add(tracker);
    }

    public void Add(TrackerAddress tracker)
    {
        if (_trackers.ContainsKey(tracker)) return;
        node.ExpectPeers();
        var setup = TrackerSetupFactory()(tracker);
        if (!node.Settings.Singletons.IsShared) setup = setup with { Announce = Addresses, Instance = _instance };
        var client = node.Actor.StartActor(TrackerClientActor.Props(setup), $"tracker-{_trackers.Count + 1}");
        _announced.Tell(new AnnouncedNodeActor.AnnounceTo(tracker));
        _trackers.Add(tracker, client);
        discovery.Tell(new DiscoveryProtocol.AddSource(client, Priority));
    }

    private IReadOnlyList<string> Addresses => AnnouncedAddresses.Of(node.Settings.Announce, node.Listening, blindRelayAddresses);

    // Returns a function that builds the settings for a tracker's client.
    // In a cluster, another actor calls the function on its own thread, so the function must not use this actor's mutable state.
    private Func<TrackerAddress, TrackerClientSetup> TrackerSetupFactory()
    {
        var (handshake, transports, journal) = (node.Handshake, node.Transports, OutageTolerantJournal.Of(node.Journal));
        return tracker => new(tracker, handshake, SystemRandom.Instance, transports, journal, [], node.Settings.TrackerClient);
    }

    private IActorRef StartAnnouncer(ISingletonHost singletons)
    {
        var (system, clientOf) = (node.Actor.System, TrackerSetupFactory());
        var announcer = AnnouncerActor.Props(discovery, tracker => clientOf(tracker) with { HasSuccessor = () => singletons.HasSuccessor(system) });
        return node.Actor.StartActor(AnnouncedNodeActor.Props(Addresses, context => singletons.Start(context, "announcer", announcer)), "announced");
    }

    private const int Priority = 100;
}
