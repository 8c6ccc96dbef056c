using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Transactions;

/// <summary>A server makes each transaction of its users final, or rejects it as a whole.</summary>
public sealed class ServedSpaceTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false, "Stock/pen atLeast 1 does not hold; seen: 0"), InlineData(true, "Sold out.")]
    public async Task Of_two_offline_sales_of_the_last_pen_the_first_to_arrive_is_final(bool isChecked, string reason)
    {
        await using var server = await Shops.StartAsync(isChecked ? Shops.NotSoldOut : null);
        Assert.True((await server.Shop().RestockAsync(1)).IsFinal);
        // Ann has the older permission, so her sale would win in a space without a server.
        await using var ann = await server.EnterAsync("ann");
        await using var eve = await server.EnterAsync("eve");
        await using var vic = await server.EnterAsync("vic");
        await Task.WhenAll(ann.LeaveAsync(), eve.LeaveAsync());
        var (lost, won) = (await ann.Shop().SellAsync("ann", !isChecked), await eve.Shop().SellAsync("eve", !isChecked));
        var waiting = lost.WhenFinalAsync();
        await ann.WhenAsync(state => state.Unsaved == 1, Shops.Name);

        await eve.ComeBackAsync(server);
        Assert.True(await won.WhenFinalAsync());
        await ann.ComeBackAsync(server);
        Assert.False(await waiting);
        Assert.False(await lost.WhenFinalAsync());

        var rejected = (await ann.RejectedTransactionsAsync(1))[0];
        Assert.Equal(($"{lost.Entry}", reason), (rejected.Key, rejected.Reason));
        Assert.Contains("Stock/pen add -1", $"{rejected.Item}");
        foreach (var shop in new[] { server.Shop(), ann.Shop(), eve.Shop(), vic.Shop() }) await shop.ShowsAsync("0 left: eve");
        Assert.False(server.Node.Journal.Contains(ann.IdOf(Shops.Name), lost.Entry));
        Assert.Empty(await ann.Shop().ReviewAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task When_the_server_rejects_offline_transactions_the_later_ones_keep_their_ids_and_list_positions()
    {
        await using var server = await Shops.StartAsync(Shops.NotSoldOut);
        await server.Shop().RestockAsync(0);
        await using var ann = await server.EnterAsync("ann");
        await ann.LeaveAsync();
        var space = ann.Shop();
        TransactionOutcome[] outcomes =
        [
            await space.TransactAsync((shop, tx) => tx.Decrement(shop.Stock, "pen").Put(shop.Orders, "1", new Order("ann"))),
            await space.TransactAsync((shop, tx) => tx.Insert(shop.Queue, -1, "a")),
            await space.TransactAsync((shop, tx) => tx.Require(shop.Orders.Has("1")).Set(shop.Orders, "1", order => order.Count, 2)),
            await space.SellAsync("ann", requiresStock: false),
            await space.TransactAsync((shop, tx) => tx.Insert(shop.Queue, -1, "b", "c")),
            await space.TransactAsync((shop, tx) => tx.Delete(shop.Queue, 1, 1)),
        ];
        var verdicts = Task.WhenAll(outcomes.Select(outcome => outcome.WhenFinalAsync()));

        await ann.ComeBackAsync(server);
        bool[] committed = await verdicts;
        Assert.Equal([false, true, false, false, true, true], committed);
        string[] keys = [$"{outcomes[0].Entry}", $"{outcomes[2].Entry}", $"{outcomes[3].Entry}"];
        Assert.Equal(keys, (await ann.RejectedTransactionsAsync(3)).Select(write => write.Key));
        Assert.Equal(["a", "c"], await server.Shop().ReadAsync(shop => shop.Queue));
        Assert.Empty(await space.ReadAsync(shop => shop.Orders));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_sale_transactions_never_exceed_the_stock_and_the_server_check_sees_exactly_the_states_that_are_saved()
    {
        var approved = new Dictionary<string, string>();
        await using var server = await Shops.StartAsync((SpaceChange<Shop> change) =>
        {
            var sales = change.After.ItemsOf(change.Members.Sales);
            approved[sales[^1]!.Buyer] = string.Join(' ', sales);
            return Shops.NotSoldOut(change);
        });
        await server.Shop().RestockAsync(25);
        await using var ann = await server.EnterAsync("ann");
        await using var eve = await server.EnterAsync("eve");

        var attempts = from i in Enumerable.Range(0, 15)
                       from seller in new[] { (Name: "ann", Shop: ann.Shop()), (Name: "eve", Shop: eve.Shop()), (Name: "server", Shop: server.Shop()) }
                       select TrySellAsync(seller.Shop, $"{seller.Name} {i}", requiresStock: seller.Name == "server");
        string[] sold = [.. (await Task.WhenAll(attempts)).OfType<string>().Order()];

        var real = await server.Shop().ReadAsync(shop => shop.Sales);
        Assert.Equal(25, sold.Length);
        Assert.Equal(sold, real.Select(sale => sale!.Buyer).Order());
        foreach (var (index, sale) in real.Index().Where(one => !one.Item!.Buyer.StartsWith("server", StringComparison.Ordinal)))
            Assert.Equal(string.Join(' ', real.Take(index + 1)), approved[sale!.Buyer]);
        foreach (var device in new[] { ann, eve }) await device.Shop().ShowsAsync(await server.Shop().SummaryAsync());

        static async Task<string?> TrySellAsync(IReplicatedSpace<Shop> shop, string buyer, bool requiresStock)
        {
            try
            {
                return await (await shop.SellAsync(buyer, requiresStock)).WhenFinalAsync() ? buyer : null;
            }
            catch (TransactionRefusedException) when (requiresStock)
            {
                return null;
            }
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_the_server_can_add_collections_to_a_transaction_space_or_finalize_it_and_a_viewer_cannot_write()
    {
        await using var server = await Shops.StartAsync();
        await using var ann = await server.EnterAsync("ann");
        await using var vic = await server.EnterAsync("vic");
        var space = await ann.Shop().SpaceAsync();
        Assert.Equal(["Orders", "Queue", "Sales", "Seats"], (await space.MembersAsync()).Select(member => member.Name).Order());

        await FailsAsync("only transactions", space.SealAsync());
        await FailsAsync("only transactions", space.AddCounterAsync("mine"));
        await FailsAsync("in a transaction on the server", ann.Shop().RestockAsync(1));
        await FailsAsync("no right to write", vic.Shop().TransactAsync((shop, tx) => tx.Set(shop.Seats, 12, "vic")));

        static async Task FailsAsync(string reason, Task call) => Assert.Contains(reason, (await Assert.ThrowsAsync<HhsException>(() => call)).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_transactions_on_the_server_create_each_counter_only_once()
    {
        await using var server = await Shops.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => server.Shop().TransactAsync((shop, tx) =>
        {
            for (int i = 0; i < 50; i++) tx.Increment(shop.Stock, $"part {i}");
        })));

        await using var vic = await server.EnterAsync("vic");
        Assert.Equal(Enumerable.Repeat(3L, 50), (await vic.Shop().ReadAsync(shop => shop.Stock)).Values);
        Assert.Equal(54, (await (await vic.Shop().SpaceAsync()).MembersAsync()).Count);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Access.Read), InlineData(Access.None)]
    public async Task Losing_write_access_keeps_saved_transactions_and_permanently_rejects_unsaved_ones(Access lowered)
    {
        await using var server = await Shops.StartAsync();
        await server.Shop().RestockAsync(5);
        await using var eve = await server.EnterAsync("eve");
        Assert.True(await (await eve.Shop().SellAsync("saved")).WhenFinalAsync());
        await eve.LeaveAsync();
        var late = await eve.Shop().SellAsync("late");
        await server.GiveAsync("eve", lowered, Shops.Name);

        await eve.ComeBackAsync(server);
        Assert.Equal($"{late.Entry}", (await eve.RejectedTransactionsAsync(1))[0].Key);
        await server.GiveAsync("eve", Access.Write, Shops.Name);
        await eve.WhenAsync(state => state.Access == Access.Write, Shops.Name);
        Assert.True(await (await eve.Shop().SellAsync("again")).WhenFinalAsync());
        Assert.False(await late.WhenFinalAsync());
        Assert.Equal("3 left: saved, again", await server.Shop().SummaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_sale_counts_once_after_the_device_limit_has_retired_its_key()
    {
        await using var server = await Shops.StartAsync(configure: builder => builder.Services.Configure<HhsLoginOptions>(options => options.DevicesMax = 1));
        await server.Shop().RestockAsync(5);
        await using var phone = await server.EnterAsync("ann");
        await phone.LeaveAsync();
        var sale = await phone.Shop().SellAsync("offline");
        await server.AllGoneAsync("ann");
        await (await server.EnterAsync("ann")).DisposeAsync();
        await server.AllGoneAsync("ann");

        await phone.ComeBackAsync(server);
        Assert.True(await sale.WhenFinalAsync());
        Assert.Equal("4 left: offline", await server.Shop().SummaryAsync());
    }
}
