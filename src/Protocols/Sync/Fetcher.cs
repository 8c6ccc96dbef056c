using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Downloads the entries of one object that peers have announced and the local replica lacks.</summary>
/// <remarks>
/// <para>
/// Inputs: <see cref="TopicSync"/> passes in announced frontiers, responses, pushed entries and timer ticks, and calls <see cref="SendDueRequests"/> after each
/// input. Outputs: requests, timers and penalties become effects in <see cref="SyncContext"/>, and received data goes into <see cref="PendingEntries"/>.
/// The class is not thread-safe, and runs only inside <see cref="TopicSync.Advance"/>.
/// </para>
/// <para>
/// <see cref="HeaderFetcher"/> and <see cref="PayloadFetcher"/> decide which peer to ask for which entries. This class checks the responses and handles
/// timeouts and failures. An Hhs.Actors peer usually sends complete entries in packed messages. Otherwise the headers come from one peer, and
/// the payloads from all peers that have them. Packed entries carry no hashes of their own, so a forged entry is simply a different entry,
/// which the object must validate.
/// </para>
/// <para>
/// A peer that sends an invalid response gets penalty points and a back-off. If a peer is slow, its requests move to another peer that has the entries.
/// A peer that is repeatedly late and delivers almost nothing is disconnected.
/// </para>
/// <para>
/// Invariants: the memory for pending entries is limited by <see cref="SyncSettings"/>, and payload downloads pause at that limit.
/// When a peer fails, the incomplete entries that no other peer has are dropped, so that a dishonest peer cannot block the download.
/// When a peer only loses its connection, its headers stay for a while, so that the download can resume.
/// </para>
/// <para>Source: docs/protocol/sync-messages.md#headers, docs/internals/sync.md#long-histories.</para>
/// </remarks>
internal sealed class Fetcher(SyncContext context, PendingEntries pending, Plumtree tree)
{
    private readonly SyncSettings _settings = context.Settings;
    private readonly HeaderFetcher _headers = new(context, pending, tree);
    private readonly PayloadFetcher _payloads = new(context, pending);
    // The peers that are backed off because all entries of their last response wait for another object.
    private readonly HashSet<SyncPeer> _withOnlyDeferred = [];
    private bool _deadlinesDue;

    /// <summary>Whether any request to a peer is still running.</summary>
    public bool IsBusy => _headers.Walks.Count > 0 || _payloads.Fetches.Count > 0;

    /// <summary>Makes the next <see cref="SendDueRequests"/> check for entries to request.</summary>
    public void OnAnnounced() => _headers.IsDue = _payloads.IsDue = _deadlinesDue = true;

    /// <summary>
    /// Ends the back-off of peers whose last response had only entries that wait for another object.
    /// The entries may be valid now, so they are requested again immediately.
    /// </summary>
    public void OnDeferredReleased()
    {
        foreach (var peer in _withOnlyDeferred) peer.NotBefore = context.Now;
        _withOnlyDeferred.Clear();
        OnAnnounced();
    }

    /// <summary>Records that the peer has the entries of the frontier that it announced, and schedules a check for entries to request.</summary>
    public void OnAnnounced(SyncPeer peer, Position tips)
    {
        foreach (var tip in tips.Hashes) pending.MarkHeld(tip, peer.Id);
        OnAnnounced();
    }

    /// <summary>Begins a device's turn, in which it is asked for the entries that it has announced.</summary>
    public void AddSource(SyncPeer device)
    {
        context.Sources.Add(device.Id, device);
        OnAnnounced(device, device.Announced!);
    }

    /// <summary>Ends a device's turn, and cancels the requests to it without a penalty.</summary>
    public void RemoveSource(SyncPeer device)
    {
        CancelRequests(device);
        context.Sources.Remove(device.Id);
        pending.RemoveHolder(device.Id);
    }

    public bool HasRequestTo(SyncPeer peer) => _headers.Walks.Any(walk => walk.Peer == peer) || _payloads.Fetches.Any(fetch => fetch.Peer == peer);

    /// <summary>Returns whether any of the hashes belongs to an entry that is unknown and not yet requested.</summary>
    public bool HasUnknown(Position tips) => _headers.HasUnknown(tips);

