using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>The state of the store reports how much of a first sync has arrived.</summary>
public sealed class DownloadProgressTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_running_first_download_is_reported_with_its_size_if_the_server_sends_one(bool sendsSize)
    {
        await using var server = await new TeamServer().StartAsync();
        long entries = await FillAsync(server);
        var resume = new TaskCompletionSource();
        await using var vic = await UserDevice.LogInAsync(server, "vic", configure: device => device.Incoming = message =>
        {
            if (message is LoginMessage.Opened) device.MayRead = resume.Task;
            return message is LoginMessage.Size && !sendsSize ? null : message;
        });
        var opening = vic.OpenAsync();

        var state = await WhenAsync(vic, state => state.Progress is not null);
        string forPage = CallText.FormatResult(await LoginCalls.StoreStatesAsync(vic.Peer, hasServer: true, Cancel).FirstAsync(Cancel));
        resume.SetResult();

        var progress = new DownloadProgress(0, sendsSize ? entries : null);
        Assert.Equal(progress, state.Progress);
        Assert.Equal(KeyValuePair.Create("boards/a", progress), Assert.Single(state.Downloads));
        string expected = sendsSize ? $"{entries}" : """{"null":true}""";
        Assert.Contains($$"""
            "downloads":[{"expected":{{expected}},"name":"boards/a","received":0}]
            """, forPage, StringComparison.Ordinal);
        await opening;
        Assert.Empty((await WhenAsync(vic, state => state.Progress is null)).Downloads);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_progress_of_the_store_counts_finished_collections_and_estimates_the_kept_ones_that_have_not_begun()
    {
        string[] kept = ["a", "b"];
        await using var server = await new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Keep(() => kept) }.StartAsync();
        server.Rights[("vic", "boards/b")] = Access.Read;
        long entries = await FillAsync(server);
        await using var vic = await UserDevice.LogInAsync(
            server, "vic", configure: device => device.Incoming = message => message is LoginMessage.Opened { Name: "boards/b" } ? null : message);

        var state = await WhenAsync(vic, state => state is { Progress: not null, Downloads.Count: 0 });
        Assert.Equal(new(entries, 2 * entries), state.Progress);
        Assert.Equal("boards/a", Assert.Single(vic.Heard.OfType<LoginMessage.Size>()).Name);

        await vic.LeaveAsync();
        await WhenAsync(vic, state => state is { Progress: null, Loading: 1 });
        vic.Incoming = message => message;
        await vic.ComeBackAsync(server);
        await WhenAsync(vic, state => state is { Progress: null, Loading: 0, Status: SyncStatus.Online });
    }

    private static async Task<long> FillAsync(TeamServer server)
    {
        var board = server.Boards["a"];
        for (int i = 0; i < LoginMessage.Size.EntryCountMin; i++) await board.PutAsync($"{i}", new($"card {i}"));
        var id = (await board.RecordAsync()).Id;
        return server.Node.Journal.Objects.Single(stored => stored.ObjectId == id).EntryCount;
    }

    private static Task<StoreSyncState> WhenAsync(UserDevice device, Func<StoreSyncState, bool> isMet) =>
        device.Peer.Login.StoreStates.StatesAsync(Cancel).FirstAsync(isMet, Cancel).AsTask();
}
