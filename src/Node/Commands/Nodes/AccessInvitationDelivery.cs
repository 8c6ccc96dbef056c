using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Delivery of a new link to the peers that its invitation names: a guest comes in only by a log that has the opening.</summary>
internal static class AccessInvitationDelivery
{
    /// <summary>Waits until one of the peers has the object as it is here. False, with a warning, if none does in time.</summary>
    public static async Task<bool> SendAsync(
        CommandContext context, HhsNode node, ObjectHandle handle, IReadOnlyList<PeerAddress> peers, string target, CancellationToken cancel)
    {
        var trouble = CommandIo.Current is null ? PeerTrouble.Watch(node, context.Report.Json) : null;   // a running node tells its own troubles
        foreach (var peer in peers) node.AddPeer(peer);
        var waited = Stopwatch.StartNew();
        var wait = new SyncWait(SyncGoal.Both)
        {
            Keys = [.. peers.Select(peer => peer.KeyId)],   // a running node has other peers, too, and a guest does not ask those
            Patience = context.Settings.Objects.FetchTimeout,
            EndsAsync = async _ => (trouble?.IsHeardOf(peers, []) ?? waited.Elapsed > ConnectsWithin)
                && !(await node.PeersAsync(cancel)).Any(session => peers.Any(peer => peer.KeyId == session.KeyId.Hash)),
        };
        if (await wait.ForAsync(handle, cancel))
        {
            JoinCommand.KeepInviters(node, handle, context.Settings with { Peers = [.. peers], Trackers = [] });   // a removal asks there first
            await node.HandOverAsync([]);
            return true;
        }
        context.Report.Warn("the peers that the invitation names have not received it yet, so nobody can join there: "
            + $"send it with 'hhs join {target} --peer {peers[0]} --until-synced'");
        return false;
    }

    private static readonly TimeSpan ConnectsWithin = TimeSpan.FromSeconds(10);
}
