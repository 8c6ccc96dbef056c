namespace Hhs.Sql;

/// <summary>Signals that the parts of <see cref="ObjectTables"/> share: a round is needed, a round has committed, and the tables stop.</summary>
internal sealed class TableSignals
{
    private readonly SemaphoreSlim _roundRequested = new(1);
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _nextCommit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The token that is cancelled when the tables stop.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>A task that completes when the next round commits, or when the tables stop.</summary>
    public Task NextCommit => _nextCommit.Task;

    /// <summary>The first delay of the back-off after an error.</summary>
    public TimeSpan MinBackoff { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Asks the background loop for a round. Several requests can be served by one round.</summary>
    public void RequestRound()
    {
        if (_roundRequested.CurrentCount == 0) _roundRequested.Release();
    }

    /// <summary>Waits until a round is requested. The first call returns at once.</summary>
    /// <exception cref="OperationCanceledException">The tables stop.</exception>
    public Task WaitForRequestAsync() => _roundRequested.WaitAsync(Stopping);

    /// <summary>Completes <see cref="NextCommit"/>, and replaces it with a new task.</summary>
    public void SignalCommit() => Interlocked.Exchange(ref _nextCommit, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Cancels <see cref="Stopping"/>, and wakes the callers that wait for a commit.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        SignalCommit();
    }

    /// <summary>Waits for the delay, or until the tables stop. Never throws.</summary>
    public Task DelayAsync(TimeSpan delay) => Task.Delay(delay, Stopping).ContinueWith(static _ => { }, TaskScheduler.Default);

    /// <summary>Returns the next delay of a back-off. The delay doubles until it is at least one minute.</summary>
    public static TimeSpan NextBackoff(TimeSpan delay) => delay < MaxBackoff ? 2 * delay : delay;

    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);
}
