using Hhs.Actors.Collections;
using static Hhs.Login.LoginMessage;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The server's messages about collections that are closed, moved, deleted or no longer accessible.</summary>
public sealed class OpenResponseTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_closed_collection_no_longer_counts_against_the_limit_and_its_write_key_can_still_be_revoked()
    {
        await using var server = await new TeamServer { Rights = { [("ann", "boards/b")] = Access.Write } }
            .StartAsync(options => (options.NamesMax, options.CreatedMax) = (1, 2));
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.OpenAsync<Opened>();
        Assert.Contains("limit of 1", (await ann.OpenAsync<Trouble>("boards/b")).Why);
        await ann.SendAsync(new Close("boards/a"));
        Assert.Equal(Access.Write, (await ann.OpenAsync<Opened>("boards/b")).Access);

        await server.GiveAsync("ann", Access.None);
        await server.GiveAsync("ann", Access.Write);
        await ann.SendAsync(new Close("boards/b"));
        Assert.False((await ann.OpenAsync<Retired>()).MayReplay);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_connected_device_is_notified_once_each_when_a_collection_forgets_its_history_is_deleted_and_is_reused()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.OpenAsync<Opened>();

        await server.Boards.ForgetHistoryAsync("a");
        var moved = await ann.NextAsync<Moved>();
        Assert.Equal(0, moved.From);
        Assert.Equal(moved.Id, (await ann.NextAsync<Opened>()).Objects[0]);

        await server.Boards.DeleteAsync("a");
        await ann.NextAsync<Gone>();
        Assert.Equal(Access.None, (await ann.NextAsync<Opened>()).Access);
        Assert.Empty(await server.Boards.NamesAsync());

        await server.Boards["a"].AddAsync(new("again"));
        Assert.Null((await ann.NextAsync<Moved>()).From);
        Assert.Equal(Access.Write, (await ann.NextAsync<Opened>()).Access);
        await server.Users.RefreshAsync("ann");
        await ann.AssertSilentAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_history_is_forgotten_a_too_new_copy_gets_an_error_and_a_user_without_access_learns_nothing()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.OpenAsync<Opened>();
        await server.Boards.ForgetHistoryAsync("a");

        await using var eve = await ScriptedDevice.ConnectAsync(server, "eve");
        await eve.OpenAsync<ShowGeneration>(copy: long.MaxValue);
        await eve.SendAsync(new Hhs.Login.LoginMessage.GenerationRecord("boards/a", ""));
        Assert.Contains("restored", (await eve.NextAsync<Trouble>()).Why);
        await using var bob = await ScriptedDevice.ConnectAsync(server, "bob");
        Assert.Equal(Access.None, (await bob.OpenAsync<Opened>(copy: 0)).Access);
        Assert.Equal(Access.None, (await bob.OpenAsync<Opened>(copy: long.MaxValue)).Access);

        await server.Boards.DeleteAsync("a");
        await bob.OpenAsync<Gone>(copy: 0);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_collection_is_erased_even_if_the_access_callback_throws_for_it()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("secret");
        var board = await ann.OpenAsync();
        await ann.LeaveAsync();
        await server.Boards.DeleteAsync("a");
        server.BeforeAnswer = (_, _) => throw new KeyNotFoundException("there is no such board");

        await ann.ComeBackAsync(server);
        await Eventually.Holds(() => ann.Heard.OfType<Trouble>().Any(), "the callback has failed");
        Assert.Equal(0, await board.CountAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task Lost_access_wipes_a_device_only_with_WipeOnLostAccess_and_a_failing_access_callback_never_does(bool wipes)
    {
        await using var server = await new TeamServer().StartAsync(options => options.WipeOnLostAccess = wipes);
        await using var vic = await ScriptedDevice.ConnectAsync(server, "vic");
        server.BeforeAnswer = (_, _) => throw new IOException("the database is down");
        await vic.OpenAsync<Trouble>(copy: 0);
        server.BeforeAnswer = (_, _) => Task.CompletedTask;
        await vic.OpenAsync<Opened>("no longer registered", copy: 0);
        await vic.SendAsync(new Close("no longer registered"));
        await vic.OpenAsync<Opened>();

        await server.GiveAsync("vic", Access.None);
        if (wipes) Assert.Equal("boards/a", (await vic.NextAsync<Gone>()).Name);
        Assert.Equal(Access.None, (await vic.NextAsync<Opened>()).Access);

        await server.Users.RevokeAsync("vic");
        if (wipes) Assert.Equal("", (await vic.NextAsync<Gone>()).Name);
        await vic.NextAsync<Ended>();
    }
}
