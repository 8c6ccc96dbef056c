using Hhs.Protocols.Bounds;

namespace Hhs.Hosting;

/// <summary>Runs the requests of one device one at a time, in order, and with a rate limit. No request runs before <see cref="Start"/>.</summary>
internal sealed class RequestQueue
{
    private readonly TaskCompletionSource _started = new();
    private readonly ILoginHost _host;
    private readonly SerialQueue _requests;
    private readonly TokenBucket _rateLimit;
    private readonly TimeSpan _created;
    private int _length;

    public RequestQueue(ILoginHost host)
    {
        (_host, _created) = (host, host.Elapsed);
        _requests = new(host, _started.Task);
        _rateLimit = TokenBucket.Allowing(Burst, RequestInterval);
    }

    /// <summary>True if more requests wait than an honest device causes.</summary>
    public bool IsFull => Volatile.Read(ref _length) >= (4L * Burst) + 16;

    // The number of requests that can run without a delay.
    private int Burst => _host.Options.NamesMax;

    public void Start() => _started.TrySetResult();

    public Task RunAsync(Func<Task> request)
    {
        Interlocked.Increment(ref _length);
        return _requests.RunAsync(async () =>
        {
            try
            {
                var now = _host.Elapsed - _created;
                _rateLimit.Spend(RequestInterval, now);
                if (_rateLimit.IsOverdrawn(now)) await _host.DelayAsync(RequestInterval).ConfigureAwait(false);
                await request().ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref _length);
            }
        });
    }

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(10);
}
