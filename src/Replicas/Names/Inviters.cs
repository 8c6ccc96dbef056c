using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>From whom objects came, kept in the node's store as settings <c>invited/ID</c>: the same peers can be dialled again.</summary>
internal sealed class Inviters(IJournal journal)
{
    /// <summary>The invitation to an object; null where none was kept.</summary>
    public ObjectInvitation? Of(ContentHash id)
    {
        if (!journal.TryGetSetting(StoreKeys.Invited + id, out var link)) return null;
        return ObjectInvitations.TryRead(Encoding.ASCII.GetString(link.Span), out var invitation, out _) ? invitation : null;
    }

    /// <summary>Keeps an invitation, durably, in the place of one before.</summary>
    public void Keep(ContentHash id, byte[] invitation) => journal.PutSetting(StoreKeys.Invited + id, Encoding.ASCII.GetBytes(InvitationUri.Write(invitation)));

    /// <summary>Keeps the peers and trackers of an invitation beside the earlier ones. The key of its link is not kept here.</summary>
    public void Add(ObjectInvitation invitation)
    {
        var near = invitation.Peers.FirstOrDefault(peer => peer.Endpoints.Count == 0);   // found by its key, on the local network
        var owner = near ?? invitation.Peers.FirstOrDefault();
        Add(invitation.Object, invitation.TypeName, ObjectInvitations.PeersOf(invitation), invitation.Trackers, owner?.KeyId ?? default, near is not null);
    }

    /// <summary>The same by parts, as for <see cref="ObjectInvitations.TryWrite"/>. New peers come first, so the earlier ones are forgotten some day.</summary>
    public void Add(ContentHash id, string typeId, IEnumerable<PeerAddress> peers, IEnumerable<InvitedTracker> trackers, ContentHash owner, bool isNear = false)
    {
        var before = Of(id);
        var former = before is null ? [] : ObjectInvitations.PeersOf(before);
        var usable = peers.Where(peer => ObjectInvitations.TryEndpoint($"{peer.Endpoint}", out _, out _));
        var all = usable.GroupBy(peer => peer.KeyId).UnionBy(former.GroupBy(peer => peer.KeyId), of => of.Key).ToList();
        InvitedTracker[] asked = [.. trackers.Union(before?.Trackers ?? []).Take(InvitationCodec.PeersMax)];
        // Each address of a peer may be the one that works from here. Where all are too long together, the first ones are kept.
        int count = Math.Min(all.Count, InvitationCodec.PeersMax);
        while (!TryKeep(InvitationCodec.EndpointsMax) && !TryKeep(1) && count > 1) count--;

        bool TryKeep(int addressesMax)
        {
            PeerAddress[] addresses = [.. all.Take(count).SelectMany(of => of.Take(addressesMax))];
            if (!ObjectInvitations.TryWrite(id, typeId, owner, addresses, asked, out byte[] bytes, out _, null, isNear)) return false;
            Keep(id, bytes);
            return true;
        }
    }

    /// <summary>Has the peers of an object be those of another one, too.</summary>
    public void Copy(ContentHash from, ContentHash to)
    {
        if (Of(from) is { } known && InvitationCodec.TryWrite(known with { Object = to }, out byte[] invitation, out _)) Keep(to, invitation);
    }
}
