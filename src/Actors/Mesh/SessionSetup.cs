using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Pool;

namespace Hhs.Actors.Mesh;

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

    /// <summary>The topics that discovery wants to sync with the peer.</summary>
    public IReadOnlyList<string> Wanted { get; init; } = [];

    /// <summary>True if the session asks the peer for all topics, not only for <see cref="Wanted"/>.</summary>
    public bool WantsAll { get; init; }

    /// <summary>See <see cref="DialTarget.DeclinedTopics"/>.</summary>
    public HashSet<string> Declined { get; init; } = [];

    /// <summary>Whether this node supports introductions (peer exchange).</summary>
    public bool TakesIntroductions { get; init; }

    /// <summary>Whether this node supports presence.</summary>
    public bool TakesPresence { get; init; }

    /// <summary>Rank of this node's copies of attachments.</summary>
    public CopyRank Rank { get; init; }

    /// <summary>The topics that use presence when the session starts. Null if the node has never used presence.</summary>
    public ImmutableHashSet<string>? PresenceTopics { get; init; }

    /// <summary>The events to raise when the peer may have new attachments or asks for an attachment.</summary>
    public AttachmentPeerEvents? PeerEvents { get; init; }

    /// <summary>See <see cref="MeshSetup.Journal"/>.</summary>
    public IJournal? Journal { get; init; }

    /// <summary>True if the connection runs through a blind relay.</summary>
    public bool IsRelayed { get; init; }
}
