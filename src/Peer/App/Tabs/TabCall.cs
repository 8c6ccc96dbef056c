using Hhs.Actors.Node;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>The ways in which a call uses turns.</summary>
internal enum CallKind
{
    /// <summary>Short work that waits for a turn, and does not ask for one. Two tabs with live lists would otherwise never rest.</summary>
    Passive,
    /// <summary>One request to an object. It is repeated only if none of its entries is stored, so that it counts exactly once.</summary>
    Request,
    /// <summary>Work of several steps, which may wait for peers. The end of a turn interrupts it like a crash, and it begins again.</summary>
    Operation,
    /// <summary>An operation for which other tabs wait, because it would lose its progress or leave something behind.</summary>
    Uninterruptible,
}

/// <summary>The context of one attempt of a call.</summary>
/// <param name="Turn">The turn.</param>
/// <param name="Writes">Tracks the entries of a request.</param>
/// <param name="Cancel">The caller's token. For an operation, the end of the turn cancels it too.</param>
internal readonly record struct CallAttempt(TabTurn Turn, CallWrites Writes, CancellationToken Cancel);

/// <summary>A call of the app, which may need several turns.</summary>
internal abstract class TabCall(CallKind kind)
{
    public CallKind Kind => kind;

    /// <summary>Whether the call waits for a turn without asking for it, because of <see cref="CallCauses.IsReaction"/>.</summary>
    public bool IsReaction { get; init; }

    /// <summary>Runs the call, and gives the caller its result after the commit. Returns false if the call must run again in a later turn.</summary>
    public abstract Task<bool> TryRunAsync(TabTurn turn);

    public abstract void Fail(Exception error);
}

/// <inheritdoc/>
internal sealed class TabCall<T>(CallKind kind, Func<CallAttempt, Task<T>> work, CancellationToken cancel) : TabCall(kind)
{
    private readonly TaskCompletionSource<T> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _failedCommits;

    public Task<T> Result => _result.Task;

    public override async Task<bool> TryRunAsync(TabTurn turn)
    {
        // A request is never abandoned, because only its own result tells whether it has written. The peer answers it when it stops.
        var interrupt = Kind == CallKind.Request ? CancellationToken.None : turn.Ended;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, interrupt);
        var writes = new CallWrites(outer: null);
        var attempt = StartAsync(new(turn, writes, stop.Token));
        await ((Task)attempt.WaitAsync(interrupt)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        bool isFinished = attempt.IsCompleted;
        if (!isFinished) await stop.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (await (writes.Commit ?? turn.WhenCommittedAsync()).ConfigureAwait(false) is { } failure) return !CanRepeat(failure, writes);
        if (writes.Commit is null && turn.IsOver && (!isFinished || WasInterrupted(attempt))) return false;
        _result.TrySetFromTask(attempt);
        return true;
    }

    public override void Fail(Exception error)
    {
        if (error is OperationCanceledException) _result.TrySetCanceled(cancel);
        else _result.TrySetException(error);
    }

    // The method is asynchronous, so that an exception ends up in its task.
    private async Task<T> StartAsync(CallAttempt attempt)
    {
        attempt.Cancel.ThrowIfCancellationRequested();
        return await work(attempt).ConfigureAwait(false);
    }

    // Fails the call if it returns false.
    private bool CanRepeat(CommitFailure failure, CallWrites writes)
    {
        if (failure.IsTakenOver || Kind == CallKind.Passive) return true;
        // The store is full or blocked. A read has only met the writes of others, and may succeed after a reload.
        bool hasWritten = writes.HasWritten || Kind == CallKind.Uninterruptible;
        if (!hasWritten && ++_failedCommits < FailedCommitsMax) return true;
        Fail(new HhsException(new(RejectCode.NotStored, failure.Reason)));
        return false;
    }

    private bool WasInterrupted(Task attempt)
    {
        if (attempt.IsCanceled) return !cancel.IsCancellationRequested;
        var error = attempt.Exception?.InnerException;
        return error is ObjectDisposedException || (error is HhsException refused && refused.Why == CallRunner.StoreClosed);
    }

    private const int FailedCommitsMax = 3;
}
