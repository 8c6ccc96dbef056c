using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connects peer discovery to a node, with its sources of peers: trackers, the local network and peer exchange.</summary>
internal sealed class NodeDiscovery(NodeContext node, NodeBlindRelays blindRelays)
{
    private IActorRef _lanDiscovery = ActorRefs.Nobody;
    private IActorRef _peerExchange = ActorRefs.Nobody;
    private NodeTrackers _trackers = null!;

    /// <summary>The node's <see cref="DiscoveryActor"/>.</summary>
    public IActorRef Actor { get; private set; } = ActorRefs.Nobody;

    // Whether this node tells peers about each other's addresses (peer exchange).
    // This is off in a cluster, because the cluster appears as one peer at a configured address, while each node knows only its own connections.
    public bool UsesPeerExchange => node.Settings.Introduce && !node.Settings.IsOffline && !node.Settings.Singletons.IsShared;

    public void Start()
    {
        Actor = node.Actor.StartActor(DiscoveryActor.Props(node.Settings.Discovery, node.Identity.KeyId, node.Mesh, [.. node.Transports.Keys]), "discovery");
        // Subscribe the discovery actor now, before any peer is dialled. If it subscribed itself later, it could miss the first connections.
        node.Mesh.Tell(new MeshProtocol.Watch(), Actor);
    }

    public void StartPeerExchange()
    {
        if (UsesPeerExchange)
        {
            var (isMember, peersWanted) = (!node.Settings.Relay.Enabled, node.Settings.Discovery.Swarm.TargetPeers);
            var props = PeerExchangeActor.Props(new(
                node.Identity.KeyId, node.Settings.Announce, isMember, peersWanted, node.Settings.Clock, node.Journal, node.Mesh, node.Objects));
            _peerExchange = node.Actor.StartActor(props, "introductions");
            Actor.Tell(new DiscoveryActor.Follow(), _peerExchange);
        }
        else if (!node.Settings.Introduce) new StoredPeers(node.Journal).Clear();
    }

    public void OnListening()
    {
        _trackers = new(node, Actor, blindRelays.Addresses);
        _trackers.Start();
        if (node.Settings.Lan) StartLanDiscovery(TimeSpan.Zero);
        _peerExchange.Tell(new PeerExchangeActor.Listening(node.Listening.ToArray(), blindRelays.Addresses.ToArray()));
    }

    public void OnPeerAdded(MeshProtocol.AddPeer add) => _lanDiscovery.Tell(add);

    public bool TryHandle(object message)
    {
        switch (message)
        {
            case NodeProtocol.AddTracker add:
                _trackers.Add(add.Address);
                return true;
            case DiscoveryProtocol.AddSource:
                node.ExpectPeers();
                Actor.Forward(message);
                return true;
            case DiscoveryActor.SetMode:
                Actor.Forward(message);
                return true;
            case LocalDiscoveryActor.GetNearbyNodes:
                if (_lanDiscovery.IsNobody()) node.Actor.Sender.Tell(new LocalDiscoveryActor.NearbyNodes(null, [], []));
                else _lanDiscovery.Forward(message);
                return true;
            case LocalDiscoveryActor.Seek seek:
                if (seek.StartsDiscovery) StartLanDiscovery(LanAnswerDelay);
                _lanDiscovery.Tell(seek);
                return true;
            case PeerExchangeActor.Forget:
                _peerExchange.Forward(message);
                return true;
            case PeerExchangeActor.WaitForIntroductions:
                if (_peerExchange.IsNobody()) node.Actor.Sender.Tell(new Status.Success(null));
                else _peerExchange.Forward(message);
                return true;
            default:
                return false;
        }
    }

    // Starts peer discovery on the local network, unless it is disabled.
    // It is always off in a cluster, because a cluster appears as one peer, and that peer does not belong to one machine's local network.
    private void StartLanDiscovery(TimeSpan answerAfter)
    {
        if (!_lanDiscovery.IsNobody()) return;
        bool isLanDisabled = LanSwitch.IsOff || node.Settings.IsLanForbidden || node.Settings.IsOffline;
        if (isLanDisabled || node.Settings.Singletons.IsShared) return;
        node.ExpectPeers();
        KeyId[] named = [.. node.Settings.Peers.Select(peer => new KeyId(peer.KeyId))];
        var setup = new LocalDiscoverySetup(node.Identity.KeyId, named, SystemRandom.Instance, node.Settings.Transport, node.Mesh, Actor, node.Journal)
        {
            WebServerDelay = answerAfter,
        };
        _lanDiscovery = node.Actor.StartActor(LocalDiscoveryActor.Props(setup), "neighbours");
        Actor.Tell(new DiscoveryActor.Follow(), _lanDiscovery);
        Actor.Tell(new DiscoveryProtocol.AddSource(_lanDiscovery, LanPriority));
        _peerExchange.Tell(new PeerExchangeActor.LocalDiscoveryStarted(_lanDiscovery));
    }

    private const int LanPriority = 10;
    private static readonly TimeSpan LanAnswerDelay = TimeSpan.FromSeconds(1);
}
