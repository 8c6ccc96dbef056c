using Hhs.Actors.Objects;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Node;

/// <summary>Waits until an object reaches a sync goal. It long-polls the object and uses the host's clock. Nodes, pages and commands all use it.</summary>
internal sealed class SyncWait(SyncGoal goal)
{
    /// <summary>The key ids of the peers to consider; null for all peers.</summary>
    public ContentHash[]? Keys { get; init; }

    /// <summary>The time after which the wait returns false if the goal is still not met.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.MaxValue;

    /// <summary>A shorter timeout that applies while no peer syncs the object.</summary>
    public TimeSpan PatienceAlone { get; init; } = TimeSpan.MaxValue;

    /// <summary>The delay after which the goal must still be met, because a peer that has just connected may be about to announce more entries.</summary>
    public TimeSpan Settle { get; init; } = goal == SyncGoal.PeerHasOurs ? TimeSpan.Zero : Pause;

    /// <summary>A callback that receives the progress several times a second. It returns true to end the wait.</summary>
    public Func<SyncProgress, Task<bool>>? EndsAsync { get; init; }

    /// <summary>Waits, and returns whether the goal was met when the wait ended.</summary>
    public async Task<bool> ForAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var (question, time) = (new ObjectProtocol.AwaitProgress(goal, Keys), handle.Host.Time);
        long began = time.GetTimestamp();
        var progress = await handle.ProgressWithAsync(Keys, cancel).ConfigureAwait(false);
        for (bool wasMet = false; ;)
        {
            bool isMet = question.IsMetBy(progress);
            if (isMet && (wasMet || Settle == TimeSpan.Zero)) return true;
            if (EndsAsync is not null && await EndsAsync(progress).ConfigureAwait(false)) return isMet;
            var waited = time.GetElapsedTime(began);
            if (!isMet && (waited >= Patience || (progress is { Peers: 0, Unheard: 0 } && waited >= PatienceAlone))) return false;
            progress = await (isMet ? LookAfterAsync(handle, Settle, cancel) : NextAsync(handle, question, cancel)).ConfigureAwait(false);
            wasMet = isMet;
        }
    }

    // Long-polls, and falls back to a plain poll. The response is lost if the object stops or moves. Nodes of earlier releases and a node's
    // partial copies refuse the long poll.
    private async Task<SyncProgress> NextAsync(ObjectHandle handle, ObjectProtocol.AwaitProgress question, CancellationToken cancel)
    {
        using var lost = new CancellationTokenSource(LostAfter, handle.Host.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, lost.Token);
        try
        {
            return await handle.Host.AskAsync<SyncProgress>(handle.Root, question, either.Token).ConfigureAwait(false);
        }
        // If the failure is permanent, the plain poll throws it again.
        catch (Exception failure) when (failure is HhsException or OperationCanceledException)
        {
            return await LookAfterAsync(handle, Pause, cancel).ConfigureAwait(false);
        }
    }

    private async Task<SyncProgress> LookAfterAsync(ObjectHandle handle, TimeSpan pause, CancellationToken cancel)
    {
        await Task.Delay(pause, handle.Host.Time, cancel).ConfigureAwait(false);
        return await handle.ProgressWithAsync(Keys, cancel).ConfigureAwait(false);
    }

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(1);
}
