using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>Two processes of <c>hhs serve</c> on PostgreSQL. Each goes on alone, and starts alone.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class TwoNodesTests : IAsyncDisposable
{
    private readonly DataFolder _data = new();
    private readonly HhsProcess?[] _nodes = new HhsProcess?[2];
    private readonly Dictionary<string, bool> _isAcknowledged = [];
    private readonly IReadOnlyList<DemoNodeConfig> _places;
    private PostgresServer? _server;

    public TwoNodesTests() => _places = Places.Choose(_data.Path, 2);

    [Fact(Timeout = Hang.Test)]
    public async Task Each_write_counts_once_through_kills_of_either_node_a_pause_and_a_restart_of_the_database()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        _server = PostgresServer.Start();
        await _data.HhsAsync("id");
        await Task.WhenAll(StartAsync(0), StartAsync(1));
        await UpAsync(0, 1);
        // A command whose answer came too late may have made the log all the same.
        await Eventually.Holds(async () => await IsOkAsync(0, "create", "log", "events") || await IsOkAsync(0, "show", "events"), "the log is made");
        await AddAsync(0, 1);

        _server.Kill();
        _server.Resume();
        await AddAsync(0, 1);

        // The first seed has the lowest address. It dies, and stays away while the other node dies and starts again.
        _nodes[0]!.Kill();
        await UpAsync(1);
        await AddAsync(1);
        await StartAsync(1);
        await UpAsync(1);
        await AddAsync(1);
        await StartAsync(0);
        await UpAsync(0, 1);

        // The holder of the lease is paused until the other node has taken over.
        _nodes[1]!.Signal("STOP");
        await UpAsync(0);
        await AddAsync(0);
        _nodes[1]!.Signal("CONT");
        Assert.True(await _nodes[1]!.EndAsync() == ExitCode.Network, _nodes[1]!.Errors);
        await AddAsync(0);

        // The holder is back before the other node has noticed its death.
        await StartAsync(1);
        await UpAsync(0, 1);
        await StartAsync(0);
        await UpAsync(0, 1);
        await AddAsync(0, 1);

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

    // Kills the node's former process, if that still runs.
    private async Task StartAsync(int node)
    {
        if (_nodes[node] is { } former) await former.DisposeAsync();
        string config = _places[node].WriteConfig(_places, _server!.ConnectionString, userConfigFile: null);
        // A busy machine must not be taken for a dead one.
        await File.AppendAllTextAsync(config, "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 30s\nhhs.cluster.lease-timeout = 20s");
        _nodes[node] = HhsProcess.Start("serve", "--config", config, "--json");
        await _nodes[node]!.LineWithAsync("listening");
    }

    // Waits until these nodes, and no others, are the members of one cluster.
    private async Task UpAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            await Eventually.Holds(async () =>
            {
                var status = await HhsAsync(node, "cluster", "status", "--json");
                JsonElement[] members = status.Code == ExitCode.Ok ? [.. status.Json[0].GetProperty("members").EnumerateArray()] : [];
                return members.Length == nodes.Length && members.All(member => member.GetProperty("status").GetString() == "Up");
            }, $"node {node} sees {nodes.Length} members");
        }
    }

    // A write can time out on a busy machine. The node then gets another one.
    private async Task AddAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            await Eventually.Holds(async () =>
            {
                string line = $"line {_isAcknowledged.Count}";
                return _isAcknowledged[line] = await IsOkAsync(node, "add", "events", line);
            }, $"node {node} acknowledges a write");
        }
    }

    private async Task<bool> IsOkAsync(int node, params string[] arguments) => (await HhsAsync(node, arguments)).Code == ExitCode.Ok;

    // Without a configuration, a command finds no store of its own. So it fails if the node has ended.
    private Task<HhsProcess.Outcome> HhsAsync(int node, params string[] arguments) => InProcess.RunAsync([.. arguments, "--data", _places[node].Folder]);
}
