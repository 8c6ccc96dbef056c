using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Decides which peers are notified of new entries at once, and which only after a delay, by the Plumtree gossip algorithm.</summary>
/// <remarks>
/// <para>The connection to a peer is called a link. An eager link carries new entries at once, and a lazy link only announces them later.
/// Links start eager. A link that delivers duplicates becomes lazy, so the remaining eager links form a spanning tree of the peers.</para>
/// <para>With concurrent writers, each writer's changes take a different tree.
/// So a link that has just delivered new entries stays eager despite duplicates.
/// Otherwise only the links common to all those trees would remain eager.</para>
/// <para>A lazy peer gets an announcement after <see cref="SyncSettings.LazyAfter"/>, unless it has shown by then that it has the entries.
/// This repairs a broken tree: a peer that requests the entries makes the link eager at both ends.
/// A peer that receives duplicates asks for a lazy link with a prune message.
/// A peer without packed entries gets only announcements, so its link becomes lazy if it does not request the entries.</para>
/// <para>No peer has to be trusted. A peer that forwards nothing only delays its neighbours until a lazy link notifies them.
/// Source: Leitao, Pereira, Rodrigues, "Epidemic Broadcast Trees" (2007).</para>
/// </remarks>
internal sealed class Plumtree(SyncContext context)
{
    private readonly SyncSettings _settings = context.Settings;
    private TimeSpan? _partialCopyDeliveredAt;

    /// <summary>
    /// Returns whether the gossip tree may delay the announcement of <paramref name="target"/> to the peer.
    /// It never delays announcements to a TypeScript peer, to a peer with a login, or to a peer that is still catching up on a long history in stages.
    /// </summary>
    public bool AppliesTo(SyncPeer peer, Position target) =>
        _settings.GossipTree && peer is { Kind: PeerKind.Native, Role: PeerRole.Mesh } && target.Equals(context.Replica.Frontier) && !context.IsBlocked(peer);

    /// <summary>Returns whether the peer is notified of new entries immediately. If there are only a few peers, all of them are.</summary>
    // Count the peers on each call. When most peers have left, the remaining ones must again be notified immediately.
    public bool IsEager(SyncPeer peer) => peer.IsEager || !HasManyPeers;

    /// <summary>
    /// Marks the peer as eager, so that it is notified of new entries without delay.
    /// Called when this node requests entries from the peer, or has received new entries from it.
    /// </summary>
    public void OnNewEntriesFrom(SyncPeer peer)
    {
        peer.IsEager = peer.NeedsReceipt = true;
        peer.IsPruned = false;
        peer.LastDeliveredAt = context.Now;
        if (peer.HasPartialCopy) _partialCopyDeliveredAt = context.Now;
    }

    /// <summary>
    /// Asks a peer that has pushed only duplicates to stop pushing entries to this node.
    /// This node keeps pushing to the peer, because the peer may have no other source.
    /// </summary>
    public void OnDuplicatePush(SyncPeer peer)
    {
        if (peer.Role != PeerRole.Mesh || peer.IsPruned || !HasManyPeers || HasJustDelivered(peer)) return;
        peer.IsPruned = true;
        context.Send(peer, new SyncMessage.Prune());
    }

    /// <summary>
    /// Handles a prune message, by which the peer says that it gets new entries from others.
    /// If there are many peers, this peer then gets only delayed announcements.
    /// </summary>
    public void OnPrune(SyncPeer peer)
    {
        if (HasManyPeers) peer.IsEager = false;
    }

    /// <summary>
    /// Handles a peer's request for headers. The request shows that the peer needs this node, so from now on it is notified of new entries without delay.
    /// </summary>
    public void OnHeaderRequest(SyncPeer peer)
    {
        peer.IsEager = true;
        peer.IsPruned = false;
        peer.PushedAt = null;
    }

    /// <summary>
    /// Handles a frontier that the peer has announced.
    /// If other nodes have already brought the peer up to date, this node delays its future announcements to the peer.
    /// </summary>
    public void OnFrontier(SyncPeer peer, Position announced, bool hasUnknown)
    {
        // The peer has exactly the local frontier, although this node never sent it. That proves that other nodes supply the peer.
        // A peer that is behind still needs this node. A peer that echoes this node's announcement proves nothing, so that case is left to the timer.
        if (!hasUnknown && peer.Lacks(announced) && announced.Equals(context.Replica.Frontier)) Prune(peer);
    }

    /// <summary>
    /// Records that new entries were announced to the peer without delay. If the peer requests nothing in time, its later announcements are delayed.
    /// </summary>
    public void OnEagerAnnouncement(SyncPeer peer)
    {
        // Set no timeout for a peer that accepts pushed entries.
        // It says itself when to stop (with a prune message), and this node may be its only immediate source.
        if (peer.TakesEntries) return;
        peer.PushedAt ??= context.Now;
        context.ScheduleTimer(Timer, context.Now + _settings.PruneAfter);
    }

    /// <summary>Switches a peer to delayed announcements if it got an immediate announcement and requested no entries in time.</summary>
    public void PruneUnusedLinks()
    {
        foreach (var peer in context.MeshPeers.Values)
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

    /// <summary>
    /// Ensures that at least one peer is eager (notified of new entries without delay), by picking a random peer if none is.
    /// Otherwise every local change would spread late.
    /// </summary>
    public void EnsureOneEager()
    {
        var natives = Natives.ToArray();
        if (natives.Length > 0 && !natives.Any(p => p.IsEager)) natives[context.RandomIndex(natives.Length)].IsEager = true;
    }

    // Switches the peer to delayed announcements, unless it has just delivered new entries or there are only a few peers.
    // With few peers, notifying all at once is cheap and fastest.
    private void Prune(SyncPeer peer)
    {
        if (HasManyPeers && !HasJustDelivered(peer)) peer.IsEager = false;
    }

    // Returns whether this peer, or any peer with a partial copy, delivered new entries within the last second.
    // If so, duplicates do not prove that a connection is redundant.
    // A peer with a partial copy causes duplicates by sending its own writes to everybody, yet it forwards no changes of others.
    private bool HasJustDelivered(SyncPeer peer) => IsRecent(peer.LastDeliveredAt) || IsRecent(_partialCopyDeliveredAt);

    private bool IsRecent(TimeSpan? at) => context.Now - at < RecentWindow;

    private bool HasManyPeers => Natives.Skip(_settings.FloodPeersMax).Any();

    private IEnumerable<SyncPeer> Natives => context.MeshPeers.Values.Where(p => p.Kind == PeerKind.Native && !p.HasPartialCopy && !context.IsBlocked(p));

    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(1);

    public static readonly SyncTimer Timer = new(SyncTimerKind.Lazy);
}
