using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Orders;

[Trait("Category", "Long")]
public sealed class OrdersAppTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres)]
    public async Task Offline_a_representative_adds_an_order_with_its_lines_changes_a_quantity_and_deletes_a_line(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var db = database.Open<OrdersDb>();
        string script = database.WithQuotes(OrdersDb.Script);
        await db.Database.ExecuteSqlRawAsync(script, TestContext.Current.CancellationToken);
        await db.Database.EnsureRowTablesAsync(TestContext.Current.CancellationToken);
        await using var server = await new RowsServer<OrdersDb>(database, OrdersServer.AddRows).StartAsync();
        await using RowsDevice first = await server.DeviceAsync("1"), second = await server.DeviceAsync("2");
        App ann = new(first, "Customer:BAKER"), bob = new(second, "Customer:HOTEL");

        await first.GoOfflineAsync();
        string[] added = await ann.OrderAsync((1, 2), (2, 3), (3, 4));
        await ann.SetQuantityAsync(added[0], 5);
        await ann.RemoveAsync(added[1]);
        await ann.SetQuantityAsync("OrderLine:100,1", 12);
        await ann.RemoveAsync("OrderLine:100,2");
        await server.RestartAsync();

        Assert.Empty(await first.ReasonsAsync());
        string[] saved = ["100: 12 tea at 4", "101: 1 tea at 4", "102: 1 tea at 4", "103: 5 tea at 4.5", "103: 4 rye at 2"];
        Assert.Equal(saved, await LinesAsync(db));
        await first.SeesAsync(added[0], "id", "103,1");
        await first.SeesAsync(added[0], "price", "4.5");
        await second.SeesAsync("Product:1", "stock", "43");

        await ann.OrderAsync((1, 1), (4, 6));
        await ann.OrderAsync();
        await ann.RemoveAsync("OrderLine:100,1");
        await ann.SetQuantityAsync("OrderLine:101,1", 2);
        string[] reasons = [.. Enumerable.Repeat("Only 5 of oil are left.", 3), "An order needs a line.", "An order needs a line.", "This order is shipped."];
        Assert.Equal(reasons, await first.ReasonsAsync());
        Assert.Equal(saved, await LinesAsync(db));

        // Both take the next number, and eight orders compete for five bottles.
        await Task.WhenAll(first.GoOfflineAsync(), second.GoOfflineAsync());
        for (int i = 0; i < 4; i++) await Task.WhenAll(ann.OrderAsync((3, 1), (4, 1)), bob.OrderAsync((3, 1), (4, 1)));
        string[][] all = await Task.WhenAll(first.ReasonsAsync(), second.ReasonsAsync());
        Assert.Equal(Enumerable.Repeat("Only 0 of oil are left.", 3 * 3), all[0].Skip(reasons.Length).Concat(all[1]));
        Assert.Equal([.. saved, .. Enumerable.Range(104, 5).SelectMany(id => new[] { $"{id}: 1 rye at 2", $"{id}: 1 oil at 9" })], await LinesAsync(db));
        Assert.Equal([43, 60, 41, 0], await server.WithDbAsync(own => own.Products.OrderBy(p => p.ProductId).Select(p => (int)p.Stock).ToListAsync()));
        Assert.Equal(9, await server.WithDbAsync(own => own.Orders.CountAsync()));
    }

    private static async Task<List<string>> LinesAsync(OrdersDb db)
    {
        var lines = await db.OrderLines.AsNoTracking().Include(l => l.Product).OrderBy(l => l.OrderId).ThenBy(l => l.ProductId).ToListAsync();
        return lines.ConvertAll(l => FormattableString.Invariant($"{l.OrderId}: {l.Quantity} {l.Product.Name} at {l.Price}"));
    }

    private sealed record OrderRow(string CustomerId);

    private sealed record LineRow(string OrderId, string ProductId, int Quantity);

    private sealed class App(RowsDevice device, string customer)
    {
        private readonly ReplicatedRows _rows = device.Peer.Rows(device.Name);

        private IReplicatedMap<LineRow> Lines => _rows.Table<LineRow>("OrderLine");

        /// <summary>Returns the keys of the lines.</summary>
        public Task<string[]> OrderAsync(params (int Product, int Quantity)[] lines) => _rows.TransactAsync(tx =>
        {
            string order = tx.Add(_rows.Table<OrderRow>("Order"), new(customer));
            return Array.ConvertAll(lines, line => tx.Add(Lines, new(order, $"Product:{line.Product}", line.Quantity)));
        });

        public async Task SetQuantityAsync(string key, int quantity) => Assert.NotNull(await Lines.UpdateAsync(key, row => row with { Quantity = quantity }));

        public async Task RemoveAsync(string key) => Assert.True(await Lines.RemoveAsync(key));
    }
}
