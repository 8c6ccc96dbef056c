using System.Diagnostics;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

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
/// and <see cref="Server"/> answers requests. <see cref="PartRequestQueue"/> serves partial copies, <see cref="PeerPlaces"/> limits the number of peers,
/// and <see cref="Rescuer"/> recovers stalled TypeScript peers. <see cref="ObjectSync"/> downloads the create entry before this machine starts.
/// </para>
/// <para>Source: docs/protocol/sync-messages.md, docs/sync.md.</para>
/// </remarks>
[EditorBrowsable(Never)] public sealed class TopicSync
{
    private readonly SyncContext _context;
    private readonly PendingEntries _pending;
    private readonly Fetcher _fetcher;
    private readonly Gossip _gossip;
    private readonly PartRequestQueue _parts;
    private readonly PeerPlaces _places;
    private readonly Rescuer _rescuer;
    private readonly Server _server;
    private readonly Plumtree _tree;
    private bool _isRetryDue;
    private TimeSpan _retryFrom;

    /// <summary>Creates the sync state machine for one object.</summary>
    public TopicSync(ISyncReplica replica, IRandomSource random, SyncSettings settings)
        : this(replica, random, settings, new(settings.WaitingBytesOfAllMax))
    {
    }

    /// <summary>
    /// Creates a machine that shares a memory budget for waiting entries with other objects. Call <see cref="Release"/> to return its share.
    /// </summary>
    internal TopicSync(ISyncReplica replica, IRandomSource random, SyncSettings settings, WaitingRoom waitingRoom)
    {
        _context = new(replica, random, settings);
        _pending = new(replica, settings, waitingRoom);
        _tree = new(_context);
        _fetcher = new(_context, _pending, _tree);
        _gossip = new(_context, _tree);
        _server = new(_context);
        _parts = new(_context, _gossip, _server);
        _rescuer = new(_context, _gossip, _server);
        _places = new(_context, Entered, Left);
    }

    /// <summary>The number of incoming entries that are not admitted yet, including deferred entries.</summary>
    public int PendingEntries => _pending.Count + _pending.Waiting.Count;

    /// <summary>The size in bytes of the buffered payloads that are not admitted yet.</summary>
    public int PendingPayloadBytes => _pending.PayloadBytes;

    /// <summary>The number of known predecessor hashes whose headers have not arrived.</summary>
    internal int WantedNames => _pending.Wanted.Count;

    /// <summary>The number of peers that are syncing the object, without the peers that wait for a slot.</summary>
    public int Peers => _context.Peers.Count;

    /// <summary>The last time that an entry was admitted, or a request or response arrived. Announcements without entries do not count.</summary>
    public TimeSpan LastActive { get; private set; }

    /// <summary>Whether the machine can be discarded without interrupting any work.</summary>
    /// <remarks>
    /// No entry is pending, no request or response is running, and no announced entry is missing.
    /// No peer is subscribed to snapshots, and no recovery of a TypeScript peer is in progress.
    /// </remarks>
    public bool IsIdle =>
        _pending.Count == 0 && _pending.Waiting.Entries.Count == 0 && !_fetcher.IsBusy
        && _context.Peers.Values.All(IsQuiet);

    /// <summary>Returns the progress of the sync with the connected peers at the given time.</summary>
    public SyncProgress ProgressAt(TimeSpan now) => ProgressAt(now, keys: null);

    /// <summary>Returns the progress of the sync with the peers that have one of the keys, or with all peers if the keys are null.</summary>
    internal SyncProgress ProgressAt(TimeSpan now, IReadOnlyList<ContentHash>? keys)
    {
        int heard = 0, unheard = 0, behind = 0;
        bool inParts = _context.Replica.Count >= _context.Settings.NativeStageEntries;
        foreach (var peer in _context.Peers.Values)
        {
            if (!Counts(peer)) continue;
            if (peer.Announced is not { } announced)
            {
                // After this time, assume that the peer will not announce, or has failed to deliver its entries.
                if (now - peer.JoinedAt < UnheardFor) unheard++;
                continue;
            }
            heard++;
            if (announced.Any(tip => _pending.IsUnknown(tip))) behind++;
            inParts |= announced.Count == WireLimits.HashesMax;
        }
        int untaken = _context.Replica.Frontier.Count(tip => !IsAnnounced(tip));
        bool expectsNextPart = inParts && now - LastActive < NextPartWithin;
        return new(heard, unheard, behind, PendingEntries, _fetcher.IsBusy || expectsNextPart) { Untaken = untaken };

        bool IsAnnounced(ContentHash tip) =>
            _context.Peers.Values.Any(p => p.Announced?.Contains(tip) == true && Counts(p));

        bool Counts(SyncPeer peer) => !_context.IsShunned(peer) && !peer.IsPart && IsMeant(peer.KeyId);

        bool IsMeant(KeyId? id) => keys is null || (id is { } key && keys.Contains(key.Hash));
    }

    /// <summary>Processes one input, and returns the effects that the caller must carry out in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        _context.Now = input.Now;
        switch (input)
        {
            case SyncInput.Drained i: OnDrained(i); break;
            case SyncInput.EntriesAdmitted i: OnAdmitted(i); break;
            case SyncInput.EntryDeferred i: OnDeferred(i); break;
            case SyncInput.EntryRefused i: OnRefused(i); break;
            case SyncInput.MessageArrived i: OnMessage(i); break;
            case SyncInput.PartTold i:
                if (_context.Peers.TryGetValue(i.Peer, out var told)) _parts.Told(told, i.Message, i.Took);
                break;
            case SyncInput.PeerJoined i: _places.Join(i); break;
            case SyncInput.PeerLeft i: OnLeft(i); break;
            case SyncInput.RetryDeferred: Retry(); break;
            case SyncInput.TimerFired i: OnTimer(i.Timer); break;
            default: throw new UnreachableException(input.GetType().Name);
        }
        if (_pending.HasOffers) Offer();
        _fetcher.Pump();
        return _context.TakeEffects();
    }

    /// <summary>Returns the peer's last announced frontier if it equals the local frontier, and otherwise null.</summary>
    internal Position? AgreedWith(PeerId id)
    {
        if (!_context.Peers.TryGetValue(id, out var peer) || _context.IsShunned(peer)) return null;
        return _context.Replica.Frontier.Equals(peer.Announced) ? peer.Announced : null;
    }

    /// <summary>Returns the last frontier announced by the peer with this key, or null if there is no such peer or frontier.</summary>
    internal Position? AnnouncedBy(KeyId key) =>
        _context.Peers.Values.LastOrDefault(peer => peer.KeyId == key)?.Announced;

    /// <summary>Returns the machine's memory to the shared budget. Call it when the machine is no longer used.</summary>
    internal void Release() => _pending.Release();

    private bool IsQuiet(SyncPeer peer)
    {
        if (peer.Responding is not null || peer.Requests.Count != 0) return false;
        if (peer.Questions.IsFollowing || peer.Questions.Count != 0) return false;
        if (peer.Rescue.Step is not (RescueStep.Waiting or RescueStep.Resting)) return false;
        return peer.Announced is null || _context.IsShunned(peer) || !peer.Announced.Any(_pending.IsUnknown);
    }

    private void OnDrained(SyncInput.Drained input)
    {
        if (!_context.Peers.TryGetValue(input.Peer, out var peer))
        {
            _places.Drained(input.Peer, input.Bytes);
            return;
        }
        bool allWaited = _context.InFlight >= _context.Settings.InFlightBytesMax;
        int before = peer.InFlight;
        peer.Unread = peer.Unread.Without(input.Bytes);
        peer.Drained += before - peer.InFlight;
        _context.InFlight -= before - peer.InFlight;
        _gossip.Drained(peer);
        _parts.Pump(peer);
        if (allWaited) _server.PumpAll();
        else _server.Pump(peer);
    }

    private void OnAdmitted(SyncInput.EntriesAdmitted input)
    {
        LastActive = input.Now;
        foreach (var entry in input.Entries)
        {
            if (_pending.Admit(entry) is not { } from || !_context.Peers.TryGetValue(from, out var peer)) continue;
            (peer.IsProven, peer.Failures) = (true, 0);
            peer.UsefulAt = input.Now;
        }
        AskForReleased();
        _fetcher.Relieved();
        _gossip.Grew(input.Entries);
        _rescuer.Watch();
    }

    private void OnDeferred(SyncInput.EntryDeferred input)
    {
        _pending.Defer(input.Entry, input.Now);
        _fetcher.Relieved();
    }

    // A peer that forwards an invalid entry gets no penalty points, because it may be unable to validate. The work counts against its budget instead.
    private void OnRefused(SyncInput.EntryRefused input)
    {
        bool isOtherVersion = input.Why.Code == RejectCode.OtherVersion;
        // An entry of another version is not refused permanently. Its sender gets a back-off instead.
        var brought = _pending.Refuse(input.Entry, isForGood: !isOtherVersion);
        AskForReleased();
        _fetcher.Relieved();
        if (brought is not var (from, bytes)) return;
        if (!_context.Peers.TryGetValue(from, out var peer) || peer.IsMisfit) return;
        bool isFirstRefusal = peer.Refused++ == 0;
        if (isFirstRefusal || isOtherVersion) Charge(peer, input.Why, Penalties.InvalidEntry);
        peer.Vain.Spend(VainWork.Verdict + VainWork.Reading(bytes), input.Now);
    }

    // Requests the successors of formerly deferred entries again, because only their hashes were remembered.
    private void AskForReleased()
    {
        if (_pending.Waiting.ForgetNames()) _fetcher.Released();
    }

    // Offers the deferred entries again, because another object has grown. The more entries are deferred, the less often this happens.
    private void Retry()
    {
        _isRetryDue = _context.Now < _retryFrom;
        if (_isRetryDue)
        {
            _context.WakeAt(new(SyncTimerKind.Fetch), _retryFrom);
            return;
        }
        _pending.Waiting.Grew();
        AskForReleased();
        OfferWaiting();
    }

    private void OfferWaiting()
    {
        var waiting = _pending.Waiting.Entries;
        _retryFrom = _context.Now + (10 * waiting.Count * VainWork.Verdict);
        foreach (var some in waiting.GroupBy(entry => entry.From))
            _context.Do(new SyncEffect.Offer(some.Key, [.. some.Select(entry => entry.Entry)]));
    }

    private void Entered(SyncPeer peer, SyncInput.PeerJoined joined)
    {
        if (_context.IsLeftAlone(peer)) return;
        if (joined.IsFollowing) _parts.Follow(peer);   // The peer has missed snapshots while it had no slot.
        _gossip.Joined(peer);
        _rescuer.Joined(peer);
    }

    private void Left(SyncPeer peer)
    {
        _context.Cancel(new(SyncTimerKind.Pace, peer.Id));
        _fetcher.Abandon(peer, hasLeft: true);
        _server.PumpAll();
    }

    private void OnLeft(SyncInput.PeerLeft input)
    {
        if (!_places.Leave(input.Peer)) return;
        _pending.Waiting.Left(input.Peer, _context.Now);
        _places.Fill();
    }

    private void OnTimer(SyncTimer timer)
    {
        _context.Fired(timer);
        switch (timer.Kind)
        {
            case SyncTimerKind.Announce: _gossip.Announce(); break;
            case SyncTimerKind.Fetch:
                _fetcher.TimePassed();
                if (_isRetryDue) Retry();
                ReadPutAside();
                _places.GiveTurns();
                break;
            case SyncTimerKind.KeepAlive:
                _pending.Waiting.TimePassed(_context.Now);
                OfferWaiting();   // Some deferred entries wait for this object itself.
                _fetcher.ForgetOrphans();
                _fetcher.Announced();
                _gossip.KeepUp();
                Forgive();
                bool hasPendingEntries = _pending.Count + _pending.Waiting.Entries.Count > 0;
                if (hasPendingEntries) _context.WakeAt(timer, _context.Now + _context.Settings.KeepAliveEvery);
                break;
            case SyncTimerKind.Lazy: _gossip.TellLazy(); break;
            case SyncTimerKind.Pace:
                if (timer.Peer is not { } id || !_context.Peers.TryGetValue(id, out var peer)) break;
                _server.Pump(peer);
                _parts.Pump(peer);
                break;
            case SyncTimerKind.Part: _gossip.TellNextPart(); break;
            case SyncTimerKind.Receipt: _gossip.TellReceipts(); break;
            case SyncTimerKind.Rescue: _rescuer.TimePassed(); break;
            default: throw new UnreachableException(timer.Kind.ToString());
        }
    }

    // Removes one penalty point from each peer, so that occasional lost responses do not add up over days and block an honest peer.
    private void Forgive()
    {
        foreach (var peer in _context.Peers.Values)
        {
            peer.Refused = 0;
            if (peer.Charged > 0 && !_context.IsShunned(peer)) peer.Charged--;
        }
    }

    private void ReadPutAside()
    {
        foreach (var peer in _context.Peers.Values.Where(p => p.PutAside is not null).ToArray())
        {
            if (peer.Vain.IsOverdrawn(_context.Now))
            {
                _context.WakeAt(new(SyncTimerKind.Fetch), peer.Vain.PaidAt);   // The timer is shared, and has fired for another purpose.
                continue;
            }
            var message = peer.PutAside!;
            peer.PutAside = null;
            OnMessage(new(peer.Id, message, _context.Now));
        }
    }

    private void OnMessage(SyncInput.MessageArrived input)
    {
        if (!_context.Peers.TryGetValue(input.Peer, out var peer))
        {
            if (!_places.TryGet(input.Peer)) return;
            if (!_context.Peers.TryGetValue(input.Peer, out peer)) return;
        }
        if (_context.IsShunned(peer)) return;
        if (EntriesMessage.IsOne(input.Message.Span))
        {
            OnEntries(peer, input.Message);
            return;
        }
        if (peer.Kind == PeerKind.Native && PartMessage.IsOne(input.Message.Span))
        {
            LastActive = input.Now;
            if (_parts.Arrived(peer, input.Message) is var (wrong, charge)) Charge(peer, wrong, charge);
            return;
        }
        if (!SyncMessage.TryDecode(input.Message.Span, out var message, out var why))
        {
            Charge(peer, why, Penalties.Malformed);
            return;
        }
        bool isActivity = message is not (SyncMessage.NewFrontier or SyncMessage.Prune or SyncMessage.Unknown);
        if (isActivity) LastActive = input.Now;
        switch (message)
        {
            case SyncMessage.CancelRequest m: _server.CancelRequest(peer, m.RequestId); break;
            case SyncMessage.HeaderBatch m: _fetcher.HeaderBatch(peer, m); break;
            case SyncMessage.HeaderRequest m:
                _tree.AskedBy(peer);
                _rescuer.AskedBy(peer);
                _server.Request(peer, m);
                break;
            case SyncMessage.HeaderResponseMeta m: _fetcher.HeaderMeta(peer, m); break;
            case SyncMessage.InitRequest m: _server.Init(peer, m); break;
            case SyncMessage.InitResponse: break;   // The create entry is requested from several peers, so late responses are normal.
            case SyncMessage.NewFrontier m:
                // The TypeScript version can send the frontiers of several objects on one topic. Ignore those of other objects.
                if (m.DagId != _context.Replica.Id) break;
                if (peer.Vain.IsOverdrawn(_context.Now)) PutAside(peer, input.Message);
                else OnFrontier(peer, m.Frontier, _fetcher.IsNews(m.Frontier));
                break;
            case SyncMessage.PayloadMsg m: _fetcher.Payload(peer, m, input.Message.Length); break;
            case SyncMessage.PayloadRequest m: _server.Request(peer, m); break;
            case SyncMessage.PayloadResponseMeta m: _fetcher.PayloadMeta(peer, m); break;
            case SyncMessage.Prune: _tree.PrunedBy(peer); break;
            case SyncMessage.Unknown: break;
            default: throw new UnreachableException(message.GetType().Name);
        }
        if (_context.IsShunned(peer)) Shun(peer);
    }

    private void OnEntries(SyncPeer peer, ReadOnlyMemory<byte> bytes)
    {
        if (EntriesMessage.IsNews(bytes.Span) && peer.Vain.IsOverdrawn(_context.Now))
        {
            PutAside(peer, bytes);
            return;
        }
        if (!EntriesMessage.TryOpen(bytes, out var message, out var why))
            _context.Charge(peer, why, Penalties.Malformed);
        else if (message.Kind == EntriesMessage.Headers)
        {
            LastActive = _context.Now;
            if (message.TryReadHeaders(out var headers, out why))
                _fetcher.HeaderBatch(peer, new(message.RequestId!, message.Number, headers));
            else _context.Charge(peer, why, Penalties.Malformed);
        }
        else if (message.Kind == EntriesMessage.Answer)
        {
            LastActive = _context.Now;
            _fetcher.Answered(peer, message);
        }
        else if (!message.TryRead(out var entries, out var frontier, out why))
            _context.Charge(peer, why, Penalties.Malformed);
        else
        {
            bool isNews = _fetcher.IsNews(frontier);
            if (entries.Count > 0)
            {
                LastActive = _context.Now;
                if (!_fetcher.Pushed(peer, entries)) _tree.SentInVain(peer);
            }
            OnFrontier(peer, frontier, isNews);
        }
        if (_context.IsShunned(peer)) Shun(peer);
    }

    // Postpones an announcement until the peer's budget has recovered. Only the latest is needed, because its frontier leads to all missing entries.
    private void PutAside(SyncPeer peer, ReadOnlyMemory<byte> news)
    {
        peer.PutAside = news.ToArray();
        _context.WakeAt(new(SyncTimerKind.Fetch), peer.Vain.PaidAt);
    }

    private void OnFrontier(SyncPeer peer, Position frontier, bool isNews)
    {
        if (peer.IsPart)
        {
            _parts.Heard(peer, frontier);
            return;
        }
        // A message of four bytes can trigger a comparison with thousands of local heads, so a redundant announcement counts as wasted work.
        if (!isNews)
        {
            int compared = Math.Min(_context.Replica.Frontier.Count, WireLimits.HashesMax);
            peer.Vain.Spend(VainWork.Walking(compared), _context.Now);
        }
        _gossip.Heard(peer, frontier, isNews);
        _rescuer.Watch();
        _fetcher.Announced(peer, frontier);
    }

    private void Charge(SyncPeer peer, Reject why, int charge)
    {
        _context.Charge(peer, why, charge);
        if (_context.IsShunned(peer)) Shun(peer);
    }

    private void Shun(SyncPeer peer)
    {
        // Withdraw the last announcement. Otherwise the peer would keep requesting the entries that it lacks.
        if (peer.IsMisfit) _gossip.LeaveAlone(peer);
        peer.Announced = null;
        _fetcher.Abandon(peer, hasLeft: false);
        peer.Requests.Clear();
        peer.Questions.Clear();
        peer.Responding = null;
    }

    // Passes the ready entries to the object. Consecutive entries from one peer form one batch, so that the object can store them together.
    private void Offer()
    {
        List<Entry>? run = null;
        PeerId? from = null;
        foreach (var entry in _pending.TakeOffers())
        {
            if (!entry.IsLive || entry.State != PendingState.Offered) continue;   // The entry was dropped while the same input was processed.
            if (run is null || entry.PayloadFrom != from)
            {
                run = [];
                from = entry.PayloadFrom;
                _context.Do(new SyncEffect.Offer(from!.Value, run));
            }
            run.Add(entry.Whole!);
        }
    }

    private static readonly TimeSpan UnheardFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan NextPartWithin = TimeSpan.FromSeconds(3);
}
