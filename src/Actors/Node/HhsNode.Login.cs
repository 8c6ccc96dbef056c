using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;

namespace Hhs.Actors.Node;

// For a host whose own web server accepts the connections of logged-in users.
public sealed partial class HhsNode
{
    internal ConnectionLimits Limits => _settings.Transport;

    internal long FetchMax => _settings.Attachments.FetchMax;

    internal void Accept(ILoginConnection connection) => _link.Node.Tell(new MeshActor.Accepted(connection));

    internal void TellOtherNodes(UserChanged news)
    {
        foreach (var other in _settings.Singletons.Others(System)) System.ActorSelection(_link.Node.Path.ToStringWithAddress(other)).Tell(news);
    }
}
