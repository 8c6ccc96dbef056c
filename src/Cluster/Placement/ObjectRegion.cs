using Akka;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Starts and stops the objects' shard region. An actor system has one instance, which outlives its nodes.</summary>
/// <remarks>
/// Akka keeps a region until its actor system ends, but the region's entities belong to one node, which can restart with the app's parent actor.
/// So the region stops with its node, and the other nodes take the shards over. The next node starts a new region.
/// </remarks>
internal sealed class ObjectRegion : IExtension
{
    /// <summary>How often to check whether a stopped region is gone. Akka sends no notice when it has released the region's name.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ActorSystem _system;
    private readonly ClusterSettings _settings;
    private readonly ObjectMessageExtractor _extractor;
    private volatile IActorRef? _region, _proxy;
    private volatile Func<ContentHash, Props>? _entity;

    private ObjectRegion(ActorSystem system)
    {
        _system = system;
        _settings = ClusterSettings.Of(system);
        _extractor = new(_settings.NumberOfShards, () => Logging.GetLogger(system, this).Error("A message was dropped: {0}", NameConflict().Message));
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "hhs-region-proxy", StartProxyAsync);
    }

    public static ObjectRegion Of(ActorSystem system) => system.WithExtension<ObjectRegion, Provider>();

    /// <summary>The actor that takes requests for objects, or null if no node runs.</summary>
    public IActorRef? Current => _proxy ?? _region;

    /// <summary>Whether Akka still holds the region of a node that has stopped. A new region cannot start before that has ended.</summary>
    public bool IsStopping => _region is null && _entity is not null && IsKnownToAkka;

    private ClusterSharding Sharding => ClusterSharding.Get(_system);

    private bool IsKnownToAkka => Sharding.ShardTypeNames.Contains(_settings.RegionName);

    /// <exception cref="ConfigurationException">The app has a region of the same name, or the system already has a cluster node.</exception>
    public void ThrowIfUnavailable()
    {
        if (_region is not null) throw new ConfigurationException("this actor system already runs a node of a cluster, and can run only one at a time");
        if (_entity is null && IsKnownToAkka) throw NameConflict();
        _ = ReadSettings();
    }

    /// <summary>Akka gives the existing region to a second caller with the same name, so the app would send its messages to the objects.</summary>
    /// <exception cref="ConfigurationException">One of the app's actors is a region or proxy with the name of this region.</exception>
    public void ThrowIfAmong(IEnumerable<IActorRef> appActors)
    {
        if (_region is not { } region) return;
        string name = Uri.EscapeDataString(_settings.RegionName);
        var regions = appActors.Select(actor => actor.Path).Where(path => region.Path.Parent.Equals(path.Parent));
        if (regions.Any(path => path.Name == name || path.Name == $"{name}Proxy")) throw NameConflict();
    }

    /// <summary>Starts the region. On a member without the role, Akka starts a proxy that only forwards.</summary>
    public IActorRef Start(Func<ContentHash, Props> entity)
    {
        var settings = ReadSettings();
        _entity = entity;
        return _region = Sharding.Start(
            _settings.RegionName,
            name => entity(ObjectMessageExtractor.IdOf(name)).In(_system),
            settings,
            _extractor,
            Sharding.DefaultShardAllocationStrategy(settings),
            ObjectEntityActor.StopEntity.Instance);
    }

    /// <summary>Stops the region without a hand-over. Call it after the node's objects have stopped.</summary>
    public void Stop()
    {
        if (_region is not { } region) return;
        _region = null;
        // A proxy holds nothing of the node, so the next node can use it too.
        if (IsKnownToAkka) ((IInternalActorRef)region).Stop();
    }

    // All regions of a leaving member stop together, but the app's entities may still write while they stop. A proxy takes those writes to other nodes.
    // An earlier proxy would stop in this phase too.
    private Task<Done> StartProxyAsync()
    {
        var cluster = Akka.Cluster.Cluster.Get(_system);
        // A removed member hands nothing over, and must end quickly.
        bool isRemoved = cluster.IsTerminated || cluster.SelfMember.Status is MemberStatus.Down or MemberStatus.Removed;
        if (isRemoved || _region is not { } region || !IsKnownToAkka) return Task.FromResult(Done.Instance);
        _proxy = Sharding.StartProxy(_settings.RegionName, _settings.Role ?? "", _extractor);
        bool hasAppRegions = Sharding.ShardTypeNames.Count > 1;
        return hasAppRegions && !NodeDirectory.Of(_system).HasSuccessor ? RestartAsync(region) : Task.FromResult(Done.Instance);
    }

    // On the last node, only a new region can take those writes. It stops with the node.
    private async Task<Done> RestartAsync(IActorRef region)
    {
        await region.WatchAsync().ConfigureAwait(false);
        while (IsKnownToAkka) await Task.Delay(PollInterval).ConfigureAwait(false);
        if (_region is not null) Start(_entity!);
        return Done.Instance;
    }

    private ClusterShardingSettings ReadSettings()
    {
        try
        {
            var settings = ClusterShardingSettings.Create(_settings.Sharding, _settings.Singleton);
            return _settings.Role is { } role ? settings.WithRole(role) : settings;
        }
        catch (Exception wrong) when (wrong is FormatException or ArgumentException or NotSupportedException)
        {
            throw new ConfigurationException($"hhs.cluster.sharding or hhs.cluster.singleton has an invalid value: {wrong.Message}", wrong);
        }
    }

    private ConfigurationException NameConflict() => new(
        $"your app and Hhs both have a shard region named '{_settings.RegionName}': set hhs.cluster.region-name to another name, such as hhs-objects");

    private sealed class Provider : ExtensionIdProvider<ObjectRegion>
    {
        public override ObjectRegion CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
