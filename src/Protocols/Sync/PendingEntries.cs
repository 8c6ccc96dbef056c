using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Buffer of incoming entries whose headers have arrived. Each waits for its payload, its predecessors and validation by the object.</summary>
/// <remarks>
/// At the size limit, <see cref="HeaderFetcher"/> stops requesting and <see cref="Fetcher"/> drops entries.
/// Entries that cannot be validated until another object has more entries move to <see cref="Deferred"/>, and do not count towards that
/// limit. A predecessor whose header has not arrived is represented by a placeholder.
/// <see cref="PendingOffers"/> queues the entries that are ready for validation, and <see cref="PendingHolders"/> tracks which peers have
/// each entry. Adding an entry never scans the buffer.
/// </remarks>
internal sealed class PendingEntries(ISyncReplica replica, SyncSettings settings, WaitingEntriesBudget nodeBudget)
{
    private readonly Dictionary<ContentHash, PendingEntry> _entries = [];
    private readonly HashSet<ContentHash> _missingHeaders = [];
    private readonly BoundedSet<ContentHash> _refused = new(settings.RefusedEntriesMax);
    private readonly Dictionary<PeerId, PeerShare> _shares = [];
    private readonly List<PeerShare> _orphans = [];   // The shares of the peers that have left or failed, oldest first.
    private readonly PendingOffers _offers = new(nodeBudget);
    private PendingHolders? _holders;

    /// <summary>Returns whether a peer may be asked for entries. Only such peers are recorded as holders.</summary>
    public Func<PeerId, bool> IsSource { get; init; } = _ => true;

    /// <summary>The number of buffered headers.</summary>
    public int Count { get; private set; }

    /// <summary>The memory used by all headers, in units of one ordinary header. A header with many predecessors counts as several.</summary>
    public int Weight { get; private set; }

    /// <summary>The size in bytes of all buffered payloads.</summary>
    public int PayloadBytes { get; private set; }

    /// <summary>The size in bytes of the payloads that are waiting for predecessors, and so have not been passed to the object for validation.</summary>
    public int HeldBytes => _offers.HeldBytes;

    /// <summary>
    /// The limit for <see cref="HeldBytes"/>. Without it, a peer could fill the memory by withholding predecessors.
    /// The limit drops sharply while the waiting payloads of all objects exceed the node's budget.
    /// </summary>
    public int HeldBytesMax => settings.PendingPayloadBytesMax / (nodeBudget.IsHeldOverLimit ? 128 : 4);

    /// <summary>Returns whether a payload of this size fits into the buffer.</summary>
    /// <remarks>
    /// A payload of any size is accepted while no entry is waiting for validation.
    /// Without this exception, a payload larger than the limit would block the download forever.
    /// </remarks>
    public bool HasCapacityFor(int bytes) => PayloadBytes == HeldBytes || PayloadBytes + bytes <= settings.PendingPayloadBytesMax;

    /// <summary>Returns whether a payload of a logged-in device fits into the buffer.</summary>
    /// <remarks>A device gets a quarter of the buffer at most, and a small reserve at least. So the backlogs of some devices cannot stop the others.</remarks>
    public bool HasCapacityFor(int bytes, PeerShare device)
    {
        int total = device.PayloadBytes + bytes;
        if (!device.IsValidating || total <= DeviceReserveBytes) return true;
        return total <= settings.PendingPayloadBytesMax / 4 && HasCapacityFor(bytes);
    }

    /// <summary>
    /// The per-peer records of pending entries. Current peers come first, followed by the peers that have left or failed, most recent first.
    /// </summary>
    public IEnumerable<PeerShare> Shares => _shares.Values.Concat(_orphans.AsEnumerable().Reverse());

    /// <summary>The hashes of predecessors whose headers have not arrived.</summary>
    public IReadOnlyCollection<ContentHash> MissingHeaders => _missingHeaders;

