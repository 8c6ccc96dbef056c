using Akka.Actor;
using Akka.Event;
using Hhs.Actors;
using Hhs.Actors.Objects;

namespace Hhs.Cluster;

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
internal sealed class ClusterObjectsActor : ReceiveActor, IWithTimers, IWithUnboundedStash
{
    private readonly ObjectRegion _region = ObjectRegion.Of(Context.System);
    private readonly ClusterSettings _settings = ClusterSettings.Of(Context.System);
    private readonly ObjectServices _services;
    private IActorRef _registry = ActorRefs.Nobody;

    public static Props Props(ObjectServices services) => Akka.Actor.Props.Create(() => new ClusterObjectsActor(services)).OnStoreThreads(services.Journal);

    public ClusterObjectsActor(ObjectServices services)
    {
        ActorNote.Begin(Context, "sends what is for an object to the node that has it");
        _services = services;
        Receive<TryStart>(_ => StartIfPossible());
        ReceiveAny(_ => Stash.Stash());
    }

    private sealed record TryStart
    {
        public static readonly TryStart Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    protected override void PreStart()
    {
        if (SystemCheck.ExposureWarning(Context.System) is { } exposed) Context.GetLogger().Warning(exposed);
        StartIfPossible();
    }

    // Akka calls this after the children have stopped, except before a restart. Then the store's fencing keeps two writers apart.
    protected override void PostStop()
    {
        if (!_registry.IsNobody()) _region.Stop();
    }

    private void StartIfPossible()
    {
        if (_region.IsStopping)
        {
            Timers.StartSingleTimer(nameof(TryStart), TryStart.Instance, ObjectRegion.PollInterval);
            return;
        }
        StartChildren();
        Become(Running);
        Stash.UnstashAll();
    }

    private void StartChildren()
    {
        NodeDirectory.Of(Context.System).Attach(Self.Path / NodeDirectoryActor.Name);
        Context.StartActor(NodeDirectoryActor.Props(_services.Journal, CompatibilityOf), NodeDirectoryActor.Name);
        var proxies = Context.StartActor(SessionProxiesActor.Props(_settings.BatchDelays), "session-proxies");
        var topics = Context.StartActor(TopicsActor.Props(_services.Mesh, _services.Journal, proxies, _settings), "topics");
        var inCluster = _services with { Mesh = topics, IsShared = true, FencedDelay = _settings.LeftAfterFenced };
        var registry = _registry = Context.StartActor(ObjectsActor.Props(inCluster), "registry");
        var region = _region.Start(id => ObjectEntityActor.Props(id, registry, topics, proxies));
        topics.Tell(new TopicsActor.Begin(Context.StartActor(RemoteSessionsActor.Props(region, topics, _settings), "remote-sessions")));
        Context.StartActor(SharedSettingsActor.Props(Context.Parent, _settings), "shared-settings");
        Context.StartActor(NodeCountActor.Props(), "members");
        LeaseActor.Start(Context, _services.Journal, _settings);
    }

    private NodeCompatibility CompatibilityOf(string store) =>
        new(_services.Identity.KeyId.ToString(), store, _settings.NumberOfShards, NodeCompatibility.MessagesVersion)
        {
            Role = _settings.Role,
            Region = _settings.RegionName,
        };

    private void Running()
    {
        // The request is routed by the new object's id, and that id depends on the validation rules chosen for the object.
        // So choose the rules here and put them into the request, so that the receiving node computes the same id.
        Receive<ObjectsProtocol.Create>(create =>
        {
            create = create.Encrypted(_services);
            var rules = _services.Types.RulesOf(create.Payload, create.Rules, id => _services.Journal.Contains(id, id));
            Forward(_services.Types.CreateEntry(create.Payload, rules).Hash, create with { Rules = rules });
        });
        Receive<ObjectsProtocol.Open>(open => Forward(open.Id, open));
        Receive<ObjectsProtocol.Follow>(follow => Forward(follow.Id, follow));
        Receive<ObjectsProtocol.Drop>(drop => Forward(drop.Id, drop));
        Receive<ObjectsProtocol.ToObject>(to => Forward(to.Id, to));
        // No other node needs to be asked. All nodes share one store, so the local objects actor can list every object.
        Receive<ObjectsProtocol.GetObjects>(_registry.Forward);
        // A cluster does not support partial copies of objects. The local objects actor replies with that error.
        Receive<ObjectsProtocol.TakePart>(_registry.Forward);
        Receive<ObjectsProtocol.DropPart>(_registry.Forward);
        Receive<ObjectsProtocol.GetParts>(_registry.Forward);
    }

    private void Forward(ContentHash id, object request) => _region.Current!.Forward(new ToEntity(id, request));

    // A failed child resumes instead of restarting.
    // A restart would lose its state, such as the local objects and their sessions, which came in messages that nobody would send again.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, "{0} failed", Sender.Path);
        return Directive.Resume;
    });
}
