using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Finds peers that hold an object, such as relays. An invitation names these peers if this node cannot be dialled.</summary>
/// <param name="client">The client of this node.</param>
/// <param name="peers">The peers from the node's settings.</param>
internal sealed class InvitationPeers(NodeClient client, IReadOnlyList<PeerAddress> peers)
{
    /// <summary>Returns the known peers that sync an object, after waiting for one of them to have all of its entries.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="isNeeded">True if invited users have no other way to reach the object. If false, the wait is short.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<PeerAddress[]> FindAsync(ContentHash id, bool isNeeded, CancellationToken cancel)
    {
        var known = peers.Concat(client.AddedPeers.Keys).Where(peer => ObjectInvitations.TryEndpoint($"{peer.Endpoint}", out _, out _));
        return WaitForFullCopyAsync(id, [.. known.DistinctBy(peer => peer.KeyId)], isNeeded ? client.FetchTimeout : ShortTimeout, cancel);
    }

    // Waits until one of the given peers has all entries of the object, or until the timeout. Then returns the peers that sync the object.
    // Peers that are behind are included, because no peer ever catches up while an object is written continuously.
    private async Task<PeerAddress[]> WaitForFullCopyAsync(ContentHash id, PeerAddress[] candidates, TimeSpan timeout, CancellationToken cancel)
    {
        if (candidates.Length == 0) return [];
        var handle = new ObjectHandle(client, id);
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Keys = [.. candidates.Select(peer => peer.KeyId)], Timeout = timeout };
        if (!await wait.WaitAsync(handle, cancel).ConfigureAwait(false) && timeout == client.FetchTimeout)
            client.System.Log.Warning("No peer has all of object {0} yet: an invitation works when this node has synced", id);
        var progress = await Task.WhenAll(candidates.Select(peer => handle.ProgressWithAsync([peer.KeyId], cancel))).ConfigureAwait(false);
        var holders = candidates.Zip(progress).Where(pair => pair.Second.Peers > 0).OrderBy(pair => pair.Second.Untaken).Select(pair => pair.First);
        // An invitation can list only PeersMax peers, and this node itself takes one of those places.
        return [.. holders.Take(InvitationCodec.PeersMax - 1)];
    }

    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(2);
}
