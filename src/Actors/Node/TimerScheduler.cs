using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Hhs.Actors.Node;

/// <summary>Akka scheduler that runs all timers on one thread, which sleeps until the next timer is due.</summary>
/// <remarks>Akka's own scheduler polls a hundred times per second, which would be most of the work of an idle node.</remarks>
internal class TimerScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly SortedSet<Waiting> _waiting = new(Waiting.Order);
    private long _last;
    private bool _ended;

    public TimerScheduler(Config config, ILoggingAdapter log) : base(config, log) =>
        new Thread(Run) { Name = "hhs timers", IsBackground = true }.UnsafeStart();

    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(_started);

    public override TimeSpan HighResMonotonicClock => Stopwatch.GetElapsedTime(_started);

    protected override DateTimeOffset TimeNow => DateTimeOffset.Now;

    /// <summary>
    /// Stops the timers, and runs the pending one-time actions, as Akka's scheduler does. Dispatchers rely on such an action to stop their threads.
    /// </summary>
    public void Dispose()
    {
        Waiting[] owed;
        lock (_waiting)
        {
            _ended = true;
            owed = [.. _waiting.Where(waiting => waiting.IsOwed)];
            _waiting.Clear();
            Monitor.Pulse(_waiting);
        }
        foreach (var waiting in owed) Run(waiting);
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
        Begin(delay, Timeout.InfiniteTimeSpan, action, cancelable, isOwed: true);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Begin(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Begin(initialDelay, interval, action.Run, cancelable);

    private void Begin(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable, bool isOwed = false)
    {
        if (cancelable is { IsCancellationRequested: true }) return;
        var waiting = new Waiting(Interlocked.Increment(ref _last), interval, action, MonotonicClock + (delay < Longest ? delay : Longest)) { IsOwed = isOwed };
        if (cancelable is not null) waiting.Cancelled = cancelable.Token.UnsafeRegister(_ => Remove(waiting), null);
        Add(waiting);
    }

    private void Add(Waiting waiting)
    {
        lock (_waiting)
        {
            if (_ended) throw new SchedulerException("cannot schedule anything after the actor system has ended");
            if (waiting.IsOver) return;
            _waiting.Add(waiting);
            if (_waiting.Min == waiting) Monitor.Pulse(_waiting);
        }
    }

    private void Remove(Waiting waiting)
    {
        lock (_waiting)
        {
            waiting.IsOver = true;
            _waiting.Remove(waiting);
        }
    }

    private void Run()
    {
        while (Next() is { } due) Run(due);
    }

    private void Run(Waiting due)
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
    private Waiting? Next()
    {
        lock (_waiting)
        {
            while (!_ended)
            {
                var now = MonotonicClock;
                if (_waiting.Min is not { } next) Monitor.Wait(_waiting);
                else if (next.At > now) Monitor.Wait(_waiting, (int)Math.Min(Math.Ceiling((next.At - now).TotalMilliseconds), int.MaxValue));
                else
                {
                    _waiting.Remove(next);
                    if (next.Interval == Timeout.InfiniteTimeSpan) next.Cancelled.Unregister();
                    else
                    {
                        next.Repeat(now);
                        _waiting.Add(next);
                    }
                    return next;
                }
            }
            return null;
        }
    }

    /// <summary>Rounds a repeating timer's due time up to a common step, so that timers fire together and an idle processor wakes less often.</summary>
    internal static TimeSpan Together(TimeSpan due, TimeSpan interval) => interval < Step ? due : new((due.Ticks + Step.Ticks - 1) / Step.Ticks * Step.Ticks);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(36500);   // Caps the delay, so that adding it to the clock cannot overflow.

    private sealed class Waiting(long number, TimeSpan interval, Action action, TimeSpan due)
    {
        private TimeSpan _due = due;

        /// <summary>The time at which the timer fires next, on the scheduler's monotonic clock.</summary>
        public TimeSpan At { get; private set; } = due;

        public TimeSpan Interval => interval;

        public Action Action => action;

        public CancellationTokenRegistration Cancelled { get; set; }

        public bool IsOver { get; set; }

        /// <summary>Whether the action also runs if the actor system terminates before it is due.</summary>
        public bool IsOwed { get; init; }

        /// <summary>Schedules the next run relative to the previous due time, not to the actual run, so that delays do not accumulate.</summary>
        public void Repeat(TimeSpan now)
        {
            _due = _due + interval > now ? _due + interval : now;
            At = Together(_due, interval);
        }

        public static readonly IComparer<Waiting> Order =
            Comparer<Waiting>.Create(static (a, b) => a.At != b.At ? a.At.CompareTo(b.At) : a.Number.CompareTo(b.Number));

        private long Number => number;
    }
}
