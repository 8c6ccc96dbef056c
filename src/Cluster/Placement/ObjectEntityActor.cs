using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Sessions;
using Hhs.Cluster.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Placement;

/// <summary>Shard entity of an object: while it lives, this node has the object. While the object moves, messages wait here or in the region.</summary>
/// <remarks>
/// Phases: Acquiring (the store is asked, and messages wait), Hosting, perhaps Losing (another node has taken the object), then Leaving.
/// In Leaving, admitted entries are still stored. It begins when the region wants the object elsewhere, or the node leaves.
/// The region starts the entity elsewhere only after it has stopped here. An object that was unused for long is left in the same way.
/// Messages that come meanwhile wait in the region, which then starts it again.
/// </remarks>
internal sealed class ObjectEntityActor : ReceiveActor, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "an object's place on this node");
    private readonly ContentHash _id;
    private readonly IActorRef _registry, _topics, _proxies;
    private long _leavingSince;

    public static Props Props(ContentHash id, IActorRef registry, IActorRef topics, IActorRef proxies) =>
        Akka.Actor.Props.Create(() => new ObjectEntityActor(id, registry, topics, proxies));

    public ObjectEntityActor(ContentHash id, IActorRef registry, IActorRef topics, IActorRef proxies)
    {
        (_id, _registry, _topics, _proxies) = (id, registry, topics, proxies);
        Become(_note.Enter(Acquiring));
    }

    public IStash Stash { get; set; } = null!;

    /// <summary>The object is to be elsewhere, or nowhere.</summary>
    internal sealed record GiveUp
    {
        public static readonly GiveUp Instance = new();
    }

    protected override void PreStart()
    {
        ClusterMetrics.TakenUp();
        _registry.Tell(new ObjectsProtocol.Acquire(_id));
    }

    protected override void PostStop() => ClusterMetrics.GivenUp();

    private void Acquiring()
    {
        Receive<ObjectsProtocol.Acquired>(_ =>
        {
            Become(_note.Enter(Hosting));
            Stash.UnstashAll();
        });
        Receive<GiveUp>(_ => Leave());
        ReceiveAny(_ => Stash.Stash());
    }

    private void Hosting()
    {
        Receive<Join>(_proxies.Forward);
        // In the place of a question that could not be sent: for who asked.
        Receive<ObjectsProtocol.ToObject>(to => to.Message is ObjectProtocol.Refused or ObjectProtocol.Awaited { Question: ObjectProtocol.Refused },
            to => Sender.Tell(to.Message is ObjectProtocol.Awaited awaited ? awaited.Question : to.Message));
        Receive<GiveUp>(_ => Leave());
        // The region starts it anew where it belongs, when somebody asks for it.
        Receive<ObjectsProtocol.Lost>(_ =>
        {
            Context.Parent.Tell(new Passivate(GiveUp.Instance));
            Become(_note.Enter(Losing));
        });
        Receive<ObjectsProtocol.Unused>(_ => Context.Parent.Tell(new Passivate(GiveUp.Instance)));
        ReceiveAny(_registry.Forward);
    }

    // What comes before the region has heard of it is for the next: the registry here would say that there is no such object.
    private void Losing()
    {
        Receive<GiveUp>(_ => Leave());
        ReceiveAny(_ => Stash.Stash());
    }

    private void Leave()
    {
        _leavingSince = Stopwatch.GetTimestamp();
        Become(_note.Enter(Leaving));
        _topics.Tell(new TopicsActor.Leaving(_id));   // before the topic is closed here: the others are not to close it too
        _registry.Tell(new ObjectsProtocol.Release(_id));
    }

    private void Leaving()
    {
        Receive<ObjectsProtocol.Acquired>(_ => { });
        Receive<ObjectsProtocol.Lost>(_ => { });
        Receive<ObjectsProtocol.Unused>(_ => { });
        Receive<ObjectsProtocol.Released>(_ =>
        {
            ClusterMetrics.Released(_leavingSince);
            _topics.Tell(new TopicsActor.Left(_id));
            Context.Stop(Self);
        });
        // The region keeps what is for the object from now on; what has waited here goes back to it.
        ReceiveAny(message => ClusterSharding.Get(Context.System).ShardRegion(ClusterObjectsActor.ShardType).Forward(new ToEntity(_id, message)));
        Stash.UnstashAll();
    }
}
