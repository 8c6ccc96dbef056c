using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The background work for a node's private (end-to-end encrypted) objects. Source: docs/protocol/private.md.</summary>
internal static class PrivateUpkeep
{
    extension(HhsNode node)
    {
        /// <summary>Maintains the encryption keys of private objects while they are passivated, and closes invitations that have ended.</summary>
        public KeyMaintenance KeyUpkeep => node.Device.Maintenance;

        /// <summary>Keeps the user's list of private objects up to date. The user's devices share that list.</summary>
        public PrivateIndexSync PrivateIndex => node.Device.PrivateIndex;
    }

    /// <summary>Waits briefly until a connected peer has received this node's changes to the given objects and to the user's home object.</summary>
    /// <remarks>
    /// The home object is the encrypted list of a user's devices and private objects. A command-line command calls this method before it exits.
    /// </remarks>
    /// <param name="node">The node.</param>
    /// <param name="ids">The objects to wait for, in addition to the home object.</param>
    public static async Task FlushToPeersAsync(this HhsNode node, IReadOnlyList<ContentHash> ids)
    {
        await node.PrivateIndex.UpdateAsync().ConfigureAwait(false);
        var stopwatch = Stopwatch.StartNew();
        var idsWithHome = node.PrivateIndex.Home.Id is { } home && node.Journal.Contains(home, home) ? ids.Append(home) : ids;
        foreach (var id in idsWithHome)
        {
            var wait = new SyncWait(SyncGoal.PeerHasOurs)
            {
                Timeout = FlushTimeout - stopwatch.Elapsed,
                TimeoutWithoutPeers = PeerJoinTimeout - stopwatch.Elapsed,
            };
            await wait.WaitAsync(await node.FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Runs the pending maintenance of invitations and of the home object.
    /// A running node does this in the background. A short-lived command-line command calls this method before it exits.
    /// </summary>
    public static async Task RunUpkeepAsync(this HhsNode node)
    {
        if (node.PrivateIndex.Home.Id is { } id && node.Journal.Contains(id, id))
        {
            var home = new ObjectHandle(node.Runtime.Client, id);
            await new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = FlushTimeout, TimeoutWithoutPeers = TimeSpan.Zero }.WaitAsync(home).ConfigureAwait(false);
            await home.ApplyAsync(new LinkMessages.Tend()).ConfigureAwait(false);
        }
        await node.KeyUpkeep.CloseLinksAsync(PeerJoinTimeout).ConfigureAwait(false);
    }

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeerJoinTimeout = TimeSpan.FromMilliseconds(500);
}
