using System.Text.Json.Nodes;
using static Hhs.EntityFrameworkCore.Tests.Writing.SalonDb;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class LargeBatchTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_offline_device_adds_edits_and_deletes_1000_rows_at_once_and_the_app_gets_each_batch_whole()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        List<string> batches = [];
        await using var server = await StartAsync(database, rows =>
        {
            OrderTable(rows);
            ItemTable(rows);
            rows.AfterCommit(batch =>
            {
                lock (batches) batches.Add($"{batch.Added<Order>().Sum(o => o.Items.Count)} {batch.Edited<Item>().Count} {batch.Deleted<Item>().Count}");
                return Task.CompletedTask;
            });
        });
        await using var ann = await server.DeviceAsync("1");
        var scope = ann.Peer.Rows(ann.Name);
        var (orders, items) = (scope.Table(ItemJsonContext.Default.JsonObject, "Order"), scope.Table(ItemJsonContext.Default.JsonObject, "Item"));
        await ann.GoOfflineAsync();

        var (order, keys) = await scope.TransactAsync(tx =>
        {
            string added = tx.Add(orders, []);
            return (added, Enumerable.Range(0, 1000).Select(_ => tx.Add(items, ItemOf(added, 1))).ToList());
        });
        await scope.TransactAsync(tx => keys.ForEach(key => tx.Update(items, key, _ => ItemOf(order, 2))));
        await scope.TransactAsync(tx => keys.Skip(1).ToList().ForEach(key => tx.Remove(items, key)));

        Assert.Empty(await ann.ReasonsAsync());
        lock (batches) Assert.Equal(["1000 0 0", "0 1000 0", "0 0 999"], batches);
        Assert.Equal([2], await server.WithDbAsync(db => db.Set<Item>().Select(item => item.Units).ToListAsync()));
        await ann.SeesAsync(keys[0], "id", "1");
    }

    private static JsonObject ItemOf(string order, int units) => new() { ["orderId"] = order, ["units"] = units };
}
