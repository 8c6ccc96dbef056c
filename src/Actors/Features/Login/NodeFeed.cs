using Hhs.Actors.Node;

namespace Hhs.Actors;

/// <summary>Connects a feed to a node.</summary>
internal static class NodeFeed
{
    /// <summary>Subscribes to the ids of the objects that store new entries, on any node of the cluster.</summary>
    public static GrowthSubscription WatchGrowth(this HhsNode node) => new(node.System, () => [node.Runtime.Actor, .. node.Runtime.OtherNodes()]);
}
