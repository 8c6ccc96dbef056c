using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary><c>hhs serve</c> without seeds: Akka.Management's Cluster Bootstrap, with discovery from the configuration.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class BootstrapTests(SharedPostgres postgres)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task Nodes_without_seeds_form_a_cluster_by_discovery_but_a_single_node_never_forms_one()
    {
        using var data = new DataFolder();
        await data.HhsAsync("id");
        // No peer comes, so a place's second port is its health port. The lowest one forms the cluster.
        var places = Places.Choose(data.Path, 2);
        string schema = SharedPostgres.NewSchema();
        HhsProcess Serve(DemoNodeConfig place, string method, bool hasHealth = true)
        {
            string config = data.Write($"{place.ClusterPort}.conf", $$"""
                hhs.identity-file = "{{Path.Combine(data.Path, "identity.json")}}"
                hhs.journal { provider = postgresql, postgresql { connection-string = "{{postgres.Server.ConnectionString}}", schema = {{schema}} } }
                akka.discovery.method = {{method}}
                akka.discovery.config.services.hhs.endpoints = ["127.0.0.1:{{places[0].PeerPort}}", "127.0.0.1:{{places[1].PeerPort}}"]
                akka.management.cluster.bootstrap { contact-point-discovery.stable-margin = 200ms, contact-point.probe-interval = 200ms }
                akka.cluster.failure-detector.acceptable-heartbeat-pause = 5m
                akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 5m
                """);
            string[] health = hasHealth ? ["--health", $"{place.PeerPort}"] : [];
            return HhsProcess.Start(["serve", "--data", place.Folder, "--config", config, "--cluster", place.Node, "--listen", "ws://127.0.0.1:0", .. health]);
        }
        using var atFirst = new HttpClient { BaseAddress = new($"http://127.0.0.1:{places[0].PeerPort}") };
        using var atSecond = new HttpClient { BaseAddress = new($"http://127.0.0.1:{places[1].PeerPort}") };

        await using (var silent = Serve(places[1], "config", hasHealth: false)) await RefusedAsync(silent, "give --health");
        await using (var unknown = Serve(places[1], "nowhere")) await RefusedAsync(unknown, "akka.discovery.nowhere");

        // A first seed would form a cluster by itself.
        await using var first = Serve(places[0], "config");
        await first.LineWithAsync("listening");
        await first.ErrorWithAsync("stop probing");
        Assert.Empty(await MembersAsync(atFirst));

        await using var second = Serve(places[1], "config");
        await second.LineWithAsync("listening");
        await Eventually.Holds(async () => await MembersAsync(atFirst) is ["Up", "Up"] && await MembersAsync(atSecond) is ["Up", "Up"], "they are one cluster");

        // A web page can neither read the seeds under its own name, nor down a node as on the JVM.
        using var rebound = new HttpRequestMessage(HttpMethod.Get, "/bootstrap/seed-nodes") { Headers = { Host = "page.example" } };
        Assert.Equal(HttpStatusCode.Forbidden, (await atFirst.SendAsync(rebound, Cancel)).StatusCode);
        using var down = new FormUrlEncodedContent([new("operation", "Down")]);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await atFirst.PutAsync($"/cluster/members/hhs@{places[1].Node}", down, Cancel)).StatusCode);

        second.Signal("TERM");
        Assert.True(await second.EndAsync() == 0, second.Errors);
    }

    private static async Task<string?[]> MembersAsync(HttpClient health)
    {
        var answer = await health.GetFromJsonAsync<JsonElement>("/cluster/members", Cancel);
        return [.. answer.GetProperty("members").EnumerateArray().Select(member => member.GetProperty("status").GetString())];
    }

    private static async Task RefusedAsync(HhsProcess node, string says)
    {
        Assert.True(await node.EndAsync() == 2, node.Errors);
        Assert.Contains(says, node.Errors, StringComparison.Ordinal);
    }
}
