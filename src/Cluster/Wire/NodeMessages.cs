using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>
/// Marker for the messages that cluster nodes exchange about objects and peer connections.
/// Despite its name, it has nothing to do with the library's relay server. The name must stay, because configuration files refer to it.
/// </summary>
internal interface IRelayMessage;

/// <summary>Envelope that the shard region routes to the node that runs the object, or that will run it.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Message">A message for the object registry, or <see cref="Join"/>.</param>
internal sealed record ToEntity(ContentHash Id, object Message) : IRelayMessage;

/// <summary>Broadcast that an object is now available for sync, or is no longer available.</summary>
internal sealed record Carried(ContentHash Id, bool IsOpen, bool IsQuiet = false) : IRelayMessage;

/// <summary>Broadcast that an object's allow list has changed in the store.</summary>
internal sealed record AllowListChanged(ContentHash Id) : IRelayMessage;

/// <summary>Broadcast that the block list has changed in the store.</summary>
internal sealed record SettingsChanged : IRelayMessage
{
    public static readonly SettingsChanged Instance = new();
}

// A peer can be connected to one cluster node while an object runs on another. The following messages go to the object's node.

/// <summary>
/// Subscribes a session (a peer's connection to one cluster node) to an object that runs on another node.
/// There, a proxy actor represents the session, and responds with <see cref="Joined"/>.
/// </summary>
/// <param name="Topic">The object's id.</param>
/// <param name="Route">The id of this subscription, which is unique on the sending node.</param>
/// <param name="Peer">The session's id.</param>
/// <param name="KeyId">The identity of the peer.</param>
/// <param name="Kind">Which implementation of the protocol the peer may be running.</param>
internal sealed record Join(ContentHash Topic, long Route, PeerId Peer, KeyId KeyId, PeerKind Kind) : IRelayMessage
{
    /// <summary>True if the peer reads packed entries.</summary>
    public bool TakesEntries { get; init; }

    /// <inheritdoc cref="Actors.Mesh.MeshProtocol.PeerJoined.IsAllowed"/>
    public bool IsAllowed { get; init; }

    /// <summary>True if the peer is a device that has logged in to the app.</summary>
    public bool IsLogin { get; init; }

    /// <inheritdoc cref="Actors.Mesh.MeshProtocol.PeerJoined.PeerHeads"/>
    public Position? PeerHeads { get; init; }

    /// <inheritdoc cref="Actors.Mesh.MeshProtocol.PeerJoined.SentHeads"/>
    public Position? SentHeads { get; init; }
}

/// <summary>Unsubscribes a session from an object.</summary>
internal sealed record Leave(ContentHash Topic, long Route) : IRelayMessage;

/// <summary>Reports that a peer's connection has ended. It is sent to the proxy actor that represents the connection on another cluster node.</summary>
internal sealed record Ended : IRelayMessage
{
    public static readonly Ended Instance = new();
}

/// <summary>
/// A peer's message, forwarded to the cluster node that runs the object.
/// That node acknowledges the message by sending <see cref="Processed"/> with the same number.
/// </summary>
internal sealed record FromPeer(ContentHash Topic, long Route, long Number, ReadOnlyMemory<byte> Message);

/// <summary>
/// Reports how many bytes the sending node has passed on to its peers, for flow control.
/// Each item names a peer's subscription to an object (<c>Route</c>), the generation number of the sync actor that produced the bytes
/// (<c>Channel</c>), and the byte count.
/// </summary>
internal sealed record Drained(IReadOnlyList<(long Route, int Channel, int Bytes)> Parts);

/// <summary>A batch of the messages above, from all sessions of the sending node. The lists are processed in the order of their declaration.</summary>
internal sealed record FromSessions(
    IReadOnlyList<(PeerId Peer, FromPeer Message)> Messages, IReadOnlyList<(PeerId Peer, Leave Leave)> Leaves, IReadOnlyList<PeerId> Ended, Drained Drained)
    : IRelayMessage;

/// <summary>Answers <see cref="CheckRoutes"/>. It follows all <see cref="Drained"/> reports that its totals include.</summary>
/// <param name="Totals">All bytes that each subscription has passed on to its peer.</param>
/// <param name="Unknown">The subscriptions that have ended.</param>
internal sealed record RoutesChecked(IReadOnlyList<(long Route, long Bytes)> Totals, IReadOnlyList<long> Unknown) : IRelayMessage;

// The following messages go from an object's cluster node back to the node that holds the peer's connection.

/// <summary>
/// Confirms a <see cref="Join"/>, which subscribes a peer's connection to an object.
/// The sender is the proxy actor that now represents the connection on the object's cluster node.
/// </summary>
internal sealed record Joined(ContentHash Topic, long Route) : IRelayMessage;

/// <summary>Acknowledges that a peer's message has been processed or dropped.</summary>
internal sealed record Processed(long Route, long Number);

/// <summary>A sync message from an object to one or more peers. It goes to the cluster node that holds those peers' connections.</summary>
/// <param name="Message">The bytes to send.</param>
/// <param name="To">The connections over which the bytes are sent.</param>
internal sealed record ToPeers(ReadOnlyMemory<byte> Message, IReadOnlyList<Receiver> To);

/// <summary>A batch for all sessions of the receiving node.</summary>
internal sealed record ToSessions(IReadOnlyList<Processed> Processed, IReadOnlyList<ToPeers> Messages) : IRelayMessage;

/// <summary>One recipient of a <see cref="ToPeers"/> message.</summary>
/// <param name="Route">The id of the peer's subscription to the object.</param>
/// <param name="Number">The message's sequence number within the subscription, starting at 1. A gap shows that a message was lost.</param>
/// <param name="Channel">
/// The generation number of the object's sync actor that sent the message. It increases whenever that actor is replaced.
/// The flow-control report <see cref="Drained"/> quotes this number.
/// </param>
internal readonly record struct Receiver(long Route, long Number, int Channel);

/// <summary>
/// Asks about subscriptions whose <see cref="Drained"/> report is overdue. The number of sent messages reveals the loss of the last ones.
/// </summary>
internal sealed record CheckRoutes(IReadOnlyList<(long Route, long Messages)> Totals) : IRelayMessage;

/// <summary>Gives penalty points to a peer that has misbehaved.</summary>
internal sealed record Charged(PeerId Peer, Reject Why, int Points) : IRelayMessage;

/// <summary>
/// Tells the cluster node that holds a peer's connection that an object no longer runs on the sending node.
/// <c>Route</c> is the id of the peer's subscription to that object. The message is repeated until <see cref="Leave"/> answers it.
/// </summary>
internal sealed record Parted(long Route) : IRelayMessage;
