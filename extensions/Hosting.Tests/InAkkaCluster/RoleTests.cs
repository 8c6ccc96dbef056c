using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Hhs.Actors.Collections;
using Hhs.Cluster;
using Hhs.Cluster.Tests;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.Hosting.Tests.InAkkaCluster;

/// <summary>Hhs runs on some members of an app's cluster.</summary>
[Trait("Category", "Long")]
public sealed class RoleTests : IAsyncDisposable
{
    private static readonly string[] Maps = [.. Enumerable.Range(0, 8).Select(number => $"map{number}")];
    private readonly Shops _shops = new();

    private static Shop Lighthouse => new() { Lines = HhsLines.None, Roles = ["lighthouse"] };

    [Fact(Timeout = Hang.Test)]
    public async Task Beside_a_Lighthouse_each_shard_stays_on_one_node_when_the_oldest_node_is_replaced()
    {
        var lighthouse = await _shops.JoinAsync(Lighthouse);
        Shop oldest = await _shops.JoinAsync(new()), second = await _shops.JoinAsync(new());
        await second.WhenRegionsAsync(2);
        await Task.WhenAll(Maps.Select(map => second.PutAsync(map, "before")));

        await oldest.Host.StopAsync();
        var third = await _shops.JoinAsync(new());
        await third.WhenRegionsAsync(2);
        await Task.WhenAll(Maps.Select(map => third.PutAsync(map, "after")));

        foreach (string map in Maps) Assert.Equal(["after", "before"], (await second.Todos[map].ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
        Assert.Equal(0, _shops.Store.Fenced);
        await second.WhenHealthyAsync();
        Assert.DoesNotContain(lighthouse.Log, line => line.Contains("erializ", StringComparison.Ordinal) || line.Contains("/user/hhs", StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test), InlineData(HhsLines.WithHhsCluster), InlineData(HhsLines.ConfigureAndJoin)]
    public async Task Without_a_role_a_node_beside_an_older_Lighthouse_is_unhealthy_and_names_the_setting(HhsLines lines)
    {
        await _shops.JoinAsync(Lighthouse);
        var shop = await _shops.JoinAsync(new() { Lines = lines, HhsRole = null });

        await Eventually.Holds(async () =>
        {
            var health = await shop.HealthAsync();
            Assert.Equal(HealthStatus.Unhealthy, health.Status);
            return health.Description!.Contains("set hhs.cluster.role", StringComparison.Ordinal);
        }, "the health check names the setting");
        await Eventually.Holds(() => shop.Log.Any(line => line.Contains("Set hhs.cluster.role", StringComparison.Ordinal)), "the log names the setting");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_without_the_role_is_healthy_only_with_a_member_that_has_it_and_then_forwards_its_calls()
    {
        var front = await _shops.JoinAsync(new() { Roles = ["front"] });
        await Eventually.Holds(async () => (await front.HealthAsync()).Description!.Contains("has the role 'hhs'", StringComparison.Ordinal), "it misses the role");

        var back = await _shops.JoinAsync(new());
        await front.WhenHealthyAsync();
        await front.PutAsync("home", "milk");

        Assert.NotNull(await back.Todos["home"].GetAsync("milk"));
        Assert.Empty(await front.ShardsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_with_another_role_on_the_same_store_stops_and_names_the_setting()
    {
        var first = await _shops.JoinAsync(new());
        var other = _shops.Build(new() { Roles = ["worker"], HhsRole = "worker" });
        await other.Host.StartAsync();
        other.Member.Join(first.Member.SelfAddress);

        await other.System.WhenTerminated.WaitAsync(Hang.Wait);
        Assert.Contains("hhs.cluster.role", Assert.IsType<UnlikeMemberReason>(CoordinatedShutdown.Get(other.System).ShutdownReason).Text, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_is_degraded_while_another_one_is_unreachable()
    {
        static Shop WithoutDowning() => new() { More = akka => akka.AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend) };
        Shop first = await _shops.JoinAsync(WithoutDowning()), second = await _shops.JoinAsync(WithoutDowning());
        var dead = second.Member.SelfAddress;
        await Eventually.Holds(() => first.Member.FailureDetector.IsMonitoring(dead), "the first has heard the second");
        await first.WhenHealthyAsync();

        Pulse.Stops(second.System);
        await Eventually.Holds(async () => (await first.HealthAsync()).Status == HealthStatus.Degraded, "the first is degraded");
        first.Member.Down(dead);
        await first.WhenHealthyAsync();
    }

    [Theory(Timeout = Hang.Test), InlineData(1), InlineData(2)]
    public async Task The_apps_entities_can_write_while_their_member_leaves(int members)
    {
        if (members > 1) await _shops.JoinAsync(new());
        var leaves = await _shops.JoinAsync(new()
        {
            Roles = ["orders", "hhs"],
            More = akka => akka.WithShardRegion<Order>(
                "orders",
                (_, _, services) => id => services.Props<Order>(id),
                HashCodeMessageExtractor.Create(1, message => message as string),
                new() { Role = "orders", StateStoreMode = StateStoreMode.DData, HandOffStopMessage = new Close() }),
        });
        await leaves.WhenRegionsAsync(members);
        await leaves.PutAsync("home", "open");
        await ActorRegistry.For(leaves.System).Get<Order>().Ask<string>("home", Hang.Wait);

        await leaves.Host.StopAsync();

        var next = await _shops.JoinAsync(new());
        await next.PutAsync("home", "reopened");
        Assert.NotNull(await next.Todos["home"].GetAsync("closed"));
    }

    public ValueTask DisposeAsync() => _shops.DisposeAsync();

    private sealed record Close;

    private sealed class Order : ReceiveActor
    {
        public Order(string id, IReplicatedMaps<Todo> todos)
        {
            var objects = ClusterSharding.Get(Context.System).ShardRegion("objects");
            Receive<string>(text => Sender.Tell(text));
            ReceiveAsync<Close>(async _ =>
            {
                // The worst order: this member's objects have already gone.
                await objects.WatchAsync();
                await todos[id].PutAsync("closed", new("closed", Done: true));
                Context.Stop(Self);
            });
        }
    }
}
