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

/// <summary>
/// Shard entity of an object. While this actor lives, this node owns the object. While the object moves, messages wait in this actor or in the shard region.
/// </summary>
/// <remarks>
/// The states are Acquiring (messages are stashed until the store grants ownership), Hosting, optionally Losing (another node has taken the
/// object), and Leaving.
/// Leaving begins when the region moves or passivates the object, or when the node leaves the cluster.
/// Entries that were already accepted are still stored in that state.
/// The region buffers new messages meanwhile, and starts the entity again only after this actor has stopped.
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

    /// <summary>Stop message of the entity: releases the object, because it moves to another node or is passivated.</summary>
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
        // The serializer has replaced a request that it could not transfer with a refusal. Return that refusal to the sender.
        Receive<ObjectsProtocol.ToObject>(to => to.Message is ObjectProtocol.Refused or ObjectProtocol.Awaited { Question: ObjectProtocol.Refused },
            to => Sender.Tell(to.Message is ObjectProtocol.Awaited awaited ? awaited.Question : to.Message));
        Receive<StopEntity>(_ => Leave());
        // The next request makes the region start the entity again on the right node.
        Receive<ObjectsProtocol.Lost>(_ =>
        {
            Context.Parent.Tell(new Passivate(StopEntity.Instance));
            Become(_note.Enter(Losing));
        });
        Receive<ObjectsProtocol.Unused>(_ => Context.Parent.Tell(new Passivate(StopEntity.Instance)));
        ReceiveAny(_registry.Forward);
    }

    // Stash messages for the next entity until the region stops this one. The local registry would report that the object does not exist.
    private void Losing()
    {
        Receive<StopEntity>(_ => Leave());
        ReceiveAny(_ => Stash.Stash());
    }

    private void Leave()
    {
        _leavingSince = Stopwatch.GetTimestamp();
        Become(_note.Enter(Leaving));
        // This must precede the closing of the local topic, so that the other nodes keep the topic open.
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
        // Return the stashed messages to the region, which now buffers all messages for the object.
        ReceiveAny(message => ClusterSharding.Get(Context.System).ShardRegion(ClusterObjectsActor.ShardType).Forward(new ToEntity(_id, message)));
        Stash.UnstashAll();
    }
}