    public void OnHeaderMeta(SyncPeer peer, SyncMessage.HeaderResponseMeta meta)
    {
        if (_headers.Find(peer, meta.RequestId) is not { } walk) OnUnmatchedResponse(peer, meta.RequestId);
        else if (_headers.OnMeta(walk, meta) is { } error) Fail(peer, error);
        else if (meta.HeaderCount == 0) Finish(walk);
    }

    public void OnHeaderBatch(SyncPeer peer, SyncMessage.HeaderBatch batch)
    {
        if (_headers.Find(peer, batch.RequestId) is not { } walk) OnUnmatchedResponse(peer, batch.RequestId);
        else if (_headers.OnBatch(walk, batch) is var (why, points)) Fail(peer, why, points);
        else if (walk.ReceivedCount == walk.AnnouncedCount) Finish(walk);
    }

    public void OnPayloadMeta(SyncPeer peer, SyncMessage.PayloadResponseMeta meta)
    {
        if (FindPayloadRequest(peer, meta.RequestId) is not { } fetch) return;
        if (fetch.AnnouncedCount >= 0 || meta.PayloadCount > fetch.Expected.Count)
        {
            Fail(peer, "payload-response-meta is repeated, or announces more payloads than were requested");
            return;
        }
        fetch.LastMessageAt = context.Now;
        fetch.AnnouncedCount = meta.PayloadCount;
        if (meta.PayloadCount == 0) Finish(fetch);
    }

    /// <summary>Handles one payload of a response.</summary>
    /// <param name="peer">The sender.</param>
    /// <param name="message">The message with the payload.</param>
    /// <param name="bytes">The size of the whole message, which serves as an estimate of the payload's memory use.</param>
    public void OnPayload(SyncPeer peer, SyncMessage.PayloadMsg message, int bytes)
    {
        peer.Speed.AddReceivedBytes(bytes);
        if (FindPayloadRequest(peer, message.RequestId) is not { } fetch) return;
        bool isInSequence = message.Sequence == fetch.NextSequence++;
        bool isAnnounced = fetch.ReceivedCount < fetch.AnnouncedCount;
        if (!isInSequence || !isAnnounced || !fetch.Expected.Remove(message.Hash))
        {
            Fail(peer, "payload-msg is out of sequence, was not requested, or exceeds the announced count");
            return;
        }
        fetch.LastMessageAt = context.Now;
        fetch.ReceivedCount++;
        // Another peer may have delivered the payload in the meantime. A duplicate is ignored without a penalty.
        if (pending.Find(message.Hash) is { State: PendingState.AwaitingPayload } entry)
        {
            if (!Entry.TryMake(entry.Header!, message.Payload, context.Replica.Spelling, out var complete, out var why))
            {
                _payloads.Enqueue([entry]);
                Fail(peer, why, PenaltyForMismatch(why));
                return;
            }
            if (!TryAddPayload(fetch, entry, complete, bytes)) return;
        }
        if (fetch.ReceivedCount == fetch.AnnouncedCount) Finish(fetch);
    }

