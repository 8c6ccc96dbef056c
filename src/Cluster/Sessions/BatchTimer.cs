using Akka.Actor;

namespace Hhs.Cluster;

/// <summary>Tells an actor when its batch is due, which is after the shortest delay that an item allows. Only that actor may call this class.</summary>
/// <remarks>A batch without a delay is due after the messages that are in the mailbox already, so a busy actor sends fewer batches.</remarks>
/// <param name="timers">The actor's timers.</param>
/// <param name="self">The actor.</param>
/// <param name="due">The message that the actor gets. It is also the timer's key.</param>
internal sealed class BatchTimer(ITimerScheduler timers, IActorRef self, object due)
{
    private TimeSpan _delay = TimeSpan.MaxValue;

    public void SendWithin(TimeSpan delay)
    {
        if (delay >= _delay) return;
        _delay = delay;
        if (delay == TimeSpan.Zero) self.Tell(due, self);
        else timers.StartSingleTimer(due, due, delay);
    }

    public void OnSent()
    {
        _delay = TimeSpan.MaxValue;
        timers.Cancel(due);
    }
}