    /// <summary>The entries that cannot be validated until another object has received more entries.</summary>
    public DeferredEntries Deferred { get; } = new(settings, nodeBudget);

    /// <summary>The entries that an app's server has not taken, for each connected peer that has ever sent such an entry.</summary>
    public Dictionary<PeerId, DeclinedEntries> Declined { get; } = [];

    /// <summary>The entries that a private object has not taken.</summary>
    public SkippedEntries Skipped { get; } = new(settings);

    public bool HasOffers => _offers.Any;

    /// <summary>Returns the memory to the node's shared budget. Called when the object stops syncing.</summary>
    public void Release()
    {
        Deferred.Clear();
        _offers.Release();
    }

    /// <summary>Removes and returns the entries that became ready for validation since the last call, predecessors first.</summary>
    public List<PendingEntry> TakeOffers() => _offers.Take();

    public bool IsRefused(ContentHash hash) => _refused.Contains(hash);

    /// <summary>Returns the pending entry, or null if its header is not buffered.</summary>
    public PendingEntry? Find(ContentHash hash) => _entries.TryGetValue(hash, out var entry) && entry.Header is not null ? entry : null;

    /// <summary>
    /// Returns true if the entry must be requested: it is not stored, not known to be invalid, and not waiting in this buffer or for another object.
    /// </summary>
    public bool IsUnknown(ContentHash hash) => !replica.Contains(hash) && !IsRefused(hash) && !Deferred.Contains(hash) && Find(hash) is null;

    /// <summary>Returns true if the entry is unknown, and may be requested from this peer.</summary>
    public bool IsWantedFrom(PeerId peer, ContentHash hash) =>
        IsUnknown(hash) && Declined.GetValueOrDefault(peer)?.Contains(hash) != true && !Skipped.Contains(peer, hash);

    /// <summary>Returns true if none of the header's direct predecessors is unknown.</summary>
    public bool IsLinked(Header header)
    {
        foreach (var prev in header.PrevEntryHashes.Hashes) { if (IsUnknown(prev)) return false; }
        return true;
    }

    /// <summary>Returns whether the peer is known to have the pending entry, for example because the peer has a successor of that entry.</summary>
    public bool IsHeldBy(ContentHash hash, PeerId peer) => Holders.Has(peer, hash);

    /// <summary>Returns the peer's bit in <see cref="PendingEntry.Holders"/>.</summary>
    public ulong BitOf(PeerId peer) => Holders.BitOf(peer);

    /// <summary>Records that the peer has the entry, and therefore all of its predecessors.</summary>
    public void MarkHeld(ContentHash hash, PeerId peer) => Holders.Mark(hash, peer);

    /// <summary>Forgets which pending entries the peer has.</summary>
    public void RemoveHolder(PeerId peer) => Holders.Free(peer);

    /// <summary>
    /// Finds the entry to download first so that the given entry can be validated.
    /// It follows unfinished predecessors back to the oldest one, which may be the given entry itself.
    /// Returns null if that entry's payload is already requested or cannot be requested yet.
    /// </summary>
    public PendingEntry? OldestBlocker(PendingEntry entry)
    {
        while (BlockingPredecessor(entry) is { } predecessor) entry = predecessor;
        return entry is { State: PendingState.AwaitingPayload, IsRequested: false } ? entry : null;
    }

    private PendingEntry? BlockingPredecessor(PendingEntry entry)
    {
        if (entry.Header is null) return null;
        foreach (var prev in entry.Header.PrevEntryHashes.Hashes)
        {
            if (_entries.TryGetValue(prev, out var predecessor) && predecessor.State != PendingState.Offered) return predecessor;
        }
        return null;
    }

    /// <summary>Returns the record of the pending entries whose headers came from this peer, creating it if necessary.</summary>
    public PeerShare ShareOf(PeerId peer)
    {
        if (!_shares.TryGetValue(peer, out var share)) _shares.Add(peer, share = new(peer));
        return share;
    }

