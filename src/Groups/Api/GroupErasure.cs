using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Groups;

/// <summary>An owner's call to forget, which apps, pages and commands share. Source: docs/protocol/groups.md#forgetting.</summary>
internal static class GroupErasure
{
    /// <summary>Makes all nodes erase everything but the present items. It returns when this device and the sealer have done so.</summary>
    /// <param name="group">The group's object.</param>
    /// <param name="cancel">Cancels the wait. The request stays queued.</param>
    /// <returns>Sentences about the copies that the call cannot reach.</returns>
    /// <exception cref="HhsException">This device is no owner's, or the work is not done within a minute. In the second case it goes on.</exception>
    public static async Task<IReadOnlyList<string>> ForgetAsync(ObjectHandle group, CancellationToken cancel)
    {
        await new GroupWait(group, new GroupMessages.Forget()).RunAsync(ticket: null, cancel).ConfigureAwait(false);
        return (await group.AskAsync<GroupMessages.Unreached>(new GroupMessages.GetUnreached(), null, cancel).ConfigureAwait(false)).Sentences;
    }
}
