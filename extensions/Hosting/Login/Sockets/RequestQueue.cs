using Hhs.Login;
using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Runs the requests of one device one at a time, in order, and with a rate limit. No request runs before <see cref="Start"/>.</summary>
/// <remarks>Consecutive requests to open that wait together run as one batch.</remarks>
internal sealed class RequestQueue(DeviceLink link)
{
    private readonly TaskCompletionSource _started = new();
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(BurstOf(link.Host), RequestInterval);
    private readonly TimeSpan _created = link.Host.Elapsed;
    private List<LoginMessage.Open>? _lastBatch;   // The batch at the end of the queue, unless it has begun.
    private int _length;

    public bool IsEmpty => _length == 0;

    /// <summary>True if more requests wait than an honest device causes.</summary>
    public bool IsFull => _length >= 2L * BurstOf(link.Host);

    private LoginWorkQueue Requests => field ??= new(link.Host, _started.Task);

    public void Start() => _started.TrySetResult();

    public Task RunAsync(Func<Task> request)
    {
        _length++;
        _lastBatch = null;
        return Requests.RunAsync(() => link.Loop.EnterAsync(() => RunLimitedAsync(1, request)));
    }

    /// <summary>Queues requests to open. They are passed to <paramref name="answer"/> in batches, each of which has a name only once.</summary>
    public void Add(IReadOnlyList<LoginMessage.Open> requests, Func<IReadOnlyList<LoginMessage.Open>, Task> answer)
    {
        _length += requests.Count;
        foreach (var request in requests)
        {
            if (_lastBatch is not { Count: < LoginMessage.Batch.CountMax } || _lastBatch.Exists(other => other.Name == request.Name))
            {
                var batch = _lastBatch = [];
                _ = Requests.RunAsync(() => link.Loop.EnterAsync(() => RunBatchAsync(batch, answer)));
            }
            _lastBatch.Add(request);
        }
    }

    private Task RunBatchAsync(List<LoginMessage.Open> batch, Func<IReadOnlyList<LoginMessage.Open>, Task> answer)
    {
        if (_lastBatch == batch) _lastBatch = null;
        return RunLimitedAsync(batch.Count, () => answer(batch));
    }

    private async Task RunLimitedAsync(int count, Func<Task> work)
    {
        try
        {
            var now = link.Host.Elapsed - _created;
            _rateLimit.Spend(count * RequestInterval, now);
            if (_rateLimit.IsOverdrawn(now)) await link.Host.DelayAsync(_rateLimit.NextAt - now).On(link.Loop);
            await work().On(link.Loop);
        }
        finally
        {
            _length -= count;
        }
    }

    // The number of requests that can run without a delay. A device whose keys were retired requests each name twice.
    private static int BurstOf(ILoginHost host) => (int)Math.Min((2L * host.Options.NamesMax) + 8, int.MaxValue);

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(10);
}
