using Akka.Actor;
using Akka.Event;

namespace Hhs.Actors;

/// <summary>The timers of one actor on the scheduler of <see cref="GuestSystem"/>. Akka's own timers always use the system's scheduler.</summary>
/// <remarks>Use it only on the actor's thread. As with Akka's, a cancelled or replaced timer delivers nothing, even from the mailbox.</remarks>
internal sealed class GuestTimers(IScheduler scheduler, IActorRef self) : ITimerScheduler
{
    private readonly Dictionary<object, Timer> _active = [];

    public IReadOnlyCollection<object> ActiveTimers => [.. _active.Keys];

    public bool IsTimerActive(object key) => _active.ContainsKey(key);

    public void StartSingleTimer(object key, object msg, TimeSpan timeout) => StartSingleTimer(key, msg, timeout, ActorRefs.NoSender);

    public void StartSingleTimer(object key, object msg, TimeSpan timeout, IActorRef? sender)
    {
        var timer = Add(key, msg, isPeriodic: false);
        scheduler.ScheduleTellOnce(timeout, self, timer, sender, timer.Cancelable);
    }

    public void StartPeriodicTimer(object key, object msg, TimeSpan interval) => StartPeriodicTimer(key, msg, interval, interval, ActorRefs.NoSender);

    public void StartPeriodicTimer(object key, object msg, TimeSpan interval, IActorRef? sender) => StartPeriodicTimer(key, msg, interval, interval, sender);

    public void StartPeriodicTimer(object key, object msg, TimeSpan initialDelay, TimeSpan interval) =>
        StartPeriodicTimer(key, msg, initialDelay, interval, ActorRefs.NoSender);

    public void StartPeriodicTimer(object key, object msg, TimeSpan initialDelay, TimeSpan interval, IActorRef? sender)
    {
        var timer = Add(key, msg, isPeriodic: true);
        scheduler.ScheduleTellRepeatedly(initialDelay, interval, self, timer, sender, timer.Cancelable);
    }

    public void Cancel(object key)
    {
        if (_active.Remove(key, out var timer)) timer.Cancelable.Cancel();
    }

    public void CancelAll()
    {
        foreach (object key in ActiveTimers) Cancel(key);
    }

    private Timer Add(object key, object message, bool isPeriodic)
    {
        Cancel(key);
        return _active[key] = new(this, key, message, isPeriodic, new Cancelable(scheduler));
    }

    /// <summary>A timer, which is also the message that the actor receives when it is due.</summary>
    internal sealed class Timer(GuestTimers timers, object key, object message, bool isPeriodic, ICancelable cancelable)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public ICancelable Cancelable => cancelable;

        /// <summary>Returns the message to handle, or null if the timer was cancelled. A message that was stashed is taken again.</summary>
        public object? Take()
        {
            if (cancelable.IsCancellationRequested) return null;
            if (!isPeriodic && timers._active.GetValueOrDefault(key) == this) timers._active.Remove(key);
            return message;
        }
    }
}
