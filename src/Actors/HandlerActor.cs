using System.Diagnostics;
using Akka.Actor;
using Akka.Event;

namespace Hhs.Actors;

/// <summary>Actor that has a handler for each type of message, as Akka's <see cref="ReceiveActor"/> does.</summary>
/// <remarks>
/// Akka's generates code for every behaviour when that is first entered, which takes longer than all else that an actor does at a start.
/// Handlers are tried in the order in which they were given. They are given in the constructor and in what is passed to <see cref="Become(Action)"/>.
/// </remarks>
[EditorBrowsable(Never)] public abstract class HandlerActor : UntypedActor
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private List<Func<object, bool>> _handlers = [];

    /// <summary>Time since the actor was made, which it gives to its machine.</summary>
    private protected virtual TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>Handles the messages of a type, or those of them that are for this handler.</summary>
    protected void Receive<T>(Action<T> handler, Predicate<T>? isForIt = null) => Receive<T>(message =>
    {
        if (isForIt?.Invoke(message) == false) return false;
        handler(message);
        return true;
    });

    /// <summary>Handles the messages of a type for which it answers true; the others are for the handlers after it.</summary>
    protected void Receive<T>(Func<T, bool> handler) => _handlers.Add(message => message is T one && handler(one));

    /// <summary>Handles all that no handler before it took.</summary>
    protected void ReceiveAny(Action<object> handler) => Receive<object>(handler);

    /// <summary>Handles messages by other handlers from now on: those that the behaviour gives.</summary>
    protected void Become(Action behaviour)
    {
        var former = _handlers;
        var handlers = _handlers = [];
        behaviour();
        _handlers = former;
        Become(message => Handle(message, handlers));
    }

    /// <inheritdoc/>
    protected sealed override void OnReceive(object message) => Handle(message, _handlers);

    /// <summary>Supervision that logs a child's failure and stops that child.</summary>
    internal static SupervisorStrategy LogAndStop(string message) => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, message);
        return Directive.Stop;
    });

    private void Handle(object message, List<Func<object, bool>> handlers)
    {
        foreach (var tryHandle in handlers) if (tryHandle(message)) return;
        Unhandled(message);
    }
}
