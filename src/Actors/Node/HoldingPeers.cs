using System.Diagnostics;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Finds peers that hold an object, such as relays. An invitation names these peers if this node cannot be dialled.</summary>
/// <param name="link">The client of this node.</param>
/// <param name="peers">The peers from the node's settings.</param>
internal sealed class HoldingPeers(NodeLink link, IReadOnlyList<PeerAddress> peers)
{
    /// <summary>Returns the known peers that sync an object, after waiting for one of them to have all of its entries.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="isNeeded">True if invited users have no other way to reach the object. If false, the wait is short.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<PeerAddress[]> FindAsync(ContentHash id, bool isNeeded, CancellationToken cancel)
    {
        var dialled = peers.Concat(link.AddedPeers.Keys).Where(peer => ObjectInvitations.TryEndpoint($"{peer.Endpoint}", out _, out _));
        return WhenOneHasAllAsync(id, [.. dialled.DistinctBy(peer => peer.KeyId)], isNeeded ? link.FetchTimeout : Briefly, cancel);
    }

    /// <summary>
    /// Waits until another peer named in an invitation has all entries of the object.
    /// An invited user can only join through a log that contains the entry which created the invitation.
    /// </summary>
    public Task DeliverAsync(string invitation, CancellationToken cancel)
    {
        if (!ObjectInvitations.TryRead(invitation, out var read, out string why)) throw new UnreachableException(why);
        var others = ObjectInvitations.PeersOf(read).Where(peer => peer.KeyId != link.Facade!.KeyId.Hash);
        return WhenOneHasAllAsync(read.Object, [.. others], link.FetchTimeout, cancel);
    }

    // A peer never catches up with an object that is written continuously. So after the timeout it is enough that the peer syncs the object.
    private async Task<PeerAddress[]> WhenOneHasAllAsync(ContentHash id, PeerAddress[] asked, TimeSpan patience, CancellationToken cancel)
    {
        if (asked.Length == 0) return [];
        var handle = new ObjectHandle(link, id);
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Keys = [.. asked.Select(peer => peer.KeyId)], Patience = patience };
        if (!await wait.ForAsync(handle, cancel).ConfigureAwait(false) && patience == link.FetchTimeout)
            link.System.Log.Warning("No peer has all of object {0} yet: an invitation works when this node has synced", id);
        var shown = await Task.WhenAll(asked.Select(peer => handle.ProgressWithAsync([peer.KeyId], cancel))).ConfigureAwait(false);
        var holders = asked.Zip(shown).Where(one => one.Second.Peers > 0).OrderBy(one => one.Second.Untaken).Select(one => one.First);
        return [.. holders.Take(InvitationCodec.PeersMax - 1)];   // Leave one place in the invitation for this node's key.
    }

    private static readonly TimeSpan Briefly = TimeSpan.FromSeconds(2);
}
