using Hhs.Actors.Mesh;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Invitations as people pass them on, made and read.</summary>
internal static class ObjectInvitations
{
    /// <summary>Reads an invitation that an app was given.</summary>
    /// <exception cref="HhsException">It is no invitation.</exception>
    public static ObjectInvitation Read(string invitation) =>
        TryRead(Given.NotNull(invitation), out var read, out string why) ? read : throw new HhsException(new(RejectCode.InvalidOperation, why));

    /// <summary>Reads a link, words, or a page's address with the link behind its <c>#</c>; false and what a person should know of the mistake.</summary>
    public static bool TryRead(string text, out ObjectInvitation invitation, out string why)
    {
        invitation = null!;
        text = text[Math.Max(0, text.LastIndexOf(InvitationUri.Prefix, StringComparison.OrdinalIgnoreCase))..];
        bool isDecoded = InvitationUri.LooksLike(text)
            ? InvitationUri.TryRead(text, out byte[] bytes, out var reason)
            : InvitationWords.TryRead(text, out bytes, out reason);
        bool isRead = isDecoded && InvitationCodec.TryRead(bytes, out invitation!, out reason);
        why = isRead ? "" : $"that is no invitation: {reason.Detail}";
        return isRead;
    }

    /// <summary>The peers of an invitation that can be dialled.</summary>
    public static IReadOnlyList<PeerAddress> PeersOf(ObjectInvitation invitation) =>
        [.. invitation.Peers.SelectMany(peer => peer.Endpoints.Select(endpoint => new PeerAddress(peer.KeyId, endpoint.ToUri())))];

    /// <summary>Makes the invitation to an object; false and the reason where an address cannot stand in one.</summary>
    /// <param name="id">The object.</param>
    /// <param name="typeId">Its type.</param>
    /// <param name="owner">Who has it, for where only trackers lead to them.</param>
    /// <param name="addresses">Of those who have it; the same key may come more than once.</param>
    /// <param name="trackers">Who knows others.</param>
    /// <param name="bytes">The invitation.</param>
    /// <param name="why">The reason.</param>
    /// <param name="link">What lets its holder into a private object; null where it does not.</param>
    /// <param name="isOwnerNear">Whether the owner is found on the local network by the key alone, and so is named beside others.</param>
    public static bool TryWrite(
        ContentHash id, string typeId, ContentHash owner, IReadOnlyList<PeerAddress> addresses, IReadOnlyList<InvitedTracker> trackers,
        out byte[] bytes, out string why, SecretKey? link = null, bool isOwnerNear = false)
    {
        bytes = [];
        var peers = new List<InvitedPeer>();
        foreach (var of in addresses.GroupBy(a => a.KeyId))
        {
            var endpoints = new List<InvitedEndpoint>();
            foreach (string text in of.Select(a => a.Endpoint.ToString()).Distinct())
            {
                if (!TryEndpoint(text, out var endpoint, out why)) return false;
                endpoints.Add(endpoint);
            }
            peers.Add(new(of.Key, endpoints));
        }
        if (peers.Count == 0 || (isOwnerNear && peers.TrueForAll(peer => peer.KeyId != owner))) peers.Add(new(owner, []));
        bool isWritten = InvitationCodec.TryWrite(new(id, TypeName(typeId), peers, trackers) { Link = link }, out bytes, out var reason);
        why = isWritten ? "" : $"the invitation cannot be written: {reason.Detail}";
        return isWritten;
    }

    public static bool TryEndpoint(string text, out InvitedEndpoint endpoint, out string why)
    {
        endpoint = null!;
        why = $"a link-local address is dialled with the name of a network card, which each machine has its own of; {Advice.NetworkAddress}";
        bool isOne = !IsLinkLocal(text) && InvitedEndpoint.TryParse(text, out endpoint!, out why);
        why = isOne ? "" : $"'{text}' cannot stand in an invitation: {why}";
        return isOne;
    }

    // fe80::/10. Without IPAddress, which a browser would have to download for this.
    private static bool IsLinkLocal(string text) => Uri.TryCreate(text, UriKind.Absolute, out var uri)
        && uri.HostNameType == UriHostNameType.IPv6
        && uri.DnsSafeHost is ['f' or 'F', 'e' or 'E', '8' or '9' or >= 'a' and <= 'b' or >= 'A' and <= 'B', not ':', ..];

    // Whoever made an object of a type that is not known here chose its name.
    private static string TypeName(string typeId) =>
        typeId.Length <= InvitationCodec.TypeNameCharsMax && typeId.All(c => c is > ' ' and < '\x7f') ? typeId : "";
}
