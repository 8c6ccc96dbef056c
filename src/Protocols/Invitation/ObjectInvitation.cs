using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Invitation;

/// <summary>Invitation to an object: its id, and whom to ask for it.</summary>
/// <remarks>
/// Spelled by <see cref="InvitationCodec"/> as bytes, and these by <see cref="InvitationUri"/> as a link and by <see cref="InvitationWords"/> as words.
/// Whoever holds it can fetch the object: it is to be handed over like the object itself. The key ids and the object's id cannot be
/// forged along the way without being another invitation; whether the inviter means well, they cannot say.
/// </remarks>
/// <param name="Object">The id, in full: what is fetched is checked against it.</param>
/// <param name="TypeName">The object's type for the eye, such as <c>hhs/text_v1</c>; empty when it is not said. Not to be trusted.</param>
/// <param name="Peers">Who has it, in the order in which to ask.</param>
/// <param name="Trackers">Who knows where such peers are.</param>
[EditorBrowsable(Never)]
public sealed record ObjectInvitation(ContentHash Object, string TypeName, IReadOnlyList<InvitedPeer> Peers, IReadOnlyList<InvitedTracker> Trackers)
{
    /// <summary>Key of a link that lets its holder into a private object; null where there is none. Source: docs/protocol/private.md.</summary>
    public SecretKey? Link { get; init; }
}

/// <summary>A peer that has the object.</summary>
/// <param name="KeyId">The key id that it must prove.</param>
/// <param name="Endpoints">Where it can be dialled; empty when a tracker must say that.</param>
[EditorBrowsable(Never)] public sealed record InvitedPeer(ContentHash KeyId, IReadOnlyList<InvitedEndpoint> Endpoints);

/// <summary>A tracker.</summary>
/// <param name="KeyId">The key id that it must prove; null where whoever answers will do.</param>
/// <param name="Endpoint">Where it is.</param>
[EditorBrowsable(Never)] public sealed record InvitedTracker(ContentHash? KeyId, InvitedEndpoint Endpoint)
{
    /// <inheritdoc/>
    public override string ToString() => KeyId is { } key ? $"{key}@{Endpoint}" : $"{Endpoint}";
}
