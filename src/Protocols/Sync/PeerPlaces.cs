
namespace Hhs.Protocols.Sync;

/// <summary>Places for the peers of one object: those beyond <see cref="SyncSettings.PeersMax"/> wait, and get one in turn.</summary>
/// <param name="context">The machine's state, which has the peers with a place.</param>
/// <param name="entered">A peer has got a place.</param>
/// <param name="left">A peer has lost its place, or its connection.</param>
internal sealed class PeerPlaces(SyncContext context, Action<SyncPeer, SyncInput.PeerJoined> entered, Action<SyncPeer> left)
{
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];
    // What is under way to peers that have lost their place, or left: they can come back on the same connection.
    private readonly OrderedDictionary<PeerId, UnreadMessages> _unread = [];
    private readonly OwedWork _owed = new(context.Settings.PeersMax);

    /// <summary>A connection carries the topic: its peer gets a place, or waits for one.</summary>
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

    /// <summary>A connection carries the topic no more; whether its peer had a place.</summary>
    public bool Leave(PeerId id)
    {
        if (_waiting.Remove(id, out var waiting) && waiting.Record?.Vain is { } work) _owed.Keep(waiting.KeyId, work);
        if (!context.Peers.TryGetValue(id, out var peer)) return false;
        TakeOut(peer);
        _owed.Keep(peer.KeyId, peer.Vain);
        return true;
    }

    /// <summary>Gives a free place to whoever has waited longest.</summary>
    public void Fill()
    {
        if (_waiting.Count == 0) return;
        var next = _waiting.GetAt(0).Value;
        _waiting.RemoveAt(0);
        TakeIn(next);
    }

    /// <summary>Gives the places of idle peers to those who wait. However many a stranger brings, they must not keep the others out for long.</summary>
    public void GiveTurns()
    {
        for (int most = _waiting.Count; most > 0 && TryGet(_waiting.GetAt(0).Key); most--) { }
        if (_waiting.Count > 0) context.WakeAt(new(SyncTimerKind.Fetch), context.Now + TurnFor);
    }

    /// <summary>Gives a waiting peer the place of an idle one, sooner than in turn if it has something to say.</summary>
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

    /// <summary>A peer without a place has taken some of what was sent to it.</summary>
    public void Drained(PeerId id, int bytes)
    {
        if (_unread.TryGetValue(id, out var unread)) KeepUnread(id, unread.Without(bytes));
    }

    private TimeSpan KeepsUntil(SyncPeer peer)
    {
        bool isInUse = peer.UsefulAt > peer.JoinedAt || peer.Responding is not null || peer.IsPart || peer.Questions.IsFollowing;
        isInUse |= peer == context.NextToAsk;   // otherwise a crowd could take its place each time just before it is asked
        var until = peer.UsefulAt + (isInUse ? context.Settings.KeepAliveEvery : TurnFor);
        return peer.AskedAt + TurnFor > until ? peer.AskedAt + TurnFor : until;   // it may be about to answer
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

    private static readonly TimeSpan TurnFor = TimeSpan.FromSeconds(5);   // time for both sides to say what they have
}
