using System.Diagnostics;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>State machine that syncs one object with all its peers: it announces heads, downloads missing entries, and answers requests.</summary>
/// <remarks>
/// <para>
/// A node has one instance for each object that it syncs. The caller passes each event to <see cref="Advance"/> as a <see cref="SyncInput"/>:
/// a peer joined or left, a message arrived, a timer fired, or the object admitted, refused or deferred entries.
/// The result is a list of <see cref="SyncEffect"/> values, such as messages to send, timers to set, and entries for the object to validate.
/// </para>
/// <para>
/// The class has no clock, socket or thread, and is not thread-safe. The caller passes one input at a time, and carries out the effects in order.
/// Time comes from the inputs and randomness from <see cref="IRandomSource"/>, so a run can be repeated exactly.
/// </para>
/// <para>
/// Invariants: the machine only reads the replica, through <see cref="ISyncReplica"/>. Validating and storing entries is the object's job.
/// An entry is offered to the object only after its predecessors. <see cref="SyncSettings"/> limits all memory that a peer can occupy.
/// Invalid input from a peer causes penalty points instead of an exception.
/// </para>
/// <para>
/// The work is delegated. <see cref="Gossip"/> and <see cref="Plumtree"/> announce and push new entries. <see cref="Fetcher"/> downloads entries,
/// and <see cref="SyncResponder"/> answers requests. <see cref="PartRequestQueue"/> serves partial copies,
/// and <see cref="PeerSlots"/> limits the number of peers. <see cref="ObjectSync"/> downloads the create entry before this machine starts.
/// With a login, a server uses <see cref="DeviceFanOut"/>, <see cref="DeviceTurns"/> and <see cref="EarlyWrites"/>.
/// A device uses <see cref="ServerUplink"/>.
/// </para>
/// <para>Source: docs/protocol/sync-messages.md, docs/internals/sync.md.</para>
/// </remarks>
internal sealed class TopicSync
{
    private readonly SyncContext _context;
    private readonly PendingEntries _pending;
    private readonly Fetcher _fetcher;
    private readonly AncestorFetcher _ancestors;
    private readonly Gossip _gossip;
    private readonly PartRequestQueue _parts;
    private readonly PeerSlots _slots;
    private readonly SyncResponder _responder;
    private readonly Plumtree _tree;
    private readonly DeviceFanOut _fanOut;
    private readonly DeviceTurns _turns;
    private readonly EarlyWrites _earlyWrites;
    private readonly ServerUplink _uplink;
    private readonly HashSet<SyncPeer> _postponed = [];   // The peers with a postponed announcement.
    private bool _isRetryDue;
    private TimeSpan _retryFrom;

    /// <summary>Creates the sync state machine for one object.</summary>
    public TopicSync(ISyncReplica replica, IRandomSource random, SyncSettings settings)
        : this(replica, random, settings, new(settings.WaitingBytesOfAllMax))
    {
    }

    /// <summary>
    /// Creates the sync state machine for one object.
    /// Its buffered entries count towards <paramref name="nodeBudget"/>, a memory limit shared with other objects.
    /// Call <see cref="Release"/> at the end to free that memory.
    /// </summary>
    internal TopicSync(ISyncReplica replica, IRandomSource random, SyncSettings settings, WaitingEntriesBudget nodeBudget)
    {
        _context = new(replica, random, settings);
        _pending = new(replica, settings, nodeBudget) { IsSource = _context.Sources.ContainsKey };
        _tree = new(_context);
        _fetcher = new(_context, _pending, _tree);
        _ancestors = new(_context);
        _gossip = new(_context, _tree);
        _responder = new(_context);
        _parts = new(_context, _gossip, _responder);
        _fanOut = new(_context, _gossip);
        _turns = new(_context, _pending, _fetcher);
        _earlyWrites = new(_context, _pending);
        _uplink = new(_context, _gossip);
        _slots = new(_context, OnActivated, OnDeactivated);
    }

    /// <summary>The number of incoming entries that are not in the replica yet, including those that wait for another object's data.</summary>
    public int PendingEntries => _pending.Count + _pending.Deferred.Count;

    /// <summary>Whether an incoming entry waits for another object's data.</summary>
    internal bool HasDeferredEntries => _pending.Deferred.Count > 0;

