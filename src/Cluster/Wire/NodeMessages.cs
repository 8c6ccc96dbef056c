using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;

namespace Hhs.Cluster.Wire;

/// <summary>
/// Marker for messages between nodes about objects and sessions. It is unrelated to the relay, but keeps its name because configurations refer to it.
/// </summary>
internal interface IRelayMessage;

/// <summary>Envelope that the shard region routes to the node that runs the object, or that will run it.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Message">A message for the object registry, or <see cref="Join"/>.</param>
internal sealed record ToEntity(ContentHash Id, object Message) : IRelayMessage;

/// <summary>Broadcast that an object is now available for sync, or is no longer available.</summary>
internal sealed record Carried(ContentHash Id, bool IsOpen, bool IsQuiet = false) : IRelayMessage;

/// <summary>Broadcast that the block list or an object's allow list has changed in the store.</summary>
internal sealed record SettingsChanged : IRelayMessage
{
    public static readonly SettingsChanged Instance = new();
}

// Messages from the node with a peer's session to the node with the object

/// <summary>Subscribes a session to an object. The session's proxy responds with <see cref="Joined"/>.</summary>
/// <param name="Topic">The object's id.</param>
/// <param name="Route">The id of this subscription, which is unique on the sending node.</param>
/// <param name="Peer">The session's id.</param>
/// <param name="KeyId">The identity of the peer.</param>
/// <param name="Kind">The implementation that the peer may be running.</param>
/// <param name="TakesEntries">True if the peer reads packed entries.</param>
/// <param name="TakesParts">True if the peer supports partial sync.</param>
/// <param name="TakesWide">True if the peer reads entries with very many predecessors.</param>
/// <param name="TakesRfc8785">True if the peer reads entries whose payloads are hashed in the canonical form of RFC 8785.</param>
internal sealed record Join(
    ContentHash Topic, long Route, PeerId Peer, KeyId KeyId, PeerKind Kind, bool TakesEntries = false, bool TakesParts = false, bool TakesWide = false,
    bool TakesRfc8785 = false) : IRelayMessage;

/// <summary>Unsubscribes a session from an object.</summary>
internal sealed record Leave(ContentHash Topic, long Route) : IRelayMessage;

/// <summary>Notifies a proxy that its session has ended.</summary>
internal sealed record Ended : IRelayMessage
{
    public static readonly Ended Instance = new();
}

/// <summary>A peer's message for an object. The proxy acknowledges it by <see cref="Processed"/> with the same number.</summary>
internal sealed record FromPeer(ContentHash Topic, long Route, long Number, ReadOnlyMemory<byte> Message) : IRelayMessage;

/// <summary>Flow-control report of the bytes that sessions have sent to their peers, for each subscription and channel generation.</summary>
internal sealed record Drained(IReadOnlyList<(long Route, int Channel, int Bytes)> Parts) : IRelayMessage;

// Messages from the node with the object to the node with a peer's session

/// <summary>Confirms a <see cref="Join"/>. The sender is the proxy that now represents the session.</summary>
internal sealed record Joined(ContentHash Topic, long Route) : IRelayMessage;

/// <summary>Acknowledges that a peer's message has been processed or dropped.</summary>
internal sealed record Processed(long Route, long Number) : IRelayMessage;

/// <summary>A channel's message for one or more peers.</summary>
/// <param name="Message">The bytes to send.</param>
/// <param name="To">The sessions that send the bytes to their peers.</param>
internal sealed record ToPeers(ReadOnlyMemory<byte> Message, IReadOnlyList<Receiver> To) : IRelayMessage;

/// <summary>One recipient of a <see cref="ToPeers"/> message.</summary>
/// <param name="Route">The id of the session's subscription.</param>
/// <param name="Number">The message's sequence number within the subscription, starting at 1. A gap shows that a message was lost.</param>
/// <param name="Channel">The generation of the channel that sent the message. <see cref="Drained"/> returns this number.</param>
internal readonly record struct Receiver(long Route, long Number, int Channel);

/// <summary>Gives penalty points to a peer that has misbehaved.</summary>
internal sealed record Charged(PeerId Peer, Reject Why, int Points) : IRelayMessage;

/// <summary>Notifies the session's node that the object has left the sending node.</summary>
internal sealed record Parted(long Route) : IRelayMessage;
