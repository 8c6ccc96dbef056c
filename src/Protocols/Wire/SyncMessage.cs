using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>A message of the sync protocol, encoded as one JSON object in UTF-8.</summary>
/// <remarks>
/// The parameters correspond to the JSON fields, in the order in which the TypeScript version writes them.
/// Source: docs/protocol/sync-messages.md#the-messages.
/// </remarks>
internal closed record SyncMessage
{
    /// <summary>Cancels a request. Response messages that are already in flight still arrive.</summary>
    public sealed record CancelRequest(string RequestId) : SyncMessage;

    /// <summary>One batch of the headers of a response. Batches are numbered from 0.</summary>
    public sealed record HeaderBatch(string RequestId, int Sequence, IReadOnlyList<NamedHeader> Headers) : SyncMessage;

    /// <summary>Requests headers, traversing back from <paramref name="Start"/> breadth first, and stopping at <paramref name="Limits"/>.</summary>
    public sealed record HeaderRequest(
        string RequestId, ContentHash DagId, IReadOnlyList<ContentHash> Start, IReadOnlyList<ContentHash> Limits,
        int MaxHeaders, bool AutoPayload) : SyncMessage
    {
        /// <summary>Whether complete entries are requested as <see cref="EntriesMessage"/> messages. Set it only for a peer that supports them.</summary>
        internal bool Packed { get; init; }
    }

    /// <summary>
    /// Starts the response to a header request. <c>Complete</c> is true if the response has all requested headers, and false if it stopped
    /// at the request's maximum count.
    /// </summary>
    public sealed record HeaderResponseMeta(string RequestId, int HeaderCount, bool Complete, int PayloadCount) : SyncMessage;

    /// <summary>Requests the create payload of the object with this id.</summary>
    public sealed record InitRequest(ContentHash ObjectId) : SyncMessage;

    /// <summary>Delivers the payload of an object's first entry. The receiver can verify it, because the hash of that entry is the object's id.</summary>
    public sealed record InitResponse(ContentHash ObjectId, Literal CreatePayload) : SyncMessage;

    /// <summary>Announces the heads of the sender's replica, or of a part of its history.</summary>
    public sealed record NewFrontier(ContentHash DagId, Position Frontier) : SyncMessage;

    /// <summary>One payload of a response. Payloads are numbered from 0.</summary>
    public sealed record PayloadMsg(string RequestId, int Sequence, ContentHash Hash, Literal Payload) : SyncMessage
    {
        /// <summary>Appends this kind of message to the buffer, for a payload that is already JSON text.</summary>
        public static void Write(string requestId, int sequence, ContentHash hash, ReadOnlySpan<byte> payloadJson, JsonBuffer to) =>
            SyncMessageWriter.WritePayloadMsg(requestId, sequence, hash, payloadJson, to);
    }

    /// <summary>Requests the payloads of the given entries.</summary>
    public sealed record PayloadRequest(string RequestId, ContentHash DagId, IReadOnlyList<ContentHash> Hashes) : SyncMessage
    {
        /// <summary>Whether complete entries are requested as <see cref="EntriesMessage"/> messages. Set it only for a peer that supports them.</summary>
        internal bool Packed { get; init; }
    }

    /// <summary>Starts a response with payloads, and announces their number.</summary>
    public sealed record PayloadResponseMeta(string RequestId, int PayloadCount) : SyncMessage;

    /// <summary>Asks a peer that has pushed duplicates to send only frontiers from now on (Plumtree's prune message).</summary>
    internal sealed record Prune : SyncMessage;

    /// <summary>Announces the frontier that the receiver has last sent, by one hash of all its heads.</summary>
    internal sealed record SameFrontier(ContentHash Hash) : SyncMessage
    {
        public static SameFrontier Of(Position frontier)
        {
            byte[] heads = new byte[frontier.Count * ContentHash.SizeBytes];
            for (int i = 0; i < frontier.Count; i++) frontier[i].CopyTo(heads.AsSpan(i * ContentHash.SizeBytes, ContentHash.SizeBytes));
            return new(ContentHash.Of(heads));
        }
    }

    /// <summary>A message of an unknown type, which is ignored.</summary>
    public sealed record Unknown(string Type) : SyncMessage;

    /// <summary>Parses a message from a peer. Never throws, and refuses a message longer than <see cref="WireLimits.MessageBytesMax"/>.</summary>
    /// <remarks>
    /// Unknown fields are skipped without being parsed. Counts above <see cref="int.MaxValue"/> are reduced to that value.
    /// Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.
    /// </remarks>
    public static bool TryDecode(ReadOnlySpan<byte> utf8, [NotNullWhen(true)] out SyncMessage? message, out Reject why) =>
        SyncMessageReader.TryRead(utf8, out message, out why);

    /// <summary>Appends the message's JSON text to the buffer.</summary>
    public void Write(JsonBuffer to) => SyncMessageWriter.Write(this, to);
}

/// <summary>A header with the hash that the sender claims for it. The claimed hash has not been verified.</summary>
internal readonly record struct NamedHeader(ContentHash Hash, Header Header);
