using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Remoting;
using Hhs.Cluster.Sessions;
using Hhs.Cluster.Telemetry;
using Hhs.Cluster.Wire;

namespace Hhs.Cluster.Placement;

/// <summary>
/// Object registry of a cluster node, which replaces <see cref="ObjectsActor"/>. It forwards each request to the node that runs the object.
/// </summary>
/// <remarks>
/// <para><see cref="ObjectMessageExtractor"/> hashes an object's id to a shard, and Akka's default strategy assigns the shard to a node.
/// Sessions use the shard region only to locate an object, because the region would buffer their frames without limit while the object
/// moves. A session cannot move to the object's node, because one connection carries all of a peer's objects.</para>
/// <para>A fenced node does not acquire the object again for <c>hhs.cluster.left-after-fenced</c>, even if it is the rightful owner.
/// Otherwise two nodes would keep taking the object from each other.
/// An object's mode (SetMode) applies only on the node where it was set (decision 060).</para>
/// </remarks>
internal sealed class ClusterObjectsActor : ReceiveActor
{
    public static Props Props(ObjectServices services) => Akka.Actor.Props.Create(() => new ClusterObjectsActor(services));

    public ClusterObjectsActor(ObjectServices services)
    {
        ActorNote.Begin(Context, "sends what is for an object to the node that has it");
        var settings = ClusterSettings.FromConfig(Context.System.Settings.Config);
        if (ClusterConfiguration.ExposureWarning(Context.System) is { } exposed) Context.GetLogger().Warning(exposed);
        var proxies = Context.ActorOf(SessionProxiesActor.Props(), "session-proxies");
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
        topics.Tell(new TopicsActor.Begin(Context.ActorOf(RemoteSessionsActor.Props(region, topics, settings), "remote-sessions")));

        // An object's id depends on its rule set, so the request names the rule set for the other node.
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
        Receive<ObjectsProtocol.GetObjects>(registry.Forward);   // The local registry can list all objects, because the store is shared.
        Receive<ObjectsProtocol.TakePart>(registry.Forward);   // The local registry refuses, because a cluster has no partial copies.
        Receive<ObjectsProtocol.DropPart>(registry.Forward);
        Receive<ObjectsProtocol.GetParts>(registry.Forward);
    }

    /// <summary>The entity type name of objects in Akka Cluster Sharding.</summary>
    internal const string ShardType = "objects";

    // Resume a failed child instead of restarting it. Its state, such as the local objects and their sessions, would not be sent again.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, "{0} failed", Sender.Path);
        return Directive.Resume;
    });
}
