using Hhs.Actors.Singletons;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Mesh;

/// <summary>Messages between transfers of attachments and a mesh. In a cluster the one keeper speaks to the meshes of all nodes.</summary>
internal static class VisitProtocol
{
    /// <summary>A message that a node passes on to its mesh.</summary>
    internal interface IToMesh : ISingletonMessage;

    /// <summary>See <see cref="PeerSession.AsSource"/>. Answered by <see cref="Sources"/>.</summary>
    internal sealed record GetSources(ContentHash? TakingPartIn) : IToMesh;

    internal sealed record Sources(IReadOnlyList<NearPeer> Peers) : ISingletonMessage;

    /// <summary>See <see cref="SessionTopics.Visit"/>. Answered by <see cref="Seen"/>.</summary>
    internal sealed record Look(ContentHash Id, KeyId Peer, VisitKind Kind) : IToMesh;

    /// <summary>The state of a visit; null where the peer is not connected to this node.</summary>
    internal sealed record Seen(Visit? Visit) : ISingletonMessage;

    /// <summary>See <see cref="SessionTopics.EndVisit"/>.</summary>
    internal sealed record EndVisit(ContentHash Id, KeyId Peer, VisitKind Kind) : IToMesh;
}
