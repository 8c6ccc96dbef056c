namespace Hhs.Protocols;

/// <summary>An invitation to an object: the object's id, and the peers and trackers through which to fetch the object.</summary>
/// <remarks>
/// <see cref="InvitationCodec"/> encodes it as bytes, which <see cref="InvitationUri"/> turns into a URI and <see cref="InvitationWords"/> into words.
/// Anyone with the invitation can fetch the object, so protect the invitation like the object itself.
/// Changing a key id or the object's id yields a different invitation. The ids do not show whether the inviter is trustworthy.
/// </remarks>
/// <param name="Object">The full id of the object. Fetched data is verified against it.</param>
/// <param name="TypeName">The object's type, such as <c>hhs/text_v1</c>, or empty. It is not verified, so use it only for display.</param>
/// <param name="Peers">The peers that have the object, in the order in which to ask them.</param>
/// <param name="Trackers">The trackers that know the addresses of such peers.</param>
internal sealed record ObjectInvitation(ContentHash Object, string TypeName, IReadOnlyList<InvitedPeer> Peers, IReadOnlyList<InvitedTracker> Trackers)
{
    /// <summary>
    /// The secret key that gives its holder access to a private object, or null if the invitation has none. Source: docs/protocol/private.md.
    /// </summary>
    public SecretKey? Link { get; init; }
}

/// <summary>A peer that, according to an invitation, has the object.</summary>
/// <param name="KeyId">The key id that the peer must prove in the handshake.</param>
/// <param name="Endpoints">The peer's addresses. Empty if they must be looked up at a tracker.</param>
internal sealed record InvitedPeer(ContentHash KeyId, IReadOnlyList<InvitedEndpoint> Endpoints);

/// <summary>A tracker named in an invitation.</summary>
/// <param name="KeyId">The key id that the tracker must prove in the handshake, or null to accept any key.</param>
/// <param name="Endpoint">The tracker's address.</param>
internal sealed record InvitedTracker(ContentHash? KeyId, InvitedEndpoint Endpoint)
{
    /// <inheritdoc/>
    public override string ToString() => KeyId is { } key ? $"{key}@{Endpoint}" : $"{Endpoint}";
}
