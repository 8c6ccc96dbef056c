using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// Stores the peers and trackers that each object was joined from, so that they can be dialled again. The settings are named <c>invited/ID</c>.
/// </summary>
internal sealed class StoredInviters(IJournal journal)
{
    /// <summary>The keys of the peers in all stored invitations.</summary>
    public IEnumerable<ContentHash> Keys =>
        journal.SettingsById(StoreKeys.Invited).ToList().SelectMany(setting => Of(setting.Item1)?.Peers ?? []).Select(peer => peer.KeyId);

    /// <summary>Returns the stored invitation to an object, or null if there is none.</summary>
    public ObjectInvitation? Of(ContentHash id)
    {
        if (!journal.TryGetSetting(StoreKeys.Invited + id, out var link)) return null;
        return ObjectInvitations.TryRead(Encoding.ASCII.GetString(link.Span), out var invitation, out _) ? invitation : null;
    }

    /// <summary>Stores an invitation durably, and replaces any earlier one.</summary>
    public void Save(ContentHash id, byte[] invitation) => journal.PutSetting(StoreKeys.Invited + id, Encoding.ASCII.GetBytes(InvitationUri.Write(invitation)));

    /// <summary>Adds an invitation's peers and trackers to the stored ones. The secret key of an access invitation is not stored.</summary>
    public void Add(ObjectInvitation invitation)
    {
        // A peer without addresses is found by its key on the local network.
        var near = invitation.Peers.FirstOrDefault(peer => peer.Endpoints.Count == 0);
        var owner = near ?? invitation.Peers.FirstOrDefault();
        Add(invitation.Object, invitation.TypeName, ObjectInvitations.PeersOf(invitation), invitation.Trackers, owner?.KeyId ?? default, near is not null);
    }

    /// <summary>Adds peers and trackers to the stored ones. For the parameters, see <see cref="ObjectInvitations.TryWrite"/>.</summary>
    /// <remarks>New peers are listed first, so the oldest peers are dropped when the invitation is full.</remarks>
    public void Add(ContentHash id, string typeId, IEnumerable<PeerAddress> peers, IEnumerable<InvitedTracker> trackers, ContentHash owner, bool isNear = false)
    {
        var before = Of(id);
        var former = before is null ? [] : ObjectInvitations.PeersOf(before);
        var usable = peers.Where(peer => ObjectInvitations.TryEndpoint($"{peer.Endpoint}", out _, out _));
        var all = usable.GroupBy(peer => peer.KeyId).UnionBy(former.GroupBy(peer => peer.KeyId), group => group.Key).ToList();
        InvitedTracker[] allTrackers = [.. trackers.Union(before?.Trackers ?? []).Take(InvitationCodec.PeersMax)];
        // Keep several addresses per peer, because any of them may be the reachable one.
        // If the invitation gets too long, keep one address per peer, and then fewer peers.
        int count = Math.Min(all.Count, InvitationCodec.PeersMax);
        while (!TrySave(InvitationCodec.EndpointsMax) && !TrySave(1) && count > 1) count--;

        bool TrySave(int addressesMax)
        {
            PeerAddress[] addresses = [.. all.Take(count).SelectMany(group => group.Take(addressesMax))];
            if (!ObjectInvitations.TryWrite(id, typeId, owner, addresses, allTrackers, out byte[] bytes, out _, null, isNear)) return false;
            Save(id, bytes);
            return true;
        }
    }

    /// <summary>Removes the peer or tracker with this key from all stored invitations. Returns false if none had an address of it.</summary>
    public bool Remove(ContentHash key)
    {
        bool isRemoved = false;
        foreach (var (id, _) in journal.SettingsById(StoreKeys.Invited).ToList())
        {
            if (Of(id) is not { } before) continue;
            if (!before.Peers.Any(peer => peer.KeyId == key && peer.Endpoints.Count > 0) && before.Trackers.All(tracker => tracker.KeyId != key)) continue;
            // An invitation needs a peer, and must stay, because it marks the object as joined.
            InvitedPeer[] peers = [.. before.Peers.Where(peer => peer.KeyId != key).DefaultIfEmpty(new InvitedPeer(key, []))];
            var after = before with { Peers = peers, Trackers = [.. before.Trackers.Where(tracker => tracker.KeyId != key)] };
            if (!InvitationCodec.TryWrite(after, out byte[] invitation, out _)) continue;
            Save(id, invitation);
            isRemoved = true;
        }
        return isRemoved;
    }

    /// <summary>Copies the stored peers and trackers of one object to another object.</summary>
    public void Copy(ContentHash from, ContentHash to)
    {
        if (Of(from) is { } known && InvitationCodec.TryWrite(known with { Object = to }, out byte[] invitation, out _)) Save(to, invitation);
    }
}
