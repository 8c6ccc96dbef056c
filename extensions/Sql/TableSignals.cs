namespace Hhs.Sql;

/// <summary>
/// Carries signals between the helper classes of <see cref="ObjectTables"/>.
/// There are three: the tables need a sync, a sync has committed, and the tables are shutting down.
/// </summary>
internal sealed class TableSignals
{
    private readonly SemaphoreSlim _roundRequested = new(1);
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _nextCommit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The token that is cancelled when the background updates of the tables are shut down.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>A task that completes when the next sync of the tables commits, or at shutdown.</summary>
    public Task NextCommit => _nextCommit.Task;

    /// <summary>The first delay of the back-off after an error.</summary>
    public TimeSpan MinBackoff { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Asks the background loop to sync the tables with their objects. One sync can serve several requests.</summary>
    public void RequestRound()
    {
        if (_roundRequested.CurrentCount == 0) _roundRequested.Release();
    }

    /// <summary>Waits until a sync of the tables is requested. The first call returns at once.</summary>
    /// <exception cref="OperationCanceledException">The tables are shutting down.</exception>
    public Task WaitForRequestAsync() => _roundRequested.WaitAsync(Stopping);

    /// <summary>Completes <see cref="NextCommit"/>, and replaces it with a new task.</summary>
    public void SignalCommit() => Interlocked.Exchange(ref _nextCommit, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Cancels <see cref="Stopping"/>, and wakes the callers that wait for a commit.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        SignalCommit();
    }

    /// <summary>Waits for the delay, or until shutdown. Never throws.</summary>
    public Task DelayAsync(TimeSpan delay) => Task.Delay(delay, Stopping).ContinueWith(static _ => { }, TaskScheduler.Default);

    /// <summary>Returns the next delay of a back-off. The delay doubles until it is at least one minute.</summary>
    public static TimeSpan NextBackoff(TimeSpan delay) => delay < MaxBackoff ? 2 * delay : delay;

    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);
}
