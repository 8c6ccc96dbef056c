namespace Hhs.Protocols;

/// <summary>A response that is being sent to a peer. It refers to entries by their indices in the replica.</summary>
internal abstract class Response(string requestId)
{
    public string RequestId { get; } = requestId;

    /// <summary>The sequence number of the next message, which is the number of messages sent so far.</summary>
    public int Sequence { get; set; }

    /// <summary>The number of entries sent so far.</summary>
    public int Sent { get; set; }

    /// <summary>A response of header batches, followed by the payloads if the request asked for them.</summary>
    public sealed class Headers(string requestId, int[] entries, bool autoPayload) : Response(requestId)
    {
        public int[] Entries { get; } = entries;

        public bool AutoPayload { get; } = autoPayload;
    }

    /// <summary>A response that sends complete entries, oldest first, in the compact binary format.</summary>
    /// <param name="requestId">The id of the request.</param>
    /// <param name="entries">The indices of the entries.</param>
    /// <param name="start">The newest entries that the peer asked for. Once the response is complete, the peer has them and all their predecessors.</param>
    /// <param name="drainedBefore">The total bytes that had been written to the peer's socket when the response started.</param>
    public sealed class Packed(string requestId, int[] entries, IReadOnlyList<ContentHash> start, long drainedBefore) : Response(requestId)
    {
        public int[] Entries { get; } = entries;

        public IReadOnlyList<ContentHash> Start { get; } = start;

        public long DrainedBefore { get; } = drainedBefore;

        public TimeSpan StartedAt { get; init; }
    }

    /// <summary>A response with one message for each payload.</summary>
    public sealed class Payloads(string requestId, int[] entries) : Response(requestId)
    {
        public int[] Entries { get; } = entries;
    }
}
