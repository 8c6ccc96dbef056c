namespace Hhs.Protocols;

/// <summary>An action that a sync state machine asks its caller to carry out. The caller must keep the order of the effects.</summary>
internal closed record SyncEffect
{
    /// <summary>Sets a timer, replacing an equal timer that is running. When it fires, the caller passes in <see cref="SyncInput.TimerFired"/>.</summary>
    public sealed record ArmTimer(SyncTimer Timer, TimeSpan After) : SyncEffect;

    /// <summary>Replaces the content of a partial copy with data from a newer snapshot. Only <see cref="PartSync"/> emits this effect.</summary>
    /// <remarks>
    /// Once the replica shows the new data, the caller passes in <see cref="SyncInput.EntriesAdmitted"/> with no entries.
    /// If the replica has local writes that the snapshot is not known to contain, it stays unchanged, and the caller passes in
    /// <see cref="SyncInput.EntryDeferred"/> with the snapshot's root.
    /// If the snapshot is unusable, the caller passes in <see cref="SyncInput.EntryRefused"/>.
    /// </remarks>
    /// <param name="Claim">The signed snapshot.</param>
    /// <param name="Ranges">The content of each requested range in that snapshot.</param>
    /// <param name="Own">The locally written entries that the snapshot contains.</param>
    internal sealed record BaseMoved(SignedSnapshot Claim, IReadOnlyList<SnapshotRange> Ranges, IReadOnlyList<ContentHash> Own) : SyncEffect;

    /// <summary>Cancels a timer.</summary>
    public sealed record CancelTimer(SyncTimer Timer) : SyncEffect;

    /// <summary>Delivers an object's create entry. Only <see cref="InitFetch"/> emits this effect.</summary>
    public sealed record Found(Entry Create) : SyncEffect;

    /// <summary>Reports that the download of a create entry has failed. Only <see cref="InitFetch"/> emits this effect.</summary>
    public sealed record GaveUp(Reject Why) : SyncEffect;

    /// <summary>Reports a problem to the operator that no particular peer has caused.</summary>
    public sealed record Issue(Reject What) : SyncEffect;

    /// <summary>Reports that a peer broke the protocol or sent invalid data. The session adds up the penalty points, and closes at its limit.</summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="Why">The violation.</param>
    /// <param name="Charge">The penalty points, from 1 (minor) to 100 (close immediately). With 0, the problem is only reported.</param>
    public sealed record Misbehaved(PeerId Peer, Reject Why, int Charge) : SyncEffect;

    /// <summary>
    /// Passes downloaded entries to the object, which validates and stores them.
    /// Each entry's predecessors are already in the replica, or were passed earlier.
    /// </summary>
    /// <remarks>
    /// The object responds to each entry with <see cref="SyncInput.EntriesAdmitted"/>, <see cref="SyncInput.EntryRefused"/> or
    /// <see cref="SyncInput.EntryDeferred"/>. If the object did not accept one of an entry's predecessors, it ignores or defers the entry.
    /// </remarks>
    public sealed record Offer(PeerId From, IReadOnlyList<Entry> Entries) : SyncEffect
    {
        /// <summary>The peer's authenticated key. Null if the peer has left, or has no key.</summary>
        internal KeyId? Sender { get; init; }
    }

    /// <summary>The result of <see cref="SyncInput.FetchHeaders"/>.</summary>
    /// <param name="Peer">The peer's key.</param>
    /// <param name="Headers">The headers, newest first. Empty if the peer has none of the entries, and null if the request has failed.</param>
    internal sealed record HeadersFetched(KeyId Peer, IReadOnlyList<Header>? Headers) : SyncEffect;

    /// <summary>Forwards a request from a peer that has, or wants, a partial copy of the object.</summary>
    /// <remarks>The caller passes the request to a <see cref="PartServer"/>, and returns the responses as <see cref="SyncInput.PartResponse"/>.</remarks>
    internal sealed record PartRequested(PeerId From, PartMessage Message) : SyncEffect;

    /// <summary>
    /// Sends a message to the peer on the object's topic. Once it is written, the caller reports its length with <see cref="SyncInput.Drained"/>.
    /// </summary>
    public sealed record Send(PeerId Peer, ReadOnlyMemory<byte> Message) : SyncEffect;
}
