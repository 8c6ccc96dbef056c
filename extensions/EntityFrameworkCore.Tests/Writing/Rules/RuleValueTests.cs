using static Hhs.EntityFrameworkCore.Tests.Writing.SalonDb;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class RuleValueTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_rule_reads_the_shadow_values_from_before_and_after_a_change()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        List<string> read = [];
        await using var server = await StartAsync(database, rows =>
        {
            OrderTable(rows).Check(change => Note($"{Describe(change.Db, change.Before)} > {Describe(change.Db, change.After)}"));
            ItemTable(rows).Check(change => Note($"{Describe(change.Db, change.Before)} > {Describe(change.Db, change.After)}"));
            rows.Check(batch => Note(string.Join(", ", Entities(batch).Select(entity => Describe(batch.Db, entity)))));
            rows.AfterCommit(batch => Task.FromResult(Note(string.Join(", ", Entities(batch).Select(entity => Describe(batch.Db, entity))))));
        });
        await server.SaveAsync(db =>
        {
            var order = new Order { Id = 7, RepId = 1 };
            for (int count = 0; count < 3; count++) order.AddItem();
            db.Add(order).Property("Region").CurrentValue = "south";
            db.Entry(order.Address).Property("Zone").CurrentValue = 3;
        });

        await ReadsAsync(new TestEntry().Delete("Item:1"), "7 > none", "7", "7");
        await ReadsAsync(new TestEntry().Edit("Item:2", new { units = 0 }, new { units = 1 }), "7 > 7", "7, 7", "7, 7");
        await ReadsAsync(new TestEntry().Edit("Order:7", new { }, new { street = "Elm" }), "south 3 > south 3", "south 3, south 3", "south 3, south 3");
        await ReadsAsync(new TestEntry().Delete("Item:2").Delete("Order:7"), "7 > none", "south 3 > none", "7, south 3", "7, south 3");

        string? Note(string text)
        {
            read.Add(text);
            return null;
        }

        async Task ReadsAsync(TestEntry entry, params string[] expected)
        {
            read.Clear();
            Assert.Null(await server.WriteAsync(entry.Changes));
            Assert.Equal(expected, read);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_rule_sees_the_default_that_the_database_gives_a_new_row()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database, rows =>
            OrderTable(rows).Check(change => change.After!.Priority > 3 ? $"{change.After.Priority} in {Describe(change.Db, change.After)}" : null));

        Assert.Equal("5 in north ", await server.WriteAsync(new TestEntry().Add("Order", new { priority = 0 }).Changes));
        Assert.Null(await server.WriteAsync(new TestEntry().Add("Order", new { priority = 2 }).Changes));
    }

    private static IEnumerable<object> Entities(RowBatch<SalonDb, int> batch) =>
        [.. batch.Deleted<object>(), .. batch.Edited<object>(), .. batch.Edited<object>().Select(batch.Before)];

    private static string Describe(SalonDb db, object? entity) => entity switch
    {
        Order order => $"{db.Entry(order).Property("Region").CurrentValue} {db.Entry(order.Address).Property("Zone").CurrentValue}",
        Item item => $"{db.Entry(item).Property("OrderId").CurrentValue}",
        _ => "none",
    };
}
