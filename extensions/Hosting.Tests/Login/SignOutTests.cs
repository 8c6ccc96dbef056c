using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Types.Record;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>"Saved" is true, and signing out never deletes the only copy.</summary>
public sealed partial class SignOutTests : IDisposable
{
    private readonly DataFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory(Timeout = Hang.Test)]
    [InlineData(Access.Read), InlineData(Access.None)]
    public async Task Rejected_work_with_a_file_prevents_signing_out_until_it_is_dismissed(Access left)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        var board = app.Map("boards/a", SignOutJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        app.Opened.SetOnline(false);
        var file = await app.Opened.AttachmentWriter.AddAsync(
            new MemoryStream(new byte[100]), "photo.jpg", type: null, preview: null, progress: null, cancel: Cancel);
        await board.PutAsync("late", new("too late", File: file));
        await server.GiveAsync("ann", left);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state is { Rejected.Count: 1, Unsaved: 0 }, Cancel);

        app.Opened.SetOnline(false);
        Assert.Contains("'boards/a' has rejected changes", await RefusalAsync(app), StringComparison.Ordinal);
        await app.DismissRejectedAsync("boards/a", Cancel);
        await app.SignOutAsync();
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    [Trait("Category", "Long")]
    public async Task An_object_that_the_server_does_not_keep_prevents_signing_out(bool isPrivate)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        app.Map("boards/a", SignOutJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await (await app.RecordAsync("drafts", isPrivate: isPrivate, cancel: Cancel)).SetAsync("title", "only here", Cancel);

        Assert.Contains("may be on this device only", await RefusalAsync(app), StringComparison.Ordinal);
        await app.SignOutAsync(lose: true);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rejected_work_prevents_dropping_a_collection_until_it_is_dismissed()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        var board = app.Map("boards/a", SignOutJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        app.Opened.SetOnline(false);
        await board.PutAsync("late", new("too late"));
        await server.GiveAsync("ann", Access.Read);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state is { Rejected.Count: 1, Unsaved: 0 }, Cancel);
        var handle = (await board.RecordAsync()).Object;
        await Eventually.Holds(async () => await handle.ProgressAsync() is { IsSynced: true, Untaken: 0 }, "the server has the rejected entry");

        var refusal = await Assert.ThrowsAsync<HhsException>(() => app.DropIfSyncedAsync(handle.Id, Cancel));
        Assert.Contains("'boards/a' has rejected changes", refusal.Message, StringComparison.Ordinal);
        await app.DismissRejectedAsync("boards/a", Cancel);
        await app.DropIfSyncedAsync(handle.Id, Cancel);
        Assert.False(app.Opened.Journal.Contains(handle.Id, handle.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_that_no_item_refers_to_yet_prevents_signing_out()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        var board = app.Map("boards/a", SignOutJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        app.Opened.SetOnline(false);
        var file = await app.Opened.AttachmentWriter.AddAsync(
            new MemoryStream(new byte[100]), "photo.jpg", type: null, preview: null, progress: null, cancel: Cancel);
        await Eventually.Holds(() => app.Opened.Peers is [{ IsConnected: false }], "disconnected");

        Assert.Contains("not in any item yet", await RefusalAsync(app), StringComparison.Ordinal);
        await board.PutAsync("card", new("card", File: file));
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await app.SignOutAsync();
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_used_by_two_local_objects_prevents_signing_out_while_no_peer_has_the_file()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var other = await UserDevice.LogInAsync(server, "ann");
        other.Peer.Attachments.SetFetchMax(0);
        await ann.LeaveAsync();
        other.Meet(ann);
        var file = await ann.AttachAsync();
        foreach (string seed in (string[])["one", "two"])
        {
            var local = await ann.Peer.CreateAsync(RecordPayloads.Create(seed));
            await new RecordHandle(local).SetAsync("photo", file.ToLiteral(), Cancel);
            await other.Peer.FollowAsync(local.Id);
            await Eventually.Holds(async () => await local.ProgressAsync() is { Peers: 1, Untaken: 0 }, "the peer has the object");
        }

        var refusal = await Assert.ThrowsAsync<HhsException>(() => ann.Peer.Login.SignOutAsync(lose: false));
        Assert.Contains("may be on this device only", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_that_the_server_lacks_stays_unsaved_after_a_demotion()
    {
        await using var server = await new TeamServer().StartAsync();
        var journal = new MemoryJournal();
        await using (var before = await UserDevice.LogInAsync(server, "eve", journal))
        {
            await before.SaveAsync("card", await before.AttachAsync());
            await server.GiveAsync("eve", Access.Read);
            await before.WhenAsync(state => state is { Access: Access.Read, Status: SyncStatus.Online });
        }
        // An upload that was cut short leaves no confirmation. Removing the confirmation gives that state without a race.
        var records = new AttachmentRecords(journal);
        records.Put(records.All().Single() with { Peers = [] });

        await using var eve = new LoopPeer(journal, _ => throw new IOException("no network"), createLogin: PeerLogin.Create);
        Assert.Equal(1, (await eve.Login.StoreStates.StatesAsync(Cancel).FirstAsync(Cancel)).Unsaved);
        var refusal = await Assert.ThrowsAsync<HhsException>(() => eve.Login.SignOutAsync(lose: false));
        Assert.Contains("not saved 1 of your", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_restore_the_device_shows_saved_only_when_the_server_has_its_attachment_again()
    {
        using DataFolder folder = new(), backup = new();
        var journal = new MemoryJournal();
        Attachment file;
        await using (var first = await StartAsync(folder))
        {
            await using var before = await UserDevice.LogInAsync(first, "ann", journal);
            await before.SaveAsync("card", file = await before.AttachAsync(3_000_000));
        }
        File.Copy(Path.Combine(folder.Path, "identity.json"), Path.Combine(backup.Path, "identity.json"));

        await using var server = await StartAsync(backup);
        await using var ann = await UserDevice.LogInAsync(server, "ann", journal);
        await ann.SavedAsync();
        Assert.Equal(journal.ReadIndex(file.Id).Count(), server.Node.Journal.ReadIndex(file.Id).Count());
        Assert.Equal(["card"], await server.TitlesAsync());
    }

    private static Task<TeamServer> StartAsync(DataFolder folder) =>
        new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);

    private static async Task<string> RefusalAsync(HhsPeer app) => (await Assert.ThrowsAsync<HhsException>(() => app.SignOutAsync())).Message;

    private HhsPeer Start(TeamServer server) =>
        new() { Folder = _folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };

    [JsonSerializable(typeof(Card))]
    private sealed partial class SignOutJson : JsonSerializerContext;
}
