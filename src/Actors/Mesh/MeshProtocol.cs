using Akka.Actor;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.PeerExchange;
using Hhs.Protocols.Pool;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Swarm;

namespace Hhs.Actors.Mesh;

/// <summary>Messages to and from the mesh, which manages a node's connections.</summary>
/// <remarks>The internal messages also connect sessions and channels. A channel is the actor that handles the messages of one topic.</remarks>
public static class MeshProtocol
{
    /// <summary>Asks the mesh to stay connected to a peer, to redial with back-off, and to offer the peer every topic that it may sync.</summary>
    public sealed record AddPeer(PeerAddress Address);

    /// <summary>Blocks a key. The mesh closes the key's sessions, stops dialling it, and closes its inbound connections.</summary>
    public sealed record Block(KeyId KeyId);

    /// <summary>Unblocks a key, so that connections to and from it are allowed again.</summary>
    public sealed record Unblock(KeyId KeyId);

    /// <summary>Asks for the connected peers. The reply is <see cref="Peers"/>.</summary>
    public sealed record GetPeers
    {
        /// <summary>The only instance.</summary>
        public static readonly GetPeers Instance = new();
    }

    /// <summary>Reply to <see cref="GetPeers"/>: the open sessions, the listening addresses and the blocked keys.</summary>
    public sealed record Peers(IReadOnlyList<PeerInfo> Sessions, IReadOnlyList<Uri> Listening, IReadOnlyList<KeyId> Blocked);

    /// <summary>Description of one open session with a peer.</summary>
    /// <param name="Session">The name of the session.</param>
    /// <param name="KeyId">The peer's key id.</param>
    /// <param name="Kind">The implementation that the peer appears to run.</param>
    /// <param name="Remote">The peer's network address, for logs.</param>
    /// <param name="Inbound">True if the peer opened the connection.</param>
    /// <param name="RoundTrip">The latest round-trip time. Null before the first measurement, and for peers that run the TypeScript version.</param>
    public sealed record PeerInfo(string Session, KeyId KeyId, PeerKind Kind, string Remote, bool Inbound, TimeSpan? RoundTrip)
    {
        /// <summary>Describes data that the peer cannot accept, such as entries that need a newer release. Null if there is no such problem.</summary>
        public string? Note { get; init; }

        /// <summary>The objects that the peer, a relay, has refused because it reached a limit. The relay does not receive their changes.</summary>
        public IReadOnlyList<RefusedObject> NoRoomFor { get; init; } = [];
    }

    /// <summary>An object that a relay refuses to host, and the limit that the relay has reached.</summary>
    public sealed record RefusedObject(ContentHash Id, RelayLimit Limit);

    /// <summary>Published on the event stream when a relay reports that it has no capacity for an object. The node asks the relay again later.</summary>
    public sealed record RelayFull(KeyId Relay, RefusedObject Refused);

    /// <summary>Published on the event stream when an outbound connection fails or is rejected. The node dials the peer again later.</summary>
    /// <param name="Address">The peer's address.</param>
    /// <param name="Why">
    /// The reason for the rejection, such as <see cref="RejectCode.Declined"/> if the peer has no object in common with this node.
    /// Null if the peer was unreachable or closed the connection itself.
    /// </param>
    /// <param name="Detail">The reason as human-readable text.</param>
    public sealed record PeerFailed(PeerAddress Address, Reject? Why, string Detail)
    {
        /// <summary>
        /// True if this node refused the peer, because the peer is blocked or is this node itself. The failure then reveals nothing about the peer's objects.
        /// </summary>
        internal bool IsRefusedHere { get; init; }
    }

    // From channels and owners of topics to the mesh

    /// <summary>Registers the channel that handles a topic from now on. Sessions connect that channel to the peers that have or want the topic.</summary>
    internal sealed record OpenTopic(ContentHash Topic, IActorRef Channel)
    {
        /// <summary>See <see cref="CarriedTopic.IsQuiet"/>.</summary>
        public bool IsQuiet { get; init; }
    }

    /// <summary>Registers one channel for many topics at once. Peers are asked for the topics in the given order.</summary>
    internal sealed record OpenTopics(IReadOnlyList<ContentHash> Topics, IActorRef Channel)
    {
        /// <summary>A set that contains the quiet topics among them: see <see cref="CarriedTopic.IsQuiet"/>. Null if no topic is quiet.</summary>
        public IReadOnlySet<ContentHash>? Quiet { get; init; }
    }

