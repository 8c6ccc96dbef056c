using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Node.Output;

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
        // A peer that has only just connected may be about to say more, so it takes two looks.
        for (bool before = false; waited.Elapsed < context.Settings.Objects.FetchTimeout; await Task.Delay(BetweenLooks, cancel))
        {
            bool isConnected = (await node.PeersAsync(cancel)).Any(session => peers.Any(peer => peer.KeyId == session.KeyId.Hash));
            // A running node has other peers, too. A guest does not ask those.
            bool hasIt = isConnected && await handle.ProgressWithAsync([.. peers.Select(peer => peer.KeyId)], cancel) is { IsSynced: true, Untaken: 0 };
            if (hasIt && before)
            {
                JoinCommand.KeepInviters(node, handle, context.Settings with { Peers = [.. peers], Trackers = [] });   // a removal asks there first
                await node.HandOverAsync([]);
                return true;
            }
            before = hasIt;
            if (!isConnected && (trouble?.IsHeardOf(peers, []) ?? waited.Elapsed > ConnectsWithin)) break;
        }
        Failure.Warn(Console.Error, context.Report.Json, "the peers that the invitation names have not received it yet, so nobody can join there: "
            + $"send it with 'hhs join {target} --peer {peers[0]} --until-synced'");
        return false;
    }

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConnectsWithin = TimeSpan.FromSeconds(10);
}
