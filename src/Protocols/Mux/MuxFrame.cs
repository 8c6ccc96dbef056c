using Hhs.Protocols.Pool;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols.Mux;

/// <summary>Frame of the mux: one message inside the secure channel.</summary>
/// <remarks>
/// A topic is an object's id in honest use, but any text is let through. Source: docs/protocol/topics.md. Hello, ping and pong pass
/// between our own nodes only: the original would drop them as unknown control frames.
/// </remarks>
[EditorBrowsable(Never)] public abstract record MuxFrame
{
    private MuxFrame() { }   // closed: a frame is one of those below

    /// <summary>The sender accepts the topic that was asked for.</summary>
    public sealed record Accept(string Topic) : MuxFrame;

    /// <summary>No frame at all: to be ignored on an open connection.</summary>
    /// <param name="Reason">What is wrong with it, for a count or a log.</param>
    public sealed record Dropped(string Reason) : MuxFrame;

    /// <summary>The first frame of either side between our own nodes: which node this is, of those that have the key.</summary>
    public sealed record Hello(NodeInstance Instance) : MuxFrame
    {
        /// <summary>Whether the node reads messages of packed entries.</summary>
        internal bool TakesEntries { get; init; }

        /// <summary>Whether the node reads messages about parts.</summary>
        internal bool TakesParts { get; init; }

        /// <summary>Whether the node reads entries with more than <see cref="Model.Limits.PrevEntryHashesMax"/> predecessors.</summary>
        internal bool TakesWide { get; init; }

        /// <summary>Whether the node reads entries whose payloads are hashed as RFC 8785 spells them.</summary>
        internal bool TakesRfc8785 { get; init; }

        /// <summary>Whether the node reads introductions, and prefers a direct connection to one through a door.</summary>
        internal bool TakesIntroductions { get; init; }

        /// <summary>Whether the node reads presence, and passes it on.</summary>
        internal bool TakesPresence { get; init; }

        /// <summary>Whether the node knows attachments, and their quiet topics.</summary>
        internal bool TakesAttachments { get; init; }

        /// <summary>Rank of the node's copies of attachments.</summary>
        internal CopyRank Rank { get; init; }
    }

    /// <summary>The sender asks for a topic.</summary>
    public sealed record Interest(string Topic) : MuxFrame;

    /// <summary>Introduces a member.</summary>
    /// <param name="Said">The introduction; when read, a slice of what was given to the reader.</param>
    internal sealed record Introduce(ReadOnlyMemory<byte> Said) : MuxFrame;

    /// <summary>The sender is a relay, and says why it is about to reject the topic.</summary>
    internal sealed record NoRoom(string Topic, RelayLimit Limit) : MuxFrame;

    /// <summary>Asks for a <see cref="Pong"/> of the same number.</summary>
    public sealed record Ping(ulong Number) : MuxFrame;

    /// <summary>Answers a <see cref="Ping"/>.</summary>
    public sealed record Pong(ulong Number) : MuxFrame;

    /// <summary>Says who is present in an object.</summary>
    /// <param name="Said">The object and its states; when read, a slice of what was given to the reader.</param>
    internal sealed record Presence(ReadOnlyMemory<byte> Said) : MuxFrame;

    /// <summary>The sender declines the topic that was asked for.</summary>
    public sealed record Reject(string Topic) : MuxFrame;

    /// <summary>A message of a topic's own protocol.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Payload">The message; when read, a slice of what was given to the reader.</param>
    public sealed record TopicData(string Topic, ReadOnlyMemory<byte> Payload) : MuxFrame;
}
