using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Node;

/// <summary>The parts of a sync that only a group has: the wait for the sealer, and the troubles that explain a timeout.</summary>
internal static class GroupFinality
{
    /// <summary>Waits while this device's writes or requests are not final, and a connected sealer seals. Returns true if it had to wait.</summary>
    /// <exception cref="CommandException">The connected sealer has not sealed them in time.</exception>
    public static async Task<bool> WaitAsync(HhsNode node, GroupHandle group, SearchTimeout timeout, CancellationToken cancel)
    {
        for (bool hasWaited = false; ; hasWaited = true)
        {
            var status = await group.StatusAsync(cancel);
            if (FindUnsealed(status) is not { } unsealed) return hasWaited;
            // Another peer can answer before the sealer has connected.
            bool isReachable = await SealerContact.IsReachableAsync(node, status, cancel);
            if (isReachable ? GroupText.IsWaiting(status) : !timeout.IsDialling(status.Sealer)) return hasWaited;
            if (await timeout.HasExpiredAsync()) throw TimeoutError(status, $"{unsealed} not final in time");
            await Task.Delay(PollInterval, cancel);
        }
    }

    /// <summary>Returns the status of a group whose sealer waits after a restore, and otherwise null.</summary>
    public static async Task<GroupStatus?> FindWaitingAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if (!await GroupHandle.IsGroupAsync(handle, cancel)) return null;
        var status = await new GroupHandle(handle).StatusAsync(cancel);
        return GroupText.IsWaiting(status) ? status : null;
    }

    /// <summary>Explains a timeout by the troubles of a group, such as a relay that is too old. Without any, and for other objects, it returns.</summary>
    public static async Task ThrowIfTroubledAsync(ObjectHandle handle, string problem, CancellationToken cancel)
    {
        if (!await GroupHandle.IsGroupAsync(handle, cancel)) return;
        var status = await new GroupHandle(handle).StatusAsync(cancel);
        bool hasPeer = (await handle.ProgressAsync(cancel)).Peers > 0;
        if (hasPeer && GroupText.WarningsOf(status).Length > 0) throw TimeoutError(status, problem);
    }

    /// <summary>Warns of writes or requests that are not final, and of the group's troubles.</summary>
    public static void Warn(GroupStatus status, Action<string> warn)
    {
        string moment = GroupText.IsWaiting(status) ? "after the sealer's wait" : $"when the sealer {status.Sealer} is online";
        if (FindUnsealed(status) is { } unsealed) warn($"{unsealed} not final yet: sync again {moment}");
        foreach (string trouble in GroupText.WarningsOf(status)) warn(trouble);
    }

    private static string? FindUnsealed(GroupStatus status) => status switch
    {
        { Access: MemberAccess.Ended } => null,
        { Unsealed: > 0 } => GroupText.WritesAre(status.Unsealed),
        { Requests: > 0 } => GroupText.RequestsAre(status.Requests),
        _ => null,
    };

    private static CommandException TimeoutError(GroupStatus status, string problem) => new(ExitCode.Failed, GroupText.WarningsOf(status) is [_, ..] causes
        ? $"{problem}. {string.Join(' ', causes)}"
        : $"{problem}: repeat the command with a longer --timeout. Your changes are kept");

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
}
