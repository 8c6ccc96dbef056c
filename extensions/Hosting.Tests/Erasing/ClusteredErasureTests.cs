using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors.Collections;
using Hhs.Cluster;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Recovery;
using Hhs.Model.Identity;
using Hhs.Node;
using Hhs.Replicas;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>Two instances over PostgreSQL write to one collection while both forget its history.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class ClusteredErasureTests
{
    private const int Rounds = 6, Additions = 10;
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);

    private sealed record Tally([Counter] int Count);

    [Fact(Timeout = Hang.Test)]
    public async Task On_two_cluster_instances_increments_count_once_while_history_is_forgotten_and_a_deletion_reaches_both()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var database = PostgresServer.Start();
        await using var first = await StartAsync(database, seed: null);
        await using var second = await StartAsync(database, first);
        IReplicatedMaps<Tally>[] families = [.. new[] { first, second }.Select(server => server.Services.GetRequiredService<IReplicatedMaps<Tally>>())];
        await families[0]["a"].PutAsync("x", new(0));

        for (int round = 0; round < Rounds; round++)
            await Task.WhenAll(families.SelectMany(family => new[] { AddAsync(family["a"]), family.ForgetHistoryAsync("a") }));
        foreach (var family in families) Assert.Equal(new(Rounds * Additions * families.Length), await family["a"].GetAsync("x"));

        await Task.WhenAll(families[0].ForgetHistoryAsync("a"), families[1].DeleteAsync("a"));
        ServerErasureTests.AssertNothingLeft(first);
        await Task.WhenAll(families.Select(family => family["a"].AddAsync(new(1))));
        foreach (var family in families) Assert.Equal(families.Length, await family["a"].CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_records_of_one_instances_decisions_reach_the_devices_of_the_other()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var database = PostgresServer.Start();
        await using var first = await StartAsync(database, seed: null);
        await using var second = await StartAsync(database, first);
        await using var ann = await UserDevice.LogInAsync(second, "ann");
        await ann.MapAsync<Tally>("boards/a");
        await Eventually.Holds(() => MemberOf(first).State.Members.Count(member => member.Status == Akka.Cluster.MemberStatus.Up) == 2, "both are up");

        await first.Services.GetRequiredService<IReplicatedMaps<Tally>>().DeleteAsync("b");
        await RepeatedDecisionTests.HasRecordsAsync(ann, 1);
        await first.Users.RevokeAsync("eve");
        await RepeatedDecisionTests.HasRecordsAsync(ann, 2);
    }

    private static async Task AddAsync(IReplicatedMap<Tally> map)
    {
        for (int i = 0; i < Additions; i++) await map.UpdateAsync("x", tally => new(tally.Count + 1));
    }

    private async Task<TeamServer> StartAsync(PostgresServer database, TeamServer? seed)
    {
        var server = await new TeamServer { Collections = hhs => hhs.AddMaps<Tally>("boards") }.StartAsync((builder, _) =>
        {
            builder.Configuration.AddInMemoryCollection(
            [
                new("Hhs:cluster:listen", "127.0.0.1:4053"), new("Hhs:cluster:seeds:0", "127.0.0.1:4053"),
                new("Hhs:Journal:Provider", "postgresql"), new("Hhs:Journal:PostgreSql:ConnectionString", database.ConnectionString),
            ]);
            var cluster = ConfigurationFactory.ParseString(FreePort).WithFallback(ClusterNode.Configure(builder.Configuration.GetSection("Hhs").ToHocon()));
            builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings with { Identity = _identity }));
            builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs());
        });
        await MemberOf(server).JoinAsync(MemberOf(seed ?? server).SelfAddress).WaitAsync(Hang.Wait);
        return server;
    }

    private static Akka.Cluster.Cluster MemberOf(TeamServer server) => Akka.Cluster.Cluster.Get(server.Services.GetRequiredService<ActorSystem>());

    // The long pause keeps a busy machine from being taken for a dead one.
    private const string FreePort =
        "akka { loglevel = ERROR, remote.dot-netty.tcp.port = 0, cluster { seed-nodes = [], failure-detector.acceptable-heartbeat-pause = 60s } }";
}
