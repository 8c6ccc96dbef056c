namespace Hhs.Protocols;

/// <summary>A request that this node has sent to a peer, and whose response is not complete yet.</summary>
internal abstract class Fetch(SyncPeer peer, string requestId, TimeSpan now)
{
    private readonly Position? _headsWhenSent = peer.Announced;

    public SyncPeer Peer { get; } = peer;

    /// <summary>Whether the peer has announced other heads since the request was sent.</summary>
    public bool HaveHeadsChanged => Peer.Announced is { } heads && !heads.Equals(_headsWhenSent);

    public string RequestId { get; } = requestId;

    /// <summary>The number of items that the response's first message says will follow. Negative until that message arrives.</summary>
    public int AnnouncedCount { get; set; } = -1;

    public int ReceivedCount { get; set; }

    public int NextSequence { get; set; }

    /// <summary>The time at which the request was sent.</summary>
    public TimeSpan SentAt { get; } = now;

    /// <summary>The time of the last response message. Until the first message arrives, the time at which the request was sent.</summary>
    public TimeSpan LastMessageAt { get; set; } = now;

    /// <summary>A request for headers, also called a walk, because the peer walks back through its history from the start hashes.</summary>
    public sealed class Headers(SyncPeer peer, string requestId, TimeSpan now, ContentHash[] start, int maxHeaders) : Fetch(peer, requestId, now)
    {
        public ContentHash[] Start { get; } = start;

        public int MaxHeaders { get; } = maxHeaders;

        /// <summary>
        /// Whether this request downloads a long stretch of history. No other header request starts while it runs.
        /// Small requests are sent first, to find out whether a long one is needed.
        /// </summary>
        public bool IsLong { get; set; }

        /// <summary>Whether the response contains complete entries, oldest first, instead of headers.</summary>
        public bool IsPacked { get; init; }

        /// <summary>Whether the response has contained an entry that can be validated now, and need not wait for another object.</summary>
        public bool IsUseful { get; set; }

        public bool HasDeferredEntries { get; set; }

        /// <summary>The size in bytes of the complete entries received so far. Zero for a response that contains only headers.</summary>
        public int Bytes { get; set; }

        /// <summary>
        /// Whether no other header request was running when this one was sent. Only such a request may ask for the maximum number of entries.
        /// </summary>
        public bool IsAlone { get; init; }

        public bool Complete { get; set; }

        public int PayloadsAnnounced { get; set; }

        /// <summary>
        /// The hashes that the response may contain: the start hashes and the predecessors of received headers.
        /// The value is true once the hash's header has arrived.
        /// </summary>
        public Dictionary<ContentHash, bool> Reachable { get; } = start.ToDictionary(hash => hash, _ => false);

        /// <summary>The pending entries whose headers first arrived in this response.</summary>
        public List<PendingEntry> Added { get; } = [];
    }

    /// <summary>A request for payloads, or the payloads that a peer sends automatically after the headers of a header request.</summary>
    public sealed class Payloads(SyncPeer peer, string requestId, TimeSpan now, bool isAutomatic) : Fetch(peer, requestId, now)
    {
        public bool IsAutomatic { get; } = isAutomatic;

        /// <summary>
        /// The entries whose payloads have not arrived, oldest last.
        /// The code relies on this order, which the set keeps because items are never added after its creation.
        /// </summary>
        public HashSet<ContentHash> Expected { get; init; } = [];
    }
}
