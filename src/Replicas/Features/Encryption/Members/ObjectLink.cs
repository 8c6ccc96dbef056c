namespace Hhs.Actors.Node;

/// <summary>Access invitation, with which people can join a private object.</summary>
/// <param name="Link">The invitation's key id.</param>
/// <param name="Right">The right that the invitation grants.</param>
/// <param name="Uses">The number of people that the invitation is for.</param>
/// <param name="Used">The number of people who have joined with it.</param>
/// <param name="OpenedBy">The key id of the member who created the invitation.</param>
public sealed record ObjectLink(KeyId Link, MemberRight Right, int Uses, int Used, KeyId OpenedBy);

/// <summary>Options for a new access invitation.</summary>
/// <param name="Right">The right that the invitation grants.</param>
/// <param name="Uses">The number of people that the invitation is for.</param>
/// <param name="Expires">The time after which the invitation expires, or null for never.</param>
/// <param name="For">The user's name for the guest, or null.</param>
internal sealed record AccessInvitationTerms(MemberRight Right, int Uses, TimeSpan? Expires, string? For);
