using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Leasing;
using Hhs.Cluster.Remoting;
using Hhs.Cluster.Sessions;
using Hhs.Cluster.Telemetry;
using Hhs.Cluster.Wire;

namespace Hhs.Cluster.Placement;

/// <summary>
/// Manages the objects on a cluster node, in place of <see cref="ObjectsActor"/>. It forwards each request to the node that runs the object.
/// </summary>
/// <remarks>
/// <para><see cref="ObjectMessageExtractor"/> hashes an object's id to a shard, and Akka's default strategy assigns the shard to a node.</para>
/// <para>One connection carries all of a peer's objects, so the peer's session often runs on a different node than an object.
/// The session uses the shard region only to locate the object, and then sends to it directly.
/// Sending through the region would buffer messages without limit while the object moves.</para>
/// <para>Two nodes could keep taking an object from each other.
/// So after losing an object, a node waits for <c>hhs.cluster.left-after-fenced</c> before it takes the object back.</para>
/// <para>An object's discovery mode (<c>SetMode</c>) applies only on the node where it was set (decision 060).</para>
/// </remarks>
internal sealed class ClusterObjectsActor : ReceiveActor
{
    public static Props Props(ObjectServices services) => Akka.Actor.Props.Create(() => new ClusterObjectsActor(services)).OnStoreThreads(services.Journal);

    public ClusterObjectsActor(ObjectServices services)
    {
        ActorNote.Begin(Context, "sends what is for an object to the node that has it");
        var settings = ClusterSettings.FromConfig(Context.System.Settings.Config);
        if (ClusterConfiguration.ExposureWarning(Context.System) is { } exposed) Context.GetLogger().Warning(exposed);
        var proxies = Context.ActorOf(SessionProxiesActor.Props(settings.BatchDelays), "session-proxies");
        var topics = Context.ActorOf(TopicsActor.Props(services.Mesh, services.Journal, proxies, settings), "topics");
        var inCluster = services with { Mesh = topics, IsShared = true, FencedDelay = settings.LeftAfterFenced };
        var registry = Context.ActorOf(ObjectsActor.Props(inCluster), "registry");
        var region = ClusterSharding.Get(Context.System).Start(
            ShardType,
            name => ObjectEntityActor.Props(ObjectMessageExtractor.IdOf(name), registry, topics, proxies),
            ClusterShardingSettings.Create(Context.System),
            new ObjectMessageExtractor(settings.NumberOfShards),
            ClusterSharding.Get(Context.System).DefaultShardAllocationStrategy(ClusterShardingSettings.Create(Context.System)),
            ObjectEntityActor.StopEntity.Instance);
        Context.ActorOf(SharedSettingsActor.Props(Context.Parent, settings), "shared-settings");
        Context.ActorOf(NodeCountActor.Props(), "members");
        var compatibility = NodeCompatibilityActor.Props(
            services.Journal,
            store => new(services.Identity.KeyId.ToString(), store, settings.NumberOfShards, NodeCompatibility.MessagesVersion));
        Context.ActorOf(compatibility, "kin");
        LeaseActor.Start(Context, services.Journal, settings);
        topics.Tell(new TopicsActor.Begin(Context.ActorOf(RemoteSessionsActor.Props(region, topics, settings), "remote-sessions")));

        // The request is routed by the new object's id, and that id depends on the validation rules chosen for the object.
        // So choose the rules here and put them into the request, so that the receiving node computes the same id.
        Receive<ObjectsProtocol.Create>(create =>
        {
            create = create.Sealed(services);
            var rules = services.Types.RulesOf(create.Payload, create.Rules, id => services.Journal.Contains(id, id));
            region.Forward(new ToEntity(services.Types.CreateEntry(create.Payload, rules).Hash, create with { Rules = rules }));
        });
        Receive<ObjectsProtocol.Open>(open => region.Forward(new ToEntity(open.Id, open)));
        Receive<ObjectsProtocol.Follow>(follow => region.Forward(new ToEntity(follow.Id, follow)));
        Receive<ObjectsProtocol.Drop>(drop => region.Forward(new ToEntity(drop.Id, drop)));
        Receive<ObjectsProtocol.ToObject>(to => region.Forward(new ToEntity(to.Id, to)));
        // No other node needs to be asked. All nodes share one store, so the local objects actor can list every object.
        Receive<ObjectsProtocol.GetObjects>(registry.Forward);
        // A cluster does not support partial copies of objects. The local objects actor replies with that error.
        Receive<ObjectsProtocol.TakePart>(registry.Forward);
        Receive<ObjectsProtocol.DropPart>(registry.Forward);
        Receive<ObjectsProtocol.GetParts>(registry.Forward);
    }

    /// <summary>The entity type name of objects in Akka Cluster Sharding.</summary>
    internal const string ShardType = "objects";

    // A failed child resumes instead of restarting.
    // A restart would lose its state, such as the local objects and their sessions, which came in messages that nobody would send again.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, "{0} failed", Sender.Path);
        return Directive.Resume;
    });
}
