using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>A peer's reputation and back-off since it joined the topic. It is preserved when the peer loses its slot among the active peers.</summary>
internal readonly record struct PeerReputation(
    TimeSpan LastRequestAt, bool HasDelivered = false, int PenaltyPoints = 0, int Failures = 0,
    TimeSpan NotBefore = default, WastedWorkBudget? WastedWork = null,
    bool NeedsExclusiveRequest = false);

/// <summary>The sync state of one peer for one object.</summary>
internal sealed class SyncPeer(PeerId id, PeerKind kind, bool takesEntries, SyncSettings settings)
{
    public PeerId Id { get; } = id;

    public PeerKind Kind { get; } = kind;

    public TimeSpan JoinedAt { get; init; }

    /// <summary>The part of the state that is preserved when the peer loses its slot.</summary>
    public PeerReputation Reputation
    {
        get => new(LastRequestAt, HasDelivered, PenaltyPoints, Failures, NotBefore, WastedWork, NeedsExclusiveRequest);
        init => (LastRequestAt, HasDelivered, PenaltyPoints, Failures, NotBefore, WastedWork, NeedsExclusiveRequest) =
            (value.LastRequestAt, value.HasDelivered, value.PenaltyPoints, value.Failures, value.NotBefore, value.WastedWork
                ?? new(), value.NeedsExclusiveRequest);
    }

    /// <summary>Whether the peer has delivered an entry that was admitted, and has not failed since.</summary>
    public bool HasDelivered { get; set; }

    /// <summary>
    /// Whether the peer can read packed entries. If so, new entries are pushed to it, and it is asked for complete entries instead of headers.
    /// </summary>
    public bool TakesEntries => takesEntries;

    /// <summary>Whether the peer accepts entries with very many predecessors, as the TypeScript version does.</summary>
    public bool TakesWide { get; init; }

    /// <summary>
    /// Whether the peer accepts payloads hashed in the JSON spelling of RFC 8785. This is assumed for TypeScript peers, because they do not say.
    /// </summary>
    public bool TakesRfc8785 { get; init; }

    /// <summary>Whether the peer has only a partial copy. Such a peer is notified of changes, but is never asked for entries.</summary>
    public bool HasPartialCopy { get; set; }

    /// <summary>The peer's pending requests for snapshot data.</summary>
    public PendingPartRequests PartRequests { get; } = new();

    /// <summary>The heads whose history was sent to the peer. The peer may still have dropped those entries.</summary>
    public Position SentHeads { get; set; } = Position.Empty;

    /// <summary>Whether new entries are waiting to be pushed until the earlier messages to the peer have been written.</summary>
    public bool IsPushDue { get; set; }

    /// <summary>Whether the peer was sent a prune message, which asks it to stop pushing entries.</summary>
    public bool IsPruned { get; set; }

    /// <summary>Whether the peer has too many new entries for a concurrent request, so that its next request must run alone.</summary>
    public bool NeedsExclusiveRequest { get; set; }

    public int PenaltyPoints { get; set; }

    /// <summary>Whether the peer follows an incompatible TypeScript version for this object. If so, it gets neither requests nor responses.</summary>
    public bool IsIncompatible { get; set; }

    /// <summary>The peer's authenticated key, or null if none was given.</summary>
    public KeyId? KeyId { get; init; }

    /// <summary>The messages to the peer that have not been written to its socket yet.</summary>
    public UnsentMessages Unsent { get; set; }

    /// <summary>The size in bytes of <see cref="Unsent"/>, including an overhead for each message.</summary>
    public int InFlight => Unsent.Size;

    /// <summary>The total size in bytes of the messages written to the peer's socket since it got its slot.</summary>
    public long DrainedBytes { get; set; }

    /// <summary>
    /// The peer's latest frontier. It is null before the first announcement, and after the peer failed to deliver announced entries or was blocked.
    /// </summary>
    public Position? Announced
    {
        get;
        set => (field, IsAnnouncedStored) = (value, false);
    }

    /// <summary>True if the replica is known to contain all of <see cref="Announced"/>, so that the heads need no further checks.</summary>
    public bool IsAnnouncedStored { get; set; }

    /// <summary>The time of the peer's last announcement, or null if it has sent none after its first.</summary>
    public TimeSpan? LastAnnouncedAt { get; set; }

    /// <summary>The locally known heads of the peer's latest frontier that had any. The peer has their whole history.</summary>
    public Position KnownHeads { get; set; } = Position.Empty;

    /// <summary>Tracks which local entries the peer has, and which stage of a long history is announced to it.</summary>
    public StagedAnnouncer Stage { get; } = new(kind == PeerKind.Original
        ? settings.OriginalStageEntries
        : settings.NativeStageEntries) { IsEarly = takesEntries };

    /// <summary>The last frontier sent to the peer.</summary>
    public Position? LastSent { get; set; }

    public TimeSpan LastSentAt { get; set; }

