using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Relay;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>A cluster as one relay: peers ask any node, and what is hosted for whom is decided once.</summary>
public sealed class HostingTests
{
    private readonly RelayClock _clock = new();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Objects_uploaded_to_one_node_of_a_relay_cluster_can_be_fetched_from_another()
    {
        await using var cluster = await StartAsync(3, new());
        var ids = new List<ContentHash>();
        await using (var alice = await ClientAsync(cluster[1]))
        {
            for (int i = 0; i < 4; i++)
            {
                var set = await alice.Objects.CreateTypeScriptSetAsync(new() { Seed = $"of alice {i}" });
                await set.AddAsync("from alice");
                ids.Add(set.Id);
            }
            await HostedAsync(cluster[2], 4);
            await Eventually.Holds(async () => (await cluster[2].Objects.ListAsync()).Sum(o => o.Entries) == 8, "all is here");
            await Eventually.Holds(async () => (await cluster[0].Peers.HostedAsync()).All(o => (o.Owner, o.Users) == (alice.KeyId, 1)),
                "she takes part in all");
        }
        await using var bob = await ClientAsync(cluster[2]);
        foreach (var id in ids)
        {
            var copy = await bob.OpenAsync<SetHandle>(id);
            await Eventually.Holds(() => copy.ContainsAsync("from alice"), "bob has what alice wrote");
        }
        await Eventually.Holds(async () => (await cluster[1].Peers.HostedAsync()).All(o => o.Users == 1), "alice has gone, and bob has come");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_keys_quota_applies_across_all_relay_nodes_also_after_the_coordinating_node_dies()
    {
        await using var cluster = await StartAsync(3, new() { Quotas = new() { ObjectsPerKeyMax = 3 } });
        var (alice, bob) = (SecretKey.Generate(SystemRandom.Instance), SecretKey.Generate(SystemRandom.Instance));
        await using var one = await ClientAsync(cluster[1], alice);
        await using var two = await ClientAsync(cluster[2], alice);
        await CreateAsync(one, "one", 3);
        await HostedAsync(cluster[0], 3);
        var refused = await CreateAsync(two, "two", 3);
        await using var other = await ClientAsync(cluster[2], bob);
        await CreateAsync(other, "of bob", 2);
        await HostedAsync(cluster[2], 5);
        var before = (await cluster[1].Peers.HostedAsync()).Select(o => (o.Id, o.Owner, o.Bytes)).ToList();
        Assert.Equal(3, before.Count(o => o.Owner == alice.KeyId));
        Assert.All(before, o => Assert.Equal(cluster.Store.Journal.BytesOf(o.Id), o.Bytes));

        cluster.Kill(cluster[0]);   // the oldest, at which that is decided

        await CreateAsync(other, "of bob, later", 1);
        await CreateAsync(two, "three", 1);
        await HostedAsync(cluster[0], 6);
        var after = (await cluster[1].Peers.HostedAsync()).Select(o => (o.Id, o.Owner, o.Bytes)).ToList();
        Assert.Subset(after.ToHashSet(), before.ToHashSet());
        Assert.Equal(3, after.Count(o => o.Owner == alice.KeyId));
        Assert.DoesNotContain(refused, id => cluster.Store.Journal.BytesOf(id) > 0);
        Assert.Equal(6, cluster.Store.Journal.Settings("relay/").Count);
        await Eventually.Holds(async () => (await cluster[0].Peers.HostedAsync()).All(o => o.Users == 1), "who takes part has been told anew");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_relay_cluster_drops_each_unused_object_once_on_whichever_node_it_runs()
    {
        await using var cluster = await StartAsync(2, new() { SweepEvery = TimeSpan.FromMilliseconds(20), Quotas = new() { Retain = TimeSpan.FromDays(90) } });
        var dropped = Inbox.Create(cluster[0].System);
        foreach (int node in new[] { 0, 1 }) cluster[node].System.EventStream.Subscribe(dropped.Receiver, typeof(RelayProtocol.Dropped));
        await using var keeper = await ClientAsync(cluster[1]);
        var used = await keeper.Objects.CreateTypeScriptSetAsync(new() { Seed = "used" });
        IReadOnlyList<ContentHash> unused;
        await using (var goer = await ClientAsync(cluster[1]))
        {
            unused = await CreateAsync(goer, "unused", 6);
            await HostedAsync(cluster[0], 7);
        }
        await Eventually.Holds(async () => await CountAtAsync(cluster[0], unused) is > 0 and < 6, "they are at both");
        await Eventually.Holds(async () => (await cluster[0].Peers.HostedAsync()).Count(o => o.Users > 0) == 1, "the one has gone");

        await _clock.RunAsync(cluster.Store.Journal, days: 91);

        await Eventually.Holds(() => cluster.Store.Journal.Settings("relay/").Count == 1, "the records are gone");
        var told = new HashSet<ContentHash>();
        for (int i = 0; i < 6; i++) Assert.True(told.Add(Assert.IsType<RelayProtocol.Dropped>(dropped.Receive(Eventually.Patience)).Id), "dropped once");
        Assert.Equal(unused.ToHashSet(), told);
        Assert.Equal([used.Id], (await cluster[1].Objects.ListAsync()).Select(o => o.Id));
        Assert.Equal([used.Id], (await cluster[1].Peers.HostedAsync()).Select(o => o.Id));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Every_node_of_a_private_relay_serves_objects_only_to_keys_on_the_allow_list()
    {
        var (alice, bob) = (SecretKey.Generate(SystemRandom.Instance), SecretKey.Generate(SystemRandom.Instance));
        await using var cluster = await StartAsync(2, new() { Allow = [alice.KeyId, bob.KeyId] });
        await using var hers = await ClientAsync(cluster[1], alice);
        var ids = await CreateAsync(hers, "of alice", 4);
        await HostedAsync(cluster[0], 4);
        foreach (int node in new[] { 0, 1 })
        {
            await using var stranger = await ClientAsync(cluster[node], objects: new() { FetchTimeout = TimeSpan.FromSeconds(1) });
            await Task.WhenAll(ids.Select(id => Assert.ThrowsAsync<HhsException>(() => stranger.OpenAsync<SetHandle>(id))));
        }
        await using var his = await ClientAsync(cluster[0], bob);
        foreach (var id in ids) await his.OpenAsync<SetHandle>(id);
    }

    private Task<TestCluster> StartAsync(int nodes, RelaySettings relay) => TestCluster.OfAsync(nodes, settings => settings with
    {
        Relay = relay with { Enabled = true }, Clock = _clock, Objects = new() { FetchTimeout = TimeSpan.FromSeconds(5) },
    });

    private static Task<HhsNode> ClientAsync(HhsNode relay, SecretKey? key = null, Actors.Objects.ObjectSettings? objects = null) => HhsNode.StartAsync(new()
    {
        Peers = [relay.Address()], Identity = key, Objects = objects ?? new(),
        Mesh = new() { RedialMin = TimeSpan.FromMilliseconds(20), RedialMax = TimeSpan.FromMilliseconds(200), OfferAgainEvery = TimeSpan.FromMilliseconds(100) },
    });

    private static async Task<IReadOnlyList<ContentHash>> CreateAsync(HhsNode node, string seed, int count)
    {
        var ids = new List<ContentHash>();
        for (int i = 0; i < count; i++) ids.Add((await node.Objects.CreateTypeScriptSetAsync(new() { Seed = $"{seed} {i}" })).Id);
        return ids;
    }

    private static Task HostedAsync(HhsNode node, int count) => Eventually.Holds(
        async () => (await node.Peers.HostedAsync()) is var hosted && hosted.Count == count && hosted.All(o => o.Bytes > 0), $"{count} are hosted");

    private static async Task<int> CountAtAsync(HhsNode node, IEnumerable<ContentHash> ids)
    {
        int count = 0;
        foreach (var id in ids) if (await TestCluster.HasAsync(node, id)) count++;
        return count;
    }
}
