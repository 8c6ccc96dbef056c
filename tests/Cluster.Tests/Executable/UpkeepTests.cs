using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>What docs/operations/clusters.md says about upgrading nodes and replacing one, on a cluster that is in use.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class UpkeepTests(SharedPostgres postgres)
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_rolling_restart_and_the_replacement_of_a_dead_node_lose_no_write()
    {
        using var data = new DataFolder();
        var places = Places.Choose(data.Path, 4);
        string schema = data.Write("schema.conf", $"hhs.journal.postgresql.schema = {SharedPostgres.NewSchema()}");
        await data.HhsAsync("id");
        var nodes = new HhsProcess[4];
        try
        {
            for (int i = 0; i < 3; i++) await StartAsync(i, places.Take(3));
            string id = (await HhsAsync(0, "create", "set", "s", "--json")).Json[0].GetProperty("id").GetString()!;
            var added = new List<string>();

            foreach (int turn in new[] { 1, 2, 0 })   // the oldest last
            {
                nodes[turn].Signal("TERM");
                Assert.True(await nodes[turn].EndAsync() == 0, nodes[turn].Errors);
                await AddAsync((turn + 1) % 3);
                await StartAsync(turn, places.Take(3));
                await AddAsync(turn);
            }

            nodes[2].Kill();
            await nodes[2].EndAsync();
            await StartAsync(3, places.Take(2));
            // The others put it out by themselves after a while: then there is nobody to be put out any more.
            var put = await InProcess.RunAsync("cluster", "down", Name(2), "--data", places[3].Folder);
            Assert.True(put.Code == 0 || put.Errors.Contains("is not a node of the cluster", StringComparison.Ordinal), put.Errors);
            await Eventually.Holds(async () => !(await HhsAsync(3, "cluster", "status")).Output.Contains(Name(2), StringComparison.Ordinal), "it is gone");
            foreach (int node in new[] { 0, 1, 3 }) await AddAsync(node);
            foreach (int node in new[] { 0, 1, 3 })
                Assert.Equal(added.Order(StringComparer.Ordinal), (await HhsAsync(node, "show", id, "--json")).Json[0].GetProperty("elements").EnumerateArray().Select(e => e.GetProperty("element").GetString()!).Order(StringComparer.Ordinal));

            async Task AddAsync(int node)
            {
                added.Add($"item {added.Count}");
                await HhsAsync(node, "add", id, added[^1]);
            }
        }
        finally
        {
            foreach (var node in nodes) if (node is not null) await node.DisposeAsync();
        }

        string Name(int node) => $"127.0.0.1:{places[node].ClusterPort}";

        // In use when its row says that it is up: /health/ready is then 200, too.
        async Task StartAsync(int node, IEnumerable<DemoNodeConfig> seeds)
        {
            var before = nodes[node];
            if (before is not null) await before.DisposeAsync();
            string config = places[node].WriteConfig([.. seeds], postgres.Server.ConnectionString, schema);
            // On a busy machine a node may be silent for longer than the demo takes for its death.
            File.AppendAllText(config, "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 60s\nhhs.cluster.lease-timeout = 60s");
            nodes[node] = HhsProcess.Start("serve", "--config", config, "--json");
            await nodes[node].LineWithAsync("listening");
            await Eventually.Holds(async () => (await HhsAsync(node, "cluster", "status")).Output.Split('\n').Any(row => row.StartsWith(Name(node), StringComparison.Ordinal) && row.Contains("Up", StringComparison.Ordinal)), "it is up");
        }

        async Task<HhsProcess.Outcome> HhsAsync(int node, params string[] arguments)
        {
            var outcome = await InProcess.RunAsync([.. arguments, "--data", places[node].Folder]);
            Assert.True(outcome.Code == 0, $"{string.Join(' ', arguments)} at {node}: {outcome.Errors}");
            return outcome;
        }
    }
}
