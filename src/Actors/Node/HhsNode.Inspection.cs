using Akka.Actor;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors.Node;

/// <summary>Inspection of a node: the actors that run in it at present.</summary>
public sealed partial class HhsNode
{
    /// <summary>The node's actors: what each is for and does, what waits for it, how often it failed.</summary>
    /// <remarks>None of them is asked, so a busy node is as quick to answer, and does no more than before.</remarks>
    /// <param name="path">
    /// Where to begin: names below the node, such as <c>mesh</c> or <c>objects/ID</c>. With <c>/</c> in front, they are below the actor system's root.
    /// The first 6 or more characters of a name are enough.
    /// </param>
    /// <param name="most">How many children of each actor are told; the others are counted.</param>
    /// <returns>Null if there is no such actor: an object that sleeps has none.</returns>
    public ActorInfo? Actors(string path = "", int most = 20) =>
        ActorTree.Read(Given.NotNull(path).StartsWith('/') ? ((ExtendedActorSystem)System).Provider.RootGuardian : _link.Node, path, most);
}