    /// <summary>The size in bytes of the downloaded payloads whose entries are not in the replica yet.</summary>
    public int PendingPayloadBytes => _pending.PayloadBytes;

    /// <summary>The number of known predecessor hashes whose headers have not arrived.</summary>
    internal int MissingHeaderCount => _pending.MissingHeaders.Count;

    /// <summary>The number of peers that are actively syncing the object. Peers that wait because <c>PeersMax</c> is reached do not count.</summary>
    public int Peers => _context.Peers.Count;

    /// <summary>The last time that an entry was added to the replica, or a request or response arrived. Announcements without entries do not count.</summary>
    public TimeSpan LastActive { get; private set; }

    /// <summary>Whether the machine can be discarded without interrupting any work.</summary>
    /// <remarks>
    /// No entry is pending, no request or response is running, and no announced entry is missing.
    /// No peer is subscribed to snapshots.
    /// </remarks>
    public bool IsIdle =>
        _pending.Count == 0 && _pending.Deferred.Entries.Count == 0 && !_fetcher.IsBusy
        && _context.Peers.Values.All(IsPeerIdle);

    /// <summary>Returns the progress of the sync with the connected peers at the given time.</summary>
    public SyncProgress ProgressAt(TimeSpan now) => ProgressAt(now, keys: null);

    /// <summary>Returns the progress of the sync with the peers that have one of the keys, or with all peers if the keys are null.</summary>
    internal SyncProgress ProgressAt(TimeSpan now, IReadOnlyList<ContentHash>? keys)
    {
        int announcedPeers = 0, silentPeers = 0, behind = 0;
        bool inParts = _context.Replica.Count >= _context.Settings.NativeStageEntries;
        foreach (var peer in _context.Peers.Values)
        {
            if (!Counts(peer)) continue;
            if (peer.Announced is not { } announced)
            {
                // Wait for a peer's frontier only shortly after the peer has joined.
                // A frontier that is still missing later was never sent, or was discarded after a failed download.
                if (now - peer.JoinedAt < FirstFrontierTimeout) silentPeers++;
                continue;
            }
            announcedPeers++;
            if (announced.Any(tip => _pending.IsUnknown(tip) && !_pending.Skipped.IsUnwanted(peer.Id, tip))) behind++;
            inParts |= announced.Count == WireLimits.HashesMax;
        }
        int unconfirmed = _context.Replica.Frontier.Count(tip => !IsAnnounced(tip));
        bool expectsNextPart = inParts && now - LastActive < NextStageTimeout;
        // A restored peer can have lost a deferred entry together with its dependency. That entry would otherwise keep the sync waiting for ever.
        bool areDeferredWithdrawn = HasDeferredEntries && announcedPeers > 0 && _context.Peers.Values.Where(Counts).All(OffersNothingNew);
        int waiting = areDeferredWithdrawn ? _pending.Count : PendingEntries;
        return new(announcedPeers, silentPeers, behind, waiting, _fetcher.IsBusy || expectsNextPart) { Untaken = unconfirmed };

        bool OffersNothingNew(SyncPeer peer) => peer is { Announced: { } heads, EarlierParts.Count: 0 } && heads.All(_context.Replica.Contains);

        bool IsAnnounced(ContentHash tip) =>
            _context.Peers.Values.Any(p => p.HasAnnounced(tip) && Counts(p));

        bool Counts(SyncPeer peer) => !_context.IsBlocked(peer) && !peer.HasPartialCopy && IsSelected(peer.KeyId);

        bool IsSelected(KeyId? id) => keys is null || (id is { } key && keys.Contains(key.Hash));
    }

