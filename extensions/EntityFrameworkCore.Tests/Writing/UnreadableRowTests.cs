using static Hhs.EntityFrameworkCore.Tests.Writing.BoardDb;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class UnreadableRowTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite, """ "Unsynced" = 'soon' """)]
    [InlineData(Provider.Postgres, """ "Price" = 1e40 """)]
    public async Task The_write_of_a_row_that_cannot_be_loaded_is_refused_and_the_later_writes_are_saved(Provider provider, string damage)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await ann.GoOfflineAsync();
        await RunAsync(server, $"""update "Cards" set {damage} where "Id" = 1""");

        await ann.SetAsync("Card:1", "notes", "first");
        await ann.AddAsync("Star", new() { ["cardId"] = "Card:1" });
        await ann.Map.RemoveAsync("Lane:1");
        await ann.SetAsync("Card:2", "notes", "second");

        Assert.Equal([CannotRead], await ann.ReasonsAsync());
        Assert.Equal([null, "second"], await server.WithDbAsync(db => db.Cards.OrderBy(c => c.Id).Select(c => c.Notes).ToListAsync()));
        Assert.Equal(1, await server.WithDbAsync(db => db.Set<Star>().CountAsync()));
        Assert.True(server.Log.Has("Card 1 cannot be loaded"));
        Assert.Equal(CannotRead, await server.WriteAsync(new TestEntry().Delete("Card:1").Delete("Label:1").Changes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_waits_while_no_row_of_its_table_can_be_loaded()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await StartAsync(database);
        var edit = new TestEntry().Edit("Card:1", new { }, new { notes = "kept" });

        await RunAsync(server, """update "Cards" set "Price" = 1e40""");
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.WriteAsync(edit.Changes));

        // With a single row, only the error tells a column of the wrong type from a bad value.
        await RunAsync(server, """delete from "Cards" where "Id" = 2""");
        Assert.Equal(CannotRead, await server.WriteAsync(new TestEntry().Delete("Card:1").Changes));
        await RunAsync(server, """alter table "Cards" alter "Price" type text using '1'""");
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.WriteAsync(edit.Changes));

        await RunAsync(server, """alter table "Cards" alter "Price" type numeric using 1""");
        Assert.Null(await server.WriteAsync(edit.Changes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_whose_rule_cannot_load_its_parent_is_refused_but_another_error_of_the_rule_makes_it_wait()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await StartAsync(database, cards => cards.Check(async change =>
            (await change.Db.Boards.SingleAsync(b => b.Id == change.After!.BoardId)).Name ?? throw new InvalidOperationException("a bug")));
        await RunAsync(server, """alter table "Boards" alter "Points" drop not null; update "Boards" set "Points" = null where "Id" = 1""");

        Assert.Equal("The server cannot read the Board.", await server.WriteAsync(new TestEntry().Edit("Card:1", new { }, new { notes = "new" }).Changes));
        Assert.Equal("The server cannot read the Board.", await server.WriteAsync(new TestEntry().Add("Card", new { boardId = "Board:1" }).Changes));
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.WriteAsync(new TestEntry().Add("Card", new { boardId = "Board:2" }).Changes));
    }

    private static Task<int> RunAsync(RowsServer<BoardDb> server, string sql) => server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(sql));

    private const string CannotRead = "The server cannot read the Card.";
}
