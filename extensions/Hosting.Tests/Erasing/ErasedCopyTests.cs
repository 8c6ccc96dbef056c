using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>Data that the server erases leaves no trace in the folders of apps.</summary>
public sealed class ErasedCopyTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("forget"), InlineData("delete"), InlineData("lose access")]
    public async Task Erased_data_and_its_photo_vanish_from_the_disks_of_a_connected_app_and_of_an_app_that_edited_them_offline(string way)
    {
        using DataFolder ofAnn = new(), ofEve = new();
        await using var server = await StartAsync(wipes: true);
        byte[] content = [.. Enumerable.Range(0, 100_000).Select(i => (byte)(i % 251))];
        Attachment photo, other;
        await using (var first = StartApp(ofEve, TeamServer.TokenOf("eve")))
        {
            var parts = first.Map(Map, PartsJson.Default.Part);
            photo = await first.Attachments.AddAsync(new MemoryStream(content), "house.jpg");
            other = await first.Attachments.AddAsync(new MemoryStream([1, 2, 3]), "keeps the file of pieces long");
            await parts.PutAsync("customer", new("Acme Ltd", Photo: photo));
            await parts.UpdateAsync("customer", part => part with { Note = "bad" });
            Assert.True(await first.SyncAsync(Hang.Wait));
        }
        await using (var offline = StartApp(ofEve, "expired"))
            await offline.Map(Map, PartsJson.Default.Part).UpdateAsync("customer", part => part with { Note = "call back" });
        var traces = new StoreTraces("Acme Ltd").WithFile(photo, content);
        Assert.NotEmpty(traces.InFolder(ofEve.Path));

        await using (var ann = StartApp(ofAnn, TeamServer.TokenOf("ann")))
        {
            var parts = ann.Map(Map, PartsJson.Default.Part);
            await using (var stream = await ann.Attachments.OpenAsync((await parts.GetAsync("customer"))!.Photo!)) await stream.CopyToAsync(Stream.Null);
            await EraseAsync(server, way);
            await Eventually.Holds(async () => await parts.CountAsync() == 0, "the open map is empty");
            Assert.True(await ann.SyncAsync(Hang.Wait));
        }
        await using (var eve = StartApp(ofEve, TeamServer.TokenOf("eve")))
        {
            Assert.True(await eve.SyncAsync(Hang.Wait));
            Assert.Equal(["bad", "call back"], (await eve.RejectedAsync(Map, PartsJson.Default.Part)).Select(write => write.Item!.Note));
            await using var kept = await eve.Attachments.OpenAsync(other);
            await kept.CopyToAsync(Stream.Null);
        }
        Assert.Empty(traces.InFolder(ofAnn.Path));
        Assert.Empty(traces.InFolder(ofEve.Path));

        HhsPeer StartApp(DataFolder folder, string token) =>
            new() { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(token) };
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_write_is_rejected_if_its_collection_was_deleted_and_created_again()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("old", new("old"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync("late", new("late"));
        await server.PartMaps().DeleteAsync("a");
        await server.Parts().PutAsync("new", new("new"));

        Assert.Equal("late", Assert.Single((await ann.ReturnAsync(server)).Refused).Key);
        await parts.PutAsync("next", new("next"));
        await ann.SavedAsync(Map);
        Assert.Equal(["new", "next"], (await server.Parts().ToDictionaryAsync()).Keys.Order());
        Assert.Equal(2, await parts.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_wiped_collection_syncs_again_when_the_user_regains_access()
    {
        await using var server = await StartAsync(wipes: true);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await parts.PutAsync("pen", new("pen"));
        await ann.SavedAsync(Map);
        await server.GiveAsync("ann", Access.None, Map);
        await ann.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Online }, Map);
        Assert.Equal(0, await parts.CountAsync());
        await Assert.ThrowsAsync<HhsException>(() => parts.AddAsync(new("late")));

        await server.GiveAsync("ann", Access.Write, Map);
        await ann.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online }, Map);
        await parts.AddStockAsync("pen", 1);
        Assert.True(await ann.SavedAsync(Map) is { Rejected: [], Refused: [] });
        Assert.Equal(1, (await server.Parts().GetAsync("pen"))!.Stock);

        // The first write has a former key by now, and must count as saved in the next generation too.
        await server.PartMaps().ForgetHistoryAsync("a");
        await parts.AddStockAsync("pen", 1);
        Assert.Empty((await ann.SavedAsync(Map)).Refused);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_photo_of_a_dismissed_rejected_write_stays_on_the_device_until_the_collection_is_deleted()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("pen", new("pen"));
        await server.PartMaps().ForgetHistoryAsync("a");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var photo = await ann.AttachAsync();
        await (await ann.MapAsync<Part>(Map)).AddAsync(new("bad", Photo: photo));
        Assert.Single((await ann.SavedAsync(Map)).Refused);
        await ann.DismissAsync();
        await ann.SavedAsync(Map);
        Assert.True(ann.Has(photo.Id));

        await server.PartMaps().DeleteAsync("a");
        await ann.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Online }, Map);
        Assert.False(ann.Has(photo.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_wipe_an_unsent_photo_is_listed_as_rejected_without_the_other_values_of_its_item()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        var photo = await ann.AttachAsync();
        await parts.PutAsync("job", new("Acme Ltd", Photo: photo));

        // The server's confirmation and its order to wipe are given directly, because a real connection would upload the photo in between.
        var write = Assert.Single(await ann.Peer.Loop.GetAsync(() =>
        {
            var (login, log) = (ann.Peer.Login, ann.Peer.Replicas.GetOrOpen(ann.IdOf(Map)).Local!.Replica.Log);
            login.Find(Map)!.UpdateSaved(log.Frontier, log);
            login.Copies.OnGone(new(Map, "no access"));
            return login.ListRejected(ann.IdOf(Map));
        }));
        Assert.Equal(photo, Assert.Single(Attachment.FindIn(write.Item!)));
        Assert.DoesNotContain("Acme", $"{write.Item}");
    }

    private static async Task EraseAsync(TeamServer server, string way)
    {
        if (way == "forget") await server.Parts().RemoveAsync("customer");
        await (way switch
        {
            "forget" => server.PartMaps().ForgetHistoryAsync("a"),
            "delete" => server.PartMaps().DeleteAsync("a"),
            _ => Task.WhenAll(server.GiveAsync("ann", Access.None, Map), server.GiveAsync("eve", Access.None, Map)),
        });
    }
}
