using Hhs.Actors.Objects;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Node;

/// <summary>The wait for an object's sync, in nodes, pages and commands. It long-polls the object, and keeps time by the host's clock.</summary>
internal sealed class SyncWait(SyncGoal goal)
{
    /// <summary>Key ids of the peers that count; null for all.</summary>
    public ContentHash[]? Keys { get; init; }

    public TimeSpan Patience { get; init; } = TimeSpan.MaxValue;

    /// <summary>A shorter patience, which holds while no peer takes part in the object.</summary>
    public TimeSpan PatienceAlone { get; init; } = TimeSpan.MaxValue;

    /// <summary>Time after which the goal must be met again: a peer that has only just connected may be about to say more.</summary>
    public TimeSpan Settle { get; init; } = goal == SyncGoal.PeerHasOurs ? TimeSpan.Zero : Pause;

    /// <summary>Is told the progress several times a second. True ends the wait.</summary>
    public Func<SyncProgress, Task<bool>>? EndsAsync { get; init; }

    /// <summary>Waits, and answers whether the goal was met in the end.</summary>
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

    // The answer is lost when the object stops or moves. A node of an earlier release refuses the question, and so does a node's partial copy.
    private async Task<SyncProgress> NextAsync(ObjectHandle handle, ObjectProtocol.AwaitProgress question, CancellationToken cancel)
    {
        using var lost = new CancellationTokenSource(LostAfter, handle.Host.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, lost.Token);
        try
        {
            return await handle.Host.AskAsync<SyncProgress>(handle.Root, question, either.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HhsException or OperationCanceledException)   // a failure that lasts is thrown by the plain question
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
