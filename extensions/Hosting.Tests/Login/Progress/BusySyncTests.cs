using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Hhs.Protocols.Sync;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary><c>SyncAsync</c> ends although its collection never has a quiet moment, and says why if it does not end.</summary>
[Trait("Category", "Long")]
public sealed partial class BusySyncTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-busy");
    private readonly ConcurrentQueue<string> _warnings = [];

    // A longer history is announced in stages, so the device cannot trust the first heads that arrive.
    private static int LongHistory => SyncSettings.Default.NativeStageEntries + 500;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task A_long_log_opens_whole_and_syncs_while_the_server_keeps_writing()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLog<int>("events"), Callback = () => Access.Write }.StartAsync();
        var original = server.Services.GetRequiredService<IReplicatedLog<int>>();
        await using var app = Start(server);
        await SyncWhileWritingAsync(original, app, app.Log("events", BusyJson.Default.Int32));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_long_log_syncs_while_a_peer_keeps_writing()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var original = node.Log<int>("events");
        await using var app = new HhsPeer { Folder = _folder.FullName };
        var copy = app.Log("events", BusyJson.Default.Int32);
        await copy.JoinAsync(await original.InviteAsync());
        await SyncWhileWritingAsync(original, app, copy);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_is_saved_while_the_server_keeps_writing()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        var file = await app.Attachments.AddAsync(new MemoryStream(new byte[300_000]), "plan.pdf");
        await WhileWritingAsync(() => server.Boards["a"].AddAsync(new("news")), async () =>
        {
            await app.Map("boards/a", BusyJson.Default.Card).PutAsync("plan", new("plan", File: file));
            Assert.True(await app.SyncAsync(Hang.Wait));
        });
        await app.DisposeAsync();
        Assert.Equal(300_000, new FileInfo(await server.Node.Attachments.SaveAsync(file, _folder.FullName)).Length);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_timeout_names_the_collection_that_has_blocked_the_sync()
    {
        await using var server = await new TeamServer().StartAsync();
        server.BeforeAnswer = (_, name) => name == "boards/b" ? throw new IOException("no database") : Task.CompletedTask;
        await using var app = Start(server);
        app.Map("boards/b", BusyJson.Default.Card);
        var timeout = TimeSpan.FromSeconds(0.5);
        await Eventually.Holds(async () =>
        {
            Assert.False(await app.SyncAsync(timeout *= 1.5));
            return _warnings.Contains("SyncAsync has timed out: 'boards/b': the server cannot check your access now");
        }, "a warning with the reason");
    }

    private HhsPeer Start(TeamServer server) => new()
    {
        Folder = _folder.FullName, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")), Warn = _warnings.Enqueue,
    };

    private static async Task SyncWhileWritingAsync(IReplicatedLog<int> original, HhsPeer app, IReplicatedLog<int> copy)
    {
        foreach (int[] numbers in Enumerable.Range(1, LongHistory).Chunk(500)) await Task.WhenAll(numbers.Select(number => original.AppendAsync(number)));
        await WhileWritingAsync(() => original.AppendAsync(0), async () =>
        {
            await copy.AppendAsync(-1);
            Assert.True(await app.SyncAsync(Hang.Wait));
            Assert.Equal(LongHistory, (await copy.ReadAsync(0, int.MaxValue)).Count(record => record.Item > 0));
            Assert.Contains(await original.ReadAsync(0, int.MaxValue), record => record.Item == -1);
        });
    }

    private static async Task WhileWritingAsync(Func<Task> write, Func<Task> test)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var running = test();
        while (!running.IsCompleted && await timer.WaitForNextTickAsync()) await write();
        await running;
    }

    [JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(int)), JsonSerializable(typeof(Card))]
    private sealed partial class BusyJson : JsonSerializerContext;
}
