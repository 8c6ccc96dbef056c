using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Tests;

internal static class DormantMode
{
    /// <summary>Sets the mode, and waits until the node no longer serves the object. A peer's request could otherwise overtake the change.</summary>
    public static async Task MakeDormantAsync(this HhsNode node, ContentHash id)
    {
        node.Peers.SetMode(id, TopicMode.Dormant);
        // The change passes the node's actor, the discovery and the mesh. The list of peers passes the first and the last.
        await node.Peers.ListAsync();
        await node.System.ActorSelection(node.Runtime.Actor, "discovery").ResolveOne(Hang.Wait);
        await node.Peers.ListAsync();
    }
}
