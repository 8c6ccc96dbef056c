using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>Runs the changes of each item in call order, even if the caller does not await one call before the next.</summary>
internal sealed class ItemCallQueue
{
    // The last pending call of each item, by key.
    private readonly Dictionary<string, CallTasks> _last = new(StringComparer.Ordinal);
    // The last transaction, for which every later call waits.
    private CallTasks _transaction = None;

    /// <summary>The number of items that have a pending call.</summary>
    public int Count
    {
        get
        {
            lock (_last) return _last.Count;
        }
    }

    /// <summary>
    /// Runs a change that first reads the item. It waits until all earlier calls for the item have finished, because a read does not see
    /// their writes until they are stored.
    /// </summary>
    public async Task<T> ChangeAsync<T>(string key, Func<Task<T>> change, CancellationToken cancel)
    {
        var ended = new TaskCompletionSource();
        var earlier = Enqueue(key, new(ended.Task, ended.Task));
        try
        {
            await earlier.Ended.WaitAsync(cancel).ConfigureAwait(false);
            return await change().ConfigureAwait(false);
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>
    /// Runs a write that does not read the item first.
    /// It waits only until earlier writes of this kind have started, not finished, so that many can share one disk write.
    /// </summary>
    public async Task PutAsync(string key, Func<Task> put, CancellationToken cancel)
    {
        var (begun, ended) = (new TaskCompletionSource(), new TaskCompletionSource());
        var earlier = Enqueue(key, new(begun.Task, ended.Task), isPut: true);
        try
        {
            await earlier.LetsPutBegin.WaitAsync(cancel).ConfigureAwait(false);
            var putting = put();
            begun.SetResult();
            await putting.ConfigureAwait(false);
        }
        finally
        {
            begun.TrySetResult();
            ended.SetResult();
        }
    }

    /// <summary>Runs a write of several items after all earlier calls have finished, and before any later one.</summary>
    public async Task TransactAsync(Func<Task> write, CancellationToken cancel)
    {
        var ended = new TaskCompletionSource();
        Task earlier;
        lock (_last)
        {
            earlier = Task.WhenAll(_last.Values.Append(_transaction).Select(call => call.Ended));
            var all = Task.WhenAll(earlier, ended.Task);
            _transaction = new(all, all);
            _last.Clear();
        }
        try
        {
            await earlier.WaitAsync(cancel).ConfigureAwait(false);
            await write().ConfigureAwait(false);
        }
        finally
        {
            ended.SetResult();
        }
    }

    // Queues a call for an item, and returns the tasks that it must wait for.
    // These cover all earlier calls, not only the previous one, because the previous call may be cancelled while an older one is still running.
    private CallTasks Enqueue(string key, CallTasks own, bool isPut = false)
    {
        lock (_last)
        {
            var earlier = _last.GetValueOrDefault(key, None);
            bool isHeldBack = !_transaction.LetsPutBegin.IsCompleted;
            if (isHeldBack) earlier = earlier.And(_transaction);
            var combined = _last[key] = earlier.And(own);
            // The puts behind a transaction begin one by one. Otherwise those of different items would lose their order.
            if (isHeldBack && isPut) _transaction = _transaction with { LetsPutBegin = combined.LetsPutBegin };
            _ = RemoveWhenEndedAsync(key, combined);
            return earlier;
        }
    }

    private async Task RemoveWhenEndedAsync(string key, CallTasks combined)
    {
        await combined.Ended.ConfigureAwait(false);
        lock (_last)
        {
            if (_last.GetValueOrDefault(key) == combined) _last.Remove(key);
        }
    }

    private sealed record CallTasks(Task LetsPutBegin, Task Ended)
    {
        public CallTasks And(CallTasks other) => new(Task.WhenAll(LetsPutBegin, other.LetsPutBegin), Task.WhenAll(Ended, other.Ended));
    }

    private static readonly CallTasks None = new(Task.CompletedTask, Task.CompletedTask);
}
