using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Coming into a private object by the link of an invitation, and what members owe one another then.</summary>
internal static class AccessInvitationEntrance
{
    /// <summary>Has this device be a member, and says what it may.</summary>
    /// <param name="report">Who is told.</param>
    /// <param name="node">The node.</param>
    /// <param name="handle">The object.</param>
    /// <param name="link">The link.</param>
    /// <param name="isOverAsync">Whether it has taken too long; throws where it is hopeless.</param>
    /// <param name="nobody">Makes the failure for the case that no peer with the object is connected.</param>
    /// <param name="cancel">Ends the wait.</param>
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
        if (right < MemberAccess.Read) return;   // the closing of the link came just now, and the command tells of that
        string may = right == MemberAccess.Read ? "read" : "read and write";
        report.Write(
            () => new JsonObject { ["event"] = "in", ["id"] = handle.Id.ToString(), ["right"] = right.ToString().ToLowerInvariant() },
            () => $"you have access, and may {may}");
    }

    // After a wait in vain. A device that came in at an earlier time needs no peer for that.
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

    /// <summary>Writes what the members lack and the device can give, and closes links that are over. Answers whether that came to anything.</summary>
    /// <exception cref="HhsException">The link by which this device has come was closed before anybody had heard of that.</exception>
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