    /// <summary>Handles entries that a peer has pushed without a request. Returns true if any entry was new.</summary>
    /// <remarks>An entry that does not fit into memory, or has an unknown predecessor, is skipped. It is requested later, like any announced entry.</remarks>
    public bool OnPushedEntries(SyncPeer peer, List<(Entry Entry, int Bytes)> entries)
    {
        bool hasNewEntries = false;
        long wastedBytes = 0;
        var share = pending.ShareOf(peer.Id);
        foreach (var (entry, bytes) in entries)
        {
            bool isDeclined = pending.DropIfDeclined(entry.Header, peer.Id);
            bool isNew = pending.IsUnknown(entry.Hash)
                || pending.Find(entry.Hash) is { State: PendingState.AwaitingPayload };
            if (isNew && FailIfWrongSpelling(peer, entry)) return false;
            hasNewEntries |= isNew;
            // An entry that is not kept is charged to the peer as wasted work.
            // This includes an entry that does not fit into memory, because the peer could send it again immediately.
            bool isTaken = isNew && !isDeclined && pending.IsLinked(entry.Header) && TryAddEntry(peer, share, entry, bytes);
            if (!isTaken) wastedBytes += bytes + PendingEntries.SizeOf(entry.Header);
        }
        peer.WastedWork.Spend(WastedWorkBudget.ParseCost(wastedBytes), context.Now);
        if (hasNewEntries) tree.OnNewEntriesFrom(peer);
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyUnconnected, Penalties.HashMismatch);
        return hasNewEntries;
    }

    /// <summary>Handles one message of a response that carries complete entries in the compact binary format.</summary>
    public void OnPackedResponse(SyncPeer peer, EntriesMessage message)
    {
        peer.Speed.AddReceivedBytes(message.Length);
        if (_payloads.Find(peer, message.RequestId!) is { } payloads)
        {
            OnPackedResponse(payloads, message);
            return;
        }
        if (_headers.Find(peer, message.RequestId!) is not { IsPacked: true } walk)
        {
            OnUnmatchedResponse(peer, message.RequestId!);
            return;
        }
        if (!message.TryRead(out var entries, out _, out var why))
        {
            Fail(peer, why, Penalties.Malformed);
            return;
        }
        walk.LastMessageAt = context.Now;
        bool isEmptyWithMoreLeft = entries.Count == 0 && message.Number > 0;
        if (isEmptyWithMoreLeft && walk.ReceivedCount == 0)
        {
            peer.EndedRequests.Add(walk.RequestId);
            _headers.OnTooManyEntries(walk);
            return;
        }
        walk.ReceivedCount += entries.Count;
        walk.Bytes += message.Length;
        if (walk.ReceivedCount > walk.MaxHeaders || isEmptyWithMoreLeft)
        {
            Fail(peer, "the response has more entries than were requested, or is empty although entries remain");
            return;
        }
        // True if no received entry is waiting for validation, which means that this peer is the bottleneck of the download.
        bool objectWasIdle = pending.PayloadBytes == pending.HeldBytes;
        var share = pending.ShareOf(peer.Id);
        foreach (var (entry, bytes) in entries)
        {
            if (FailIfWrongSpelling(peer, entry)) return;
            if (TryAddEntry(peer, share, entry, bytes))
            {
                if (walk.Reachable.ContainsKey(entry.Hash)) walk.Reachable[entry.Hash] = true;
                walk.HasDeferredEntries |= pending.Deferred.Contains(entry.Hash);
                walk.IsUseful |= pending.Find(entry.Hash) is not null;
                continue;
            }
            CancelWalk(walk);
            if (peer.IsDevice) PauseDevice(peer, share);
            else Pause();
            return;
        }
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyUnconnected, Penalties.HashMismatch);
        else if (message.Number == 0) FinishEntries(walk);
        else if (!peer.IsDevice && objectWasIdle && IsTooSlow(walk, message.Number))
        {
            // This peer is too slow. For large entries, switch to requesting headers, so that all peers can supply payloads.
            // For small entries, headers save no time, so another peer is asked for the complete entries.
            _headers.SharesPayloads = walk.Bytes / walk.ReceivedCount >= SharedBytesMin;
            peer.Speed.OnTimedOut(walk.ReceivedCount, walk.SentAt, context.Now);
            CancelWalk(walk);
            PenalizeIfSlow(peer, walk.LastMessageAt);
        }
        else walk.IsLong = !peer.IsDevice;   // No other peer has a device's writes, so its response holds no other request back.
    }

    /// <summary>Resumes a paused download if half of the payload memory is free again. Called after entries were validated or dropped.</summary>
    public void ResumeIfPossible()
    {
        if (_payloads.IsPaused && pending.PayloadBytes > _settings.PendingPayloadBytesMax / 2) return;
        _headers.IsDue |= _payloads.IsPaused;   // A paused download also holds back requests for complete entries, so make those due again.
        _payloads.IsPaused = false;
        _payloads.IsDue = true;
    }

    /// <summary>Ends the requests that have timed out, and schedules a check for peers whose back-off is over.</summary>
    public void CheckTimeouts()
    {
        foreach (var walk in _headers.Walks.ToArray())
        {
            if (_headers.Walks.Contains(walk) && context.Now >= DeadlineOf(walk)) OnTimedOut(walk);
        }
        foreach (var fetch in _payloads.Fetches.ToArray())
        {
            if (!_payloads.Fetches.Contains(fetch) || context.Now < DeadlineOf(fetch)) continue;
            // The peer should have sent these payloads unasked after the headers. They may have been lost, so request them explicitly.
            if (fetch is { IsAutomatic: true, AnnouncedCount: < 0 }) CancelAndRequeue(fetch);
            else if (_payloads.HasAlternative(fetch)) Reassign(fetch);
            else OnTimedOut(fetch);
        }
        OnAnnounced();
    }

    /// <summary>
    /// Drops the partly downloaded entries from peers that left more than one keep-alive interval ago, unless a connected peer has those entries.
    /// </summary>
    public void ForgetOrphans() => pending.ForgetOrphans(context.Now - _settings.KeepAliveEvery);

    /// <summary>Penalizes the peer and cancels all requests to it. The peer is asked again only after a back-off.</summary>
    public void Fail(SyncPeer peer, Reject why, int points)
    {
        context.Penalize(peer, why, points);
        Abandon(peer, hasLeft: false);
        BackOff(peer);
    }

    /// <summary>
    /// Cancels all requests to the peer. Partly downloaded entries that only this peer has are dropped.
    /// If <paramref name="hasLeft"/> is true, they stay for a while instead, so that the download can resume.
    /// </summary>
    public void Abandon(SyncPeer peer, bool hasLeft)
    {
        CancelRequests(peer);
        if (hasLeft) _withOnlyDeferred.Remove(peer);
        pending.Orphan(peer.Id, context.Now, hasLeft);
        if (!hasLeft && peer.Announced is { } announced)
        {
            foreach (var tip in announced.Hashes) pending.MarkHeld(tip, peer.Id);
        }
        OnAnnounced();
        ResumeIfPossible();
    }

    /// <summary>Sends the requests that are due.</summary>
    public void SendDueRequests()
    {
        if (_headers.IsDue && pending.Weight >= _settings.PendingEntriesMax) EvictLargestShare();
        if (_headers.IsDue && _headers.SendRequests(MustDelayWalk)) _deadlinesDue = true;
        if (_payloads.IsDue && _payloads.SendRequests(IsInLongWalk)) _deadlinesDue = true;
        if (_deadlinesDue) ArmDeadlines();
    }

    private void CancelRequests(SyncPeer peer)
    {
        foreach (var fetch in _payloads.Fetches.Where(f => f.Peer == peer).ToArray()) CancelAndRequeue(fetch);
        foreach (var walk in _headers.Walks.Where(w => w.Peer == peer).ToArray())
        {
            SendCancel(walk);
            _headers.Remove(walk);
            // Queue the entries of header requests last, because they are older than the entries queued above.
            // The queue is a stack, so they are requested first.
            _payloads.Enqueue(walk.Added);
        }
    }

    // Adds a received payload to its pending entry if there is memory for it. Returns false if the request was cancelled.
    private bool TryAddPayload(Fetch.Payloads fetch, PendingEntry entry, Entry complete, int bytes)
    {
        if (entry.MissingPredecessors > 0 && pending.HeldBytes + bytes > pending.HeldBytesMax)
        {
            // Too many payloads already wait for predecessors, which slower peers may still be delivering. Discard this payload, and request it again later.
            _payloads.Enqueue([entry]);
            if (!fetch.IsAutomatic) return true;
            bool isWithinShare = entry.Source.HeldBytes + bytes <= _settings.PendingPayloadBytesMax / 4;
            if (isWithinShare) return true;
            Reject why = new(RejectCode.OverLimit, "too many payloads arrived before their predecessors");
            Fail(fetch.Peer, why, Penalties.OverLimit);
            return false;
        }
        if (!pending.HasCapacityFor(bytes))
        {
            Pause(entry);
            return false;
        }
        pending.AddPayload(entry, complete, bytes, fetch.Peer.Id);
        return true;
    }

    private void OnPackedResponse(Fetch.Payloads fetch, EntriesMessage message)
    {
        if (!message.TryRead(out var entries, out _, out var why))
        {
            Fail(fetch.Peer, why, Penalties.Malformed);
            return;
        }
        fetch.LastMessageAt = context.Now;
        foreach (var (entry, bytes) in entries)
        {
            if (!fetch.Expected.Remove(entry.Hash))
            {
                Fail(fetch.Peer, new(RejectCode.HashMismatch, "the peer sent an entry that was not requested"), Penalties.HashMismatch);
                return;
            }
            if (FailIfWrongSpelling(fetch.Peer, entry)) return;
            fetch.ReceivedCount++;
            if (pending.Find(entry.Hash) is not { State: PendingState.AwaitingPayload } awaiting) continue;
            if (!TryAddPayload(fetch, awaiting, entry, bytes + PendingEntries.SizeOf(entry.Header))) return;
        }
        if (message.Number == 0) Finish(fetch);
        else if (entries.Count == 0) Fail(fetch.Peer, "the response is empty although entries remain");
    }

    // Returns true, and treats the peer as failed, if the entry's hash was computed with a canonical JSON form that the object does not
    // accept. The hash is not marked as invalid, because another peer may have the right payload for it.
    private bool FailIfWrongSpelling(SyncPeer peer, Entry entry)
    {
        if (entry.CheckSpelling(context.Replica.Spelling) is not { } why) return false;
        Fail(peer, why, PenaltyForMismatch(why));
        return true;
    }

    private static int PenaltyForMismatch(Reject why) =>
        why.Code == RejectCode.OtherVersion ? Penalties.OtherVersion : Penalties.HashMismatch;

    // Adds a complete entry to the pending entries. Returns false if there is no memory for it.
    private bool TryAddEntry(SyncPeer peer, PeerShare share, Entry entry, int bytes)
    {
        bytes += PendingEntries.SizeOf(entry.Header);
        if (!(peer.IsDevice ? pending.HasCapacityFor(bytes, share) : pending.HasCapacityFor(bytes))) return false;
        var pendingEntry = pending.Find(entry.Hash);
        bool hasHeader = pendingEntry is not null;
        pendingEntry ??= pending.Add(entry.Header, share);
        if (pendingEntry is null) return true;   // The entry is already stored, is invalid, or waits for another object.
        if (hasHeader) pending.MarkHeld(entry.Hash, peer.Id);
        if (pendingEntry.State != PendingState.AwaitingPayload) return true;
        bool mayKeepPayload = pendingEntry.MissingPredecessors == 0 || pending.HeldBytes + bytes <= pending.HeldBytesMax;
        if (mayKeepPayload) pending.AddPayload(pendingEntry, entry, bytes, peer.Id);
        // Keep only the header, and request the payload later. Payloads that wait for predecessors must not use up the memory that those predecessors need.
        else if (!hasHeader) _payloads.Enqueue([pendingEntry]);
        return true;
    }

    private void FinishEntries(Fetch.Headers walk)
    {
        walk.Complete = true;
        if (walk.ReceivedCount > 0) walk.Peer.Speed.OnCompleted(walk.ReceivedCount, walk.SentAt, context.Now);
        if (walk.HasDeferredEntries && !walk.IsUseful)
        {
            // The peer sent only entries that wait for another object. It gets no penalty, only a back-off, so that other peers are asked first.
            BackOff(walk.Peer);
            _withOnlyDeferred.Add(walk.Peer);
        }
        Finish(walk);
    }

    private void CancelWalk(Fetch.Headers walk)
    {
        SendCancel(walk);
        _headers.Remove(walk);
        _deadlinesDue = true;
    }

    // Returns true if it is worth switching to another peer.
    // The response must have taken a second already, and must need at least another second.
    // Also, a peer that may be faster must have some of the missing entries.
    private bool IsTooSlow(Fetch.Headers walk, int remaining)
    {
        var elapsed = context.Now - walk.SentAt;
        if (elapsed < SlowAfter || elapsed * remaining / walk.ReceivedCount < SlowAfter) return false;
        bool hasLargeEntries = walk.Bytes / walk.ReceivedCount >= SharedBytesMin;
        double requiredRate = hasLargeEntries ? 0 : 1.5 * walk.ReceivedCount / elapsed.TotalSeconds;
        return context.Sources.Values.Any(p => IsFree(p) && p.Speed.EntriesPerSecond > requiredRate && HasMissingEntries(p));

        bool IsFree(SyncPeer other) =>
            other != walk.Peer && !context.IsBlocked(other) && other.NotBefore <= context.Now;

        bool HasMissingEntries(SyncPeer other) => other.Announced?.Any(pending.IsUnknown) == true;
    }

    // Frees memory by dropping the pending entries of the largest supplier, without penalizing that peer.
    // Otherwise one peer could block all others, by filling the buffer with headers that never connect to the local history.
    // If all pending entries come from one peer, nothing is dropped.
    private void EvictLargestShare()
    {
        var shares = pending.Shares.Where(share => share.Weight > 0).ToArray();
        if (shares.Length < 2) return;
        var largest = shares.MaxBy(share => share.Weight)!;
        if (context.Peers.TryGetValue(largest.Peer, out var peer) && largest.OrphanedAt is null)
        {
            Abandon(peer, hasLeft: false);
            BackOff(peer);
        }
        pending.Drop(largest);
    }

    // Sets the timer to the earliest deadline of the running requests.
    // A received message postpones its request's deadline but not the timer, so the timer may fire early and is then set again.
    private void ArmDeadlines()
    {
        _deadlinesDue = false;
        foreach (var walk in _headers.Walks) context.ScheduleTimer(new(SyncTimerKind.Fetch), DeadlineOf(walk));
        foreach (var fetch in _payloads.Fetches) context.ScheduleTimer(new(SyncTimerKind.Fetch), DeadlineOf(fetch));
    }

    private void Fail(SyncPeer peer, string detail) =>
        Fail(peer, new(RejectCode.UnexpectedMessage, detail), Penalties.Unexpected);

    // Handles a request that has timed out. A TypeScript peer is not penalized, because it can lose the end of a response by accident.
    private void OnTimedOut(Fetch fetch)
    {
        var peer = fetch.Peer;
        bool isAtFault = peer.Kind == PeerKind.Native && !MayBeInTransit(fetch.LastMessageAt);
        if (isAtFault) context.Penalize(peer, NoResponse, Penalties.Timeout);
        Abandon(peer, hasLeft: false);
        BackOff(peer);
    }

    // Moves a late request to other peers that have the entries. The peer is penalized only if it delivered almost nothing,
    // and is disconnected if that happens repeatedly.
    private void Reassign(Fetch.Payloads late)
    {
        var peer = late.Peer;
        peer.Speed.OnTimedOut(late.ReceivedCount, late.SentAt, context.Now);
        // Payloads arrive oldest first, so the peer is stuck at the oldest missing payload. Assume that the peer has lost that payload.
        if (late.Expected.Count > 0 && pending.Find(late.Expected.Last()) is { } stuck)
            stuck.Holders &= ~pending.BitOf(peer.Id);
        foreach (var fetch in _payloads.Fetches.Where(f => f.Peer == peer).ToArray()) CancelAndRequeue(fetch);
        PenalizeIfSlow(peer, late.LastMessageAt);
    }

    private void PenalizeIfSlow(SyncPeer peer, TimeSpan lastMessageAt)
    {
        if (peer.Kind == PeerKind.Original || peer.Speed.IsBehind) BackOff(peer);
        if (peer.Kind == PeerKind.Original || peer.Speed.Strikes == 0 || MayBeInTransit(lastMessageAt)) return;
        context.Penalize(peer, TooSlow, peer.Speed.Strikes < StrikesMax ? Penalties.Timeout : Penalties.RepeatedlySlow);
    }

    // Returns true if a silent peer may still be sending a piece of an attachment. Progress is seen only when a whole message has arrived.
    // On a slow connection, one piece can take longer than this node waits before it asks another peer.
    private bool MayBeInTransit(TimeSpan lastMessageAt) =>
        context.Replica.IsAttachment && context.Now - lastMessageAt < _settings.RequestTimeout;

    private void BackOff(SyncPeer peer)
    {
        peer.HasDelivered = false;
        peer.NotBefore = context.Now + Backoff.After(peer.Failures++, _settings.BackOffMin, _settings.BackOffMax);
    }

    private bool IsInLongWalk(SyncPeer peer) => _headers.Walks.Any(w => w.IsLong && w.Peer == peer);

    private bool MustDelayWalk(SyncPeer peer) =>
        IsStreaming(peer) || (_payloads.IsPaused && _headers.UsesPackedEntries(peer));

    // Returns true while a TypeScript peer still owes the payloads for the headers that it sent.
    // The next header request must wait for them. Such a peer pauses for 100 ms before it sends the payloads.
    // If a new request arrives in that pause, the peer sends only the first batches of the response.
    private bool IsStreaming(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && _payloads.Fetches.Any(f => f.IsAutomatic && f.Peer == peer);

    private void Finish(Fetch.Headers walk)
    {
        _payloads.IsDue = true;
        if (!_headers.Finish(walk))
        {
            if (!walk.HaveHeadsChanged) walk.Peer.Announced = null;
            walk.Peer.EndedRequests.Add(walk.RequestId);
            FailUndelivered(walk, "the peer did not send the entries that it announced");
            return;
        }
        if (walk.PayloadsAnnounced > 0)
        {
            _payloads.ExpectAutomatic(walk);
            _deadlinesDue = true;
            return;
        }
        walk.Peer.EndedRequests.Add(walk.RequestId);
        _payloads.Enqueue(walk.Added);
    }

    private void Finish(Fetch.Payloads fetch)
    {
        var peer = fetch.Peer;
        _payloads.Remove(fetch);
        peer.EndedRequests.Add(fetch.RequestId);
        _headers.IsDue = true;
        var missing = _payloads.MissingPayloads(fetch);
        if (fetch.ReceivedCount > 0) peer.Speed.OnCompleted(fetch.ReceivedCount, fetch.SentAt, context.Now);
        _payloads.Enqueue(missing);
        if (fetch.IsAutomatic || missing.Count == 0) return;
        // The peer may have lost the payloads that it did not send, so ask other peers for them.
        // Penalize the peer only if some payload is available from no other peer.
        ulong bit = pending.BitOf(peer.Id);
        foreach (var entry in missing) entry.Holders &= ~bit;
        if (missing.Exists(e => e.Holders == 0)) FailUndelivered(fetch, "the peer did not send the payloads for its headers");
    }

    private void FailUndelivered(Fetch fetch, string detail)
    {
        int points = fetch.HaveHeadsChanged ? Penalties.WithdrawnAnnouncement : Penalties.FalseAnnouncement;
        Fail(fetch.Peer, new(RejectCode.UnexpectedMessage, detail), points);
    }

    // Cancels a payload request without a penalty, and queues the missing payloads to be requested again.
    private void CancelAndRequeue(Fetch.Payloads fetch)
    {
        var missing = _payloads.MissingPayloads(fetch);
        SendCancel(fetch);
        _payloads.Remove(fetch);
        _payloads.Enqueue(missing);
        _headers.IsDue = true;
    }

    // A full share need not become empty, because its last entries can be the parts of a transaction, which wait for the rest.
    private void PauseDevice(SyncPeer device, PeerShare share)
    {
        int halfShare = _settings.PendingPayloadBytesMax / 8;
        (device.IsOverShare, device.ResumeAtBytes) = (true, share.PayloadBytes > halfShare ? halfShare : 0);
    }

    private void Pause(PendingEntry dropped)
    {
        Pause();
        _payloads.Enqueue([dropped]);
    }

    private void Pause()
    {
        _payloads.IsPaused = true;
        // Requeue in reverse order. The first request has the oldest entries, which must end up on top of the stack to be requested first.
        for (int i = _payloads.Fetches.Count - 1; i >= 0; i--) CancelAndRequeue(_payloads.Fetches[i]);
    }

    private Fetch.Payloads? FindPayloadRequest(SyncPeer peer, string requestId)
    {
        var fetch = _payloads.Find(peer, requestId);
        if (fetch is null) OnUnmatchedResponse(peer, requestId);
        return fetch;
    }

    private void OnUnmatchedResponse(SyncPeer peer, string requestId)
    {
        if (peer.EndedRequests.Contains(requestId)) return;
        if (_headers.Find(peer, requestId) is not null)
        {
            Fail(peer, "payloads arrived before the headers were complete");
            return;
        }
        bool isNewcomer = context.Now - peer.JoinedAt < _settings.RequestTimeout;
        bool isWithinLimit = peer.InheritedRequests.Count < InheritedMax || peer.InheritedRequests.Contains(requestId);
        if (isNewcomer && isWithinLimit) peer.InheritedRequests.Add(requestId);
        else context.Penalize(peer, new(RejectCode.UnexpectedMessage, "the response matches no request"), Penalties.Unexpected);
    }

    private void SendCancel(Fetch fetch)
    {
        fetch.Peer.EndedRequests.Add(fetch.RequestId);
        if (context.Peers.ContainsKey(fetch.Peer.Id))
            context.Send(fetch.Peer, new SyncMessage.CancelRequest(fetch.RequestId));
    }

    // Returns the deadline of a header request. The deadline is shorter if another peer could be asked, because other requests wait for
    // this one to end. Each received header extends the deadline.
    private TimeSpan DeadlineOf(Fetch.Headers walk)
    {
        var others = context.Sources.Values.Where(p => p != walk.Peer && CanBeAsked(p)).ToArray();
        if (others.Length == 0) return walk.LastMessageAt + _settings.RequestTimeout;
        bool isKnownElsewhere = walk.Peer.Kind == PeerKind.Native
            && others.Any(p => walk.Start.Take(StartHashesChecked).Any(hash => Knows(p, hash)));
        if (walk.Peer.IsDevice && !isKnownElsewhere) return walk.LastMessageAt + _settings.RequestTimeout;
        var idleDeadline = walk.LastMessageAt + (isKnownElsewhere ? _settings.Patience : _settings.StallTimeout);
        // A response with complete entries needs no deadline for its speed, because IsTooSlow checks that as each message arrives.
        if (walk.IsPacked) return idleDeadline;
        var rateDeadline = walk.SentAt + _settings.StallTimeout + (TimePerHeader * walk.ReceivedCount);
        return rateDeadline < idleDeadline ? rateDeadline : idleDeadline;

        bool CanBeAsked(SyncPeer peer) =>
            peer.Announced is not null && !peer.HasPartialCopy && peer.NotBefore <= context.Now && !context.IsBlocked(peer);

        bool Knows(SyncPeer peer, ContentHash hash) =>
            peer.Announced!.Contains(hash) || pending.IsHeldBy(hash, peer.Id);
    }

    private TimeSpan DeadlineOf(Fetch.Payloads fetch)
    {
        if (fetch is { IsAutomatic: true, AnnouncedCount: < 0 }) return fetch.LastMessageAt + _settings.AutoPayloadGrace;
        if (!_payloads.HasAlternative(fetch)) return fetch.LastMessageAt + _settings.RequestTimeout;
        if (fetch.Peer.Kind == PeerKind.Original) return fetch.LastMessageAt + _settings.StallTimeout;
        return fetch.Peer.Speed.StartTimeOf(fetch.SentAt) + _settings.Patience;
    }

    private static readonly TimeSpan TimePerHeader = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(1);
    private static readonly Reject TooManyUnconnected = new(RejectCode.OverLimit, "too many entries that do not connect to the local history");
    private static readonly Reject NoResponse = new(RejectCode.TimedOut, "a request went unanswered");
    private static readonly Reject TooSlow = new(RejectCode.TimedOut, "the peer delivered almost none of the requested entries, which other peers have");

    private const int StartHashesChecked = 64;
    // After the object restarts, a peer may still answer requests from before the restart.
    // So a newly joined peer may use this many unknown request ids without a penalty.
    // The limit is slightly above the number of concurrent requests to one peer.
    private const int InheritedMax = 8;
    private const int StrikesMax = 3;
    // The minimum average entry size, in bytes, at which it pays to get headers from one peer and payloads from several.
    // A header alone takes 33 bytes in the binary format.
    private const int SharedBytesMin = 100;
}
