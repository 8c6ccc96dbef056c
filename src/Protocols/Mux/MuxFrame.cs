using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>One message inside the secure channel: either data of a topic, or a control frame.</summary>
/// <remarks>
/// Honest peers use object ids as topics, but the codec accepts any text. Hello, ping and pong are sent only between Hhs.Actors nodes, because the
/// TypeScript version would drop them as unknown control frames. Source: docs/protocol/topics.md.
/// </remarks>
internal closed record MuxFrame
{
    /// <summary>Accepts the peer's request to sync a topic (an object's id).</summary>
    public sealed record Accept(string Topic) : MuxFrame;

    /// <summary>Carries several frames, which the receiver handles in order.</summary>
    /// <param name="Frames">The encoded frames. In a decoded bundle, they are slices of the input.</param>
    internal sealed record Bundle(IReadOnlyList<ReadOnlyMemory<byte>> Frames) : MuxFrame
    {
        /// <summary>The maximum number of frames. A bundle with more is dropped.</summary>
        public const int CountMax = 1024;
    }

    /// <summary>Represents bytes that are not a valid frame. An open connection ignores them.</summary>
    /// <param name="Reason">The reason, for metrics and logs.</param>
    public sealed record Dropped(string Reason) : MuxFrame;

    /// <summary>The first frame that Hhs.Actors nodes send each other. It identifies the node among all nodes that share its key.</summary>
    public sealed record Hello(NodeInstance Instance) : MuxFrame
    {
        /// <summary>Increase this version with every change to the messages between peers that an older peer cannot read.</summary>
        internal const byte CurrentVersion = 1;

        /// <summary>The version of the node's protocol, or 0 if its hello has none. Only nodes with the same version stay connected.</summary>
        internal byte Version { get; init; } = CurrentVersion;

        /// <summary>Whether the node reads packed entries. Without them, it syncs by headers, as the TypeScript version does.</summary>
        internal bool TakesEntries { get; init; }

        /// <summary>
        /// Whether the node supports introductions (peer exchange).
        /// Such a node also prefers a direct connection to one through a relay that only forwards traffic.
        /// </summary>
        internal bool TakesIntroductions { get; init; }

        /// <summary>Whether the node reads and forwards presence frames.</summary>
        internal bool TakesPresence { get; init; }

        /// <summary>Whether the node reads bundles, joins and logs. Only a device and its login server say so.</summary>
        internal bool TakesJoins { get; init; }

        /// <summary>The node's rank, which decides whether other nodes may rely on its copies of attachments.</summary>
        internal CopyRank Rank { get; init; }
    }

    /// <summary>Asks the peer to sync a topic (an object's id).</summary>
    public sealed record Interest(string Topic) : MuxFrame;

    /// <summary>Introduces another peer (peer exchange).</summary>
    /// <param name="Encoded">The encoded introduction. In a decoded frame, it is a slice of the input.</param>
    internal sealed record Introduce(ReadOnlyMemory<byte> Encoded) : MuxFrame;

    /// <summary>A device's request to sync a topic (an object's id) with its login server.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Heads">The heads of the device's copy. Without heads, the device asks for the whole log.</param>
    internal sealed record Join(string Topic, Position Heads) : MuxFrame
    {
        /// <summary>The maximum number of heads. A device with more sends an <see cref="Interest"/> instead.</summary>
        public const int HeadsMax = 16;
    }

    /// <summary>Accepts a <see cref="Join"/> without heads, and carries the object's whole log.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Message">A packed announcement with all entries. In a decoded frame, it is a slice of the input.</param>
    internal sealed record Log(string Topic, ReadOnlyMemory<byte> Message) : MuxFrame;

    /// <summary>Sent by a relay before it rejects a topic, to say which limit was reached.</summary>
    internal sealed record NoRoom(string Topic, RelayLimit Limit) : MuxFrame;

    /// <summary>Requests a <see cref="Pong"/> with the same number.</summary>
    public sealed record Ping(ulong Number) : MuxFrame;

    /// <summary>Answers a <see cref="Ping"/>.</summary>
    public sealed record Pong(ulong Number) : MuxFrame;

    /// <summary>Carries the presence states of an object.</summary>
    /// <param name="Encoded">The encoded object id and states. In a decoded frame, it is a slice of the input.</param>
    internal sealed record Presence(ReadOnlyMemory<byte> Encoded) : MuxFrame;

    /// <summary>Declines a request to sync a topic (an object's id). Between Hhs.Actors nodes, it also means that the sender stops syncing a topic.</summary>
    public sealed record Reject(string Topic) : MuxFrame;

    /// <summary>Carries one message of a topic, such as a sync message.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Payload">The message. In a decoded frame, it is a slice of the input.</param>
    public sealed record TopicData(string Topic, ReadOnlyMemory<byte> Payload) : MuxFrame;
}
