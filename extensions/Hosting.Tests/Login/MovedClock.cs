using System.Collections.Concurrent;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A clock whose timers fire only when it is moved.</summary>
internal sealed class MovedClock : TimeProvider
{
    private readonly ConcurrentQueue<(TimeSpan Due, ITimer Timer)> _timers = [];
    private long _moved;

    private TimeSpan Moved => new(Interlocked.Read(ref _moved));

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Moved;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timers.Enqueue((Moved + dueTime, timer));
        return timer;
    }

    public void Move(TimeSpan by)
    {
        Interlocked.Add(ref _moved, by.Ticks);
        foreach (var (_, timer) in _timers.Where(one => one.Due <= Moved)) timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }
}
