using Akka.Actor;
using Akka.Event;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Swarm;

namespace Hhs.Actors.Mesh;

/// <summary>Messages to and from the mesh, which manages a node's connections.</summary>
/// <remarks>
/// The internal messages also pass between sessions and channels. A session is the actor of one connection.
/// A channel is the actor that handles the sync messages of one object, whose id is called a topic.
/// </remarks>
public static class MeshProtocol
{
    /// <summary>
    /// Asks the mesh (the connection manager) to stay connected to a peer, redialling with back-off.
    /// The node proposes to sync every object that the peer is allowed to sync.
    /// </summary>
    public sealed record AddPeer(PeerAddress Address);

    /// <summary>Undoes <see cref="AddPeer"/> for all addresses of a key.</summary>
    internal sealed record ForgetPeer(KeyId KeyId);

    /// <summary>Blocks the peer with this key. Its sessions are closed, it is no longer dialled, and its new inbound connections are closed.</summary>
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
        /// True if this node rejected the connection, because the peer is blocked or is this node itself.
        /// Such a failure does not show whether the peer has an object.
        /// </summary>
        internal bool IsRefusedHere { get; init; }

        /// <summary>True if the node knows another key for this address, such as that of a reinstalled relay. The failure then needs no warning.</summary>
        public bool IsReplaced { get; init; }
    }

    // Messages to the mesh that start, stop and restrict the syncing of objects

    /// <summary>
    /// Starts syncing an object, or moves it to another actor.
    /// From now on, <paramref name="Channel"/> exchanges the object's sync messages with the peers that have or want it.
    /// </summary>
    internal sealed record OpenTopic(ContentHash Topic, IActorRef Channel)
    {
        /// <summary>True if the object is an attachment, which is hidden from peer discovery. See <see cref="CarriedTopic.IsQuiet"/>.</summary>
        public bool IsQuiet { get; init; }
    }

    /// <summary>
    /// Starts syncing many objects at once, with <paramref name="Channel"/> as the actor that handles their messages.
    /// Peers are asked for the objects in the given order.
    /// </summary>
    internal sealed record OpenTopics(IReadOnlyList<ContentHash> Topics, IActorRef Channel)
    {
        /// <summary>
        /// Tells which of the opened objects are attachments, which are hidden from peer discovery. Null if none are. See <see cref="CarriedTopic.IsQuiet"/>.
        /// </summary>
        public IReadOnlySet<ContentHash>? Quiet { get; init; }

        /// <summary>Whether a topic that is open already keeps its channel.</summary>
        public bool OnlyIfClosed { get; init; }
    }

    /// <summary>Stops syncing an object. Ignored if <paramref name="Channel"/> is no longer the actor that handles the object.</summary>
    internal sealed record CloseTopic(ContentHash Topic, IActorRef Channel) : IDeadLetterSuppression;

    /// <summary>Sets the keys that may sync an object. May be sent before the object's syncing has started.</summary>
    internal sealed record SetPolicy(ContentHash Topic, TopicPolicy Policy);

    /// <summary>Sets the allow lists of many objects. Null stands for a server's collection, which only logged-in devices sync.</summary>
    internal sealed record SetPolicies(IReadOnlyList<(ContentHash Topic, TopicPolicy? Policy)> Policies);

    /// <summary>Hides an object from all peers regardless of its allow list, or makes it visible again.</summary>
    internal sealed record SetDormant(ContentHash Topic, bool Dormant);

    /// <summary>Says for each object whether the user has not shared it. Send it before such an object's topic opens.</summary>
    internal sealed record SetUnshared(IReadOnlyList<(ContentHash Topic, bool IsUnshared)> Topics);

    /// <summary>Names the actor that gets <see cref="ReadUnshared"/> and <see cref="JoinedById"/>.</summary>
    /// <param name="Source">The actor.</param>
    /// <param name="IsAskedOnOpen">True if other processes create objects too. A topic then counts as unshared until the actor has answered.</param>
    internal sealed record SetSharingSource(IActorRef Source, bool IsAskedOnOpen);

    /// <summary>Asks which of the opened topics are unshared. The reply is <see cref="SetUnshared"/>.</summary>
    internal sealed record ReadUnshared(IReadOnlyList<ContentHash> Topics);

    /// <summary>Reports that a peer has asked for an unshared object. So the user has passed its id on, and the object is shared.</summary>
    internal sealed record JoinedById(ContentHash Topic);

    // Messages of an app's server, which reads objects and allow lists from the store only when it needs them

    /// <summary>Makes the mesh send <see cref="ReadPolicies"/> and <see cref="ListStored"/> to an actor. Send it before any topic opens.</summary>
    internal sealed record SetPolicySource(IActorRef Source);

    /// <summary>Asks for the allow lists of topics that have opened. The reply is <see cref="SetPolicies"/>.</summary>
    internal sealed record ReadPolicies(IReadOnlyList<ContentHash> Topics);

    /// <summary>Names the channel that answers logged-in devices for the stored objects whose topics nobody has opened.</summary>
    internal sealed record SetStoredChannel(IActorRef Channel);

    /// <summary>Opens the topics of all stored objects that peers may sync, because the node may meet peers from now on.</summary>
    /// <param name="WithHidden">Whether to include the server's collections, for a peer that has this node's key.</param>
    internal sealed record ListStored(bool WithHidden);

    /// <summary>Tells the mesh that all topics of a <see cref="ListStored"/> have been sent to it.</summary>
    internal sealed record StoredListed;

    // Messages between the relay, the mesh and the sessions

    /// <summary>Sets the relay that new sessions ask when a peer requests a topic that this node does not have.</summary>
    internal sealed record SetRelay(RelayAccess Access);

    /// <summary>Sent by a session to the relay when its peer requests a topic that this node does not have.</summary>
    /// <remarks>The reply is <see cref="RelayDone"/>, either immediately or after the object has been fetched.</remarks>
    internal sealed record AskRelay(ContentHash Id, KeyId Key);

    /// <summary>Reply to <see cref="AskRelay"/>: the topic is now available, or the relay will not host it.</summary>
    internal sealed record RelayDone(string Topic, RelayLimit? Limit = null);

    /// <summary>Tells the mesh the devices that may use this node's members-only relay. A stranger's session then gives way to a new connection.</summary>
    internal sealed record SetMembers(IReadOnlySet<KeyId> Keys)
    {
        /// <summary>The keys that are new. Their sessions get <see cref="AskRelayAgain"/>.</summary>
        public IReadOnlySet<KeyId> Added { get; init; } = Keys;
    }

    /// <summary>Tells a session to ask the relay again for the objects that it has refused the peer.</summary>
    internal sealed record AskRelayAgain;

    /// <summary>Asks the mesh to check that the connections to a key still work, because the peer was seen at another address.</summary>
    internal sealed record ProbePeer(KeyId KeyId);

    // Messages between peer discovery and the mesh

    /// <summary>
    /// Subscribes the sender to the list of objects that the node syncs: first the current list, then each change. Replaces any earlier subscriber.
    /// </summary>
    internal sealed record Watch;

    internal sealed record TopicsOpened(IReadOnlyList<ContentHash> Topics);

    internal sealed record TopicClosed(ContentHash Topic);

    /// <summary>Asks a discovered peer to sync an object, over an existing connection if there is one, or else over a new connection.</summary>
    /// <param name="Topic">The id of the object.</param>
    /// <param name="Candidate">The key and address of the peer.</param>
    /// <param name="Fresh">
    /// True to insist on the given address, such as after a failed attempt. A connection to the same peer at another address is then not reused.
    /// </param>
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

    /// <summary>Asks all connected peers to sync an object. This reveals to each peer that this node has or wants the object.</summary>
    internal sealed record OfferToPool(ContentHash Topic);

    // Messages between the sessions and peer discovery

    internal sealed record TopicJoined(string Topic, PeerId Peer, KeyId KeyId)
    {
        /// <summary>True if the peer runs the TypeScript version.</summary>
        public bool IsOriginal { get; init; }

        /// <summary>The address at which this node dialled the peer. Null for an inbound connection.</summary>
        public string? Dialled { get; init; }

        /// <summary>True if the connection runs through a blind relay.</summary>
        public bool IsThroughDoor { get; init; }

        /// <summary>True if both ends support introductions (peer exchange).</summary>
        public bool TakesIntroductions { get; init; }
    }

    internal sealed record TopicLeft(string Topic, PeerId Peer)
    {
        /// <summary>
        /// True if the synced object turned out to be an attachment. Attachments take no part in peer discovery, so discovery must forget the object's peers.
        /// </summary>
        public bool IsQuiet { get; init; }
    }

    internal sealed record TopicDeclined(string Topic, KeyId KeyId);

    /// <summary>Reports that the peer has sent an introduction, which names another peer.</summary>
    internal sealed record Introduced(PeerId Peer, Introduction Whom);

    /// <summary>Asks a session to send an introduction to its peer, if the peer supports introductions.</summary>
    internal sealed record Introduce(Introduction Whom);

    // Messages from a session to the actor that syncs an object (its channel)

    /// <summary>Tells the actor that syncs an object that a session's peer has started to sync it.</summary>
    /// <param name="Topic">The id of the object.</param>
    /// <param name="Peer">The name of the session.</param>
    /// <param name="KeyId">The peer's key id.</param>
    /// <param name="Kind">The implementation that the peer appears to run.</param>
    /// <param name="Session">The actor that sends messages to the peer.</param>
    /// <param name="Before">The actor that synced the object with this peer until now, and may have messages to hand over. Null for a new peer.</param>
    /// <param name="Hub">
    /// The actor that accepts messages for this and other peers in one <see cref="SendToMany"/> batch. Null if each message is sent directly to its session.
    /// </param>
    internal sealed record PeerJoined(string Topic, PeerId Peer, KeyId KeyId, PeerKind Kind, IActorRef Session, IActorRef? Before = null, IActorRef? Hub = null)
    {
        /// <summary>Whether the peer supports the compact sync message that packs many entries together.</summary>
        public bool TakesEntries { get; init; }

        /// <summary>Whether the peer's hello has the rank of a relay.</summary>
        public bool IsRelay { get; init; }

        /// <summary>Whether an allow list names the peer, or the operator of a relay has chosen to serve everybody.</summary>
        public bool IsAllowed { get; init; }

        /// <summary>Whether the peer is a device that has logged in to the app.</summary>
        public bool IsLogin { get; init; }

        /// <summary>The heads that a device has named for its copy, or null. If they are the object's own, even a large object can stay passivated.</summary>
        public Position? PeerHeads { get; init; }

        /// <summary>The heads of the log that the session has sent from the store, or null. The peer needs no announcement of the same heads.</summary>
        public Position? SentHeads { get; init; }
    }

    /// <summary>Tells the actor that syncs an object that a peer is gone: its session has ended, or no longer syncs the object through this actor.</summary>
    /// <param name="Topic">The id of the object.</param>
    /// <param name="Peer">The name of the session.</param>
    /// <param name="Next">The actor that syncs the object with this peer from now on, or null if there is none.</param>
    internal sealed record PeerLeft(string Topic, PeerId Peer, IActorRef? Next = null);

    /// <summary>
    /// A sync message from a peer about one object. The receiver calls <paramref name="Release"/> after processing it, which frees the
    /// message's space in the connection's receive window.
    /// </summary>
    internal sealed record TopicMessage(string Topic, PeerId Peer, ReadOnlyMemory<byte> Message, Action Release);

    /// <summary>
    /// Tells the actor that syncs an object that some of its bytes have left the peer's send queue. The bytes were either sent or discarded.
    /// </summary>
    internal sealed record TopicDrained(PeerId Peer, int Bytes);

    // Messages from the actor that syncs an object (its channel) to a session

    /// <summary>Sends a message to the session's peer on a topic.</summary>
    internal sealed record SendOnTopic(string TopicText, ReadOnlyMemory<byte> Message);

    /// <summary>
    /// Sends one object's sync messages, as a single batch, to several peers that are connected to the same cluster node.
    /// The messages for each peer stay in order.
    /// </summary>
    internal sealed record SendToMany(string TopicText, IReadOnlyList<(PeerId Peer, ReadOnlyMemory<byte> Message)> Messages);

    /// <summary>Gives the peer penalty points for a protocol violation. The session closes when the total reaches its limit.</summary>
    internal sealed record Charge(Reject Why, int Points)
    {
        /// <summary>
        /// The id of an object that cannot be synced with this peer because of a version mismatch.
        /// Discovery must then find other peers for it. Null for any other violation.
        /// </summary>
        public string? IsMisfitIn { get; init; }
    }

    // Messages between the mesh and its sessions

    /// <summary>
    /// Tells the sessions all objects that the node syncs now.
    /// <paramref name="Changed"/> lists those that were added or removed, or got another handling actor or allow list.
    /// </summary>
    internal sealed record TopicsChanged(CarriedTopics Topics, IReadOnlyList<string> Changed);

    /// <summary>Tells a session to ask its peer to sync these objects, even if the peer has declined them before.</summary>
    internal sealed record Offer(IReadOnlyCollection<string> Topics);

    /// <summary>Tells a session to ask its peer to sync all objects that the peer is allowed to sync, including objects that are opened later.</summary>
    internal sealed record OfferAll;

    /// <summary>Reports a completed handshake, and asks the mesh whether to keep the connection.</summary>
    internal sealed record Admit(KeyId KeyId, NodeInstance? Instance, PeerKind Kind, string Remote)
    {
        /// <summary>True if the connection runs through a blind relay. See <see cref="PooledConnection.IsRelayed"/>.</summary>
        public bool IsThroughDoor { get; init; }
    }

    internal sealed record Admitted;

    /// <summary>Asks a session to check whether its connection is still alive: see <see cref="PeerSession.Probe"/>.</summary>
    internal sealed record Probe;

    /// <summary>Asks a session to close its connection.</summary>
    /// <param name="Why">The reason for closing.</param>
    /// <param name="IsFault">True if the peer violated the protocol.</param>
    internal sealed record CloseSession(Reject Why, bool IsFault);

    internal sealed record RoundTripMeasured(TimeSpan RoundTrip);

    /// <summary>
    /// Sets the warning that users see in <see cref="PeerInfo.Note"/>, which describes data that the peer cannot accept. Null clears the warning.
    /// </summary>
    internal sealed record PeerNoted(string? Note);

    /// <summary>Reports that the peer, a relay, has no capacity for an object. A null limit means that the refusal no longer applies.</summary>
    internal sealed record RoomChanged(ContentHash Id, RelayLimit? Limit);

    /// <summary>Reports that the sending session has ended.</summary>
    internal sealed record SessionEnded(SessionEnd End);
}
