using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>The reason why a peer causes a passivated object to be activated.</summary>
internal enum WakeCause
{
    /// <summary>The peer announced entries that this node lacks, and is expected to supply them.</summary>
    Announced,
    /// <summary>The peer sent a request.</summary>
    Asked,
    /// <summary>
    /// The peer has begun to sync the object, and only the active object can send it the frontier.
    /// For example, a large object must announce its entries in several steps.
    /// </summary>
    Joined,
}

/// <summary>Keeps one peer from activating too many passivated objects at once. Each activation takes one of the peer's slots, or waits in a queue.</summary>
/// <remarks>
/// <para>Each peer has two pools of slots. The first pool is for the peer's requests, and its slots expire after a moment.
/// The second pool is for all other activations. Such a slot stays taken until the object stores new entries or is passivated again.</para>
/// <para>With only one pool, two nodes could both run out of slots, and neither could answer the other's requests.</para>
/// </remarks>
/// <param name="slotsMax">The number of slots in each of a peer's two pools.</param>
/// <param name="waitingMax">The maximum number of queued activations of all peers. Further activations are dropped.</param>
internal sealed class WakeBudget(int slotsMax, int waitingMax)
{
    private readonly Dictionary<PeerId, Peer> _peers = [];
    private readonly Dictionary<ContentHash, Slot> _slots = [];
    private readonly HashSet<PeerId> _waitingPeers = [];
    private int _waiting;

    private sealed class Peer
    {
        public HashSet<ContentHash>[] Slots { get; } = [[], []];
        public Queue<(ContentHash Id, WakeCause Cause)>[] Waiting { get; } = [new(), new()];
        public HashSet<(ContentHash, bool)> Queued { get; } = [];
    }

    private sealed record Slot(PeerId By, WakeCause Cause, TimeSpan Since, bool WasDelivered = false);

    /// <summary>Whether activations are queued, so that <see cref="Next"/> must be called periodically.</summary>
    public bool HasQueued => _waiting > 0;

    /// <summary>
    /// Asks to activate an object for a peer. Takes one of the peer's limited activation slots, or queues the activation if none is free.
    /// Returns false if the queue is full too.
    /// </summary>
    /// <param name="id">The object's id.</param>
    /// <param name="by">The peer that causes the activation.</param>
    /// <param name="cause">The reason for the activation.</param>
    /// <param name="now">The time since any fixed start.</param>
    /// <param name="wakeNow">True if a slot was free, so that the caller must activate the object now.</param>
    public bool TryRequest(ContentHash id, PeerId by, WakeCause cause, TimeSpan now, out bool wakeNow)
    {
        if (!_peers.TryGetValue(by, out var peer)) _peers.Add(by, peer = new());
        wakeNow = peer.Slots[KindOf(cause)].Count < slotsMax && peer.Waiting[KindOf(cause)].Count == 0;
        if (wakeNow)
        {
            Take(id, by, peer, cause, now);
            return true;
        }
        if (peer.Queued.Contains((id, cause == WakeCause.Asked))) return true;
        if (_waiting >= waitingMax) return false;
        peer.Queued.Add((id, cause == WakeCause.Asked));
        peer.Waiting[KindOf(cause)].Enqueue((id, cause));
        _waiting++;
        _waitingPeers.Add(by);
        return true;
    }

    /// <summary>Dequeues and returns the activations for which a slot is free. Call it periodically while <see cref="HasQueued"/> is true.</summary>
    /// <param name="now">The time since any fixed start.</param>
    /// <param name="isWanted">Returns true if the object is still passivated and the peer is still waiting for it.</param>
    public IReadOnlyList<(ContentHash Id, WakeCause Cause)> Next(TimeSpan now, Func<ContentHash, PeerId, bool> isWanted)
    {
        var next = new List<(ContentHash, WakeCause)>();
        foreach (var by in _waitingPeers)
        {
            var peer = _peers[by];
            var expired = peer.Slots[KindOf(WakeCause.Asked)].Where(id => now - _slots[id].Since >= RequestSlotDuration);
            foreach (var id in expired.ToArray()) Free(id, _slots[id]);
            for (int kind = 0; kind < peer.Waiting.Length; kind++)
            {
                while (peer.Slots[kind].Count < slotsMax && peer.Waiting[kind].TryDequeue(out var request))
                {
                    _waiting--;
                    peer.Queued.Remove((request.Id, request.Cause == WakeCause.Asked));
                    if (!isWanted(request.Id, by)) continue;
                    Take(request.Id, by, peer, request.Cause, now);
                    next.Add(request);
                }
            }
        }
        _waitingPeers.RemoveWhere(by => _peers[by].Queued.Count == 0);
        return next;
    }

    /// <summary>
    /// Frees the object's activation slot, because the object has stored new entries.
    /// If a peer's request caused the activation, this does nothing. Such a slot expires by itself.
    /// </summary>
    public void Grew(ContentHash id)
    {
        if (_slots.TryGetValue(id, out var slot) && slot.Cause != WakeCause.Asked) Free(id, slot);
    }

    /// <summary>
    /// Records that the peer's buffered messages were passed to the activated object.
    /// Only after that can the peer be penalized for not supplying the entries that it announced.
    /// </summary>
    public void MarkDelivered(ContentHash id, PeerId peer)
    {
        if (_slots.TryGetValue(id, out var slot) && slot.By == peer) _slots[id] = slot with { WasDelivered = true };
    }

    /// <summary>
    /// Frees the activation slot of an object that was passivated or removed.
    /// If a peer caused the activation by announcing entries and never supplied them, returns that peer. Otherwise returns null.
    /// </summary>
    public PeerId? Release(ContentHash id)
    {
        if (!_slots.TryGetValue(id, out var slot)) return null;
        Free(id, slot);
        return slot is { Cause: WakeCause.Announced, WasDelivered: true } ? slot.By : null;
    }

    /// <summary>Frees the slots and the queued activations of a peer that has disconnected.</summary>
    public void Forget(PeerId by)
    {
        if (!_peers.Remove(by, out var peer)) return;
        foreach (var id in peer.Slots.SelectMany(ids => ids)) _slots.Remove(id);
        _waiting -= peer.Waiting.Sum(queue => queue.Count);
        _waitingPeers.Remove(by);
    }

    private void Take(ContentHash id, PeerId by, Peer peer, WakeCause cause, TimeSpan now)
    {
        if (_slots.TryGetValue(id, out var before)) Free(id, before);
        peer.Slots[KindOf(cause)].Add(id);
        _slots[id] = new(by, cause, now);
    }

    private void Free(ContentHash id, Slot slot)
    {
        _slots.Remove(id);
        _peers[slot.By].Slots[KindOf(slot.Cause)].Remove(id);
    }

    private static int KindOf(WakeCause cause) => cause == WakeCause.Asked ? 1 : 0;

    private static readonly TimeSpan RequestSlotDuration = TimeSpan.FromMilliseconds(250);
}
