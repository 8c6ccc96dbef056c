namespace Hhs.Peer.Objects;

/// <summary>Named timers of one machine on the event loop.</summary>
/// <param name="loop">The loop.</param>
/// <param name="fired">Called with a timer that has run out.</param>
/// <typeparam name="T">Name of a timer.</typeparam>
internal sealed class LoopTimers<T>(EventLoop loop, Action<T> fired) where T : notnull
{
    private readonly Dictionary<T, IDisposable> _armed = [];

    /// <summary>Arms a timer, in the place of one with the same name.</summary>
    public void Arm(T timer, TimeSpan after)
    {
        Cancel(timer);
        _armed[timer] = loop.After(after, () =>
        {
            if (_armed.Remove(timer)) fired(timer);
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
