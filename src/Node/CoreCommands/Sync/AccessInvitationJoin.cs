using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Joins a private object with the secret key from an invitation.
/// It also does the maintenance that follows a sync: sharing encryption keys, revoking invitations that have run out, and sealing.
/// </summary>
internal static class AccessInvitationJoin
{
    /// <summary>Makes this device a member of a private object, and prints whether it may read or write.</summary>
    /// <param name="report">The command's output.</param>
    /// <param name="syncNode">The node.</param>
    /// <param name="handle">The private object.</param>
    /// <param name="accessKey">The secret key from the invitation.</param>
    /// <param name="timeout">The timeout of the wait.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task JoinAsync(
        Report report, SyncNode syncNode, ObjectHandle handle, SecretKey accessKey, SearchTimeout timeout, CancellationToken cancel)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var joining = syncNode.Node.Device.Entrance.JoinUnlessMemberAsync(handle, accessKey, cancellation.Token);
        while (await Task.WhenAny(joining, Task.Delay(PollInterval, cancel)) != joining)
        {
            cancel.ThrowIfCancellationRequested();
            var progress = await handle.ProgressAsync(cancel);
            bool isShutOut = progress.IsSynced && await GroupFinality.FindWaitingAsync(handle, cancel) is { Access: MemberAccess.None };
            if (!isShutOut && !await syncNode.CheckAsync(handle, progress, timeout)) continue;
            await cancellation.CancelAsync();
            await RequireAccessAsync(handle, accessKey, timeout, cancel);
            joining = Task.CompletedTask;
            break;
        }
        await joining;
        syncNode.EndProgressLine();
        var right = (await handle.StatusAsync(cancel)).Access;
        if (right < MemberAccess.Read) return;   // The invitation was revoked just now, and the command reports that separately.
        string rightText = right == MemberAccess.Read ? "read" : "read and write";
        report.Write(
            () => new JsonObject { ["event"] = "in", ["id"] = handle.Id.ToString(), ["right"] = right.ToString().ToLowerInvariant() },
            () => $"you have access, and may {rightText}");
    }

    // Called when joining with an invitation has timed out.
    // Returns normally if this device already has the access that the invitation grants, for example from an earlier join.
    // Otherwise throws an error that explains why joining failed.
    private static async Task RequireAccessAsync(ObjectHandle handle, SecretKey accessKey, SearchTimeout timeout, CancellationToken cancel)
    {
        await GroupFinality.ThrowIfTroubledAsync(handle, "you have no access yet", cancel);
        var invitation = (await handle.AskAsync<LinkList>(new LinkMessages.GetLinks(), null, cancel)).Find(accessKey.KeyId);
        var granted = invitation?.Right == Right.Write ? MemberAccess.Write : MemberAccess.Read;
        if (invitation is not null && (await handle.StatusAsync(cancel)).Access >= granted) return;
        var progress = await handle.ProgressAsync(cancel);
        if (progress.Peers + progress.Unheard == 0) throw timeout.NotReceivedError(handle.Id);
        if (progress.IsSynced && await GroupHandle.IsGroupAsync(handle, cancel))
        {
            string awaited = invitation is null ? "the group's sealer has not sealed this invitation" : "your request to join is queued for the group's sealer";
            throw new CommandException(ExitCode.Failed, $"you have no access yet: {awaited}. Repeat the command when the sealer and the inviter have synced");
        }
        if (invitation is null && progress.IsSynced) throw new CommandException(ExitCode.Failed, $"{LinkMessages.NotOpened.Detail}. Then repeat the command");
        throw new CommandException(ExitCode.Failed,
            "you have no access yet, since the object is not synced: repeat the command with a longer --timeout. The downloaded entries are kept");
    }

    /// <summary>
    /// Does the maintenance of a private object: shares encryption keys with members who lack them, and revokes invitations that are used
    /// up or expired. Returns true if the object has gained entries.
    /// </summary>
    /// <exception cref="HhsException">This device joined with an invitation that was revoked before any member learned of the join.</exception>
    public static async Task<bool> RunUpkeepAsync(HhsNode node, ObjectHandle handle, SecretKey? accessKey)
    {
        var before = await handle.StatusAsync();
        // A group does its own maintenance while it syncs.
        if (!before.IsGroup && accessKey is not null) await node.Device.Entrance.JoinAsync(handle, accessKey, CancellationToken.None);
        if (!before.IsGroup) await handle.TendAsync(isAfterSync: true);
        await node.RunUpkeepAsync();
        return (await handle.StatusAsync()).Entries > before.Entries;
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
}
