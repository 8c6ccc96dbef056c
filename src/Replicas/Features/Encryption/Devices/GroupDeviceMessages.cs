namespace Hhs.Replicas;

/// <summary>The messages about a user's devices that only a group answers.</summary>
/// <remarks>
/// A group also takes a <see cref="MemberMessages.Decide"/> with one card or one revocation. It responds once it has stored the request, before the seal.
/// A <see cref="MoveMessages.Move"/> makes an unused group refuse all writes while it stays loaded.
/// </remarks>
internal static class GroupDeviceMessages
{
    /// <summary>Query for this device's place in a group. The response is <see cref="State"/>.</summary>
    public sealed record GetState : GroupMessages.Query;

    /// <summary>This device's place in a group.</summary>
    /// <param name="Sealer">The key id of the sealer.</param>
    /// <param name="IsCurrent">True if this device is in, and has read all that it has received.</param>
    /// <param name="HasPhrase">True if the recovery phrase of this device's person is a reader.</param>
    /// <param name="IsUnused">True if this device has founded the group, and it has no write, invitation, other member or other device.</param>
    public sealed record State(string Sealer, bool IsCurrent, bool HasPhrase, bool IsUnused);

    /// <summary>Query for those of the given keys that are or were devices of a group. The response is an array of key ids.</summary>
    public sealed record FindDevices(string[] Keys) : GroupMessages.Query;

    /// <summary>Query for a new group with the same rules and sealer, which belongs to this device's present user.</summary>
    public sealed record GetSuccessor : GroupMessages.Query;

    /// <summary>The create payload and the rules of a group that is not founded yet.</summary>
    public sealed record Successor(Literal.Map Create, string Rules);
}
