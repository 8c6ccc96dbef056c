namespace Hhs.Actors;

/// <summary>Bounds the requests to one listed push service, so that a hanging one delays no other. Thread-safe.</summary>
/// <remarks>Each host has a lower bound of its own, because a member can name a silent host among a service's subdomains.</remarks>
internal sealed class PushQueue
{
    private readonly Dictionary<string, int> _running = new(StringComparer.Ordinal);
    private readonly LinkedList<(string Host, TaskCompletionSource Turn)> _waiting = [];
    private int _runningCount;

    /// <summary>Runs a request when it is its turn. Returns null at once if the queue is full.</summary>
    public async Task<T?> RunAsync<T>(string host, Func<Task<T>> request, CancellationToken cancel) where T : struct
    {
        if (TryEnqueue(host) is not { } place) return null;
        try
        {
            await place.Value.Turn.Task.WaitAsync(cancel).ConfigureAwait(false);
            return await request().ConfigureAwait(false);
        }
        finally
        {
            Leave(place);
        }
    }

    private LinkedListNode<(string Host, TaskCompletionSource Turn)>? TryEnqueue(string host)
    {
        lock (_waiting)
        {
            if (_waiting.Count >= WaitingMax) return null;
            var place = _waiting.AddLast((host, new(TaskCreationOptions.RunContinuationsAsynchronously)));
            TryStart(place);
            return place;
        }
    }

    private void Leave(LinkedListNode<(string Host, TaskCompletionSource Turn)> place)
    {
        lock (_waiting)
        {
            if (place.List is not null)
            {
                _waiting.Remove(place);
                return;
            }
            _runningCount--;
            if (--_running[place.Value.Host] == 0) _running.Remove(place.Value.Host);
            for (var next = _waiting.First; next is not null && !TryStart(next);) next = next.Next;
        }
    }

    private bool TryStart(LinkedListNode<(string Host, TaskCompletionSource Turn)> place)
    {
        var (host, turn) = place.Value;
        if (_runningCount >= RunningMax || _running.GetValueOrDefault(host) >= RunningPerHostMax) return false;
        _waiting.Remove(place);
        _runningCount++;
        _running[host] = _running.GetValueOrDefault(host) + 1;
        turn.SetResult();
        return true;
    }

    public const int RunningPerHostMax = 8, RunningMax = 64, WaitingMax = 4_096;
}
