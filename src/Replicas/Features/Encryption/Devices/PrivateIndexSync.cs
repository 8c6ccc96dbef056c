namespace Hhs.Actors.Node;

/// <summary>Background task that keeps the user's home object up to date while a node or browser tab runs.</summary>
/// <remarks>It runs soon after a local change, and periodically to process changes from other devices.</remarks>
/// <param name="home">The user's home object.</param>
/// <param name="note">Receives errors. The failed work is retried.</param>
/// <param name="wakeUp">Signals new work. If it is null, the task runs periodically even when nothing has happened.</param>
internal sealed class PrivateIndexSync(PersonHome home, Action<Exception> note, WakeUp? wakeUp = null)
{
    private readonly SemaphoreSlim _due = new(0);
    private readonly CancellationTokenSource _end = new();
    private Task _running = Task.CompletedTask;

    public PersonHome Home => home;

    /// <summary>Starts the background task.</summary>
    /// <param name="stopped">Cancelled if the host of the objects stops by itself.</param>
    public void Begin(CancellationToken stopped = default) => _running = RunAsync(CancellationTokenSource.CreateLinkedTokenSource(_end.Token, stopped).Token);

    /// <summary>Requests an update, because a local change affects the home object.</summary>
    public void Look()
    {
        _due.Release();
        wakeUp?.Signal();
    }

    /// <summary>Fetches all objects that the home object lists, now and in the future.</summary>
    public void FetchAll()
    {
        home.FetchesAll = true;
        Look();
    }

    /// <summary>Stops the background task, and writes any requested update. It waits at most five seconds.</summary>
    public async Task EndAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        var last = EndedAsync();
        if (!last.IsCompleted) await Task.WhenAny(last, Task.Delay(EndWithin)).ConfigureAwait(false);
    }

    private async Task EndedAsync()
    {
        await _running.ConfigureAwait(false);
        if (_due.CurrentCount > 0) await CompleteAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(CancellationToken end)
    {
        try
        {
            while (true)
            {
                // Wait briefly, so that objects created together are written in one batch, with their names.
                await Task.Delay(Soon, end).ConfigureAwait(false);
                var next = wakeUp?.Next;
                bool isDue = false;
                while (await _due.WaitAsync(0, CancellationToken.None).ConfigureAwait(false)) isDue = true;
                bool isDone = await TryAsync(() => home.CompleteAsync(onlyNews: !isDue)).ConfigureAwait(false);
                if (isDone && next is not null) await next.WaitAsync(end).ConfigureAwait(false);
                // Restore the request, so that a shutdown during the next delay still sees it.
                if (await _due.WaitAsync(Often, end).ConfigureAwait(false)) Look();
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Updates the home object now. Errors are reported to the callback, not thrown.</summary>
    public Task CompleteAsync() => TryAsync(() => home.CompleteAsync());

    /// <summary>Records in the home object that an object was deleted from this device.</summary>
    public Task LeaveAsync(ContentHash id) => TryAsync(() => home.LeaveAsync(id));

    private async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
            return true;
        }
        catch (Exception failure)   // Any failure is only reported, so that it does not fail an operation that the user requested.
        {
            note(failure);
            return false;
        }
    }

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan EndWithin = TimeSpan.FromSeconds(5);
}