    /// <summary>Processes one input, and returns the effects that the caller must carry out in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        _context.Now = input.Now;
        switch (input)
        {
            case SyncInput.Drained i: OnDrained(i); break;
            case SyncInput.EntriesAdmitted i: OnAdmitted(i); break;
            case SyncInput.EntryDeclined i: OnDeclined(i); break;
            case SyncInput.EntryDeferred i: OnDeferred(i); break;
            case SyncInput.EntryRefused i: OnRefused(i); break;
            case SyncInput.EntrySkipped i: OnSkipped(i); break;
            case SyncInput.FetchDeclined i: FetchDeclined(i.Peer); break;
            case SyncInput.FetchHeaders i: _ancestors.Start(i); break;
            case SyncInput.FetchSkipped:
                _pending.Skipped.ForgetAll();
                _fetcher.OnAnnounced();
                break;
            case SyncInput.MessageArrived i: OnMessage(i); break;
            case SyncInput.PartResponse i:
                if (_context.Peers.TryGetValue(i.Peer, out var recipient)) _parts.SendResult(recipient, i.Message, i.Duration);
                break;
            case SyncInput.PeerJoined i: _slots.Join(i); break;
            case SyncInput.PeerLeft i: OnLeft(i); break;
            case SyncInput.RetryDeferred:
                foreach (var (from, entries) in _earlyWrites.TakeOffers()) Offer(from, entries);
                RetryDeferred();
                break;
            case SyncInput.TimerFired i: OnTimer(i.Timer); break;
            default: throw new UnreachableException(input.GetType().Name);
        }
        if (_pending.HasOffers) OfferReady();
        _turns.Update();
        _fetcher.SendDueRequests();
        return _context.TakeEffects();
    }

    /// <summary>Returns the peer's last announced frontier if it equals the local frontier, and otherwise null.</summary>
    internal Position? AgreedWith(PeerId id)
    {
        if (!_context.Peers.TryGetValue(id, out var peer) || _context.IsBlocked(peer)) return null;
        return _context.Replica.Frontier.Equals(peer.Announced) ? peer.Announced : null;
    }

    /// <summary>Returns true if the peer was sent a frontier. For a device, which takes the heads as its receipt, it must be the current one.</summary>
    internal bool HasGreeted(PeerId id) =>
        _context.Peers.GetValueOrDefault(id) is { LastSent: { } sent } peer && (!peer.IsDevice || sent.Equals(_context.Replica.Frontier));

    /// <summary>Returns true unless the peer was sent the current frontier, and waits for no further receipt.</summary>
    internal bool OwesFrontier(PeerId id)
    {
        if (!_context.Peers.TryGetValue(id, out var peer)) return true;
        if (peer.NeedsReceipt || peer.IsHashUnanswered || peer.MayHaveMissedFrontier) return true;
        return !_context.Replica.Frontier.Equals(peer.LastSent);
    }

    /// <summary>Returns the last frontier announced by the peer with this key, or null if there is no such peer or frontier.</summary>
    internal Position? AnnouncedBy(KeyId key) =>
        _context.Peers.Values.LastOrDefault(peer => peer.KeyId == key)?.Announced;

    /// <summary>Returns the last frontier announced on one connection without its unwanted heads, or null.</summary>
    internal Position? AnnouncedOn(PeerId id) =>
        _context.Peers.GetValueOrDefault(id)?.Announced is { } heads ? _pending.Skipped.WithoutUnwanted(id, heads) : null;

    /// <summary>The local heads that peers have named in earlier parts of a frontier that takes several messages.</summary>
    internal IEnumerable<ContentHash> EarlierParts => _context.Peers.Values.SelectMany(peer => peer.EarlierParts);

    /// <summary>Returns the heads that the peers with a full copy have announced.</summary>
    internal Position[] AnnouncedByAll()
    {
        var peers = _context.Peers.Values.Where(peer => !_context.IsBlocked(peer) && !peer.HasPartialCopy);
        return [.. peers.SelectMany(peer => (Position[])[peer.Announced ?? Position.Empty, peer.EarlierParts]).Where(heads => heads.Count > 0)];
    }

    /// <summary>Like <see cref="AnnouncedBy"/>, for an object that syncs with only one key.</summary>
    internal Position? AnnouncedByLastPeer => _context.Peers.Values.LastOrDefault()?.Announced;

    /// <summary>Returns the machine's memory to the shared budget. Call it when the machine is no longer used.</summary>
    internal void Release() => _pending.Release();

    private bool IsPeerIdle(SyncPeer peer)
    {
        if (peer.CurrentResponse is not null || peer.Requests.Count != 0) return false;
        if (peer.PartRequests.IsFollowing || peer.PartRequests.Count != 0) return false;
        return peer.Announced is null || _context.IsBlocked(peer) || !peer.Announced.Any(_pending.IsUnknown);
    }

    private void OnDrained(SyncInput.Drained input)
    {
        if (!_context.Peers.TryGetValue(input.Peer, out var peer))
        {
            _slots.OnDrained(input.Peer, input.Bytes);
            return;
        }
        int before = peer.InFlight;
        peer.Unsent = peer.Unsent.Without(input.Bytes);
        peer.DrainedBytes += before - peer.InFlight;
        _context.InFlight -= before - peer.InFlight;
        _gossip.OnDrained(peer);
        _parts.Pump(peer);
        _responder.PumpStopped();
        _responder.Pump(peer);
        if (peer.IsDevice) _fanOut.ResumeIfReady(peer);
        else if (peer.Role == PeerRole.Server) _uplink.OnDrained(peer);
    }

    private void OnAdmitted(SyncInput.EntriesAdmitted input)
    {
        LastActive = input.Now;
        SyncPeer? onlySource = null;
        for (int i = 0; i < input.Entries.Count; i++)
        {
            var source = _pending.Admit(input.Entries[i]) is { } from ? _context.Peers.GetValueOrDefault(from) : null;
            if (source is not null) OnDelivered(source, input.Entries[i]);
            onlySource = i == 0 || source == onlySource ? source : null;
        }
        RequestUnblocked();
        _fetcher.ResumeIfPossible();
        _gossip.OnEntriesAdded(input.Entries);
        _fanOut.OnEntriesAdded();
        _uplink.OnEntriesAdded(onlySource);
    }

    private void OnDelivered(SyncPeer peer, ContentHash entry)
    {
        (peer.HasDelivered, peer.Failures) = (true, 0);
        peer.UsefulAt = _context.Now;
        _pending.Declined.GetValueOrDefault(peer.Id)?.ResetBackOff();
        if (peer.IsDevice) _fanOut.OnDelivered(peer, entry);
        if (peer.IsOverShare) _turns.Check(peer);
    }

    private void OnDeferred(SyncInput.EntryDeferred input)
    {
        if (!_earlyWrites.TryKeep(input.Entry)) Defer(input.Entry);
    }

    private void Defer(ContentHash entry)
    {
        _pending.Defer(entry, _context.Now);
        _turns.Recheck();
        _fetcher.ResumeIfPossible();
    }

    // The other object may have grown while the entry could not be offered, for example because its device had left. So it is retried once.
    private void DeferExpiredWrites()
    {
        var expired = _earlyWrites.TakeExpired();
        expired.ForEach(Defer);
        _isRetryDue |= expired.Count > 0;
    }

    // Handles an entry that failed validation. The sender gets no penalty points, because it may only forward entries that it cannot
    // validate itself. Instead, the work is charged to the sender's budget for useless work, which throttles it.
    private void OnRefused(SyncInput.EntryRefused input)
    {
        bool isOtherVersion = input.Why.Code == RejectCode.OtherVersion;
        // Do not blacklist an entry that follows an incompatible protocol version. Instead, syncing with its sender is suspended for a while.
        var source = _pending.Refuse(input.Entry, isPermanent: !isOtherVersion);
        _turns.Recheck();
        RequestUnblocked();
        _fetcher.ResumeIfPossible();
        if (source is not var (from, bytes)) return;
        if (!_context.Peers.TryGetValue(from, out var peer) || peer.IsIncompatible) return;
        bool isFirstRefusal = peer.RefusedCount++ == 0;
        if (isFirstRefusal || isOtherVersion) Penalize(peer, input.Why, Penalties.InvalidEntry);
        peer.WastedWork.Spend(WastedWorkBudget.ValidationCost + WastedWorkBudget.ParseCost(bytes), input.Now);
    }

    private void OnDeclined(SyncInput.EntryDeclined input)
    {
        if (_pending.Decline(input.Entry) is not { } from) return;
        RequestUnblocked();
        _fetcher.ResumeIfPossible();
        _fetcher.OnAnnounced();   // Another peer may have the dropped entries too.
        _turns.Recheck();
        if (!_context.Peers.TryGetValue(from, out var peer))
        {
            _pending.Declined.Remove(from);
            return;
        }
        var retryAt = _pending.Declined[from].ScheduleRetry(input.IsRefused, input.Now);
        _context.ScheduleTimer(new(SyncTimerKind.Fetch), retryAt);
        if (!input.IsRefused) peer.NotBefore = retryAt;
        peer.WastedWork.Spend(WastedWorkBudget.ValidationCost, input.Now);
    }

    private void OnSkipped(SyncInput.EntrySkipped input)
    {
        if (_pending.Skip(input.Entry) is not var (from, bytes)) return;
        _fetcher.ResumeIfPossible();
        _fetcher.OnAnnounced();
        _turns.Recheck();
        if (!_context.Peers.TryGetValue(from, out var peer)) return;
        _context.ScheduleTimer(new(SyncTimerKind.Fetch), _pending.Skipped.Add(from, input.Entry, input.IsWanted, input.Now));
        peer.WastedWork.Spend(WastedWorkBudget.ValidationCost + WastedWorkBudget.ParseCost(bytes), input.Now);
        // The pause gives other peers their turn, because the object may take the same entry from them.
        TimeSpan[] pauseEnds = [peer.NotBefore, input.Now + _context.Settings.BackOffMin, peer.WastedWork.AvailableAt];
        peer.NotBefore = pauseEnds.Max();
    }

    private void FetchDeclined(KeyId key)
    {
        foreach (var id in _pending.Declined.Keys)
        {
            if (!_context.Peers.TryGetValue(id, out var peer) || peer.KeyId != key) continue;
            _pending.Declined.Remove(id);
            peer.NotBefore = _context.Now;
        }
        _fetcher.OnAnnounced();
        _turns.Recheck();
    }

    private void RetryDeclined()
    {
        _pending.Skipped.ForgetDue(_context.Now);
        if (_pending.Skipped.RetryAt is { } next) _context.ScheduleTimer(new(SyncTimerKind.Fetch), next);
        foreach (var declined in _pending.Declined.Values)
        {
            declined.ForgetIfDue(_context.Now);
            if (declined.RetryAt is { } retryAt) _context.ScheduleTimer(new(SyncTimerKind.Fetch), retryAt);
        }
    }

    // Downloads entries again after their predecessor has stopped waiting for another object. During the wait, only their hashes were kept.
    private void RequestUnblocked()
    {
        if (!_pending.Deferred.ForgetUnblocked()) return;
        _fetcher.OnDeferredReleased();
        _turns.Recheck();
    }

    // Resubmits the entries that wait for another object's data, because another object has received entries.
    // The more entries wait, the longer the pause between two retries.
    private void RetryDeferred()
    {
        _isRetryDue = _context.Now < _retryFrom;
        if (_isRetryDue)
        {
            _context.ScheduleTimer(new(SyncTimerKind.Fetch), _retryFrom);
            return;
        }
        _pending.Deferred.OnOtherObjectGrew();
        RequestUnblocked();
        OfferDeferred();
    }

    private void OfferDeferred()
    {
        var waiting = _pending.Deferred.Entries;
        _retryFrom = _context.Now + (10 * waiting.Count * WastedWorkBudget.ValidationCost);
        foreach (var group in waiting.GroupBy(entry => entry.From))
            Offer(group.Key, [.. group.Select(entry => entry.Entry)]);
    }

    private void Offer(PeerId from, IReadOnlyList<Entry> entries) =>
        _context.Emit(new SyncEffect.Offer(from, entries) { Sender = _context.Peers.GetValueOrDefault(from)?.KeyId });

    private void OnActivated(SyncPeer peer, SyncInput.PeerJoined joined)
    {
        if (_context.CheckIncompatible(peer)) return;
        // Renew the peer's subscription to snapshots, because it missed those sent while it was on the waiting list.
        if (joined.IsFollowing) _parts.Follow(peer);
        if (peer.IsDevice) _fanOut.Add(peer);
        else if (peer.Role == PeerRole.Server) _uplink.Add(peer);
        if (joined.Heads is { } heads) peer.Stage.OnPeerFrontier(heads, _context.Replica);
        if (peer.IsDevice && joined.AgreedHeads is { } agreed && _gossip.TryJoinWithHeads(peer, agreed)) _fanOut.OnHandedOver(peer);
        else _gossip.OnPeerJoined(peer);
    }

    private void OnDeactivated(SyncPeer peer)
    {
        _context.Cancel(new(SyncTimerKind.Pace, peer.Id));
        _fetcher.Abandon(peer, hasLeft: true);
        _ancestors.OnPeerLeft(peer);
        _pending.Declined.Remove(peer.Id);
        _pending.Skipped.Forget(peer.Id);
        _postponed.Remove(peer);
        _fanOut.Remove(peer);
        _turns.Remove(peer);
        _uplink.Remove(peer);
        _responder.OnPeerLeft(peer);
    }

    private void OnLeft(SyncInput.PeerLeft input)
    {
        if (!_slots.Leave(input.Peer)) return;
        _pending.Deferred.OnPeerLeft(input.Peer, _context.Now);
        _slots.FillFreeSlot();
    }

    private void OnTimer(SyncTimer timer)
    {
        _context.OnTimerFired(timer);
        switch (timer.Kind)
        {
            case SyncTimerKind.Announce:
                _gossip.AnnounceToAll();
                _fanOut.RunDueRound();
                _uplink.SendDuePushes();
                break;
            case SyncTimerKind.Fetch:
                DeferExpiredWrites();
                RetryDeclined();
                _fetcher.CheckTimeouts();
                _turns.Recheck();
                _ancestors.CheckTimeouts();
                if (_isRetryDue) RetryDeferred();
                ProcessPostponed();
                _slots.RotateIdlePeers();
                break;
            case SyncTimerKind.KeepAlive:
                _pending.Deferred.EvictExpired(_context.Now);
                // Deferred entries are normally retried when another object changes.
                // Some wait for entries of this same object, so retry them periodically too.
                OfferDeferred();
                _fetcher.ForgetOrphans();
                _fetcher.OnAnnounced();
                _turns.Recheck();
                _fanOut.RequestRound();
                _gossip.RepeatAnnouncements();
                DecayPenalties();
                bool hasPendingEntries = _pending.Count + _pending.Deferred.Entries.Count > 0;
                if (hasPendingEntries) _context.ScheduleTimer(timer, _context.Now + _context.Settings.KeepAliveEvery);
                break;
            case SyncTimerKind.Lazy: _gossip.AnnounceToLazyPeers(); break;
            case SyncTimerKind.Pace:
                if (timer.Peer is not { } id || !_context.Peers.TryGetValue(id, out var peer)) break;
                _responder.Pump(peer);
                _parts.Pump(peer);
                break;
            case SyncTimerKind.Part: _gossip.AnnounceNextPart(); break;
            case SyncTimerKind.Receipt:
                _gossip.SendReceipts();
                _uplink.SendConfirmations();
                break;
            case SyncTimerKind.Silent: _gossip.AnnounceToSilentPeers(); break;
            default: throw new UnreachableException(timer.Kind.ToString());
        }
    }

    // Removes one penalty point from each peer, so that occasional lost responses do not add up over days and block an honest peer.
    private void DecayPenalties()
    {
        foreach (var peer in _context.Peers.Values)
        {
            peer.RefusedCount = 0;
            if (peer.PenaltyPoints > 0 && !_context.IsBlocked(peer)) peer.PenaltyPoints--;
        }
    }

    private void ProcessPostponed()
    {
        foreach (var peer in _postponed.ToArray())
        {
            if (peer.WastedWork.IsOverdrawn(_context.Now))
            {
                // The peer is still throttled, so set the timer again. The timer has several uses, and fired early for another one.
                _context.ScheduleTimer(new(SyncTimerKind.Fetch), peer.WastedWork.AvailableAt);
                continue;
            }
            var message = peer.PostponedAnnouncement!;
            peer.PostponedAnnouncement = null;
            _postponed.Remove(peer);
            OnMessage(new(peer.Id, message, _context.Now));
        }
    }

    private void OnMessage(SyncInput.MessageArrived input)
    {
        if (!_context.Peers.TryGetValue(input.Peer, out var peer))
        {
            if (!_slots.TryReplaceIdle(input.Peer)) return;
            if (!_context.Peers.TryGetValue(input.Peer, out peer)) return;
        }
        if (_context.IsBlocked(peer)) return;
        if (EntriesMessage.IsEntriesMessage(input.Message.Span))
        {
            OnEntries(peer, input.Message);
            return;
        }
        if (peer.Kind == PeerKind.Native && PartMessage.IsPartMessage(input.Message.Span))
        {
            if (_context.RefusesRequestOf(peer)) return;
            LastActive = input.Now;
            if (_parts.Receive(peer, input.Message) is var (error, points)) Penalize(peer, error, points);
            return;
        }
        if (!SyncMessage.TryDecode(input.Message.Span, out var message, out var why))
        {
            Penalize(peer, why, Penalties.Malformed);
            return;
        }
        if (message is SyncMessage.HeaderRequest or SyncMessage.InitRequest or SyncMessage.PayloadRequest && _context.RefusesRequestOf(peer)) return;
        bool isActivity = message is not (SyncMessage.NewFrontier or SyncMessage.Prune or SyncMessage.SameFrontier or SyncMessage.Unknown);
        if (isActivity) LastActive = input.Now;
        switch (message)
        {
            case SyncMessage.CancelRequest m: _responder.CancelRequest(peer, m.RequestId); break;
            case SyncMessage.HeaderBatch m: OnHeaderBatch(peer, m); break;
            case SyncMessage.HeaderRequest m:
                _tree.OnHeaderRequest(peer);
                if (peer.IsDevice) _fanOut.OnHeaderRequest(peer, m.Start);
                _responder.OnRequest(peer, m);
                break;
            case SyncMessage.HeaderResponseMeta m:
                if (!_ancestors.TryTake(peer, m)) _fetcher.OnHeaderMeta(peer, m);
                break;
            case SyncMessage.InitRequest m: _responder.OnInitRequest(peer, m); break;
            case SyncMessage.InitResponse: break;   // The create entry is requested from several peers, so late responses are normal.
            case SyncMessage.NewFrontier m:
                // Ignore a frontier of another object. The TypeScript implementation can send the frontiers of several objects on this object's channel.
                if (m.DagId != _context.Replica.Id) break;
                if (peer.WastedWork.IsOverdrawn(_context.Now)) Postpone(peer, input.Message);
                else OnFrontier(peer, m.Frontier, _fetcher.HasUnknown(m.Frontier));
                break;
            case SyncMessage.PayloadMsg m: _fetcher.OnPayload(peer, m, input.Message.Length); break;
            case SyncMessage.PayloadRequest m: _responder.OnRequest(peer, m); break;
            case SyncMessage.PayloadResponseMeta m: _fetcher.OnPayloadMeta(peer, m); break;
            case SyncMessage.Prune: _tree.OnPrune(peer); break;
            case SyncMessage.SameFrontier m: OnSameFrontier(peer, m); break;
            case SyncMessage.Unknown: break;
            default: throw new UnreachableException(message.GetType().Name);
        }
        if (peer.IsDevice) _fanOut.ResumeIfReady(peer);
        if (_context.IsBlocked(peer)) Block(peer);
    }

    private void OnHeaderBatch(SyncPeer peer, SyncMessage.HeaderBatch batch)
    {
        if (!_ancestors.TryTake(peer, batch)) _fetcher.OnHeaderBatch(peer, batch);
    }

    private void OnEntries(SyncPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (EntriesMessage.IsAnnouncement(bytes.Span) && peer.WastedWork.IsOverdrawn(_context.Now))
        {
            Postpone(peer, bytes);
            return;
        }
        if (!EntriesMessage.TryOpen(bytes, out var message, out var why))
            _context.Penalize(peer, why, Penalties.Malformed);
        else if (message.Kind == EntriesMessage.Headers)
        {
            LastActive = _context.Now;
            if (message.TryReadHeaders(out var headers, out why))
                OnHeaderBatch(peer, new(message.RequestId!, message.Number, headers));
            else _context.Penalize(peer, why, Penalties.Malformed);
        }
        else if (message.Kind == EntriesMessage.Response)
        {
            LastActive = _context.Now;
            _ancestors.OnOtherResponse(peer);
            _fetcher.OnPackedResponse(peer, message);
        }
        else if (!message.TryRead(out var entries, out var frontier, out why))
            _context.Penalize(peer, why, Penalties.Malformed);
        else
        {
            bool hasUnknown = _fetcher.HasUnknown(frontier);
            if (entries.Count > 0)
            {
                LastActive = _context.Now;
                if (!_fetcher.OnPushedEntries(peer, entries)) _tree.OnDuplicatePush(peer);
            }
            _gossip.RecordPush(peer, entries, hasUnknown);
            OnFrontier(peer, frontier, hasUnknown);
        }
        if (_context.IsBlocked(peer)) Block(peer);
    }

    // Saves the announcement of a peer that is throttled for causing useless work, to process it when the throttling ends.
    // Only the latest is kept, because all missing entries can be found from its frontier.
    private void Postpone(SyncPeer peer, ReadOnlyMemory<byte> announcement)
    {
        peer.PostponedAnnouncement = announcement.ToArray();
        _postponed.Add(peer);
        _context.ScheduleTimer(new(SyncTimerKind.Fetch), peer.WastedWork.AvailableAt);
    }

    private void OnFrontier(SyncPeer peer, Position frontier, bool hasUnknown)
    {
        if (peer.HasPartialCopy)
        {
            _parts.OnHeads(peer, frontier);
            return;
        }
        // Charge an announcement with nothing new to the peer's budget for useless work.
        // Even a message of four bytes can trigger a comparison with thousands of local heads.
        if (!hasUnknown)
        {
            int compared = Math.Min(_context.Replica.Frontier.Count, WireLimits.HashesMax);
            peer.WastedWork.Spend(WastedWorkBudget.TraversalCost(compared), _context.Now);
        }
        _gossip.OnFrontier(peer, frontier, hasUnknown);
        _fetcher.OnAnnounced(peer, frontier);
        if (peer.IsDevice) _turns.Check(peer);
    }

    // Ignoring the message is safe: this node then repeats its frontier, and the peer answers with all its heads.
    private void OnSameFrontier(SyncPeer peer, SyncMessage.SameFrontier message)
    {
        if (peer is not { Role: PeerRole.Mesh, HasPartialCopy: false, LastSent: { } sent }) return;
        if (peer.WastedWork.IsOverdrawn(_context.Now)) return;
        peer.WastedWork.Spend(WastedWorkBudget.TraversalCost(sent.Count), _context.Now);
        if (message != SyncMessage.SameFrontier.Of(sent)) return;
        peer.IsHashUnanswered = false;
        if (sent.Equals(peer.Announced)) return;
        if (peer.InFlight < _context.Settings.InFlightBytesPerPeerMax) _context.Send(peer, message);
        OnFrontier(peer, sent, hasUnknown: false);
    }

    private void Penalize(SyncPeer peer, Reject why, int points)
    {
        _context.Penalize(peer, why, points);
        if (_context.IsBlocked(peer)) Block(peer);
    }

    private void Block(SyncPeer peer)
    {
        // Take back the heads that were announced to an incompatible peer. It will get no responses, so it would keep requesting those entries.
        if (peer.IsIncompatible) _gossip.WithdrawFromIncompatible(peer);
        peer.Announced = null;
        _fetcher.Abandon(peer, hasLeft: false);
        peer.Requests.Clear();
        peer.PartRequests.Clear();
        peer.CurrentResponse = null;
    }

    // Passes the ready entries to the object. Consecutive entries from one peer form one batch, so that the object can store them together.
    private void OfferReady()
    {
        List<Entry>? run = null;
        PeerId? from = null;
        foreach (var entry in _pending.TakeOffers())
        {
            // Skip an entry that was dropped after it was queued, earlier in this call to `Advance`.
            if (!entry.IsLive || entry.State != PendingState.Offered) continue;
            if (run is null || entry.PayloadFrom != from)
            {
                run = [];
                from = entry.PayloadFrom;
                Offer(from!.Value, run);
            }
            run.Add(entry.CompleteEntry!);
        }
    }

    private static readonly TimeSpan FirstFrontierTimeout = TimeSpan.FromSeconds(5);
    internal static readonly TimeSpan NextStageTimeout = TimeSpan.FromSeconds(3);
}
