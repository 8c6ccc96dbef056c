using Hhs.Protocols.Sync;


namespace Hhs.Protocols;

/// <summary>
/// Limits how many peers without a login sync one object at a time. Each of them holds one of <see cref="SyncSettings.PeersMax"/> slots.
/// Further peers wait, and replace idle peers. A peer with a login is no stranger, and is always active.
/// </summary>
/// <param name="context">The sync state, which contains the peers that have a slot.</param>
/// <param name="onActivated">Called when a peer gets a slot.</param>
/// <param name="onDeactivated">Called when a peer loses its slot or its connection.</param>
internal sealed class PeerSlots(SyncContext context, Action<SyncPeer, SyncInput.PeerJoined> onActivated, Action<SyncPeer> onDeactivated)
{
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _waiting = [];
    // The unsent messages of peers that are no longer active.
    // If such a peer becomes active again on the same connection, these messages count against its send limit.
    private readonly UnsentByPeer _unsent = new(context.Settings.PeersMax);
    private readonly SavedWorkBudgets _savedBudgets = new(context.Settings.PeersMax);

    /// <summary>Makes a newly joined peer active, or queues the peer if the maximum number of peers is already active.</summary>
    public void Join(SyncInput.PeerJoined joined)
    {
        if (context.Peers.ContainsKey(joined.Peer)) return;
        if (RoleOf(joined) != PeerRole.Mesh || HasFreeSlot) Activate(joined);
        else
        {
            _waiting[joined.Peer] = joined;
            context.ScheduleTimer(new(SyncTimerKind.Fetch), context.Now + MinSlotTime);
        }
    }

    /// <summary>Removes a peer that has stopped syncing the object. Returns true if the peer was active rather than waiting.</summary>
    public bool Leave(PeerId id)
    {
        if (_waiting.Remove(id, out var waiting) && waiting.Reputation?.WastedWork is { } budget) _savedBudgets.Save(waiting.KeyId, budget);
        if (!context.Peers.TryGetValue(id, out var peer)) return false;
        Deactivate(peer);
        _savedBudgets.Save(peer.KeyId, peer.WastedWork);
        return true;
    }

    /// <summary>Makes the peer that has waited longest active. Call this after an active peer has left.</summary>
    public void FillFreeSlot()
    {
        if (_waiting.Count == 0 || !HasFreeSlot) return;
        var next = _waiting.GetAt(0).Value;
        _waiting.RemoveAt(0);
        Activate(next);
    }

    /// <summary>Replaces idle active peers with waiting peers, so that an attacker with many connections cannot block other peers for long.</summary>
    public void RotateIdlePeers()
    {
        for (int remaining = _waiting.Count; remaining > 0 && TryReplaceIdle(_waiting.GetAt(0).Key); remaining--) { }
        if (_waiting.Count > 0) context.ScheduleTimer(new(SyncTimerKind.Fetch), context.Now + MinSlotTime);
    }

    /// <summary>Makes a waiting peer active in place of an idle peer. Returns false if the given peer is not waiting, or no peer is idle.</summary>
    public bool TryReplaceIdle(PeerId id)
    {
        if (!_waiting.TryGetValue(id, out var joined)) return false;
        var idle = context.MeshPeers.Values.MinBy(ProtectedUntil);
        if (idle is null || ProtectedUntil(idle) > context.Now) return false;
        _waiting.Remove(id);
        Deactivate(idle);
        _waiting[idle.Id] = new(idle.Id, idle.Kind, context.Now)
        {
            TakesEntries = idle.TakesEntries, KeyId = idle.KeyId, IsAllowed = idle.IsAllowed,
            IsPart = idle.HasPartialCopy, IsFollowing = idle.PartRequests.IsFollowing, Reputation = idle.Reputation, IsRelay = idle.IsRelay,
        };
        Activate(joined);
        return true;
    }

    /// <summary>Records that queued bytes were written to the socket of a peer that is no longer active.</summary>
    public void OnDrained(PeerId id, int bytes) => _unsent.OnDrained(id, bytes);

    private bool HasFreeSlot => context.MeshPeers.Count < context.Settings.PeersMax;

    // An attachment is synced only for the time of a transfer, so its slots bound the transfers in flight. A TypeScript peer needs the mesh's workarounds.
    private PeerRole RoleOf(SyncInput.PeerJoined joined) => context.Replica.IsAttachment || joined.Kind == PeerKind.Original ? PeerRole.Mesh : joined.Role;

    private TimeSpan ProtectedUntil(SyncPeer peer)
    {
        bool isInUse = peer.UsefulAt > peer.JoinedAt || peer.CurrentResponse is not null || peer.HasPartialCopy || peer.PartRequests.IsFollowing;
        // Protect the peer that gets the next request. Otherwise waiting peers could replace it each time just before it is asked.
        isInUse |= peer == context.NextToAsk;
        var until = peer.UsefulAt + (isInUse ? context.Settings.KeepAliveEvery : MinSlotTime);
        // A peer that was just sent a request also keeps its slot, because it may be about to respond.
        return peer.LastRequestAt + MinSlotTime > until ? peer.LastRequestAt + MinSlotTime : until;
    }

    private void Activate(SyncInput.PeerJoined joined)
    {
        var peer = new SyncPeer(joined.Peer, joined.Kind, joined.TakesEntries, context.Settings)
        {
            JoinedAt = context.Now, UsefulAt = context.Now, KeyId = joined.KeyId, Reputation = joined.Reputation
                ?? new(context.Now, WastedWork: _savedBudgets.Restore(joined.KeyId)),
            HasPartialCopy = joined.IsPart, Role = RoleOf(joined), IsRelay = joined.IsRelay, IsAllowed = joined.IsAllowed,
        };
        context.Peers.Add(peer.Id, peer);
        if (peer.Role == PeerRole.Mesh) context.MeshPeers.Add(peer.Id, peer);
        if (!peer.IsDevice) context.Sources.Add(peer.Id, peer);
        peer.Unsent = _unsent.Take(joined.Peer);
        context.InFlight += peer.InFlight;
        onActivated(peer, joined);
    }

    private void Deactivate(SyncPeer peer)
    {
        context.Peers.Remove(peer.Id);
        context.MeshPeers.Remove(peer.Id);
        context.Sources.Remove(peer.Id);
        context.InFlight -= peer.InFlight;
        _unsent.Save(peer.Id, peer.Unsent);
        onDeactivated(peer);
    }

    // The minimum time that a peer stays active. It is long enough for both sides to exchange frontiers.
    private static readonly TimeSpan MinSlotTime = TimeSpan.FromSeconds(5);
}
