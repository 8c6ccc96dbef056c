using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Joins a private object with the key of an access invitation, and performs the membership upkeep that follows a sync.</summary>
internal static class AccessInvitationEntrance
{
    /// <summary>Makes this device a member of a private object, and prints whether it may read or write.</summary>
    /// <param name="report">The command's output.</param>
    /// <param name="node">The node.</param>
    /// <param name="handle">The private object.</param>
    /// <param name="link">The secret key from the invitation.</param>
    /// <param name="isOverAsync">Returns true when the wait has timed out, and throws if it cannot succeed.</param>
    /// <param name="nobody">Creates the error for the case that no connected peer has the object.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task ComeInAsync(
        Report report, HhsNode node, ObjectHandle handle, SecretKey link, Func<Task<bool>> isOverAsync, Func<CommandException> nobody, CancellationToken cancel)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var coming = node.Device.Entrance.EnterAsync(handle, link, ending.Token);
        while (await Task.WhenAny(coming, Task.Delay(Often, cancel)) != coming)
        {
            cancel.ThrowIfCancellationRequested();
            if (!await isOverAsync()) continue;
            await ending.CancelAsync();
            await RequireInAsync(handle, link, nobody, cancel);
            coming = Task.CompletedTask;
            break;
        }
        await coming;
        var right = (await handle.StatusAsync(cancel)).Access;
        if (right < MemberAccess.Read) return;   // The invitation was revoked just now, and the command reports that separately.
        string may = right == MemberAccess.Read ? "read" : "read and write";
        report.Write(
            () => new JsonObject { ["event"] = "in", ["id"] = handle.Id.ToString(), ["right"] = right.ToString().ToLowerInvariant() },
            () => $"you have access, and may {may}");
    }

    // Called after a timeout: throws unless this device already has the access. A device that joined earlier needs no peer to confirm that.
    private static async Task RequireInAsync(ObjectHandle handle, SecretKey link, Func<CommandException> nobody, CancellationToken cancel)
    {
        var opened = (await handle.AskAsync<LinkList>(new LinkMessages.GetLinks(), null, cancel)).Find(link.KeyId);
        var given = opened?.Right == Right.Write ? MemberAccess.Write : MemberAccess.Read;
        if (opened is not null && (await handle.StatusAsync(cancel)).Access >= given) return;
        var progress = await handle.ProgressAsync(cancel);
        if (progress.Peers + progress.Unheard == 0) throw nobody();
        if (opened is null && progress.IsSynced) throw new CommandException(ExitCode.Failed, $"{LinkMessages.NotOpened.Detail}. Then repeat the command");
        throw new CommandException(ExitCode.Failed,
            "you have no access yet, since the object is not synced: repeat the command with a longer --timeout. The downloaded entries are kept");
    }

    /// <summary>Writes the keys that other members lack, and revokes invitations that have run out. Returns true if the object has gained entries.</summary>
    /// <exception cref="HhsException">The invitation that this device used was revoked before any member had received the device's entry.</exception>
    public static async Task<bool> TendAsync(HhsNode node, ObjectHandle handle, SecretKey? link)
    {
        int before = (await handle.StatusAsync()).Entries;
        if (link is not null) await node.Device.Entrance.EnterAsync(handle, link, CancellationToken.None);
        await handle.ApplyAsync(new LinkMessages.Tend());
        await node.SeeToOwnAsync();
        return (await handle.StatusAsync()).Entries > before;
    }

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(100);
}
