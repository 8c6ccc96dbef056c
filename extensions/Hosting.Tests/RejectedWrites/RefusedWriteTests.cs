using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A device loses only the writes that the server refuses.</summary>
public sealed class RefusedWriteTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Edits_and_increments_after_a_refused_write_are_saved_once_without_the_refused_values()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("pen", new("pen", Stock: 5));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.UpdateAsync("pen", part => part with { Note = "bad" });
        await parts.UpdateAsync("pen", part => part with { Name = "blue pen" });
        await parts.AddStockAsync("pen", -9);
        await parts.AddStockAsync("pen", -2);
        await parts.PutAsync(new Dictionary<string, Part> { ["ink"] = new("ink"), ["x"] = new("bad"), ["pad"] = new("pad") });

        var state = await ann.ReturnAsync(server);
        Assert.Equal([("pen", "Bad word."), ("pen", "Sold out."), ("x", "Bad word.")], state.Refused.Select(write => (write.Key, write.Reason)));
        Dictionary<string, Part> expected = new() { ["pen"] = new("blue pen", Stock: 3), ["ink"] = new("ink"), ["pad"] = new("pad") };
        Assert.Equal(expected, await server.Parts().ToDictionaryAsync());
        Assert.Equal(expected, await parts.ToDictionaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_item_is_saved_once_it_is_corrected_and_removing_a_refused_item_causes_no_further_refusal()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync("pen", new("bad", "bad", Stock: 4));
        await parts.UpdateAsync("pen", part => part with { Name = "pen" });
        await parts.UpdateAsync("pen", part => part with { Note = "fine" });
        await parts.PutAsync("gone", new("bad"));
        await parts.RemoveAsync("gone");

        Assert.Equal(["pen", "pen", "gone"], (await ann.ReturnAsync(server)).Refused.Select(write => write.Key));
        Assert.Equal(new("pen", "fine", 4), Assert.Single(await server.Parts().ToDictionaryAsync()).Value);
        await foreach (var entry in (await server.Parts().RecordAsync()).Object.LogAsync()) Assert.DoesNotContain("\"bad\"", $"{entry.Payload}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_reapplied_after_the_refusal_of_an_earlier_write_keeps_its_time_and_its_conflict()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("pen", new("pen"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync("ink", new("ink"));
        await parts.AddAsync(new("bad"));
        await parts.UpdateAsync("pen", part => part with { Note = "by ann" });
        await parts.PutAsync("pad", new("pad"));
        var written = (await parts.AuthorsAsync())["pad"];
        await server.Parts().UpdateAsync("pen", part => part with { Note = "by the server" });

        Assert.Single((await ann.ReturnAsync(server)).Refused);
        Assert.Single(await server.Parts().ConflictsAsync());
        Assert.NotNull(written.Time);
        Assert.Equal(written, (await parts.AuthorsAsync())["pad"]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_list_keeps_its_order_when_a_move_a_removal_and_an_insert_are_refused()
    {
        await using var server = await StartAsync();
        var keys = await server.Steps().AddRangeAsync([new("a"), new("frozen"), new("b"), new("c")]);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var steps = await ann.ListAsync<Part>(List);
        await ann.LeaveAsync();
        await steps.MoveAsync(keys[1], 3);
        await steps.AddAsync(new("last"));
        await steps.RemoveAsync(keys[1]);
        await steps.InsertAsync(2, new("bad"));
        await steps.InsertAsync(3, new("behind b"));
        await steps.MoveAsync(keys[3], 0);
        await steps.RemoveAsync(keys[0]);

        Assert.Equal(["It is frozen.", "It is frozen.", "Bad word."], (await ann.ReturnAsync(server, List)).Refused.Select(write => write.Reason));
        Assert.Equal(["c", "frozen", "b", "behind b", "last"], await server.Steps().NamesAsync());
        Assert.Equal(await server.Steps().NamesAsync(), await steps.NamesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_appends_between_refusals_arrive_in_order_on_one_connection()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var events = await ann.LogAsync<Part>(Log);
        await Task.WhenAll(Enumerable.Range(0, 60).Select(i => events.AppendAsync(i % 3 == 0 ? new("good", Stock: i / 3) : new("bad"))));

        Assert.Equal(40, (await ann.SavedAsync(Log)).Refused.Count);
        Assert.Equal(Enumerable.Range(0, 20), (await server.Events().ReadAsync()).Select(each => each.Item!.Stock));
        Assert.Single(ann.Heard.OfType<LoginMessage.Welcome>());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_photo_stays_on_the_device_until_it_is_dismissed_and_a_replayed_photo_arrives()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        var (refused, replayed) = (await ann.AttachAsync(100), await ann.AttachAsync(200));
        await parts.AddAsync(new("bad", Photo: refused));
        await parts.AddAsync(new("good", Photo: replayed));

        await ann.ReturnAsync(server);
        Assert.True(server.Node.Journal.Contains(replayed.Id, replayed.Id));
        Assert.False(server.Node.Journal.Contains(refused.Id, refused.Id));
        IAttachmentManager files = ann.Peer.Attachments;
        Assert.Equal(0, (await files.FreeForAppAsync(default)).Count);
        await ann.DismissAsync();
        await ann.Peer.Login.CheckSignOutAsync();
        await Eventually.Holds(async () => (await files.FreeForAppAsync(default)).Count == 1, "the photo is freed, once no scan is running");
        Assert.False(ann.Has(refused.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_is_refused_before_the_sync_state_is_refreshed_is_never_shown_as_saved()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        var beforeWrite = await ann.SavedAsync(Map);
        await ann.LeaveAsync();
        await parts.AddAsync(new("bad", Photo: await ann.AttachAsync()));

        await ann.Peer.Loop.InvokeAsync(() =>
        {
            var collection = ann.Peer.Login.Find(Map)!;
            collection.Published.TryFinishRefresh(collection.Published.BeginRefresh(), new(beforeWrite.Access, beforeWrite.Unsaved), isCurrent: true);
            ann.Peer.Login.Replayers.Of(collection).Add(new(Map, ann.Peer.Replicas.GetOrOpen(ann.IdOf(Map)).Local!.Replica.Log.Frontier[0], "", "No.", More: false));
            ann.Peer.Login.States.ReplayAndRefresh(collection);
            Assert.False(collection.State is { Unsaved: 0, Refused: [] });
        });
        await ann.WhenAsync(state => state is { Unsaved: 0, Refused.Count: 1 }, Map);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Access.Read, false), InlineData(Access.None, false), InlineData(Access.None, true)]
    public async Task Writes_made_without_access_are_reported_once_and_do_not_block_writes_after_a_new_grant(Access lowered, bool dismisses)
    {
        await using var server = await StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var parts = await eve.MapAsync<Part>(Map);
        await eve.LeaveAsync();
        await server.GiveAsync("eve", lowered, Map);
        await parts.PutAsync("late", new("late"));
        await eve.ReturnAsync(server);
        if (dismisses) await eve.DismissAsync();

        await server.GiveAsync("eve", Access.Write, Map);
        await eve.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online }, Map);
        await parts.PutAsync("next", new("next"));
        var state = await eve.SavedAsync(Map);
        Assert.Equal(["next"], (await server.Parts().ToDictionaryAsync()).Keys);
        Assert.Equal((0, dismisses ? 0 : 1), (state.Rejected.Count, state.Refused.Count));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_gets_typed_rejected_writes_that_survive_a_restart_and_prevent_signing_out()
    {
        using var folder = new DataFolder();
        await using var server = await StartAsync();
        await server.Parts().PutAsync("ice", new("frozen"));
        await using (var first = StartApp(TeamServer.TokenOf("ann")))
        {
            var parts = first.Map(Map, PartsJson.Default.Part);
            await parts.PutAsync("pen", new("pen", Stock: -1));
            await parts.RemoveAsync("ice");
            Assert.True(await first.SyncAsync(Hang.Wait));
        }

        await using var hhs = StartApp("expired");
        Assert.Contains("rejected", (await Assert.ThrowsAsync<HhsException>(() => hhs.SignOutAsync())).Message);
        List<(Part?, string)> shown = [];
        foreach (var write in await hhs.RejectedAsync("parts/a", PartsJson.Default.Part))
            Show(write.Item, write.Reason);   // Item is null if write.IsRemoved
        await hhs.DismissRejectedAsync("parts/a");
        Assert.Equal([(new("pen", Stock: -1), "Sold out."), (null, "It is frozen.")], shown);
        await hhs.SignOutAsync();

        void Show(Part? item, string reason) => shown.Add((item, reason));

        HhsPeer StartApp(string token) => new() { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(token) };
    }
}