    /// <summary>Stops syncing a topic, unless another channel has taken it over.</summary>
    internal sealed record CloseTopic(ContentHash Topic, IActorRef Channel);

    /// <summary>Sets the keys that may sync a topic. The topic does not have to be open yet.</summary>
    internal sealed record SetPolicy(ContentHash Topic, TopicPolicy Policy);

    /// <summary>Hides a topic from all peers regardless of its policy, or makes it visible again.</summary>
    internal sealed record SetDormant(ContentHash Topic, bool Dormant);

    // Between the relay, the mesh and sessions

    /// <summary>Sets the relay that new sessions ask when a peer requests a topic that this node does not have.</summary>
    internal sealed record SetRelay(RelayAccess Access);

    /// <summary>Sent by a session to the relay when its peer requests a topic that this node does not have.</summary>
    /// <remarks>The reply is <see cref="RelayDone"/>, either immediately or after the object has been fetched.</remarks>
    internal sealed record AskRelay(ContentHash Id, KeyId Key);

    /// <summary>Reply to <see cref="AskRelay"/>: the topic is now available, or the relay will not host it.</summary>
    internal sealed record RelayDone(string Topic, RelayLimit? Limit = null);

    /// <summary>Asks the mesh to check that the connections to a key still work, because the peer was seen at another address.</summary>
    internal sealed record ProbePeer(KeyId KeyId);

    // Between discovery and the mesh

    /// <summary>Subscribes the sender to topic events: first the topics that are open now, then each change. Replaces any earlier subscriber.</summary>
    internal sealed record Watch;

    internal sealed record TopicsOpened(IReadOnlyList<ContentHash> Topics);

    internal sealed record TopicClosed(ContentHash Topic);

    /// <summary>Asks a candidate peer for a topic, over an existing connection if there is one, or else over a new connection.</summary>
    /// <param name="Topic">The topic to ask for.</param>
    /// <param name="Candidate">The key and address of the peer.</param>
    /// <param name="Fresh">True if a connection to another address of the same key must not be reused, such as after a failed attempt.</param>
    internal sealed record Connect(ContentHash Topic, SwarmCandidate Candidate, bool Fresh)
    {
        /// <summary>True if a failure need not be reported, because the address came from another peer and is unverified.</summary>
        public bool IsQuiet { get; init; }
    }

    /// <summary>Stops syncing a topic over one connection.</summary>
    internal sealed record LeaveTopic(ContentHash Topic, PeerId Peer);

    internal sealed record ConnectFailed(ContentHash Topic, SwarmCandidate Candidate);

    /// <summary>Reports that a key may be reachable again, because it was unblocked or this machine's network has changed.</summary>
    internal sealed record Unblocked(KeyId KeyId);

    /// <summary>Asks all connected peers for a topic. This reveals to each peer that this node has or wants the topic.</summary>
    internal sealed record OfferToPool(ContentHash Topic);

    // Between sessions and discovery

    internal sealed record TopicJoined(string Topic, PeerId Peer, KeyId KeyId)
    {
        /// <summary>The address at which this node dialled the peer. Null for an inbound connection.</summary>
        public string? Dialled { get; init; }

        /// <summary>True if the connection runs through a blind relay.</summary>
        public bool IsThroughDoor { get; init; }

        /// <summary>True if both ends support introductions (peer exchange).</summary>
        public bool TakesIntroductions { get; init; }
    }

    internal sealed record TopicLeft(string Topic, PeerId Peer)
    {
        /// <summary>True if the topic turned out to belong to an attachment. Discovery must then forget the topic's peers.</summary>
        public bool IsQuiet { get; init; }
    }

    internal sealed record TopicDeclined(string Topic, KeyId KeyId);

    /// <summary>Reports that the peer has sent an introduction, which names another peer.</summary>
    internal sealed record Introduced(PeerId Peer, Introduction Whom);

    /// <summary>Asks a session to send an introduction to its peer, if the peer supports introductions.</summary>
    internal sealed record Introduce(Introduction Whom);

    // From a session to a channel

