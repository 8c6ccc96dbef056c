using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Exchanges frontiers with peers: announces the heads of the local replica, pushes small changes, and records the heads of each peer.</summary>
/// <remarks>
/// For peers with a login, <see cref="DeviceFanOut"/> and <see cref="ServerUplink"/> decide when new entries are sent.
/// Source: docs/protocol/sync-messages.md#frontiers.
/// </remarks>
internal sealed class Gossip(SyncContext context, Plumtree tree)
{
    private readonly Pusher _pusher = new(context);
    private readonly SyncSettings _settings = context.Settings;
    private TimeSpan _lastAnnounced = TimeSpan.MinValue;
    private bool _isLazyRoundDue;
    private TimeSpan _lazyRoundAt, _lazyRoundDelay;

    public void OnPeerJoined(SyncPeer peer)
    {
        AnnounceTo(peer);
        context.ScheduleTimer(KeepAliveTimer, context.Now + _settings.KeepAliveEvery);
        if (peer.Kind == PeerKind.Original) context.ScheduleTimer(SilentTimer, context.Now + SilentAfter);
    }

    /// <summary>Announces the whole frontier to the TypeScript peers that have stayed silent, because they will not confirm a stage.</summary>
    public void AnnounceToSilentPeers()
    {
        foreach (var peer in context.MeshPeers.Values.Where(peer => peer is { Kind: PeerKind.Original, Announced: null }))
        {
            if (context.Now < peer.JoinedAt + SilentAfter) context.ScheduleTimer(SilentTimer, peer.JoinedAt + SilentAfter);
            else AnnounceIfChanged(peer);
        }
    }

    /// <summary>Adds a device whose heads both sides know, without an announcement. Returns false if the device must join as usual.</summary>
    public bool TryJoinWithHeads(SyncPeer device, Position heads)
    {
        if (!heads.All(context.Replica.Contains)) return false;
        RecordFrontier(device, heads);
        (device.LastSent, device.LastSentAt, device.SentHeads) = (heads, context.Now, heads);
        device.SentCount = device.LastSentCount = NewestIndexOf(heads) + 1;
        context.ScheduleTimer(KeepAliveTimer, context.Now + _settings.KeepAliveEvery);
        return true;
    }

    /// <summary>Records the entries that came with an announcement, which may be none. Call it before <see cref="OnFrontier"/>.</summary>
    public void RecordPush(SyncPeer peer, List<(Entry Entry, int Bytes)> entries, bool hasUnknown)
    {
        if (peer.Role != PeerRole.Mesh || peer.HasPartialCopy) return;
        foreach (var (entry, _) in entries) peer.PushedEntries.Add(entry.Hash);
        if (entries.Count > 0) peer.LastPushAt = context.Now;
        else if (hasUnknown) peer.LastPushAt = null;
    }

    /// <summary>Records a frontier that a peer has announced, and replies with the local frontier if necessary.</summary>
    /// <param name="peer">The sender.</param>
    /// <param name="announced">The peer's frontier.</param>
    /// <param name="hasUnknown">Whether the frontier contains an entry that is unknown and not yet requested.</param>
    public void OnFrontier(SyncPeer peer, Position announced, bool hasUnknown)
    {
        if (!announced.Equals(peer.Announced)) peer.Repeats = 0;
        if (peer.Role != PeerRole.Mesh)
        {
            OnFrontierWithLogin(peer, announced);
            return;
        }
        var delay = HasMissedAnnouncement(peer, announced) ? _settings.RetellEvery : RepeatDelay(peer, _settings.PushBackEvery);
        tree.OnFrontier(peer, announced, hasUnknown);
        // Record when the peer last announced a frontier. Its first frontier does not count, because every peer sends one on joining.
        bool isFirst = peer.Announced is null;
        if (!isFirst) peer.LastAnnouncedAt = context.Now;
        RecordFrontier(peer, announced);
        if (isFirst && !hasUnknown) ConfirmEarlierEntries(peer);
        foreach (var tip in announced.Hashes) peer.ExchangedHeads.Add(tip);
        if (announced.Equals(context.Replica.Frontier))   // An equal frontier needs no reply.
        {
            if (peer.TakesEntries) peer.MayHaveMissedFrontier = false;   // The peer is up to date, even if it missed an announcement.
            // A relay that has ignored the hash, for example because it was busy, repeats its frontier until it gets the heads.
            if (peer.IsHashUnanswered && announced.Equals(peer.LastSent)) AnnounceTo(peer);
            return;
        }

        var target = FrontierFor(peer);
        if (!peer.MayHaveMissedFrontier && tree.AppliesTo(peer, target)) AnnounceViaTree(peer, target);
        else if (!target.Equals(peer.LastSent) || peer.MayHaveMissedFrontier || context.Now - peer.LastSentAt >= delay) AnnounceTo(peer, target);
    }

