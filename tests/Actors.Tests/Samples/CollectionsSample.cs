using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The samples of docs/types/collections.md.</summary>
public sealed class CollectionsSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_people_share_their_todos()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var todos = ann.Map<Todo>("todos");
        string key = await todos.AddAsync(new Todo("bread", Done: false));
        await todos.UpdateAsync(key, todo => todo with { Done = true });
        string invitation = await todos.InviteAsync();               // a link: hhs:...

        await using var bob = await HhsNode.StartAsync(new HhsSettings());
        var copy = bob.Map<Todo>("ann's todos");
        await copy.JoinAsync(invitation);
        await foreach (var change in copy.ChangesAsync(withAll: true))
        {
            Console.WriteLine($"{change.Key}: {change.Item}");
            if (change.Item is { Done: true }) break;
        }
        Assert.Equal(new Todo("bread", true), await copy.GetAsync(key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_typed_list_is_reordered_and_a_typed_log_is_appended_to_and_read()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var steps = node.List<Step>("recipe");
        string bake = await steps.AddAsync(new Step("bake", Minutes: 40));
        await steps.InsertAsync(0, new Step("mix", Minutes: 5));
        await steps.MoveAsync(bake, 0);                              // it keeps its key
        await steps.UpdateAsync(bake, step => step with { Minutes = 35 });

        var visits = node.Log<Visit>("visits");
        await visits.AppendAsync(new Visit("ann", DateTimeOffset.UtcNow));
        var latest = await visits.ReadAsync(skip: Math.Max(0, await visits.CountAsync() - 20));
        Assert.Equal("ann", Assert.Single(latest).Item!.Who);
        Assert.Equal([new Step("bake", 35), new Step("mix", 5)], (await steps.ToListAsync()).Select(each => each.Item));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_with_a_precondition_lowers_the_stock_of_a_sold_product()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var shop = await node.SpaceAsync("shop");
        var products = await shop.AddMapAsync<Product>("products");
        var sales = await shop.AddLogAsync<Sale>("sales");
        await shop.TransactAsync(tx => tx.Put(products, "pen", new Product("Pen", 1.10m, Stock: 2)));

        // Commits only if the stock is still what was read.
        var pen = (await shop.ReadAsync()).ItemOf(products, "pen")!;
        await shop.TransactAsync(tx => tx.Require(products.Is("pen", p => p.Stock, pen.Stock))
            .Set(products, "pen", p => p.Stock, pen.Stock - 1).Append(sales, new Sale("pen", pen.Price)));
        Assert.Equal(1, (await shop.ReadAsync()).ItemOf(products, "pen")!.Stock);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Resuming_a_log_from_a_stored_version_processes_each_order_once()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var orders = node.Log<string>("orders");
        List<string?> shipped = [];
        string? stored = null;
        foreach (string next in (string[])["pen", "ink"])
        {
            await orders.AppendAsync(next);
            await foreach (var batch in orders.ChangesSinceAsync(stored))
            {
                foreach (var order in batch.Changes) shipped.Add(order.Item);
                stored = batch.Version;
                if (shipped.Contains(next)) break;
            }
        }
        Assert.Equal(["pen", "ink"], shipped);
    }

    private sealed record Todo(string Text, bool Done);

    private sealed record Step(string Text, int Minutes);

    private sealed record Visit(string Who, DateTimeOffset When);

    private sealed record Product(string Name, decimal Price, int Stock);

    private sealed record Sale(string Product, decimal Price);
}
