using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The parts of a running node that live outside its actors. <see cref="HhsNode"/> is their public facade.</summary>
/// <remarks>This class creates them when the node's actor is ready, and stops them in order. Any thread may use it.</remarks>
internal sealed class NodeRuntime
{
    private NodeRuntime(NodeClient client, NodeProtocol.Ready ready, HhsSettings settings)
    {
        (Client, Ready, Settings) = (client, ready, settings);
        Scheduler = new(client.System, ready.Journal);
        Objects = new(this);
        Peers = new(client, ready, settings.Relay);
        Parts = new(client, ready.Journal);
        Addresses = new(client, ready, settings);
        Attachments = new(client, ready, settings, Scheduler);
        Host = new(this);
        Device = new(Host, Attachments.CreateSetup(Host));
    }

    /// <summary>Starts the background work of a node whose actor is ready, and returns the node's facade.</summary>
    public static HhsNode Start(NodeClient client, NodeProtocol.Ready ready, HhsSettings settings)
    {
        var node = new HhsNode(new(client, ready, settings));
        node.Runtime.Attachments.Start(node.Device.Attachments);
        // The requests of an upgrade cannot travel between the nodes of a cluster.
        node.Device.Start(!settings.IsOffline, client.WhenStopped, node.Runtime.IsShared ? null : end => new UpgradeUpkeep(node.Device).RunAsync(null, end));
        return node;
    }

    public NodeClient Client { get; }

    public NodeProtocol.Ready Ready { get; }

    public HhsSettings Settings { get; }

    /// <summary>Runs work that calls the store.</summary>
    public StoreScheduler Scheduler { get; }

    public NodeObjects Objects { get; }

    public NodePeers Peers { get; }

    public NodeParts Parts { get; }

    public NodeAddresses Addresses { get; }

    public NodeAttachments Attachments { get; }

    public NodeDeviceHost Host { get; }

    /// <summary>Manages the local names of objects, the invitations that were accepted, and background work.</summary>
    public Device Device { get; }

    /// <summary>Whether the actor system was created for this node, and ends with it.</summary>
    public bool OwnsSystem { get; set; }

    /// <summary>Whether this node belongs to a cluster, whose nodes share one store.</summary>
    public bool IsShared => Settings.Singletons.IsShared;

    /// <summary>The node's <see cref="NodeActor"/>.</summary>
    public IActorRef Actor => Client.Node;

    /// <summary>Returns the <see cref="NodeActor"/> of each other node of the cluster.</summary>
    public IEnumerable<ActorSelection> OtherNodes() => Settings.Singletons.OtherNodes(Client.System);

    /// <inheritdoc cref="HhsNode.WhyNotReadyAsync"/>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancel)
    {
        try
        {
            return (await Client.AskAsync<NodeProtocol.Readiness>(NodeProtocol.GetReadiness.Instance, null, cancel).ConfigureAwait(false)).WhyNot;
        }
        catch (ObjectDisposedException)
        {
            return "the node has been stopped";
        }
        catch (HhsException failure)
        {
            return failure.Message;
        }
    }

    /// <inheritdoc cref="HhsNode.DisposeAsync"/>
    public async Task StopAsync()
    {
        await Device.StopAsync(async () =>
        {
            await Client.WaitForPendingCallsAsync().ConfigureAwait(false);
            Ready.Journal.Server?.Outage.EndWaits();
        }).ConfigureAwait(false);
        await Attachments.LastWork.ConfigureAwait(false);   // Finish the queued attachment work, because the store is closed next.
        // If the node owns the actor system, terminate the system instead of stopping the node first.
        // The system then leaves its cluster, if it has one, while the node can still hand its objects over to other nodes.
        // The node's actors stop with the system.
        await (OwnsSystem ? Client.System.Terminate() : Client.StopNodeAsync()).ConfigureAwait(false);
    }
}
