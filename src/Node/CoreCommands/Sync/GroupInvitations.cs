using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The parts of <c>hhs share</c> that differ for a group, whose invitations work only once they are sealed.</summary>
internal static class GroupInvitations
{
    /// <summary>Returns the peers that an invitation names by default: the sealer, or else another known peer, and this node.</summary>
    public static async Task<IReadOnlyList<PeerAddress>> DefaultPeersAsync(
        HhsNode node, ObjectHandle group, IReadOnlyList<PeerAddress> own, CancellationToken cancel)
    {
        string sealer = (await new GroupHandle(group).StatusAsync(cancel)).Sealer;
        var known = SealerContact.RememberedPeersOf(node, group.Id).Where(peer => peer.KeyId != node.KeyId.Hash).GroupBy(peer => peer.KeyId);
        return [.. known.OrderBy(peer => peer.Key.ToString() != sealer).Take(1).SelectMany(peer => peer), .. own];
    }

    /// <summary>Opens an invitation. Returns false, after a warning, if guests cannot use it yet, and null if it names no other peer.</summary>
    public static async Task<bool?> OpenAsync(
        CommandContext context, SealerContact contact, NewAccessInvitation access, IReadOnlyList<PeerAddress> others, string target, CancellationToken cancel)
    {
        var (node, group) = (contact.Node, contact.Group);
        try
        {
            await new MembershipEditor(group) { SealTimeout = contact.SealTimeout }.OpenInvitationAsync(access.Key, access.Terms, cancel);
        }
        catch (HhsException waiting) when (GroupWait.IsQueued(waiting))
        {
            await group.Host.Notes.SaveInvitationAsync(group.Id, access.Key.KeyId, access.Terms.For, access.Terms.Expires);
            context.Report.Warn($"the invitation is queued, and nobody can join with it until the sealer has it. {SealerContact.HowToSend(target)}");
            return false;
        }
        return others.Count == 0 ? null : await AccessInvitationDelivery.SendAsync(context, node, group, others, target, cancel);
    }
}
