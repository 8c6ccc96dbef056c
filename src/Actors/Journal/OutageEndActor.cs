using Akka.Actor;
using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors.Journal;

/// <summary>Ends all waits for a server that is away when the node stops. An actor that waits cannot stop, and the node stops after its actors.</summary>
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
