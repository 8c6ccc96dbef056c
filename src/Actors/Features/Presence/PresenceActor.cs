using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Mesh;

/// <summary>
/// Presence actor of a node, which executes the effects of its <see cref="PresenceMachine"/>. The mesh starts it when presence is first used.
/// </summary>
/// <remarks>The machine's links are the session actors. This actor sends no messages to objects, so presence never reactivates a passivated object.</remarks>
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
    /// Base type of the messages from sessions. They are sent through the mesh, which forwards them and starts the presence actor if necessary.
    /// </summary>
    public abstract record FromSession;

    /// <summary>
    /// A received presence frame. It counts against the connection's receive window until the callback is called, which bounds this actor's mailbox.
    /// </summary>
    public sealed record PresenceFrameReceived(PresenceFrame Frame, Action Release) : FromSession;

    public sealed record Joined(ContentHash Object) : FromSession;

    public sealed record Left(ContentHash Object) : FromSession;

    /// <summary>Notifies the mesh that an object has started or stopped using presence.</summary>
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