    /// <summary>
    /// Adds a header whose hash was verified, and returns the new pending entry.
    /// Returns null if the entry is already known or skipped, or if a predecessor is invalid, is declined, or waits for another object.
    /// </summary>
    public PendingEntry? Add(Header header, PeerShare source)
    {
        var hash = header.Hash;
        if (!IsUnknown(hash) || IsSkipped(hash, source.Peer)) return null;
        if (DropIfDeclined(header, source.Peer)) return null;
        ContentHash? blocker = null;
        foreach (var prev in header.PrevEntryHashes.Hashes)
        {
            if (IsRefused(prev))
            {
                Drop(hash, null);
                return null;
            }
            blocker ??= Deferred.BlockerOf(prev);
        }
        if (blocker is not null)
        {
            Drop(hash, blocker);
            return null;
        }

        var entry = GetOrAdd(hash);
        _missingHeaders.Remove(hash);
        entry.Header = header;
        entry.Source = source;
        entry.State = PendingState.AwaitingPayload;
        int wanted = 0;
        foreach (var prev in header.PrevEntryHashes.Hashes)
        {
            if (replica.Contains(prev) || IsSkipped(prev, source.Peer)) continue;
            var predecessor = GetOrAdd(prev);
            if (predecessor.Header is null && _missingHeaders.Add(prev)) wanted++;
            predecessor.Dependents.Add(entry);
            if (predecessor.State != PendingState.Offered) entry.MissingPredecessors++;
        }
        entry.Weight = (SizeOf(header) + (PlaceholderBytes * Math.Max(wanted - 1, 0))) / HeaderBytes;
        Count++;
        Weight += entry.Weight;
        source.HeaderCount++;
        source.Weight += entry.Weight;
        // A peer that has this entry also has its predecessors. Those predecessors were unknown until this header arrived.
        // So mark the entry's known holders again, which passes the marks on to the predecessors.
        ulong holders = entry.Holders | BitOf(source.Peer);
        entry.Holders = 0;
        Holders.Mark(entry, holders);
        return entry;
    }

    /// <summary>Completes a pending entry with its payload, and queues the entry for validation if no predecessor is missing.</summary>
    public void AddPayload(PendingEntry entry, Entry complete, int bytes, PeerId from)
    {
        entry.CompleteEntry = complete;
        entry.PayloadBytes = bytes;
        entry.PayloadFrom = from;
        entry.State = PendingState.Held;
        PayloadBytes += bytes;
        entry.Source.PayloadBytes += bytes;
        _offers.AddHeldBytes(entry, bytes);
        if (entry.MissingPredecessors == 0) _offers.Offer(entry);
    }

    /// <summary>Removes an entry that the replica now contains. Returns the peer that supplied the payload, or null if there is none.</summary>
    public PeerId? Admit(ContentHash hash)
    {
        var deferredFrom = Deferred.Remove(hash);
        if (!_entries.Remove(hash, out var entry)) return deferredFrom;
        bool wasOffered = entry.State == PendingState.Offered;
        Forget(entry);
        if (!wasOffered) _offers.OnAdmittedElsewhere(entry);
        return entry.PayloadFrom;
    }

    /// <summary>Drops an entry that failed validation, with all its successors. Returns its sender and size, or null if the sender is unknown.</summary>
    /// <param name="hash">The invalid entry.</param>
    /// <param name="isPermanent">Whether to remember the dropped hashes, so that they are not requested again.</param>
    public (PeerId From, int Bytes)? Refuse(ContentHash hash, bool isPermanent = true)
    {
        var entry = Find(hash);
        var deferredFrom = Deferred.Remove(hash);
        Drop(hash, null, isPermanent);
        return (entry?.PayloadFrom ?? deferredFrom) is { } from ? (from, entry?.PayloadBytes ?? 0) : null;
    }

