using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Sqlite;
using static Hhs.Hosting.Tests.Released.ReleasedRecoveryTests;

namespace Hhs.Hosting.Tests.Released;

/// <summary>A device and a server refuse each other's earlier protocol version. A test changes the version in the messages of today's device.</summary>
/// <remarks>The stores are those of release 2a11380e, which has version 5. Carl has saved the card c1, and has written c2, bad and c3 offline.</remarks>
public sealed class OutdatedPeerTests : IDisposable
{
    private readonly ReleasedFolders _folders = new();

    public void Dispose() => _folders.Dispose();

    [Theory(Timeout = Hang.Test)]
    [InlineData(LoginMessage.CurrentVersion - 1), InlineData(null)]
    public Task An_outdated_device_is_told_to_update_and_delivers_its_unsaved_writes_afterwards(int? version) => RefuseAndUpdateAsync(
        "this app is out of date",
        device => device.Outgoing = message => message switch
        {
            LoginMessage.Hello => version is null ? null : new LoginMessage.Hello(version.Value),
            _ => message,
        });

    [Fact(Timeout = Hang.Test)]
    public Task A_device_reports_an_outdated_server_and_delivers_its_unsaved_writes_after_the_servers_update() => RefuseAndUpdateAsync(
        "the server is out of date",
        device => device.Incoming = message => message is LoginMessage.Welcome welcome ? welcome with { Version = 6 } : message);

    private async Task RefuseAndUpdateAsync(string trouble, Action<UserDevice> makeOutdated)
    {
        await _folders.ExtractAsync("2a11380e");
        await using var server = new TeamServer { Collections = AddBoards };
        server.Rights[("carl", Board)] = Access.Write;
        await server.StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = _folders.At("unsaved/server"));

        await using (var outdated = await UserDevice.LogInAsync(server, "carl", OpenStore(), configure: makeOutdated))
        {
            var refused = await outdated.WhenAsync(state => state.Trouble?.Contains(trouble) == true, Board);
            Assert.Equal((SyncStatus.Offline, Access.Write, 3), (refused.Status, refused.Access, refused.Unsaved));
            await (await outdated.OpenAsync(Board)).PutAsync("c4", new("c4"));
        }
        Assert.Equal(["c1"], await server.TitlesAsync("shared"));

        await using var updated = await UserDevice.LogInAsync(server, "carl", OpenStore());
        Assert.Equal("bad", Assert.Single((await updated.SavedAsync(Board)).Refused).Key);
        Assert.Equal(["c1", "c2", "c3", "c4"], await server.TitlesAsync("shared"));
    }

    private SqliteJournal OpenStore() => SqliteJournal.Open(_folders.At("unsaved/carl/device.db"), SqliteOptions.Device);
}
