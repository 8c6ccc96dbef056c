using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Waits for the outcome of one command about a group's members. The group keeps the request, also if the wait ends early.</summary>
/// <remarks>It polls, because a request that stays open would hold up a node's shutdown, and a browser's other tabs.</remarks>
/// <param name="group">The group.</param>
/// <param name="command">The command. It is sent again if the group has forgotten its ticket.</param>
internal sealed class GroupWait(ObjectHandle group, IObjectCommand command)
{
    private volatile string _awaited = "the group";

    /// <summary>The time after which the wait throws.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>The text that follows "waiting for". Any thread may read it.</summary>
    public string Awaited => _awaited;

    /// <summary>Returns true for the exception of a wait that has timed out. Its request stays queued.</summary>
    public static bool IsQueued(HhsException failure) =>
        failure.Why.Code == RejectCode.TimedOut && failure.Why.Detail.EndsWith(StaysQueued, StringComparison.Ordinal);

    /// <summary>Returns true for a group that has arrived. It sends a message only if the handle's type could be a group's.</summary>
    public static async Task<bool> IsKnownGroupAsync(ObjectHandle handle, CancellationToken cancel) =>
        handle.TypeId is GroupType.Id or GroupSpace.Id && (await handle.StatusAsync(cancel).ConfigureAwait(false)).IsGroup;

    /// <summary>Returns true if this device can read a group's items.</summary>
    public static Task<bool> HasItemsAsync(ObjectHandle group, CancellationToken cancel) =>
        group.RootHandle.AskAsync<bool>(new GroupMessages.HasItems(), null, cancel);

    /// <summary>Returns the roster's newest seal once the command is done. It warns if that takes long.</summary>
    /// <param name="ticket">The group's response to the command, or null to send the command first.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The command is refused, or is still pending after <see cref="Timeout"/>.</exception>
    public async Task<ContentHash> RunAsync(ContentHash? ticket, CancellationToken cancel)
    {
        var polling = PollAsync(ticket, cancel);
        await WaitNotice.AwaitAsync(polling, group.Host, () => $"{Awaited}. {StaysQueued}", cancel).ConfigureAwait(false);
        return await polling.ConfigureAwait(false);
    }

    /// <summary>Works like <see cref="RunAsync"/>, for a caller that reports the wait itself.</summary>
    public async Task<ContentHash> PollAsync(ContentHash? ticket, CancellationToken cancel)
    {
        var time = group.Host.Time;
        long started = time.GetTimestamp();
        for (var pause = PauseMin; ; pause = pause < PauseMax ? 1.25 * pause : pause)
        {
            ticket ??= await group.ApplyAsync(command, cancel).ConfigureAwait(false);
            var outcome = await group.AskAsync<GroupMessages.Outcome>(new GroupMessages.GetOutcome(ticket.Value), null, cancel).ConfigureAwait(false);
            if (outcome.Seal is { } seal) return seal;
            if (outcome.Awaited is null) ticket = null;
            else _awaited = outcome.Awaited;
            if (time.GetElapsedTime(started) >= Timeout) throw new HhsException(new(RejectCode.TimedOut, $"gave up waiting for {Awaited}. {StaysQueued}"));
            await Task.Delay(pause, time, cancel).ConfigureAwait(false);
            await group.Host.Scope.WhenActiveAsync(cancel).ConfigureAwait(false);
        }
    }

    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);

    private const string StaysQueued = "The request stays queued, also after a restart";

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(4), PauseMax = TimeSpan.FromMilliseconds(400);
}
