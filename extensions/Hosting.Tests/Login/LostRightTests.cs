using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login.Replay;
using Hhs.Login;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Writes without the right count nowhere, however they come.</summary>
public sealed class LostRightTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_user_with_write_access_cannot_change_the_permissions_of_a_collection()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        await ann.SaveAsync("first");
        var permissions = new CapabilitiesHandle(await ann.Peer.FollowAsync(ann.Heard.OfType<LoginMessage.Opened>().First().Objects[1]));
        var (own, viewer) = (ann.Peer.Identity.KeyId, vic.Peer.Identity.PublicKey);

        // The page judges an entry by the same rules as the server.
        Assert.True(await permissions.HasAsync(own, "write"));
        await Assert.ThrowsAsync<HhsException>(() => permissions.AddIdentityAsync(viewer));
        await Assert.ThrowsAsync<HhsException>(() => permissions.GrantAsync(own, "write"));
        await Assert.ThrowsAsync<HhsException>(() => permissions.RevokeAsync(own, "write"));
        await Assert.ThrowsAsync<HhsException>(() => permissions.DeleteCapabilityAsync("write"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_demoted_users_offline_writes_are_rejected_and_she_can_dismiss_them()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await eve.SaveAsync("important");
        await eve.LeaveAsync();
        await server.GiveAsync("eve", Access.Read);
        var board = await eve.OpenAsync();
        await board.AddAsync(new("too late"));
        await board.RemoveAsync("important");

        await eve.ComeBackAsync(server);
        await eve.WhenAsync(state => state is { Access: Access.Read, Status: SyncStatus.Online, Unsaved: 0, Rejected.Count: 1 });
        Assert.Equal(["important"], await eve.TitlesAsync());
        await server.GiveAsync("eve", Access.Write);
        await eve.WhenAsync(state => state.Access == Access.Write);
        await eve.SaveAsync("next");
        Assert.Equal(["important", "next"], await server.TitlesAsync());

        await eve.Peer.Loop.InvokeAsync(() => eve.Peer.Login.Dismiss(eve.IdOf("boards/a")));
        await eve.WhenAsync(state => state.Rejected.Count == 0);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task RejectedWrites_lists_both_a_write_refused_by_the_server_check_and_a_write_made_after_access_was_lost()
    {
        await using var server = await PartsServer.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(PartsServer.Map);
        await parts.PutAsync("refused", new("bad"));
        await ann.WhenAsync(state => state is { Unsaved: 0, RejectedWrites.Count: 1 }, PartsServer.Map);
        await ann.LeaveAsync();
        await parts.PutAsync("late", new("late"));
        await server.GiveAsync("ann", Access.None, PartsServer.Map);

        var both = await ann.ReturnAsync(server);
        Assert.True(both is { Refused.Count: 1, Rejected.Count: 1 });
        Assert.Equal(["refused", "late"], both.RejectedWrites.Select(write => write.Key));
        Assert.Equal(both, await ann.SavedAsync(PartsServer.Map));
        await ann.DismissAsync();
        await ann.WhenAsync(state => state.RejectedWrites.Count == 0, PartsServer.Map);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_that_a_demoted_user_relays_through_her_other_device_never_count()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var hidden = await UserDevice.LogInAsync(server, "eve");
        await hidden.SaveAsync("before");
        await hidden.LeaveAsync();
        server.Rights[("eve", "boards/a")] = Access.Read;
        await (await hidden.OpenAsync()).AddAsync(new("smuggled"));
        var id = hidden.IdOf("boards/a");
        var smuggled = await (await hidden.Peer.FollowAsync(id)).LogAsync().LastAsync();

        await using var other = await UserDevice.LogInAsync(server, "eve");
        await other.OpenAsync();
        await hidden.Peer.SetAllowListAsync(id, null);
        await other.Peer.SetAllowListAsync(id, null);
        hidden.Meet(other);
        await Eventually.Holds(() => server.Node.Journal.Contains(id, smuggled.Hash), "the entry has reached the server");
        Assert.Equal(["before"], await server.TitlesAsync());

        await server.GiveAsync("eve", Access.Write);
        await other.WhenAsync(state => state.Access == Access.Write);
        await other.SaveAsync("hired again");
        await using var third = await UserDevice.LogInAsync(server, "eve");
        var oldKey = LoginMessage.Open.By("boards/a", hidden.Peer.Identity, third.Peer.Identity.KeyId);
        Assert.IsType<LoginMessage.Retired>(await third.AskAsync(oldKey));
        Assert.Equal(["before", "hired again"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Revoking_a_user_stops_all_her_devices_from_syncing_until_she_logs_in_again()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var online = await UserDevice.LogInAsync(server, "eve");
        await using var offline = await UserDevice.LogInAsync(server, "eve");
        await online.SaveAsync("before");
        await offline.SeesAsync("before");
        await offline.LeaveAsync();

        await server.Users.RevokeAsync("eve");
        await server.Boards["a"].AddAsync(new("new"));
        await online.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Expired });
        await (await offline.OpenAsync()).AddAsync(new("too late"));
        await offline.ComeBackAsync(server);
        await offline.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Expired, Rejected.Count: 1 });
        await using var fresh = await UserDevice.LogInAsync(server, "eve", token: online.Token);
        Assert.Contains("revoked", (await Assert.ThrowsAsync<HhsException>(() => fresh.OpenAsync())).Message);
        Assert.Equal(["before"], await online.TitlesAsync());

        offline.Token = TeamServer.TokenOf("eve");
        await offline.GreetAsync();
        await offline.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online });
        await offline.SaveAsync("logged in again");
        Assert.Equal(["before", "logged in again", "new"], await server.TitlesAsync());
    }
}
