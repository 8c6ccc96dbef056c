using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Ends all waits for an unreachable database when the node stops. Otherwise a blocked actor would keep the node from stopping.</summary>
internal sealed class OutageEndActor : HandlerActor
{
    private readonly Outage _outage;

    public static Props Props(Outage outage) => Akka.Actor.Props.Create(() => new OutageEndActor(outage));

    public OutageEndActor(Outage outage)
    {
        ActorNote.Begin(Context, "ends the waits for the database when the node stops");
        _outage = outage;
    }

    protected override void PostStop() => _outage.EndWaits();
}
