using Hhs.Actors.Node;

namespace Hhs.Groups;

/// <summary>A member of a group.</summary>
/// <param name="Person">The person's id, as the rules see it in <c>author</c>.</param>
/// <param name="Right">The person's right.</param>
/// <param name="Devices">The key ids of the person's devices in the group.</param>
/// <param name="Name">Your name for the person, from <see cref="PrivateMembers.NameAsync"/>, or null.</param>
public sealed record GroupMember(string Person, MemberRight Right, IReadOnlyList<string> Devices, string? Name);
