namespace Hhs.Protocols;

/// <summary>An event for a sync state machine to process.</summary>
/// <param name="Now">The time since any fixed start. It must never decrease from one input to the next.</param>
internal closed record SyncInput(TimeSpan Now)
{
    /// <summary>The local replica now contains these entries, from local writes, from peers or from any other source.</summary>
    public sealed record EntriesAdmitted(IReadOnlyList<ContentHash> Entries, TimeSpan Now) : SyncInput(Now);

    /// <summary>
    /// Reports that an entry cannot be validated until another object, such as its permissions, has more entries.
    /// The state machine caches the entry, and submits it again on <see cref="RetryDeferred"/>.
    /// </summary>
    public sealed record EntryDeferred(ContentHash Entry, TimeSpan Now) : SyncInput(Now);

    /// <summary>
    /// Reports that a downloaded entry failed validation, because it breaks a rule of the object's type.
    /// The state machine drops the entry and its successors, and reports the sender.
    /// </summary>
    public sealed record EntryRefused(ContentHash Entry, Reject Why, TimeSpan Now) : SyncInput(Now);

    /// <summary>
    /// Reports that an app's server has not taken a valid entry. The state machine drops the entry and its successors, without a penalty.
    /// <c>IsRefused</c> is true if the app has refused the entry, and false if it could not decide. See <see cref="DeclinedEntries"/>.
    /// </summary>
    internal sealed record EntryDeclined(ContentHash Entry, bool IsRefused, TimeSpan Now) : SyncInput(Now);

    /// <summary>
    /// Reports that a private object has not taken an entry. The state machine drops it without a penalty, and still offers its successors.
    /// <c>IsWanted</c> is true if the object will take the entry after its skipped history. See <see cref="SkippedEntries"/>.
    /// </summary>
    internal sealed record EntrySkipped(ContentHash Entry, bool IsWanted, TimeSpan Now) : SyncInput(Now);

    /// <summary>Ends the delay after which skipped entries are fetched again.</summary>
    internal sealed record FetchSkipped(TimeSpan Now) : SyncInput(Now);

    /// <summary>Ends the delay after which a peer's declined entries are fetched again.</summary>
    internal sealed record FetchDeclined(KeyId Peer, TimeSpan Now) : SyncInput(Now);

    /// <summary>Asks a peer for the headers of entries and of their newest ancestors. The result is <see cref="SyncEffect.HeadersFetched"/>.</summary>
    internal sealed record FetchHeaders(KeyId Peer, IReadOnlyList<ContentHash> Start, TimeSpan Now) : SyncInput(Now);

    /// <summary>A decrypted message about this object has arrived from a peer. The state machine keeps no reference to the bytes.</summary>
    public sealed record MessageArrived(PeerId Peer, ReadOnlyMemory<byte> Message, TimeSpan Now) : SyncInput(Now);

    /// <summary>The session has written this many bytes of <see cref="SyncEffect.Send"/> messages to the peer's socket, so more can be sent.</summary>
    public sealed record Drained(PeerId Peer, int Bytes, TimeSpan Now) : SyncInput(Now);

    /// <summary>A connected peer has started to sync this object.</summary>
    public sealed record PeerJoined(PeerId Peer, PeerKind Kind, TimeSpan Now) : SyncInput(Now)
    {
        /// <summary>Whether the peer can read entries in the compact binary format (<c>EntriesMessage</c>).</summary>
        internal bool TakesEntries { get; init; }

        /// <summary>Whether the peer can read the messages of partial sync.</summary>
        internal bool TakesParts { get; init; }

        /// <summary>Whether the peer's hello has the rank of a relay.</summary>
        internal bool IsRelay { get; init; }

        /// <summary>Whether the operator has allowed the peer explicitly. See <see cref="ISyncReplica.NeedsAllowList"/>.</summary>
        internal bool IsAllowed { get; init; }

        /// <summary>Whether the connection has a login, and which side the peer is.</summary>
        internal PeerRole Role { get; init; }

        /// <summary>The heads that a logged-in device has named in its join, or null. They spare it the stages of a history that it has.</summary>
        internal Position? Heads { get; init; }

        /// <summary>The heads that a logged-in device and the object both had, and had told each other, before the object was loaded; or null.</summary>
        internal Position? AgreedHeads { get; init; }

        /// <summary>The peer's authenticated key, or null if the caller does not need peers to be identified.</summary>
        internal KeyId? KeyId { get; init; }

        /// <summary>Whether the peer had only a partial copy when it was moved from the active peers to the waiting list. False for a new peer.</summary>
        internal bool IsPart { get; init; }

        /// <summary>Whether the peer had subscribed to signed snapshots before it was moved from the active peers to the waiting list.</summary>
        internal bool IsFollowing { get; init; }

        /// <summary>
        /// The penalty points and back-off that the peer had when it was moved from the active peers to the waiting list. Null for a new peer.
        /// </summary>
        internal PeerReputation? Reputation { get; init; }
    }

    /// <summary>A caller is waiting for peers to confirm the local writes to a partial copy.</summary>
    internal sealed record Awaited(TimeSpan Now) : SyncInput(Now);

    /// <summary>The object has a message for a peer with a partial copy: a response to <see cref="SyncEffect.PartRequested"/>, or a signed snapshot.</summary>
    internal sealed record PartResponse(PeerId Peer, PartMessage Message, TimeSpan Now) : SyncInput(Now)
    {
        /// <summary>The time that the object needed to compute the response.</summary>
        public TimeSpan Duration { get; init; }
    }

    /// <summary>The peer has stopped syncing this object, and all messages in flight on its connection are lost.</summary>
    public sealed record PeerLeft(PeerId Peer, TimeSpan Now) : SyncInput(Now);

    /// <summary>
    /// Reports that another object has received new entries. Entries that could not be validated without that object's data are then tried again.
    /// </summary>
    public sealed record RetryDeferred(TimeSpan Now) : SyncInput(Now);

    /// <summary>A timer that was set by <see cref="SyncEffect.ArmTimer"/> has fired. A late or repeated input is harmless.</summary>
    public sealed record TimerFired(SyncTimer Timer, TimeSpan Now) : SyncInput(Now);
}
