using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Model.Identity;
using Hhs.Node;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests.Leasing;

/// <summary>Nodes in this process that find each other by seeds, on a real PostgreSQL. A node counts as dead only when the test says so.</summary>
internal sealed class LeasedCluster : IAsyncDisposable
{
    /// <summary>Lets the lease expire soon. A starting node waits long for its seeds, so that a slow holder does not let it form a cluster.</summary>
    public const string ShortLease = "hhs.cluster.lease-timeout = 1s, akka.cluster.seed-node-timeout = 2m";

    /// <summary>Keeps the lease from expiring during a test.</summary>
    public const string LongLease = "hhs.cluster.lease-timeout = 1h, akka.cluster.seed-node-timeout = 1s";

    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly List<HhsNode> _nodes = [];
    private readonly IReadOnlyList<DemoNodeConfig> _places = Places.Choose("", 3);
    private readonly PostgresSettings _store;
    private readonly PostgresJournal _journal;

    public LeasedCluster(SharedPostgres postgres)
    {
        _journal = postgres.Open(Schema);
        Database = new(postgres.Server.Port);
        _store = postgres.Settings(Schema) with { ConnectionString = PostgresServer.ConnectionStringAt(Database.Port) };
    }

    public string Schema { get; } = SharedPostgres.NewSchema();

    /// <summary>The store, over a connection of the test.</summary>
    public IJournal Journal => _journal;

    /// <summary>The way of all nodes to the database.</summary>
    public CuttingProxy Database { get; }

    public LeaseRecord Lease
    {
        get => new(_journal.TryGetSetting(StoreKeys.ClusterLease, out var value) ? Encoding.UTF8.GetString(value.Span) : "");
        set => _journal.PutSetting(StoreKeys.ClusterLease, value.ToBytes());
    }

    public string Place(int index) => _places[index].Node;

    /// <summary>Starts a node at one of three addresses, which are in ascending order.</summary>
    /// <param name="place">The index of the node's address.</param>
    /// <param name="seeds">The indexes of its seeds.</param>
    /// <param name="own">The configuration that <see cref="ClusterNode.Configure"/> sees.</param>
    /// <param name="above">The configuration that the app puts over the result.</param>
    public async Task<HhsNode> StartAsync(int place, int[] seeds, string own, string above = "")
    {
        var config = ConfigurationFactory.ParseString(
            $$"""
            hhs.journal.provider = postgresql
            hhs.cluster { listen = "{{Place(place)}}", seeds = [{{string.Join(", ", seeds.Select(seed => $"\"{Place(seed)}\""))}}] }
            akka.coordinated-shutdown.phases.cluster-exiting-done.timeout = {{Hang.Wait.TotalSeconds}}s
            akka.cluster.split-brain-resolver.down-all-when-unstable = off
            {{own}}
            """);
        config = ClusterNode.Configure(config.WithFallback(TestCluster.Hasty));
        if (above.Length > 0) config = ConfigurationFactory.ParseString(above).WithFallback(config);
        var settings = new HhsSettings { Identity = _identity, Journal = new() { Provider = JournalProvider.PostgreSql, PostgreSql = _store } };
        var node = await HhsNode.StartAsync(ClusterNode.Join(settings), config);
        lock (_nodes) _nodes.Add(node);
        return node;
    }

    /// <summary>Starts the nodes one by one, with the first as their seed. Returns when each has heard the heartbeats of the others.</summary>
    public async Task<HhsNode[]> StartAllAsync(int count, string own)
    {
        var nodes = new HhsNode[count];
        for (int i = 0; i < count; i++)
        {
            nodes[i] = await StartAsync(i, [0], own);
            await UpAsync(nodes[..(i + 1)]);
        }
        await HeardAsync(nodes);
        return nodes;
    }

    /// <summary>Waits until each node has heard a heartbeat of each other node. Only then can it take that node for dead.</summary>
    public static Task HeardAsync(params HhsNode[] nodes) => Eventually.Holds(
        () => nodes.All(node => nodes.Except([node]).Select(AddressOf).All(Akka.Cluster.Cluster.Get(node.System).FailureDetector.IsMonitoring)),
        "each node has heard the others");

    /// <summary>Waits until these nodes, and no others, are the ready members of one cluster.</summary>
    public static Task UpAsync(params HhsNode[] nodes) => Eventually.Holds(async () =>
    {
        string?[] reasons = await Task.WhenAll(nodes.Select(node => node.WhyNotReadyAsync()));
        return reasons.All(reason => reason is null) && nodes.All(node => Akka.Cluster.Cluster.Get(node.System).State.Members.Count == nodes.Length);
    }, $"{nodes.Length} nodes are one cluster");

    public static Address AddressOf(HhsNode node) => Akka.Cluster.Cluster.Get(node.System).SelfAddress;

    public static void Kill(HhsNode node)
    {
        Pulse.Stops(node.System);
        ((ExtendedActorSystem)node.System).Abort();
    }

    public async ValueTask DisposeAsync()
    {
        Database.ComeBack();
        foreach (var node in _nodes) ((ExtendedActorSystem)node.System).Abort();
        await Task.WhenAll(_nodes.Select(node => node.System.WhenTerminated));
        Database.Dispose();
        _journal.Dispose();
    }
}