    // Each side sends its new heads by itself. So only the first frontier needs a reply, and those that ask for the next stage of a long history.
    private void OnFrontierWithLogin(SyncPeer peer, Position announced)
    {
        bool isWaiting = IsWaitingForHeads(peer, announced);
        RecordFrontier(peer, announced);
        if (announced.Equals(context.Replica.Frontier)) (peer.MayHaveMissedFrontier, peer.SentHeads) = (false, announced);
        if (peer.MayHaveMissedFrontier || isWaiting) AnnounceTo(peer);
        else if (peer.SentCount == 0) AnnounceIfChanged(peer);
    }

    // A device repeats its heads until it has heard the same from the server. No device answers equal heads, so the exchange ends there.
    // The pause leaves out a repeat that has crossed the server's announcement.
    private bool IsWaitingForHeads(SyncPeer peer, Position announced) =>
        peer.IsDevice
        && announced.Equals(peer.Announced)
        && announced.Equals(context.Replica.Frontier)
        && context.Now - peer.LastSentAt >= _settings.RetellEvery;

    private void RecordFrontier(SyncPeer peer, Position announced)
    {
        bool isPart = announced.Count == WireLimits.HashesMax;
        peer.EarlierParts = isPart ? Position.Of([.. context.Replica.Frontier.Where(peer.HasAnnounced)]) : Position.Empty;
        peer.Announced = announced;
        if (Position.Of([.. announced.Where(context.Replica.Contains)]) is { Count: > 0 } known) peer.KnownHeads = known;
        peer.Stage.OnPeerFrontier(announced, context.Replica);
    }

    // A peer that joins again may have sent entries that are still being checked or stored. They are not fetched again, but it waits for their receipt.
    private void ConfirmEarlierEntries(SyncPeer peer)
    {
        if (peer is not { TakesEntries: true, LastSent: { } sent } || IsReceipt(peer, sent)) return;
        peer.NeedsReceipt = true;
        context.ScheduleTimer(ReceiptTimer, context.Now + ReceiptDelay);
    }

    public void OnEntriesAdded(IReadOnlyList<ContentHash> entries)
    {
        if (context.MeshPeers.Count == 0) return;
        foreach (var peer in context.MeshPeers.Values) peer.NeedsResend |= peer.Kind == PeerKind.Original && entries.Any(peer.Missed.Contains);
        // For an attachment, send every peer this node's frontier as a receipt.
        // A peer that uploads the attachment waits for that receipt, even if another peer delivered the last piece.
        if (context.Replica.IsAttachment) foreach (var peer in context.MeshPeers.Values) peer.NeedsReceipt = true;
        if (context.MeshPeers.Values.Any(p => p.NeedsReceipt)) context.ScheduleTimer(ReceiptTimer, context.Now + ReceiptDelay);
        if (_lastAnnounced == TimeSpan.MinValue || context.Now - _lastAnnounced >= _settings.AnnounceEvery) AnnounceToAll();
        else
        {
            foreach (var peer in context.MeshPeers.Values) Push(peer);
            if (context.MeshPeers.Values.Any(NeedsAnnouncement)) context.ScheduleTimer(new(SyncTimerKind.Announce), _lastAnnounced + _settings.AnnounceEvery);
        }
    }