    /// <summary>The number of times that the same frontier was resent while the peer's own frontier did not change.</summary>
    public int Repeats { get; set; }

    /// <summary>The number of local entries when <see cref="LastSent"/> was sent.</summary>
    public int LastSentCount { get; set; }

    /// <summary>True if the last frontier was sent before the peer had announced its own. The peer may have missed it, so it must be sent again.</summary>
    public bool MayHaveMissedFrontier { get; set; }

    /// <summary>The last time that the peer had new entries for this node, or null if it never had any.</summary>
    public TimeSpan? LastDeliveredAt { get; set; }

    /// <summary>Whether the peer is notified of new entries immediately instead of after a delay. See <see cref="Plumtree"/>.</summary>
    public bool IsEager { get; set; } = true;

    /// <summary>Whether the peer still needs a frontier from this node that confirms the receipt of its entries.</summary>
    public bool NeedsReceipt { get; set; }

    /// <summary>The time of the first eager announcement that the peer has not followed with a request, or null if there is none.</summary>
    public TimeSpan? PushedAt { get; set; }

    /// <summary>The most recent heads that were announced in either direction.</summary>
    public BoundedSet<ContentHash> ExchangedHeads { get; } = new(32);

    /// <summary>Returns whether the position contains a head that neither side has recently announced to the other.</summary>
    public bool Lacks(Position target)
    {
        foreach (var tip in target.Hashes)
        {
            if (Announced?.Contains(tip) != true && LastSent?.Contains(tip) != true && !ExchangedHeads.Contains(tip)) return true;
        }
        return false;
    }

    /// <summary>The last entries that the peer requested and this node lacked. Newer TypeScript versions retry only after the next announcement.</summary>
    public BoundedSet<ContentHash> Missed { get; } = new(64);

    /// <summary>Whether the frontier must be resent even if it is unchanged, because an entry in <see cref="Missed"/> has arrived.</summary>
    public bool NeedsResend { get; set; }

    /// <summary>Whether an announcement was postponed because too much data to the peer is unsent.</summary>
    public bool IsFrontierPending { get; set; }

    /// <summary>The last time that the peer was sent headers or payloads that it had requested.</summary>
    public TimeSpan ServedAt { get; set; }

    /// <summary>The state of the recovery, if the peer runs the TypeScript version and has stalled.</summary>
    public RecoveryState Recovery { get; } = new();

    /// <summary>The earliest time for the next request to the peer. It covers both the back-off and an exhausted wasted-work budget.</summary>
    public TimeSpan NotBefore
    {
        get => WastedWork.AvailableAt > field ? WastedWork.AvailableAt : field;
        set;
    }

    /// <summary>Whether the peer is in back-off because all the entries that it delivered must wait for another object.</summary>
    public bool HasOnlyDeferred { get; set; }

    /// <summary>The budget for the useless work that the peer causes on this node.</summary>
    public WastedWorkBudget WastedWork { get; private init; } = new();

    /// <summary>The number of the peer's entries that were refused since the last keep-alive.</summary>
    public int RefusedCount { get; set; }

    /// <summary>The last announcement that arrived while the peer's wasted-work budget was exhausted. It is processed later.</summary>
    public byte[]? PostponedAnnouncement { get; set; }

    /// <summary>The last time that the peer delivered an entry that was admitted, or got its slot.</summary>
    public TimeSpan UsefulAt { get; set; }

    /// <summary>The time of the last request to the peer, or the time of joining if there was none.</summary>
    public TimeSpan LastRequestAt { get; set; }

    /// <summary>The earliest time for the next header request to a TypeScript peer.</summary>
    public TimeSpan NoWalkBefore { get; set; }

    /// <summary>The peer's measured throughput.</summary>
    public PeerSpeed Speed { get; } = new();

    /// <summary>The number of failures since the peer last delivered an admitted entry. It is the exponent of the back-off.</summary>
    public int Failures { get; set; }

    /// <summary>The ids of recent requests to the peer that have ended. Late responses to them are not penalized.</summary>
    public BoundedSet<string> EndedRequests { get; } = new(64);

    /// <summary>The ids of unknown requests that the peer answered soon after joining. These responses are not penalized.</summary>
    /// <remarks>An earlier activation of the object, on this or another node, may have sent the requests.</remarks>
    public HashSet<string> InheritedRequests { get; } = new(StringComparer.Ordinal);

    /// <summary>The peer's requests that are waiting to be answered.</summary>
    public Queue<SyncMessage> Requests { get; } = new();

    /// <summary>The response that is being sent to the peer, or null.</summary>
    public Response? CurrentResponse { get; set; }

    /// <summary>The last payloads that were sent automatically after headers. They may be resent, because a TypeScript peer can lose them all.</summary>
    public Response.Payloads? LastAutomaticPayloads { get; set; }

    /// <summary>The time until which responses to the peer are paused.</summary>
    public TimeSpan PausedUntil { get; set; }
}
