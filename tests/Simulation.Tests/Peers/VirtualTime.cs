namespace Hhs.Simulation.Tests.Peers;

/// <summary>The world's clock as one peer reads it. Its timers can be late.</summary>
internal sealed class VirtualTime(World world) : TimeProvider
{
    /// <summary>By how much a timer is late at most.</summary>
    public double LateMs { get; set; }

    /// <summary>By how much the wall clock is wrong. Timers are not affected.</summary>
    public TimeSpan Error { get; set; }

    /// <summary>The time that has passed only on the wall clock.</summary>
    public TimeSpan Skipped { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => world.Now.Ticks;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(57) + world.Now + Skipped + Error;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private TimeSpan Late => LateMs > 0 ? world.Between(0, LateMs) : TimeSpan.Zero;

    private World World => world;

    private sealed class Timer(VirtualTime time, Action callback) : ITimer
    {
        private int _version;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (period != Timeout.InfiniteTimeSpan) throw new NotSupportedException("a timer that repeats");
            int version = ++_version;
            if (dueTime != Timeout.InfiniteTimeSpan) time.World.After(dueTime + time.Late, () => { if (version == _version) callback(); });
            return true;
        }

        public void Dispose() => _version++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
