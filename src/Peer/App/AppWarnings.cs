namespace Hhs.Peer.App;

/// <summary>Passes warnings to an app's callback. The callback may block, throw or call the peer, so it never runs on the event loop.</summary>
internal sealed class AppWarnings(Action<string> callback)
{
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;

    /// <summary>Calls the callback on this thread.</summary>
    public void Send(string warning)
    {
        try
        {
            callback(warning);
        }
        catch (Exception failure)   // the app's own callback can throw anything
        {
            Console.Error.WriteLine($"{warning} (HhsPeer.Warn has failed: {failure.Message})");
        }
    }

    /// <summary>Calls the callback on the thread pool, after the warnings that were posted before.</summary>
    public void Post(string warning)
    {
        lock (_lock) _last = _last.ContinueWith(_ => Send(warning), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }
}
