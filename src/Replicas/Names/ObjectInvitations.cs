using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Creates and parses the invitations that users pass to each other.</summary>
internal static class ObjectInvitations
{
    /// <summary>Parses an invitation that an app has passed in.</summary>
    /// <exception cref="HhsException">The text is not a valid invitation.</exception>
    public static ObjectInvitation Read(string invitation) =>
        TryRead(ArgumentChecks.NotNull(invitation), out var read, out string why) ? read : throw new HhsException(new(RejectCode.InvalidOperation, why));

    /// <summary>
    /// Parses an invitation given as a URI, as words, or as a page URL with the URI after its <c>#</c>. On failure, returns false and a message for the user.
    /// </summary>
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

    /// <summary>Returns the addresses of an invitation's peers.</summary>
    public static IReadOnlyList<PeerAddress> PeersOf(ObjectInvitation invitation) =>
        [.. invitation.Peers.SelectMany(peer => peer.Endpoints.Select(endpoint => new PeerAddress(peer.KeyId, endpoint.ToUri())))];

    /// <summary>
    /// Encodes an invitation to an object. Returns false and the reason if it cannot be encoded, for example because of an unusable address.
    /// </summary>
    /// <param name="id">The object's id.</param>
    /// <param name="typeId">The object's type.</param>
    /// <param name="owner">The key id of a peer that has the object. If there are no addresses, this peer is listed for trackers to find.</param>
    /// <param name="addresses">The addresses of peers that have the object. A key may occur more than once.</param>
    /// <param name="trackers">Trackers that know further peers.</param>
    /// <param name="bytes">The encoded invitation.</param>
    /// <param name="why">The reason for a failure.</param>
    /// <param name="link">The secret key that makes its holder a member of a private object. Null for an invitation that gives no access.</param>
    /// <param name="isOwnerOnLocalNetwork">
    /// True if the owner can be found by its key on the local network. It is then listed even if other peers have addresses.
    /// </param>
    public static bool TryWrite(
        ContentHash id, string typeId, ContentHash owner, IReadOnlyList<PeerAddress> addresses, IReadOnlyList<InvitedTracker> trackers,
        out byte[] bytes, out string why, SecretKey? link = null, bool isOwnerOnLocalNetwork = false)
    {
        bytes = [];
        var peers = new List<InvitedPeer>();
        foreach (var group in addresses.GroupBy(a => a.KeyId))
        {
            var endpoints = new List<InvitedEndpoint>();
            foreach (string text in group.Select(a => a.Endpoint.ToString()).Distinct())
            {
                if (!TryEndpoint(text, out var endpoint, out why)) return false;
                endpoints.Add(endpoint);
            }
            peers.Add(new(group.Key, endpoints));
        }
        if (peers.Count == 0 || (isOwnerOnLocalNetwork && peers.TrueForAll(peer => peer.KeyId != owner))) peers.Add(new(owner, []));
        bool isWritten = InvitationCodec.TryWrite(new(id, TypeName(typeId), peers, trackers) { Link = link }, out bytes, out var reason);
        why = isWritten ? "" : $"the invitation cannot be written: {reason.Detail}";
        return isWritten;
    }

    public static bool TryEndpoint(string text, out InvitedEndpoint endpoint, out string why)
    {
        endpoint = null!;
        why = $"a link-local address needs the name of a network interface, which differs on each machine; {MessageHints.NetworkAddress}";
        bool isValid = !IsLinkLocal(text) && InvitedEndpoint.TryParse(text, out endpoint!, out why);
        why = isValid ? "" : $"'{text}' cannot be used in an invitation: {why}";
        return isValid;
    }

    // Returns true if a URL's host is a link-local IPv6 address (fe80::/10).
    // It does not use IPAddress, because a browser would have to download an extra assembly for that class.
    private static bool IsLinkLocal(string text) => Uri.TryCreate(text, UriKind.Absolute, out var uri)
        && uri.HostNameType == UriHostNameType.IPv6
        && uri.DnsSafeHost is ['f' or 'F', 'e' or 'E', '8' or '9' or >= 'a' and <= 'b' or >= 'A' and <= 'B', not ':', ..];

    // Returns the type id for an invitation, or an empty string if the id is too long or not printable ASCII.
    // That can happen because an object's creator can choose any text as the id of a custom type.
    private static string TypeName(string typeId) =>
        typeId.Length <= InvitationCodec.TypeNameCharsMax && typeId.All(c => c is > ' ' and < '\x7f') ? typeId : "";
}
