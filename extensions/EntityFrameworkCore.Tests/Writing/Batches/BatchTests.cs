using System.Text.Json;
using static Hhs.EntityFrameworkCore.Tests.Writing.TradeDb;
using static Hhs.EntityFrameworkCore.Tests.Writing.TestEntry;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class BatchTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task The_rows_of_a_transaction_are_saved_together_once_and_are_judged_on_the_result(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        string order = NewKey("Order"), other = NewKey("Order"), buyer = NewKey("Buyer");

        // The lines come before their orders, and the buyer is in the scope only through them.
        var sale = new TestEntry().AddLine(order, 3, 1, 30).AddLine(order, 3, 2, 20).AddLine(other, 4, 1, 1)
            .Add(order, new { buyerId = buyer }).Add(other, new { buyerId = buyer }).Add(buyer, new { name = "New" });
        await SavesAsync(server, sale);
        await SavesAsync(server, sale);
        Assert.Equal([50, 1], await server.WithDbAsync(db => db.Orders.Where(o => o.BuyerId == 3).OrderBy(o => o.Id).Select(o => o.Units).ToListAsync()));
        Assert.Equal(50, await StockAsync(server, 3));

        // A line takes the position of a deleted one, and of one that moves on.
        await SavesAsync(server, new TestEntry().AddLine("Order:1", 3, 1).Edit("Line:1", new { position = 1 }, new { position = 2 }).Delete("Line:2"));
        Assert.Equal(["3@1", "1@2"], await LinesAsync(server, 1));

        // One line moves to a new order, and the old order goes with the other line. Its buyer is in the scope only through that order.
        string rest = await server.WithDbAsync(db => db.Set<HhsKey>().Where(key => key.RowId == "8").Select(key => key.ItemKey).SingleAsync());
        string heir = NewKey("Order");
        await SavesAsync(server, new TestEntry().Delete("Order:1").Delete(rest).Edit("Line:1", new { orderId = "Order:1" }, new { orderId = heir })
            .Add(heir, new { buyerId = "Buyer:1" }));
        Assert.Equal(["1@2"], await LinesAsync(server, 5));
        Assert.False(await server.WithDbAsync(db => db.Orders.AnyAsync(o => o.Id == 1)));

        // New rows of one table refer to each other, also in a cycle.
        string[] folders = [.. Enumerable.Range(0, 5).Select(_ => NewKey("Folder"))];
        var tree = new TestEntry();
        foreach (var (index, parent) in ((int?[])[1, 2, null, 4, 3]).Index()) tree.Add(folders[index], new { parentId = parent is { } n ? folders[n] : null });
        await SavesAsync(server, tree);
        var parents = await server.WithDbAsync(db => db.Folders.OrderBy(f => f.Id).Select(f => f.ParentId).ToListAsync());
        Assert.Equal([null, 1, 2, 5, 4], parents);
        await SavesAsync(server, new TestEntry().Delete(folders[2]).Delete(folders[0]));
        Assert.Equal(2, await server.WithDbAsync(db => db.Folders.CountAsync()));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_transaction_is_refused_whole_and_no_step_of_it_opens_a_door_for_the_next(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.AddRange(
            new Folder { Id = 101, RepId = 1 }, new Folder { Id = 102, RepId = 1 }, new Folder { Id = 103, RepId = 2, ParentId = 102 }));
        string order = NewKey("Order"), buyer = NewKey("Buyer"), before = await DumpAsync(server);

        var greedy = Sale().AddLine(order, 3, 2, 60).AddLine(order, 3, 3, 60);
        await RefusesAsync(greedy, "Out of stock.");
        await RefusesAsync(greedy, "Out of stock.");
        var receipts = await server.WithDbAsync(db => db.Set<HhsWrite>().ToListAsync());
        Assert.Equal(Enumerable.Repeat(("Out of stock.", true), 4), receipts.Select(receipt => (receipt.Reason!, receipt.Values!.Length > 10)));

        await RefusesAsync(new TestEntry().Add(order, new { buyerId = "Buyer:1" }), NeedsLine);
        await RefusesAsync(new TestEntry(isTransaction: false).Add(order, new { buyerId = "Buyer:1" }), NeedsLine);
        await RefusesAsync(new TestEntry().Delete("Line:1").Delete("Line:2"), NeedsLine);
        await RefusesAsync(Sale().AddLine(order, 4, 1), "Another row already has this value.");
        await RefusesAsync(Sale().Add(buyer, new { name = "Unused" }), "This Buyer would not be yours.");
        await RefusesAsync(Sale().Add(buyer, new { name = "" }), "A buyer needs a name.");
        await RefusesAsync(Sale().Add(buyer, new { name = "?" }), "This Buyer has an invalid value.");
        await RefusesAsync(Sale().AddLine(NewKey("Order"), 1, 1), "Its Order was not saved.");
        await RefusesAsync(Sale().AddLine("Order:2", 3, 3), "Its Order was deleted, or is no longer yours.");
        await RefusesAsync(Sale().Add("Order:2", new { buyerId = "Buyer:1" }).AddLine("Order:2", 3, 3), NeedsNewKey);
        await RefusesAsync(Sale().Edit("Line:3", new { orderId = "Order:2" }, new { orderId = order }), "This Line was deleted, or is no longer yours.");
        await RefusesAsync(new TestEntry().Add(order, new { buyerId = "Buyer:2" }).AddLine(order, 1, 1), "Its Buyer was deleted, or is no longer yours.");

        // Joining the team brings its job into the scope, but only for later writes.
        await RefusesAsync(Joining().Edit("Job:1", new { hours = 0 }, new { hours = 1 }), "This Job was deleted, or is no longer yours.");
        await RefusesAsync(Joining().Add("Folder", new { jobId = "Job:1" }), "Its Job was deleted, or is no longer yours.");
        await RefusesAsync(Joining().Delete("Team:1"), DatabaseErrors.InUse);
        // A cascade must not reach another user's folder, directly or by way of a moved one.
        await RefusesAsync(Sale().Delete("Folder:102"), DatabaseErrors.InUse);
        await RefusesAsync(new TestEntry().Delete("Folder:101").Edit("Folder:102", new { }, new { parentId = "Folder:101" }), FolderIsGone);
        Assert.Equal(before, await DumpAsync(server));

        // A reused id applies nothing.
        var sale = Sale();
        await SavesAsync(server, sale);
        before = await DumpAsync(server);
        Assert.Null(await server.WriteAsync(sale.Changes[..1]));
        Assert.Equal(UsedId, await server.WriteAsync([sale.Changes[0] with { IsInTransaction = false }]));
        await RefusesAsync(sale.AddLine(order, 4, 2), UsedId);
        Assert.Equal(UsedId, await server.WriteAsync(sale.Changes[1..]));
        Assert.Equal(before, await DumpAsync(server));

        TestEntry Sale() => new TestEntry().Add(order, new { buyerId = "Buyer:1" }).AddLine(order, 3, 1, 1);

        static TestEntry Joining() => new TestEntry().Add("Member", new { teamId = "Team:1" });

        async Task RefusesAsync(TestEntry entry, string reason) => Assert.Equal(reason, await server.WriteAsync(entry.Changes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unique_values_are_swapped_if_their_constraint_is_deferrable_and_the_rows_of_a_plain_write_are_else_saved_singly()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await StartAsync(database);
        Assert.Equal("Another row already has this value.", await server.WriteAsync(Swap(isTransaction: true, 1, 2).Changes));
        const string Deferrable = """drop index positions; alter table "Lines" add unique ("OrderId", "Position") deferrable""";
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(Deferrable));

        await SavesAsync(server, Swap(isTransaction: true, 1, 2));
        Assert.Equal(["2@1", "1@2"], await LinesAsync(server, 1));
        await SavesAsync(server, Swap(isTransaction: false, 2, 1));
        Assert.Equal(["1@1", "2@2"], await LinesAsync(server, 1));

        var mixed = new TestEntry(isTransaction: false).AddLine("Order:1", 3, 3).AddLine("Order:1", 3, 4, 101).AddLine("Order:1", 4, 5);
        Assert.Equal("Out of stock.", await server.WriteAsync(mixed.Changes));
        Assert.Null(await server.WriteAsync([mixed.Changes[0], mixed.Changes[2]]));
        Assert.Equal(["1@1", "2@2", "3@3", "4@5"], await LinesAsync(server, 1));
        Assert.Equal(1, await server.WithDbAsync(db => db.Set<HhsWrite>().CountAsync(receipt => receipt.Reason == "Out of stock.")));

        static TestEntry Swap(bool isTransaction, int first, int second) => new TestEntry(1, isTransaction)
            .Edit("Line:1", new { position = first }, new { position = second }).Edit("Line:2", new { position = second }, new { position = first });
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Postgres)]
    public async Task Concurrent_orders_each_get_the_next_number_and_never_oversell(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);

        string?[] reasons = await Task.WhenAll(Enumerable.Range(1, 60).Select(rep => SendAsync(Sale(rep, 3, 1))));
        Assert.All(reasons, Assert.Null);
        reasons = await Task.WhenAll(Enumerable.Range(1, 8).Select(rep => SendAsync(Sale(rep, 3, 8))));
        Assert.Equal(Enumerable.Repeat("Out of stock.", 3), reasons.OfType<string>());

        Assert.Equal(Enumerable.Range(1, 67), await server.WithDbAsync(db => db.Orders.OrderBy(o => o.Id).Select(o => o.Id).ToListAsync()));
        Assert.Equal(0, await StockAsync(server, 3));

        static TestEntry Sale(int rep, int product, int quantity)
        {
            string order = NewKey("Order"), buyer = NewKey("Buyer");
            return new TestEntry(rep).Add(buyer, new { name = "New" }).Add(order, new { buyerId = buyer }).AddLine(order, product, 1, quantity);
        }

        // A write that keeps losing waits, and its device sends it again.
        async Task<string?> SendAsync(TestEntry entry)
        {
            for (int attempt = 1; ; attempt++)
            {
                var answer = Task.Run(() => server.WriteAsync(entry.Changes));
                await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                if (answer.IsCompletedSuccessfully || attempt == 60) return await answer;
            }
        }
    }

    private static async Task SavesAsync(RowsServer<TradeDb> server, TestEntry entry) => Assert.Null(await server.WriteAsync(entry.Changes));

    private static Task<int> StockAsync(RowsServer<TradeDb> server, int product) =>
        server.WithDbAsync(db => db.Products.Where(p => p.Id == product).Select(p => p.Stock).SingleAsync());

    private static Task<List<string>> LinesAsync(RowsServer<TradeDb> server, int order) =>
        server.WithDbAsync(db => db.Lines.Where(l => l.OrderId == order).OrderBy(l => l.Position).Select(l => $"{l.ProductId}@{l.Position}").ToListAsync());

    private static Task<string> DumpAsync(RowsServer<TradeDb> server) => server.WithDbAsync(async db => JsonSerializer.Serialize<object[]>(
    [
        await db.Orders.Include(o => o.Lines.OrderBy(l => l.Id)).OrderBy(o => o.Id).ToListAsync(), await db.Products.OrderBy(p => p.Id).ToListAsync(),
        await db.Folders.OrderBy(f => f.Id).ToListAsync(), await db.Set<Job>().ToListAsync(),
        await db.Set<Member>().CountAsync(), await db.Set<Buyer>().CountAsync(), await db.Set<HhsKey>().CountAsync(),
    ]));

    private const string FolderIsGone = "Its Folder was deleted, or is no longer yours.";
    private const string NeedsLine = "An order needs a line.";
    private const string NeedsNewKey = "A new Order needs a new key. If you have deleted it, add it again as a new row.";
    private const string UsedId = "Another write has already used this write's id.";
}
