using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Mesh;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Sealing;

/// <summary>Two processes of <c>hhs serve</c> that are one relay, on their own PostgreSQL. A node that exits is restarted, as the manual asks.</summary>
/// <remarks>So it does no harm if a node on a busy machine is taken for dead.</remarks>
internal sealed class RelayProcesses : IAsyncDisposable
{
    private readonly DataFolder _data = new();
    private readonly IReadOnlyList<DemoNodeConfig> _places;
    private readonly Dictionary<int, HhsProcess> _running = [];   // By process id. It is also the lock.
    private readonly List<Task> _supervisors = [];
    private ContentHash _key;
    private bool _isEnding;

    public RelayProcesses()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        (_places, Server) = (Places.Choose(_data.Path, 2), PostgresServer.Start());
    }

    public PostgresServer Server { get; }

    public PeerAddress AddressOf(int node) => new(_key, new($"ws://127.0.0.1:{_places[node].PeerPort}"));

    public async Task StartAsync()
    {
        _key = ContentHash.Parse((await _data.HhsAsync("id", "--json")).Json[0].GetProperty("keyId").GetString()!);
        _supervisors.AddRange(_places.Select(SuperviseAsync));
        await BothUpAsync();
    }

    public async Task BothUpAsync()
    {
        foreach (var place in _places)
        {
            await Eventually.Holds(async () =>
            {
                var status = await InProcess.RunAsync("cluster", "status", "--json", "--data", place.Folder);
                JsonElement[] members = status.Code == ExitCode.Ok ? [.. status.Json[0].GetProperty("members").EnumerateArray()] : [];
                return members.Count(member => member.GetProperty("status").GetString() == "Up") == _places.Count;
            }, "both nodes are up");
        }
    }

    /// <summary>Returns the id of the process that has acquired an object last.</summary>
    public int OwnerOf(ContentHash id)
    {
        string writer = (string)Server.Sql($"SELECT holder FROM hhs.object WHERE hash = decode('{id}', 'base64')")!;
        return int.Parse(writer.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    public void Signal(int process, string name)
    {
        lock (_running) _running.GetValueOrDefault(process)?.Signal(name);
    }

    public Task EndedAsync(int process) => Eventually.Holds(() =>
    {
        lock (_running) return !_running.ContainsKey(process);
    }, "the node has exited");

    public async ValueTask DisposeAsync()
    {
        lock (_running)
        {
            _isEnding = true;
            foreach (var node in _running.Values) node.Kill();
        }
        await Task.WhenAll(_supervisors).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Server.Dispose();
        _data.Dispose();
    }

    private async Task SuperviseAsync(DemoNodeConfig place)
    {
        string config = place.WriteConfig(_places, Server.ConnectionString, userConfigFile: null);
        await File.AppendAllTextAsync(config, "\nhhs.relay.enabled = true\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 8s");
        while (TryStart(config) is { } node)
        {
            await using (node)
            {
                try
                {
                    await node.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
                    int code = await node.EndAsync();
                    TestContext.Current.TestOutputHelper?.WriteLine($"Process {node.Id} at {place.Node} has exited with {code}:\n{node.Errors}");
                }
                finally
                {
                    lock (_running) _running.Remove(node.Id);
                }
            }
        }
    }

    private HhsProcess? TryStart(string config)
    {
        lock (_running)
        {
            if (_isEnding) return null;
            var node = HhsProcess.Start("serve", "--config", config, "--json");
            return _running[node.Id] = node;
        }
    }
}
