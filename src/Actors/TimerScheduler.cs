using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Hhs.Actors;

/// <summary>Akka scheduler that runs all timers on one thread, which sleeps until the next timer is due.</summary>
/// <remarks>Akka's own scheduler polls a hundred times per second, which would be most of the work of an idle node.</remarks>
internal class TimerScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly SortedSet<ScheduledTimer> _timers = new(ScheduledTimer.Order);
    private long _lastNumber;
    private bool _isDisposed;

    public TimerScheduler(Config config, ILoggingAdapter log) : base(config, log) =>
        new Thread(Run) { Name = "hhs timers", IsBackground = true }.UnsafeStart();

    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(_started);

    public override TimeSpan HighResMonotonicClock => Stopwatch.GetElapsedTime(_started);

    protected override DateTimeOffset TimeNow => DateTimeOffset.Now;

    /// <summary>
    /// Stops the scheduler, and runs all pending one-time actions early, as Akka's own scheduler does.
    /// Dispatchers rely on that, because they stop their threads through such an action.
    /// </summary>
    public void Dispose()
    {
        ScheduledTimer[] pending;
        lock (_timers)
        {
            _isDisposed = true;
            pending = [.. _timers.Where(timer => timer.RunsOnShutdown)];
            _timers.Clear();
            Monitor.Pulse(_timers);
        }
        foreach (var timer in pending) Run(timer);
    }

    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Begin(delay, Timeout.InfiniteTimeSpan, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay,
        TimeSpan interval,
        ICanTell receiver,
        object message,
        IActorRef sender,
        ICancelable cancelable) =>
        Begin(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Begin(delay, Timeout.InfiniteTimeSpan, action, cancelable, runsOnShutdown: true);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Begin(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Begin(initialDelay, interval, action.Run, cancelable);

    private void Begin(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable, bool runsOnShutdown = false)
    {
        if (cancelable is { IsCancellationRequested: true }) return;
        var timer = new ScheduledTimer(Interlocked.Increment(ref _lastNumber), interval, action,
            MonotonicClock + (delay < DelayMax ? delay : DelayMax)) { RunsOnShutdown = runsOnShutdown };
        if (cancelable is not null) timer.CancelRegistration = cancelable.Token.UnsafeRegister(_ => Remove(timer), null);
        Add(timer);
    }

    private void Add(ScheduledTimer timer)
    {
        lock (_timers)
        {
            if (_isDisposed) throw new SchedulerException("cannot schedule anything after the actor system has ended");
            if (timer.IsCancelled) return;
            _timers.Add(timer);
            if (_timers.Min == timer) Monitor.Pulse(_timers);
        }
    }

    private void Remove(ScheduledTimer timer)
    {
        lock (_timers)
        {
            timer.IsCancelled = true;
            _timers.Remove(timer);
        }
    }

    private void Run()
    {
        while (WaitForNext() is { } due) Run(due);
    }

    private void Run(ScheduledTimer due)
    {
        try
        {
            due.Action();
        }
        catch (Exception failure)
        {
            Log.Error(failure, "A scheduled action failed");
        }
    }

    /// <summary>Waits until the next timer is due, and returns it. Returns null when the actor system has terminated.</summary>
    private ScheduledTimer? WaitForNext()
    {
        lock (_timers)
        {
            while (!_isDisposed)
            {
                var now = MonotonicClock;
                if (_timers.Min is not { } next) Monitor.Wait(_timers);
                else if (next.At > now) Monitor.Wait(_timers, (int)Math.Min(Math.Ceiling((next.At - now).TotalMilliseconds), int.MaxValue));
                else
                {
                    _timers.Remove(next);
                    if (next.Interval == Timeout.InfiniteTimeSpan) next.CancelRegistration.Unregister();
                    else
                    {
                        next.Repeat(now);
                        _timers.Add(next);
                    }
                    return next;
                }
            }
            return null;
        }
    }

    /// <summary>Rounds a repeating timer's due time up to a common step, so that timers fire together and an idle processor wakes less often.</summary>
    internal static TimeSpan Coalesce(TimeSpan due, TimeSpan interval) =>
        interval < CoalesceStep ? due : new((due.Ticks + CoalesceStep.Ticks - 1) / CoalesceStep.Ticks * CoalesceStep.Ticks);

    private static readonly TimeSpan CoalesceStep = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(36500);   // Caps the delay, so that adding it to the clock cannot overflow.

    private sealed class ScheduledTimer(long number, TimeSpan interval, Action action, TimeSpan due)
    {
        private TimeSpan _due = due;

        /// <summary>The time at which the timer fires next, on the scheduler's monotonic clock.</summary>
        public TimeSpan At { get; private set; } = due;

        public TimeSpan Interval => interval;

        public Action Action => action;

        public CancellationTokenRegistration CancelRegistration { get; set; }

        public bool IsCancelled { get; set; }

        /// <summary>Whether the action also runs if the actor system terminates before it is due.</summary>
        public bool RunsOnShutdown { get; init; }

        /// <summary>Schedules the next run relative to the previous due time, not to the actual run, so that delays do not accumulate.</summary>
        public void Repeat(TimeSpan now)
        {
            _due = _due + interval > now ? _due + interval : now;
            At = Coalesce(_due, interval);
        }

        public static readonly IComparer<ScheduledTimer> Order =
            Comparer<ScheduledTimer>.Create(static (a, b) => a.At != b.At ? a.At.CompareTo(b.At) : a.Number.CompareTo(b.Number));

        private long Number => number;
    }
}
