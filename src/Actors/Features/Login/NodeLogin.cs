using Akka.Actor;
using Hhs.Actors.Mesh;

namespace Hhs.Actors.Node;

/// <summary>Connects logged-in users to a node.</summary>
internal static class NodeLogin
{
    /// <summary>Passes the node a connection that the app's own web server has accepted.</summary>
    public static void Accept(this HhsNode node, ILoginConnection connection) => node.Actor.Tell(new MeshActor.Accepted(connection));
}
