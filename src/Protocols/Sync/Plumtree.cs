using Hhs.Model.Dag;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Plumtree gossip: eager push along a spanning tree of the peers, and lazy push over all other links.</summary>
/// <remarks>
/// <para>
/// Links start eager. A link that delivers duplicates becomes lazy, so the remaining eager links form a tree. Concurrent writers each form their own
/// tree. A link that has just delivered new entries therefore stays eager, or only the links common to all trees would remain.
/// </para>
/// <para>
/// A lazy peer gets an announcement after <see cref="SyncSettings.LazyAfter"/>, unless it has shown by then that it has the entries. This repairs a
/// broken tree: a peer that requests the entries makes the link eager at both ends. A peer that is pushed duplicates sends a prune message.
/// An older release gets only announcements, so its link becomes lazy if it does not request the entries.
/// </para>
/// <para>
/// No peer has to be trusted. A peer that forwards nothing only delays its neighbours until a lazy link notifies them.
/// Source: Leitao, Pereira, Rodrigues, "Epidemic Broadcast Trees" (2007).
/// </para>
/// </remarks>
internal sealed class Plumtree(SyncContext context)
{
    private readonly SyncSettings _settings = context.Settings;
    private TimeSpan? _partialCopyDeliveredAt;

    /// <summary>
    /// Returns whether the tree controls this announcement. TypeScript peers, and peers that receive stages, are always notified immediately.
    /// </summary>
    public bool AppliesTo(SyncPeer peer, Position target) =>
        _settings.GossipTree && peer.Kind == PeerKind.Native && target.Equals(context.Replica.Frontier) && !context.IsBlocked(peer);

    /// <summary>Returns whether the peer is notified of new entries immediately. If there are only a few peers, all of them are.</summary>
    // Otherwise links that became lazy in a large swarm would still delay changes after most peers have left.
    public bool IsEager(SyncPeer peer) => peer.IsEager || !HasManyPeers;

    /// <summary>Makes the link eager, because this node requests entries from the peer or has received new entries from it.</summary>
    public void OnNewEntriesFrom(SyncPeer peer)
    {
        peer.IsEager = peer.NeedsReceipt = true;
        peer.IsPruned = false;
        peer.LastDeliveredAt = context.Now;
        if (peer.HasPartialCopy) _partialCopyDeliveredAt = context.Now;
    }

    /// <summary>
    /// Asks a peer that has pushed only duplicates to stop pushing. The opposite direction stays eager, because the peer may still need this node.
    /// </summary>
    public void OnDuplicatePush(SyncPeer peer)
    {
        if (peer.IsPruned || !HasManyPeers || HasJustDelivered(peer)) return;
        peer.IsPruned = true;
        context.Send(peer, new SyncMessage.Prune());
    }

    /// <summary>Handles a prune message: the peer gets the entries from others, so the link becomes lazy if there are many peers.</summary>
    public void OnPrune(SyncPeer peer)
    {
        if (HasManyPeers) peer.IsEager = false;
    }

    /// <summary>Makes the link eager, because the peer has requested headers.</summary>
    public void OnHeaderRequest(SyncPeer peer)
    {
        peer.IsEager = true;
        peer.IsPruned = false;
        peer.PushedAt = null;
    }

    /// <summary>Makes the link lazy if the peer announces the local frontier, and has obtained those entries from other peers.</summary>
    public void OnFrontier(SyncPeer peer, Position announced, bool hasUnknown)
    {
        // A peer that repeats this node's announcement has either downloaded the entries from this node, or is pruned later by the timer.
        // A peer that is behind brings nothing new either, but still needs this node. Only an equal frontier shows that other peers reach it.
        if (!hasUnknown && peer.Lacks(announced) && announced.Equals(context.Replica.Frontier)) Prune(peer);
    }

    /// <summary>Records an eager announcement to the peer. If the peer requests nothing in time, the link becomes lazy.</summary>
    public void OnEagerAnnouncement(SyncPeer peer)
    {
        if (peer.TakesEntries) return;   // Such a peer sends prune messages, and may have made all its other links lazy.
        peer.PushedAt ??= context.Now;
        context.ScheduleTimer(Timer, context.Now + _settings.PruneAfter);
    }

    /// <summary>Makes the links lazy whose peers got an eager announcement and requested nothing in time.</summary>
    public void PruneUnusedLinks()
    {
        foreach (var peer in context.Peers.Values)
        {
            if (peer.PushedAt is not { } at) continue;
            if (context.Now - at < _settings.PruneAfter)
            {
                context.ScheduleTimer(Timer, at + _settings.PruneAfter);
                continue;
            }
            Prune(peer);
            peer.PushedAt = null;
        }
    }

    /// <summary>Makes a random link eager if all links are lazy. Otherwise every local change would be delayed.</summary>
    public void EnsureOneEager()
    {
        var natives = Natives.ToArray();
        if (natives.Length > 0 && !natives.Any(p => p.IsEager)) natives[context.RandomIndex(natives.Length)].IsEager = true;
    }

    // With only a few peers, links stay eager, because flooding costs almost nothing and is faster than any tree.
    private void Prune(SyncPeer peer)
    {
        if (HasManyPeers && !HasJustDelivered(peer)) peer.IsEager = false;
    }

    // A peer with a partial copy sends its writes to all peers and forwards nothing. A tree formed around that peer would not carry the next change.
    private bool HasJustDelivered(SyncPeer peer) => IsRecent(peer.LastDeliveredAt) || IsRecent(_partialCopyDeliveredAt);

    private bool IsRecent(TimeSpan? at) => context.Now - at < RecentWindow;

    private bool HasManyPeers => Natives.Skip(_settings.FloodPeersMax).Any();

    private IEnumerable<SyncPeer> Natives => context.Peers.Values.Where(p => p.Kind == PeerKind.Native && !p.HasPartialCopy && !context.IsBlocked(p));

    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(1);

    public static readonly SyncTimer Timer = new(SyncTimerKind.Lazy);
}
