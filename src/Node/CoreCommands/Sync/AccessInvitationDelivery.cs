using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Syncs a private object to the peers that a new invitation names.
/// The invitation is recorded in the object's log, and a guest can only join through a peer that has received that entry.
/// </summary>
internal static class AccessInvitationDelivery
{
    /// <summary>
    /// Waits until one of the peers is in sync with this device's copy of the object. Returns false, after a warning, if that does not happen in time.
    /// </summary>
    public static async Task<bool> SendAsync(
        CommandContext context, HhsNode node, ObjectHandle handle, IReadOnlyList<PeerAddress> peers, string target, CancellationToken cancel)
    {
        // Watch for connection errors only if this command started the node. A node that was already running reports them itself.
        var errors = CommandIo.Current is null ? PeerErrors.Watch(node, context.Report.Json) : null;
        foreach (var peer in peers) node.Peers.Add(peer);
        var waited = Stopwatch.StartNew();
        var wait = new SyncWait(SyncGoal.Both)
        {
            // Wait only for the peers that the invitation names, because a guest connects only to those. A running node may have other peers too.
            Keys = [.. peers.Select(peer => peer.KeyId)],
            Timeout = context.Settings.Objects.FetchTimeout,
            ShouldStopAsync = async _ => (errors?.WereAllTried(peers, []) ?? waited.Elapsed > ConnectTimeout)
                && !(await node.Peers.ListAsync(cancel)).Any(session => peers.Any(peer => peer.KeyId == session.KeyId.Hash)),
        };
        if (await wait.WaitAsync(handle, cancel))
        {
            // Remember these peers for the object. When a member is removed later, that command first syncs with the remembered peers.
            JoinCommand.SaveInviters(node, handle, context.Settings with { Peers = [.. peers], Trackers = [] });
            await node.FlushToPeersAsync([]);
            return true;
        }
        context.Report.Warn("the peers that the invitation names have not received it yet, so nobody can join there: "
            + $"send it with 'hhs join {target} --peer {peers[0]} --until-synced'");
        return false;
    }

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
}
