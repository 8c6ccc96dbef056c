using Hhs.Actors.Singletons;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Mesh;

/// <summary>Messages between attachment transfers and the mesh. In a cluster, the active attachment manager sends them to the meshes of all nodes.</summary>
internal static class VisitProtocol
{
    /// <summary>Marks a message that the node's actor forwards to its mesh.</summary>
    internal interface IToMesh : ISingletonMessage;

    /// <summary>
    /// Asks for the connected peers that can supply attachments: see <see cref="PeerSession.AsSource"/>. The reply is <see cref="Sources"/>.
    /// </summary>
    internal sealed record GetSources(ContentHash? TakingPartIn) : IToMesh;

    internal sealed record Sources(IReadOnlyList<NearPeer> Peers) : ISingletonMessage;

    /// <summary>
    /// Starts or polls a visit, which opens an attachment's topic with one peer: see <see cref="SessionTopics.Visit"/>. The reply is <see cref="Seen"/>.
    /// </summary>
    internal sealed record Look(ContentHash Id, KeyId Peer, VisitKind Kind) : IToMesh;

    /// <summary>The state of a visit, or null if the peer is not connected to this node.</summary>
    internal sealed record Seen(Visit? Visit) : ISingletonMessage;

    /// <summary>Ends a visit: see <see cref="SessionTopics.EndVisit"/>.</summary>
    internal sealed record EndVisit(ContentHash Id, KeyId Peer, VisitKind Kind) : IToMesh;
}
