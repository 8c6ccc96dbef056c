using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Model;

namespace Hhs.Cluster.Tests;

/// <summary>Objects that sharding remembers, in the nodes' own database.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class RememberedEntitiesTests(SharedPostgres postgres)
{
    // A slow machine is no failed write: a shard that gave up would lose what waits for it.
    private const string On = "akka.cluster.sharding { remember-entities = on, updating-state-timeout = 30s }";

    [Fact(Timeout = Hang.Test)]
    public async Task Objects_of_a_dead_node_restart_on_other_nodes_without_a_request()
    {
        string schema = SharedPostgres.NewSchema();
        var settings = new JournalSettings { Provider = JournalProvider.PostgreSql, PostgreSql = postgres.Settings(schema) };
        await using var cluster = await TestCluster.OfAsync(3, node => node with { Store = null, Journal = settings }, On);
        for (int i = 0; i < 8; i++) await CreateAsync(cluster[0], $"set {i}");
        await Eventually.Holds(async () => await TestCluster.EntitiesAtAsync(cluster[2]) > 0 && await SumAsync(cluster, 3) == 8, "the third has some");

        Assert.True((long)postgres.Server.Sql($"SELECT count(*) FROM {schema}.sharding_event")! > 0, "what is remembered is in the nodes' database");
        cluster.Kill(cluster[2]);

        await Eventually.Holds(async () => await SumAsync(cluster, 2) == 8, "all are at those that are left");
    }

    // The first object at each node waits for Akka's SQL plugin to start there. On a busy machine that takes longer than a call waits.
    private static Task CreateAsync(HhsNode node, string seed) => Eventually.Holds(async () =>
    {
        try
        {
            await node.Objects.CreateTypeScriptSetAsync(new() { Seed = seed });
            return true;
        }
        catch (HhsException late) when (late.Why.Code == RejectCode.TimedOut)
        {
            return false;
        }
    }, $"'{seed}' is made");

    private static async Task<int> SumAsync(TestCluster cluster, int nodes)
    {
        int sum = 0;
        for (int i = 0; i < nodes; i++) sum += await TestCluster.EntitiesAtAsync(cluster[i]);
        return sum;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Objects_of_the_last_node_restart_without_a_request_when_the_cluster_starts_again()
    {
        var settings = new JournalSettings { Provider = JournalProvider.PostgreSql, PostgreSql = postgres.Settings(SharedPostgres.NewSchema()) };
        await using var cluster = await TestCluster.OfAsync(1, node => node with { Store = null, Journal = settings }, On);
        for (int i = 0; i < 20; i++) await CreateAsync(cluster[0], $"set {i}");
        await cluster.LeaveAsync(cluster[0]);
        await cluster.AddAsync(node => node with { Store = null, Journal = settings }, On);
        await Eventually.Holds(async () => await TestCluster.EntitiesAtAsync(cluster[0]) == 20, "all are back");
    }
}
