namespace Hhs.Groups;

/// <summary>This device's place in a group.</summary>
/// <param name="Person">The key id of the person as whom this device acts, or null if it has never been in the group.</param>
/// <param name="HasNothing">True if the group never had another member, an invitation or a write of this person, or she was never in it.</param>
internal sealed record GroupSelf(string? Person, bool HasNothing);
