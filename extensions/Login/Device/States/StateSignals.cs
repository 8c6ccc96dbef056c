using System.Runtime.CompilerServices;
using Hhs.Loop;

namespace Hhs.Login;

/// <summary>Wakes the callers that wait for a change of one collection, or of the whole store.</summary>
/// <remarks>
/// A device can have a thousand collections, each with a waiting caller. So a change wakes only the callers of its collection.
/// A caller that waits for the store looks at all collections, so it is woken at a limited rate.
/// </remarks>
internal sealed class StateSignals(EventLoop loop)
{
    private readonly Dictionary<string, TaskCompletionSource> _next = new(StringComparer.Ordinal);
    private bool _isThrottled, _hasStoreChanged;

    /// <summary>Evaluates a function on the event loop, now and after each change, until its result is not null.</summary>
    /// <param name="name">The name of the collection whose changes matter, or <see cref="Store"/>.</param>
    /// <param name="evaluate">The function.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<T> WaitUntilAsync<T>(string name, Func<T?> evaluate, CancellationToken cancel) where T : class
    {
        while (true)
        {
            var (result, changed) = await loop.GetAsync(Evaluate).ConfigureAwait(false);
            if (result is not null) return result;
            await Task.WhenAny(changed, loop.Ended).WaitAsync(cancel).ConfigureAwait(false);
        }

        (T? Result, Task Changed) Evaluate() => evaluate() is { } result ? (result, Task.CompletedTask) : (null, NextChangeOf(name));
    }

    /// <summary>Yields the result of a function, and then each result that differs from the previous one. Null results are skipped.</summary>
    public async IAsyncEnumerable<T> WatchAsync<T>(string name, Func<T?> evaluate, [EnumeratorCancellation] CancellationToken cancel) where T : class
    {
        T? last = null;
        while (true)
            yield return last = await WaitUntilAsync(name, () => evaluate() is { } now && !now.Equals(last) ? now : null, cancel).ConfigureAwait(false);
    }

    /// <summary>Reports a change of one collection.</summary>
    public void Signal(string name)
    {
        Wake(name);
        SignalStore();
    }

    /// <summary>Reports a change that concerns only the callers that wait for the store.</summary>
    public void SignalStore()
    {
        _hasStoreChanged = true;
        if (!_isThrottled) WakeStore();
    }

    /// <summary>Reports a change that concerns all collections.</summary>
    public void SignalAll()
    {
        foreach (string name in _next.Keys.ToList()) Wake(name);
    }

    private Task NextChangeOf(string name)
    {
        // Continuations are asynchronous, because app code must not run on the loop.
        if (!_next.TryGetValue(name, out var next)) _next[name] = next = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return next.Task;
    }

    private void WakeStore()
    {
        _isThrottled = _hasStoreChanged && Wake(Store);
        _hasStoreChanged = false;
        if (_isThrottled) loop.Schedule(StoreInterval, WakeStore);
    }

    private bool Wake(string name) => _next.Remove(name, out var next) && next.TrySetResult();

    /// <summary>The name that stands for all collections.</summary>
    public const string Store = "";

    private static readonly TimeSpan StoreInterval = TimeSpan.FromMilliseconds(50);
}
