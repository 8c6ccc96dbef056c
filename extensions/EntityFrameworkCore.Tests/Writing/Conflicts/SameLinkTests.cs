using System.Text.Json.Nodes;
using static Hhs.EntityFrameworkCore.Tests.Writing.BoardDb;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class SameLinkTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task Two_devices_that_add_or_remove_the_same_link_lose_nothing_and_end_with_one_row(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.Cards.Find(2)!.Labels.AddRange([.. db.Set<BoardDb.Label>()]));
        await using RowsDevice ann = await server.DeviceAsync("1"), tablet = await server.DeviceAsync("1");
        var rows = ann.Peer.Rows(ann.Name);
        var (cards, links) = (rows.Table(ItemJsonContext.Default.JsonObject, "Card"), rows.Table(ItemJsonContext.Default.JsonObject, "CardLabel"));
        await ann.GoOfflineAsync();

        await rows.TransactAsync(tx =>
        {
            tx.Update(cards, "Card:1", card => With(card, "saved"));
            tx.Add(links, Link(1, 1));
            tx.Remove(links, "CardLabel:2,1");
        });
        await ann.AddAsync("CardLabel", Link(1, 2));
        await ann.Map.RemoveAsync("CardLabel:2,2");
        await ann.AddAsync("Star", new() { ["cardId"] = "Card:1" });
        string[] first =
        [
            await tablet.AddAsync("CardLabel", Link(1, 1)), await tablet.AddAsync("CardLabel", Link(1, 2)),
            await tablet.AddAsync("Star", new() { ["cardId"] = "Card:1" }),
        ];
        await tablet.Map.RemoveAsync("CardLabel:2,1");
        await tablet.Map.RemoveAsync("CardLabel:2,2");
        await tablet.SyncAsync();

        Assert.Empty(await ann.ReasonsAsync());
        var stored = await server.WithDbAsync(db => db.Cards.OrderBy(c => c.Id).Select(c => $"{c.Notes} {c.Labels.Count}").ToListAsync());
        Assert.Equal(["saved 2", " 0"], stored);
        await Eventually.Holds(async () => (await ann.KeysAsync()).Where(IsLink).ToHashSet().SetEquals(first), "Ann has only the tablet's links");

        static bool IsLink(string key) => key.Split(':')[0] is "CardLabel" or "Star";
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_with_values_of_its_own_is_no_link_and_a_removal_reveals_no_link_of_another_user()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.AddRange(new Star { RepId = 2, CardId = 1 }, new Booking { CardId = 1, LaneId = 1, Hours = 1 }));

        var booking = new TestEntry().Add("Booking", new { cardId = "Card:1", laneId = "Lane:1", hours = 1 });
        Assert.Equal("Another row already has this value.", await server.WriteAsync(booking.Changes));
        Assert.Equal("This Booking was deleted, or is no longer yours.", await server.WriteAsync(new TestEntry().DeleteSeen("Booking:2,2").Changes));

        Assert.Equal(Gone, await server.WriteAsync(new TestEntry().Delete("Star:1").Changes));
        Assert.Equal(Gone, await server.WriteAsync(new TestEntry().Delete("Star:9").Changes));
        Assert.Equal(Gone, await server.WriteAsync(new TestEntry().DeleteSeen("Star:1").Changes));
        Assert.Null(await server.WriteAsync(new TestEntry().DeleteSeen("Star:9").Changes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Users_of_two_scopes_can_add_the_same_link_at_once()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await StartAsync(database);
        await using var other = database.Open<BoardDb>();
        await using var transaction = await other.Database.BeginTransactionAsync();
        await other.Database.ExecuteSqlRawAsync("""insert into "CardLabel" values (1, 1)""");

        var write = server.WriteAsync(new TestEntry().Add("CardLabel", new { cardId = "Card:1", labelId = "Label:1" }).Changes);
        const string Waiting = """select count(*)::int as "Value" from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'""";
        await Eventually.Holds(() => server.WithDbAsync(db => db.Database.SqlQueryRaw<int>(Waiting).AnyAsync(count => count > 0)), "the write waits");
        await transaction.CommitAsync();

        Assert.Null(await write);
    }

    private static JsonObject Link(int card, int label) => new() { ["cardId"] = $"Card:{card}", ["labelId"] = $"Label:{label}" };

    private static JsonObject With(JsonObject card, string notes)
    {
        var changed = card.DeepClone().AsObject();
        changed["notes"] = notes;
        return changed;
    }

    private const string Gone = "This Star was deleted, or is no longer yours.";
}
