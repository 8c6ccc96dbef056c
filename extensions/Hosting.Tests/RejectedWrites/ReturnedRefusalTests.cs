using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A restored server refuses a write that it had saved, and Eve brings that write back. Ann's later changes of the item still count.</summary>
[Trait("Category", "Long")]
public sealed class ReturnedRefusalTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Map, false), InlineData(Map, true), InlineData(List, false), InlineData(List, true)]
    public async Task A_removed_item_stays_removed(string name, bool getsNewKey)
    {
        await using var lost = new LostWrites(name) { Write = ann => AddAsync(ann, name, "bad"), WriteUnsent = ann => RemoveBadAsync(ann, name) };
        await lost.RunAsync();
        if (getsNewKey) await lost.SignAnnOutAsync();
        await using (var ann = await lost.ConnectAnnAsync()) Assert.Equal("No.", Assert.Single((await ann.SavedAsync(name)).Refused).Reason);

        await using var eve = await lost.BringBackAsync();

        Assert.Equal([name == Map ? "pen" : "first"], await NamesAsync(lost.Server, name));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Map), InlineData(List)]
    public async Task A_removal_counts_if_it_arrives_after_its_item_and_both_sides_restart_in_between(string name)
    {
        await using var lost = new LostWrites(name)
        {
            PostponesWrites = true,
            Write = ann => AddAsync(ann, name, "bad"),
            WriteUnsent = async ann =>
            {
                await AddAsync(ann, name, "postponed");
                await RemoveBadAsync(ann, name);
            },
        };
        await lost.RunAsync();
        var store = lost.CopyStoreOfAnn();
        await using (var refused = await UserDevice.LogInAsync(lost.Server, "ann", new FileJournal(store)))
        {
            await refused.Peer.Login.OpenAsync(name, default);
            await refused.WhenAsync(state => state.Refused.Count > 0, name);
        }
        await (await lost.BringBackAsync()).DisposeAsync();
        Assert.Contains("bad", await NamesAsync(lost.Server, name));
        await lost.Server.Services.GetRequiredService<HhsStorage>().EndRecoveryAsync();   // Otherwise it could wait for Eve.
        lost.PostponesWrites = false;
        await lost.BackUpAsync();

        await using var ann = await lost.SyncAsync("ann", new() { Bytes = store.Bytes });

        Assert.Equal([name == Map ? "pen" : "first", "postponed"], await NamesAsync(lost.Server, name));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_that_are_made_after_the_refusal_win_if_they_arrive_after_the_refused_writes()
    {
        string[] keys = ["corrected", "removed", "refused again", "untouched"];
        await using var lost = new LostWrites(Map)
        {
            Write = async ann =>
            {
                foreach (string key in keys) await (await ann.MapAsync<Part>(Map)).PutAsync(key, new("bad"));
            },
        };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync("refused again", new("bad"));
        await parts.RemoveAsync("refused again");
        await ann.ReturnAsync(lost.Server);
        await ann.LeaveAsync();
        await parts.PutAsync("corrected", new("good"));
        await parts.PutAsync("removed", new("good"));
        await parts.RemoveAsync("removed");

        await using var eve = await lost.BringBackAsync();
        await ann.ReturnAsync(lost.Server);

        Assert.Equal(["corrected", "pen", "untouched"], (await lost.Server.Parts().ToDictionaryAsync()).Keys.Order());
        Assert.Equal(new("good"), await lost.Server.Parts().GetAsync("corrected"));
        Assert.Empty(await lost.Server.Parts().ConflictsAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false, false), InlineData(true, false), InlineData(false, true), InlineData(true, true)]
    public async Task A_corrected_item_keeps_its_values(bool getsNewKey, bool wasCorrectionSaved)
    {
        await using var lost = new LostWrites(Map)
        {
            Write = async ann =>
            {
                await AddAsync(ann, Map, "bad");
                await EditAsync(ann, "bad", part => part with { Note = "first", Stock = 5 });
                await EditAsync(ann, "pen", part => part with { Name = "bad" });
                if (wasCorrectionSaved) await CorrectAsync(ann);
            },
            WriteUnsent = wasCorrectionSaved ? null : CorrectAsync,
        };
        await lost.RunAsync();
        if (getsNewKey) await lost.SignAnnOutAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();

        Assert.Equal(new("good", "second", 6), await lost.Server.Parts().GetAsync("bad"));
        Assert.Equal(new("pencil"), await lost.Server.Parts().GetAsync("pen"));
        Assert.Empty(await lost.Server.Parts().ConflictsAsync());

        static async Task CorrectAsync(UserDevice device)
        {
            await EditAsync(device, "bad", part => new("good", "second", part.Stock + 1));
            await EditAsync(device, "pen", part => part with { Name = "pencil" });
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task An_undo_counts_once(bool wasUndoSaved)
    {
        var writer = new Writer();
        await using var lost = new LostWrites(Map)
        {
            Write = async ann =>
            {
                var parts = await ann.MapAsync<Part>(Map);
                await writer.DoAsync(async () =>
                {
                    await parts.PutAsync("ink", new("bad"));
                    await parts.UpdateAsync("pen", pen => pen with { Name = "bad", Stock = 5 });
                });
                if (wasUndoSaved) await writer.UndoAsync();
            },
            WriteUnsent = wasUndoSaved ? null : _ => writer.UndoAsync(),
        };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();

        Assert.Equal(new("pen"), Assert.Single(await lost.Server.Parts().ToDictionaryAsync()).Value);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Additions_count_once_if_an_edit_is_replayed_as_a_new_item(bool getsNewKey)
    {
        await using var lost = new LostWrites(Map)
        {
            Write = async ann =>
            {
                await AddAsync(ann, Map, "bad");
                await AddStockAsync(ann, 1);
                await EditAsync(ann, "bad", part => part with { Name = "good", Stock = part.Stock + 10 });
                await AddStockAsync(ann, 100);
            },
            WriteUnsent = ann => AddStockAsync(ann, 1_000),
            BeforeFailure = eve => AddStockAsync(eve, 10_000),
        };
        await lost.RunAsync();
        if (getsNewKey) await lost.SignAnnOutAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();

        Assert.Equal(new("good", Stock: 11_111), await lost.Server.Parts().GetAsync("bad"));
        // Hashes decide which main field wins, so the name needs a field of its own.
        Assert.NotEmpty(await eve.Peer.Loop.GetAsync(() =>
        {
            var map = (ReplicatedRecord)eve.Peer.Replicas.GetOrOpen(eve.IdOf(Map)).Object!;
            return map.View(map.Scope.Log.FrontierVersion).Candidates("bad/name");
        }));

        static async Task AddStockAsync(UserDevice device, int amount) => await (await device.MapAsync<Part>(Map)).AddStockAsync("bad", amount);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Map, false), InlineData(List, true)]
    public async Task A_removed_item_stays_removed_if_its_undo_and_redo_come_back_too(string name, bool getsNewKey)
    {
        var writer = new Writer();
        await using var lost = new LostWrites(name)
        {
            Write = async ann =>
            {
                await writer.DoAsync(() => AddAsync(ann, name, "bad"));
                await writer.UndoAsync();
                await writer.RedoAsync();
            },
            WriteUnsent = ann => RemoveBadAsync(ann, name),
        };
        await lost.RunAsync();
        if (getsNewKey) await lost.SignAnnOutAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();

        Assert.Equal([name == Map ? "pen" : "first"], await NamesAsync(lost.Server, name));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Map), InlineData(List)]
    public async Task A_withdrawal_is_neither_a_changed_item_nor_an_unsaved_key(string name)
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await AddAsync(ann, name, "good");
        await ann.LeaveAsync();
        await AddAsync(ann, name, "bad");
        await RemoveBadAsync(ann, name);
        await ann.ReturnAsync(server, name);

        var counts = await ann.Peer.Loop.GetAsync(() =>
        {
            var record = (ReplicatedRecord)ann.Peer.Replicas.GetOrOpen(ann.IdOf(name)).Object!;
            var log = record.Scope.Log;
            IObjectDelta changes = name == Map ? new MapMessages.Changes() : new ListMessages.Changes();
            var changed = (System.Collections.IEnumerable)changes.Between(record, log.VersionOf(0), log.FrontierVersion)!;
            var unsaved = new UnsavedKeys(table: null).Update(record, Enumerable.Range(0, log.Count))!;
            return (changed.Cast<object>().Count(), unsaved.Added.Count);
        });

        Assert.Equal((1, 1), counts);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_item_stays_if_a_teammate_has_edited_it()
    {
        await using var lost = new LostWrites(Map)
        {
            Write = ann => AddAsync(ann, Map, "bad"),
            WriteUnsent = ann => RemoveBadAsync(ann, Map),
            BeforeFailure = eve => EditAsync(eve, "bad", part => part with { Note = "by eve" }),
        };
        await lost.RunAsync();
        await using var ann = await lost.ConnectAnnAsync();

        await using var eve = await lost.BringBackAsync();

        Assert.Equal(new("bad", "by eve"), await lost.Server.Parts().GetAsync("bad"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_a_restore_the_removal_of_a_refused_item_neither_reveals_its_key_nor_touches_another_item_with_that_key()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        foreach (string key in new[] { "top secret", "taken" })
        {
            await parts.PutAsync(key, new("bad"));
            await parts.RemoveAsync(key);
        }
        await server.Parts().PutAsync("taken", new("by the server"));

        Assert.Equal(2, (await ann.ReturnAsync(server)).Refused.Count);
        Assert.Equal(["by the server"], await NamesAsync(server, Map));
        Assert.Empty(await server.Parts().ConflictsAsync());
        await foreach (var entry in (await server.Parts().RecordAsync()).Object.LogAsync()) Assert.DoesNotContain("top secret", $"{entry.Payload}");
    }

    // Hashes decide the order of the two histories. With a new key, the server usually retries the refused transaction after all others.
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Later_transactions_win_against_a_refused_one(bool getsNewKey)
    {
        await using var lost = new LostWrites(Shops.Name)
        {
            Write = ann => ann.Shop().TransactAsync((shop, tx) => tx.Append(shop.Sales, new Order("bad"))
                .Put(shop.Orders, "removed before", new("ann")).Put(shop.Orders, "removed after", new("ann"))
                .Put(shop.Orders, "edited", new("ann")).Put(shop.Orders, "untouched", new("ann"))),
            WriteUnsent = ann => ann.Shop().TransactAsync((shop, tx) => tx.Remove(shop.Orders, "removed before")),
        };
        await lost.RunAsync();
        if (getsNewKey) await lost.SignAnnOutAsync();
        await using var ann = await lost.ConnectAnnAsync();
        var later = await ann.Shop().TransactAsync((shop, tx) => tx.Remove(shop.Orders, "removed after").Put(shop.Orders, "edited", new("ann", 5)));
        Assert.True(await later.WhenFinalAsync());

        await using var eve = await lost.BringBackAsync();

        var orders = await lost.Server.Shop().ReadAsync(shop => shop.Orders);
        Assert.Equal(["edited", "untouched"], orders.Keys.Order());
        Assert.Equal(5, orders["edited"]!.Count);
    }

    private static async Task AddAsync(UserDevice device, string name, string part)
    {
        if (name == Map) await (await device.MapAsync<Part>(Map)).PutAsync(part, new(part));
        else await (await device.ListAsync<Part>(List)).AddAsync(new(part));
    }

    private static async Task EditAsync(UserDevice device, string key, Func<Part, Part> edit) =>
        await (await device.MapAsync<Part>(Map)).UpdateAsync(key, edit);

    private static async Task RemoveBadAsync(UserDevice device, string name)
    {
        if (name == Map)
        {
            Assert.True(await (await device.MapAsync<Part>(Map)).RemoveAsync("bad"));
            return;
        }
        var steps = await device.ListAsync<Part>(List);
        Assert.True(await steps.RemoveAsync((await steps.ToListAsync()).Single(step => step.Item.Name == "bad").Key));
    }

    private static async Task<string[]> NamesAsync(TeamServer server, string name) =>
        name == Map ? [.. (await server.Parts().ToDictionaryAsync()).Values.Select(part => part.Name).Order()] : await server.Steps().NamesAsync();
}
