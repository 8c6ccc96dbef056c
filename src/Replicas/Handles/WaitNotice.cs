namespace Hhs.Actors.Node;

/// <summary>Makes a call that waits for peers say what it waits for: in one warning if it takes long, and in the exception if it is cancelled.</summary>
internal static class WaitNotice
{
    /// <summary>Awaits a task.</summary>
    /// <param name="wait">The task.</param>
    /// <param name="host">The host that gets the warning.</param>
    /// <param name="describe">Returns the text that follows "waiting for". It can be called on any thread.</param>
    /// <param name="cancel">The token that cancels <paramref name="wait"/>.</param>
    public static async Task AwaitAsync(Task wait, IObjectHost host, Func<string> describe, CancellationToken cancel)
    {
        using var timer = host.Time.CreateTimer(_ => host.Runtime.Warn($"still waiting for {describe()}"), null, Delay, Timeout.InfiniteTimeSpan);
        try
        {
            await wait.ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (cancel.IsCancellationRequested)
        {
            throw Cancelled(describe(), cancelled, cancel);
        }
    }

    /// <summary>Returns the exception of a cancelled wait, with the text that follows "waiting for".</summary>
    public static TaskCanceledException Cancelled(string awaited, OperationCanceledException? cause, CancellationToken cancel) =>
        new($"cancelled while waiting for {awaited}", cause, cancel);

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(8);
}
