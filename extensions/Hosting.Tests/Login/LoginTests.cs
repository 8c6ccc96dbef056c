using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Honest devices and an app with a login.</summary>
public sealed class LoginTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_writes_a_viewer_reads_and_another_team_is_refused()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        await using var bob = await UserDevice.LogInAsync(server, "bob");

        string key = await (await ann.OpenAsync()).AddAsync(new("bread"));
        await ann.SavedAsync();
        Assert.Equal(["bread"], await server.TitlesAsync());

        var board = await vic.OpenAsync();
        Assert.Equal("bread", (await board.GetAsync(key))!.Title);
        Assert.Contains("no right to write", (await Assert.ThrowsAsync<HhsException>(() => board.AddAsync(new("by a viewer")))).Message);
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => bob.OpenAsync())).Message);
        Assert.Equal(["a"], await server.Boards.NamesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_made_while_the_user_had_no_access_stay_rejected_after_access_is_granted_again()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var board = await eve.OpenAsync();
        await board.AddAsync(new("before"));
        await eve.SavedAsync();
        eve.Peer.SetOnline(false);

        server.Rights[("eve", "boards/a")] = Access.None;
        await server.Users.RefreshAsync("eve");
        await board.AddAsync(new("while removed"));
        await eve.WhenAsync(state => state is { Unsaved: 1, Status: SyncStatus.Offline });
        server.Rights[("eve", "boards/a")] = Access.Write;
        eve.Peer.SetOnline(true);

        await eve.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online, Rejected.Count: 1 });
        await board.AddAsync(new("hired again"));
        await eve.SavedAsync();
        Assert.Equal(["before", "hired again"], await server.TitlesAsync());
    }
}
