using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Cluster;
using Hhs.Model.Identity;
using Hhs.Node;
using Hhs.Replicas;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Transactions;

/// <summary>Two instances over PostgreSQL serve one space. One of them runs the space, and the other forwards to it.</summary>
[Trait("Category", "Long")]
public sealed class ClusteredSpaceTests
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);

    [Fact(Timeout = Hang.Test)]
    public async Task Devices_on_two_cluster_instances_together_sell_exactly_the_available_stock()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var database = PostgresServer.Start();
        await using var first = await StartAsync(database, seed: null);
        await using var second = await StartAsync(database, first);
        Assert.All(await Task.WhenAll(first.Shop().RestockAsync(1), second.Shop().RestockAsync(2)), restock => Assert.True(restock.IsFinal));
        await using var ann = await first.EnterAsync("ann");
        await using var eve = await second.EnterAsync("eve");

        // Each device tries more than the stock, so a rejection must reach both instances.
        int[] sold = await Task.WhenAll(SellFourAsync(ann), SellFourAsync(eve));

        Assert.Equal(3, sold.Sum());
        foreach (var shop in new[] { first.Shop(), second.Shop(), ann.Shop(), eve.Shop() }) await shop.ShowsAsync("0 left: cy, cy, cy");
        Assert.Empty(await (await second.Shop().SpaceAsync()).EquivocationsAsync());
    }

    private static async Task<int> SellFourAsync(UserDevice device)
    {
        var sales = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => device.Shop().SellAsync("cy", requiresStock: false)));
        int sold = (await Task.WhenAll(sales.Select(sale => sale.WhenFinalAsync()))).Count(isSold => isSold);
        Assert.All(await device.RejectedTransactionsAsync(4 - sold), rejected => Assert.Equal("Sold out.", rejected.Reason));
        return sold;
    }

    private async Task<TeamServer> StartAsync(PostgresServer database, TeamServer? seed)
    {
        var server = await Shops.StartAsync(Shops.NotSoldOut, builder =>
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
