namespace Hhs.Hosting;

/// <summary>Runs asynchronous work one item at a time, in the order of the calls. Any thread may call this class.</summary>
/// <remarks>It chains tasks instead of using a semaphore, which resumes on the thread pool and would make simulations nondeterministic.</remarks>
/// <param name="host">Starts each item, so that no item runs on its caller's thread.</param>
/// <param name="start">The first item waits for this task.</param>
internal sealed class LoginWorkQueue(ILoginHost host, Task? start = null)
{
    private readonly Lock _lock = new();
    private Task _allEnded = start ?? Task.CompletedTask;

    /// <summary>Queues work, and returns its outcome. The token cancels only the wait for earlier items.</summary>
    public async Task RunAsync(Func<Task> work, CancellationToken cancel = default)
    {
        var ended = new TaskCompletionSource();
        Task earlier;
        lock (_lock)
        {
            earlier = _allEnded;
            _allEnded = Task.WhenAll(earlier, ended.Task);
        }
        try
        {
            await earlier.WaitAsync(cancel).ConfigureAwait(false);
            await host.RunAsync(work).ConfigureAwait(false);
        }
        finally
        {
            ended.SetResult();
        }
    }
}
