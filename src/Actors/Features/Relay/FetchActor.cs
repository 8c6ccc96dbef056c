using Akka.Actor;
using Hhs.Actors.Objects;

namespace Hhs.Actors;

/// <summary>
/// Opens one object that the relay is to host, and reports the result to the relay. Opening fetches the object from peers if it is not stored yet.
/// </summary>
internal sealed class FetchActor : HandlerActor, IWithTimers
{
    public static Props Props(ContentHash id, IActorRef objects, TimeSpan timeout) => Akka.Actor.Props.Create(() => new FetchActor(id, objects, timeout));

    public FetchActor(ContentHash id, IActorRef objects, TimeSpan timeout)
    {
        ActorNote.Begin(Context, "fetches an object that is to be hosted");
        objects.Tell(new ObjectsProtocol.Open(id));
        // If the object registry restarts, it loses the request and never replies. The timeout covers that case.
        Timers.StartSingleTimer(nameof(TimedOut), new TimedOut(), timeout);
        Receive<ObjectProtocol.Status>(_ => End(id, true));
        Receive<ObjectProtocol.Refused>(_ => End(id, false));
        Receive<TimedOut>(_ => End(id, false));
    }

    /// <summary>Result of a fetch. <c>IsAvailable</c> is true if the object was opened, and false if opening it failed or timed out.</summary>
    internal sealed record Ended(ContentHash Id, bool IsAvailable);

    private sealed record TimedOut;

    public ITimerScheduler Timers { get; set; } = null!;

    private void End(ContentHash id, bool isAvailable)
    {
        Context.Parent.Tell(new Ended(id, isAvailable));
        Context.Stop(Self);
    }
}
