using System.Diagnostics;
using Hhs.Protocols.Bounds;

namespace Hhs.Hosting;

/// <summary>Runs the requests of one device one at a time, in order, and with a rate limit. No request runs before <see cref="Start"/>.</summary>
/// <param name="burst">The number of requests that can run without a delay.</param>
internal sealed class RequestQueue(int burst)
{
    private readonly SemaphoreSlim _turn = new(0);
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(burst, RequestInterval);
    private readonly long _created = Stopwatch.GetTimestamp();
    private int _length;

    /// <summary>True if more requests wait than an honest device causes.</summary>
    public bool IsFull => Volatile.Read(ref _length) >= (4L * burst) + 16;

    public void Start() => _turn.Release();

    public async Task RunAsync(Func<Task> request)
    {
        Interlocked.Increment(ref _length);
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            _rateLimit.Spend(RequestInterval, Stopwatch.GetElapsedTime(_created));
            if (_rateLimit.IsOverdrawn(Stopwatch.GetElapsedTime(_created))) await Task.Delay(RequestInterval).ConfigureAwait(false);
            // Requests read the store, so they must not run on the caller's thread, which can be an actor's.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            await request().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _length);
            _turn.Release();
        }
    }

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(10);
}
