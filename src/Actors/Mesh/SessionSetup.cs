using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Dependencies and settings of a <see cref="PeerSessionActor"/>.</summary>
/// <param name="Connection">The connection, which has not been started yet.</param>
/// <param name="Mesh">The mesh, which admits or rejects the connection after the handshake, and is notified when the session ends.</param>
/// <param name="Watcher">The actor that is notified when the peer joins, leaves or declines a topic.</param>
/// <param name="Handshake">This node's identity and key agreement algorithms.</param>
/// <param name="Instance">The id of this running node.</param>
/// <param name="Random">The source of randomness for the handshake.</param>
/// <param name="Settings">The limits and intervals of the session.</param>
/// <param name="Topics">The topics that the node syncs when the session starts.</param>
/// <param name="Relay">The relay to ask for topics that this node does not have. Null if the session cannot use a relay.</param>
internal sealed record SessionSetup(
    IFrameConnection Connection, IActorRef Mesh, IActorRef Watcher, HandshakeSettings Handshake, NodeInstance Instance, IRandomSource Random,
    MeshSettings Settings, CarriedTopics Topics, RelayAccess? Relay)
{
    /// <summary>The address that was dialled, or null for an inbound connection.</summary>
    public PeerAddress? Dialled { get; init; }

    /// <summary>The topics (object ids) for which peer discovery has chosen this peer. The session asks the peer to sync them.</summary>
    public IReadOnlyList<string> Wanted { get; init; } = [];

    /// <summary>True if the session asks the peer for all topics, not only for <see cref="Wanted"/>.</summary>
    public bool WantsAll { get; init; }

    /// <summary>
    /// The topics (object ids) that the peer has recently declined.
    /// The session must not request one of these first, because the TypeScript implementation disconnects if it lacks the first topic.
    /// See <see cref="DialTarget.DeclinedTopics"/>.
    /// </summary>
    public HashSet<string> Declined { get; init; } = [];

    /// <summary>Whether this node supports peer exchange, in which connected peers tell each other the addresses of further peers.</summary>
    public bool TakesIntroductions { get; init; }

    /// <summary>Whether this node supports presence: short-lived state that is not stored, such as who is online and where their cursors are.</summary>
    public bool TakesPresence { get; init; }

    /// <summary>
    /// This node's rank as a holder of attachments. A device that is short of space deletes a file only if a peer of higher rank, such as a
    /// relay, has a copy.
    /// </summary>
    public CopyRank Rank { get; init; }

    /// <summary>
    /// The ids of the objects that use presence (short-lived state, such as who is online) when the session starts. Null if the node has never used presence.
    /// </summary>
    public ImmutableHashSet<string>? PresenceTopics { get; init; }

    /// <summary>The topics of logged-in devices, which replace <c>Topics</c>. Null if the peer has not logged in.</summary>
    public LoginTopics? Logins { get; init; }

    /// <summary>Whether the node has objects with an allow list that are not among <c>Topics</c>.</summary>
    public bool HasHiddenTopics { get; init; }

    /// <summary>The events to raise when the peer may have new attachments or asks for an attachment.</summary>
    public AttachmentPeerEvents? PeerEvents { get; init; }

    /// <summary>
    /// The store, which is used to find the objects that refer to an attachment. Null if there is no store. Copied from <see cref="MeshSetup.Journal"/>.
    /// </summary>
    public IJournal? Journal { get; init; }

    /// <summary>The source of the logs for first downloads. Null unless the peer is a logged-in device.</summary>
    public SmallLogs? Logs { get; init; }

    /// <summary>True if the connection runs through a blind relay (a server that only forwards encrypted traffic).</summary>
    public bool IsRelayed { get; init; }
}
