using System.Diagnostics;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>Sync machine of a part, with the peers that have all of the object.</summary>
/// <remarks>
/// In the place of a <see cref="TopicSync"/>, and as that one: inputs in, effects out, no clock, socket or thread. The part stands on a state that
/// somebody claims and the owner believes (<see cref="BaseDownload"/>), and follows what is written on top of it (<see cref="BaseFollower"/>). Peers whose
/// hello does not say that they know of parts hear nothing, so nobody takes it for a whole replica. Source: docs/sync.md#parts.
/// </remarks>
internal sealed class PartSync
{
    private readonly PartContext _context;
    private readonly BaseFollower _follower;
    private readonly BaseDownload _download;
    private readonly OwnEntries _own;
    private readonly IPartReplica _replica;
    private readonly SyncSettings _settings;
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];   // peers for which there is no room
    private readonly OwedWork _owed;

    /// <summary>Makes the machine of one part.</summary>
    /// <param name="replica">The part.</param>
    /// <param name="random">For ids of requests.</param>
    /// <param name="settings">Bounds and paces.</param>
    /// <param name="moveAfter">A base is left for a newer one when so many entries stand on it, or earlier if something cannot be followed.</param>
    public PartSync(IPartReplica replica, IRandomSource random, SyncSettings settings, int moveAfter = 1_024)
    {
        (_replica, _settings, _owed) = (replica, settings, new(settings.PeersMax));
        _context = new(replica, random, settings);
        _follower = new(_context);
        _download = new(_context, moveAfter);
        _own = new(_context);
    }

    /// <summary>Number of peers that can show parts.</summary>
    public int Peers => _context.Peers.Count;

    /// <summary>Who claims a state of the object, and is not believed.</summary>
    public IReadOnlyList<KeyId> Doubted => [.. _context.Peers.Values
        .Select(peer => peer.Claim)
        .OfType<StateClaim>()
        .Where(claim => !_replica.Believes(claim))
        .Select(claim => claim.Author.KeyId)
        .Distinct()];

    /// <summary>How far the part has come up with those who have all of the object and are believed.</summary>
    public SyncProgress Progress
    {
        get
        {
            int has = _replica.Base?.Entries ?? 0;
            var whole = _context.Peers.Values.Where(peer => !peer.IsPart && !_context.IsShunned(peer)).ToList();
            var claims = whole.Select(peer => peer.Claim).OfType<StateClaim>().Where(_replica.Believes).ToList();
            // Whoever has less than the base knows nothing that is to come here.
            int behind = claims.Count(claim => claim.Head.Entries > has && !claim.Head.Tips.All(_replica.Contains));
            bool isUnderWay = _download.IsMoving || _follower.IsAsking || _context.IsBehind || _replica.IsLacking;
            return new(claims.Count, whole.Count(peer => peer.Claim is null), behind, 0, isUnderWay) { Untaken = _replica.OwnUncovered.Count };
        }
    }

    /// <summary>Takes one input; answers what is to be done, in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        _context.Now = input.Now;
        switch (input)
        {
            case SyncInput.Awaited: _download.Hurry(); break;
            case SyncInput.Drained i:
                // It may have been sent before the peer lost its place.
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
            case SyncInput.PartTold: break;   // a part answers nobody
            case SyncInput.PeerJoined i: OnJoined(i); break;
            case SyncInput.PeerLeft i: OnLeft(i); break;
            case SyncInput.RetryDeferred: break;   // the next claim has what waits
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

    // Whoever claims what is believed keeps its place. All others get one in turn, since nobody knows what they will claim.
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
        // It runs out for the earliest of all that wait for it.
        if (_download.IsMoving || _follower.IsAsking) _context.WakeAt(PartContext.Fetch, _context.Now + _settings.StallTimeout);
        foreach (var peer in _context.Peers.Values) if (peer.NotBefore > _context.Now) _context.WakeAt(PartContext.Fetch, peer.NotBefore);
    }

    // What was lost on its way, or came too early, is said again, ever more slowly while nothing comes of it.
    private void KeepUp(PartPeer peer)
    {
        if (peer.Charged > 0) peer.Charged--;   // lost answers over days must not add up to a liar
        _own.SendAgain(peer);   // first, since it needs the peer to have taken what it was sent
        if (HasNoClaim(peer)) Greet(peer);
        else if (!_replica.Frontier.Equals(peer.Stood)) Stand(peer);
        peer.AgainAfter = Backoff.Next(peer.AgainAfter, AgainAfterMax);
        peer.AgainAt = _context.Now + peer.AgainAfter;
    }

    private static bool HasNoClaim(PartPeer peer) => peer.Claim is null || !peer.States.Contains(peer.ClaimRoot);

    // It is told both again, since it may have had no place for us, and heard neither.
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
        // Requests are not answered: nobody waits for an answer of who has told that it holds a part only.
        else if (message is SyncMessage.NewFrontier told && told.DagId == _replica.Id) _follower.Heard(peer, told.Frontier, [], _download.IsMoving);
        // It has a place for us by now, and may not have it for long.
        if (PartMessage.IsOne(bytes.Span) || peer.IsPart || !HasNoClaim(peer) || _context.IsShunned(peer)) return;
        if (_context.Now - peer.GreetedAt >= FirstAgainAfter) Greet(peer);
    }

    private void OnPart(PartPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (!PartMessage.TryRead(bytes, out var message, out var why))
        {
            _download.Left(peer);   // it may have been the answer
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
            case PartMessage.Ask or PartMessage.AskChanges or PartMessage.Covers or PartMessage.Follow: break;   // another part, which hears no claim from us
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
            _context.IsBehind = true;   // the next claim has what is good in it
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

    private static readonly TimeSpan FirstAgainAfter = TimeSpan.FromSeconds(5);   // it may have been about to open the object
    private static readonly TimeSpan AgainAfterMax = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan TurnFor = TimeSpan.FromSeconds(10);   // it may have to make its first claim
}
