using Hhs.Actors.Collections;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.Transactions;

/// <summary>The app's check sees everything that a transaction writes, or the transaction is refused.</summary>
public sealed class SpaceCheckTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_server_check_of_a_transaction_gets_the_user_the_written_items_and_the_current_server_state()
    {
        var asked = new TaskCompletionSource<SpaceChange<Shop>>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await Shops.StartAsync(string? (SpaceChange<Shop> change) =>
        {
            asked.TrySetResult(change);
            return null;
        });
        await server.Shop().TransactAsync((shop, tx) =>
            tx.Increment(shop.Stock, "pen", 5).Put(shop.Orders, "1", new Order("bob")).Put(shop.Orders, "1/a", new Order("cy")).Insert(shop.Queue, -1, "bob"));
        await using var ann = await server.EnterAsync("ann");
        await ann.LeaveAsync();
        var sale = await ann.Shop().TransactAsync((shop, tx) => tx
            .Decrement(shop.Stock, "pen", 2).Append(shop.Sales, new Order("ann", 2)).Insert(shop.Queue, -1, "ann")
            .Set(shop.Orders, "1", order => order.Count, 7).Remove(shop.Orders, "1/a").Put(shop.Orders, "2", new Order("ann")));
        await server.Shop().TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen", 10).Set(shop.Orders, "1", order => order.Buyer, "dan"));
        await ann.ComeBackAsync(server);
        Assert.True(await sale.WhenFinalAsync());

        var seen = await asked.Task;
        var (stock, orders, sales, queue, _) = seen.Members;
        Assert.Equal((Shops.Name, "ann"), (seen.Name, seen.UserId));
        Assert.Equal((15, -2, 13), (seen.Before.ValueOf(stock, "pen"), seen.AddedTo(stock)["pen"], seen.After.ValueOf(stock, "pen")));
        (string, Order?, Order?)[] expected = [("1", new("dan"), new("dan", 7)), ("1/a", new("cy"), null), ("2", null, new("ann"))];
        Assert.Equal(expected, seen.ChangesOf(orders).Select(change => (change.Key, change.Before, change.After)));
        Assert.Equal([new("ann", 2)], seen.AddedTo(sales));
        Assert.Equal(["ann"], seen.AddedTo(queue));
        Assert.Equal(["bob"], seen.Before.ItemsOf(queue));
        Assert.Equal(["bob", "ann"], seen.After.ItemsOf(queue));
        Assert.Equal(["Orders", "Queue", "Sales", "Stock/pen"], seen.ChangedMembers.Select(member => member.Name).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_server_checks_a_transaction_again_if_it_commits_another_transaction_during_the_check()
    {
        int calls = 0;
        await using var server = await Shops.StartAsync(async (SpaceChange<Shop> change, IReplicatedSpaces<Shop> shops) =>
        {
            if (Interlocked.Increment(ref calls) == 1) await shops["a"].SellAsync("server");
            return Shops.NotSoldOut(change);
        });
        await server.Shop().RestockAsync(1);
        await using var ann = await server.EnterAsync("ann");

        Assert.False(await (await ann.Shop().SellAsync("ann", requiresStock: false)).WhenFinalAsync());
        Assert.Equal("0 left: server", await server.Shop().SummaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_with_data_that_the_server_check_cannot_see_is_refused_whole()
    {
        await using var server = await Shops.StartAsync(Shops.NotSoldOut);
        await server.Shop().TransactAsync((shop, tx) => tx.Put(shop.Orders, "1", new Order("bob")));
        await using var ann = await server.EnterAsync("ann");
        var space = await ann.Shop().SpaceAsync();
        (Action<Shop, Transaction> Write, string Reason)[] cases =
        [
            ((shop, tx) => tx.Set(shop.Orders.Record, "1/count", "many"), "not valid"),
            ((shop, tx) => tx.Set(shop.Orders.Record, "1/Buyer", "ann"), "not valid"),
            ((shop, tx) => tx.Set(shop.Orders.Record, "2/", Literal.Map.Of(("buyer", "ann"), ("paid", true))), "not valid"),
            ((shop, tx) => tx.Set(shop.Orders.Record, "other", "x"), "belongs to no item"),
            ((shop, tx) => tx.Set(shop.Orders.Record, "17/count", 100), "without an item"),
            ((shop, tx) => tx.Remove(shop.Orders.Record, "17/count"), "without an item"),
            ((shop, tx) => tx.Put(shop.Orders, "17", new Order("ann", 100)).Remove(shop.Orders, "17"), "without an item"),
            ((shop, tx) => tx.Set(shop.Orders, "1", order => order.Count, 100).Remove(shop.Orders, "1"), "without an item"),
            ((shop, tx) => tx.Set(shop.Orders.Record, "1/", Literal.Map.Of(("count", 100))), "two values"),
            ((shop, tx) => tx.Set(shop.Orders.Record, "2/", Literal.Map.Of(("buyer", "bob"))).Set(shop.Orders.Record, "2/buyer", "ann"), "two values"),
            ((shop, tx) => tx.Append(shop.Sales.Log, "no order"), "not valid"),
            ((shop, tx) => tx.Insert(shop.Queue.List, -1, "ann", Literal.Map.Of(("a", 1))), "not valid"),
            ((_, tx) => tx.Require(space.Holds(ann.Peer.Identity.KeyId, "write")), "no conditions on permissions"),
        ];

        foreach (var (index, (write, reason)) in cases.Index())
        {
            var outcome = await ann.Shop().TransactAsync((shop, tx) => write(shop, tx.Set(shop.Seats, 12, "ann")));
            Assert.False(await outcome.WhenFinalAsync(), $"case {index} was saved");
            Assert.Contains(reason, (await ann.RejectedTransactionsAsync(index + 1))[index].Reason);
        }
        Assert.Null(await server.Shop().ReadAsync((shop, now) => now.ValueOf(shop.Seats, 12)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_can_write_one_item_several_times_and_remove_a_missing_one()
    {
        await using var server = await Shops.StartAsync(Shops.NotSoldOut);
        await server.Shop().TransactAsync((shop, tx) => tx.Put(shop.Orders, "1", new Order("bob")));
        await using var ann = await server.EnterAsync("ann");

        var outcome = await ann.Shop().TransactAsync((shop, tx) => tx
            .Remove(shop.Orders, "1").Put(shop.Orders, "1", new Order("cy"))
            .Put(shop.Orders, "2", new Order("ann")).Set(shop.Orders, "2", order => order.Count, 2)
            .Remove(shop.Orders, "3"));

        Assert.True(await outcome.WhenFinalAsync());
        Assert.Equal([new("cy"), new("ann", 2)], (await server.Shop().ReadAsync(shop => shop.Orders)).OrderBy(row => row.Key).Select(row => row.Value));
    }

    // The rules of a space let an author retry her own transaction, and the retry would carry no operations for the check to see.
    [Fact(Timeout = Hang.Test)]
    public async Task The_server_refuses_an_entry_that_retries_a_rolled_back_transaction()
    {
        await using var server = await Shops.StartAsync();
        await server.Shop().RestockAsync(1);
        await using var ann = await server.EnterAsync("ann");
        var sale = await ann.Shop().SellAsync("ann");

        string reason = "";
        await ann.Peer.Loop.InvokeAsync(() =>
        {
            var space = (ReplicatedSpace)ann.Peer.Replicas.GetOrOpen(ann.IdOf(Shops.Name)).Object!;
            var retry = space.Sign(SpacePayloads.Resolve(sale.Entry, isRetried: true), space.Scope.Log.FrontierVersion, ann.Peer.Identity);
            reason = new SpacePreview(asksApp: false).Of(space, Entry.Make(retry, space.Scope.Log.Frontier)).Refusals.Single().Reason;
        });
        Assert.Equal(ServedSpace.OnlyTransactions, reason);
    }
}
