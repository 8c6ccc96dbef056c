using Hhs.Actors.Node;

namespace Hhs.Groups;

/// <summary>An open invitation to a group, without its secret.</summary>
/// <param name="Link">The invitation's id, as the rules see it in <c>links</c>.</param>
/// <param name="Right">The right that it gives.</param>
/// <param name="Uses">The number of people that it is for.</param>
/// <param name="Used">The number of people who have joined by it.</param>
/// <param name="OpenedBy">The person who made it.</param>
public sealed record GroupInvitation(string Link, MemberRight Right, int Uses, int Used, string OpenedBy);
