using static Hhs.EntityFrameworkCore.Tests.Writing.BoardDb;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>Each edit has seen the values from the start, as on a device that is offline.</summary>
[Trait("Category", "Long")]
public sealed class OwnEffectTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task The_effects_of_a_users_own_rules_and_cascades_are_no_conflict_but_those_of_another_user_are(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database, cards => cards.Check(async change =>
        {
            if (change.After?.Status == change.Before?.Status) return null;
            change.After!.Notes += $"[{change.After.Status}]";
            (await change.Db.Boards.FindAsync(2))!.Points++;
            return null;
        }));

        // Two effects in a row, on the written row and on one that is not its parent.
        await AnswersAsync(null, SetStatus(1, null, "a"));
        await AnswersAsync(null, SetStatus(1, "a", "b"));
        await AnswersAsync("Notes was changed meanwhile.", new TestEntry(rep: 2).Edit("Card:1", new { }, new { notes = "Bob's" }));
        await AnswersAsync("Points was changed meanwhile.", SetPoints(2, 0, 10, rep: 2));
        await AnswersAsync(null, new TestEntry().Edit("Card:1", new { }, new { notes = "Ann's" }));
        await AnswersAsync(null, SetPoints(2, 0, 10));

        // Another user's change between two of her own is not hidden.
        await AnswersAsync(null, SetStatus(1, "b", "c"));
        await AnswersAsync(null, SetPoints(2, 11, 20, rep: 2));
        await AnswersAsync(null, SetStatus(1, "c", "d"));
        await AnswersAsync("Points was changed meanwhile.", SetPoints(2, 10, 30));

        // The effect and the edit are in one transaction.
        await AnswersAsync(null, SetStatus(2, null, "a").Edit("Board:2", new { points = 21 }, new { points = 40 }));
        await AnswersAsync("Points was changed meanwhile.", SetStatus(2, "a", "b").Edit("Board:2", new { points = 39 }, new { points = 50 }));

        // The database unlinks the cards of a deleted lane.
        await AnswersAsync(null, new TestEntry().Delete("Lane:1"));
        await AnswersAsync(null, new TestEntry().Edit("Card:1", new { laneId = "Lane:1" }, new { laneId = "Lane:2" }));
        await AnswersAsync("LaneId was changed meanwhile.", new TestEntry(rep: 2).Edit("Card:2", new { laneId = "Lane:1" }, new { laneId = "Lane:2" }));

        Assert.Equal(40, await server.WithDbAsync(db => db.Boards.MaxAsync(b => b.Points)));

        async Task AnswersAsync(string? reason, TestEntry entry) => Assert.Equal(reason, await server.WriteAsync(entry.Changes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_effects_of_a_trigger_on_the_row_and_its_parent_are_no_conflict_for_an_offline_device()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("""
            create trigger added after insert on Cards begin update Boards set Points = Points + 1 where Id = new.BoardId; end;
            create trigger moved after update of Status on Cards begin update Cards set Notes = new.Status where Id = new.Id; end
            """));
        await using var ann = await server.DeviceAsync("1");
        await ann.GoOfflineAsync();

        string card = await ann.AddAsync("Card", new() { ["boardId"] = "Board:1" });
        await ann.AddAsync("Card", new() { ["boardId"] = "Board:1" });
        await ann.SetAsync(card, "status", "done");
        await ann.SetAsync(card, "notes", "mine");
        await ann.SetAsync("Board:1", "points", 9);

        Assert.Empty(await ann.ReasonsAsync());
        Assert.Equal("mine", await server.WithDbAsync(db => db.Cards.Where(c => c.Status == "done").Select(c => c.Notes).SingleAsync()));
        Assert.Equal(9, await server.WithDbAsync(db => db.Boards.MaxAsync(b => b.Points)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_receipt_notes_the_effects_on_only_1000_other_rows()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.AddRange(Enumerable.Range(0, SideEffects.OtherRowsMax).Select(_ => new Card("") { BoardId = 1, LaneId = 1 })));

        Assert.Null(await server.WriteAsync(new TestEntry().Delete("Lane:1").Changes));

        string hashes = await server.WithDbAsync(db => db.Set<HhsWrite>().Select(receipt => receipt.Hashes!).SingleAsync());
        Assert.Equal(1000, hashes.Split(' ').Count(word => word.Split(':').Length == 3));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Another_form_of_one_value_is_no_conflict_and_no_edit()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("update Cards set Code = 'ab', Price = '2.0'"));

        // The entity's constructor turns the stored code into upper case.
        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Card:1", new { code = "ab" }, new { code = "CD" }).Changes));
        Assert.Equal("Code was changed meanwhile.", await server.WriteAsync(new TestEntry().Edit("Card:2", new { code = "x" }, new { code = "CD" }).Changes));

        // A put of the whole item spells the former price in another way.
        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Card:1", new { price = "1.50" }, new { price = 1.5, notes = "put" }).Changes));
        var card = await server.WithDbAsync(db => db.Cards.SingleAsync(c => c.Id == 1));
        Assert.Equal(("CD", 2m, "put"), (card.Code, card.Price, card.Notes));
    }

    private static TestEntry SetStatus(int card, string? seen, string status) => new TestEntry().Edit($"Card:{card}", new { status = seen }, new { status });

    private static TestEntry SetPoints(int board, int seen, int points, int rep = 1) =>
        new TestEntry(rep).Edit($"Board:{board}", new { points = seen }, new { points });
}
