
namespace Hhs.Protocols.Sync;

/// <summary>Limits the active peers of one object to <see cref="SyncSettings.PeersMax"/> slots. Further peers wait, and replace idle peers.</summary>
/// <param name="context">The sync state, which contains the peers that have a slot.</param>
/// <param name="onActivated">Called when a peer gets a slot.</param>
/// <param name="onDeactivated">Called when a peer loses its slot or its connection.</param>
internal sealed class PeerSlots(SyncContext context, Action<SyncPeer, SyncInput.PeerJoined> onActivated, Action<SyncPeer> onDeactivated)
{
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];
    // The unsent messages of peers that have lost their slot or left. They still count, because the peer can return on the same connection.
    private readonly OrderedDictionary<PeerId, UnsentMessages> _unsent = [];
    private readonly SavedWorkBudgets _savedBudgets = new(context.Settings.PeersMax);

    /// <summary>Gives a slot to a peer that has joined the topic, or queues the peer if all slots are in use.</summary>
    public void Join(SyncInput.PeerJoined joined)
    {
        if (context.Peers.ContainsKey(joined.Peer)) return;
        if (context.Peers.Count < context.Settings.PeersMax) Activate(joined);
        else
        {
            _waiting[joined.Peer] = joined;
            context.ScheduleTimer(new(SyncTimerKind.Fetch), context.Now + MinSlotTime);
        }
    }

    /// <summary>Removes a peer that has left the topic. Returns true if the peer had a slot.</summary>
    public bool Leave(PeerId id)
    {
        if (_waiting.Remove(id, out var waiting) && waiting.Reputation?.WastedWork is { } budget) _savedBudgets.Save(waiting.KeyId, budget);
        if (!context.Peers.TryGetValue(id, out var peer)) return false;
        Deactivate(peer);
        _savedBudgets.Save(peer.KeyId, peer.WastedWork);
        return true;
    }

    /// <summary>Gives a free slot to the peer that has waited longest.</summary>
    public void FillFreeSlot()
    {
        if (_waiting.Count == 0) return;
        var next = _waiting.GetAt(0).Value;
        _waiting.RemoveAt(0);
        Activate(next);
    }

    /// <summary>Gives the slots of idle peers to waiting peers, so that an attacker with many connections cannot block other peers for long.</summary>
    public void RotateIdlePeers()
    {
        for (int remaining = _waiting.Count; remaining > 0 && TryReplaceIdle(_waiting.GetAt(0).Key); remaining--) { }
        if (_waiting.Count > 0) context.ScheduleTimer(new(SyncTimerKind.Fetch), context.Now + MinSlotTime);
    }

    /// <summary>Gives a waiting peer the slot of an idle peer. Returns false if the peer is not waiting, or no peer is idle.</summary>
    public bool TryReplaceIdle(PeerId id)
    {
        if (!_waiting.TryGetValue(id, out var joined)) return false;
        var idle = context.Peers.Values.MinBy(ProtectedUntil);
        if (idle is null || ProtectedUntil(idle) > context.Now) return false;
        _waiting.Remove(id);
        Deactivate(idle);
        _waiting[idle.Id] = new(idle.Id, idle.Kind, context.Now)
        {
            TakesEntries = idle.TakesEntries, TakesWide = idle.TakesWide, TakesRfc8785 = idle.TakesRfc8785, KeyId = idle.KeyId,
            IsPart = idle.HasPartialCopy, IsFollowing = idle.PartRequests.IsFollowing, Reputation = idle.Reputation,
        };
        Activate(joined);
        return true;
    }

    /// <summary>Records that bytes were written to the socket of a peer without a slot.</summary>
    public void OnDrained(PeerId id, int bytes)
    {
        if (_unsent.TryGetValue(id, out var unsent)) SaveUnsent(id, unsent.Without(bytes));
    }

    private TimeSpan ProtectedUntil(SyncPeer peer)
    {
        bool isInUse = peer.UsefulAt > peer.JoinedAt || peer.CurrentResponse is not null || peer.HasPartialCopy || peer.PartRequests.IsFollowing;
        isInUse |= peer == context.NextToAsk;   // Otherwise many waiting peers could evict this peer each time just before it is asked.
        var until = peer.UsefulAt + (isInUse ? context.Settings.KeepAliveEvery : MinSlotTime);
        return peer.LastRequestAt + MinSlotTime > until ? peer.LastRequestAt + MinSlotTime : until;   // The peer may be about to respond.
    }

    private void Activate(SyncInput.PeerJoined joined)
    {
        bool isOriginal = joined.Kind == PeerKind.Original;
        var peer = new SyncPeer(joined.Peer, joined.Kind, joined.TakesEntries, context.Settings)
        {
            JoinedAt = context.Now, UsefulAt = context.Now, KeyId = joined.KeyId, Reputation = joined.Reputation
                ?? new(context.Now, WastedWork: _savedBudgets.Restore(joined.KeyId)),
            TakesWide = joined.TakesWide || isOriginal, TakesRfc8785 = joined.TakesRfc8785 || isOriginal, HasPartialCopy = joined.IsPart,
        };
        context.Peers.Add(joined.Peer, peer);
        if (_unsent.Remove(joined.Peer, out var unsent)) peer.Unsent = unsent;
        context.InFlight += peer.InFlight;
        onActivated(peer, joined);
    }

    private void Deactivate(SyncPeer peer)
    {
        context.Peers.Remove(peer.Id);
        context.InFlight -= peer.InFlight;
        SaveUnsent(peer.Id, peer.Unsent);
        onDeactivated(peer);
    }

    private void SaveUnsent(PeerId peer, UnsentMessages unsent)
    {
        _unsent.Remove(peer);
        if (unsent.Size == 0) return;
        _unsent.Add(peer, unsent);
        if (_unsent.Count > context.Settings.PeersMax) _unsent.RemoveAt(0);
    }

    private static readonly TimeSpan MinSlotTime = TimeSpan.FromSeconds(5);   // This is long enough for both sides to exchange frontiers.
}
