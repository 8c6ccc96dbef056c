using System.Security.Claims;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Tina got a board after the backup, so the restored server neither keeps it for her nor lets her write. Source: docs/server/restore.md.</summary>
public sealed class ForgottenGrantTests : IDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();
    private readonly MemoryJournal _journal = new();

    public void Dispose()
    {
        _folder.Dispose();
        _backup.Dispose();
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task If_a_restore_loses_a_users_access_the_device_keeps_its_copy_until_the_server_has_the_data_again(bool isInBackup)
    {
        await SaveAfterBackupAsync(isInBackup, withFile: true);
        await using var restored = await StartAsync(_backup, kept: []);
        await using (var denied = await ConnectDeniedAsync(restored)) await AssertNotClosedAsync(denied.Peer);
        await using (var offline = new LoopPeer(_journal, _ => throw new IOException("no network"), createLogin: PeerLogin.Create))
        {
            await AssertNotClosedAsync(offline);
            Assert.Contains("restored", (await Assert.ThrowsAsync<HhsException>(() => offline.Login.SignOutAsync(lose: false))).Message);
            await Assert.ThrowsAsync<HhsException>(() => offline.Device.DropIfSyncedAsync(offline.Login.Find(Board)!.Id!.Value));
        }

        await using var tina = await ConnectDeniedAsync(restored);
        await restored.GiveAsync("tina", Access.Write);
        await AssertReturnedAsync(tina, restored);
        await tina.Peer.Login.SignOutAsync(lose: false);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_read_only_device_uploads_its_copy_to_a_restored_server_before_deleting_it()
    {
        await SaveAfterBackupAsync(withFile: true);
        await using var restored = await StartAsync(_backup, kept: []);
        restored.Rights[("tina", Board)] = Access.Read;
        await using var tina = await UserDevice.LogInAsync(restored, "tina", _journal);
        await AssertReturnedAsync(tina, restored);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Deleting_the_collection_on_a_restored_server_lets_the_device_delete_its_retained_copy()
    {
        await SaveAfterBackupAsync();
        await using var restored = await StartAsync(_backup, kept: []);
        await using var tina = await ConnectDeniedAsync(restored);
        await restored.Boards.DeleteAsync("a");
        await ClosedAsync(tina);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Access.None), InlineData(Access.Read)]
    public async Task Without_a_restore_a_device_deletes_a_collection_that_is_no_longer_assigned_to_its_user(Access left)
    {
        await SaveAfterBackupAsync(withFile: true);
        await using var server = await StartAsync(_folder, kept: []);
        server.Rights[("tina", Board)] = left;
        await using var tina = await UserDevice.LogInAsync(server, "tina", _journal);
        await ClosedAsync(tina);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Collections_that_the_server_no_longer_registers_do_not_prevent_a_device_from_signing_out()
    {
        await SaveAfterBackupAsync();
        await using var server = await new TeamServer { Collections = hhs => hhs.AddMaps<Card>("others") }.StartAsync(_folder);
        await using var tina = await UserDevice.LogInAsync(server, "tina", _journal);
        await tina.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Online, Unsaved: 0 });
        await tina.Peer.Login.SignOutAsync(lose: false);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_claims_to_have_had_access_cannot_learn_whether_a_collection_exists()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var bob = await ScriptedDevice.ConnectAsync(server, "bob");
        byte[] whileMissing = await AskAsync();
        await server.Boards["a"].AddAsync(new("secret"));
        Assert.Equal(whileMissing, await AskAsync());

        async Task<byte[]> AskAsync()
        {
            await bob.SendAsync(new LoginMessage.Open(Board) { Copy = new(0, HasGrant: true, []) });
            return (await bob.NextAsync<LoginMessage.Opened>()).ToBytes();
        }
    }

    private static Task<TeamServer> StartAsync(DataFolder folder, string[] kept) =>
        new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Keep((ClaimsPrincipal _) => kept) }.StartAsync(folder);

    private static Task ClosedAsync(UserDevice device) =>
        Eventually.Holds(() => device.Peer.Loop.GetAsync(() => device.Peer.Login.Find(Board) is null), "the board has left the device");

    private static async Task AssertNotClosedAsync(LoopPeer peer) =>
        Assert.Contains("restored", (await Assert.ThrowsAsync<HhsException>(() => peer.Login.Closer.CloseAsync(Board))).Message);

    private static async Task AssertReturnedAsync(UserDevice device, TeamServer server)
    {
        await ClosedAsync(device);
        Assert.Contains("by tina", await server.TitlesAsync());
        var file = (await server.Boards["a"].GetAsync("by tina"))!.File!;
        Assert.Equal(2, server.Node.Journal.ReadIndex(file.Id).Count());
    }

    private async Task<UserDevice> ConnectDeniedAsync(TeamServer server)
    {
        var tina = await UserDevice.LogInAsync(server, "tina", _journal);
        await Eventually.Holds(() => tina.Peer.Loop.GetAsync(() => tina.Peer.Login.Find(Board) is not { Answer.IsReceived: false }), "the server has answered");
        // The device keeps its earlier list until the recovery has ended.
        await Eventually.Holds(() => tina.Peer.Loop.GetAsync(() => !tina.Peer.Login.Kept.IsListed(Board)), "the board is no longer listed");
        await tina.WhenAsync(state => state is { Access: Access.None, Unsaved: > 0, Trouble: { } why } && why.Contains("restored", StringComparison.Ordinal));
        return tina;
    }

    private async Task SaveAfterBackupAsync(bool isInBackup = false, bool withFile = false)
    {
        await using (var first = await StartAsync(_folder, kept: []))
        {
            if (isInBackup) await first.Boards["a"].AddAsync(new("before"));
        }
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));

        await using var server = await StartAsync(_folder, kept: ["a"]);
        server.Rights[("tina", Board)] = Access.Write;
        await using var tina = await UserDevice.LogInAsync(server, "tina", _journal);
        await tina.Peer.Login.Kept.OpenAsync("boards", default);
        await tina.SaveAsync("by tina", withFile ? await tina.AttachAsync() : null);
        // The device would store the saved version only a second later.
        await tina.Peer.Loop.InvokeAsync(() => tina.Peer.Login.Find(Board)!.Save());
    }

    private const string Board = "boards/a";
}
