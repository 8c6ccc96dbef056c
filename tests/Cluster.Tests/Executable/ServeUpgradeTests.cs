using System.Collections.Concurrent;
using Hhs.Actors.Tests;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>Two processes of <c>hhs serve</c> are replaced one after the other, as in an upgrade that keeps the version of the messages.</summary>
[Trait("Category", "Long")]
public sealed class ServeUpgradeTests : IAsyncDisposable
{
    private readonly DataFolder _data = new();
    private readonly HhsProcess?[] _nodes = new HhsProcess?[2];
    private readonly ConcurrentDictionary<string, bool> _isAcknowledged = [];
    private readonly int[] _acknowledgedBy = new int[2];
    private readonly IReadOnlyList<DemoNodeConfig> _places;
    private PostgresServer? _server;

    public ServeUpgradeTests() => _places = Places.Choose(_data.Path, 2);

    [Fact(Timeout = Hang.Test)]
    public async Task Each_write_counts_once_when_a_cluster_is_upgraded_node_by_node()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        _server = PostgresServer.Start();
        await _data.HhsAsync("id");
        await StartAsync(0);
        // A command whose answer came too late may have made the log all the same.
        await Eventually.Holds(async () => await IsOkAsync(0, "create", "log", "events") || await IsOkAsync(0, "show", "events"), "the log is made");
        await StartAsync(1);
        using var enough = new CancellationTokenSource();
        Task[] writers = [WriteAsync(0, enough.Token), WriteAsync(1, enough.Token)];

        await BothWriteAsync();
        foreach (int node in new[] { 1, 0 })
        {
            _nodes[node]!.Signal("TERM");
            Assert.True(await _nodes[node]!.EndAsync() == ExitCode.Ok, _nodes[node]!.Errors);
            await StartAsync(node);
            await BothWriteAsync();
        }
        await enough.CancelAsync();
        await Task.WhenAll(writers);

        HhsProcess.Outcome shown = null!;
        await Eventually.Holds(async () => (shown = await HhsAsync(1, "show", "events", "--json")).Code == ExitCode.Ok, "the log is shown");
        Assert.All(_isAcknowledged, write => Assert.InRange(shown.Output.Split($"\"{write.Key}\"").Length - 1, write.Value ? 1 : 0, 1));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.OfType<HhsProcess>())
        {
            await node.DisposeAsync();
            TestContext.Current.TestOutputHelper?.WriteLine(node.Errors);
        }
        _server?.Dispose();
        _data.Dispose();
    }

    private async Task StartAsync(int node)
    {
        if (_nodes[node] is { } former) await former.DisposeAsync();
        string config = _places[node].WriteConfig(_places, _server!.ConnectionString, userConfigFile: null);
        // A busy machine must not be taken for a dead one.
        await File.AppendAllTextAsync(config, "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 120s");
        _nodes[node] = HhsProcess.Start(["serve", "--config", config, "--json"]);
        await _nodes[node]!.LineWithAsync("listening");
    }

    private Task BothWriteAsync()
    {
        int[] before = [.. _acknowledgedBy];
        return Eventually.Holds(() => before.Index().All(node => _acknowledgedBy[node.Index] > node.Item + 2), "both nodes take writes");
    }

    private async Task WriteAsync(int node, CancellationToken enough)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (int number = 0; !enough.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); number++)
        {
            string line = $"line {node}-{number}";
            _isAcknowledged[line] = await IsOkAsync(node, "add", "events", line);
            if (_isAcknowledged[line]) Interlocked.Increment(ref _acknowledgedBy[node]);
        }
    }

    private async Task<bool> IsOkAsync(int node, params string[] arguments) => (await HhsAsync(node, arguments)).Code == ExitCode.Ok;

    // Without a configuration, a command finds no store of its own. So it fails while the node is away.
    private Task<HhsProcess.Outcome> HhsAsync(int node, params string[] arguments) => InProcess.RunAsync([.. arguments, "--data", _places[node].Folder]);
}
