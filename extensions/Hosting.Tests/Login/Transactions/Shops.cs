using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Spaces;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Transactions;

internal sealed record Order(string Buyer, int Count = 1);

internal sealed record Shop(CountersMember Stock, MapMember<Order> Orders, LogMember<Order> Sales, ListMember<string> Queue, RecordMember Seats);

/// <summary>A server with the space <see cref="Name"/>, which Ann and Eve may write and Vic may read.</summary>
internal static class Shops
{
    public const string Name = "shops/a";

    public static string? NotSoldOut(SpaceChange<Shop> change) =>
        change.After.ValuesOf(change.Members.Stock).Values.Any(left => left < 0) ? "Sold out." : null;

    public static Task<TeamServer> StartAsync(Delegate? check = null, Action<WebApplicationBuilder>? configure = null)
    {
        var server = new TeamServer { Rights = { [("ann", Name)] = Access.Write, [("eve", Name)] = Access.Write, [("vic", Name)] = Access.Read } };
        return server.StartAsync((builder, hhs) =>
        {
            var shops = hhs.AddSpaces<Shop>("shops");
            if (check is not null) shops.Check(check);
            configure?.Invoke(builder);
        });
    }

    public static IReplicatedSpace<Shop> Shop(this TeamServer server) => server.Services.GetRequiredService<IReplicatedSpaces<Shop>>()["a"];

    public static IReplicatedSpace<Shop> Shop(this UserDevice device) =>
        new ReplicatedSpace<Shop>(Name, device.Peer.Device, _ => Task.FromResult(device.Peer.Identity.PublicKey), new(null, isServed: true));

    /// <summary>Logs in, and downloads the shop.</summary>
    public static async Task<UserDevice> EnterAsync(this TeamServer server, string user, IJournal? journal = null)
    {
        var device = await UserDevice.LogInAsync(server, user, journal);
        await device.Peer.Login.OpenAsync(Name, default);
        await device.SavedAsync(Name);
        return device;
    }

    public static Task<TransactionOutcome> RestockAsync(this IReplicatedSpace<Shop> space, int count) =>
        space.TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen", count));

    public static Task<TransactionOutcome> SellAsync(this IReplicatedSpace<Shop> space, string buyer, bool requiresStock = true) =>
        space.TransactAsync((shop, tx) =>
        {
            if (requiresStock) tx.Require(shop.Stock.AtLeast("pen", 1));
            tx.Decrement(shop.Stock, "pen").Append(shop.Sales, new Order(buyer));
        });

    /// <summary>Returns the stock and the buyers, such as <c>0 left: ann, eve</c>.</summary>
    public static Task<string> SummaryAsync(this IReplicatedSpace<Shop> space) => space.ReadAsync((shop, now) =>
        $"{now.ValueOf(shop.Stock, "pen")} left: {string.Join(", ", now.ItemsOf(shop.Sales).Select(sale => sale!.Buyer))}");

    public static Task ShowsAsync(this IReplicatedSpace<Shop> space, string summary) =>
        Eventually.Holds(async () => await space.SummaryAsync() == summary, summary);

    /// <summary>Waits until the device has a number of rejected transactions, and no unsaved one.</summary>
    public static async Task<IReadOnlyList<RejectedWrite>> RejectedTransactionsAsync(this UserDevice device, int count)
    {
        var settled = await device.WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 } && state.Refused.Count >= count, Name);
        Assert.Equal(count, settled.Refused.Count);
        return settled.Refused;
    }
}
