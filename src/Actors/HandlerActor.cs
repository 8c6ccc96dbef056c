using System.Diagnostics;
using Akka.Actor;
using Akka.Event;

namespace Hhs.Actors;

/// <summary>Base class for actors with one handler per message type, like Akka's <see cref="ReceiveActor"/>.</summary>
/// <remarks>
/// Akka's class compiles code for each behaviour on first use, which takes longer than the rest of an actor's start. This class does not.
/// Register handlers in the constructor, or in the action passed to <see cref="Become(Action)"/>. They are tried in the order of registration.
/// </remarks>
internal abstract class HandlerActor : UntypedActor
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private List<Func<object, bool>> _handlers = [];

    /// <summary>Creates the actor.</summary>
    protected HandlerActor()
    {
        if (this is IWithTimers timed && GuestSystem.Find(Context.System) is { } guest) timed.Timers = new GuestTimers(guest.Scheduler, Self);
    }

    /// <summary>The time since the actor was created. An actor that drives a state machine passes this value to the machine as the current time.</summary>
    private protected virtual TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>Registers a handler for the messages of a type. With <paramref name="isForIt"/>, it handles only the messages that match.</summary>
    protected void Receive<T>(Action<T> handler, Predicate<T>? isForIt = null) => Receive<T>(message =>
    {
        if (isForIt?.Invoke(message) == false) return false;
        handler(message);
        return true;
    });

    /// <summary>Registers a handler that returns true if it has handled the message, or false to pass the message to later handlers.</summary>
    protected void Receive<T>(Func<T, bool> handler) => _handlers.Add(message => message is T typed && handler(typed));

    /// <summary>Registers a handler for every message that no earlier handler has handled.</summary>
    protected void ReceiveAny(Action<object> handler) => Receive<object>(handler);

    /// <summary>Replaces the current handlers with the handlers that <paramref name="behaviour"/> registers.</summary>
    protected void Become(Action behaviour)
    {
        var previous = _handlers;
        var handlers = _handlers = [];
        behaviour();
        _handlers = previous;
        Become(message => Handle(message, handlers));
    }

    /// <inheritdoc/>
    protected sealed override void OnReceive(object message) => Handle(message, _handlers);

    /// <summary>Returns a supervisor strategy that logs a child's failure and stops that child.</summary>
    internal static SupervisorStrategy LogAndStop(string message) => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, message);
        return Directive.Stop;
    });

    private void Handle(object message, List<Func<object, bool>> handlers)
    {
        if (message is GuestTimers.Timer timer)
        {
            if (timer.Take() is { } due) Handle(due, handlers);
            return;
        }
        ActorMetrics.Handled();
        foreach (var tryHandle in handlers) if (tryHandle(message)) return;
        Unhandled(message);
    }
}
