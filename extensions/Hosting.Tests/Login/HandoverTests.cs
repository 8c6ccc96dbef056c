using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Hosting.Tests.Login.Replay;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A user loses her access just after the server has stored her writes. Those writes stay saved, and their files still arrive.</summary>
public sealed class HandoverTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("callback", false), InlineData("refresh", true), InlineData("revoke", false), InlineData("revoke", true)]
    [InlineData("delete user", true), InlineData("read", false), InlineData("forget", false), InlineData("forget", true)]
    public async Task A_device_that_loses_access_learns_which_writes_were_saved_and_uploads_only_their_files(string way, bool wipes)
    {
        await using var server = await StartAsync(isChecked: false, wipes: wipes);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        Attachment photo = await ann.AttachAsync(300_000), late = await ann.AttachAsync();
        await parts.PutAsync("job", new("pump", Photo: photo));
        await DeliverWithoutAnswerAsync(ann, server);
        await parts.PutAsync("late", new("late", Photo: late));
        await EndRightAsync(server, way);

        await ann.ComeBackAsync(server);
        await WaitUntilSettledAsync(ann);
        Assert.True(await HasAsync(server, photo));
        Assert.False(await HasAsync(server, late));
        Assert.Equal(["late"], await RejectedKeysAsync(ann));
        await Eventually.Holds(() => ann.Has(photo.Id) != wipes, "only a wiped device frees the photo");
        if (way is "revoke" or "delete user") await Eventually.Holds(() => ann.Peer.Peers is [{ IsConnected: false }], "the server has closed the socket");
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("refresh", false), InlineData("refresh", true), InlineData("revoke", true)]
    public async Task A_file_that_the_server_cannot_take_yet_stays_unsaved_through_restarts(string way, bool wipes)
    {
        using var folder = new DataFolder();
        var (journal, token) = (new MemoryJournal(), TeamServer.TokenOf("ann"));
        Attachment photo;
        await using (var full = await StartInAsync(folder, wipes, fetchMax: 1))
        {
            full.Rights[("ann", Map)] = Access.Write;
            await using var before = await UserDevice.LogInAsync(full, "ann", journal, token);
            var parts = await before.MapAsync<Part>(Map);
            photo = await before.AttachAsync();
            await parts.PutAsync("job", new("pump", Photo: photo));
            await Eventually.Holds(async () => await full.Parts().GetAsync("job") is not null, "the server has the item");
            await EndRightAsync(full, way);

            await before.WhenAsync(state => state is { Access: Access.None, Unsaved: 1 }, Map);
            Assert.Empty(await RejectedKeysAsync(before));
            await before.LeaveAsync();
            await Assert.ThrowsAsync<HhsException>(() => before.Peer.Login.Closer.CloseAsync(Map));
            await Assert.ThrowsAsync<HhsException>(before.Peer.Login.CheckSignOutAsync);
            await before.Peer.Attachments.FreeAsync();
        }

        await using var server = await StartInAsync(folder, wipes, fetchMax: 1000);
        await using var ann = await UserDevice.LogInAsync(server, "ann", journal, token);
        await WaitUntilSettledAsync(ann);
        Assert.True(await HasAsync(server, photo));
        Assert.Empty(await RejectedKeysAsync(ann));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task If_a_write_ends_the_users_own_access_SyncAsync_still_waits_until_its_photo_is_uploaded(bool wipes)
    {
        using var folder = new DataFolder();
        await using var server = await StartAsync(wipes: wipes);
        await using var app = new HhsPeer { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };
        var parts = app.Map(Map, PartsJson.Default.Part);
        await parts.PutAsync("job", new("pump"));
        var photo = await app.Attachments.AddAsync(new MemoryStream(new byte[4_000_000]), "pump.jpg");
        await parts.UpdateAsync("job", part => part with { Note = "for Bob", Photo = photo });
        await server.PartMaps().FeedAsync(new Dictionary<string, string>()).FirstAsync(batch => batch.Changes.Any(change => change.After?.Photo is not null));
        await server.GiveAsync("ann", Access.None, Map);

        Assert.True(await app.SyncAsync(Hang.Wait));
        Assert.True(await HasAsync(server, photo));
        Assert.Empty(await app.RejectedAsync(Map, PartsJson.Default.Part));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_no_longer_assigned_to_a_user_is_closed_on_the_device_after_its_last_photo_reaches_the_server()
    {
        bool isAnns = true;
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs.AddMaps<Part>("parts").Keep(() => isAnns ? ["a"] : Array.Empty<string>()),
            Callback = () => isAnns ? Access.Write : Access.None,
        }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.Peer.Login.Kept.OpenAsync("parts", default);
        await ann.LeaveAsync();
        var photo = await ann.AttachAsync(300_000);
        await parts.PutAsync("job", new("pump", Photo: photo));
        await DeliverWithoutAnswerAsync(ann, server);
        isAnns = false;

        await ann.ComeBackAsync(server);
        await Eventually.Holds(() => ann.Peer.Loop.GetAsync(() => ann.Peer.Login.Find(Map) is null), "the collection is closed");
        Assert.True(await HasAsync(server, photo));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_user_who_lost_write_access_uploads_only_her_own_file_and_cannot_download_it_afterwards()
    {
        await using var server = await StartAsync(isChecked: false);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var (ofAnn, ofEve) = (await ann.MapAsync<Part>(Map), await eve.MapAsync<Part>(Map));
        await Task.WhenAll(ann.LeaveAsync(), eve.LeaveAsync());
        Attachment own = await ann.AttachAsync(), teammates = await ann.AttachAsync(50);
        await ofAnn.PutAsync("own", new("own", Photo: own));
        await ofEve.PutAsync("other", new("other", Photo: teammates));
        await Task.WhenAll(DeliverWithoutAnswerAsync(ann, server), DeliverWithoutAnswerAsync(eve, server));
        await server.GiveAsync("ann", Access.None, Map);

        await ann.ComeBackAsync(server);
        await WaitUntilSettledAsync(ann);
        Assert.True(await HasAsync(server, own));
        Assert.False(await HasAsync(server, teammates));
        await Eventually.Holds(async () => !(await ann.Peer.AttachmentPeers.FetchAsync(own.Id, 1, server.Node.KeyId, default)).PeerHasAll, "a refusal");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_wiped_device_frees_a_file_that_it_could_not_upload_when_the_collection_is_deleted()
    {
        using var folder = new DataFolder();
        await using var server = await StartInAsync(folder, wipes: true, fetchMax: 1);
        server.Rights[("ann", Map)] = Access.Write;
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        var photo = await ann.AttachAsync();
        await parts.PutAsync("job", new("pump", Photo: photo));
        await DeliverWithoutAnswerAsync(ann, server);
        await server.GiveAsync("ann", Access.None, Map);
        await ann.ComeBackAsync(server);
        await ann.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Online, Unsaved: 1 }, Map);

        await ann.LeaveAsync();
        await server.PartMaps().DeleteAsync("a");
        await ann.ReturnAsync(server);
        await Eventually.Holds(() => !ann.Has(photo.Id), "the photo is erased");
    }

    // The server stores the offline device's entries, as if the connection had broken before its answer and before any file.
    private static async Task DeliverWithoutAnswerAsync(UserDevice device, TeamServer server)
    {
        // The permissions come first, because a first write needs its grant.
        foreach (var id in ReplicaStorage.References(device.IdOf(Map), device.Peer.Journal).Append(device.IdOf(Map)))
        {
            var entries = await (await device.Peer.FollowAsync(id)).LogAsync().Where(entry => !server.Node.Journal.Contains(id, entry.Hash)).ToListAsync();
            if (entries.Count > 0) await (await server.Node.OpenAsync(id)).SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.Take(entries));
        }
    }

    private static Task<TeamServer> StartInAsync(DataFolder folder, bool wipes, int fetchMax) =>
        new TeamServer { Collections = hhs => hhs.AddMaps<Part>("parts") }.StartAsync((builder, _) =>
        {
            builder.Configuration["Hhs:data-directory"] = folder.Path;
            builder.Configuration["Hhs:attachments:fetch-max"] = $"{fetchMax}";
            builder.Services.Configure<HhsLoginOptions>(options => options.WipeOnLostAccess = wipes);
        });

    private static async Task EndRightAsync(TeamServer server, string way)
    {
        server.Rights[("ann", Map)] = way == "read" ? Access.Read : Access.None;
        await (way switch
        {
            "callback" => Task.CompletedTask,
            "revoke" => server.Users.RevokeAsync("ann"),
            "delete user" => server.Users.DeleteAsync("ann"),
            _ => server.Users.RefreshAsync("ann"),
        });
        if (way == "forget") await server.PartMaps().ForgetHistoryAsync("a");
    }

    private static Task<SyncState> WaitUntilSettledAsync(UserDevice device) =>
        device.WhenAsync(state => state is { Access: not Access.Write, Status: SyncStatus.Online or SyncStatus.Expired, Unsaved: 0 }, Map);

    private static async Task<bool> HasAsync(TeamServer server, Attachment file) =>
        (await server.Services.GetRequiredService<AttachmentStore>().StatusAsync(file)).Here == file.Size;

    private static Task<string[]> RejectedKeysAsync(UserDevice device) =>
        device.Peer.Loop.GetAsync(() => device.Peer.Login.ListRejected(device.IdOf(Map)).Select(write => write.Key).ToArray());
}