    /// <summary>Reports that the session's peer has started to sync the topic.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Peer">The name of the session.</param>
    /// <param name="KeyId">The peer's key id.</param>
    /// <param name="Kind">The implementation that the peer appears to run.</param>
    /// <param name="Session">The actor that sends messages to the peer.</param>
    /// <param name="Before">The channel that handled the topic until now, and may have messages to hand over. Null for a new peer.</param>
    /// <param name="Hub">
    /// The actor that accepts messages for this and other peers in one <see cref="SendToMany"/> batch. Null if each message is sent directly to its session.
    /// </param>
    internal sealed record PeerJoined(string Topic, PeerId Peer, KeyId KeyId, PeerKind Kind, IActorRef Session, IActorRef? Before = null, IActorRef? Hub = null)
    {
        /// <summary>Whether the peer can read messages of packed entries.</summary>
        public bool TakesEntries { get; init; }

        /// <summary>Whether the peer supports partial copies of objects.</summary>
        public bool TakesParts { get; init; }

        /// <summary>Whether the peer can read entries with very many predecessors.</summary>
        public bool TakesWide { get; init; }

        /// <summary>Whether the peer can read entries whose payloads are hashed in the canonical JSON form of RFC 8785.</summary>
        public bool TakesRfc8785 { get; init; }
    }

    /// <summary>Reports that the session has ended, or no longer syncs the topic through this channel.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Peer">The name of the session.</param>
    /// <param name="Next">The channel that handles the topic for this peer from now on, or null if there is none.</param>
    internal sealed record PeerLeft(string Topic, PeerId Peer, IActorRef? Next = null);

    /// <summary>
    /// A message received on a topic. The channel calls <paramref name="Release"/> after processing it, which frees its space in the receive window.
    /// </summary>
    internal sealed record TopicMessage(string Topic, PeerId Peer, ReadOnlyMemory<byte> Message, Action Release);

    /// <summary>Reports how many bytes of the channel's messages have been sent or discarded.</summary>
    internal sealed record TopicDrained(PeerId Peer, int Bytes);

    // From a channel to a session

    /// <summary>Sends a message to the session's peer on a topic.</summary>
    internal sealed record SendOnTopic(string TopicText, ReadOnlyMemory<byte> Message);

    /// <summary>Sends messages on a topic to several peers of the same hub. The messages of each peer stay in order.</summary>
    internal sealed record SendToMany(string TopicText, IReadOnlyList<(PeerId Peer, ReadOnlyMemory<byte> Message)> Messages);

    /// <summary>Gives the peer penalty points for a protocol violation. The session closes when the total reaches its limit.</summary>
    internal sealed record Charge(Reject Why, int Points)
    {
        /// <summary>The topic that cannot be synced with this peer, so that discovery must find other peers for it. Null if there is no such topic.</summary>
        public string? IsMisfitIn { get; init; }
    }

    // Between the mesh and its sessions

    /// <summary>All topics that the node syncs now, and the names of the topics that were opened, closed, or given another channel or policy.</summary>
    internal sealed record TopicsChanged(CarriedTopics Topics, IReadOnlyList<string> Changed);

    /// <summary>Asks the peer for these topics, even if the peer has declined them before.</summary>
    internal sealed record Offer(IReadOnlyCollection<string> Topics);

    /// <summary>Asks the peer for all topics, including topics that are opened later.</summary>
    internal sealed record OfferAll;

    /// <summary>Reports a completed handshake, and asks the mesh whether to keep the connection.</summary>
    internal sealed record Admit(KeyId KeyId, NodeInstance? Instance, PeerKind Kind, string Remote)
    {
        /// <summary>See <see cref="PooledConnection.IsRelayed"/>.</summary>
        public bool IsThroughDoor { get; init; }

        /// <summary>Whether the peer supports attachments.</summary>
        public bool TakesAttachments { get; init; }
    }

    internal sealed record Admitted;

    /// <summary>Asks a session to check whether its connection is still alive: see <see cref="Protocols.Session.PeerSession.Probe"/>.</summary>
    internal sealed record Probe;

    /// <summary>Asks a session to close its connection.</summary>
    /// <param name="Why">The reason for closing.</param>
    /// <param name="IsFault">True if the peer violated the protocol.</param>
    internal sealed record CloseSession(Reject Why, bool IsFault);

    internal sealed record RoundTripMeasured(TimeSpan RoundTrip);

    /// <summary>Sets the note that users see in <see cref="PeerInfo.Note"/>. Null clears the note.</summary>
    internal sealed record PeerNoted(string? Note);

    /// <summary>Reports that the peer, a relay, has no capacity for an object. A null limit means that the refusal no longer applies.</summary>
    internal sealed record RoomChanged(ContentHash Id, RelayLimit? Limit);

    /// <summary>Reports that the sending session has ended.</summary>
    internal sealed record SessionEnded(SessionEnd End);
}
