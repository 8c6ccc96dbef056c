using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Akka.Remote.Hosting;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Cluster;
using Hhs.Cluster.Tests;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.InAkkaCluster;

/// <summary>The lines with which an app adds Hhs to its cluster.</summary>
public enum HhsLines
{
    None,
    WithHhsCluster,
    ConfigureAndJoin,
}

/// <summary>The members of an app's own Akka.NET cluster, in one process and with one store.</summary>
internal sealed class Shops : IAsyncDisposable
{
    private readonly List<Shop> _all = [];

    public SharedStore Store { get; } = new();

    public SecretKey Identity { get; } = SecretKey.Generate(SystemRandom.Instance);

    public Shop Build(Shop shop)
    {
        _all.Add(shop);
        shop.Build(this);
        return shop;
    }

    /// <summary>Starts a member, and waits until it is up.</summary>
    public async Task<Shop> JoinAsync(Shop shop)
    {
        await Build(shop).Host.StartAsync();
        var seed = _all.First(other => !other.System.WhenTerminated.IsCompleted);
        await shop.Member.JoinAsync(seed.Member.SelfAddress).WaitAsync(Hang.Wait);
        return shop;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var shop in _all) ((ExtendedActorSystem)shop.System).Abort();
        foreach (var shop in _all)
        {
            await shop.System.WhenTerminated;
            shop.Host.Dispose();
        }
    }
}

/// <summary>One member of an app that had a cluster before it got Hhs.</summary>
internal sealed record Shop
{
    private readonly HostLog _log = new();

    public HhsLines Lines { get; init; } = HhsLines.WithHhsCluster;

    public bool IsHhsFirst { get; init; }

    public string[] Roles { get; init; } = ["shop", "hhs"];

    public string? HhsRole { get; init; } = "hhs";

    public bool HasOwnCluster { get; init; } = true;

    public string SystemName { get; init; } = "shop";

    public Dictionary<string, string?> Settings { get; init; } = [];

    public Action<AkkaConfigurationBuilder>? More { get; init; }

    public IHost Host { get; private set; } = null!;

    public ActorSystem System => Host.Services.GetRequiredService<ActorSystem>();

    public Akka.Cluster.Cluster Member => Akka.Cluster.Cluster.Get(System);

    public IReplicatedMaps<Todo> Todos => Host.Services.GetRequiredService<IReplicatedMaps<Todo>>();

    public IEnumerable<string> Log => _log.Lines.Select(line => line.Text);

    public void Build(Shops cluster)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(Settings);
        builder.Logging.AddProvider(_log);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Hang.Wait);
        if (Lines != HhsLines.None)
        {
            builder.Services.AddHhs(builder.Configuration).AddMaps<Todo>("todos");
            builder.Services.Configure<HhsOptions>(options => options.Settings = Join(options.Settings with { Store = cluster.Store.Open(), Identity = cluster.Identity }));
            builder.Services.AddHealthChecks().AddHhs();
        }
        builder.Services.AddAkka(SystemName, akka =>
        {
            if (IsHhsFirst) AddHhs(akka, builder.Configuration);
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()).AddHocon(Quick, HoconAddMode.Prepend);
            if (HasOwnCluster) akka.WithRemoting("127.0.0.1", 0).WithClustering(new() { Roles = Roles });
            More?.Invoke(akka);
            if (!IsHhsFirst) AddHhs(akka, builder.Configuration);
        });
        Host = builder.Build();
    }

    public async Task<HealthReportEntry> HealthAsync() => (await Host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["hhs"];

    public Task WhenHealthyAsync() => Eventually.Holds(async () => (await HealthAsync()).Status == HealthStatus.Healthy, "the member is healthy");

    /// <summary>Stores an item. The write is repeated if it times out on a busy machine.</summary>
    public Task PutAsync(string map, string key) => Eventually.Holds(async () =>
    {
        try
        {
            await Todos[map].PutAsync(key, new(key, Done: false));
            return true;
        }
        catch (HhsException late) when (late.Why.Code == RejectCode.TimedOut)
        {
            return false;
        }
    }, $"{key} is stored in {map}");

    public async Task<string[]> ShardsAsync(string region = "objects") =>
        [.. (await ClusterSharding.Get(System).ShardRegion(region).Ask<CurrentShardRegionState>(GetShardRegionState.Instance, Hang.Wait)).Shards.Select(shard => shard.ShardId)];

    public Task WhenRegionsAsync(int count) => Eventually.Holds(
        async () => (await ClusterSharding.Get(System).ShardRegion("objects").Ask<CurrentRegions>(GetCurrentRegions.Instance, Hang.Wait)).Regions.Count == count,
        $"{count} members hold objects");

    private HhsSettings Join(HhsSettings settings) => Lines == HhsLines.ConfigureAndJoin ? ClusterNode.Join(settings) : settings;

    private void AddHhs(AkkaConfigurationBuilder akka, IConfiguration configuration)
    {
        if (Lines == HhsLines.WithHhsCluster) akka.WithHhsCluster(configuration, HhsRole);
        if (Lines == HhsLines.ConfigureAndJoin) akka.AddHocon(ClusterNode.Configure(configuration.GetSection("Hhs").ToHocon()), HoconAddMode.Append).WithHhs();
    }

    private static readonly string Quick = $$"""
        akka.stdout-loglevel = OFF
        akka.logger-startup-timeout = 5m
        akka.actor.creation-timeout = 5m
        akka.coordinated-shutdown.default-phase-timeout = 5m
        akka.coordinated-shutdown.phases { cluster-sharding-shutdown-region.timeout = 5m, cluster-exiting.timeout = 5m }
        akka.cluster {
          gossip-interval = 100ms
          leader-actions-interval = 100ms
          unreachable-nodes-reaper-interval = 100ms
          periodic-tasks-initial-delay = 100ms
          failure-detector { heartbeat-interval = 200ms, implementation-class = "{{typeof(Pulse).AssemblyQualifiedName}}" }
        }
        """;
}
