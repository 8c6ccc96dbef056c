using Akka.Actor;
using Hhs.Model;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

internal sealed partial class NodeLink
{
    public string? OwnName { get; init; }

    /// <summary>Whether the node is one of a cluster.</summary>
    public bool IsShared { get; init; }

    public CancellationToken[] PresenceEnds => [_stopped.Token, _changesEnded.Token];

    public void RequirePresence()
    {
        ThrowIfStopped();
        if (IsShared) throw new HhsException(new(RejectCode.Unsupported, "the nodes of a cluster have no presence: use a single node, or a single relay"));
    }

    public void Tell(PresenceRequest request)
    {
        if (!_stopped.IsCancellationRequested) Node.Tell(request, ActorRefs.NoSender);
    }
}