    /// <summary>Drops a valid entry that the object has not taken, with all its successors. Returns its sender, or null if it was not buffered.</summary>
    public PeerId? Decline(ContentHash hash)
    {
        var deferredFrom = Deferred.Remove(hash);
        if ((Find(hash)?.PayloadFrom ?? deferredFrom) is not { } from) return null;
        if (!Declined.TryGetValue(from, out var declined)) Declined.Add(from, declined = new(settings));
        DropWithSuccessors(hash, declined.Add);
        return from;
    }

    /// <summary>Drops an offered entry, but keeps its successors. Returns its sender and size, or null if it was dropped already.</summary>
    public (PeerId From, int Bytes)? Skip(ContentHash hash)
    {
        if (Find(hash) is not { State: PendingState.Offered, PayloadFrom: { } from, PayloadBytes: var bytes } entry) return null;
        _entries.Remove(hash);
        Forget(entry);
        return (from, bytes);
    }

    /// <summary>Returns true if an unknown entry from the peer is declined or follows a declined entry. It then counts as declined too.</summary>
    public bool DropIfDeclined(Header header, PeerId peer)
    {
        if (!Declined.TryGetValue(peer, out var declined) || !declined.Covers(header) || !IsUnknown(header.Hash)) return false;
        DropWithSuccessors(header.Hash, declined.Add);
        return true;
    }

    /// <summary>
    /// Moves an entry to the cache of entries that wait for another object.
    /// Its successors are dropped, and are downloaded again after the entry has been validated.
    /// </summary>
    public void Defer(ContentHash hash, TimeSpan now)
    {
        // The entry has already left this buffer, because it or one of its predecessors waits for another object.
        if (Find(hash) is not { State: PendingState.Offered } entry) return;
        Deferred.Add(entry.CompleteEntry!, entry.PayloadFrom!.Value, entry.PayloadBytes, now);
        Drop(hash, hash);
    }

    /// <summary>
    /// Handles a peer that has failed or left. After a failure, the pending entries that only this peer has are dropped.
    /// If the peer has only left, those entries stay for a while.
    /// </summary>
    public void Orphan(PeerId peer, TimeSpan now, bool hasLeft)
    {
        if (_shares.Remove(peer, out var share) && share.HeaderCount > 0)
        {
            share.OrphanedAt = now;
            _orphans.Add(share);
        }
        if (!Holders.Free(peer) && share is not { HeaderCount: > 0 }) return;
        if (share is { HeaderCount: > 0 } && !hasLeft) DropUnheld(share);
        while (_orphans.Count > 0 && _orphans.Sum(o => o.HeaderCount) > settings.PendingEntriesPerPeerMax && DropUnheld(_orphans[0])) { }
    }

    /// <summary>Drops the partly downloaded entries from peers that left before the given time, unless a connected peer has those entries.</summary>
    public void ForgetOrphans(TimeSpan leftBefore)
    {
        foreach (var share in _orphans.ToArray()) { if (share.OrphanedAt < leftBefore) DropUnheld(share); }
    }

    /// <summary>Drops the partly downloaded entries whose headers came from one peer, even if other peers have those entries.</summary>
    public void Drop(PeerShare share) => Drop(share, e => true);

    private bool DropUnheld(PeerShare share) => Drop(share, e => e.Holders == 0);

    // Drops one peer's pending entries that match the predicate, except those already queued for validation. Returns true if any entry was dropped.
    private bool Drop(PeerShare share, Func<PendingEntry, bool> predicate)
    {
        var dropped = _entries.Values
            .Where(e => e.IsLive && e.Source == share)
            .Where(e => e.State is PendingState.AwaitingPayload or PendingState.Held && predicate(e))
            .ToArray();
        foreach (var entry in dropped)
        {
            ForgetContent(entry);
            entry.Retire();
            _entries.Remove(entry.Hash);
        }
        foreach (var entry in dropped)
        {
            // If other pending entries have the dropped entry as a predecessor, put a placeholder in its place, so that its header is requested again.
            entry.Dependents.RemoveAll(d => !d.IsLive);
            if (entry.Dependents.Count == 0) continue;
            var wanted = GetOrAdd(entry.Hash);
            wanted.Dependents.AddRange(entry.Dependents);
            foreach (var dependent in entry.Dependents) wanted.Holders |= dependent.Holders;
            _missingHeaders.Add(entry.Hash);
        }
        _missingHeaders.RemoveWhere(hash => !RemainsWanted(hash));
        if (share.HeaderCount == 0) _orphans.Remove(share);
        return dropped.Length > 0;
    }

