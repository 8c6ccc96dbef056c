using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Runs work at once for a burst of requests, and then once for all requests of an interval. Any thread may call this class.</summary>
internal sealed class Throttle(ILoginHost host, int burst, TimeSpan interval, Func<Task> work)
{
    private readonly Lock _lock = new();
    private readonly TokenBucket _budget = TokenBucket.Allowing(burst, interval);
    private bool _isWaiting;

    /// <summary>Requests a run. The task waits for that run only if it begins at once.</summary>
    public Task RequestAsync()
    {
        TimeSpan delay;
        lock (_lock)
        {
            if (_isWaiting) return Task.CompletedTask;
            var now = host.Elapsed;
            _isWaiting = _budget.IsOverdrawn(now);
            delay = _isWaiting ? _budget.NextAt - now : TimeSpan.Zero;
            _budget.Spend(interval, now);
        }
        if (delay == TimeSpan.Zero) return host.RunAsync(work);
        _ = RunLaterAsync(delay);
        return Task.CompletedTask;
    }

    private async Task RunLaterAsync(TimeSpan delay)
    {
        await host.DelayAsync(delay).ConfigureAwait(false);
        lock (_lock) _isWaiting = false;
        await host.RunAsync(work).ConfigureAwait(false);
    }
}
