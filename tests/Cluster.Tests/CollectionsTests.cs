using Hhs.Actors.Collections;
using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests;

/// <summary>An app behind a load balancer: each of its nodes may be the first that is asked for a name.</summary>
public sealed class CollectionsTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Two_nodes_opening_a_new_name_at_once_share_one_map_with_working_forms_and_queries()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var maps = await Task.WhenAll(cluster.Nodes.Select(node => node.MapAsync<string>("todos")));
        await maps[0].PutAsync("1", "bread");
        await Eventually.Holds(async () => await maps[1].GetAsync("1") == "bread", "the other node has it");

        // The map lives at one of the nodes, so one of the forms crosses to it.
        var products = await Task.WhenAll(cluster.Nodes.Select(node => node.MapAsync<Product>("products")));
        var form = await products[0].SaveAsync("pen", new("Pen", 1));
        await products[0].SaveAsync("pen", form with { Name = "Blue pen" });
        var saved = await products[1].SaveAsync("pen", form with { Price = 2 });
        Assert.Equal(("Blue pen", 2), (saved.Name, saved.Price));
        await products[0].SaveAsync("pen", form with { Price = 3 });
        saved = await products[1].SaveAsync("pen", form with { Name = "Red pen" });
        foreach (var map in products)
        {
            Assert.Equal(saved, (await map.ChangesAsync(withAll: true).FirstAsync()).Item);
            var batch = await map.ChangesSinceAsync(null).FirstAsync();
            Assert.Equal(saved, Assert.Single(batch.Changes).Item);
            Assert.NotEmpty(batch.Version);
            Assert.Equal(["Name", "Price"], (await map.ConflictsAsync()).Select(conflict => conflict.Property));
        }

        // So does one of the queries, with what the type says about its properties.
        foreach (var (map, key) in products.Zip(["ink", "cap"]))
        {
            int[] prices = [7, 8];
            var query = map.Where(product => product.Name.StartsWith(key) && prices.Contains(product.Price)).OrderByDescending(product => product.Price).Take(1);
            await using var answers = query.WatchAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
            Assert.True(await answers.MoveNextAsync());
            Assert.Empty(answers.Current);
            var added = await products[0].SaveAsync(key, new(key, 7));
            Assert.True(await answers.MoveNextAsync());
            Assert.Equal([new(key, added)], answers.Current);
            Assert.Equal((1, 0), (await query.After("a", added).CountAsync(), await query.After(key, added).CountAsync()));
        }
    }

    private sealed record Product(string Name, int Price, [Version] string? Version = null);
}
