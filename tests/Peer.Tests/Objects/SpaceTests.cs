using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

public sealed class SpaceTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Of_two_concurrent_sales_of_the_last_item_only_one_counts_on_both_the_node_and_the_tab()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var shop = await node.Objects.CreateAsync<SpaceHandle>();
        var stock = await shop.AddCounterAsync("stock", 1);
        tab.AddPeer(node.Address());
        var handle = await tab.FollowAsync(shop.Id);
        await handle.WhenHereAsync().WaitAsync(Hang.Wait);
        var copy = new SpaceHandle(handle, create: null);
        await ConvergeAsync();

        tab.SetOnline(false);
        var sales = new[] { await SellAsync(shop), await SellAsync(copy) };
        Assert.All(sales, sale => Assert.True(sale.IsLive));
        tab.SetOnline(true);
        await ConvergeAsync();
        foreach (var space in (SpaceHandle[])[shop, copy])
        {
            Assert.Equal(0, (await space.ReadAsync(stock)).ValueOf(stock));
            var fates = new List<Fate>();
            foreach (var sale in sales) fates.Add((await space.ExplainAsync(sale.Entry)).Verdict.Fate);
            Assert.Equal([Fate.Live, Fate.Pending], fates.Order());
            Assert.Single(await space.ReviewAsync());
        }

        Task<TransactionOutcome> SellAsync(SpaceHandle at) => at.TransactAsync(tx => tx.Require(stock.AtLeast(1)).Decrement(stock), OnConflict.Review);
        Task ConvergeAsync() => Eventually.Holds(async () => (await shop.Object.StatusAsync()).Frontier.Equals((await handle.StatusAsync()).Frontier), "both have the same frontier");
    }
}
