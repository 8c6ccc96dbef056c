using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Downloads of what peers announce and we lack: headers from one, then their payloads from all that have them.</summary>
/// <remarks>
/// Judges what comes, and who sent it. A peer that answers wrongly is charged, one that is late loses what it was asked for to another that
/// has it, and one that is late time and again without bringing anything is dropped. What it began and nobody else has goes with
/// it, so that nothing of a liar's stands in anybody's way; headers of one whose connection broke wait for it to come back.
/// Source: docs/protocol/sync-messages.md#headers, docs/sync.md#long-histories.
/// </remarks>
internal sealed class Fetcher(SyncContext context, PendingEntries pending, Plumtree tree)
{
    private readonly SyncSettings _settings = context.Settings;
    private readonly HeaderFetcher _headers = new(context, pending, tree);
    private readonly PayloadFetcher _payloads = new(context, pending);
    private bool _deadlinesDue;

    /// <summary>Whether a request of ours is under way.</summary>
    public bool IsBusy => _headers.Walks.Count > 0 || _payloads.Fetches.Count > 0;

    /// <summary>A peer announced something, or something may be asked for again.</summary>
    public void Announced() => _headers.IsDue = _payloads.IsDue = _deadlinesDue = true;

    /// <summary>What had to wait is asked for again, at once.</summary>
    public void Released()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (peer.IsForLater) peer.NotBefore = context.Now;
            peer.IsForLater = false;
        }
        Announced();
    }

    /// <summary>A peer announced its frontier.</summary>
    public void Announced(SyncPeer peer, Position tips)
    {
        foreach (var tip in tips.Hashes) pending.MarkHeld(tip, peer.Id);
        Announced();
    }

    /// <summary>Whether any of the tips is neither here nor asked for.</summary>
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
            Fail(peer, "payload-response-meta announces more than was asked for, or comes again");
            return;
        }
        fetch.LastHeard = context.Now;
        fetch.Announced = meta.PayloadCount;
        // An original's clock of the walk ticks once more, 100 ms after this, and ends whatever other walk it finds.
        if (fetch.Auto && peer.Kind == PeerKind.Original) peer.NoWalkBefore = context.Now + _settings.OriginalWalkGap;
        if (meta.PayloadCount == 0) Finish(fetch);
    }

    /// <param name="peer">Who sent it.</param>
    /// <param name="message">The payload.</param>
    /// <param name="bytes">Size of the whole message, which stands for the memory the payload takes.</param>
    public void Payload(SyncPeer peer, SyncMessage.PayloadMsg message, int bytes)
    {
        peer.Speed.Brought(bytes);
        if (PayloadsOf(peer, message.RequestId) is not { } fetch) return;
        bool isInSequence = message.Sequence == fetch.NextSequence++;
        bool isAnnounced = fetch.Received < fetch.Announced;
        if (!isInSequence || !isAnnounced || !fetch.Expected.Remove(message.Hash))
        {
            Fail(peer, "payload-msg out of sequence, unasked for, or beyond what was announced");
            return;
        }
        fetch.LastHeard = context.Now;
        fetch.Received++;
        // It may have come from elsewhere by now: that makes this one useless, not wrong.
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

    /// <summary>Takes in what a peer has sent unasked; whether any of it was news.</summary>
    /// <remarks>What there is no room for, or does not lead to our history, is asked for later, like all that is announced.</remarks>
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
            // What there is no room for was read in vain, too: it may come again at once.
            bool isTaken = isNew && pending.IsLinked(entry.Header) && TryTake(peer, share, entry, bytes);
            if (!isTaken) vain += bytes + PendingEntries.SizeOf(entry.Header);
        }
        peer.Vain.Spend(VainWork.Reading(vain), context.Now);
        if (isNews) tree.Asking(peer);
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyAhead, Penalties.HashMismatch);
        return isNews;
    }

    /// <summary>Part of the answer to a request for entries.</summary>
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
            Fail(peer, "more entries than were asked for, or none though some are left");
            return;
        }
        bool waited = pending.PayloadBytes == pending.HeldBytes;   // the object had judged all that came before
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
            // Large entries come from all who have them. Of small ones the headers would take as long: another brings it all.
            _headers.IsShared = walk.Bytes / walk.Received >= SharedBytesMin;
            peer.Speed.TooLate(walk.Received, walk.SentAt, context.Now);
            GiveUp(walk);
            JudgeSpeed(peer, walk.LastHeard);
        }
        else walk.IsLong = true;
    }

    /// <summary>Entries were admitted or dropped: there may be room again.</summary>
    public void Relieved()
    {
        if (_payloads.IsPaused && pending.PayloadBytes > _settings.PendingPayloadBytesMax / 2) return;
        _headers.IsDue |= _payloads.IsPaused;   // entries were not asked for either
        _payloads.IsPaused = false;
        _payloads.IsDue = true;
    }

    /// <summary>Gives up requests that have gone silent, and looks again at who may be asked.</summary>
    public void TimePassed()
    {
        foreach (var walk in _headers.Walks.ToArray())
        {
            if (_headers.Walks.Contains(walk) && context.Now >= DeadlineOf(walk)) FellSilent(walk);
        }
        foreach (var fetch in _payloads.Fetches.ToArray())
        {
            if (!_payloads.Fetches.Contains(fetch) || context.Now < DeadlineOf(fetch)) continue;
            if (fetch is { Auto: true, Announced: < 0 }) Ask(fetch);   // promised, and perhaps lost
            else if (_payloads.HasAlternative(fetch)) IsLate(fetch);
            else FellSilent(fetch);
        }
        Announced();
    }

    /// <summary>What peers that left long ago had begun is let go.</summary>
    public void ForgetOrphans() => pending.ForgetOrphans(context.Now - _settings.KeepAliveEvery);

    /// <summary>Charges the peer and starts over with another: it may be asked again after a pause that grows.</summary>
    public void Fail(SyncPeer peer, Reject why, int charge)
    {
        context.Charge(peer, why, charge);
        Abandon(peer, hasLeft: false);
        BackOff(peer);
    }

    /// <summary>Ends all requests to the peer. What it had begun is dropped, or kept for a while if its connection broke.</summary>
    public void Abandon(SyncPeer peer, bool hasLeft)
    {
        foreach (var fetch in _payloads.Fetches.Where(f => f.Peer == peer).ToArray()) Ask(fetch);
        foreach (var walk in _headers.Walks.Where(w => w.Peer == peer).ToArray())
        {
            Retire(walk);
            _headers.Remove(walk);
            _payloads.AskLater(walk.Added);   // after the others, as they lie deeper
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

    // False if the request is over because of it.
    private bool TryHold(Fetch.Payloads fetch, PendingEntry entry, Entry whole, int bytes)
    {
        if (entry.Missing > 0 && pending.HeldBytes + bytes > pending.HeldBytesMax)
        {
            _payloads.AskLater([entry]);   // perhaps others lag behind that have its predecessors
            if (!fetch.Auto) return true;
            bool isWithinShare = entry.Source.HeldBytes + bytes <= _settings.PendingPayloadBytesMax / 4;
            if (isWithinShare) return true;
            Reject why = new(RejectCode.OverLimit, "too many payloads ahead of their predecessors'");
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
                Fail(fetch.Peer, new(RejectCode.HashMismatch, "an entry that was not asked for"), Penalties.HashMismatch);
                return;
            }
            if (IsOtherwiseSpelled(fetch.Peer, entry)) return;
            fetch.Received++;
            if (pending.Find(entry.Hash) is not { State: PendingState.AwaitingPayload } awaiting) continue;
            if (!TryHold(fetch, awaiting, entry, bytes + PendingEntries.SizeOf(entry.Header))) return;
        }
        if (message.Number == 0) Finish(fetch);
        else if (entries.Count == 0) Fail(fetch.Peer, "no entries, though some are left");
    }

    // Another peer may have the right payload for that name, so the entry stays to be asked for.
    private bool IsOtherwiseSpelled(SyncPeer peer, Entry entry)
    {
        if (entry.WhyNotSpelledBy(context.Replica.Spelling) is not { } why) return false;
        Fail(peer, why, PenaltyForMismatch(why));
        return true;
    }

    private static int PenaltyForMismatch(Reject why) =>
        why.Code == RejectCode.OtherVersion ? Penalties.OtherVersion : Penalties.HashMismatch;

    // False if there is no room.
    private bool TryTake(SyncPeer peer, PeerShare share, Entry entry, int bytes)
    {
        bytes += PendingEntries.SizeOf(entry.Header);
        if (!pending.HasRoomFor(bytes)) return false;
        bool isHeaderHere = pending.Find(entry.Hash) is not null;
        var taken = pending.Find(entry.Hash) ?? pending.Add(entry.Header, share);
        if (taken is null) return true;   // here already, or refused
        if (isHeaderHere) pending.MarkHeld(entry.Hash, peer.Id);
        if (taken.State != PendingState.AwaitingPayload) return true;
        bool mayKeepPayload = taken.Missing == 0 || pending.HeldBytes + bytes <= pending.HeldBytesMax;
        if (mayKeepPayload) pending.AddPayload(taken, entry, bytes, peer.Id);
        else if (!isHeaderHere) _payloads.AskLater([taken]);   // what is far ahead of its predecessors only fills the room that they need
        return true;
    }

    private void FinishEntries(Fetch.Headers walk)
    {
        walk.Complete = true;
        if (walk.Received > 0) walk.Peer.Speed.Done(walk.Received, walk.SentAt, context.Now);
        if (walk.IsForLater && !walk.IsUseful)
        {
            BackOff(walk.Peer);   // without blame: the others have their turn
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

    // One that keeps the object waiting, for a second or more to come, while others have something that we lack, and may be faster.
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

    // Headers that lead nowhere must not keep others from being asked. Whoever has most starts over, without blame; one alone is on its way.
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

    // A message puts a deadline off: the timer then runs out too early, and is armed again.
    private void ArmDeadlines()
    {
        _deadlinesDue = false;
        foreach (var walk in _headers.Walks) context.WakeAt(new(SyncTimerKind.Fetch), DeadlineOf(walk));
        foreach (var fetch in _payloads.Fetches) context.WakeAt(new(SyncTimerKind.Fetch), DeadlineOf(fetch));
    }

    private void Fail(SyncPeer peer, string detail) =>
        Fail(peer, new(RejectCode.UnexpectedMessage, detail), Penalties.Unexpected);

    // An original loses ends of answers in good faith: for that it is let be, not charged.
    private void FellSilent(Fetch fetch)
    {
        var peer = fetch.Peer;
        bool isAtFault = peer.Kind == PeerKind.Native && !MayBeOnItsWay(fetch.LastHeard);
        if (isAtFault) context.Charge(peer, Silence, Penalties.Silent);
        Abandon(peer, hasLeft: false);
        BackOff(peer);
    }

    // Others have what it was asked for. It is charged only if it brought next to nothing, and dropped if that happens again and again.
    private void IsLate(Fetch.Payloads late)
    {
        var peer = late.Peer;
        peer.Speed.TooLate(late.Received, late.SentAt, context.Now);
        // Answers come in order, so what it is stuck at is the first of what is left: perhaps it has lost that one.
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

    // Bytes count when their message is whole. On a slow line that is later than others take a piece over.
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

    // An original begins the payloads of a walk 100 ms after its headers; a walk asked for meanwhile loses all but its first
    // batches (seen on the wire, and in its provider). It is asked when the payloads have come.
    private bool IsStreaming(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && _payloads.Fetches.Any(f => f.Auto && f.Peer == peer);

    private void Finish(Fetch.Headers walk)
    {
        _payloads.IsDue = true;
        if (!_headers.Finish(walk))
        {
            walk.Peer.Announced = null;
            walk.Peer.Retired.Add(walk.RequestId);
            Fail(walk.Peer, new(RejectCode.UnexpectedMessage, "announced what it does not show"), Penalties.Unfounded);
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
        // It may have lost some: whoever else has them is asked. It is blamed for what nobody has.
        ulong bit = pending.BitOf(peer.Id);
        foreach (var entry in lacking) entry.Holders &= ~bit;
        if (lacking.Exists(e => e.Holders == 0))
            Fail(peer, new(RejectCode.UnexpectedMessage, "has headers without their payloads"), Penalties.Unfounded);
    }

    // Ends a request for payloads without blame; what it did not bring is asked for again.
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
        for (int i = _payloads.Fetches.Count - 1; i >= 0; i--) Ask(_payloads.Fetches[i]);   // the first asked for is the deepest: on top again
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
            Fail(peer, "payloads before the headers were complete");
            return;
        }
        bool isNewcomer = context.Now - peer.JoinedAt < _settings.RequestTimeout;
        bool isWithinLimit = peer.Inherited.Count < InheritedMax || peer.Inherited.Contains(requestId);
        if (isNewcomer && isWithinLimit) peer.Inherited.Add(requestId);
        else context.Charge(peer, new(RejectCode.UnexpectedMessage, "an answer to nothing that was asked"), Penalties.Unexpected);
    }

    private void Retire(Fetch fetch)
    {
        fetch.Peer.Retired.Add(fetch.RequestId);
        if (context.Peers.ContainsKey(fetch.Peer.Id))
            context.Send(fetch.Peer, new SyncMessage.CancelRequest(fetch.RequestId));
    }

    // A walk may take its time if it brings something: others wait for its end.
    private TimeSpan DeadlineOf(Fetch.Headers walk)
    {
        var others = context.Peers.Values.Where(p => p != walk.Peer && CanBeAsked(p)).ToArray();
        if (others.Length == 0) return walk.LastHeard + _settings.RequestTimeout;
        bool isKnownElsewhere = walk.Peer.Kind == PeerKind.Native
            && others.Any(p => walk.Start.Take(StartLooked).Any(hash => Knows(p, hash)));
        var bySilence = walk.LastHeard + (isKnownElsewhere ? _settings.Patience : _settings.StallTimeout);
        if (walk.IsPacked) return bySilence;   // one that is slow is found out by IsTooSlow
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
    private static readonly Reject TooManyAhead = new(RejectCode.OverLimit, "too many entries that do not lead to our history");
    private static readonly Reject Silence = new(RejectCode.TimedOut, "a request went unanswered");
    private static readonly Reject TooSlow = new(RejectCode.TimedOut, "next to nothing came of what it was asked for, and others have it");

    private const int StartLooked = 64;
    private const int InheritedMax = 8;   // a few more than one object asks of one peer at a time
    private const int StrikesMax = 3;
    private const int SharedBytesMin = 100;   // an entry; its header takes 33
}
