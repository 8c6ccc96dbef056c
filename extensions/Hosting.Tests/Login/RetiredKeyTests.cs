using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A laptop's key is retired while the laptop has an unsaved write. The write counts if its user never lost the right to write.</summary>
public sealed class RetiredKeyTests
{
    public enum Cause { TeamSwitch, CopySignsOut, Eviction }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Cause.TeamSwitch, false), InlineData(Cause.CopySignsOut, false), InlineData(Cause.Eviction, false)]
    [InlineData(Cause.TeamSwitch, true), InlineData(Cause.CopySignsOut, true), InlineData(Cause.Eviction, true)]
    public async Task An_offline_write_whose_signing_key_the_server_has_retired_is_saved_once_under_a_new_key(Cause cause, bool isChecked)
    {
        await using var server = await StartAsync(cause, isChecked);
        await using var laptop = await WriteOfflineAsync(server);
        await RetireAsync(server, laptop, cause);
        await server.Users.RefreshAsync("eve");

        await laptop.ComeBackAsync(server);
        await Eventually.Holds(async () => await server.TitlesAsync() is ["on the train", "saved"], "the write has arrived");
        await laptop.WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0, Rejected: [], Refused: [] });
        Assert.Contains(laptop.Heard, message => message is LoginMessage.Retired { MayReplay: true });
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Cause.TeamSwitch, false), InlineData(Cause.CopySignsOut, false), InlineData(Cause.Eviction, false), InlineData(Cause.Eviction, true)]
    public async Task An_offline_write_with_a_retired_key_is_rejected_if_the_user_lost_access_meanwhile_even_after_a_new_grant(Cause cause, bool isRevoked)
    {
        await using var server = await StartAsync(cause, isChecked: cause == Cause.Eviction);
        await using var laptop = await WriteOfflineAsync(server);
        await RetireAsync(server, laptop, cause);
        await (isRevoked ? server.Users.RevokeAsync("eve") : server.GiveAsync("eve", Access.None));
        await server.GiveAsync("eve", Access.Write);

        laptop.Token = TeamServer.TokenOf("eve");
        await laptop.ComeBackAsync(server);
        await laptop.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online } && state.Rejected.Count + state.Refused.Count == 1);
        await laptop.SaveAsync("hired again");
        Assert.Equal(["hired again", "saved"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_write_is_rejected_if_access_is_lost_before_the_device_has_rewritten_it_under_its_new_signing_key()
    {
        await using var server = await StartAsync(Cause.TeamSwitch, isChecked: false);
        await using var laptop = await WriteOfflineAsync(server);
        await RetireAsync(server, laptop, Cause.TeamSwitch);
        var hasNewKey = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        laptop.Outgoing = message =>
        {
            if (message is not LoginMessage.Open { Writer: not null }) return message;
            hasNewKey.TrySetResult();
            return null;
        };
        await laptop.ComeBackAsync(server);
        await hasNewKey.Task.WaitAsync(Hang.Wait);
        await laptop.LeaveAsync();
        await server.GiveAsync("eve", Access.None);
        await server.GiveAsync("eve", Access.Write);

        laptop.Outgoing = message => message;
        await laptop.ComeBackAsync(server);
        await laptop.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online, Unsaved: 0 });
        await laptop.SaveAsync("hired again");
        Assert.Equal(["hired again", "saved"], await server.TitlesAsync());
        await laptop.WhenAsync(state => state.Rejected.Count + state.Refused.Count == 1);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_recently_closed_collections_keep_their_write_key_and_an_older_one_reopens_with_a_new_key()
    {
        await using var server = await new TeamServer { Callback = () => Access.Write }.StartAsync(options => options.ClosedRightsMax = 1);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        foreach (string name in new[] { "boards/a", "boards/b", "boards/c" })
        {
            await ann.SaveAsync("first", name: name);
            await ann.Peer.Login.Closer.CloseAsync(name);
        }

        await ann.SaveAsync("second");
        Assert.Equal(["first", "second"], await server.TitlesAsync());
        Assert.Empty((await ann.SavedAsync()).Rejected);
        Assert.Contains(ann.Heard, message => message is LoginMessage.Retired { Name: "boards/a" });
        Assert.Equal(["boards/a", "boards/c"], new LoginRecords(server.Node.Journal).RightsOf(HhsUsers.HashOf("ann")).Select(right => right.Name).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Refreshing_a_users_access_still_revokes_other_collections_if_the_access_callback_throws_for_one()
    {
        await using var server = await new TeamServer { Rights = { [("ann", "boards/b")] = Access.Write } }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await Task.WhenAll(ann.OpenAsync("boards/a"), ann.OpenAsync("boards/b"));
        await ann.LeaveAsync();
        await server.AllGoneAsync("ann");

        server.BeforeAnswer = (_, name) => name == "boards/a" ? throw new IOException("this board is broken") : Task.CompletedTask;
        await Assert.ThrowsAsync<IOException>(() => server.GiveAsync("ann", Access.None, "boards/b"));
        Assert.Equal("boards/a", Assert.Single(new LoginRecords(server.Node.Journal).RightsOf(HhsUsers.HashOf("ann"))).Name);
    }

    // The sign-out deletes the record of the device, which RefreshAsync and the check both need.
    [Fact(Timeout = Hang.Test)]
    public async Task A_device_keeps_writing_after_a_clone_of_its_store_signs_out_and_its_access_can_still_be_revoked()
    {
        await using var server = await StartAsync(Cause.CopySignsOut, isChecked: true);
        await using var tablet = await UserDevice.LogInAsync(server, "eve");
        await tablet.SaveAsync("before");
        await RetireAsync(server, tablet, Cause.CopySignsOut);
        await Eventually.Holds(() => tablet.Heard.OfType<LoginMessage.Retired>().Any(), "the tablet hears of it");
        await tablet.SaveAsync("after");
        await tablet.LeaveAsync();
        await server.AllGoneAsync("eve");
        Assert.Equal(["after", "before"], await server.TitlesAsync());

        await server.GiveAsync("eve", Access.None);
        Assert.Empty(new LoginRecords(server.Node.Journal).RightsOf(HhsUsers.HashOf("eve")));
    }

    // The logins "eve" and "eve/b" belong to one user, and only the first has access to the board.
    private static Task<TeamServer> StartAsync(Cause cause, bool isChecked) => new TeamServer
    {
        Collections = hhs =>
        {
            var boards = hhs.AddMaps<Card>("boards");
            if (isChecked) boards.Check((Change<Card> change) => change.UserId == "eve" ? null : "Only Eve writes here.");
        },
    }.StartAsync(options =>
    {
        options.UserId = user => user.Identity!.Name!.Split('/')[0];
        if (cause == Cause.Eviction) options.DevicesMax = 1;
    });

    private static async Task<UserDevice> WriteOfflineAsync(TeamServer server)
    {
        var laptop = await UserDevice.LogInAsync(server, "eve");
        await laptop.SaveAsync("saved");
        await laptop.LeaveAsync();
        await server.AllGoneAsync("eve");
        await (await laptop.OpenAsync()).AddAsync(new("on the train"));
        return laptop;
    }

    private static async Task RetireAsync(TeamServer server, UserDevice laptop, Cause cause)
    {
        await using (var phone = await UserDevice.LogInAsync(server, "eve", identity: cause == Cause.CopySignsOut ? laptop.Peer.Identity : null))
        {
            await phone.OpenAsync();
            if (cause == Cause.CopySignsOut)
            {
                await phone.Peer.Login.SignOutAsync(lose: true);
                await Eventually.Holds(() => new LoginRecords(server.Node.Journal).PermitsOf(HhsUsers.HashOf("eve")).Count > 0, "the sign-out has arrived");
            }
            if (cause == Cause.TeamSwitch)
            {
                await phone.LeaveAsync();
                phone.Token = TeamServer.TokenOf("eve/b");
                await phone.ComeBackAsync(server);
                await phone.WhenAsync(state => state.Access == Access.None);
            }
        }
        if (cause == Cause.Eviction) await server.AllGoneAsync("eve");
    }
}
