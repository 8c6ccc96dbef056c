using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>
/// A peer's track record for one object, such as its penalty points and back-off.
/// It is preserved while the peer is moved from the limited set of active peers to the waiting list.
/// </summary>
internal readonly record struct PeerReputation(
    TimeSpan LastRequestAt, bool HasDelivered = false, int PenaltyPoints = 0, int Failures = 0,
    TimeSpan NotBefore = default, WastedWorkBudget? WastedWork = null,
    bool NeedsExclusiveRequest = false);

/// <summary>The sync state of one peer for one object.</summary>
internal sealed class SyncPeer(PeerId id, PeerKind kind, bool takesEntries, SyncSettings settings)
{
    public PeerId Id { get; } = id;

    public PeerKind Kind { get; } = kind;

    public PeerRole Role { get; init; }

    public bool IsDevice => Role == PeerRole.Device;

    public bool IsRelay { get; init; }

    /// <inheritdoc cref="SyncInput.PeerJoined.IsAllowed"/>
    public bool IsAllowed { get; init; }

    public TimeSpan JoinedAt { get; init; }

    /// <summary>
    /// The peer's track record, such as its penalty points and back-off. It is preserved when the peer is moved from the active peers to the waiting list.
    /// </summary>
    public PeerReputation Reputation
    {
        get => new(LastRequestAt, HasDelivered, PenaltyPoints, Failures, NotBefore, WastedWork, NeedsExclusiveRequest);
        init => (LastRequestAt, HasDelivered, PenaltyPoints, Failures, NotBefore, WastedWork, NeedsExclusiveRequest) =
            (value.LastRequestAt, value.HasDelivered, value.PenaltyPoints, value.Failures, value.NotBefore, value.WastedWork
                ?? new(), value.NeedsExclusiveRequest);
    }

    /// <summary>Whether the peer has delivered an entry that passed validation, and no request to the peer has failed since.</summary>
    public bool HasDelivered { get; set; }

    /// <summary>
    /// Whether the peer supports the compact binary format for entries.
    /// If so, new entries are pushed to it, and it is asked for complete entries instead of headers.
    /// </summary>
    public bool TakesEntries => takesEntries;

    /// <summary>Whether the peer has only a partial copy. Such a peer is notified of changes, but is never asked for entries.</summary>
    public bool HasPartialCopy { get; set; }

    /// <summary>The peer's pending requests for snapshot data.</summary>
    public PendingPartRequests PartRequests { get; } = new();

    /// <summary>The heads of the entries that were sent to the peer. Their missing predecessors were sent too. The peer may not have kept them.</summary>
    public Position SentHeads { get; set; } = Position.Empty;

    /// <summary>
    /// With a login, the length of the prefix of the local log that the peer has, was sent, or can request from the announced heads.
    /// It is 0 while the peer is announced only a part of the history.
    /// </summary>
    public int SentCount { get; set; }

    /// <summary>Whether the device is in the queue of <see cref="DeviceTurns"/>.</summary>
    public bool IsWaitingForTurn { get; set; }

    /// <summary>Whether the device's entries have filled its share of the memory. It is asked for more when they are validated.</summary>
    public bool IsOverShare { get; set; }

    /// <summary>The size of the device's pending entries at which <see cref="IsOverShare"/> ends, although some of them still await validation.</summary>
    public int ResumeAtBytes { get; set; }

    /// <summary>Whether a push of new entries is postponed until the earlier messages to the peer have been written to its socket.</summary>
    public bool IsPushDue { get; set; }

    /// <summary>Whether the peer was sent a prune message, which asks it to stop pushing entries.</summary>
    public bool IsPruned { get; set; }

    /// <summary>
    /// Whether the next request to this peer must not run alongside requests to other peers.
    /// It is set when the peer has too many new entries for a concurrent request.
    /// </summary>
    public bool NeedsExclusiveRequest { get; set; }

    public int PenaltyPoints { get; set; }

    /// <summary>
    /// Whether the peer's entries for this object follow an incompatible version of the TypeScript implementation.
    /// If so, the peer gets neither requests nor responses.
    /// </summary>
    public bool IsIncompatible { get; set; }

    /// <summary>The peer's authenticated key, or null if none was given.</summary>
    public KeyId? KeyId { get; init; }

    /// <summary>The messages to the peer that have not been written to its socket yet.</summary>
    public UnsentMessages Unsent { get; set; }

    /// <summary>The size in bytes of <see cref="Unsent"/>, including an overhead for each message.</summary>
    public int InFlight => Unsent.Size;

    /// <summary>The total size in bytes of the messages written to the peer's socket since it became one of the object's active peers.</summary>
    public long DrainedBytes { get; set; }

    /// <summary>
    /// The peer's latest frontier. It is null before the first announcement, and after the peer failed to deliver announced entries or was blocked.
    /// </summary>
    public Position? Announced
    {
        get;
        set => (field, IsAnnouncedStored) = (value, false);
    }

    /// <summary>The local heads that the peer has named before <see cref="Announced"/>, if its frontier takes several messages.</summary>
    public Position EarlierParts { get; set; } = Position.Empty;

    /// <summary>Returns whether the peer's frontier, or an earlier part of it, contains the local head.</summary>
    public bool HasAnnounced(ContentHash head) => Announced is { } announced && (announced.Contains(head) || EarlierParts.Contains(head));

    /// <summary>The number of further parts of the local frontier that the peer was sent while the log had its current length.</summary>
    public (int Count, int LogLength) PartsSent { get; set; }

