using System.Net;
using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Cluster.Tests.Remoting;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary><c>hhs serve</c> as a node of a cluster, and what its operator asks of it.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class ServeTests(SharedPostgres postgres)
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Nodes_join_a_cluster_report_its_status_and_exit_when_downed_or_terminated()
    {
        using var data = new DataFolder();
        var places = DemoNodeConfig.Choose(data.Path, 2);
        string schema = data.Write("schema.conf", $"hhs.journal.postgresql.schema = {SharedPostgres.NewSchema()}");
        string[] configs = [.. places.Select(p => WriteConfig(p, places, schema))];
        await data.HhsAsync("id");

        // With the app's own strategy there is no lease, so the second does not form a cluster: it waits for the first.
        foreach (string config in configs) File.AppendAllText(config, "\nakka.cluster.split-brain-resolver.active-strategy = keep-majority");
        await using var second = HhsProcess.Start("serve", "--config", configs[1], "--health", "0", "--json");
        string health = (await ListeningAsync(second)).GetProperty("health").GetString()!;
        using var http = new HttpClient { BaseAddress = new(health) };
        var notReady = await http.GetAsync("/health/ready", TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, notReady.StatusCode);
        Assert.Contains("not up in its cluster", await notReady.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/live", TestContext.Current.CancellationToken)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/bootstrap/seed-nodes", TestContext.Current.CancellationToken)).StatusCode);   // no discovery

        await using var first = HhsProcess.Start("serve", "--config", configs[0], "--json");
        await ListeningAsync(first);
        await Eventually.Holds(async () => (await http.GetAsync("/health/ready", TestContext.Current.CancellationToken)).IsSuccessStatusCode, "it is ready");
        string[] names = [.. places.Select(p => $"127.0.0.1:{p.ClusterPort}")];
        string at = places[1].Folder;
        await Eventually.Holds(async () => (await HhsProcess.RunAsync("cluster", "status", "--data", at)).Output.Split("Up").Length == 3, "it sees both");

        string made = (await HhsProcess.RunAsync("create", "set", "s", "--data", at, "--json")).Json[0].GetProperty("id").GetString()!;
        var text = await HhsProcess.RunAsync("cluster", "status", "--data", at);
        Assert.Contains("this node", text.Output.Split('\n').Single(l => l.StartsWith(names[1], StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Contains(names[0], text.Output, StringComparison.Ordinal);
        var status = (await HhsProcess.RunAsync("cluster", "status", "--data", at, "--json")).Json[0];
        var members = JsonDocument.Parse(await http.GetStringAsync("/cluster/members", TestContext.Current.CancellationToken)).RootElement;
        foreach (var said in (JsonElement[])[status, members])
        {
            Assert.Equal($"akka.tcp://hhs@{names[1]}", said.GetProperty("selfNode").GetString());
            Assert.Equal(2, said.GetProperty("members").GetArrayLength());
            Assert.Equal(1, said.GetProperty("members").EnumerateArray().Sum(m => m.GetProperty("objects").GetInt32()));
            Assert.Equal(0, said.GetProperty("unreachable").GetArrayLength());
        }
        var objects = await Task.WhenAll(places.Select(p => HhsProcess.RunAsync("cluster", "objects", "--data", p.Folder)));
        Assert.Equal(made, string.Concat(objects.Select(o => o.Output)).Trim());
        var actors = await Task.WhenAll(places.Select(p => HhsProcess.RunAsync("actors", made, "--data", p.Folder)));
        Assert.Equal([0, 3], actors.Select(a => a.Code).Order());   // one has it

        var nobody = await HhsProcess.RunAsync("cluster", "down", "127.0.0.1:1", "--data", at);
        Assert.Equal(3, nobody.Code);
        Assert.Contains(names[0], nobody.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await HhsProcess.RunAsync("cluster", "down", names[0], "--data", at)).Code);
        Assert.Equal(5, await first.EndAsync());
        Assert.Contains("start it again", first.Errors, StringComparison.Ordinal);

        second.Signal("TERM");
        Assert.True(await second.EndAsync() == 0, second.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task A_node_that_joins_over_TLS_with_another_identity_exits_with_an_explanation()
    {
        using var certificates = new Certificates();
        using var data = new DataFolder();
        var places = DemoNodeConfig.Choose(data.Path, 2);
        string more = data.Write("more.conf", $"hhs.journal.postgresql.schema = {SharedPostgres.NewSchema()}\n{Certificates.Hocon(certificates.For("node"))}");
        string[] configs = [.. places.Select(p => WriteConfig(p, places, more))];
        await data.HhsAsync("id");
        using var elsewhere = new DataFolder();
        await elsewhere.HhsAsync("id");
        File.AppendAllText(configs[1], $"\nhhs.identity-file = \"{Path.Combine(elsewhere.Path, "identity.json")}\"");

        await using var first = HhsProcess.Start("serve", "--config", configs[0], "--json");
        await ListeningAsync(first);
        await Eventually.Holds(async () => (await HhsProcess.RunAsync("cluster", "status", "--data", places[0].Folder)).Output.Contains("Up", StringComparison.Ordinal), "the first is up");
        await using var second = HhsProcess.Start("serve", "--config", configs[1]);

        Assert.True(await second.EndAsync() == 2, second.Errors);
        Assert.Contains("the identity (key id) here is ", second.Errors, StringComparison.Ordinal);
        var status = (await HhsProcess.RunAsync("cluster", "status", "--data", places[0].Folder, "--json")).Json[0];
        Assert.Equal($"akka.ssl.tcp://hhs@127.0.0.1:{places[0].ClusterPort}", status.GetProperty("selfNode").GetString());
    }

    // On a busy machine a node may be silent for longer than the demo takes for its death.
    private string WriteConfig(DemoNodeConfig place, IReadOnlyList<DemoNodeConfig> all, string more)
    {
        string config = place.WriteConfig(all, postgres.Server.ConnectionString, more);
        File.AppendAllText(config, "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 8s");
        return config;
    }

    private static async Task<JsonElement> ListeningAsync(HhsProcess node) => JsonDocument.Parse(await node.LineWithAsync("listening")).RootElement;
}
