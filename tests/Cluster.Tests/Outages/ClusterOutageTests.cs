using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Hhs.Actors.Tests;
using Hhs.Network.Tests;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Outages;

/// <summary>Three processes of <c>hhs serve</c> whose database is killed under their writers.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed partial class ClusterOutageTests
{
    private readonly ConcurrentQueue<(int Node, string Line)> _acknowledged = [];
    private int _refused;

    [Theory(Timeout = Hang.Test)]
    [InlineData(StoreKind.Postgres)]
    [InlineData(StoreKind.AkkaPersistence)]
    public async Task A_database_outage_stops_no_cluster_node_and_loses_or_duplicates_no_acknowledged_write(StoreKind kind)
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var data = new DataFolder();
        var places = Places.Choose(data.Path, 3);
        string store = StoreConfig.Of(kind, server, server.Port, giveUpAfter: "5s");
        await data.HhsAsync("id");
        await using var first = await StartAsync(places[0], places, store);
        await using var second = await StartAsync(places[1], places, store);
        await using var third = await StartAsync(places[2], places, store);
        await Eventually.Holds(async () => (await At(places[0], "cluster", "status")).Output.Split("Up").Length == 4, "all are up");
        foreach (string log in Logs) await Eventually.Holds(() => IsMadeAsync(places[0], log), $"the log '{log}' is made");
        using var end = new CancellationTokenSource();
        var writers = Task.WhenAll(places.Select((place, node) => WriteAsync(place, node, end.Token)));

        await AllWriteAsync();
        await KillForAsync(server, TimeSpan.FromSeconds(2), () => true);
        await AllWriteAsync();
        await KillForAsync(server, TimeSpan.FromSeconds(10), () => Volatile.Read(ref _refused) > 0);
        await AllWriteAsync();
        await end.CancelAsync();
        await writers;

        var shown = await Task.WhenAll(Logs.Select(log => At(places[1], "show", log, "--json")));
        string[] stored = [.. shown.SelectMany(one => Line().Matches(one.Output)).Select(line => line.Value)];
        Assert.Empty(_acknowledged.Select(write => write.Line).Except(stored));
        Assert.Equal(stored.Distinct(), stored);
        foreach (var node in (HhsProcess[])[third, second, first])
        {
            node.Signal("TERM");
            Assert.True(await node.EndAsync() == ExitCode.Ok, node.Errors);
            Assert.Contains("answers again", node.Errors, StringComparison.Ordinal);
        }
    }

    private static async Task<HhsProcess> StartAsync(DemoNodeConfig place, IReadOnlyList<DemoNodeConfig> all, string store)
    {
        string config = place.WriteConfig(all, "", userConfigFile: null);
        // On a busy machine a node may be silent for longer than the demo takes for its death.
        File.AppendAllText(config, $"\n{store}\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 60s");
        for (int tries = 1; ; tries++)
        {
            var node = HhsProcess.Start("serve", "--config", config);
            if (await node.Output.FirstLineAsync(line => line.Contains("listening", StringComparison.Ordinal)) is not null) return node;
            await using var ended = node;
            // The short patience of this test holds for the opening of the store, too. A busy machine needs longer to start Akka's SQL plugin.
            Assert.True(await ended.EndAsync() == ExitCode.Store && tries < StartsMax, ended.Errors);
        }
    }

    // A command whose answer came too late may have made it all the same.
    private static async Task<bool> IsMadeAsync(DemoNodeConfig place, string log) =>
        (await At(place, "create", "log", log)).Code == ExitCode.Ok || (await At(place, "show", log)).Code == ExitCode.Ok;

    private static async Task KillForAsync(PostgresServer server, TimeSpan time, Func<bool> until)
    {
        server.Kill();
        var clock = Stopwatch.StartNew();
        await Eventually.Holds(() => clock.Elapsed >= time && until(), "the outage is over");
        server.Resume();
    }

    private async Task WriteAsync(DemoNodeConfig place, int node, CancellationToken end)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (int i = 0; !end.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); i++)
        {
            string line = $"line-{node}-{i}";
            if ((await At(place, "add", Logs[i % Logs.Length], line)).Code == ExitCode.Ok) _acknowledged.Enqueue((node, line));
            else Interlocked.Increment(ref _refused);
        }
    }

    private Task AllWriteAsync()
    {
        int before = _acknowledged.Count;
        return Eventually.Holds(() => _acknowledged.Skip(before).CountBy(write => write.Node).Count(of => of.Value >= Logs.Length) == 3, "each node writes");
    }

    // Without a configuration: a command finds no store of its own, so it fails if the node has ended.
    private static Task<HhsProcess.Outcome> At(DemoNodeConfig place, params string[] arguments) => InProcess.RunAsync([.. arguments, "--data", place.Folder]);

    private const int StartsMax = 20;
    private static readonly string[] Logs = ["one", "two", "three", "four", "five", "six"];

    [GeneratedRegex(@"line-\d+-\d+")]
    private static partial Regex Line();
}
