namespace Hhs.Protocols.Sync;

/// <summary>Limits and intervals for the synchronization of one object.</summary>
public sealed record SyncSettings
{
    /// <summary>The default settings.</summary>
    public static readonly SyncSettings Default = new();

    /// <summary>The minimum interval between announcements of new entries, so that a burst of writes causes only one announcement.</summary>
    /// <remarks>Entries that are pushed directly to a peer do not wait for this interval.</remarks>
    public TimeSpan AnnounceEvery { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>How long to wait for payloads that a peer should send automatically after headers. Afterwards they are requested explicitly.</summary>
    public TimeSpan AutoPayloadGrace { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The first delay before a peer is asked again after a failed request. It doubles up to <see cref="BackOffMax"/>.</summary>
    public TimeSpan BackOffMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum delay before a peer is asked again after a failed request.</summary>
    public TimeSpan BackOffMax { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The number of penalty points at which a peer is blocked, so that it gets no more requests or responses.
    /// A peer that is not blocked loses one point in each <c>KeepAliveEvery</c> interval.
    /// </summary>
    public int ChargeMax { get; init; } = 100;

    /// <summary>
    /// The maximum number of hashes that are remembered for deferred entries and their successors.
    /// An entry is deferred while its validation needs missing entries of another object.
    /// </summary>
    /// <remarks>A remembered entry is not downloaded again until the wait ends. The oldest hashes are forgotten first.</remarks>
    public int DeferredEntriesMax { get; init; } = 16_384;

    /// <summary>
    /// Whether to use Plumtree gossip, which notifies a few Hhs.Actors peers immediately and the others later. If false, all are notified immediately.
    /// </summary>
    public bool GossipTree { get; init; } = true;

    /// <summary>The maximum number of headers in one response. A larger response is marked as incomplete, and the peer requests the rest.</summary>
    public int HeadersPerResponseMax { get; init; } = 65_536;

    /// <summary>The maximum unsent bytes for one peer, counting 256 extra bytes per message. Responses pause at this limit.</summary>
    public int InFlightBytesPerPeerMax { get; init; } = 1 << 20;

    /// <summary>The maximum unsent bytes for all peers of the object. Responses pause at this limit, except for a reserve of 64 KiB per peer.</summary>
    public int InFlightBytesMax { get; init; } = 16 << 20;

    /// <summary>
    /// The interval of periodic retries. The local heads are announced again to peers with different heads, and entries that wait for
    /// another object's data are validated again.
    /// </summary>
    public TimeSpan KeepAliveEvery { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The delay before new entries are announced to the peers that were not notified immediately. Jitter adds up to 50 %.</summary>
    /// <remarks>If a change gets lost on its direct route to a peer, it arrives this much later.</remarks>
    public TimeSpan LazyAfter { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The number of peers that get a delayed announcement in one round.
    /// When many peers are waiting, the number rises to a sixteenth of them. The delay between rounds doubles each time.
    /// </summary>
    public int LazyPeersMax { get; init; } = 3;

    /// <summary>The maximum number of missing entries that are announced to a TypeScript peer at a time. Such a peer stalls at more than 1,000.</summary>
    public int OriginalStageEntries { get; init; } = 512;

    /// <summary>
    /// The maximum number of missing entries announced to an Hhs.Actors peer at a time. Keep it well below <see cref="PendingEntriesMax"/>.
    /// </summary>
    public int NativeStageEntries { get; init; } = 32_768;

    /// <summary>How long to wait for entries from an Hhs.Actors peer before they are requested from another peer that has them.</summary>
    /// <remarks>A peer that delivers almost nothing three times in a row is disconnected.</remarks>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of peers that sync one object at the same time. Logged-in devices do not count.</summary>
    /// <remarks>
    /// A further peer waits until a peer leaves or is idle. A peer that has delivered nothing can be replaced after 5 seconds,
    /// and any other peer after it has been idle for <see cref="KeepAliveEvery"/>.
    /// </remarks>
    public int PeersMax { get; init; } = 64;

    /// <summary>
    /// The maximum number of headers of incoming entries in memory. At the limit, the download from the peer that sent the most headers is restarted.
    /// </summary>
    /// <remarks>A header with many predecessors counts as several headers.</remarks>
    public int PendingEntriesMax { get; init; } = 200_000;

    /// <summary>The maximum bytes of incoming payloads in memory. Further payloads are dropped, and requested again once half of the space is free.</summary>
    /// <remarks>An entry that exceeds the limit by itself is accepted when no other entry is being validated.</remarks>
    public int PendingPayloadBytesMax { get; init; } = 32 << 20;

    /// <summary>
    /// The maximum number of headers of incoming entries from one peer. Above the limit, the headers are dropped and the peer is penalized.
    /// </summary>
    public int PendingEntriesPerPeerMax { get; init; } = 131_072;

    /// <summary>The number of Hhs.Actors peers up to which all peers are notified of new entries immediately.</summary>
    public int FloodPeersMax { get; init; } = 5;

    /// <summary>
    /// How long a peer has to request entries after they were announced to it without delay.
    /// If it requests none, it evidently has another source, and its later announcements are delayed.
    /// </summary>
    public TimeSpan PruneAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The minimum interval at which unchanged local heads are resent in reply to a peer's announcement.</summary>
    public TimeSpan PushBackEvery { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The minimum interval at which the local heads are resent to a TypeScript peer that keeps announcing old heads. Such a peer has missed an announcement.
    /// </summary>
    public TimeSpan RetellEvery { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of refused entries that are remembered, so that they are not downloaded again. The oldest are forgotten first.</summary>
    public int RefusedEntriesMax { get; init; } = 4_096;

    /// <summary>A request fails if no response message arrives for this long.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a request may go without a response message if another peer could be asked instead. It is shorter than <c>RequestTimeout</c>.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of queued requests from one peer. A further request is dropped, and the peer is penalized.</summary>
    public int RequestsQueuedMax { get; init; } = 32;

    /// <summary>
    /// The maximum bytes of deferred entries for one object.
    /// An entry is deferred while its validation needs missing data of another object, such as its permissions.
    /// </summary>
    /// <remarks>At the limit, the entries of the peer that uses the most space are evicted, and only their hashes are remembered.</remarks>
    public int WaitingBytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// The maximum bytes of buffered entries that cannot be validated until another object has more data. The limit is shared by all objects of a node.
    /// </summary>
    /// <remarks>
    /// The same number is also a separate node-wide limit for payloads that wait for their predecessors.
    /// Normally, one object may use a quarter of <see cref="PendingPayloadBytesMax"/> for those payloads.
    /// Above the node-wide limit, it may use only 1/128.
    /// </remarks>
    public int WaitingBytesOfAllMax { get; init; } = 64 << 20;
}
