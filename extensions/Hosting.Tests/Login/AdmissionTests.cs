using System.Collections.Concurrent;
using System.Net.WebSockets;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The server admits new connections as fast as it serves them, and the others come back later.</summary>
public sealed class AdmissionTests
{
    private readonly MovedClock _clock = new();

    [Fact(Timeout = Hang.Test)]
    public async Task Connections_beyond_the_limit_get_the_freed_places_in_their_order_of_arrival()
    {
        var admission = new ConnectionAdmission(places: 1, _clock);
        var ann = await EnterAsync(admission, "ann");
        var (bob, eve) = (EnterAsync(admission, "bob"), EnterAsync(admission, "eve"));
        Assert.False(bob.IsCompleted);

        ann!.Dispose();
        ann.Dispose();
        Assert.NotNull(await bob);
        _clock.Move(WaitMax);
        Assert.Null(await eve);

        (await bob)!.Dispose();
        Assert.NotNull(await EnterAsync(admission, "eve"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task One_user_gets_only_a_quarter_of_the_places()
    {
        var admission = new ConnectionAdmission(places: 8, _clock);
        var eves = Enumerable.Range(0, 20).Select(_ => EnterAsync(admission, "eve")).ToList();

        Assert.NotNull(await EnterAsync(admission, "ann"));
        Assert.Equal(2, eves.Count(place => place.IsCompleted));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false, 2), InlineData(true, 20)]
    public async Task A_connection_that_opens_nothing_loses_its_place_and_sooner_if_the_server_has_no_work_for_it(bool isServerBusy, int expectedChecks)
    {
        var admission = new ConnectionAdmission(places: 1, _clock);
        var place = await EnterAsync(admission, "eve");
        int checks = 0;
        var released = place!.ReleaseAfterAsync(new TaskCompletionSource().Task, () =>
        {
            checks++;
            return isServerBusy;
        });

        await MoveClockUntilAsync(() => released.IsCompleted, "the place is free");
        Assert.Equal(expectedChecks, checks);
        Assert.NotNull(await EnterAsync(admission, "ann"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_frees_its_place_with_its_first_opening()
    {
        await using var server = await StartAsync(new(places: 1, _clock));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("first");

        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await eve.SeesAsync("first");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_client_that_connects_and_stalls_loses_its_place_to_other_devices()
    {
        await using var server = await StartAsync(new(places: 1, _clock));
        using var silent = new ClientWebSocket();
        UserDevice.SetCredential(TeamServer.TokenOf("eve"), silent.Options.SetRequestHeader);
        await silent.ConnectAsync(new UriBuilder(server.Address) { Scheme = "ws" }.Uri, TestContext.Current.CancellationToken);

        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var saved = ann.SaveAsync("first");
        await MoveClockUntilAsync(() => saved.IsCompleted, "Ann has saved");
        await saved;
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_device_that_is_turned_away_reports_no_error_and_comes_back_while_connected_devices_go_on()
    {
        var admission = new ConnectionAdmission(places: 1, _clock);
        await using var server = await StartAsync(admission);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.OpenAsync();
        using var occupied = await EnterAsync(admission, "bob");

        using var folder = new DataFolder();
        var warnings = new ConcurrentQueue<string>();
        await using var eve = new HhsPeer
        {
            Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("eve")), Warn = warnings.Enqueue,
        };
        var card = eve.Map<Card>("boards/a").GetAsync("meanwhile", TestContext.Current.CancellationToken);
        await MoveClockUntilAsync(() => card.IsCompleted || TurnedAway(server) >= 2, "Eve was turned away twice");
        var saved = ann.SaveAsync("meanwhile");
        await MoveClockUntilAsync(() => saved.IsCompleted, "Ann has saved");
        await saved;
        Assert.False(card.IsCompleted);
        Assert.Null((await eve.StoreSyncStatesAsync(TestContext.Current.CancellationToken).FirstAsync(TestContext.Current.CancellationToken)).Trouble);

        occupied!.Dispose();
        Assert.NotNull(await card);
        Assert.Empty(warnings);
    }

    private static Task<ConnectionAdmission.Place?> EnterAsync(ConnectionAdmission admission, string user) =>
        admission.EnterAsync(HhsUsers.HashOf(user), CancellationToken.None);

    private static Task<TeamServer> StartAsync(ConnectionAdmission admission) =>
        new TeamServer().StartAsync((builder, _) => builder.Services.AddSingleton(admission));

    private static int TurnedAway(TeamServer server) => server.Log.Lines.Count(line => line.Text.Contains("come back later", StringComparison.Ordinal));

    private Task MoveClockUntilAsync(Func<bool> condition, string what) => Eventually.Holds(() =>
    {
        if (condition()) return true;
        _clock.Move(TimeSpan.FromSeconds(1));
        return false;
    }, what);

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);
}