    // Sends new entries to the peer at once, without waiting for a request.
    // If an earlier message is still in the send buffer, the entries wait and are sent together when it has drained.
    private void Push(SyncPeer peer)
    {
        peer.IsPushDue = false;
        if (!peer.TakesEntries) return;
        var target = FrontierFor(peer);
        if (target.Equals(peer.LastSent) || !peer.Lacks(target) || (tree.AppliesTo(peer, target) && !tree.IsEager(peer))) return;
        peer.IsPushDue = peer.InFlight > 0;
        if (!peer.IsPushDue) TryPush(peer, target);
    }

    public void AnnounceToAll()
    {
        _lastAnnounced = context.Now;
        if (_settings.GossipTree) tree.EnsureOneEager();
        foreach (var peer in context.MeshPeers.Values)
        {
            if (!NeedsAnnouncement(peer)) continue;
            var target = FrontierFor(peer);
            if (tree.AppliesTo(peer, target)) AnnounceViaTree(peer, target);
            else PushOrAnnounce(peer, target);
        }
    }

    // Returns whether the peer must be sent the local frontier.
    // If the peer already has the new entries, the frontier is needed only to confirm that the peer's own entries have arrived.
    private bool NeedsAnnouncement(SyncPeer peer)
    {
        var target = FrontierFor(peer);
        if (peer.NeedsResend) return true;
        if (target.Equals(peer.LastSent)) return false;
        return !tree.AppliesTo(peer, target) || peer.Lacks(target) || IsReceiptDue(peer);
    }

    /// <summary>
    /// Announces the frontier to a batch of lazy peers that are not known to have it yet.
    /// Lazy peers get delayed announcements instead of new entries (see <see cref="Plumtree"/>).
    /// </summary>
    public void AnnounceToLazyPeers()
    {
        tree.PruneUnusedLinks();
        if (!_isLazyRoundDue) return;
        if (context.Now < _lazyRoundAt)
        {
            context.ScheduleTimer(Plumtree.Timer, _lazyRoundAt);   // Too early: the timer is shared, and has fired for another purpose. Set it again.
            return;
        }
        _isLazyRoundDue = false;
        var lacking = context.MeshPeers.Values.Where(p => !p.IsEager && FrontierFor(p) is var target && tree.AppliesTo(p, target) && p.Lacks(target)).ToList();
        // Notify all silent peers now, outside the batch, so that they cannot crowd out the other peers.
        // A peer is silent if it has announced nothing recently. An honest peer with new entries announces them by the next keep-alive.
        foreach (var silent in lacking.Where(IsRecentlySilent)) AnnounceTo(silent);
        lacking.RemoveAll(IsRecentlySilent);
        // The batch grows with the number of peers that lack the entries.
        // In a star topology this node is their only source, so with a fixed batch most would wait for the next keep-alive.
        int batchSize = Math.Max(_settings.LazyPeersMax, lacking.Count / 16);
        for (int sent = 0; sent < batchSize && lacking.Count > 0; sent++)
        {
            int chosen = context.RandomIndex(lacking.Count);
            AnnounceTo(lacking[chosen]);
            lacking.RemoveAt(chosen);
        }
        // Notify the remaining peers after twice the delay. By then, most will have the entries from other nodes.
        if (lacking.Count > 0) ScheduleLazyRound(_lazyRoundDelay * 2);
    }

    /// <summary>
    /// Sends the local frontier to each peer whose announced entries have all arrived here.
    /// The frontier serves as a receipt, which a peer waits for before it disconnects.
    /// </summary>
    public void SendReceipts()
    {
        foreach (var peer in context.MeshPeers.Values)
        {
            if (!peer.NeedsReceipt || peer.Announced?.All(context.Replica.Contains) != true) continue;
            if (CanReceiptWait(peer)) ConfirmAfterBurst(peer);
            else AnnounceTo(peer);
        }
    }

    // A relay pushes each write to all members, so prompt receipts would make the upload of a burst grow with the cube of their number.
    // It needs them only for attachments, and for the stages of a long history.
    private bool CanReceiptWait(SyncPeer peer) =>
        peer is { IsRelay: true, LastPushAt: not null }
        && !context.Replica.IsAttachment
        && context.Replica.Count - peer.LastSentCount < _settings.NativeStageEntries / 32;

