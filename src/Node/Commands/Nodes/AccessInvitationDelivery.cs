using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Node.Commands.Nodes;

/// <summary>
/// Sends a new access invitation to the peers that it names. A guest can only join through a peer whose log contains the entry that opened the invitation.
/// </summary>
internal static class AccessInvitationDelivery
{
    /// <summary>
    /// Waits until one of the peers is in sync with this device's copy of the object. Returns false, after a warning, if that does not happen in time.
    /// </summary>
    public static async Task<bool> SendAsync(
        CommandContext context, HhsNode node, ObjectHandle handle, IReadOnlyList<PeerAddress> peers, string target, CancellationToken cancel)
    {
        // A running node reports connection errors itself.
        var errors = CommandIo.Current is null ? PeerErrors.Watch(node, context.Report.Json) : null;
        foreach (var peer in peers) node.AddPeer(peer);
        var waited = Stopwatch.StartNew();
        var wait = new SyncWait(SyncGoal.Both)
        {
            // Only the named peers count. A running node has other peers too, but a guest does not connect to those.
            Keys = [.. peers.Select(peer => peer.KeyId)],
            Timeout = context.Settings.Objects.FetchTimeout,
            ShouldStopAsync = async _ => (errors?.WereAllTried(peers, []) ?? waited.Elapsed > ConnectTimeout)
                && !(await node.PeersAsync(cancel)).Any(session => peers.Any(peer => peer.KeyId == session.KeyId.Hash)),
        };
        if (await wait.WaitAsync(handle, cancel))
        {
            // Remember these peers, so that a later removal of a member syncs with them first.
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
