using Hhs.Node;

namespace Hhs.Network.Tests;

/// <summary>The real executable as a node on a host of its own. It takes commands as the nodes of <c>hhs demo</c> do.</summary>
internal sealed class NetworkNode : IAsyncDisposable
{
    private readonly DemoNode _node;

    private NetworkNode(DemoNode node) => _node = node;

    public string Address => _node.Address;

    public static async Task<NetworkNode> StartAsync(NetworkHost host, string listen)
    {
        string folder = Directory.CreateTempSubdirectory("hhs-net-").FullName;
        string config = Path.Combine(folder, "node.conf");
        await File.WriteAllTextAsync(config, Impatient);
        var node = new DemoNode(host.Name, folder, $"serve --listen {listen} --verbose", Cancel)
        {
            Launcher = ["ip", "netns", "exec", host.Name, Path.Combine(AppContext.BaseDirectory, "hhs")],   // 'ip' becomes the node's process
            ConfigFile = config,
            Watched = "shared",
        };
        await node.StartAsync();
        return new(node);
    }

    /// <summary>Opens the set that all nodes share.</summary>
    public Task OpenAsync() => _node.DoAsync("create set shared --seed network");

    /// <summary>Writes so many entries, and waits until they are stored.</summary>
    public Task WriteAsync(int entries, int seed)
    {
        var random = new Random(seed);
        return _node.WriteAsync("add shared --stdin", string.Join('\n', Enumerable.Range(0, entries).Select(_ => $"item {random.Next(entries)}")));
    }

    /// <summary>Has it stay connected to a peer; answers when it has begun to dial.</summary>
    public async Task ConnectAsync(string address)
    {
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var joining = _node.RunAsync($"join shared --peer {address}", onLine: _ => opened.TrySetResult());
        if (await Task.WhenAny(opened.Task, joining) == joining) (await joining).EnsureSuccess();
    }

    /// <summary>Waits until it has so many entries, and answers the hash of its frontier.</summary>
    public async Task<string> UntilEntriesAsync(int entries)
    {
        await DemoSteps.TryWaitUntilAsync(() => Task.FromResult(_node.State.Entries >= entries), Cancel, withinSeconds: int.MaxValue, pauseMs: 20);
        return _node.State.Frontier;
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_node.Folder, recursive: true);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // Times of the same kind as the defaults, and shorter, so that the tests are.
    private const string Impatient =
        """
        hhs.transport { dial-timeout = 5s, request-timeout = 5s, keep-alive = 1s }
        hhs.mesh { redial-min = 100ms, redial-max = 500ms, handshake-timeout = 5s }
        hhs.sync { request-timeout = 2s, stall-timeout = 1s }
        """;
}