    private void ConfirmAfterBurst(SyncPeer relay)
    {
        var frontier = context.Replica.Frontier;
        bool isWide = frontier.Count > RelayReceiptHeadsMax;
        var dueAt = relay.LastPushAt!.Value + (isWide ? WideBurstPause : BurstPause);
        if (context.Now < dueAt) context.ScheduleTimer(ReceiptTimer, dueAt);
        else if (isWide && frontier.Equals(relay.Announced)) ConfirmByHash(relay, frontier);
        else AnnounceTo(relay);
    }

    // A list of many heads is larger than a write. LastSentCount stays, so that a relay that ignores hashes still gets the receipts for its stages.
    private void ConfirmByHash(SyncPeer relay, Position frontier)
    {
        (relay.LastSent, relay.LastSentAt, relay.Repeats) = (frontier, context.Now, 0);
        relay.NeedsReceipt = false;
        relay.IsHashUnanswered = true;
        context.Send(relay, SyncMessage.SameFrontier.Of(frontier));
    }

    // The relay has all these heads, so the keep-alive leaves their receipt to ConfirmAfterBurst.
    private bool IsInWideBurst(SyncPeer peer, Position frontier) =>
        frontier.Count > RelayReceiptHeadsMax
        && CanReceiptWait(peer)
        && context.Now - peer.LastPushAt < _settings.KeepAliveEvery
        && frontier.All(head => peer.HasAnnounced(head) || peer.PushedEntries.Contains(head));

    private void AnnounceViaTree(SyncPeer peer, Position target)
    {
        if (!peer.Lacks(target))
        {
            if (IsReceiptDue(peer)) AnnounceTo(peer, target);
        }
        else if (!tree.IsEager(peer)) ScheduleLazyRound(_settings.LazyAfter);
        else if (!PushOrAnnounce(peer, target)) tree.OnEagerAnnouncement(peer);
    }

    // Returns true if enough entries have arrived that the peer should get the local frontier as a receipt.
    // A peer announces a long history one portion at a time, and waits for that receipt before the next portion.
    private bool IsReceiptDue(SyncPeer peer) =>
        context.Replica.Count - peer.LastSentCount >= ReceiptAfterEntries
        && !CanReceiptWait(peer)
        && peer.Announced?.All(context.Replica.Contains) == true;

    // Pushes the missing entries if possible, and otherwise announces the frontier. Returns true if entries were pushed.
    private bool PushOrAnnounce(SyncPeer peer, Position target)
    {
        if (TryPush(peer, target)) return true;
        AnnounceTo(peer, target);
        return false;
    }

    private bool TryPush(SyncPeer peer, Position target)
    {
        if (!context.MayServe(peer) || _pusher.MessageFor(peer, target) is not { } message) return false;
        peer.SentHeads = target;
        RecordAnnouncement(peer, target);
        context.SendBytes(peer, message);
        return true;
    }

    private bool IsRecentlySilent(SyncPeer peer) => peer.LastAnnouncedAt is not { } at || context.Now - at >= _settings.KeepAliveEvery * 1.5;

    private void ScheduleLazyRound(TimeSpan delay)
    {
        if (_isLazyRoundDue && delay >= _lazyRoundDelay) return;
        (_isLazyRoundDue, _lazyRoundDelay) = (true, delay);
        // Add jitter. Otherwise both sides would announce the same frontier to each other at the same moment.
        _lazyRoundAt = context.Now + delay + (delay * context.RandomIndex(256) / 512);
        context.ScheduleTimer(Plumtree.Timer, _lazyRoundAt);
    }

