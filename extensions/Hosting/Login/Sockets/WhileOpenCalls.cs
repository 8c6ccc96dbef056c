using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Calls the app's <see cref="HhsBuilder.WhileOpen"/> when a collection gets its first socket, and cancels that call after the last.</summary>
/// <remarks>Any thread may call this class. A name's token is cancelled before the next call for that name begins.</remarks>
internal sealed partial class WhileOpenCalls(ILoginHost host)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Call> _calls = new(StringComparer.Ordinal);

    private TimeSpan WaitLimit => host.Options.CallbackTimeout is var timeout && timeout > TimeSpan.Zero && timeout < WaitMax ? timeout : WaitMax;

    /// <summary>Notes that a socket opens a collection. The task never fails, and completes when the device can be answered.</summary>
    /// <returns>False if the callback has failed.</returns>
    public Task<bool> Enter(ServedName family, string name)
    {
        lock (_lock)
        {
            if (!_calls.TryGetValue(name, out var call))
            {
                var closed = new CancellationTokenSource();
                _calls[name] = call = new(closed, WaitAsync(family, RunAsync(family, name, closed.Token)));
            }
            call.SocketCount++;
            return call.Ready;
        }
    }

    /// <summary>Call it once for each <see cref="Enter"/>.</summary>
    public void Leave(string name)
    {
        lock (_lock)
        {
            var call = _calls[name];
            if (--call.SocketCount > 0) return;
            _calls.Remove(name);
            _ = call.Closed.CancelAsync();   // The app's handlers run on the thread pool, outside the lock.
        }
    }

    // A slow call counts as a success, because it goes on while the collection is open. The exception is a collection that must be filled.
    private async Task<bool> WaitAsync(ServedName family, Task<bool> call)
    {
        var first = await Task.WhenAny(call, host.DelayAsync(family.MustBeFilled ? FillWaitMax : WaitLimit)).ConfigureAwait(false);
        return first == call ? await call.ConfigureAwait(false) : !family.MustBeFilled;
    }

    private async Task<bool> RunAsync(ServedName family, string name, CancellationToken closed)
    {
        try
        {
            await host.CallWhileOpenAsync(family, name, closed).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure)
        {
            if (!closed.IsCancellationRequested) LogFailure(host.Log, failure, Reject.Excerpt(name));
            return false;
        }
    }

    private sealed record Call(CancellationTokenSource Closed, Task<bool> Ready)
    {
        public int SocketCount { get; set; }
    }

    [LoggerMessage(10, LogLevel.Error, "The WhileOpen of '{Name}' has failed. The device cannot open the collection now")]
    private static partial void LogFailure(ILogger log, Exception failure, string name);

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    // The socket's other requests wait meanwhile.
    private static readonly TimeSpan FillWaitMax = TimeSpan.FromMinutes(1);
}