    /// <summary>The time at which the peer gets the next part of the local frontier, or null if no part is scheduled.</summary>
    public TimeSpan? NextPartAt { get; set; }

    /// <summary>True if the replica is known to contain all of <see cref="Announced"/>, so that the heads need no further checks.</summary>
    public bool IsAnnouncedStored { get; set; }

    /// <summary>The time of the peer's last announcement. The first announcement is not recorded, so this is null until the second.</summary>
    public TimeSpan? LastAnnouncedAt { get; set; }

    /// <summary>
    /// The heads in the peer's latest frontier that this node also has. If this node has none of them, the previous value stays.
    /// The peer has all predecessors of these heads.
    /// </summary>
    public Position KnownHeads { get; set; } = Position.Empty;

    /// <summary>Tracks which local entries the peer has, and which stage of a long history is announced to it.</summary>
    public StagedAnnouncer Stage => field ??= new(Kind == PeerKind.Original
        ? settings.OriginalStageEntries
        : settings.NativeStageEntries) { IsEarly = takesEntries, IsDevice = IsDevice };

    /// <summary>The last frontier sent to the peer.</summary>
    public Position? LastSent { get; set; }

    public TimeSpan LastSentAt { get; set; }

    /// <summary>Whether <see cref="LastSent"/> was sent only as a hash, and the peer has not yet shown that it understood it.</summary>
    public bool IsHashUnanswered { get; set; }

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

    /// <summary>Whether this node must still confirm that the peer's entries have arrived. It does so by announcing its frontier to the peer.</summary>
    public bool NeedsReceipt { get; set; }

    /// <summary>
    /// The time since which this node has been waiting for the peer to request entries after an immediate announcement. Null if it is not waiting.
    /// </summary>
    public TimeSpan? PushedAt { get; set; }

    /// <summary>The most recent heads that were announced in either direction.</summary>
    public BoundedSet<ContentHash> ExchangedHeads { get; } = new(32);

    /// <summary>The latest entries that the peer has pushed. In a burst, its announced heads run ahead of the stored entries, and do not name them.</summary>
    public BoundedSet<ContentHash> PushedEntries => field ??= new(Pusher.EntriesMax);

    /// <summary>The time of the peer's last push. It is null if the peer has since announced entries without sending them.</summary>
    public TimeSpan? LastPushAt { get; set; }

    /// <summary>Returns whether the position contains a head that neither side has recently sent to the other.</summary>
    public bool Lacks(Position target)
    {
        foreach (var tip in target.Hashes)
        {
            if (Announced?.Contains(tip) == true || LastSent?.Contains(tip) == true) continue;
            if (!ExchangedHeads.Contains(tip) && !PushedEntries.Contains(tip)) return true;
        }
        return false;
    }

    /// <summary>
    /// Entries that the peer recently requested, but that this node did not have.
    /// When one arrives, the frontier is announced again, because TypeScript peers repeat a request only after an announcement.
    /// </summary>
    public BoundedSet<ContentHash> Missed { get; } = new(64);

    /// <summary>Whether the frontier must be resent even if it is unchanged, because an entry in <see cref="Missed"/> has arrived.</summary>
    public bool NeedsResend { get; set; }

    /// <summary>Whether an announcement was postponed because too much data to the peer is unsent.</summary>
    public bool IsFrontierPending { get; set; }

    /// <summary>
    /// The earliest time for the next request to the peer.
    /// Two things can delay a request: the back-off after a failure, and the throttling of a peer that caused too much useless work.
    /// </summary>
    public TimeSpan NotBefore
    {
        get => WastedWork.AvailableAt > field ? WastedWork.AvailableAt : field;
        set;
    }

    /// <summary>The budget for the useless work that the peer causes on this node.</summary>
    public WastedWorkBudget WastedWork { get; private init; } = new();

    /// <summary>The number of entries from the peer that failed validation since the periodic keep-alive timer last fired.</summary>
    public int RefusedCount { get; set; }

    /// <summary>
    /// The last announcement that arrived while the peer was throttled for causing too much useless work. It is processed when the throttling ends.
    /// </summary>
    public byte[]? PostponedAnnouncement { get; set; }

    /// <summary>The last time that the peer delivered a valid new entry, or the time at which it became an active peer if that is later.</summary>
    public TimeSpan UsefulAt { get; set; }

    /// <summary>The time of the last request to the peer, or the time of joining if there was none.</summary>
    public TimeSpan LastRequestAt { get; set; }

    /// <summary>The peer's measured throughput.</summary>
    public PeerSpeed Speed { get; } = new();

    /// <summary>The number of failed requests since the peer last delivered a valid new entry. Each failure doubles the back-off.</summary>
    public int Failures { get; set; }

    /// <summary>The ids of recent requests to the peer that have ended. Late responses to them are not penalized.</summary>
    public BoundedSet<string> EndedRequests { get; } = new(64);

    /// <summary>Unknown request ids that the peer used in responses soon after it joined. Such responses are not penalized.</summary>
    /// <remarks>The object may have sent those requests before it was restarted, on this node or on another node of the cluster.</remarks>
    public HashSet<string> InheritedRequests { get; } = new(StringComparer.Ordinal);

    /// <summary>The peer's requests that are waiting to be answered.</summary>
    public Queue<SyncMessage> Requests { get; } = new();

    /// <summary>The response that is being sent to the peer, or null.</summary>
    public Response? CurrentResponse { get; set; }
}
