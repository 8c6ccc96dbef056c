using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Cluster;
using Hhs.Model.Identity;
using Hhs.Node;
using Hhs.Replicas;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A device's socket and its collections are on different instances of a cluster over PostgreSQL.</summary>
[Trait("Category", "Long")]
public sealed class ClusteredOpeningTests
{
    private static readonly string[] Teams = [.. Enumerable.Range(0, 8).Select(number => $"team{number}")];
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);

    [Fact(Timeout = Hang.Test)]
    public async Task A_first_download_loads_no_collection_and_later_writes_reach_the_devices_of_both_instances()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var database = PostgresServer.Start();
        await using (var single = await StartAsync(database, isCluster: false))
        {
            foreach (string team in Teams) await single.Boards[team].PutAsync("old", new("old"));
        }
        await using var first = await StartAsync(database, isCluster: true);
        await using var second = await StartAsync(database, isCluster: true);
        foreach (var server in new[] { first, second }) await MemberOf(server).JoinAsync(MemberOf(first).SelfAddress).WaitAsync(Hang.Wait);
        await using var ann = await UserDevice.LogInAsync(first, "ann");
        await using var bob = await UserDevice.LogInAsync(second, "bob");

        await Task.WhenAll(from team in Teams from device in new[] { ann, bob } select device.SeesAsync("old", $"boards/{team}"));
        await Eventually.Holds(async () => await OwnedAsync(first) + await OwnedAsync(second) == 2 * Teams.Length, "all objects have an owner");
        string[] actors = [.. Teams.Select(team => ObjectsActor.ActorName(ann.IdOf($"boards/{team}")))];
        foreach (var server in new[] { first, second })
            Assert.DoesNotContain(server.Node.Actors("objects/registry")!.Children, child => actors.Contains(child.Name));

        await Task.WhenAll(Teams.Select(team => ann.SaveAsync("new", name: $"boards/{team}")));
        await Task.WhenAll(Teams.Select(team => bob.SeesAsync("new", $"boards/{team}")));
    }

    private async Task<TeamServer> StartAsync(PostgresServer database, bool isCluster) => await new TeamServer
    {
        Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> _) => (string?)null),
        Callback = () => Access.Write,
    }.StartAsync((builder, _) =>
    {
        builder.Configuration.AddInMemoryCollection(
            [new("Hhs:Journal:Provider", "postgresql"), new("Hhs:Journal:PostgreSql:ConnectionString", database.ConnectionString)]);
        builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Identity = _identity });
        if (!isCluster) return;
        builder.Configuration.AddInMemoryCollection([new("Hhs:cluster:listen", "127.0.0.1:4053"), new("Hhs:cluster:seeds:0", "127.0.0.1:4053")]);
        var cluster = ConfigurationFactory.ParseString(FreePort).WithFallback(ClusterNode.Configure(builder.Configuration.GetSection("Hhs").ToHocon()));
        builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings));
        builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs());
    });

    private static async Task<int> OwnedAsync(TeamServer server) => (await ClusterStatus.ObjectsHereAsync(server.Node.System)).Count;

    private static Akka.Cluster.Cluster MemberOf(TeamServer server) => Akka.Cluster.Cluster.Get(server.Services.GetRequiredService<ActorSystem>());

    // The long pause keeps a busy machine from being taken for a dead one.
    private const string FreePort =
        "akka { loglevel = ERROR, remote.dot-netty.tcp.port = 0, cluster { seed-nodes = [], failure-detector.acceptable-heartbeat-pause = 60s } }";
}
