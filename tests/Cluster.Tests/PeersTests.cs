using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>A peer's view: it is connected to one node, and has the objects of all.</summary>
public sealed class PeersTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_peer_connected_to_one_node_syncs_the_objects_of_all_nodes_in_both_directions()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var sets = new List<SetHandle>();
        for (int i = 0; i < 6; i++)
        {
            sets.Add(await cluster[0].Objects.CreateTypeScriptSetAsync(new() { Seed = $"set {i}" }));
            for (int item = 0; item < 20; item++) await sets[i].AddAsync($"item {item}");
        }
        await using var peer = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });
        foreach (var set in sets)
        {
            var copy = await peer.OpenAsync<SetHandle>(set.Id);
            await copy.AddAsync("of the peer");
            await set.AddAsync("of the operator");
            await Same(set, copy);
        }
        Assert.Single(await peer.Peers.ListAsync());
        foreach (var set in sets) Assert.True(await set.ContainsAsync("of the peer"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_peer_connected_to_one_node_syncs_partial_copies_of_the_objects_of_all_nodes()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        await using var peer = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });
        for (int i = 0; i < 6; i++)
        {
            var log = await cluster[0].Objects.CreateAsync<LogHandle>($"log {i}");
            for (int record = 0; record < 20; record++) await log.AppendAsync($"record {record}");
            var part = new LogHandle(await peer.Parts.TakeAsync(log.Id, "last 5", [cluster[0].KeyId]));
            await part.AppendAsync("of the peer");
            await log.AppendAsync("of the operator");
            await Eventually.Holds(async () => await log.CountAsync() == 22 && await part.CountAsync() == 22, "both have both records");
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Allow_lists_and_blocked_keys_set_on_one_node_apply_on_every_node()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var set = await cluster[0].Objects.CreateTypeScriptSetAsync(new() { Seed = "for friends" });
        var (friendly, strange) = (SecretKey.Generate(SystemRandom.Instance), SecretKey.Generate(SystemRandom.Instance));
        await cluster[0].Peers.OfferToAsync(set.Id, new Audience.Keys([friendly.KeyId]));
        var blocked = SecretKey.Generate(SystemRandom.Instance).KeyId;
        cluster[0].Peers.Block(blocked);
        await Eventually.Holds(async () => (await cluster[1].Peers.BlockedAsync()).Contains(blocked), "the other node has heard of it");
        await cluster[1].Peers.AudienceAsync(set.Id);   // it has looked at these too, by the time it answers

        await using var friend = await HhsNode.StartAsync(new() { Identity = friendly, Peers = [cluster[1].Address()] });
        await using var stranger = await HhsNode.StartAsync(new() { Identity = strange, Peers = [cluster[1].Address()], Objects = new() { FetchTimeout = TimeSpan.FromSeconds(1) } });
        await Same(set, await friend.OpenAsync<SetHandle>(set.Id));
        await Assert.ThrowsAsync<HhsException>(() => stranger.OpenAsync<SetHandle>(set.Id));

        await cluster[1].Peers.OfferToAsync(set.Id, new Audience.Everyone());
        await cluster[1].Peers.AudienceAsync(set.Id);
        await Same(set, await stranger.OpenAsync<SetHandle>(set.Id));
        cluster[1].Peers.Unblock(blocked);
        await Eventually.Holds(async () => (await cluster[0].Peers.BlockedAsync()).Count == 0, "the first node has heard of it");
    }

    internal static Task Same(SetHandle one, SetHandle other) => Eventually.Holds(
        async () => (await one.Object.StatusAsync()).Frontier.Equals((await other.Object.StatusAsync()).Frontier), $"both have the same of {one.Id.Short}");
}
