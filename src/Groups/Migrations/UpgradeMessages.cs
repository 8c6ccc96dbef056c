using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The requests by which a group takes over a space with rules, or another group. Each can be repeated. They never leave the process.</summary>
internal static class UpgradeMessages
{
    /// <summary>Asks for the changes of members that are still missing in a group without items. The response is a <see cref="Progress"/>.</summary>
    /// <param name="Members">All members. Anybody else is removed.</param>
    /// <param name="Revocations">The known revocations of devices.</param>
    /// <param name="Base">The text of the first base, which the group takes as soon as the members are right. Null to admit only.</param>
    public sealed record Admit(Migrant[] Members, DeviceRevocation[] Revocations, byte[]? Base) : GroupMessages.Query;

    /// <param name="Awaited">The text that follows "waiting for", or null if the work is done.</param>
    public sealed record Progress(string? Awaited);

    /// <summary>Gives a new group its first base.</summary>
    public sealed record Found(byte[] Base) : GroupMessages.Command;

    /// <summary>Copies the leftovers of a space into the group, in one commit. Those that were copied before are skipped.</summary>
    public sealed record Adopt(ContentHash Space, Leftover[] Leftovers) : GroupMessages.Command;

    /// <summary>A manager's query for the first base of a copy, as bytes.</summary>
    public sealed record GetCopy : GroupMessages.Query;

    /// <summary>A query that returns a <see cref="State"/>.</summary>
    public sealed record GetState(ContentHash Source) : GroupMessages.Query;

    /// <param name="Founder">The person who has founded the group.</param>
    /// <param name="FoundingDevice">Her device that has done so.</param>
    /// <param name="IsFounder">True on the device that has founded it.</param>
    /// <param name="IsIn">True if this device is a member's.</param>
    /// <param name="HasItems">True if this device can read the items.</param>
    /// <param name="ContinuesSource">True if those began as the items of the source.</param>
    /// <param name="IsReadableByAll">True if every member can read the group while this device is away.</param>
    public sealed record State(KeyId Founder, KeyId FoundingDevice, bool IsFounder, bool IsIn, bool HasItems, bool ContinuesSource, bool IsReadableByAll);

    public static Task<State> StateAsync(ObjectHandle group, ContentHash source, CancellationToken cancel) =>
        group.AskAsync<State>(new GetState(source), null, cancel);
}