    private PendingHolders Holders => _holders ??= new(_entries, IsSource);

    // An entry that another peer's entries wait for is handled as usual. Otherwise it would be requested and dropped without end.
    private bool IsSkipped(ContentHash hash, PeerId peer) => Skipped.Contains(peer, hash) && !_entries.ContainsKey(hash);

    private bool RemainsWanted(ContentHash hash)
    {
        var entry = _entries[hash];
        entry.Dependents.RemoveAll(d => !d.IsLive);
        if (entry.Dependents.Count > 0) return true;
        _entries.Remove(hash);
        return false;
    }

    private PendingEntry GetOrAdd(ContentHash hash)
    {
        if (!_entries.TryGetValue(hash, out var entry)) _entries.Add(hash, entry = new(hash));
        return entry;
    }

    // Drops the entry and all its successors. With `isRemembered`, their hashes are kept.
    // They are then recorded as waiting for `blocker`, or as invalid if `blocker` is null.
    private void Drop(ContentHash hash, ContentHash? blocker, bool isRemembered = true) =>
        DropWithSuccessors(hash, isRemembered ? dropped => Remember(dropped, blocker) : null);

    private void DropWithSuccessors(ContentHash hash, Action<ContentHash>? remember)
    {
        remember?.Invoke(hash);
        if (!_entries.TryGetValue(hash, out var entry)) return;
        var walk = new Stack<PendingEntry>([entry]);
        var predecessors = new HashSet<ContentHash>();
        while (walk.TryPop(out var next))
        {
            if (!next.IsLive && next.Header is not null) continue;
            remember?.Invoke(next.Hash);
            _entries.Remove(next.Hash);
            foreach (var dependent in next.Dependents) { if (dependent.IsLive) walk.Push(dependent); }
            if (next.Header is not null) predecessors.UnionWith(next.Header.PrevEntryHashes);
            Forget(next);
        }
        foreach (var name in predecessors) { if (_missingHeaders.Contains(name) && !RemainsWanted(name)) _missingHeaders.Remove(name); }
    }

    private void Remember(ContentHash hash, ContentHash? blocker)
    {
        if (blocker is { } one) Deferred.RememberBlocked(hash, one);
        else _refused.Add(hash);
    }

    private void Forget(PendingEntry entry)
    {
        if (entry.Header is null) _missingHeaders.Remove(entry.Hash);
        else ForgetContent(entry);
        entry.Retire();
    }

    private void ForgetContent(PendingEntry entry)
    {
        Count--;
        PayloadBytes -= entry.PayloadBytes;
        entry.Source.PayloadBytes -= entry.PayloadBytes;
        Weight -= entry.Weight;
        entry.Source.HeaderCount--;
        entry.Source.Weight -= entry.Weight;
        if (entry.State != PendingState.Offered) _offers.AddHeldBytes(entry, -entry.PayloadBytes);
        if (entry.Source is { HeaderCount: 0, OrphanedAt: not null } empty) _orphans.Remove(empty);
    }

    /// <summary>Returns the estimated memory use of a header in bytes, without the payload.</summary>
    public static int SizeOf(Header header) => HeaderBytes + (HashBytes * header.PrevEntryHashes.Count);

    private const int DeviceReserveBytes = 64 << 10;
    private const int HeaderBytes = 150;
    private const int HashBytes = 32;
    // The estimated memory, in bytes, of the placeholder that stands for a predecessor whose header has not arrived.
    private const int PlaceholderBytes = 96;
}
