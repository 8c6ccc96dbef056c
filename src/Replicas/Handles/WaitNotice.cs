namespace Hhs.Replicas;

/// <summary>Makes a call that waits for peers say what it waits for: in one warning if it takes long, and in the exception if it is cancelled.</summary>
internal static class WaitNotice
{
    /// <summary>Awaits a task.</summary>
    /// <param name="wait">The task.</param>
    /// <param name="host">The host that gets the warning.</param>
    /// <param name="describe">Returns the text that follows "waiting for". It can be called on any thread.</param>
    /// <param name="cancel">The token that cancels <paramref name="wait"/>.</param>
    public static Task AwaitAsync(Task wait, IObjectHost host, Func<string> describe, CancellationToken cancel) =>
        AwaitAsync(wait, host, describe, hasAdvanced: () => false, cancel);

    /// <summary>Awaits a task, and warns only if it stalls. Any thread may call <paramref name="hasAdvanced"/>, about once a second.</summary>
    public static async Task AwaitAsync(Task wait, IObjectHost host, Func<string> describe, Func<bool> hasAdvanced, CancellationToken cancel)
    {
        using var ended = new CancellationTokenSource();
        _ = WarnOfStallAsync(host, describe, hasAdvanced, ended.Token);
        try
        {
            await wait.ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (cancel.IsCancellationRequested)
        {
            throw Cancelled(describe(), cancelled, cancel);
        }
        finally
        {
            ended.Cancel();
        }
    }

    /// <summary>Returns the exception of a cancelled wait, with the text that follows "waiting for".</summary>
    public static TaskCanceledException Cancelled(string awaited, OperationCanceledException? cause, CancellationToken cancel) =>
        new($"cancelled while waiting for {awaited}", cause, cancel);

    // It counts checks instead of time, because a page whose only thread was busy has had no chance to receive anything.
    private static async Task WarnOfStallAsync(IObjectHost host, Func<string> describe, Func<bool> hasAdvanced, CancellationToken ended)
    {
        for (int stalled = 0; stalled < StalledChecksMax; stalled = hasAdvanced() ? 0 : stalled + 1)
        {
            await Task.Delay(CheckInterval, host.Time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCancellationRequested) return;
        }
        host.Runtime.Warn($"still waiting for {describe()}");
    }

    private const int StalledChecksMax = 8;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
}
