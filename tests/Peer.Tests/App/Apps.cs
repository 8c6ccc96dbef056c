using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;

namespace Hhs.Peer.Tests.App;

public sealed record Todo(string Text, bool Done = false, Attachment? Photo = null);

[JsonSerializable(typeof(Todo))]
[JsonSerializable(typeof(int))]
public sealed partial class TodoJson : JsonSerializerContext;

/// <summary>The apps and relays of a test, each app in a folder of its own. All end after the test.</summary>
public abstract class Apps : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("hhs-app").FullName;
    private readonly List<IAsyncDisposable> _started = [];

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected ConcurrentQueue<string> Warnings { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var one in _started) await one.DisposeAsync();
        Directory.Delete(_root, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected string FolderOf(string name) => Path.Join(_root, name);

    protected HhsPeer Start(string name, HhsNode? relay = null) =>
        Ended(new HhsPeer { Folder = FolderOf(name), Peers = relay is null ? [] : [$"{relay.Address()}"], Warn = Warnings.Enqueue });

    protected async Task<HhsNode> RelayAsync() =>
        Ended(await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } }));

    protected T Ended<T>(T started) where T : IAsyncDisposable
    {
        _started.Insert(0, started);
        return started;
    }
}
