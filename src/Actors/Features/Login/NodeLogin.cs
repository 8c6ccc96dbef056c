using Akka.Actor;
using Hhs.Actors.Node;

namespace Hhs.Actors;

/// <summary>Connects logged-in users to a node.</summary>
internal static class NodeLogin
{
    /// <summary>Passes the node a connection that the app's own web server has accepted.</summary>
    public static void Accept(this HhsNode node, ILoginConnection connection) => node.Runtime.Actor.Tell(new MeshActor.Accepted(connection));

    /// <summary>Returns the keep-alive interval of a device's WebSocket. It is zero, which means none, if the session's own pings come as often.</summary>
    public static TimeSpan LoginKeepAlive(this HhsNode node)
    {
        var (mesh, keepAlive) = (node.Runtime.Settings.Mesh, node.Runtime.Settings.Transport.KeepAlive);
        return mesh.PingEvery + mesh.CheckEvery <= keepAlive ? TimeSpan.Zero : keepAlive;
    }

    /// <summary>Returns whether a name belongs to a family of the hosting app. If so, a missing collection is created, but a missing space is not.</summary>
    public static Task<bool> TryOpenInFamilyAsync(this HhsNode node, string name) =>
        node.Runtime.Settings.TryOpenInFamily?.Invoke(name) ?? Task.FromResult(false);

    /// <summary>Sends a message to each other node of the cluster.</summary>
    public static void NotifyOtherNodes(this HhsNode node, ISingletonMessage message)
    {
        foreach (var other in node.Runtime.OtherNodes()) other.Tell(message);
    }
}
