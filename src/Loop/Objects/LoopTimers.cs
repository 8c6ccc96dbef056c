namespace Hhs.Loop;

/// <summary>The named timers of one state machine on the event loop.</summary>
/// <param name="loop">The event loop.</param>
/// <param name="onFired">Called with the name of a timer that has expired.</param>
/// <typeparam name="T">The type that names a timer.</typeparam>
internal sealed class LoopTimers<T>(EventLoop loop, Action<T> onFired) where T : notnull
{
    private readonly Dictionary<T, IDisposable> _armed = [];

    /// <summary>Starts a timer, which replaces a running timer with the same name.</summary>
    public void Arm(T timer, TimeSpan delay)
    {
        Cancel(timer);
        _armed[timer] = loop.Schedule(delay, () =>
        {
            if (_armed.Remove(timer)) onFired(timer);
        });
    }

    public void Cancel(T timer)
    {
        if (_armed.Remove(timer, out var armed)) armed.Dispose();
    }

    public void CancelAll()
    {
        foreach (var armed in _armed.Values) armed.Dispose();
        _armed.Clear();
    }
}
