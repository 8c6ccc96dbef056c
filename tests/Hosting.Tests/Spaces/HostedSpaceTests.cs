using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Spaces;

/// <summary>Spaces among the services of a host.</summary>
public sealed class HostedSpaceTests
{
    [Fact]
    public void A_name_is_either_a_space_or_a_map()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { }).AddSpace<Shop>("shop");
        var refused = Assert.Throws<ArgumentException>(() => hhs.AddMap<Todo>("shop"));
        Assert.Contains("'shop' is a space of Shop already", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_class_that_declares_no_members_is_refused_before_anything_starts()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { });
        Assert.StartsWith("Todo.Text is a String: take MapMember<T>", Assert.Throws<ArgumentException>(() => hhs.AddSpace<Todo>("shop")).Message);
        Assert.Contains("one public constructor", Assert.Throws<ArgumentException>(() => hhs.AddSpace<object>("shop")).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_next_version_of_an_app_adds_its_members_when_it_starts_and_keeps_the_others()
    {
        using var data = new DataFolder();
        await RunAsync<Shop>(shops => shops.TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen", 2).Append(shop.Sales, new("pen", "Cy"))));
        await RunAsync<NextShop>(async shops =>
        {
            var members = await (await shops.SpaceAsync()).MembersAsync();
            Assert.Equal(["Articles", "Sales", "Stock/pen", "Returns"], members.Select(member => member.Name));
            Assert.Equal(2, (await shops.ReadAsync(shop => shop.Shelves))["pen"]);
            Assert.Equal("Cy", Assert.Single(await shops.ReadAsync(shop => shop.Sold))!.Buyer);
        });

        async Task RunAsync<T>(Func<IReplicatedSpace<T>, Task> use) where T : class
        {
            var builder = TestHost.Builder(("data-directory", data.Path));
            builder.Services.AddHhs(_ => { }).AddSpace<T>("shop");
            using var host = builder.Build();
            await host.StartAsync();
            await use(host.Services.GetRequiredKeyedService<IReplicatedSpace<T>>("shop"));
            await host.StopAsync();
        }
    }

    private sealed record NextShop([FormerNames("Stock")] CountersMember Shelves, [FormerNames("Sales")] LogMember<Sale> Sold, LogMember<Sale> Returns);
}
