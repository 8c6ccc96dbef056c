using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed class TypedMemberTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_changes_a_typed_map_list_and_log_together_or_not_at_all()
    {
        await using var node = await HhsNode.StartAsync(new());
        var shop = await node.Objects.CreateAsync<SpaceHandle>();
        var products = await shop.AddMapAsync<Product>("products");
        var sales = await shop.AddLogAsync<Sale>("sales");
        var queue = await shop.AddListAsync<string>("queue");
        await shop.TransactAsync(tx => tx.Require(products.Lacks("pen")).Put(products, "pen", new("Pen", 1.10m, 2)).Insert(queue, -1, "ann", "bob"));
        await shop.TransactAsync(tx => tx.Require(products.Is("pen", p => p.Stock, 2), queue.ElementAt(0, "ann"), sales.Length(0, 0))
            .Set(products, "pen", p => p.Stock, 1).Append(sales, new("pen", 1.10m)).Delete(queue, 0, 1));
        var refusal = await Assert.ThrowsAsync<TransactionRefusedException>(() => shop.TransactAsync(tx => tx.Require(products.Is("pen", p => p.Stock, 2)).Remove(products, "pen").Append(sales, new("pen", 1))));
        Assert.Contains("condition 0 does not hold", refusal.Message, StringComparison.Ordinal);

        var now = await shop.ReadAsync();
        Assert.Equal(new Product("Pen", 1.10m, 1), now.ItemOf(products, "pen"));
        Assert.Equal([new Sale("pen", 1.10m)], now.ItemsOf(sales));
        Assert.Equal(["bob"], now.ItemsOf(queue));
        Assert.Null(now.ItemOf(products, "ink"));

        await shop.TransactAsync(tx => tx.Require(products.Has("pen")).Remove(products, "pen").Put(products, "a/b", new("Ink", 3, 1)));
        var found = await shop.MapAsync<Product>("products");
        Assert.Equal(new Dictionary<string, Product> { ["a/b"] = new("Ink", 3, 1) }, (await shop.ReadAsync(found.Record)).ItemsOf(found));
        Assert.Equal(sales.Log, (await shop.LogAsync<Sale>("sales")).Log);
        Assert.Equal(queue.List, (await shop.ListAsync<string>("queue")).List);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_put_in_a_transaction_replaces_a_dictionary_item_and_leaves_other_items_unchanged()
    {
        await using var node = await HhsNode.StartAsync(new());
        var space = await node.Objects.CreateAsync<SpaceHandle>();
        var notes = await space.AddMapAsync<Dictionary<string, int>>("notes");
        await space.TransactAsync(tx => tx.Put(notes, "1", new() { ["a"] = 1, ["b"] = 1 }).Put(notes, "1/2", new() { ["c"] = 1 }));
        await space.TransactAsync(tx => tx.Put(notes, "1", Enumerable.Range(0, 100).ToDictionary(i => $"{i}", i => i)));
        await space.TransactAsync(tx => tx.Put(notes, "1", new() { ["b"] = 2 }));
        var now = await space.ReadAsync();
        Assert.Equal(new() { ["b"] = 2 }, now.ItemOf(notes, "1"));
        Assert.Equal(new() { ["c"] = 1 }, now.ItemOf(notes, "1/2"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Preconditions_compare_decimals_and_timestamps_by_value_and_strings_exactly()
    {
        await using var node = await HhsNode.StartAsync(new());
        var bank = await node.Objects.CreateAsync<SpaceHandle>();
        var (accounts, queue, done) = (await bank.AddMapAsync<Account>("accounts"), await bank.AddListAsync<Sale>("queue"), await bank.AddCounterAsync("done"));
        await bank.TransactAsync(tx => tx.Put(accounts, "ann", Ann).Insert(queue, 0, Ann.Last));
        Requirement[] holding =
        [
            accounts.Is("ann", a => a.Balance, 0m), accounts.Is("ann", a => a.Balance, 0.0000m), accounts.Is("ann", a => a.Limit, 5.00m),
            accounts.Is("ann", a => a.Opened, Ann.Opened.ToUniversalTime()), accounts.Is("ann", a => a.Last, new("1.10", 1.1m)),
            accounts.Is("ann", a => a.Rates, [0.5m]), queue.ElementAt(0, new("1.10", 1.100m)),
            Requirement.AnyOf(accounts.Lacks("ann"), Requirement.AllOf(accounts.Has("ann"), accounts.Is("ann", a => a.Balance, 0m))),
        ];
        Requirement[] failing =
        [
            accounts.Is("ann", a => a.Balance, 0.001m), accounts.Is("ann", a => a.Limit, null), accounts.Is("bob", a => a.Balance, 0m),
            accounts.Is("ann", a => a.Opened, Ann.Opened.AddTicks(1)), accounts.Is("ann", a => a.Version, "1.1"),
            accounts.Is("ann", a => a.Last, new("1.1", 1.10m)), accounts.Is("ann", a => a.Rates, [0.5m, 0.5m]), queue.ElementAt(1, Ann.Last),
        ];

        foreach (var condition in holding) Assert.True((await bank.TransactAsync(tx => tx.Require(condition).Increment(done))).IsLive);
        foreach (var condition in failing)
            await Assert.ThrowsAsync<TransactionRefusedException>(() => bank.TransactAsync(tx => tx.Require(condition).Increment(done)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_finds_nested_decimals_by_value()
    {
        await using var node = await HhsNode.StartAsync(new());
        var accounts = await node.MapAsync<Account>("accounts");
        await accounts.PutAsync("ann", Ann);
        Assert.Single(await accounts.WhereAsync(a => a.Last, new("1.10", 1.1m)));
        Assert.Empty(await accounts.WhereAsync(a => a.Last, new("1.1", 1.1m)));
    }

    private static readonly Account Ann = new(0.00m, 5m, new(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)), "1.10", new("1.10", 1.10m), [0.50m]);

    private sealed record Account(decimal Balance, decimal? Limit, DateTimeOffset Opened, string Version, Sale Last, decimal[] Rates);

    private sealed record Product(string Name, decimal Price, int Stock);

    private sealed record Sale(string Product, decimal Price);
}
