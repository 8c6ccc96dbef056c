using System.Diagnostics;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>State machine that syncs a partial copy of an object with peers that have a full copy.</summary>
/// <remarks>
/// <para>It replaces <see cref="TopicSync"/> for partial copies, and likewise turns inputs into effects without a clock, socket or thread.
/// <see cref="BaseDownload"/> downloads a trusted, signed snapshot, and <see cref="BaseFollower"/> applies the later entries.</para>
/// <para>A peer without support for partial sync could mistake this copy for a full one. So such a peer receives no messages.
/// Source: docs/internals/sync.md#parts.</para>
/// </remarks>
internal sealed class PartSync
{
    private readonly PartContext _context;
    private readonly BaseFollower _follower;
    private readonly BaseDownload _download;
    private readonly Outbox _outbox;
    private readonly IPartReplica _replica;
    private readonly SyncSettings _settings;
    // The peers that wait because the maximum number of peers is already active.
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];
    private readonly SavedWorkBudgets _savedBudgets;

    /// <summary>Creates the sync machine of one partial copy.</summary>
    /// <param name="replica">The partial copy.</param>
    /// <param name="random">The random source for request ids.</param>
    /// <param name="settings">The limits and timeouts.</param>
    /// <param name="rebaseAfter">
    /// The copy switches to a newer snapshot once that snapshot is this many entries ahead of the current one.
    /// It switches earlier if an entry cannot be applied.
    /// </param>
    public PartSync(IPartReplica replica, IRandomSource random, SyncSettings settings, int rebaseAfter = 1_024)
    {
        (_replica, _settings, _savedBudgets) = (replica, settings, new(settings.PeersMax));
        _context = new(replica, random, settings);
        _follower = new(_context);
        _download = new(_context, rebaseAfter);
        _outbox = new(_context);
    }

    /// <summary>The number of active peers that support partial sync.</summary>
    public int Peers => _context.Peers.Count;

    /// <summary>The key ids of the peers whose signed snapshots are not trusted.</summary>
    public IReadOnlyList<KeyId> UntrustedKeys => [.. _context.Peers.Values
        .Select(peer => peer.Claim)
        .OfType<SignedSnapshot>()
        .Where(claim => !_replica.Trusts(claim))
        .Select(claim => claim.Author.KeyId)
        .Distinct()];

    /// <summary>The sync progress of the partial copy, relative to the trusted peers that have a full copy.</summary>
    public SyncProgress Progress
    {
        get
        {
            int baseEntries = _replica.Base?.Entries ?? 0;
            var fullPeers = _context.Peers.Values.Where(peer => !peer.IsPart && !_context.IsBanned(peer)).ToList();
            var claims = fullPeers.Select(peer => peer.Claim).OfType<SignedSnapshot>().Where(_replica.Trusts).ToList();
            // Count the peers that are ahead of this copy.
            // Such a peer's snapshot has at least as many entries as this copy's snapshot, and a head that this copy lacks.
            int behind = claims.Count(claim => claim.Head.Entries >= baseEntries && !claim.Head.Tips.All(_replica.Contains));
            bool isInProgress = _download.IsReplacingBase || _follower.HasPendingRequest || _replica.HasMissingRanges || fullPeers.Any(_follower.ExpectsMore);
            return new(claims.Count, fullPeers.Count(peer => peer.Claim is null), behind, 0, isInProgress) { Untaken = _replica.UnconfirmedWrites.Count };
        }
    }

    /// <summary>Handles one input and returns the effects to perform, in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        _context.Now = input.Now;
        switch (input)
        {
            case SyncInput.Awaited: _download.Hurry(); break;
            case SyncInput.Drained i:
                _context.Unsent.OnDrained(i.Peer, i.Bytes);
                // The count of unsent bytes restarts at zero when a peer becomes active again.
                // These bytes may have been queued before that restart, so do not let the count go negative.
                if (_context.Peers.TryGetValue(i.Peer, out var drained)) drained.InFlight -= Math.Min(i.Bytes, drained.InFlight);
                break;
            case SyncInput.EntriesAdmitted { Entries.Count: 0 }: if (_download.OnBaseReplaced()) OnBaseReplaced(); break;
            case SyncInput.EntriesAdmitted i:
                _follower.OnAdmitted(i.Entries);
                foreach (var each in _context.Peers.Values) if (_outbox.IsPeerBehind(each)) ResetRetryDelay(each);
                break;
            case SyncInput.EntryDeferred i: if (!_download.OnDeferred(i.Entry)) _follower.OnDeferred(i.Entry); break;
            case SyncInput.EntryRefused i: OnRefused(i); break;
            case SyncInput.MessageArrived i:
                if (_context.Peers.TryGetValue(i.Peer, out var peer) && !_context.IsBanned(peer)) OnMessage(peer, i.Message);
                break;
            case SyncInput.PartResponse: break;   // A partial copy serves no requests.
            case SyncInput.PeerJoined i: OnJoined(i); break;
            case SyncInput.PeerLeft i: OnLeft(i); break;
            // Nothing to retry. A partial copy drops the entries that it cannot validate yet, because the next snapshot will include them.
            case SyncInput.RetryDeferred: break;
            case SyncInput.TimerFired i: OnTimer(i.Timer); break;
            default: throw new UnreachableException(input.GetType().Name);
        }
        _download.Pump();
        if (_replica.Base is not null && !_download.IsReplacingBase) _follower.Pump();
        foreach (var each in _context.Peers.Values) _outbox.Pump(each);
        return _context.TakeEffects();
    }

    private void OnBaseReplaced()
    {
        _follower.OnBaseReplaced();
        foreach (var peer in _context.Peers.Values)
        {
            peer.SentEntries.IntersectWith(_replica.UnconfirmedWrites.Select(entry => entry.Hash));
            SendHeads(peer);
        }
    }

    private void OnRefused(SyncInput.EntryRefused input)
    {
        if (_download.OnRefused(input.Entry, input.Why)) _context.Emit(new SyncEffect.Issue(input.Why));
        else if (_follower.OnRefused(input.Entry) is { } from && _context.Peers.TryGetValue(from, out var peer))
            peer.WastedWork.Spend(WastedWorkBudget.ValidationCost, _context.Now);
    }

    private void OnJoined(SyncInput.PeerJoined joined)
    {
        if (!joined.TakesParts || _context.Peers.ContainsKey(joined.Peer)) return;
        if (_context.Peers.Count < _settings.PeersMax) AddPeer(joined);
        else
        {
            _waiting[joined.Peer] = joined;
            _context.ScheduleTimer(PartContext.KeepAlive, _context.Now + SlotDuration);
        }
    }

    // Only a limited number of peers can be active, so this method swaps active peers with waiting ones.
    // A peer stays active once it has sent a trusted snapshot. The others take turns, so that each has a chance to send one.
    private void RotateSlots()
    {
        var idle = _context.Peers.Values.Where(peer => peer.JoinedAt + SlotDuration <= _context.Now && !(peer.Claim is { } claim && _replica.Trusts(claim)));
        foreach (var peer in idle.Take(_waiting.Count).ToArray())
        {
            _context.Peers.Remove(peer.Id);
            _savedBudgets.Save(peer.KeyId, peer.WastedWork);
            CancelRequests(peer);
            AddNextPeer();
            _waiting[peer.Id] = new(peer.Id, PeerKind.Native, _context.Now) { TakesParts = true, KeyId = peer.KeyId };
        }
        if (_waiting.Count > 0) _context.ScheduleTimer(PartContext.KeepAlive, _context.Now + SlotDuration);
    }

    private void AddNextPeer()
    {
        var next = _waiting.GetAt(0).Value;
        _waiting.RemoveAt(0);
        AddPeer(next);
    }

    private void AddPeer(SyncInput.PeerJoined joined)
    {
        var peer = new PartPeer(joined.Peer, joined.KeyId)
        {
            JoinedAt = _context.Now, RetryDelay = FirstRetryDelay, RetryAt = _context.Now + FirstRetryDelay, WastedWork = _savedBudgets.Restore(joined.KeyId),
        };
        _context.Peers.Add(peer.Id, peer);
        Subscribe(peer);
        _context.ScheduleTimer(PartContext.KeepAlive, peer.RetryAt);
    }

    private void OnLeft(SyncInput.PeerLeft left)
    {
        _waiting.Remove(left.Peer);
        if (!_context.Peers.Remove(left.Peer, out var peer)) return;
        _savedBudgets.Save(peer.KeyId, peer.WastedWork);
        CancelRequests(peer);
        if (_waiting.Count > 0) AddNextPeer();
    }

    private void OnTimer(SyncTimer timer)
    {
        _context.OnTimerFired(timer);
        _download.CheckTimeouts();
        _follower.CheckTimeout();
        RotateSlots();
        foreach (var peer in _context.Peers.Values)
        {
            if (_context.IsBanned(peer)) continue;
            if (_context.Now >= peer.RetryAt) Retry(peer);
            _context.ScheduleTimer(PartContext.KeepAlive, peer.RetryAt);
        }
        if (timer.Kind != SyncTimerKind.Fetch) return;
        // Request timeouts and back-offs share one timer, which has fired for the earliest deadline. Set it again for the remaining deadlines.
        if (_download.IsReplacingBase || _follower.HasPendingRequest) _context.ScheduleTimer(PartContext.Fetch, _context.Now + _settings.StallTimeout);
        foreach (var peer in _context.Peers.Values) if (peer.NotBefore > _context.Now) _context.ScheduleTimer(PartContext.Fetch, peer.NotBefore);
    }

    // Resends messages that may have been lost or sent too early, with exponential back-off.
    private void Retry(PartPeer peer)
    {
        // Penalty points decay, so that occasional lost responses over days do not get an honest peer banned.
        if (peer.PenaltyPoints > 0) peer.PenaltyPoints--;
        // Resend the entries first. They are sent only while the peer's send buffer is empty, and the messages below would fill it.
        _outbox.Resend(peer);
        if (HasNoClaim(peer) || peer.HasUnreadAnnouncement) Subscribe(peer);
        else if (!_replica.Frontier.Equals(peer.SentFrontier)) SendHeads(peer);
        peer.RetryDelay = Backoff.Next(peer.RetryDelay, RetryDelayMax);
        peer.RetryAt = _context.Now + peer.RetryDelay;
    }

    private static bool HasNoClaim(PartPeer peer) => peer.Claim is null || !peer.States.Contains(peer.ClaimRoot);

    // Sends this copy's heads, and subscribes to the peer's snapshots.
    // A retry repeats both messages, because the peer ignores them until this node is one of its active peers.
    private void Subscribe(PartPeer peer)
    {
        if (_context.IsFull(peer)) return;
        peer.SubscribedAt = _context.Now;
        SendHeads(peer);
        _context.Send(peer, new PartMessage.Follow());
    }

    private void ResetRetryDelay(PartPeer peer)
    {
        if (peer.RetryDelay == FirstRetryDelay) return;
        peer.RetryDelay = FirstRetryDelay;
        peer.RetryAt = _context.Now + FirstRetryDelay;
        _context.ScheduleTimer(PartContext.KeepAlive, peer.RetryAt);
    }

    private void SendHeads(PartPeer peer)
    {
        if (_replica.Frontier.Count is 0 or > PartMessage.TipsMax || _context.IsFull(peer)) return;
        peer.SentFrontier = _replica.Frontier;
        _context.Send(peer, new PartMessage.Stands(_replica.Frontier));
    }

    private void OnMessage(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (PartMessage.IsPartMessage(bytes.Span)) OnPart(peer, bytes);
        else if (EntriesMessage.IsEntriesMessage(bytes.Span)) OnEntries(peer, bytes);
        else if (!SyncMessage.TryDecode(bytes.Span, out var message, out var why)) Charge(peer, why, Penalties.Malformed);
        // Only frontier announcements are handled. Requests are ignored, because peers expect no response from a node with a partial copy.
        else if (message is SyncMessage.NewFrontier announcement && announcement.DagId == _replica.Id)
            _follower.OnFrontier(peer, announcement.Frontier, [], _download.IsReplacingBase);
        // A peer syncs with a limited number of nodes at a time, so it may have ignored this node's subscription.
        // An ordinary sync message shows that the peer is listening now. So subscribe again if the peer has sent no usable snapshot.
        if (PartMessage.IsPartMessage(bytes.Span) || peer.IsPart || !HasNoClaim(peer) || _context.IsBanned(peer)) return;
        if (_context.Now - peer.SubscribedAt >= FirstRetryDelay) Subscribe(peer);
    }

    private void OnPart(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (!PartMessage.TryRead(bytes, out var message, out var why))
        {
            _download.CancelRequests(peer);   // The unreadable message may have been the pending response.
            _context.Fail(peer, why, Penalties.Malformed);
            return;
        }
        switch (message)
        {
            case PartMessage.Answer m: _download.OnResponse(peer, m.Number, m); break;
            case PartMessage.Claim m:
                _download.OnClaim(peer, m.Snapshot);
                _follower.OnClaim(peer);
                break;
            case PartMessage.Covered m: _download.OnResponse(peer, m.Number, m); break;
            // Ignore requests. They come from another partial copy, and this node has no snapshots to serve.
            case PartMessage.Ask or PartMessage.AskChanges or PartMessage.Covers or PartMessage.Follow: break;
            case PartMessage.Decline m: _download.OnResponse(peer, m.Number, m); break;
            case PartMessage.Stands m: peer.IsPart = m.Tips.Count > 0; break;
            default: throw new UnreachableException(message.GetType().Name);
        }
        if (_context.IsBanned(peer)) CancelRequests(peer);
    }

    private void OnEntries(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (!EntriesMessage.TryOpen(bytes, out var message, out var why)) Charge(peer, why, Penalties.Malformed);
        else if (message.Kind == EntriesMessage.Response) _follower.OnResponse(peer, message, _download.IsReplacingBase);
        else if (message.Kind == EntriesMessage.Announcement && peer.WastedWork.IsOverdrawn(_context.Now))
        {
            // The peer has caused too much wasted work, so drop its entries unread. The next snapshot will include the valid ones.
            // If none of them was new, no snapshot follows. So the next retry asks for the peer's current one.
            _context.IsBehind = peer.HasUnreadAnnouncement = true;
            ResetRetryDelay(peer);
        }
        else if (message.Kind == EntriesMessage.Announcement)
        {
            if (message.TryRead(out var entries, out var frontier, out why)) _follower.OnFrontier(peer, frontier, entries, _download.IsReplacingBase);
            else Charge(peer, why, Penalties.Malformed);
        }
        if (_context.IsBanned(peer)) CancelRequests(peer);
    }

    private void Charge(PartPeer peer, Reject why, int charge)
    {
        _context.Charge(peer, why, charge);
        if (_context.IsBanned(peer)) CancelRequests(peer);
    }

    private void CancelRequests(PartPeer peer)
    {
        _download.CancelRequests(peer);
        _follower.CancelRequest(peer);
    }

    // The delay before the first retry. It is short, because the peer may have missed the first messages while it was opening the object.
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromMinutes(10);
    // How long a peer stays active before a waiting peer may replace it. A peer may need this long to build its first snapshot.
    private static readonly TimeSpan SlotDuration = TimeSpan.FromSeconds(10);
}
