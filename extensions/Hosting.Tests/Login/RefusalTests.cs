using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Limits and failures are told clearly, and lose no write.</summary>
public sealed class RefusalTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Too_long_names_and_too_many_collections_are_refused_while_the_other_collections_keep_syncing()
    {
        await using var server = await new TeamServer { Callback = () => Access.Write }.StartAsync(options => options.NamesMax = 2);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var other = await UserDevice.LogInAsync(server, "ann");
        await ann.OpenAsync();

        Assert.Contains("cannot be a name", await RefusalAsync(ann, $"boards/{new string('a', 200)}"));
        Assert.Contains("cannot be a name", await RefusalAsync(ann, $"boards/a{new string(' ', 5000)}"));
        await ann.OpenAsync("boards/b");
        Assert.Contains("the limit of 2 open collections", await RefusalAsync(ann, "boards/c"));
        Assert.Contains("created 2 collections", await RefusalAsync(other, "boards/c"));

        await ann.SaveAsync("bread");
        await other.SeesAsync("bread");
        Assert.Equal(["a", "b"], await server.Boards.NamesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_over_the_limit_is_refused_while_all_others_are_connected_and_otherwise_evicts_the_oldest()
    {
        await using var server = await new TeamServer().StartAsync(options => options.DevicesMax = 1);
        await using var old = await UserDevice.LogInAsync(server, "ann");
        await old.SaveAsync("before");
        await using var next = await UserDevice.LogInAsync(server, "ann");
        Assert.Contains("1 devices connected", await RefusalAsync(next, "boards/a"));
        await next.LeaveAsync();

        await old.LeaveAsync();
        await (await old.OpenAsync()).AddAsync(new("while retired"));
        await server.AllGoneAsync("ann");
        await next.ComeBackAsync(server);
        await next.SaveAsync("after");
        await next.LeaveAsync();
        await server.AllGoneAsync("ann");

        await old.ComeBackAsync(server);
        await old.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online, Unsaved: 0, Rejected: [] });
        Assert.Equal(["after", "before", "while retired"], await server.TitlesAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task An_access_callback_that_throws_or_hangs_changes_no_right_and_waiting_writes_are_saved_after_it_recovers(bool hangs)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("before");

        server.BeforeAnswer = (_, _) => hangs ? new TaskCompletionSource().Task : throw new InvalidOperationException("password of the database");
        if (hangs) server.Users.Options.CallbackTimeout = TimeSpan.FromMilliseconds(20);
        await Assert.ThrowsAnyAsync<Exception>(() => server.Users.RefreshAsync("ann"));
        var state = await ann.WhenAsync(state => state.Trouble is not null);
        Assert.Equal((Access.Write, SyncStatus.Offline, "the server cannot check your access now"), (state.Access, state.Status, state.Trouble));
        await (await ann.OpenAsync()).AddAsync(new("meanwhile"));
        Assert.Contains("cannot check", await RefusalAsync(ann, "boards/b"));
        Assert.Equal(["before"], await server.TitlesAsync());

        (server.Users.Options.CallbackTimeout, server.BeforeAnswer) = (Hang.Wait, (_, _) => Task.CompletedTask);
        if (hangs) await ann.Peer.Loop.InvokeAsync(ann.Peer.Login.Reconnect);   // the other case waits until the device asks again by itself
        Assert.Empty((await ann.SavedAsync()).Rejected);
        Assert.Equal(["before", "meanwhile"], await server.TitlesAsync());
        Assert.Empty(ann.Heard.OfType<LoginMessage.Retired>());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_periodic_check_detects_lost_access_and_an_expired_login_loses_no_write()
    {
        var clock = new MovedClock();
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Services.AddSingleton<TimeProvider>(clock));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await ann.SaveAsync("before");
        await eve.OpenAsync();

        server.Rights[("eve", "boards/a")] = Access.None;
        clock.Move(TimeSpan.FromMinutes(1));
        await eve.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Online });

        clock.Move(TimeSpan.FromHours(9));
        await ann.WhenAsync(state => state.Trouble?.Contains("401") == true);
        await (await ann.OpenAsync()).AddAsync(new("at night"));
        await ann.WhenAsync(state => state is { Access: Access.Write, Unsaved: 1 });
        Assert.Equal(["before"], await server.TitlesAsync());

        ann.Token = TeamAuthentication.TokenOf("vic", clock.GetUtcNow());
        await ann.GreetAsync();
        await ann.WhenAsync(state => state is { Status: SyncStatus.Expired, Trouble: "another user is logged in" });
        ann.Token = TeamAuthentication.TokenOf("ann", clock.GetUtcNow());
        await ann.GreetAsync();
        Assert.Empty((await ann.SavedAsync()).Rejected);
        Assert.Equal(["at night", "before"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Signing_out_is_refused_until_a_write_and_its_large_file_are_saved()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var board = await ann.OpenAsync();
        await ann.LeaveAsync();
        var file = await ann.AttachAsync((int)new AttachmentSettings().FetchMax + 1);
        await board.AddAsync(new("plan", File: file));

        await ann.WhenAsync(state => state.Unsaved == 2);
        Assert.Contains("not saved 2 of your", (await Assert.ThrowsAsync<HhsException>(() => ann.Peer.Login.SignOutAsync(lose: false))).Message);
        await ann.ComeBackAsync(server);
        await ann.SavedAsync();
        Assert.Equal(ann.Peer.Journal.ReadIndex(file.Id).Count(), server.Node.Journal.ReadIndex(file.Id).Count());

        await ann.Peer.Login.SignOutAsync(lose: false);
        await Assert.ThrowsAsync<HhsException>(() => board.AddAsync(new("signed out")));
        var (records, user) = (new LoginRecords(server.Node.Journal), HhsUsers.HashOf("ann"));
        await Eventually.Holds(() => records.DevicesOf(user).Count == 0, "the device is forgotten");
        Assert.Empty(records.RightsOf(user));
        Assert.Equal(["plan"], await server.TitlesAsync());
    }

    private static async Task<string> RefusalAsync(UserDevice device, string name) =>
        (await Assert.ThrowsAsync<HhsException>(() => device.OpenAsync(name))).Message;
}
