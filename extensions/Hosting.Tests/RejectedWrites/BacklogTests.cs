using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A backlog with many refusals needs few rounds, and each write gets the verdict of its place in the order.</summary>
public sealed class BacklogTests
{
    // A request to the collection during a check can make a verdict doubtful, which costs another round.
    private const int Count = 40, RoundsMax = 3;

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Count, 2), InlineData(1_100, 1)]
    public async Task Refused_additions_need_few_rounds(int count, int refuseEvery)
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        for (int i = 0; i < count; i++) await parts.PutAsync($"{i}", new(i % refuseEvery == 0 ? "bad" : "good"));

        Assert.Equal(count / refuseEvery, (await ann.ReturnAsync(server)).Refused.Count);
        Assert.Equal(count - (count / refuseEvery), await server.Parts().CountAsync());
        AssertFewRounds(ann);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Refused_edits_and_increments_of_one_item_need_few_rounds()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("pen", new("pen"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        for (int i = 0; i < Count; i++)
        {
            await parts.UpdateAsync("pen", pen => pen with { Note = "bad" });
            await parts.AddStockAsync("pen", 1);
            await parts.UpdateAsync("pen", pen => pen with { Note = $"{i}" });
            await parts.AddStockAsync("pen", -1_000);
        }
        await server.Parts().AddStockAsync("pen", 5);

        Assert.Equal(2 * Count, (await ann.ReturnAsync(server)).Refused.Count);
        Assert.Equal(new("pen", $"{Count - 1}", Count + 5), await server.Parts().GetAsync("pen"));
        AssertFewRounds(ann);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Refused_inserts_moves_and_removals_in_a_list_need_few_rounds()
    {
        await using var server = await StartAsync();
        var frozen = await server.Steps().AddRangeAsync(Enumerable.Repeat(new Part("frozen"), Count));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var steps = await ann.ListAsync<Part>(List);
        await ann.LeaveAsync();
        for (int i = 0; i < Count; i++)
        {
            await steps.AddAsync(new("bad"));
            await steps.AddAsync(new($"{i}"));
            await (i % 2 == 0 ? steps.MoveAsync(frozen[i], Count) : steps.RemoveAsync(frozen[i]));
        }

        Assert.Equal(2 * Count, (await ann.ReturnAsync(server, List)).Refused.Count);
        string[] names = await server.Steps().NamesAsync();
        Assert.Equal([.. Enumerable.Repeat("frozen", Count), .. Enumerable.Range(0, Count).Select(i => $"{i}")], names);
        AssertFewRounds(ann);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Refused_transactions_need_few_rounds_and_a_sale_counts_on_the_restocking_before_it()
    {
        await using var server = await Shops.StartAsync(Shops.NotSoldOut);
        await server.Shop().RestockAsync(1);
        await server.Shop().SellAsync("bob");
        await using var ann = await server.EnterAsync("ann");
        await ann.LeaveAsync();
        for (int i = 0; i < Count; i++)
        {
            await ann.Shop().SellAsync("too early", requiresStock: false);
            await ann.Shop().RestockAsync(1);
            await ann.Shop().SellAsync("ann", requiresStock: false);
        }

        await ann.ComeBackAsync(server);
        await ann.RejectedTransactionsAsync(Count);
        Assert.Equal($"0 left: bob, {string.Join(", ", Enumerable.Repeat("ann", Count))}", await server.Shop().SummaryAsync());
        AssertFewRounds(ann);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_fails_only_because_of_a_write_that_is_refused_later_is_saved()
    {
        // Ann's first sale passes when the server looks ahead. The rule changes before its replay arrives.
        int firstSaleChecks = 0;
        await using var server = await StartWithAsync((Change<Part> change) => change.After switch
        {
            { Name: "bad" } or { Stock: < 0 } => "No.",
            { Note: "first", Stock: 0 } when ++firstSaleChecks > 1 => "Not any more.",
            _ => null,
        });
        await server.Parts().PutAsync("pen", new("pen", Stock: 1));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync("other", new("bad"));
        await parts.UpdateAsync("pen", pen => pen with { Note = "first", Stock = pen.Stock - 1 });
        await parts.UpdateAsync("pen", pen => pen with { Note = "second", Stock = pen.Stock - 1 });

        Assert.Equal(["No.", "Not any more."], (await ann.ReturnAsync(server)).Refused.Select(write => write.Reason));
        Assert.Equal(new("pen", "second"), await server.Parts().GetAsync("pen"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_check_that_reads_its_own_collection_sees_the_good_writes_between_refused_ones()
    {
        // A part's note names the part that must exist.
        await using var server = await StartWithAsync(async (Change<Part> change, IReplicatedMaps<Part> maps) =>
            change.After!.Note is { Length: > 0 } needed && await maps["a"].GetAsync(needed) is null ? "It is missing." : null);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        foreach (var (key, needed) in new[] { ("a", "nothing"), ("b", ""), ("c", "b"), ("d", "a"), ("e", "c") }) await parts.PutAsync(key, new(key, needed));

        Assert.Equal(["a", "d"], (await ann.ReturnAsync(server)).Refused.Select(write => write.Key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_is_not_refused_because_of_an_undo_that_goes_with_a_refused_write()
    {
        await using var server = await StartWithAsync((Change<Part> change) => change.After is { Stock: < 0 or > 100 } ? "No." : null);
        await server.Parts().PutAsync("pen", new("pen", Stock: 80));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        var writer = new Writer();
        await parts.AddStockAsync("pen", 10);
        await parts.PutAsync("other", new("other", Stock: -1));
        await parts.AddStockAsync("pen", 5);
        await writer.DoAsync(() => parts.AddStockAsync("pen", 50));
        await writer.UndoAsync();
        await parts.AddStockAsync("pen", -95);

        Assert.Equal(2, (await ann.ReturnAsync(server)).Refused.Count);
        Assert.Equal(0, (await server.Parts().GetAsync("pen"))!.Stock);
    }

    private static Task<TeamServer> StartWithAsync(Delegate check) =>
        new TeamServer { Callback = () => Access.Write, Collections = hhs => hhs.AddMaps<Part>("parts").Check(check) }.StartAsync();

    // The device replays its backlog after each round.
    private static void AssertFewRounds(UserDevice device) => Assert.All(
        device.Heard.OfType<LoginMessage.Refused>().Where(refused => !refused.More).CountBy(refused => refused.Name),
        rounds => Assert.InRange(rounds.Value, 1, RoundsMax));
}
