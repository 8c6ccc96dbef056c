using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Transport;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connects blind relays to a node. The node can be one, and can be reached through others.</summary>
internal sealed class NodeBlindRelays(NodeContext node)
{
    private readonly List<PeerAddress> _addresses = [];
    private readonly Dictionary<PeerAddress, BlindRelayStatus> _errors = [];

    /// <summary>The addresses through which peers can reach the node at blind relays.</summary>
    public IReadOnlyList<PeerAddress> Addresses => _addresses;

    /// <summary>Has the node's actor receive the errors of its blind relays.</summary>
    public void Subscribe()
    {
        if (node.Settings.Via.Count > 0) node.Actor.System.EventStream.Subscribe(node.Actor.Self, typeof(BlindRelayStatus));
    }

    /// <summary>Starts the blind relay, which forwards encrypted connections to the peers that are registered at it.</summary>
    /// <returns>
    /// The handler of its requests. Null if the node is not a relay, and in a cluster, because one node cannot forward to peers that are
    /// registered at another node.
    /// </returns>
    public Func<WebSocketRequest, Task?>? Start(ConnectionLimits limits)
    {
        var relay = node.Settings.Relay;
        bool isRelay = relay.Enabled || relay.Blind;
        if (!isRelay || node.Settings.Singletons.IsShared) return null;
        // Members reach each other through the relay's store, so only strangers would gain from a door.
        var allowed = relay is { Enabled: true, MembersOnly: true } ? [.. relay.Allow] : RelayActor.Allowed(relay);
        var setup = new BlindRelaySetup(node.Handshake, SystemRandom.Instance, relay.Doors, allowed, node.Settings.Mesh.HandshakeTimeout);
        var blindRelay = node.Actor.StartActor(BlindRelayActor.Props(setup), "doors");
        return new BlindRelayRequests(blindRelay, relay.Doors, limits).TryHandle;
    }

    /// <summary>Registers the node at the blind relays of its settings.</summary>
    public void RegisterAll()
    {
        foreach (var relay in node.Settings.Via) Register(relay);
    }

    public bool TryHandle(object message)
    {
        switch (message)
        {
            // The event stream also carries the reports of other nodes in this actor system.
            case BlindRelayStatus when !node.Actor.Self.Path.Equals(node.Actor.Sender.Path.Parent?.Parent):
                return true;
            case BlindRelayStatus status:
                if (status.Error is null) _errors.Remove(status.Relay);
                else if (node.Settings.Via.Contains(status.Relay)) _errors[status.Relay] = status;
                return true;
            case NodeProtocol.GetBlindRelayErrors:
                node.Actor.Sender.Tell(_errors.Values.ToArray());
                return true;
            default:
                return false;
        }
    }

    private void Register(PeerAddress relay)
    {
        // A relay that is configured as 0.0.0.0 runs on this machine. Other peers cannot dial 0.0.0.0, so replace it with a real address of this machine.
        var forCallers = relay with { Endpoint = DialableAddresses.Of(relay.Endpoint, [], node.Settings.Tls)[0] };
        _addresses.Add(BlindRelaySecrets.AddressOf(node.Identity.KeyId, forCallers, node.Journal));
        if (node.Settings.IsOffline) return;
        var (mesh, secret) = (node.Settings.Mesh, BlindRelaySecrets.For(relay, node.Journal));
        var transport = node.Transports[relay.Endpoint.Scheme];
        var standby = new StandbySetup(relay, secret, node.Handshake, SystemRandom.Instance, transport, node.Mesh, mesh.HandshakeTimeout);
        node.Actor.StartActor(StandbyKeeperActor.Props(standby, mesh.Dialling), $"standby-{_addresses.Count}");
    }
}
