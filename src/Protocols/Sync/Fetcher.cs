using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Downloads the entries of one object that peers have announced and the local replica lacks.</summary>
/// <remarks>
/// <para>
/// Inputs: <see cref="TopicSync"/> passes in announced frontiers, responses, pushed entries and timer ticks, and calls <see cref="Pump"/> after each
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
/// <para>Source: docs/protocol/sync-messages.md#headers, docs/sync.md#long-histories.</para>
/// </remarks>
internal sealed class Fetcher(SyncContext context, PendingEntries pending, Plumtree tree)
{
    private readonly SyncSettings _settings = context.Settings;
    private readonly HeaderFetcher _headers = new(context, pending, tree);
    private readonly PayloadFetcher _payloads = new(context, pending);
    private bool _deadlinesDue;

    /// <summary>Whether any request to a peer is still running.</summary>
    public bool IsBusy => _headers.Walks.Count > 0 || _payloads.Fetches.Count > 0;

    /// <summary>Makes the next <see cref="Pump"/> check for entries to request.</summary>
    public void Announced() => _headers.IsDue = _payloads.IsDue = _deadlinesDue = true;

    /// <summary>Ends the back-off of peers that had only deferred entries, so that those entries are requested again immediately.</summary>
    public void Released()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (peer.IsForLater) peer.NotBefore = context.Now;
            peer.IsForLater = false;
        }
        Announced();
    }

    /// <summary>Records that the peer has the entries of the frontier that it announced, and schedules a check for entries to request.</summary>
    public void Announced(SyncPeer peer, Position tips)
    {
        foreach (var tip in tips.Hashes) pending.MarkHeld(tip, peer.Id);
        Announced();
    }

    /// <summary>Returns whether any of the hashes belongs to an entry that is unknown and not yet requested.</summary>
    public bool IsNews(Position tips) => _headers.IsNews(tips);

    public void HeaderMeta(SyncPeer peer, SyncMessage.HeaderResponseMeta meta)
    {
        if (_headers.Find(peer, meta.RequestId) is not { } walk) Stray(peer, meta.RequestId);
        else if (_headers.Meta(walk, meta) is { } wrong) Fail(peer, wrong);
        else if (meta.HeaderCount == 0) Finish(walk);
    }

    public void HeaderBatch(SyncPeer peer, SyncMessage.HeaderBatch batch)
    {
        if (_headers.Find(peer, batch.RequestId) is not { } walk) Stray(peer, batch.RequestId);
        else if (_headers.Batch(walk, batch) is var (why, charge)) Fail(peer, why, charge);
        else if (walk.Received == walk.Announced) Finish(walk);
    }

    public void PayloadMeta(SyncPeer peer, SyncMessage.PayloadResponseMeta meta)
    {
        if (PayloadsOf(peer, meta.RequestId) is not { } fetch) return;
        if (fetch.Announced >= 0 || meta.PayloadCount > fetch.Expected.Count)
        {
            Fail(peer, "payload-response-meta is repeated, or announces more payloads than were requested");
            return;
        }
        fetch.LastHeard = context.Now;
        fetch.Announced = meta.PayloadCount;
        // A TypeScript peer's timer for this request fires once more, 100 ms after this message, and cancels any other header request that is running.
        if (fetch.Auto && peer.Kind == PeerKind.Original) peer.NoWalkBefore = context.Now + _settings.OriginalWalkGap;
        if (meta.PayloadCount == 0) Finish(fetch);
    }

    /// <summary>Handles one payload of a response.</summary>
    /// <param name="peer">The sender.</param>
    /// <param name="message">The message with the payload.</param>
    /// <param name="bytes">The size of the whole message, which serves as an estimate of the payload's memory use.</param>
    public void Payload(SyncPeer peer, SyncMessage.PayloadMsg message, int bytes)
    {
        peer.Speed.Brought(bytes);
        if (PayloadsOf(peer, message.RequestId) is not { } fetch) return;
        bool isInSequence = message.Sequence == fetch.NextSequence++;
        bool isAnnounced = fetch.Received < fetch.Announced;
        if (!isInSequence || !isAnnounced || !fetch.Expected.Remove(message.Hash))
        {
            Fail(peer, "payload-msg is out of sequence, was not requested, or exceeds the announced count");
            return;
        }
        fetch.LastHeard = context.Now;
        fetch.Received++;
        // Another peer may have delivered the payload in the meantime. A duplicate is ignored without a penalty.
        if (pending.Find(message.Hash) is { State: PendingState.AwaitingPayload } entry)
        {
            if (!Entry.TryMake(entry.Header!, message.Payload, context.Replica.Spelling, out var whole, out var why))
            {
                _payloads.AskLater([entry]);
                Fail(peer, why, PenaltyForMismatch(why));
                return;
            }
            if (!TryHold(fetch, entry, whole, bytes)) return;
        }
        if (fetch.Received == fetch.Announced) Finish(fetch);
    }

    /// <summary>Handles entries that a peer has pushed without a request. Returns true if any entry was new.</summary>
    /// <remarks>An entry that does not fit into memory, or has an unknown predecessor, is skipped. It is requested later, like any announced entry.</remarks>
    public bool Pushed(SyncPeer peer, List<(Entry Entry, int Bytes)> entries)
    {
        bool isNews = false;
        long vain = 0;
        var share = pending.ShareOf(peer.Id);
        foreach (var (entry, bytes) in entries)
        {
            bool isNew = pending.IsUnknown(entry.Hash)
                || pending.Find(entry.Hash) is { State: PendingState.AwaitingPayload };
            if (isNew && IsOtherwiseSpelled(peer, entry)) return false;
            isNews |= isNew;
            // An entry that does not fit also counts as wasted work, because the peer could send it again immediately.
            bool isTaken = isNew && pending.IsLinked(entry.Header) && TryTake(peer, share, entry, bytes);
            if (!isTaken) vain += bytes + PendingEntries.SizeOf(entry.Header);
        }
        peer.Vain.Spend(VainWork.Reading(vain), context.Now);
        if (isNews) tree.Asking(peer);
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyAhead, Penalties.HashMismatch);
        return isNews;
    }

    /// <summary>Handles one message of a response that consists of packed entries.</summary>
    public void Answered(SyncPeer peer, EntriesMessage message)
    {
        peer.Speed.Brought(message.Length);
        if (_payloads.Find(peer, message.RequestId!) is { } payloads)
        {
            Answered(payloads, message);
            return;
        }
        if (_headers.Find(peer, message.RequestId!) is not { IsPacked: true } walk)
        {
            Stray(peer, message.RequestId!);
            return;
        }
        if (!message.TryRead(out var entries, out _, out var why))
        {
            Fail(peer, why, Penalties.Malformed);
            return;
        }
        walk.LastHeard = context.Now;
        bool isEmptyWithMoreLeft = entries.Count == 0 && message.Number > 0;
        if (isEmptyWithMoreLeft && walk.Received == 0)
        {
            peer.Retired.Add(walk.RequestId);
            _headers.IsTooMuch(walk);
            return;
        }
        walk.Received += entries.Count;
        walk.Bytes += message.Length;
        if (walk.Received > walk.MaxHeaders || isEmptyWithMoreLeft)
        {
            Fail(peer, "the response has more entries than were requested, or is empty although entries remain");
            return;
        }
        // True if the object has validated all earlier entries, and so was waiting for this peer.
        bool waited = pending.PayloadBytes == pending.HeldBytes;
        var share = pending.ShareOf(peer.Id);
        foreach (var (entry, bytes) in entries)
        {
            if (IsOtherwiseSpelled(peer, entry)) return;
            if (TryTake(peer, share, entry, bytes))
            {
                if (walk.Reachable.ContainsKey(entry.Hash)) walk.Reachable[entry.Hash] = true;
                walk.IsForLater |= pending.Waiting.Contains(entry.Hash);
                walk.IsUseful |= pending.Find(entry.Hash) is not null;
                continue;
            }
            GiveUp(walk);
            Pause();
            return;
        }
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyAhead, Penalties.HashMismatch);
        else if (message.Number == 0) FinishEntries(walk);
        else if (waited && IsTooSlow(walk, message.Number))
        {
            // Large entries are now downloaded from all peers that have them. For small entries, the headers alone would take as long,
            // so another peer is asked for the complete entries.
            _headers.IsShared = walk.Bytes / walk.Received >= SharedBytesMin;
            peer.Speed.TooLate(walk.Received, walk.SentAt, context.Now);
            GiveUp(walk);
            JudgeSpeed(peer, walk.LastHeard);
        }
        else walk.IsLong = true;
    }

    /// <summary>Resumes a paused download if half of the payload memory is free again. Called after entries were admitted or dropped.</summary>
    public void Relieved()
    {
        if (_payloads.IsPaused && pending.PayloadBytes > _settings.PendingPayloadBytesMax / 2) return;
        _headers.IsDue |= _payloads.IsPaused;   // Requests for packed entries were paused too.
        _payloads.IsPaused = false;
        _payloads.IsDue = true;
    }

    /// <summary>Ends the requests that have timed out, and schedules a check for peers whose back-off is over.</summary>
    public void TimePassed()
    {
        foreach (var walk in _headers.Walks.ToArray())
        {
            if (_headers.Walks.Contains(walk) && context.Now >= DeadlineOf(walk)) FellSilent(walk);
        }
        foreach (var fetch in _payloads.Fetches.ToArray())
        {
            if (!_payloads.Fetches.Contains(fetch) || context.Now < DeadlineOf(fetch)) continue;
            if (fetch is { Auto: true, Announced: < 0 }) Ask(fetch);   // The automatic payloads may have been lost, so request them explicitly.
            else if (_payloads.HasAlternative(fetch)) IsLate(fetch);
            else FellSilent(fetch);
        }
        Announced();
    }

    /// <summary>Drops the incomplete entries from peers that left more than one keep-alive interval ago, unless a connected peer has them.</summary>
    public void ForgetOrphans() => pending.ForgetOrphans(context.Now - _settings.KeepAliveEvery);

    /// <summary>Penalizes the peer and cancels all requests to it. The peer is asked again only after a back-off.</summary>
    public void Fail(SyncPeer peer, Reject why, int charge)
    {
        context.Charge(peer, why, charge);
        Abandon(peer, hasLeft: false);
        BackOff(peer);
    }

    /// <summary>Cancels all requests to the peer. Incomplete entries that only this peer has are dropped, or stay for a while if the peer has left.</summary>
    public void Abandon(SyncPeer peer, bool hasLeft)
    {
        foreach (var fetch in _payloads.Fetches.Where(f => f.Peer == peer).ToArray()) Ask(fetch);
        foreach (var walk in _headers.Walks.Where(w => w.Peer == peer).ToArray())
        {
            Retire(walk);
            _headers.Remove(walk);
            _payloads.AskLater(walk.Added);   // These are added last and so requested first, because they are older.
        }
        pending.Orphan(peer.Id, context.Now, hasLeft);
        if (!hasLeft && peer.Announced is { } announced)
        {
            foreach (var tip in announced.Hashes) pending.MarkHeld(tip, peer.Id);
        }
        Announced();
        Relieved();
    }

    /// <summary>Sends the requests that are due.</summary>
    public void Pump()
    {
        if (_headers.IsDue && pending.Weight >= _settings.PendingEntriesMax) MakeRoom();
        if (_headers.IsDue && _headers.Ask(IsNotToWalk)) _deadlinesDue = true;
        if (_payloads.IsDue && _payloads.Ask(IsInLongWalk)) _deadlinesDue = true;
        if (_deadlinesDue) ArmDeadlines();
    }

    // Adds a received payload to its pending entry if there is memory for it. Returns false if the request was cancelled.
    private bool TryHold(Fetch.Payloads fetch, PendingEntry entry, Entry whole, int bytes)
    {
        if (entry.Missing > 0 && pending.HeldBytes + bytes > pending.HeldBytesMax)
        {
            _payloads.AskLater([entry]);   // The peers that deliver the predecessors may be lagging behind.
            if (!fetch.Auto) return true;
            bool isWithinShare = entry.Source.HeldBytes + bytes <= _settings.PendingPayloadBytesMax / 4;
            if (isWithinShare) return true;
            Reject why = new(RejectCode.OverLimit, "too many payloads arrived before their predecessors");
            Fail(fetch.Peer, why, Penalties.OverLimit);
            return false;
        }
        if (!pending.HasRoomFor(bytes))
        {
            Pause(entry);
            return false;
        }
        pending.AddPayload(entry, whole, bytes, fetch.Peer.Id);
        return true;
    }

    private void Answered(Fetch.Payloads fetch, EntriesMessage message)
    {
        if (!message.TryRead(out var entries, out _, out var why))
        {
            Fail(fetch.Peer, why, Penalties.Malformed);
            return;
        }
        fetch.LastHeard = context.Now;
        foreach (var (entry, bytes) in entries)
        {
            if (!fetch.Expected.Remove(entry.Hash))
            {
                Fail(fetch.Peer, new(RejectCode.HashMismatch, "the peer sent an entry that was not requested"), Penalties.HashMismatch);
                return;
            }
            if (IsOtherwiseSpelled(fetch.Peer, entry)) return;
            fetch.Received++;
            if (pending.Find(entry.Hash) is not { State: PendingState.AwaitingPayload } awaiting) continue;
            if (!TryHold(fetch, awaiting, entry, bytes + PendingEntries.SizeOf(entry.Header))) return;
        }
        if (message.Number == 0) Finish(fetch);
        else if (entries.Count == 0) Fail(fetch.Peer, "the response is empty although entries remain");
    }

    // Fails the peer and returns true if the payload was hashed in a JSON spelling that the object does not accept.
    // The entry can still be requested, because another peer may have the right payload for that hash.
    private bool IsOtherwiseSpelled(SyncPeer peer, Entry entry)
    {
        if (entry.WhyNotSpelledBy(context.Replica.Spelling) is not { } why) return false;
        Fail(peer, why, PenaltyForMismatch(why));
        return true;
    }

    private static int PenaltyForMismatch(Reject why) =>
        why.Code == RejectCode.OtherVersion ? Penalties.OtherVersion : Penalties.HashMismatch;

    // Adds a complete entry to the pending entries. Returns false if there is no memory for it.
    private bool TryTake(SyncPeer peer, PeerShare share, Entry entry, int bytes)
    {
        bytes += PendingEntries.SizeOf(entry.Header);
        if (!pending.HasRoomFor(bytes)) return false;
        bool isHeaderHere = pending.Find(entry.Hash) is not null;
        var taken = pending.Find(entry.Hash) ?? pending.Add(entry.Header, share);
        if (taken is null) return true;   // The entry is already known, refused or deferred.
        if (isHeaderHere) pending.MarkHeld(entry.Hash, peer.Id);
        if (taken.State != PendingState.AwaitingPayload) return true;
        bool mayKeepPayload = taken.Missing == 0 || pending.HeldBytes + bytes <= pending.HeldBytesMax;
        if (mayKeepPayload) pending.AddPayload(taken, entry, bytes, peer.Id);
        else if (!isHeaderHere) _payloads.AskLater([taken]);   // A payload far ahead of its predecessors would use up the memory that they need.
        return true;
    }

    private void FinishEntries(Fetch.Headers walk)
    {
        walk.Complete = true;
        if (walk.Received > 0) walk.Peer.Speed.Done(walk.Received, walk.SentAt, context.Now);
        if (walk.IsForLater && !walk.IsUseful)
        {
            BackOff(walk.Peer);   // This is no penalty. The back-off only lets other peers be asked first.
            walk.Peer.IsForLater = true;
        }
        Finish(walk);
    }

    private void GiveUp(Fetch.Headers walk)
    {
        Retire(walk);
        _headers.Remove(walk);
        _deadlinesDue = true;
    }

    // Returns true if the response has taken a second, will take at least another second, and a possibly faster peer has missing entries.
    private bool IsTooSlow(Fetch.Headers walk, int left)
    {
        var taken = context.Now - walk.SentAt;
        if (taken < SlowAfter || taken * left / walk.Received < SlowAfter) return false;
        bool hasLargeEntries = walk.Bytes / walk.Received >= SharedBytesMin;
        double enough = hasLargeEntries ? 0 : 1.5 * walk.Received / taken.TotalSeconds;
        return context.Peers.Values.Any(p => IsFree(p) && p.Speed.PerSecond > enough && HasMissingEntries(p));

        bool IsFree(SyncPeer other) =>
            other != walk.Peer && !context.IsShunned(other) && other.NotBefore <= context.Now;

        bool HasMissingEntries(SyncPeer other) => other.Announced?.Any(pending.IsUnknown) == true;
    }

    // Drops the pending entries of the peer that has the most, without a penalty, so that headers that never connect to the local history
    // cannot block other peers. If only one peer has pending entries, its download continues.
    private void MakeRoom()
    {
        var shares = pending.Shares.Where(share => share.Weight > 0).ToArray();
        if (shares.Length < 2) return;
        var most = shares.MaxBy(share => share.Weight)!;
        if (context.Peers.TryGetValue(most.Peer, out var peer) && most.OrphanedAt is null)
        {
            Abandon(peer, hasLeft: false);
            BackOff(peer);
        }
        pending.Drop(most);
    }

    // Each received message postpones a deadline without changing the timer. The timer then fires early, and is set again.
    private void ArmDeadlines()
    {
        _deadlinesDue = false;
        foreach (var walk in _headers.Walks) context.WakeAt(new(SyncTimerKind.Fetch), DeadlineOf(walk));
        foreach (var fetch in _payloads.Fetches) context.WakeAt(new(SyncTimerKind.Fetch), DeadlineOf(fetch));
    }

    private void Fail(SyncPeer peer, string detail) =>
        Fail(peer, new(RejectCode.UnexpectedMessage, detail), Penalties.Unexpected);

    // Handles a request that has timed out. A TypeScript peer is not penalized, because it can lose the end of a response by accident.
    private void FellSilent(Fetch fetch)
    {
        var peer = fetch.Peer;
        bool isAtFault = peer.Kind == PeerKind.Native && !MayBeOnItsWay(fetch.LastHeard);
        if (isAtFault) context.Charge(peer, Silence, Penalties.Silent);
        Abandon(peer, hasLeft: false);
        BackOff(peer);
    }

    // Moves a late request to other peers that have the entries. The peer is penalized only if it delivered almost nothing,
    // and is disconnected if that happens repeatedly.
    private void IsLate(Fetch.Payloads late)
    {
        var peer = late.Peer;
        peer.Speed.TooLate(late.Received, late.SentAt, context.Now);
        // Payloads arrive oldest first, so the peer is stuck at the oldest missing payload. Assume that the peer has lost that payload.
        if (late.Expected.Count > 0 && pending.Find(late.Expected.Last()) is { } stuck)
            stuck.Holders &= ~pending.BitOf(peer.Id);
        foreach (var fetch in _payloads.Fetches.Where(f => f.Peer == peer).ToArray()) Ask(fetch);
        JudgeSpeed(peer, late.LastHeard);
    }

    private void JudgeSpeed(SyncPeer peer, TimeSpan lastHeard)
    {
        if (peer.Kind == PeerKind.Original || peer.Speed.IsBehind) BackOff(peer);
        if (peer.Kind == PeerKind.Original || peer.Speed.Strikes == 0 || MayBeOnItsWay(lastHeard)) return;
        context.Charge(peer, TooSlow, peer.Speed.Strikes < StrikesMax ? Penalties.Silent : Penalties.Useless);
    }

    // Bytes are counted only when a whole message has arrived. On a slow connection, a piece of an attachment can still be in transit
    // after it was requested from another peer.
    private bool MayBeOnItsWay(TimeSpan lastHeard) =>
        context.Replica.IsAttachment && context.Now - lastHeard < _settings.RequestTimeout;

    private void BackOff(SyncPeer peer)
    {
        peer.IsProven = false;
        peer.NotBefore = context.Now + Backoff.After(peer.Failures++, _settings.BackOffMin, _settings.BackOffMax);
    }

    private bool IsInLongWalk(SyncPeer peer) => _headers.Walks.Any(w => w.IsLong && w.Peer == peer);

    private bool IsNotToWalk(SyncPeer peer) =>
        IsStreaming(peer) || (_payloads.IsPaused && _headers.IsAskedForEntries(peer));

    // A TypeScript peer starts sending payloads 100 ms after the headers. A header request in that gap loses all but its first batches,
    // as both the traffic and its source code show. So the next header request waits until the payloads have arrived.
    private bool IsStreaming(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && _payloads.Fetches.Any(f => f.Auto && f.Peer == peer);

    private void Finish(Fetch.Headers walk)
    {
        _payloads.IsDue = true;
        if (!_headers.Finish(walk))
        {
            walk.Peer.Announced = null;
            walk.Peer.Retired.Add(walk.RequestId);
            Fail(walk.Peer, new(RejectCode.UnexpectedMessage, "the peer did not send the entries that it announced"), Penalties.Unfounded);
            return;
        }
        if (walk.PayloadsAnnounced > 0)
        {
            _payloads.Await(walk);
            _deadlinesDue = true;
            return;
        }
        walk.Peer.Retired.Add(walk.RequestId);
        _payloads.AskLater(walk.Added);
    }

    private void Finish(Fetch.Payloads fetch)
    {
        var peer = fetch.Peer;
        _payloads.Remove(fetch);
        peer.Retired.Add(fetch.RequestId);
        _headers.IsDue = true;
        var lacking = _payloads.Lacking(fetch);
        if (fetch.Received > 0) peer.Speed.Done(fetch.Received, fetch.SentAt, context.Now);
        _payloads.AskLater(lacking);
        if (fetch.Auto || lacking.Count == 0) return;
        // The peer may have lost some payloads, so ask other peers for them. Penalize the peer only if no other peer has one of them.
        ulong bit = pending.BitOf(peer.Id);
        foreach (var entry in lacking) entry.Holders &= ~bit;
        if (lacking.Exists(e => e.Holders == 0))
            Fail(peer, new(RejectCode.UnexpectedMessage, "the peer did not send the payloads for its headers"), Penalties.Unfounded);
    }

    // Cancels a payload request without a penalty, and queues the missing payloads to be requested again.
    private void Ask(Fetch.Payloads fetch)
    {
        var lacking = _payloads.Lacking(fetch);
        Retire(fetch);
        _payloads.Remove(fetch);
        _payloads.AskLater(lacking);
        _headers.IsDue = true;
    }

    private void Pause(PendingEntry dropped)
    {
        Pause();
        _payloads.AskLater([dropped]);
    }

    private void Pause()
    {
        _payloads.IsPaused = true;
        // The first request has the oldest entries, so it is queued last, on top of the stack.
        for (int i = _payloads.Fetches.Count - 1; i >= 0; i--) Ask(_payloads.Fetches[i]);
    }

    private Fetch.Payloads? PayloadsOf(SyncPeer peer, string requestId)
    {
        var fetch = _payloads.Find(peer, requestId);
        if (fetch is null) Stray(peer, requestId);
        return fetch;
    }

    private void Stray(SyncPeer peer, string requestId)
    {
        if (peer.Retired.Contains(requestId)) return;
        if (_headers.Find(peer, requestId) is not null)
        {
            Fail(peer, "payloads arrived before the headers were complete");
            return;
        }
        bool isNewcomer = context.Now - peer.JoinedAt < _settings.RequestTimeout;
        bool isWithinLimit = peer.Inherited.Count < InheritedMax || peer.Inherited.Contains(requestId);
        if (isNewcomer && isWithinLimit) peer.Inherited.Add(requestId);
        else context.Charge(peer, new(RejectCode.UnexpectedMessage, "the response matches no request"), Penalties.Unexpected);
    }

    private void Retire(Fetch fetch)
    {
        fetch.Peer.Retired.Add(fetch.RequestId);
        if (context.Peers.ContainsKey(fetch.Peer.Id))
            context.Send(fetch.Peer, new SyncMessage.CancelRequest(fetch.RequestId));
    }

    // Other requests wait for a header request to end, so its deadline is shorter if another peer could be asked. Each received header extends it.
    private TimeSpan DeadlineOf(Fetch.Headers walk)
    {
        var others = context.Peers.Values.Where(p => p != walk.Peer && CanBeAsked(p)).ToArray();
        if (others.Length == 0) return walk.LastHeard + _settings.RequestTimeout;
        bool isKnownElsewhere = walk.Peer.Kind == PeerKind.Native
            && others.Any(p => walk.Start.Take(StartLooked).Any(hash => Knows(p, hash)));
        var bySilence = walk.LastHeard + (isKnownElsewhere ? _settings.Patience : _settings.StallTimeout);
        if (walk.IsPacked) return bySilence;   // A slow packed response is detected separately, as its messages arrive.
        var byPace = walk.SentAt + _settings.StallTimeout + (HeaderTime * walk.Received);
        return byPace < bySilence ? byPace : bySilence;

        bool CanBeAsked(SyncPeer peer) =>
            peer.Announced is not null && !peer.IsPart && peer.NotBefore <= context.Now && !context.IsShunned(peer);

        bool Knows(SyncPeer peer, ContentHash hash) =>
            peer.Announced!.Contains(hash) || pending.IsHeldBy(hash, peer.Id);
    }

    private TimeSpan DeadlineOf(Fetch.Payloads fetch)
    {
        if (fetch is { Auto: true, Announced: < 0 }) return fetch.LastHeard + _settings.AutoPayloadGrace;
        if (!_payloads.HasAlternative(fetch)) return fetch.LastHeard + _settings.RequestTimeout;
        if (fetch.Peer.Kind == PeerKind.Original) return fetch.LastHeard + _settings.StallTimeout;
        return fetch.Peer.Speed.Since(fetch.SentAt) + _settings.Patience;
    }

    private static readonly TimeSpan HeaderTime = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(1);
    private static readonly Reject TooManyAhead = new(RejectCode.OverLimit, "too many entries that do not connect to the local history");
    private static readonly Reject Silence = new(RejectCode.TimedOut, "a request went unanswered");
    private static readonly Reject TooSlow = new(RejectCode.TimedOut, "the peer delivered almost none of the requested entries, which other peers have");

    private const int StartLooked = 64;
    private const int InheritedMax = 8;   // A few more than the requests that one object sends to one peer at a time.
    private const int StrikesMax = 3;
    // The average bytes per entry from which several peers share a download. A packed header takes 33 bytes.
    private const int SharedBytesMin = 100;
}
