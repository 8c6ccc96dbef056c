using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Link by which people can come into a private object.</summary>
/// <param name="Link">Key id of the link.</param>
/// <param name="Right">What it gives them.</param>
/// <param name="Uses">How many people it is for.</param>
/// <param name="Used">How many of them have come.</param>
/// <param name="OpenedBy">Key id of the person who has opened it.</param>
public sealed record ObjectLink(KeyId Link, MemberRight Right, int Uses, int Used, KeyId OpenedBy);

/// <summary>Terms of a link that is about to be opened.</summary>
/// <param name="Right">The right that it gives.</param>
/// <param name="Uses">How many people it is for.</param>
/// <param name="Expires">After what time it ends; null for never.</param>
/// <param name="For">Your name for its guest; null for none.</param>
internal sealed record AccessInvitationTerms(MemberRight Right, int Uses, TimeSpan? Expires, string? For);
