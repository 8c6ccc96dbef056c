using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Spaces;

/// <summary>Spaces among the services of a host.</summary>
public sealed class HostedSpaceTests
{
    [Fact]
    public void Registering_one_name_as_both_a_transaction_space_and_a_map_is_refused()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { }).AddSpace<Shop>("shop");
        var refused = Assert.Throws<ArgumentException>(() => hhs.AddMap<Todo>("shop"));
        Assert.Contains("'shop' is a space of Shop already", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void AddSpace_refuses_a_class_that_does_not_define_a_valid_group_of_transactional_collections()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { });
        Assert.StartsWith("Todo.Text is a String: take MapMember<T>", Assert.Throws<ArgumentException>(() => hhs.AddSpace<Todo>("shop")).Message);
        Assert.Contains("one public constructor", Assert.Throws<ArgumentException>(() => hhs.AddSpace<object>("shop")).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_app_version_adds_its_new_collections_to_a_transaction_space_at_startup_and_keeps_the_existing_ones()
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
