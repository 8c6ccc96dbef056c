using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Collections;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Counters;

/// <summary><see cref="CounterAttribute"/> in the collections of nodes.</summary>
public sealed class CounterPropertyTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_additions_to_a_counter_merge_and_only_concurrent_assignments_conflict()
    {
        var (gent, rome) = (await (await StartAsync()).MapAsync<Product>("products"), await (await StartAsync()).MapAsync<Product>("products"));
        await gent.PutAsync("pen", new("Pen", 10));
        await rome.JoinAsync(await gent.InviteAsync());
        await BothShowAsync(new("Pen", 10));
        await using var changes = gent.ChangesAsync(withAll: true).GetAsyncEnumerator();
        await changes.MoveNextAsync();

        await PartAsync();
        foreach (var shop in (IReplicatedMap<Product>[])[gent, rome]) await shop.UpdateAsync("pen", Sell);
        Meet();
        await BothShowAsync(new("Pen", 8, 2.20m));
        Assert.Empty(await gent.ConflictsAsync());
        Assert.Equal(["pen"], (await gent.WhereAsync(pen => pen.Stock, 8)).Keys);
        while (await changes.MoveNextAsync() && changes.Current.Item?.Stock != 8) Assert.Equal(new("pen", new("Pen", 9, 1.10m), false), changes.Current);

        await PartAsync();
        await gent.PutAsync("pen", new("Pen", 50, 2.20m));
        await gent.UpdateAsync("pen", Sell);
        await rome.PutAsync("pen", new("Pen", 70, 2.20m));
        Meet();
        await Eventually.Holds(async () => (await gent.ConflictsAsync()).Count > 0, "the counts meet");
        var conflict = Assert.Single(await gent.ConflictsAsync());
        Assert.Equal(("pen", "Stock"), (conflict.Key, conflict.Property));
        await gent.ResolveAsync(conflict, conflict.Under.Candidates.ToList().FindIndex(count => count.Value!.Equals((Literal)69)));
        await BothShowAsync(new("Pen", 69, 3.30m));

        async Task BothShowAsync(Product pen)
        {
            foreach (var shop in (IReplicatedMap<Product>[])[gent, rome])
                await Eventually.Holds(() => IsThere(async () => await shop.GetAsync("pen") == pen), $"it shows {pen}");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_or_removal_finds_an_item_whose_put_was_not_awaited()
    {
        var products = await (await StartAsync()).MapAsync<Product>("products");
        await Task.WhenAll(products.PutAsync("pen", new("Pen", 10)), products.UpdateAsync("pen", Sell));
        Assert.Equal(9, (await products.GetAsync("pen"))!.Stock);
        await Task.WhenAll(products.PutAsync("ink", new("Ink", 10)), products.RemoveAsync("ink"));
        Assert.Null(await products.GetAsync("ink"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Concurrent_additions_to_a_counter_merge_with_a_partial_copy_and_in_an_encrypted_map(bool isPrivate)
    {
        var (gent, rome) = (await OpenAsync(), await OpenAsync());
        await gent.PutAsync("pen", new("Pen", 10));
        var map = (await gent.RecordAsync()).Object;
        if (isPrivate) await rome.JoinAsync(await map.InviteAsync(MemberRight.Write));
        else await rome.JoinPartAsync(await gent.InviteAsync(), "item pen");
        Assert.Equal(10, (await rome.ChangesAsync(withAll: true).FirstAsync()).Item!.Stock);
        if (isPrivate) await Eventually.Holds(async () => (await (await rome.RecordAsync()).Object.StatusAsync()).Access == MemberAccess.Write, "Rome may write");
        for (int left = 7; left > 0; left -= 3)
        {
            await PartAsync();
            foreach (var shop in (IReplicatedMap<Product>[])[gent, rome, rome]) await shop.UpdateAsync("pen", Sell);
            Meet();
            await Eventually.Holds(async () => (await gent.GetAsync("pen"))!.Stock == left, $"{left} are left");
        }
        await gent.UpdateAsync("pen", pen => pen with { Stock = pen.Stock + 100 });
        await Eventually.Holds(async () => (await rome.GetAsync("pen"))!.Stock == 101, "Rome has the sum");
        Assert.Empty(await gent.ConflictsAsync());

        async Task<IReplicatedMap<Product>> OpenAsync()
        {
            var node = await StartAsync();
            return await node.MapAsync<Product>("products", isPrivate);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Counter_updates_are_additions_in_lists_under_former_property_names_and_from_a_default_value()
    {
        var node = await StartAsync();
        var (old, products, renamed) = (await node.MapAsync<Bare>("p"), await node.MapAsync<Product>("p"), await node.MapAsync<Renamed>("p"));
        await products.PutAsync("pen", new("Pen", 10));
        await old.PutAsync("ink", new("Ink"));
        await TwiceApartAsync(renamed, "pen", () => renamed.UpdateAsync("pen", pen => pen with { Left = pen.Left - 1 }), "Stock", 8);
        await TwiceApartAsync(renamed, "ink", () => renamed.UpdateAsync("ink", ink => ink with { Left = ink.Left - 1 }), "Left", 3);
        var list = await node.ListAsync<Product>("list");
        string key = await list.AddAsync(new("Pen", 10));
        await TwiceApartAsync(list.Items, key, () => list.UpdateAsync(key, Sell), "Stock", 8);
        Assert.Equal(8, (await list.ToListAsync())[0].Item.Stock);

        // The second sale is written at the version before the first.
        static async Task TwiceApartAsync<T>(IReplicatedMap<T> map, string key, Func<Task> sell, string stored, int left) where T : notnull
        {
            var record = await map.RecordAsync();
            var before = (await record.Object.StatusAsync()).Frontier;
            await sell();
            var add = new StoredItem(key, true, Literal.Map.Empty).Adding(stored, -1, start: 5);
            await record.Object.At(before).ApplyAsync(new MapMessages.Put([add]));
            Assert.Equal(left, await record.ValueAsync($"{key}/{stored}"));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Parallel_counter_updates_all_count_and_invalid_counter_values_and_declarations_are_refused()
    {
        var node = await StartAsync();
        var products = await node.MapAsync<Product>("products");
        await products.PutAsync("pen", new("Pen", 10, Takings: null));
        var sold = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => products.UpdateAsync("pen", Sell)));
        Assert.Equal(Enumerable.Range(0, 10), sold.Select(pen => pen!.Stock).Order());
        await products.UpdateAsync("pen", pen => pen with { Takings = 5 });
        Assert.Equal(new("Pen", 0, 5), await products.GetAsync("pen"));

        await RefusedAsync("Product.Takings of 'pen'", () => products.PutAsync("pen", new("Pen", 1, 1e15m)));
        await RefusedAsync("9 behind it", () => products.UpdateAsync("pen", pen => pen with { Takings = pen.Takings / 3 }));
        await RefusedAsync("125 characters", () => products.PutAsync(new string('k', 119), new("Pen", 1)));
        await (await products.RecordAsync()).SetAsync("pen/Takings", "1000000000000000");
        await products.UpdateAsync("pen", pen => pen with { Name = "Ink" });
        await products.UpdateAsync("pen", pen => pen with { Takings = 1 });
        Assert.Equal(new("Ink", 0, 1), await products.GetAsync("pen"));

        await RefusedAsync("Marked`1.Number is a [Counter], which must be an int, long or decimal", () => node.MapAsync<Marked<double>>("a"));
        await RefusedAsync("must be an int, long or decimal", () => node.ListAsync<Marked<uint>>("b"));
        await RefusedAsync("Product.Stock is a [Counter], which does not add up inside a property of Shelf", () => node.MapAsync<Shelf>("c"));
        await RefusedAsync("Ware.Stock is a [Counter], which must be a property of Thing itself", () => node.MapAsync<Thing>("d"));
        await (await node.LogAsync<Shelf>("what never changes")).AppendAsync(new([new("Pen", 1)]));

        static async Task RefusedAsync(string says, Func<Task> call) =>
            Assert.Contains(says, (await Assert.ThrowsAsync<HhsException>(call)).Message, StringComparison.Ordinal);
    }

    private static Product Sell(Product pen) => pen with { Stock = pen.Stock - 1, Takings = pen.Takings + 1.10m };

    private sealed record Product(string Name, [Counter] int Stock, [property: Counter] decimal? Takings = 0);

    private sealed record Bare(string Name);

    private sealed record Renamed(string Name, [Counter, FormerNames("Stock")] long Left = 5);

    private sealed record Marked<T>([Counter] T Number);

    private sealed record Shelf(List<Product> Products);

    [JsonDerivedType(typeof(Ware), "ware")]
    private record Thing(string Name);

    private sealed record Ware(string Name, [Counter] int Stock) : Thing(Name);
}
