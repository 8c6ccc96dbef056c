using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Pool;

namespace Hhs.Actors.Mesh;

/// <summary>Parts and settings of a session.</summary>
/// <param name="Connection">The connection, not started.</param>
/// <param name="Mesh">Who judges the connection after the handshake, and is told when it ends.</param>
/// <param name="Watcher">Who is told which topics the peer joins, leaves and declines.</param>
/// <param name="Handshake">Our identity and key agreements.</param>
/// <param name="Instance">Which node this is.</param>
/// <param name="Random">Randomness for the handshake.</param>
/// <param name="Settings">Bounds and paces.</param>
/// <param name="Topics">The topics carried here at the moment.</param>
/// <param name="Relay">Who is asked for topics that are not here; null where nobody is.</param>
internal sealed record SessionSetup(
    IFrameConnection Connection, IActorRef Mesh, IActorRef Watcher, HandshakeSettings Handshake, NodeInstance Instance, IRandomSource Random,
    MeshSettings Settings, CarriedTopics Topics, RelayAccess? Relay)
{
    /// <summary>The address that was dialled; null for a connection that came in.</summary>
    public PeerAddress? Dialled { get; init; }

    /// <summary>Topics that discovery wants of the peer.</summary>
    public IReadOnlyList<string> Wanted { get; init; } = [];

    /// <summary>Whether the peer is asked for all others, too.</summary>
    public bool WantsAll { get; init; }

    /// <summary>See <see cref="DialTarget.Declined"/>.</summary>
    public HashSet<string> Declined { get; init; } = [];

    /// <summary>Whether this node takes introductions.</summary>
    public bool TakesIntroductions { get; init; }

    /// <summary>Whether this node takes presence.</summary>
    public bool TakesPresence { get; init; }

    /// <summary>Rank of this node's copies of attachments.</summary>
    public CopyRank Rank { get; init; }

    /// <summary>The topics that have presence at the moment; null before there was any.</summary>
    public ImmutableHashSet<string>? Rooms { get; init; }

    /// <summary>Told when the peer may have attachments that it did not have before.</summary>
    public PeerJoins? Joins { get; init; }

    /// <summary>See <see cref="MeshSetup.Journal"/>.</summary>
    public IJournal? Journal { get; init; }

    /// <summary>Whether a relay passes on what is said.</summary>
    public bool IsThroughDoor { get; init; }
}
