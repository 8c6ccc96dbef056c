using Hhs.Protocols.Bounds;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Runs the requests of one device one at a time, in order, and with a rate limit. No request runs before <see cref="Start"/>.</summary>
/// <remarks>Consecutive requests to open that wait together run as one batch. Any thread may call this class.</remarks>
internal sealed class RequestQueue
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _started = new();
    private readonly ILoginHost _host;
    private readonly SerialQueue _requests;
    private readonly TokenBucket _rateLimit;
    private readonly TimeSpan _created;
    private List<LoginMessage.Open>? _lastBatch;   // The batch at the end of the queue, unless it has begun.
    private int _length;

    public RequestQueue(ILoginHost host)
    {
        (_host, _created) = (host, host.Elapsed);
        _requests = new(host, _started.Task);
        _rateLimit = TokenBucket.Allowing(Burst, RequestInterval);
    }

    public bool IsEmpty => Volatile.Read(ref _length) == 0;

    /// <summary>True if more requests wait than an honest device causes.</summary>
    public bool IsFull => Volatile.Read(ref _length) >= 2L * Burst;

    // The number of requests that can run without a delay. A device whose keys were retired requests each name twice.
    private int Burst => (int)Math.Min((2L * _host.Options.NamesMax) + 8, int.MaxValue);

    public void Start() => _started.TrySetResult();

    public Task RunAsync(Func<Task> request)
    {
        Interlocked.Increment(ref _length);
        lock (_lock)
        {
            _lastBatch = null;
            return _requests.RunAsync(() => RunLimitedAsync(1, request));
        }
    }

    /// <summary>Queues requests to open. They are passed to <paramref name="answer"/> in batches, each of which has a name only once.</summary>
    public void Add(IReadOnlyList<LoginMessage.Open> requests, Func<IReadOnlyList<LoginMessage.Open>, Task> answer)
    {
        Interlocked.Add(ref _length, requests.Count);
        lock (_lock)
        {
            foreach (var request in requests)
            {
                if (_lastBatch is not { Count: < LoginMessage.Batch.CountMax } || _lastBatch.Exists(other => other.Name == request.Name))
                {
                    var batch = _lastBatch = [];
                    _ = _requests.RunAsync(() => RunBatchAsync(batch, answer));
                }
                _lastBatch.Add(request);
            }
        }
    }

    private Task RunBatchAsync(List<LoginMessage.Open> batch, Func<IReadOnlyList<LoginMessage.Open>, Task> answer)
    {
        lock (_lock)
        {
            if (_lastBatch == batch) _lastBatch = null;
        }
        return RunLimitedAsync(batch.Count, () => answer(batch));
    }

    private async Task RunLimitedAsync(int count, Func<Task> work)
    {
        try
        {
            var now = _host.Elapsed - _created;
            _rateLimit.Spend(count * RequestInterval, now);
            if (_rateLimit.IsOverdrawn(now)) await _host.DelayAsync(_rateLimit.NextAt - now).ConfigureAwait(false);
            await work().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Add(ref _length, -count);
        }
    }

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(10);
}
