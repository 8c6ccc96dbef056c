using Hhs.Login;
using Hhs.Peer;
using Xunit.Sdk;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The watchdog with a real server and real threads. <c>StalledSyncTests</c> checks its times on a virtual clock.</summary>
[Trait("Category", "Long")]
public sealed class WatchdogTests
{
    private volatile bool _losesRequests = true;

    [Fact(Timeout = Hang.Test)]
    public async Task A_stalled_first_download_shows_in_the_stores_state_and_ends_after_a_reconnect()
    {
        Stalls.Expect();
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].AddAsync(new("first"));
        await using var ann = await LogInAsync(server);
        var opening = ann.TitlesAsync();

        const string Trouble = "'boards/a': the sync makes no progress: waiting for the server to check your access";
        await ann.Peer.Login.StoreStates.StatesAsync(default).FirstAsync(state => state.Trouble == Trouble);
        _losesRequests = false;

        Assert.Equal(["first"], await opening);
        await ann.Peer.Login.StoreStates.StatesAsync(default).FirstAsync(state => state is { Status: SyncStatus.Online, Trouble: null });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stall_is_noticed_even_if_the_server_answers_no_ping()
    {
        Stalls.Expect();
        _losesRequests = false;
        var clock = new PausableClock();
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:mesh:ping-timeout"] = "1h");
        await using var ann = await LogInAsync(server, clock);
        await ann.SaveAsync("first");
        clock.Pause();   // The connection's own timeout must not come first.
        await ann.Peer.Loop.InvokeAsync(() => (ann.FrameBytesLeft, ann.Peer.Login.Watchdog.Timeout) = (0, TimeSpan.FromMilliseconds(120)));

        await (await ann.OpenAsync()).PutAsync("second", new("second"));

        var state = await ann.WhenAsync(state => state.Trouble is not null);
        Assert.Equal("the sync makes no progress: waiting for the server to save your writes", state.Trouble);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stall_fails_a_test_that_does_not_expect_it()
    {
        await using var server = await new TeamServer().StartAsync();
        await using (var ann = await LogInAsync(server))
        {
            await ann.Peer.Loop.InvokeAsync(() => ann.Peer.Login.RequestOpen(ann.Peer.Login.GetOrAdd("boards/a")));
            await Eventually.Holds(() => ann.Peer.Loop.GetAsync(() => ann.Peer.Login.Find("boards/a")!.Stall is not null), "a stall");
        }
        Assert.Throws<FailException>(() => Stalls.AssertNone(TestContext.Current.Test!.UniqueID));
    }

    private Task<UserDevice> LogInAsync(TeamServer server, TimeProvider? time = null) => UserDevice.LogInAsync(server, "ann", time: time, configure: device =>
    {
        device.Outgoing = message => message is LoginMessage.Open && _losesRequests ? null : message;
        device.Peer.Loop.Post(() => device.Peer.Login.Watchdog.Timeout = TimeSpan.FromSeconds(2));
    });
}
