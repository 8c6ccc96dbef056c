using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Samples;

/// <summary>The code of docs/server/transactions.md.</summary>
public sealed class ServerSpaceSample
{
    public sealed record Order(string Buyer, string Article);
    public sealed record Shop(CountersMember Stock, MapMember<Order> Orders);

    [Fact(Timeout = Hang.Test)]
    public async Task A_devices_transactions_are_saved_or_rejected_by_the_server_check_and_local_transaction_spaces_still_work()
    {
        using var folder = new DataFolder();
        await using var server = await new TeamServer { Rights = { [("ann", "shops/a")] = Access.Write } }.StartAsync((_, hhs) => Register(hhs));
        var shops = server.Services.GetRequiredService<IReplicatedSpaces<Shop>>();
        await shops["a"].TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen", 10));
        await using var peer = new HhsPeer { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };

        var space = await peer.ServerSpaceAsync<Shop>("shops/a");
        var sale = await space.TransactAsync((shop, tx) =>
            tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen").Put(shop.Orders, "17", new Order("ann", "pen")));
        bool isSold = await sale.WhenFinalAsync();

        Assert.True(isSold);
        Assert.Equal(9, (await shops["a"].ReadAsync(shop => shop.Stock))["pen"]);
        Assert.Equal(["a"], await shops.NamesAsync());
        await space.TransactAsync((shop, tx) => tx.Put(shop.Orders, "18", new Order("bob", "pen")));
        var state = await peer.SyncStatesAsync("shops/a").FirstAsync(state => state.RejectedWrites.Count > 0);
        Assert.Equal("Add orders in your own name.", state.RejectedWrites[0].Reason);
        Assert.Equal((await space.SpaceAsync()).Id, (await peer.ServerSpaceAsync("shops/a")).Id);
        Assert.True(await peer.SyncAsync(Hang.Wait));

        Assert.Equal($"{peer.KeyId}", (await peer.SpaceAsync("mine")).Create.SealAuthority);
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => peer.ServerSpaceAsync<Shop>("shops/b"))).Message);
        Assert.Contains("is a map", (await Assert.ThrowsAsync<HhsException>(() => peer.ServerSpaceAsync("boards/a"))).Message);
    }

    private static void Register(HhsBuilder hhs)
    {
        hhs.AddSpaces<Shop>("shops").Check((SpaceChange<Shop> change) =>
        {
            var (stock, orders) = change.Members;
            if (change.After.ValuesOf(stock).Values.Any(left => left < 0)) return "Sold out.";
            if (change.AddedTo(stock).Values.Any(amount => amount > 0)) return "Only the server restocks.";
            return change.ChangesOf(orders).All(order => order.IsAdded && order.After!.Buyer == change.UserId) ? null : "Add orders in your own name.";
        });
    }
}
