
namespace Hhs.Protocols.Sync;

/// <summary>Limits the active peers of one object to <see cref="SyncSettings.PeersMax"/> slots. Further peers wait, and replace idle peers.</summary>
/// <param name="context">The sync state, which contains the peers that have a slot.</param>
/// <param name="entered">Called when a peer gets a slot.</param>
/// <param name="left">Called when a peer loses its slot or its connection.</param>
internal sealed class PeerPlaces(SyncContext context, Action<SyncPeer, SyncInput.PeerJoined> entered, Action<SyncPeer> left)
{
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];
    // The unsent messages of peers that have lost their slot or left. They still count, because the peer can return on the same connection.
    private readonly OrderedDictionary<PeerId, UnreadMessages> _unread = [];
    private readonly OwedWork _owed = new(context.Settings.PeersMax);

    /// <summary>Gives a slot to a peer that has joined the topic, or queues the peer if all slots are in use.</summary>
    public void Join(SyncInput.PeerJoined joined)
    {
        if (context.Peers.ContainsKey(joined.Peer)) return;
        if (context.Peers.Count < context.Settings.PeersMax) TakeIn(joined);
        else
        {
            _waiting[joined.Peer] = joined;
            context.WakeAt(new(SyncTimerKind.Fetch), context.Now + TurnFor);
        }
    }

    /// <summary>Removes a peer that has left the topic. Returns true if the peer had a slot.</summary>
    public bool Leave(PeerId id)
    {
        if (_waiting.Remove(id, out var waiting) && waiting.Record?.Vain is { } work) _owed.Keep(waiting.KeyId, work);
        if (!context.Peers.TryGetValue(id, out var peer)) return false;
        TakeOut(peer);
        _owed.Keep(peer.KeyId, peer.Vain);
        return true;
    }

    /// <summary>Gives a free slot to the peer that has waited longest.</summary>
    public void Fill()
    {
        if (_waiting.Count == 0) return;
        var next = _waiting.GetAt(0).Value;
        _waiting.RemoveAt(0);
        TakeIn(next);
    }

    /// <summary>Gives the slots of idle peers to waiting peers, so that an attacker with many connections cannot block other peers for long.</summary>
    public void GiveTurns()
    {
        for (int most = _waiting.Count; most > 0 && TryGet(_waiting.GetAt(0).Key); most--) { }
        if (_waiting.Count > 0) context.WakeAt(new(SyncTimerKind.Fetch), context.Now + TurnFor);
    }

    /// <summary>Gives a waiting peer the slot of an idle peer. Returns false if the peer is not waiting, or no peer is idle.</summary>
    public bool TryGet(PeerId id)
    {
        if (!_waiting.TryGetValue(id, out var joined)) return false;
        var idle = context.Peers.Values.MinBy(KeepsUntil);
        if (idle is null || KeepsUntil(idle) > context.Now) return false;
        _waiting.Remove(id);
        TakeOut(idle);
        _waiting[idle.Id] = new(idle.Id, idle.Kind, context.Now)
        {
            TakesEntries = idle.TakesEntries, TakesWide = idle.TakesWide, TakesRfc8785 = idle.TakesRfc8785, KeyId = idle.KeyId,
            IsPart = idle.IsPart, IsFollowing = idle.Questions.IsFollowing, Record = idle.Record,
        };
        TakeIn(joined);
        return true;
    }

    /// <summary>Records that bytes were written to the socket of a peer without a slot.</summary>
    public void Drained(PeerId id, int bytes)
    {
        if (_unread.TryGetValue(id, out var unread)) KeepUnread(id, unread.Without(bytes));
    }

    private TimeSpan KeepsUntil(SyncPeer peer)
    {
        bool isInUse = peer.UsefulAt > peer.JoinedAt || peer.Responding is not null || peer.IsPart || peer.Questions.IsFollowing;
        isInUse |= peer == context.NextToAsk;   // Otherwise many waiting peers could evict this peer each time just before it is asked.
        var until = peer.UsefulAt + (isInUse ? context.Settings.KeepAliveEvery : TurnFor);
        return peer.AskedAt + TurnFor > until ? peer.AskedAt + TurnFor : until;   // The peer may be about to respond.
    }

    private void TakeIn(SyncInput.PeerJoined joined)
    {
        bool isOriginal = joined.Kind == PeerKind.Original;
        var peer = new SyncPeer(joined.Peer, joined.Kind, joined.TakesEntries, context.Settings)
        {
            JoinedAt = context.Now, UsefulAt = context.Now, KeyId = joined.KeyId, Record = joined.Record ?? new(context.Now, Vain: _owed.Of(joined.KeyId)),
            TakesWide = joined.TakesWide || isOriginal, TakesRfc8785 = joined.TakesRfc8785 || isOriginal, IsPart = joined.IsPart,
        };
        context.Peers.Add(joined.Peer, peer);
        if (_unread.Remove(joined.Peer, out var unread)) peer.Unread = unread;
        context.InFlight += peer.InFlight;
        entered(peer, joined);
    }

    private void TakeOut(SyncPeer peer)
    {
        context.Peers.Remove(peer.Id);
        context.InFlight -= peer.InFlight;
        KeepUnread(peer.Id, peer.Unread);
        left(peer);
    }

    private void KeepUnread(PeerId peer, UnreadMessages unread)
    {
        _unread.Remove(peer);
        if (unread.Size == 0) return;
        _unread.Add(peer, unread);
        if (_unread.Count > context.Settings.PeersMax) _unread.RemoveAt(0);
    }

    private static readonly TimeSpan TurnFor = TimeSpan.FromSeconds(5);   // This is long enough for both sides to exchange frontiers.
}
