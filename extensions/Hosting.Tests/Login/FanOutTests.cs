using Hhs.Actors.Collections;
using Hhs.Login;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Devices that share a collection do not wait for each other.</summary>
public sealed class FanOutTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task More_devices_than_the_limit_of_peers_sync_one_collection_at_the_same_time()
    {
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:sync:peers-max"] = "1");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        await Task.WhenAll(eve.OpenAsync(), vic.OpenAsync());

        await ann.SaveAsync("news");

        await Task.WhenAll(eve.SeesAsync("news"), vic.SeesAsync("news"));
        var board = await server.Node.OpenAsync(ann.IdOf("boards/a"));
        await Eventually.Holds(async () => (await board.ProgressAsync()).Peers == 3, "all three devices sync");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_device_that_stops_reading_delays_no_other_and_its_send_queue_stays_short()
    {
        // The server closes a connection whose queue exceeds this limit. The changes are larger than the limit and the socket's buffers together.
        await using var server = await new TeamServer().StartAsync((builder, _) =>
        {
            builder.Configuration["Hhs:transport:send-queue-bytes-max"] = "2 MiB";
            builder.Configuration["Hhs:mesh:ping-timeout"] = "1h";
        });
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var vicsClock = new PausableClock();
        await using var vic = await UserDevice.LogInAsync(server, "vic", time: vicsClock);
        var (eves, vics) = (await eve.OpenAsync(), await vic.OpenAsync());
        var mayRead = new TaskCompletionSource();
        vicsClock.Pause();   // Otherwise the device would close its silent connection on a slow machine.
        vic.MayRead = mayRead.Task;

        var (random, noise) = (new Random(1), new byte[45_000]);
        for (int count = 1; count <= Changes; count++)
        {
            random.NextBytes(noise);
            await server.Boards["a"].PutAsync($"{count}", new(Convert.ToBase64String(noise)));
        }
        await eve.SaveAsync("mine");
        await Eventually.Holds(async () => await eves.CountAsync() == Changes + 1, "Eve has all changes");

        Assert.InRange(await vics.CountAsync(), 0, Changes - 1);
        mayRead.SetResult();
        vicsClock.Resume();
        await Eventually.Holds(async () => await vics.CountAsync() == Changes + 1, "Vic has caught up");
        Assert.Single(vic.Heard.OfType<LoginMessage.Welcome>());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_backlog_that_fills_the_servers_buffer_delays_no_write_in_the_same_or_another_collection()
    {
        using var annsChecks = new SemaphoreSlim(0);
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var app = new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check(CheckAsync) };
        await using var server = await app.StartAsync((builder, _) => builder.Configuration["Hhs:sync:pending-payload-bytes-max"] = "128 KiB");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await eve.SaveAsync("first");
        var anns = await ann.OpenAsync();
        await ann.SavedAsync();
        await ann.LeaveAsync();
        for (int i = 0; i < Backlog; i++) await anns.PutAsync($"{i}", new("backlog"));
        await ann.ComeBackAsync(server);
        await hasBegun.Task;

        await bob.SaveAsync("elsewhere", name: "boards/b");
        // The checks of one collection run one at a time, so Eve's write needs Ann's running check to end.
        var saved = eve.SaveAsync("second");
        await Eventually.Holds(() => annsChecks.Release() >= 0 && saved.IsCompleted, "Eve's write is saved");
        await saved;

        Assert.InRange(await server.Boards["a"].CountAsync(), 2, Backlog);
        annsChecks.Release(Backlog);
        await ann.SavedAsync();
        Assert.Equal(Backlog + 2, await server.Boards["a"].CountAsync());

        async Task<string?> CheckAsync(Change<Card> change)
        {
            if (change.UserId != "ann") return null;
            hasBegun.TrySetResult();
            await annsChecks.WaitAsync();
            return null;
        }
    }

    private const int Changes = 270, Backlog = 1_500;
}
