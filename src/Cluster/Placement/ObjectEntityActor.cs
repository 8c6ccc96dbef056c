using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Hhs.Actors;
using Hhs.Actors.Objects;

namespace Hhs.Cluster;

/// <summary>The Akka Cluster Sharding entity of one object. While this actor lives, this node owns the object.</summary>
/// <remarks>
/// <para>The actor starts in Acquiring, and stashes messages until the node owns the object. It then forwards them in Hosting.
/// If another node takes the object, it goes to Losing. It always ends in Leaving.</para>
/// <para>Leaving begins when the shard region moves or passivates the object, or when the node leaves the cluster.
/// The object then finishes storing the entries that it has accepted.
/// The shard region buffers new messages meanwhile, and starts a new entity only after this actor has stopped.</para>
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

    /// <summary>
    /// Tells the sharding entity to give up ownership of its object and to stop. Akka sends it when the object moves to another node or is passivated.
    /// </summary>
    internal sealed record StopEntity
    {
        public static readonly StopEntity Instance = new();
    }

    protected override void PreStart()
    {
        ClusterMetrics.ObjectAcquired();
        _registry.Tell(new ObjectsProtocol.Acquire(_id));
    }

    protected override void PostStop() => ClusterMetrics.ObjectStopped();

    private void Acquiring()
    {
        Receive<ObjectsProtocol.Acquired>(_ =>
        {
            Become(_note.Enter(Hosting));
            Stash.UnstashAll();
        });
        Receive<StopEntity>(_ => Leave());
        ReceiveAny(_ => Stash.Stash());
    }

    private void Hosting()
    {
        Receive<Join>(_proxies.Forward);
        // If a request from another node could not be serialized, the serializer has put a Refused error in its place. Send that error back to the caller.
        Receive<ObjectsProtocol.ToObject>(to => to.Message is ObjectProtocol.Refused or ObjectProtocol.Awaited { Question: ObjectProtocol.Refused },
            to => Sender.Tell(to.Message is ObjectProtocol.Awaited awaited ? awaited.Question : to.Message));
        Receive<StopEntity>(_ => Leave());
        // Another node has taken the object, so ask the shard to stop this entity.
        // The next request for the object starts a new entity on the node that should own it.
        Receive<ObjectsProtocol.Lost>(_ =>
        {
            Context.Parent.Tell(new Passivate(StopEntity.Instance));
            Become(_note.Enter(Losing));
        });
        Receive<ObjectsProtocol.Unused>(_ => Context.Parent.Tell(new Passivate(StopEntity.Instance)));
        ReceiveAny(_registry.Forward);
    }

    // The behaviour after another node has taken the object.
    // Messages are stashed until this entity is stopped, and then go to the next entity.
    // If they were handled locally, callers would get an error that the object does not exist.
    private void Losing()
    {
        Receive<StopEntity>(_ => Leave());
        ReceiveAny(_ => Stash.Stash());
    }

    private void Leave()
    {
        _leavingSince = Stopwatch.GetTimestamp();
        Become(_note.Enter(Leaving));
        // Send Leaving before Release, which ends the object's sync on this node.
        // The topics actor then knows that the object is moving and not deleted, so the other nodes keep syncing it with their peers.
        _topics.Tell(new TopicsActor.Leaving(_id));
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
        // Send the stashed messages back to the shard region. It buffers them, and delivers them when the object has started again.
        ReceiveAny(message => ObjectRegion.Of(Context.System).Current?.Forward(new ToEntity(_id, message)));
        Stash.UnstashAll();
    }
}
