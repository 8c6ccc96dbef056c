using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A server's process is killed while some devices write, and others open their first collection.</summary>
[Trait("Category", "Long")]
public sealed class KilledServerTests : IDisposable
{
    private readonly DataFolder _folder = new();
    private readonly ConcurrentBag<(string Board, string Title)> _saved = [];
    private readonly ConcurrentDictionary<string, string> _writableBoards = [];   // By user, if her device was told that it may write.
    private readonly TaskCompletionSource _newcomerOpened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_that_is_killed_in_a_rush_keeps_each_saved_write_and_can_end_each_right_that_it_gave()
    {
        Platform.NeedsUnix("SIGKILL");
        using (var killed = await BoardApp.StartServerAsync(At("server"))) await RushAndKillAsync(killed);

        // No device is running, so none can send a lost write again.
        using var server = await BoardApp.StartServerAsync(At("server"));
        foreach (var board in _saved.GroupBy(write => write.Board, write => write.Title))
            Assert.Empty(board.Except((await server.AskAsync($"show {board.Key}")).Split(' ')));

        // If the server had lost a right, it would not revoke that key now. It would then take the key's offline write from the readmitted user.
        foreach (string user in _writableBoards.Keys) await server.AskAsync($"remove-and-readmit {user}");
        var rejected = await Task.WhenAll(_writableBoards.Select(right => RejectedKeysAsync(server, right.Key, right.Value)));
        Assert.All(rejected, keys => Assert.Contains(Offline, keys));
        foreach (string board in _writableBoards.Values.Distinct()) Assert.DoesNotContain(Offline, (await server.AskAsync($"show {board}")).Split(' '));
    }

    public void Dispose() => _folder.Dispose();

    private async Task RushAndKillAsync(BoardApp server)
    {
        using var killed = new CancellationTokenSource();
        var writers = StartDevices("writer", writes: true);
        await Eventually.Holds(() => _saved.Count >= 30 || writers.Exists(writer => writer.IsCompleted), "the writers are under way");
        var newcomers = StartDevices("newcomer", writes: false);
        await Task.WhenAny([_newcomerOpened.Task, .. writers, .. newcomers]);
        server.Kill();
        await killed.CancelAsync();
        await Task.WhenAll([.. writers, .. newcomers]);
        Assert.True(_newcomerOpened.Task.IsCompleted);

        List<Task> StartDevices(string role, bool writes) =>
            [.. Enumerable.Range(0, 6).Select(number => RunDeviceAsync(server, $"{role}{number}", BoardOf(number), writes, killed.Token))];

        static string BoardOf(int number) => number % 2 == 0 ? "shared" : $"team{number}";
    }

    // The device opens a board, and writes once more after the server's death.
    private async Task RunDeviceAsync(BoardApp server, string user, string board, bool writes, CancellationToken killed)
    {
        await using var device = CreateDevice(server, user);
        var cards = device.Map<TitledCard>($"boards/{board}");
        try
        {
            await cards.CountAsync(killed);
            _writableBoards[user] = board;
            if (!writes) _newcomerOpened.TrySetResult();
            for (int number = 0; writes; number++)
            {
                string title = $"{user}-{number}";
                await cards.PutAsync(title, new(title), killed);
                var state = await device.SyncStatesAsync($"boards/{board}", killed).FirstAsync(state => state.Unsaved == 0, killed);
                Assert.Empty(state.RejectedWrites);
                _saved.Add((board, title));
            }
            await Task.Delay(Timeout.Infinite, killed);
        }
        catch (Exception failure) when (failure is OperationCanceledException || (failure is HhsException && !_writableBoards.ContainsKey(user)))
        {
            // The server has died, perhaps before this device could open its board.
        }
        if (_writableBoards.ContainsKey(user)) await cards.PutAsync(Offline, new(Offline), CancellationToken.None);
    }

    private async Task<string?[]> RejectedKeysAsync(BoardApp server, string user, string board)
    {
        await using var device = CreateDevice(server, user);
        var settled = await device.SyncStatesAsync($"boards/{board}").FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 });
        return [.. settled.RejectedWrites.Select(write => write.Key)];
    }

    private HhsPeer CreateDevice(BoardApp server, string user) =>
        new() { Folder = At(user), Server = server.Address, Token = _ => Task.FromResult<string?>(user) };

    private string At(string name) => Path.Combine(_folder.Path, name);

    private sealed record TitledCard(string Title);

    private const string Offline = "offline";
}
