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

/// <summary>Registry of objects that are spread over a cluster, in the place of <see cref="ObjectsActor"/>: forwards to the object's node.</summary>
/// <remarks>
/// <see cref="ObjectMessageExtractor"/> hashes an id to a shard, and Akka's default strategy chooses the shard's node. The region is only for finding: it
/// would keep a session's frames without bound while an object moves. Sessions cannot move to the object, since one connection carries all of a peer's
/// objects.
/// A node that was fenced leaves the object alone for hhs.cluster.left-after-fenced, even if it was the rightful one: else two nodes would take it from one
/// another by turns. Modes of objects (SetMode) hold only at the node where they were set (decision 060).
/// </remarks>
internal sealed class ClusterObjectsActor : ReceiveActor
{
    public static Props Props(ObjectServices services) => Akka.Actor.Props.Create(() => new ClusterObjectsActor(services));

    public ClusterObjectsActor(ObjectServices services)
    {
        ActorNote.Begin(Context, "sends what is for an object to the node that has it");
        var settings = ClusterSettings.FromConfig(Context.System.Settings.Config);
        if (ClusterConfiguration.Exposure(Context.System) is { } exposed) Context.GetLogger().Warning(exposed);
        var proxies = Context.ActorOf(SessionProxiesActor.Props(), "session-proxies");
        var topics = Context.ActorOf(TopicsActor.Props(services.Mesh, services.Journal, proxies, settings), "topics");
        var inCluster = services with { Mesh = topics, IsShared = true, LeftAfterFenced = settings.LeftAfterFenced };
        var registry = Context.ActorOf(ObjectsActor.Props(inCluster), "registry");
        var region = ClusterSharding.Get(Context.System).Start(
            ShardType,
            name => ObjectEntityActor.Props(ObjectMessageExtractor.IdOf(name), registry, topics, proxies),
            ClusterShardingSettings.Create(Context.System),
            new ObjectMessageExtractor(settings.NumberOfShards),
            ClusterSharding.Get(Context.System).DefaultShardAllocationStrategy(ClusterShardingSettings.Create(Context.System)),
            ObjectEntityActor.GiveUp.Instance);
        Context.ActorOf(SharedSettingsActor.Props(Context.Parent, settings), "shared-settings");
        Context.ActorOf(NodeCountActor.Props(), "members");
        var compatibility = NodeCompatibilityActor.Props(
            services.Journal,
            store => new(services.Identity.KeyId.ToString(), store, settings.NumberOfShards, NodeCompatibility.MessagesVersion));
        Context.ActorOf(compatibility, "kin");
        topics.Tell(new TopicsActor.Begin(Context.ActorOf(RemoteSessionsActor.Props(region, topics, settings), "remote-sessions")));

        // The object's id depends on its rules, so the other node is told them.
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
        Receive<ObjectsProtocol.GetObjects>(registry.Forward);   // it looks into the store, which is shared
        Receive<ObjectsProtocol.TakePart>(registry.Forward);   // it says that there are no parts in a cluster
        Receive<ObjectsProtocol.DropPart>(registry.Forward);
        Receive<ObjectsProtocol.GetParts>(registry.Forward);
    }

    /// <summary>What sharding calls the objects.</summary>
    internal const string ShardType = "objects";

    // Each knows what others have told it and would not tell it again: which objects are here, who takes part in them.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, "{0} failed", Sender.Path);
        return Directive.Resume;
    });
}
