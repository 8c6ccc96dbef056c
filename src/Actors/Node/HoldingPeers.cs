using System.Diagnostics;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Peers that have an object, such as relays: invitations name them where nobody can dial the node itself.</summary>
/// <param name="link">The node.</param>
/// <param name="peers">The peers of its settings.</param>
internal sealed class HoldingPeers(NodeLink link, IReadOnlyList<PeerAddress> peers)
{
    /// <summary>The node's peers that take part in an object. Waits until one has all of it.</summary>
    /// <param name="id">The object.</param>
    /// <param name="isNeeded">Whether guests have no other way to the object. Otherwise the wait is short.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<PeerAddress[]> FindAsync(ContentHash id, bool isNeeded, CancellationToken cancel)
    {
        var dialled = peers.Concat(link.AddedPeers.Keys).Where(peer => ObjectInvitations.TryEndpoint($"{peer.Endpoint}", out _, out _));
        return WhenOneHasAllAsync(id, [.. dialled.DistinctBy(peer => peer.KeyId)], isNeeded ? link.FetchTimeout : Briefly, cancel);
    }

    /// <summary>Waits until another peer that an invitation names has all of its object: a guest comes in only by a log that has the opening.</summary>
    public Task DeliverAsync(string invitation, CancellationToken cancel)
    {
        if (!ObjectInvitations.TryRead(invitation, out var read, out string why)) throw new UnreachableException(why);
        var others = ObjectInvitations.PeersOf(read).Where(peer => peer.KeyId != link.Facade!.KeyId.Hash);
        return WhenOneHasAllAsync(read.Object, [.. others], link.FetchTimeout, cancel);
    }

    // A peer is never level with an object that is written without a pause. So in the end it is enough that the peer takes part.
    private async Task<PeerAddress[]> WhenOneHasAllAsync(ContentHash id, PeerAddress[] asked, TimeSpan patience, CancellationToken cancel)
    {
        if (asked.Length == 0) return [];
        var handle = new ObjectHandle(link, id);
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Keys = [.. asked.Select(peer => peer.KeyId)], Patience = patience };
        if (!await wait.ForAsync(handle, cancel).ConfigureAwait(false) && patience == link.FetchTimeout)
            link.System.Log.Warning("No peer has all of object {0} yet: an invitation works when this node has synced", id);
        var shown = await Task.WhenAll(asked.Select(peer => handle.ProgressWithAsync([peer.KeyId], cancel))).ConfigureAwait(false);
        var holders = asked.Zip(shown).Where(one => one.Second.Peers > 0).OrderBy(one => one.Second.Untaken).Select(one => one.First);
        return [.. holders.Take(InvitationCodec.PeersMax - 1)];   // one place is for this node's key
    }

    private static readonly TimeSpan Briefly = TimeSpan.FromSeconds(2);
}
