using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Messages from the code that transfers attachments to the mesh (a node's connection manager).
/// In a cluster, one node runs all transfers, and sends these messages to the mesh of every node.
/// </summary>
internal static class VisitProtocol
{
    /// <summary>Marker interface for messages that the node's root actor forwards to its mesh (the connection manager).</summary>
    internal interface IToMesh : ISingletonMessage;

    /// <summary>
    /// Asks for the connected peers that can supply attachments: see <see cref="PeerSession.AsSource"/>. The reply is <see cref="Sources"/>.
    /// </summary>
    internal sealed record GetSources(ContentHash? TakingPartIn) : IToMesh;

    internal sealed record Sources(IReadOnlyList<NearPeer> Peers) : ISingletonMessage;

    /// <summary>
    /// Starts to sync one attachment with one peer, which is called a visit, or polls the progress of that visit.
    /// The reply is <see cref="Seen"/>. See <see cref="SessionTopics.Visit"/>.
    /// </summary>
    internal sealed record Look(ContentHash Id, KeyId Peer, VisitKind Kind) : IToMesh;

    /// <summary>
    /// Reply with the state of a visit (the sync of one attachment with one peer). The state is null if the peer is not connected to this node.
    /// </summary>
    internal sealed record Seen(Visit? Visit) : ISingletonMessage;

    /// <summary>Ends a visit, which is the sync of one attachment with one peer. See <see cref="SessionTopics.EndVisit"/>.</summary>
    internal sealed record EndVisit(ContentHash Id, KeyId Peer, VisitKind Kind) : IToMesh;
}
