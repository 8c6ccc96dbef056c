namespace Hhs.Replicas;

/// <summary>Background task that keeps the home object up to date while a node or browser tab runs.</summary>
/// <remarks>It runs soon after a local change, and periodically to process changes from other devices.</remarks>
/// <param name="home">The user's home object.</param>
/// <param name="onError">Receives errors. The failed work is retried.</param>
/// <param name="wakeUp">Signals new work. If it is null, the task runs periodically even when nothing has happened.</param>
internal sealed class PrivateIndexSync(PersonHome home, Action<Exception> onError, WakeUp? wakeUp = null)
{
    private readonly SemaphoreSlim _due = new(0);
    private readonly CancellationTokenSource _end = new();
    private Task _running = Task.CompletedTask;

    public PersonHome Home => home;

    /// <summary>Starts the background task.</summary>
    /// <param name="stopped">Cancelled if the host of the objects stops by itself.</param>
    public void Start(CancellationToken stopped = default) => _running = RunAsync(CancellationTokenSource.CreateLinkedTokenSource(_end.Token, stopped).Token);

    /// <summary>Asks the background task to update the home object after a local change.</summary>
    public void RequestUpdate()
    {
        _due.Release();
        wakeUp?.Signal();
    }

    /// <summary>Makes this device fetch all of the user's private objects, including those that other devices add later.</summary>
    public void FetchAll()
    {
        home.FetchesAll = true;
        RequestUpdate();
    }

    /// <summary>Stops the background task, and writes any requested update. It waits at most five seconds.</summary>
    public async Task StopAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        var last = FinishAsync();
        if (!last.IsCompleted) await Task.WhenAny(last, Task.Delay(StopTimeout)).ConfigureAwait(false);
    }

    private async Task FinishAsync()
    {
        await _running.ConfigureAwait(false);
        if (_due.CurrentCount > 0) await UpdateAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(CancellationToken end)
    {
        try
        {
            while (true)
            {
                // Wait briefly, so that objects created together are written in one batch, with their names.
                await Task.Delay(BatchDelay, end).ConfigureAwait(false);
                var next = wakeUp?.Next;
                bool isDue = false;
                while (await _due.WaitAsync(0, CancellationToken.None).ConfigureAwait(false)) isDue = true;
                bool isDone = await TryAsync(() => home.UpdateAsync(onlyIfChanged: !isDue)).ConfigureAwait(false);
                if (isDone && next is not null) await next.WaitAsync(end).ConfigureAwait(false);
                // Wait for an update request or the next interval. Waiting consumes the request, so put it back.
                // Otherwise a shutdown during the next delay would skip the update.
                if (await _due.WaitAsync(Interval, end).ConfigureAwait(false)) RequestUpdate();
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Updates the home object now. Errors go to the <c>onError</c> callback, and are not thrown.</summary>
    public Task UpdateAsync() => TryAsync(() => home.UpdateAsync());

    /// <summary>Records in the home object that an object was deleted from this device.</summary>
    public Task RemoveObjectAsync(ContentHash id) => TryAsync(() => home.RemoveObjectAsync(id));

    private async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
            return true;
        }
        catch (Exception failure)   // Any failure is only reported, so that it does not fail an operation that the user requested.
        {
            onError(failure);
            return false;
        }
    }

    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);
}
