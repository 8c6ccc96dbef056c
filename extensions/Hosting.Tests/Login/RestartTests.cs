using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Servers and devices that start again, with or without their data.</summary>
public sealed class RestartTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_restarted_server_saves_waiting_writes_and_rejects_those_of_a_user_who_lost_access_meanwhile()
    {
        using var folder = new DataFolder();
        MemoryJournal ofAnn = new(), ofEve = new();
        await using (var first = await StartAsync(folder))
        {
            await WriteOfflineAsync(first, "ann", ofAnn);
            await WriteOfflineAsync(first, "eve", ofEve);
        }

        await using var server = await StartAsync(folder);
        await server.GiveAsync("eve", Access.None);
        await server.GiveAsync("eve", Access.Write);
        await using var ann = await UserDevice.LogInAsync(server, "ann", ofAnn);
        await using var eve = await UserDevice.LogInAsync(server, "eve", ofEve);
        await ann.SavedAsync();
        await eve.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online, Rejected.Count: 1 });
        await eve.SaveAsync("hired again");
        Assert.Equal(["ann", "ann offline", "eve", "hired again"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_restores_the_data_of_a_server_that_lost_its_disk_and_refuses_a_server_with_another_identity()
    {
        using DataFolder folder = new(), empty = new();
        var journal = new MemoryJournal();
        await using (var first = await StartAsync(folder))
        {
            await WriteOfflineAsync(first, "eve", new MemoryJournal());
            await WriteOfflineAsync(first, "ann", journal);
        }
        File.Copy(Path.Combine(folder.Path, "identity.json"), Path.Combine(empty.Path, "identity.json"));

        await using var stranger = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(stranger, "ann", journal);
        await Eventually.Holds(() => !ann.Heard.IsEmpty, "the stranger has answered");
        await ann.WhenAsync(state => state is { Status: SyncStatus.OtherServer, Unsaved: > 0 });
        await Assert.ThrowsAsync<HhsException>(() => ann.Peer.Login.SignOutAsync(lose: false));
        Assert.Empty(await stranger.Boards.NamesAsync());

        await using var server = await StartAsync(empty);
        await ann.ComeBackAsync(server);
        Assert.Empty((await ann.SavedAsync()).Rejected);
        Assert.Equal(["ann", "ann offline", "eve"], await server.TitlesAsync());
        var file = (await server.Boards["a"].GetAsync("ann"))!.File!;
        await Eventually.Holds(() => server.Node.Journal.ReadIndex(file.Id).Count() == 2, "the server has the file again");
        await ann.SaveAsync("after");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        Assert.Equal(["after", "ann", "ann offline", "eve"], await vic.TitlesAsync());
    }

    private static Task<TeamServer> StartAsync(DataFolder folder) =>
        new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);

    private static async Task WriteOfflineAsync(TeamServer server, string user, IJournal journal)
    {
        await using var device = await UserDevice.LogInAsync(server, user, journal);
        await device.SaveAsync(user, await device.AttachAsync());
        await device.LeaveAsync();
        await (await device.OpenAsync()).AddAsync(new($"{user} offline"));
        Assert.NotEqual(0, (await device.WhenAsync(_ => true)).Unsaved);   // at once, though the files are counted later
    }
}
