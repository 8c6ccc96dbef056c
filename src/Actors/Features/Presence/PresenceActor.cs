using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Tracks presence (who is currently online in an object) for a node, by executing the effects of a <see cref="PresenceMachine"/>.
/// The connection manager starts this actor when presence is first used.
/// </summary>
/// <remarks>
/// The machine identifies each connection by its session actor. This actor sends no messages to objects, so presence never reactivates a passivated object.
/// </remarks>
internal sealed class PresenceActor : HandlerActor, IWithTimers
{
    private readonly PresenceMachine _machine;

    public static Props Props(IRandomSource random) => Akka.Actor.Props.Create(() => new PresenceActor(random));

    public PresenceActor(IRandomSource random)
    {
        ActorNote.Begin(Context, "knows who is present, and passes that on");
        _machine = new(random, TimeProvider.System.GetUtcNow());
        Receive<MeshProtocol.TopicDrained>(_ => _machine.Drained(Sender, Now));
        Receive<PresenceFrameReceived>(received =>
        {
            received.Release();
            _machine.Receive(Sender, received.Frame, Now);
        });
        Receive<Tick>(_ => _machine.TimerFired(Now));
        Receive<Joined>(joined => _machine.Joined(Sender, joined.Object, Now));
        Receive<Left>(left => _machine.Left(Sender, left.Object, Now));
        Receive<PresenceRequest>(request => _machine.HandleRequest(request, Now));
    }

    /// <summary>
    /// Base type of the messages from sessions to the presence actor.
    /// They travel through the mesh (the connection manager), which starts that actor if necessary.
    /// </summary>
    public abstract record FromSession;

    /// <summary>
    /// A presence frame received from a peer. Its bytes count against the connection's receive window until <paramref name="Release"/> is
    /// called. This backpressure limits the size of the presence actor's mailbox.
    /// </summary>
    public sealed record PresenceFrameReceived(PresenceFrame Frame, Action Release) : FromSession;

    public sealed record Joined(ContentHash Object) : FromSession;

    public sealed record Left(ContentHash Object) : FromSession;

    /// <summary>Tells the mesh (the connection manager) that this node has started or stopped tracking who is online in an object.</summary>
    public sealed record PresenceTopicChanged(ContentHash Object, bool IsOpen);

    private sealed record Tick;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override bool AroundReceive(Receive receive, object message)
    {
        bool handled = base.AroundReceive(receive, message);
        while (_machine.TryTake(out var effect)) Execute(effect);
        return handled;
    }

    private void Execute(PresenceEffect effect)
    {
        switch (effect)
        {
            case PresenceEffect.ArmTimer(var after): Timers.StartSingleTimer(nameof(Tick), new Tick(), after); break;
            case PresenceEffect.Charge(IActorRef session, var why): session.Tell(new MeshProtocol.Charge(why, PresenceLimits.PenaltyPoints)); break;
            case PresenceEffect.Closed(var id): Context.Parent.Tell(new PresenceTopicChanged(id, IsOpen: false)); break;
            case PresenceEffect.Opened(var id): Context.Parent.Tell(new PresenceTopicChanged(id, IsOpen: true)); break;
            case PresenceEffect.Send { Link: IActorRef session } send: session.Tell(send); break;
            case PresenceEffect.Show(var watcher, var people): watcher.Show(people); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }
}
