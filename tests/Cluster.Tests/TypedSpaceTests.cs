using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests;

/// <summary>A shop behind a load balancer: one of its two nodes has the space, and the other one asks it.</summary>
[Trait("Category", "Long")]
public sealed class TypedSpaceTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Two_cluster_nodes_create_a_transactional_counter_once_and_both_see_a_rolled_back_transaction()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var all = await Task.WhenAll(cluster.Nodes.Select(node => node.SpaceAsync<Shop>("shop")));
        foreach (var shops in all) await Assert.ThrowsAsync<TransactionRefusedException>(() => SellAsync(shops, "Cy"));
        await Task.WhenAll(all.Select(shops => shops.TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen"))));
        await SellAsync(all[0], "Cy");
        var space = await all[0].SpaceAsync();
        Assert.Equal(3, (await space.MembersAsync()).Count);

        // A branch office sells the last pen, and hears of the other sale only afterwards.
        await using var office = await HhsNode.StartAsync(new());
        var offices = await office.SpaceAsync<Shop>("shop");
        await offices.JoinAsync(await all[0].InviteAsync());
        await (await offices.SpaceAsync()).WhenHereAsync();
        await Eventually.Holds(async () => await offices.ReadAsync(shop => shop.Sales) is [_], "the office has all");
        office.Peers.Block(cluster[0].KeyId);
        await Eventually.Holds(async () => (await office.Peers.ListAsync()).Count == 0, "they are apart");
        await SellAsync(all[1], "Di");
        await SellAsync(offices, "Ed");
        office.Peers.Unblock(cluster[0].KeyId);
        foreach (var shops in all)
        {
            var lost = Assert.Single(await shops.WatchReviewAsync().FirstAsync(review => review.Count > 0));
            Assert.Equal(("Ed", "Ed", false), (lost.ItemsOf(shop => shop.Sales)[0], lost.ItemsOf(shop => shop.Last)["pen"], lost.IsOwn));
            Assert.Equal(0, (await shops.ReadAsync(shop => shop.Stock))["pen"]);
        }
    }

    private static Task<TransactionOutcome> SellAsync(IReplicatedSpace<Shop> shops, string buyer) => shops.TransactAsync((shop, tx) =>
        tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen").Append(shop.Sales, buyer).Put(shop.Last, "pen", buyer));

    private sealed record Shop(CountersMember Stock, LogMember<string> Sales, MapMember<string> Last);
}