    /// <summary>
    /// Sends the local frontier again to peers that announced a different one, because a TypeScript peer can lose announcements. Called at each keep-alive.
    /// </summary>
    public void RepeatAnnouncements()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (!NeedsRepeat(peer)) continue;
            peer.Stage.GiveUpIfStuck();
            AnnounceTo(peer);
            if (peer is { Kind: PeerKind.Original, Announced: not null, Repeats: > 0, IsFrontierPending: false }) AnnounceOldestMissing(peer);
        }
        if (context.Peers.Count > 0) context.ScheduleTimer(KeepAliveTimer, context.Now + _settings.KeepAliveEvery);
    }

    // A TypeScript peer seeks payloads from the announced heads back, and stops at one that it has. So a broken connection can leave a gap.
    // Announcing the oldest missing entries as further heads closes it.
    private void AnnounceOldestMissing(SyncPeer peer)
    {
        if (context.IsBlocked(peer) || !context.MayServe(peer)) return;
        var missing = peer.Stage.Missing(peer.KnownHeads, context.Replica, GapEntriesMax);
        if (missing.Count > 0) SendFrontier(peer, Position.Of([.. missing.Union(FrontierFor(peer)).Take(WireLimits.HashesMax)]));
    }

    private bool NeedsRepeat(SyncPeer peer)
    {
        var frontier = context.Replica.Frontier;
        if (peer.Kind == PeerKind.Original || !_settings.GossipTree) return !frontier.Equals(peer.Announced);
        if (IsInWideBurst(peer, frontier)) return false;
        // An Hhs.Actors peer loses no announcements, but it needs each frontier once.
        // That includes a peer that supplied the entries, because the frontier confirms their arrival.
        // A device gets it with the entries, in the next round.
        if (!frontier.Equals(peer.LastSent)) return !peer.IsDevice || peer.SentCount == 0;
        return !frontier.Equals(peer.Announced) && context.Now - peer.LastSentAt >= RepeatDelay(peer, _settings.KeepAliveEvery);
    }

    // Returns the delay before the same frontier is sent again.
    // A relay may hold hundreds of heads that no peer accepts, because it cannot validate entries.
    // So the delay backs off up to a limit that is proportional to the number of heads. A large frontier then costs no more traffic than a small one.
    private static TimeSpan RepeatDelay(SyncPeer peer, TimeSpan delay)
    {
        if (peer.Kind == PeerKind.Original || peer.LastSent is not { Count: > NarrowTipsMax } wide) return delay;
        return Backoff.After(peer.Repeats, delay, delay * wide.Count / NarrowTipsMax);
    }

    /// <summary>Announces the next part of a frontier that is too large for one message.</summary>
    public void AnnounceNextPart()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (peer.NextPartAt is not { } dueAt) continue;
            if (context.Now < dueAt)
            {
                context.ScheduleTimer(PartTimer, dueAt);
                continue;
            }
            peer.NextPartAt = null;
            peer.PartsSent = (PartsSentTo(peer) + 1, context.Replica.Count);
            peer.Stage.NextPart();
            AnnounceTo(peer);
        }
    }

    // The peer waits only briefly for a further part before it reports that it is in sync. So the back-off begins after all parts were sent.
    private void ScheduleNextPart(SyncPeer peer)
    {
        int repeats = Math.Max(0, PartsSentTo(peer) - (context.Replica.Frontier.Count / WireLimits.HashesMax));
        var dueAt = context.Now + Backoff.After(repeats, PartIntervalMin, _settings.KeepAliveEvery);
        if (peer.NextPartAt <= dueAt) return;
        peer.NextPartAt = dueAt;
        context.ScheduleTimer(PartTimer, dueAt);
    }

    private int PartsSentTo(SyncPeer peer) => peer.PartsSent.LogLength == context.Replica.Count ? peer.PartsSent.Count : 0;

    public void OnDrained(SyncPeer peer)
    {
        if (peer.IsFrontierPending) AnnounceTo(peer);
        else if (peer is { IsPushDue: true, Role: PeerRole.Mesh }) Push(peer);
    }

    // Returns whether a TypeScript peer seems to have missed the local frontier.
    // Such a peer drops messages while it is not syncing the object.
    // The sign is that it announces its previous frontier again, or an older one. This node must also have all of the peer's heads.
    // Only the node that is ahead meets that condition, so two nodes never answer each other endlessly.
    private bool HasMissedAnnouncement(SyncPeer peer, Position announced)
    {
        if (peer.Kind != PeerKind.Original || peer.Announced is not { } before) return false;
        if (!announced.All(context.Replica.Contains)) return false;
        return announced.Equals(before) || NewestIndexOf(announced) < NewestIndexOf(before);
    }

    /// <summary>Returns the highest local index among a peer's heads, or -1 if none of them is known here.</summary>
    /// <remarks>The result does not fall while the peer's replica only grows, because a replica's newest entry is always a head.</remarks>
    public int NewestIndexOf(IEnumerable<ContentHash> tips) =>
        tips.Aggregate(-1, (newest, tip) => context.Replica.TryIndex(tip, out int index) ? Math.Max(newest, index) : newest);

    /// <summary>
    /// Announces the local frontier to the peer. A peer that is far behind is sent an intermediate frontier instead, so that it catches up in stages.
    /// </summary>
    public void AnnounceTo(SyncPeer peer) => AnnounceTo(peer, FrontierFor(peer));

    /// <summary>Sends the given hashes as a frontier, without recording an announcement. They need not be the real heads.</summary>
    public void SendFrontier(SyncPeer peer, Position tips)
    {
        if (!peer.TakesEntries)
        {
            context.Send(peer, new SyncMessage.NewFrontier(context.Replica.Id, tips));
            return;
        }
        EntriesWriter.WriteAnnouncement(tips, [], context.ResetBuffer());
        context.SendBuffer(peer);
    }

    /// <summary>Makes an incompatible peer stop requesting entries, by announcing a frontier that the peer already has.</summary>
    /// <remarks>
    /// An incompatible peer follows the rules of another release of the TypeScript implementation for this object.
    /// An Hhs.Actors peer also gets the first few entries that it lacks, so that it can detect the incompatibility itself.
    /// </remarks>
    public void WithdrawFromIncompatible(SyncPeer peer)
    {
        var tips = FrontierKnownTo(peer, context.Replica.Id);
        if (!peer.TakesEntries || !context.MayServe(peer))
        {
            SendFrontier(peer, tips);
            return;
        }
        int[] missing = [.. peer.Stage.OldestMissing(tips, context.Replica, FinalEntriesMax)
            .Select(hash => context.Replica.TryIndex(hash, out int index) ? index : 0)];
        EntryTexts.TryRead(context, missing, FinalEntriesMax, FinalBytesMax, out var entries);
        EntriesWriter.WriteAnnouncement(tips, entries, context.ResetBuffer());
        context.SendBuffer(peer);
    }

    /// <summary>Announces the frontier to the peer if it differs from the last announcement.</summary>
    public void AnnounceIfChanged(SyncPeer peer)
    {
        var target = FrontierFor(peer);
        if (!target.Equals(peer.LastSent)) AnnounceTo(peer, target);
    }

    /// <summary>Like <see cref="AnnounceIfChanged"/>, but includes the entries that the peer lacks if they are few.</summary>
    public void PushIfChanged(SyncPeer peer)
    {
        var target = FrontierFor(peer);
        if (!target.Equals(peer.LastSent)) PushOrAnnounce(peer, target);
    }

    /// <summary>Sends a device an encoded announcement of the heads of the log's first <paramref name="count"/> entries.</summary>
    public void SendPush(SyncPeer device, Position heads, int count, byte[] message)
    {
        (device.LastSent, device.LastSentAt, device.Repeats) = (heads, context.Now, 0);
        device.SentCount = device.LastSentCount = count;
        context.SendBytes(device, message);
    }

    private Position FrontierFor(SyncPeer peer)
    {
        // A peer that is not served hears only which of its own heads have arrived.
        if (!context.MayServe(peer)) return peer.Announced is { } own && own.All(context.Replica.Contains) ? own : FrontierKnownTo(peer, context.Replica.Id);
        // A partial copy gets no stages. It downloads no history, and would take the old heads of a stage for entries that it lacks.
        if (IsSilent(peer) || peer.PartRequests.IsFollowing) return peer.Stage.FullFrontier(context.Replica);
        return peer.Stage.FrontierToAnnounce(peer.Announced, context.Replica);
    }

    // Returns true for a TypeScript peer that has announced no frontier for a while after joining.
    // Such a peer announces nothing to nodes that are not on its allow list, but it still accepts their entries.
    private bool IsSilent(SyncPeer peer) =>
        peer.Kind == PeerKind.Original && peer.Announced is null && peer.KnownHeads.Count == 0 && context.Now - peer.JoinedAt >= SilentAfter;

    // Returns a frontier that contains only entries that the peer already has.
    private static Position FrontierKnownTo(SyncPeer peer, ContentHash id) => peer.KnownHeads.Count > 0 ? peer.KnownHeads : Position.Of(id);

    private void AnnounceTo(SyncPeer peer, Position target)
    {
        // Send nothing while the peer's send buffer is full, so that frontiers do not pile up. The peer gets the latest frontier when the buffer drains.
        peer.IsFrontierPending = peer.InFlight >= _settings.InFlightBytesPerPeerMax;
        if (peer.IsFrontierPending || context.IsBlocked(peer)) return;
        RecordAnnouncement(peer, target);
        SendFrontier(peer, target);
    }

    private void RecordAnnouncement(SyncPeer peer, Position target)
    {
        // A peer that has announced nothing yet may still be downloading the object's first entry, and then drops this frontier.
        // Remember to reply when it announces its own frontier.
        peer.MayHaveMissedFrontier = peer.Announced is null;
        if (peer.NeedsReceipt && IsReceipt(peer, target)) peer.NeedsReceipt = false;
        peer.NeedsResend = false;
        peer.IsHashUnanswered = false;
        peer.Repeats = target.Equals(peer.LastSent) ? peer.Repeats + 1 : 0;
        peer.LastSent = target;
        peer.LastSentAt = context.Now;
        if (target.Count == WireLimits.HashesMax) ScheduleNextPart(peer);
        else peer.NextPartAt = null;
        if (peer.Role != PeerRole.Mesh)
        {
            peer.LastSentCount = NewestIndexOf(target) + 1;
            peer.SentCount = target.Equals(context.Replica.Frontier) ? peer.LastSentCount : 0;
            return;
        }
        peer.LastSentCount = context.Replica.Count;
        foreach (var tip in target.Hashes) peer.ExchangedHeads.Add(tip);
    }

    // Returns whether the frontier being sent (target) confirms that this node has all of the peer's heads.
    // It is not enough that the replica has those heads, because another thread may have added them after target was computed.
    private bool IsReceipt(SyncPeer peer, Position target) =>
        peer.Announced is { } announced && announced.All(context.Replica.Contains) && NewestIndexOf(announced) <= NewestIndexOf(target);

    private static readonly SyncTimer KeepAliveTimer = new(SyncTimerKind.KeepAlive);
    private static readonly SyncTimer PartTimer = new(SyncTimerKind.Part);
    private static readonly SyncTimer ReceiptTimer = new(SyncTimerKind.Receipt);
    private static readonly SyncTimer SilentTimer = new(SyncTimerKind.Silent);
    private const int ReceiptAfterEntries = 32;
    private const int RelayReceiptHeadsMax = 4;
    private const int GapEntriesMax = 256;
    private const int NarrowTipsMax = 64;
    private const int FinalEntriesMax = 4, FinalBytesMax = 16 << 10;

    /// <summary>
    /// The delay before this node confirms received entries by sending its frontier. One confirmation then covers entries that arrive in quick succession.
    /// </summary>
    public static readonly TimeSpan ReceiptDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>The time without a push from a relay after which its entries are confirmed.</summary>
    private static readonly TimeSpan BurstPause = TimeSpan.FromSeconds(1);

    /// <summary>The same time if the entries have many heads. Many members are then writing, and a busy relay pauses for longer.</summary>
    private static readonly TimeSpan WideBurstPause = TimeSpan.FromSeconds(10);

    /// <summary>A TypeScript peer that has announced no frontier within this time is assumed never to announce one.</summary>
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PartIntervalMin = TimeSpan.FromSeconds(1);
}
