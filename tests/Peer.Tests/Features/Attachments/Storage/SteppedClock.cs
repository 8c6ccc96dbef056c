namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A clock that jumps from timer to timer.</summary>
internal sealed class SteppedClock : TimeProvider
{
    private readonly SortedDictionary<(long At, long Number), Action> _timers = [];
    private long _now, _number;

    /// <summary>By how much the wall clock is wrong.</summary>
    public TimeSpan Offset { get; set; }

    public int Timers => _timers.Count;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _now;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(57).AddTicks(_now) + Offset;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public void Pass(TimeSpan time)
    {
        long until = _now + time.Ticks;
        while (_timers.Count > 0 && _timers.First().Key.At <= until) FireNext();
        _now = until;
    }

    public bool FireNext()
    {
        if (_timers.Count == 0) return false;
        var (key, fire) = _timers.First();
        _timers.Remove(key);
        _now = key.At;
        fire();
        return true;
    }

    private sealed class Timer(SteppedClock clock, Action fire) : ITimer
    {
        private (long, long) _key = (-1, -1);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Dispose();
            if (dueTime != Timeout.InfiniteTimeSpan) clock._timers.Add(_key = (clock._now + dueTime.Ticks, clock._number++), fire);
            return true;
        }

        public void Dispose() => clock._timers.Remove(_key);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
