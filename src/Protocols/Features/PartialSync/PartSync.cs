using System.Diagnostics;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>State machine that syncs a partial copy of an object with peers that have a full copy.</summary>
/// <remarks>
/// It replaces <see cref="TopicSync"/> for partial copies, and likewise turns inputs into effects without a clock, socket or thread.
/// <see cref="BaseDownload"/> downloads a signed snapshot that the owner trusts, and <see cref="BaseFollower"/> applies the later entries.
/// Peers that do not announce support for partial sync receive no messages, so they cannot mistake this copy for a full one. Source: docs/sync.md#parts.
/// </remarks>
internal sealed class PartSync
{
    private readonly PartContext _context;
    private readonly BaseFollower _follower;
    private readonly BaseDownload _download;
    private readonly OwnEntries _own;
    private readonly IPartReplica _replica;
    private readonly SyncSettings _settings;
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];   // The peers that wait for a free slot.
    private readonly OwedWork _owed;

    /// <summary>Creates the sync machine of one partial copy.</summary>
    /// <param name="replica">The partial copy.</param>
    /// <param name="random">The random source for request ids.</param>
    /// <param name="settings">The limits and timeouts.</param>
    /// <param name="moveAfter">The base is replaced when a snapshot has this many more entries, or earlier if an entry cannot be applied.</param>
    public PartSync(IPartReplica replica, IRandomSource random, SyncSettings settings, int moveAfter = 1_024)
    {
        (_replica, _settings, _owed) = (replica, settings, new(settings.PeersMax));
        _context = new(replica, random, settings);
        _follower = new(_context);
        _download = new(_context, moveAfter);
        _own = new(_context);
    }

    /// <summary>The number of active peers that support partial sync.</summary>
    public int Peers => _context.Peers.Count;

    /// <summary>The key ids of the peers whose signed snapshots are not trusted.</summary>
    public IReadOnlyList<KeyId> Doubted => [.. _context.Peers.Values
        .Select(peer => peer.Claim)
        .OfType<StateClaim>()
        .Where(claim => !_replica.Believes(claim))
        .Select(claim => claim.Author.KeyId)
        .Distinct()];

    /// <summary>The sync progress of the partial copy, relative to the trusted peers that have a full copy.</summary>
    public SyncProgress Progress
    {
        get
        {
            int has = _replica.Base?.Entries ?? 0;
            var whole = _context.Peers.Values.Where(peer => !peer.IsPart && !_context.IsShunned(peer)).ToList();
            var claims = whole.Select(peer => peer.Claim).OfType<StateClaim>().Where(_replica.Believes).ToList();
            // A peer whose snapshot has no more entries than the base has nothing new for this copy.
            int behind = claims.Count(claim => claim.Head.Entries > has && !claim.Head.Tips.All(_replica.Contains));
            bool isUnderWay = _download.IsMoving || _follower.IsAsking || _context.IsBehind || _replica.IsLacking;
            return new(claims.Count, whole.Count(peer => peer.Claim is null), behind, 0, isUnderWay) { Untaken = _replica.OwnUncovered.Count };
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
                // The bytes may have been sent before the peer lost its slot, so do not go below zero.
                if (_context.Peers.TryGetValue(i.Peer, out var drained)) drained.InFlight -= Math.Min(i.Bytes, drained.InFlight);
                break;
            case SyncInput.EntriesAdmitted { Entries.Count: 0 }: if (_download.Moved()) OnMoved(); break;
            case SyncInput.EntriesAdmitted i:
                _follower.Admitted(i.Entries);
                foreach (var each in _context.Peers.Values) if (_own.IsLackedBy(each)) BeginAgain(each);
                break;
            case SyncInput.EntryDeferred i: if (!_download.Deferred(i.Entry)) _follower.Deferred(i.Entry); break;
            case SyncInput.EntryRefused i: OnRefused(i); break;
            case SyncInput.MessageArrived i:
                if (_context.Peers.TryGetValue(i.Peer, out var peer) && !_context.IsShunned(peer)) OnMessage(peer, i.Message);
                break;
            case SyncInput.PartTold: break;   // A partial copy serves no requests.
            case SyncInput.PeerJoined i: OnJoined(i); break;
            case SyncInput.PeerLeft i: OnLeft(i); break;
            case SyncInput.RetryDeferred: break;   // The next snapshot will include the deferred entries.
            case SyncInput.TimerFired i: OnTimer(i.Timer); break;
            default: throw new UnreachableException(input.GetType().Name);
        }
        _download.Pump();
        if (_replica.Base is not null && !_download.IsMoving) _follower.Pump();
        foreach (var each in _context.Peers.Values) _own.Pump(each);
        return _context.TakeEffects();
    }

    private void OnMoved()
    {
        _follower.Moved();
        foreach (var peer in _context.Peers.Values)
        {
            peer.Given.IntersectWith(_replica.OwnUncovered.Select(entry => entry.Hash));
            Stand(peer);
        }
    }

    private void OnRefused(SyncInput.EntryRefused input)
    {
        if (_download.Refused(input.Entry, input.Why)) _context.Do(new SyncEffect.Issue(input.Why));
        else if (_follower.Refused(input.Entry) is { } from && _context.Peers.TryGetValue(from, out var peer)) peer.Vain.Spend(VainWork.Verdict, _context.Now);
    }

    private void OnJoined(SyncInput.PeerJoined joined)
    {
        if (!joined.TakesParts || _context.Peers.ContainsKey(joined.Peer)) return;
        if (_context.Peers.Count < _settings.PeersMax) TakeIn(joined);
        else
        {
            _waiting[joined.Peer] = joined;
            _context.WakeAt(PartContext.KeepAlive, _context.Now + TurnFor);
        }
    }

    // Rotates the peer slots. A peer with a trusted snapshot keeps its slot. The others take turns, because any of them may yet send a trusted snapshot.
    private void GiveTurns()
    {
        var idle = _context.Peers.Values.Where(peer => peer.JoinedAt + TurnFor <= _context.Now && !(peer.Claim is { } claim && _replica.Believes(claim)));
        foreach (var peer in idle.Take(_waiting.Count).ToArray())
        {
            _context.Peers.Remove(peer.Id);
            _owed.Keep(peer.KeyId, peer.Vain);
            Abandon(peer);
            TakeInNext();
            _waiting[peer.Id] = new(peer.Id, PeerKind.Native, _context.Now) { TakesParts = true, KeyId = peer.KeyId };
        }
        if (_waiting.Count > 0) _context.WakeAt(PartContext.KeepAlive, _context.Now + TurnFor);
    }

    private void TakeInNext()
    {
        var next = _waiting.GetAt(0).Value;
        _waiting.RemoveAt(0);
        TakeIn(next);
    }

    private void TakeIn(SyncInput.PeerJoined joined)
    {
        var peer = new PartPeer(joined.Peer, joined.KeyId)
        {
            JoinedAt = _context.Now, AgainAfter = FirstAgainAfter, AgainAt = _context.Now + FirstAgainAfter, Vain = _owed.Of(joined.KeyId),
        };
        _context.Peers.Add(peer.Id, peer);
        Greet(peer);
        _context.WakeAt(PartContext.KeepAlive, peer.AgainAt);
    }

    private void OnLeft(SyncInput.PeerLeft left)
    {
        _waiting.Remove(left.Peer);
        if (!_context.Peers.Remove(left.Peer, out var peer)) return;
        _owed.Keep(peer.KeyId, peer.Vain);
        Abandon(peer);
        if (_waiting.Count > 0) TakeInNext();
    }

    private void OnTimer(SyncTimer timer)
    {
        _context.Fired(timer);
        _download.TimePassed();
        _follower.TimePassed();
        GiveTurns();
        foreach (var peer in _context.Peers.Values)
        {
            if (_context.IsShunned(peer)) continue;
            if (_context.Now >= peer.AgainAt) KeepUp(peer);
            _context.WakeAt(PartContext.KeepAlive, peer.AgainAt);
        }
        if (timer.Kind != SyncTimerKind.Fetch) return;
        // All deadlines share this timer, and it fired for the earliest. Restart it for the others.
        if (_download.IsMoving || _follower.IsAsking) _context.WakeAt(PartContext.Fetch, _context.Now + _settings.StallTimeout);
        foreach (var peer in _context.Peers.Values) if (peer.NotBefore > _context.Now) _context.WakeAt(PartContext.Fetch, peer.NotBefore);
    }

    // Resends messages that may have been lost or sent too early, with exponential back-off.
    private void KeepUp(PartPeer peer)
    {
        if (peer.Charged > 0) peer.Charged--;   // Penalty points decay, so that occasional lost responses over days do not get an honest peer banned.
        _own.SendAgain(peer);   // Do this first, because entries are sent only while the peer's send buffer is empty.
        if (HasNoClaim(peer)) Greet(peer);
        else if (!_replica.Frontier.Equals(peer.Stood)) Stand(peer);
        peer.AgainAfter = Backoff.Next(peer.AgainAfter, AgainAfterMax);
        peer.AgainAt = _context.Now + peer.AgainAfter;
    }

    private static bool HasNoClaim(PartPeer peer) => peer.Claim is null || !peer.States.Contains(peer.ClaimRoot);

    // Sends both the heads and the subscription, because a peer that had no slot for this node has ignored both.
    private void Greet(PartPeer peer)
    {
        peer.GreetedAt = _context.Now;
        Stand(peer);
        _context.Send(peer, new PartMessage.Follow());
    }

    private void BeginAgain(PartPeer peer)
    {
        if (peer.AgainAfter == FirstAgainAfter) return;
        peer.AgainAfter = FirstAgainAfter;
        peer.AgainAt = _context.Now + FirstAgainAfter;
        _context.WakeAt(PartContext.KeepAlive, peer.AgainAt);
    }

    private void Stand(PartPeer peer)
    {
        if (_replica.Frontier.Count is 0 or > PartMessage.TipsMax) return;
        peer.Stood = _replica.Frontier;
        _context.Send(peer, new PartMessage.Stands(_replica.Frontier));
    }

    private void OnMessage(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (PartMessage.IsOne(bytes.Span)) OnPart(peer, bytes);
        else if (EntriesMessage.IsOne(bytes.Span)) OnEntries(peer, bytes);
        else if (!SyncMessage.TryDecode(bytes.Span, out var message, out var why)) Charge(peer, why, Penalties.Malformed);
        // Requests are ignored, because peers expect no response from a node that has announced a partial copy.
        else if (message is SyncMessage.NewFrontier told && told.DagId == _replica.Id) _follower.Heard(peer, told.Frontier, [], _download.IsMoving);
        // An ordinary sync message shows that the peer has a slot for this node now. If its snapshot is missing, subscribe again before the slot is lost.
        if (PartMessage.IsOne(bytes.Span) || peer.IsPart || !HasNoClaim(peer) || _context.IsShunned(peer)) return;
        if (_context.Now - peer.GreetedAt >= FirstAgainAfter) Greet(peer);
    }

    private void OnPart(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (!PartMessage.TryRead(bytes, out var message, out var why))
        {
            _download.Left(peer);   // The unreadable message may have been the pending response.
            _context.Fail(peer, why, Penalties.Malformed);
            return;
        }
        switch (message)
        {
            case PartMessage.Answer m: _download.Answered(peer, m.Number, m); break;
            case PartMessage.Claim m:
                _download.Claimed(peer, m.Said);
                _follower.Claimed(peer);
                break;
            case PartMessage.Covered m: _download.Answered(peer, m.Number, m); break;
            // The sender is another partial copy, and this node has no snapshots to serve.
            case PartMessage.Ask or PartMessage.AskChanges or PartMessage.Covers or PartMessage.Follow: break;
            case PartMessage.Decline m: _download.Answered(peer, m.Number, m); break;
            case PartMessage.Stands m: peer.IsPart = m.Tips.Count > 0; break;
            default: throw new UnreachableException(message.GetType().Name);
        }
        if (_context.IsShunned(peer)) Abandon(peer);
    }

    private void OnEntries(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (!EntriesMessage.TryOpen(bytes, out var message, out var why)) Charge(peer, why, Penalties.Malformed);
        else if (message.Kind == EntriesMessage.Answer) _follower.Answered(peer, message, _download.IsMoving);
        else if (message.Kind == EntriesMessage.News && peer.Vain.IsOverdrawn(_context.Now))
            _context.IsBehind = true;   // Drop the entries. The next snapshot will include the valid ones.
        else if (message.Kind == EntriesMessage.News)
        {
            if (message.TryRead(out var entries, out var frontier, out why)) _follower.Heard(peer, frontier, entries, _download.IsMoving);
            else Charge(peer, why, Penalties.Malformed);
        }
        if (_context.IsShunned(peer)) Abandon(peer);
    }

    private void Charge(PartPeer peer, Reject why, int charge)
    {
        _context.Charge(peer, why, charge);
        if (_context.IsShunned(peer)) Abandon(peer);
    }

    private void Abandon(PartPeer peer)
    {
        _download.Left(peer);
        _follower.Left(peer);
    }

    // The first retry is early, because the peer may have been about to open the object.
    private static readonly TimeSpan FirstAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AgainAfterMax = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan TurnFor = TimeSpan.FromSeconds(10);   // A peer may need this long to build its first snapshot.
}
