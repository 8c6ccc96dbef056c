using System.Collections.Concurrent;
using static Hhs.EntityFrameworkCore.Tests.Writing.SalonDb;
using static Hhs.EntityFrameworkCore.Tests.Writing.TestEntry;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class AfterCommitTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public async Task A_batchs_rule_finds_the_domain_events_and_the_work_after_the_commit_runs_once_for_each_saved_batch(Provider provider)
    {
        using var database = new TestDatabase(provider);
        var sender = new OutboxSender(database);
        await using var server = await StartAsync(database, rows =>
        {
            OrderTable(rows);
            ItemTable(rows).Check(CountUnitsAsync);
            AddOutbox(rows, sender);
        });
        string order = NewKey("Order"), refused = NewKey("Order"), draft = NewKey("Order");

        var sale = new TestEntry().Add(order, new { street = "Elm" })
            .Add("Item", new { orderId = order, units = 1 }).Add("Item", new { orderId = order, units = 2 });
        Assert.Null(await server.WriteAsync(sale.Changes, sale.Steps));
        Assert.Null(await server.WriteAsync(sale.Changes, sale.Steps));
        Assert.Equal(["1 started: 2 items, 3 units", "1 item: 2 items, 3 units", "1 item: 2 items, 3 units"], sender.Take());

        var bad = new TestEntry().Add(refused, new { }).Add("Item", new { orderId = refused, units = -1 });
        Assert.Equal("Order at least one.", await server.WriteAsync(bad.Changes, bad.Steps));
        Assert.Null(await server.WriteAsync(new TestEntry().Edit(order, new { street = "Elm" }, new { street = "Elm" }).Changes));
        Assert.Empty(sender.Take());

        // The first item's order is no row of its batch, and the second one's is saved after the item.
        Assert.Null(await server.WriteAsync(new TestEntry().Add("Item", new { orderId = order, units = 4 }).Changes));
        Assert.Equal(["1 item: 1 items, 7 units"], sender.Take());
        Assert.Null(await server.WriteAsync(new TestEntry().Add("Item", new { orderId = order, units = 1 })
            .Edit(order, new { status = "draft" }, new { status = "paid" }).Changes));
        Assert.Equal(["1 item: 1 items, 8 units", "1 paid: 1 items, 8 units"], sender.Take());

        // Only the device's order works here, in two parts.
        var paid = new TestEntry().Step(draft, new { status = "draft" }).Add("Item", new { orderId = draft, units = 1 }).Add(draft, new { status = "paid" });
        Assert.Null(await server.WriteAsync(paid.Changes, paid.Steps));
        Assert.Equal(["started: 1 items, 1 units", "item: 1 items, 1 units", "paid: 1 items, 1 units"], sender.Take().Select(text => text.Split(' ', 2)[1]));

        var orders = await server.WithDbAsync(db => db.Orders.Include(o => o.Items).OrderBy(o => o.Id).ToListAsync());
        Assert.Equal([("Elm", 4, 1), (null, 1, 1)], orders.Select(o => (o.Address.Street, o.Items.Count, o.Stamps.Count)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Work_after_the_commit_can_save_and_its_exception_rejects_no_write()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database, rows =>
        {
            OrderTable(rows);
            rows.AfterCommit(_ => throw new InvalidOperationException("no mail server"));
            rows.AfterCommit(async batch =>
            {
                foreach (var order in batch.Added<Order>()) order.Address.City = "confirmed";
                await batch.Db.SaveChangesAsync(batch.CancellationToken);
            });
        });
        await using var ann = await server.DeviceAsync("1");
        await ann.GoOfflineAsync();
        string[] keys = [await ann.AddAsync("Order", new() { ["street"] = "Elm" }), await ann.AddAsync("Order", new() { ["street"] = "Oak" })];

        Assert.Empty(await ann.ReasonsAsync());
        foreach (string key in keys) await ann.SeesAsync(key, "city", "confirmed");
        Assert.Equal(2, server.Log.Lines.Count(line => line.Text.Contains("AfterCommit has failed", StringComparison.Ordinal)));
    }

    private static void AddOutbox(RowsBuilder<SalonDb, int> rows, OutboxSender sender)
    {
        rows.Check(batch =>
        {
            foreach (var order in batch.Db.ChangeTracker.Entries<Order>().Select(entry => entry.Entity).ToList())
            {
                batch.Db.Outbox.AddRange(order.Events.Select(name => MessageOf(order, name)));
                order.Events.Clear();
            }
            return null;
        });
        rows.AfterCommit(batch => sender.SendPendingAsync(batch.CancellationToken));
    }

    private static OutboxMessage MessageOf(Order order, string name) => new() { Text = $"{order.Id} {name}: {order.Items.Count} items, {order.Units} units" };

    // Like a trigger, this changes the order behind the back of its tracked entity.
    private static async Task<string?> CountUnitsAsync(RowChange<SalonDb, int, Item> change)
    {
        int id = change.Db.Entry(change.After!).Property<int>("OrderId").CurrentValue, units = change.After!.Units;
        if (units < 1) return "Order at least one.";
        if (await change.Db.Orders.AnyAsync(o => o.Id == id && o.Status == "paid")) return "This order is paid.";
        await change.Db.Orders.Where(o => o.Id == id).ExecuteUpdateAsync(set => set.SetProperty(o => o.Units, o => o.Units + units));
        return null;
    }

    /// <summary>Reads the outbox on a connection of its own, so it sees only committed messages.</summary>
    private sealed class OutboxSender(TestDatabase database)
    {
        private readonly ConcurrentQueue<string> _sent = [];

        public async Task SendPendingAsync(CancellationToken cancel)
        {
            await using var db = database.Open<SalonDb>();
            var pending = await db.Outbox.OrderBy(message => message.Id).Select(message => message.Text).ToListAsync(cancel);
            foreach (string text in pending.DefaultIfEmpty("nothing")) _sent.Enqueue(text);
            await db.Outbox.ExecuteDeleteAsync(cancel);
        }

        public string[] Take()
        {
            string[] sent = [.. _sent];
            _sent.Clear();
            return sent;
        }
    }
}
