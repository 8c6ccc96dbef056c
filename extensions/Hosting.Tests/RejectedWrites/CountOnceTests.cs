using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Node;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A restored server has already judged Ann's writes again, or has changed the permissions, when Eve brings the originals back.</summary>
public sealed class CountOnceTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_addition_and_its_replay_count_once_and_later_edits_win_against_both()
    {
        await using var lost = new LostWrites(Map)
        {
            Write = async ann =>
            {
                var parts = await ann.MapAsync<Part>(Map);
                await parts.PutAsync("ink", new("bad"));
                await parts.UpdateAsync("pen", pen => pen with { Name = "by ann", Note = "first", Stock = pen.Stock + 1 });
                await parts.PutAsync("cap", new("cap"));
            },
            BeforeFailure = async eve => await (await eve.MapAsync<Part>(Map)).UpdateAsync("pen", pen => new("by eve", pen.Note, pen.Stock + 10)),
        };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();
        var parts = await ann.MapAsync<Part>(Map);
        await parts.UpdateAsync("pen", pen => pen with { Note = "second" });
        await parts.RemoveAsync("cap");
        await parts.PutAsync("ink", new("corrected"));
        await ann.SavedAsync(Map);
        await ann.LeaveAsync();
        await parts.UpdateAsync("pen", pen => pen with { Note = "offline", Stock = pen.Stock + 100 });

        await using var eve = await lost.BringBackAsync();
        Assert.Equal(new("by eve", "second", 11), await (await eve.MapAsync<Part>(Map)).GetAsync("pen"));
        Assert.Equal(new("corrected"), await lost.Server.Parts().GetAsync("ink"));
        Assert.Null(await lost.Server.Parts().GetAsync("cap"));
        await ann.ReturnAsync(lost.Server);
        Assert.Equal(new("by eve", "offline", 111), await lost.Server.Parts().GetAsync("pen"));
        Assert.Empty(await lost.Server.Parts().ConflictsAsync());
        Assert.Contains("bad", Assert.Single(await lost.FindingsAsync(RecoveryFindingKind.Other)).Contents);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_list_item_and_its_replay_have_one_place_which_a_later_move_decides()
    {
        await using var lost = new LostWrites(List) { Write = ann => WriteBadAndGoodAsync(ann, List) };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();
        var steps = await ann.ListAsync<Part>(List);
        await steps.MoveAsync((await steps.ToListAsync())[0].Key, 1);
        await ann.SavedAsync(List);

        await using var eve = await lost.BringBackAsync();
        Assert.Equal(["bad", "first", "good"], await lost.Server.Steps().NamesAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_transaction_and_its_replay_count_once_and_a_later_transaction_wins_against_both()
    {
        await using var lost = new LostWrites(Shops.Name)
        {
            Write = async ann =>
            {
                await ann.Shop().SellAsync("bad");
                await ann.Shop().TransactAsync((shop, tx) =>
                    tx.Decrement(shop.Stock, "pen", 2).Put(shop.Orders, "1", new("ann", 2)).Insert(shop.Queue, 0, "ann"));
            },
        };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();
        Assert.True(await (await ann.Shop().TransactAsync((shop, tx) => tx.Put(shop.Orders, "1", new("ann", 5)))).WhenFinalAsync());

        await using var eve = await lost.BringBackAsync();
        Assert.Equal("7 left: bad", await eve.Shop().SummaryAsync());
        Assert.Equal(["ann"], await eve.Shop().ReadAsync(shop => shop.Queue));
        Assert.Equal(5, (await eve.Shop().ReadAsync(shop => shop.Orders))["1"]!.Count);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Map), InlineData(Shops.Name)]
    public async Task An_addition_counts_once_if_a_second_restore_loses_the_correction_and_a_device_brings_it_back(string name)
    {
        await using var lost = new LostWrites(name) { Write = ann => WriteBadAndGoodAsync(ann, name) };
        await lost.RunAsync();
        await (await lost.ConnectAnnAsync()).DisposeAsync();
        var second = await lost.BackUpAsync();
        await using var withCorrection = await lost.BringBackAsync();
        await withCorrection.LeaveAsync();
        var id = withCorrection.IdOf(name);
        var corrected = await (await lost.Server.Node.OpenAsync(id)).LogAsync().ToListAsync();

        await lost.RestoreAsync(second);
        await (name == Map ? lost.Server.Parts().AddStockAsync("pen", 100) : lost.Server.Shop().RestockAsync(100));
        await using var eve = await lost.BringBackAsync();
        await withCorrection.ComeBackAsync(lost.Server);
        await Eventually.Holds(() => corrected.TrueForAll(entry => lost.Server.Node.Journal.Contains(id, entry.Hash)), "the first correction is back");
        if (name == Map) Assert.Equal(101, (await lost.Server.Parts().GetAsync("pen"))!.Stock);
        else Assert.StartsWith("108 left", await lost.Server.Shop().SummaryAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Map), InlineData(Shops.Name)]
    public async Task An_addition_counts_once_if_the_server_crashes_after_any_commit_while_it_gets_the_original_back(string name)
    {
        await using var lost = new LostWrites(name) { Write = ann => WriteBadAndGoodAsync(ann, name) };
        await lost.RunAsync();
        await (await lost.ConnectAnnAsync()).DisposeAsync();
        var crashes = new CrashedStores(lost.Folder);
        await (await lost.BringBackAsync()).DisposeAsync();

        var hadOriginal = new HashSet<bool>();
        foreach (var folder in crashes.AfterEachCommit())
        {
            await lost.RestoreAsync(folder);
            hadOriginal.Add(name == Map ? await lost.Server.Parts().GetAsync("ink") is not null : await lost.Server.Shop().SummaryAsync() != "9 left: good");
            await using var eve = await lost.BringBackAsync();
            await AssertAdditionCountsOnceAsync(lost.Server, name);
        }
        Assert.Equal([false, true], hadOriginal.Order());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Map), InlineData(Shops.Name)]
    public async Task An_addition_counts_once_if_one_instance_has_saved_its_replay_and_another_gets_the_original_back(string name)
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var cluster = new PostgresInstances();
        await using var lost = new LostWrites(name) { Write = ann => WriteBadAndGoodAsync(ann, name), Cluster = cluster };
        await lost.RunAsync();
        await using var second = await lost.AddInstanceAsync();
        await using var ann = await lost.ConnectAnnAsync();
        Assert.Equal("No.", Assert.Single((await ann.SavedAsync(name)).Refused).Reason);

        await using var eve = await lost.BringBackAsync(second);
        await AssertAdditionCountsOnceAsync(lost.Server, name);
        await AssertAdditionCountsOnceAsync(second, name);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_sale_that_is_replayed_with_a_new_key_lowers_the_stock_once()
    {
        await using var lost = new LostWrites(Shops.Name) { Write = ann => ann.Shop().SellAsync("good") };
        await lost.RunAsync();
        await lost.SignAnnOutAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();
        Assert.StartsWith("9 left", await eve.Shop().SummaryAsync());
        // The revocation of the old key may roll the original back. Otherwise the log of sales has both.
        int sales = (await eve.Shop().ReadAsync(shop => shop.Sales)).Count;
        Assert.Equal(sales - 1, (await lost.FindingsAsync(RecoveryFindingKind.CountedTwice)).Count());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_report_names_both_entries_of_a_log_item_that_counts_twice()
    {
        await using var lost = new LostWrites(Log) { Write = ann => WriteBadAndGoodAsync(ann, Log) };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();
        var finding = Assert.Single(await lost.FindingsAsync(RecoveryFindingKind.CountedTwice));
        var copies = (await (await lost.Server.Node.OpenAsync(eve.IdOf(Log))).LogAsync().ToListAsync())
            .FindAll(entry => $"{entry.Payload}".Contains("good", StringComparison.Ordinal));
        Assert.Equal(2, copies.Count(entry => finding.Description.Contains($"{entry.Hash}", StringComparison.Ordinal)));
        Assert.Contains("good", finding.Contents);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Map), InlineData(List), InlineData(Log), InlineData(Shops.Name)]
    public async Task Saved_writes_count_once_if_the_restored_server_has_removed_their_author_before_they_are_back(string name)
    {
        await using var lost = new LostWrites(name) { Write = ann => WriteBadAndGoodAsync(ann, name) };
        await lost.RunAsync();
        await lost.Server.GiveAsync("ann", Access.None, name);

        await using var eve = await lost.BringBackAsync();
        await AssertBothCountAsync(lost.Server, name);
        await eve.WhenAsync(state => state is { Unsaved: 0, Rejected: [], Refused: [] }, name);
        await using var again = await lost.BringBackAsync();
        await AssertBothCountAsync(lost.Server, name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saved_writes_count_once_if_their_author_signs_out_before_they_are_back_and_her_other_device_offers_them_again()
    {
        await using var lost = new LostWrites(Map)
        {
            Write = ann => WriteBadAndGoodAsync(ann, Map),
            BeforeFailure = async eve => await (await eve.MapAsync<Part>(Map)).AddStockAsync("pen", 10),
        };
        await lost.RunAsync();
        await lost.SignAnnOutAsync();

        await using var eve = await lost.BringBackAsync();
        await AssertBothCountAsync(lost.Server, Map, stock: 11);
        await eve.WhenAsync(state => state is { Unsaved: 0, Rejected: [] }, Map);
        await using var ann = await lost.ConnectAnnAsync();
        Assert.True(await ann.SavedAsync(Map) is { Rejected: [], Refused: [] });
        await AssertBothCountAsync(lost.Server, Map, stock: 11);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task Without_a_check_an_ignored_addition_counts_once_after_its_replay_although_a_teammate_has_added_to_it(bool isReplayFirst)
    {
        await using var lost = new LostWrites(Map)
        {
            IsMapChecked = false,
            Write = async ann => await (await ann.MapAsync<Part>(Map)).AddStockAsync("pen", 1),
            BeforeFailure = async eve => await (await eve.MapAsync<Part>(Map)).AddStockAsync("pen", 10),
        };
        await lost.RunAsync();
        await lost.SignAnnOutAsync();

        await using var first = await (isReplayFirst ? lost.ConnectAnnAsync() : lost.BringBackAsync());
        await using var second = await (isReplayFirst ? lost.BringBackAsync() : lost.ConnectAnnAsync());

        Assert.Equal(11, (await lost.Server.Parts().GetAsync("pen"))!.Stock);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task A_saved_write_that_a_returning_revocation_voids_is_reported_and_leaves_its_counter(bool isChecked)
    {
        LostWrites lost = null!;
        await using var _ = lost = new(Map)
        {
            IsMapChecked = isChecked,
            Write = async ann => await (await ann.MapAsync<Part>(Map)).AddStockAsync("pen", 1),
            BeforeFailure = _ => lost.Server.GiveAsync("ann", Access.None, Map),
        };
        await lost.RunAsync();
        await using (var ann = await lost.ConnectAnnAsync())
        {
            await (await ann.MapAsync<Part>(Map)).UpdateAsync("pen", pen => pen with { Note = "after the restore", Stock = pen.Stock + 10 });
            await ann.SavedAsync(Map);
        }
        await lost.Server.Parts().AddStockAsync("pen", 100);

        await using var eve = await lost.BringBackAsync();

        Assert.Equal(new("pen", Note: "", Stock: 101), await lost.Server.Parts().GetAsync("pen"));
        var finding = Assert.Single(await lost.FindingsAsync(RecoveryFindingKind.WriteNotApplied));
        Assert.Equal(Map, finding.Collection);
        Assert.Contains("after the restore", finding.Contents);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(0), InlineData(1)]
    public async Task The_correction_of_a_voided_addition_does_not_bring_back_the_voided_value_that_it_started_from(int laterAmount)
    {
        LostWrites lost = null!;
        await using var _ = lost = new(Map) { Write = _ => Task.CompletedTask, BeforeFailure = _ => lost.Server.GiveAsync("ann", Access.None, Map) };
        await lost.RunAsync();
        await using (var ann = await lost.ConnectAnnAsync())
        {
            var parts = await ann.MapAsync<Part>(Map);
            await parts.PutAsync("pen", new("pen", Stock: 100));
            await parts.AddStockAsync("pen", 5);
            await ann.SavedAsync(Map);
        }
        await lost.Server.Parts().AddStockAsync("pen", laterAmount);

        await using var eve = await lost.BringBackAsync();

        Assert.Equal(laterAmount, (await lost.Server.Parts().GetAsync("pen"))!.Stock);
    }

    private static async Task AssertAdditionCountsOnceAsync(TeamServer server, string name)
    {
        if (name == Map) Assert.Equal(1, (await server.Parts().GetAsync("pen"))!.Stock);
        else Assert.StartsWith("8 left", await server.Shop().SummaryAsync());
    }

    private static async Task AssertBothCountAsync(TeamServer server, string name, int stock = 1)
    {
        if (name == Map) Assert.Equal(("bad", stock), ((await server.Parts().GetAsync("ink"))?.Name, (await server.Parts().GetAsync("pen"))!.Stock));
        else if (name == List) Assert.Equal(["good", "bad", "first"], await server.Steps().NamesAsync());
        else if (name == Log) Assert.Equal(2, await server.Events().CountAsync());
        else Assert.Equal("8 left: bad, good", await server.Shop().SummaryAsync());
    }

    private static async Task WriteBadAndGoodAsync(UserDevice device, string name)
    {
        foreach (string text in new[] { "bad", "good" })
        {
            if (name == Shops.Name) await device.Shop().SellAsync(text);
            else if (name == Log) await (await device.LogAsync<Part>(Log)).AppendRangeAsync([new(text)]);
            else if (name == List) await (await device.ListAsync<Part>(List)).InsertAsync(0, new(text));
            else if (text == "bad") await (await device.MapAsync<Part>(Map)).PutAsync("ink", new(text));
            else await (await device.MapAsync<Part>(Map)).AddStockAsync("pen", 1);
        }
    }
}
