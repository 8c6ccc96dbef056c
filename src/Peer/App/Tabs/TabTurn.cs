using Hhs.Actors.Journal;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>One turn of this tab: the open store, and the peer that runs on it. Each turn has a new peer, because other tabs have changed the store.</summary>
/// <param name="store">The store.</param>
/// <param name="beforeErasing">Runs when the user has signed out, while this tab still has the lock.</param>
internal sealed class TabTurn(ITabStore store, Action beforeErasing) : ITabStore
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ended = new();
    private Task<CommitFailure?>? _lastCommit;
    private TaskCompletionSource? _heldFrames;

    public RunningPeer Running { get; set; } = null!;

    public LoopPeer Peer => Running.Peer;

    /// <summary>Cancelled just before the peer stops.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Whether the turn has ended, or will end because a commit has failed.</summary>
    public bool IsOver => _ended.IsCancellationRequested || store.Failed.IsCompleted;

    /// <summary>Completes when the peer may handle the next received frame.</summary>
    public Task WhenReceiving => Volatile.Read(ref _heldFrames)?.Task ?? Task.CompletedTask;

    public IJournal Journal => store.Journal;

    public long? FreeBytes => store.FreeBytes;

    public Task<CommitFailure> Failed => store.Failed;

    public Task<CommitFailure?> WhenCommittedAsync()
    {
        lock (_lock) return _lastCommit ?? store.WhenCommittedAsync();
    }

    /// <summary>Returns a test that is true after this turn, and then no longer keeps the turn's objects in memory.</summary>
    public Func<bool> OrEnded(Func<bool> test)
    {
        Func<bool>? untilEnd = test;
        Ended.Register(() => untilEnd = null);
        return () => untilEnd?.Invoke() != false;
    }

    public long CountEntries() => Journal.Objects.Sum(stored => (long)stored.EntryCount);

    public void HoldFrames(bool isHeld)
    {
        if (isHeld) _heldFrames ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        else Interlocked.Exchange(ref _heldFrames, null)?.SetResult();
    }

    /// <summary>Interrupts the calls, stops the peer, and closes the store.</summary>
    public async Task EndAsync()
    {
        await _ended.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Running.StopAsync().ConfigureAwait(false);
    }

    async Task IAppStore.EraseAsync()
    {
        beforeErasing();
        await FinishCommitsAsync().ConfigureAwait(false);
        await store.EraseAsync().ConfigureAwait(false);
    }

    async Task IAppStore.CloseAsync()
    {
        await FinishCommitsAsync().ConfigureAwait(false);
        await store.CloseAsync().ConfigureAwait(false);
    }

    private Task<CommitFailure?> FinishCommitsAsync()
    {
        lock (_lock) return _lastCommit ??= store.WhenCommittedAsync();
    }
}
