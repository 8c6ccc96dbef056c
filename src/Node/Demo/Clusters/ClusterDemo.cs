using System.Collections.Concurrent;
using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Journal;

namespace Hhs.Node;

/// <c>hhs demo cluster</c>: three nodes on one database act as one peer. Under load, one node is killed and another leaves gracefully.
internal sealed class ClusterDemo
{
    private readonly DemoStage _stage;
    private readonly IJournal _database;
    private readonly DemoNode[] _nodes, _peers;
    private readonly Dictionary<DemoNode, DemoNodeConfig> _endpoints;
    private readonly ClusterLoad _load;
    private readonly ClusterReport _report;
    private readonly string[] _ids;
    private readonly int _seed;
    private ClusterStatusView? _state;

    private ClusterDemo(DemoStage stage, IJournal database, string connectionString, int objects, int seed)
    {
        (_stage, _database, _ids, _seed) = (stage, database, new string[objects], seed);
        _nodes = [stage.Add("node 1", "serve"), stage.Add("node 2", "serve"), stage.Add("node 3", "serve")];
        var places = DemoNodeConfig.Choose(stage.Folder, _nodes.Length);
        _endpoints = _nodes.Zip(places).ToDictionary();
        foreach (var (node, place) in _endpoints) node.ConfigFile = place.WriteConfig(places, connectionString, stage.ConfigFile);
        var key = IdentityFile.LoadOrCreate(Path.Combine(stage.Folder, "identity.json")).PublicKey.KeyId;
        // Each peer connects to two of the three cluster nodes.
        _peers = [stage.Add("peer 1", $"{DemoNode.Serve} {Peer(0)} {Peer(1)}"), stage.Add("peer 2", $"{DemoNode.Serve} {Peer(1)} {Peer(2)}")];
        _load = new(_nodes);
        _report = new(stage, _nodes, _endpoints, objects, seed);

        string Peer(int node) => $"--peer {key}@ws://127.0.0.1:{places[node].PeerPort}";
    }

    public static async Task<int> RunAsync(DemoStage stage, int objects, int seed)
    {
        if (PostgresServer.Missing is { } missing) throw CommandException.NotFound($"the nodes of a cluster share a PostgreSQL database, and {missing}");
        stage.Announce($"A throw-away PostgreSQL server starts. In this demo {DemoNodeConfig.TimeoutsDescription}.");
        using var server = await Task.Run(StartServer);
        var settings = new JournalSettings { Provider = JournalProvider.PostgreSql, PostgreSql = new() { ConnectionString = server.ConnectionString } };
        using var database = JournalStore.Open(settings, directory: null);
        var demo = new ClusterDemo(stage, database, server.ConnectionString, objects, seed);
        try
        {
            await stage.Screen.ShowUntilAsync(demo.PlayAsync(), ["node", "objects"], demo.Progress, lineEverySeconds: 3);
            return demo._report.Print(demo._peers, demo._load);
        }
        finally
        {
            await stage.KillAllAsync();   // The nodes must end before their database stops.
        }
    }

    private static PostgresServer StartServer()
    {
        try
        {
            return PostgresServer.Start();
        }
        catch (InvalidOperationException failure)
        {
            throw new CommandException(ExitCode.Store, $"the throw-away PostgreSQL server: {failure.Message}");
        }
    }

    private IEnumerable<string[]> Progress() =>
        _nodes.Select(node => (string[])[node.Name, node.IsRunning ? _report.ObjectsAt(node, _state) : "-"]);

    private async Task PlayAsync()
    {
        // The node to kill is the oldest one. That is the hardest case, because the oldest node decides which node hosts each object.
        var (victim, leaver) = (_nodes[0], _nodes[1]);
        await _stage.PhaseAsync("start", "Three nodes start as a cluster. Then two plain peers start, with stores of their own.", StartAsync);
        await _stage.PhaseAsync("make and sync", $"The cluster creates {_ids.Length} objects, and the peers join them.", CreateAsync);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_stage.Cancel);
        var load = Task.CompletedTask;
        await _stage.PhaseAsync("write", "Peers and nodes write, from now on.", async () =>
        {
            load = Task.WhenAll(_load.RunAsync(_ids, _peers, end.Token), RepeatAsync(PollStatusAsync, pauseMs: 1000, end.Token));
            await Task.Delay(WarmUp, _stage.Cancel);
            await WaitForPlacementAsync("at first", _nodes.Length);
        });
        await _stage.PhaseAsync("kill", $"{victim.Name} is killed.", () => KillAsync(victim));
        await _stage.PhaseAsync("back", $"{victim.Name} starts again.", () => RestartAsync(victim));
        await _stage.PhaseAsync("drain", $"{leaver.Name} is asked to leave, and hands its objects over.", () => DrainAsync(leaver));
        await _stage.PhaseAsync("back", $"{leaver.Name} starts again.", () => RestartAsync(leaver));
        await _stage.PhaseAsync("agree", "The writing ends, and all sync.", async () =>
        {
            await end.CancelAsync();
            await load;
            // A timeout is ignored, because the next phase reports the differences.
            await DemoSteps.TryWaitUntilAsync(AreSyncedAsync, _stage.Cancel, PhaseSecondsMax, PollIntervalMs);
        });
        await _stage.PhaseAsync("check", "Every log is read from the database, and compared with the peers.", CheckAsync);
    }

    private async Task StartAsync()
    {
        // Any node can form the cluster. The first one gets a head start, so that it becomes the oldest.
        await _nodes[0].StartAsync();
        await _nodes[1..].EachAsync(node => node.StartAsync());
        await UntilAsync(now => now.Up == _nodes.Length, "the nodes were not all up");
        await _peers.EachAsync(peer => peer.StartAsync());
    }

    private async Task CreateAsync()
    {
        await Enumerable.Range(0, _ids.Length).ForEachLimitedAsync(CommandsAtOnce, async i =>
            _ids[i] = (await _nodes[i % _nodes.Length].DoAsync($"create set object-{i} --seed 'cluster demo {_seed} {i}'")).Last.Text("id"));
        await _peers.EachAsync(peer => _ids.ForEachLimitedAsync(CommandsAtOnce, id => peer.DoAsync($"join {id} --until-synced --timeout {PhaseSecondsMax}")));
    }

    private async Task KillAsync(DemoNode victim)
    {
        string[] hosted = await HostedObjectsAsync(victim);
        var clock = Stopwatch.StartNew();
        await victim.KillAsync();
        _report.Failovers.Add(new("kill", victim.Name, await _load.MeasureFailoverAsync(hosted, _ => true, clock)));
        await WaitForPlacementAsync($"after {victim.Name} was killed", _nodes.Length - 1);
    }

    private async Task DrainAsync(DemoNode leaver)
    {
        string[] hosted = await HostedObjectsAsync(leaver);
        var elsewhere = new ConcurrentDictionary<string, bool>();
        var clock = Stopwatch.StartNew();
        var leaving = LeaveAsync();
        using var moved = CancellationTokenSource.CreateLinkedTokenSource(_stage.Cancel);
        var polling = RepeatAsync(PollOtherNodesAsync, PollIntervalMs, moved.Token);
        var took = await _load.MeasureFailoverAsync(hosted, elsewhere.ContainsKey, clock);
        await moved.CancelAsync();
        await polling;
        _report.Failovers.Add(new("drain", leaver.Name, took, await leaving));
        await WaitForPlacementAsync($"after {leaver.Name} had left", _nodes.Length - 1);

        async Task<ClusterReport.NodeExit> LeaveAsync()
        {
            var (code, errors) = await leaver.TerminateAsync();
            return new(code, errors, clock.Elapsed);
        }

        async Task PollOtherNodesAsync()
        {
            foreach (var node in _nodes.Except([leaver]))
            {
                foreach (string id in ObjectsIn(await node.RunAsync("cluster objects", timeout: PollTimeout))) elsewhere[id] = true;
            }
        }
    }

    private async Task RestartAsync(DemoNode node)
    {
        var clock = Stopwatch.StartNew();
        await node.StartAsync();
        await WaitForPlacementAsync($"{node.Name} is back", _nodes.Length, isBalanced: true);
        _report.Restarts.Add((node.Name, clock.Elapsed));
    }

    // Returns whether the peers and the cluster's database have the same entries.
    // If the database has all of the peers' writes, it has every entry that exists. A peer with the same entry count then has them all too.
    private async Task<bool> AreSyncedAsync()
    {
        var stored = _database.Objects.ToDictionary(one => one.ObjectId.ToString(), one => one.EntryCount);
        var counts = await Task.WhenAll(_peers.Select(peer => peer.EntryCountsAsync()));
        bool haveSameCounts = counts.All(ofPeer => _ids.All(id => ofPeer.GetValueOrDefault(id) == stored.GetValueOrDefault(id)));
        return haveSameCounts && ReadLogs().LostOfPeers == 0;
    }

    private async Task CheckAsync()
    {
        _report.Logs = ReadLogs();
        foreach (var (id, log) in _report.Logs.Logs)
        {
            var shown = await Task.WhenAll(_peers.Select(async peer => (await peer.DoAsync($"show {id}")).Last));
            if (shown.Any(one => one.Number("entries") != log.Entries || !log.Heads.SetEquals(one.Texts("frontier")))) _report.Differing++;
        }
    }

    private ClusterLogs ReadLogs() => new(_database, _ids, [.. _peers.SelectMany(peer => peer.Acknowledged)], _load.Acknowledged);

    private static async Task<string[]> HostedObjectsAsync(DemoNode node) =>
        ObjectsIn(await node.TryAsync("cluster objects", timeout: PollTimeout)) is [_, ..] hosted
        ? hosted
        : throw DemoSteps.Failed($"{node.Name} has no objects, or did not list them");

    private static string[] ObjectsIn(CommandReply reply) => reply.IsOk ? reply.Last.Texts("objects") : [];

    // Waits until the given number of nodes together host all objects, and records how many objects each node hosts.
    private async Task WaitForPlacementAsync(string when, int nodes, bool isBalanced = false)
    {
        _report.Placements.Add((when, await UntilAsync(IsPlaced, $"{nodes} nodes did not share {_ids.Length} objects evenly")));

        bool IsPlaced(ClusterStatusView now)
        {
            bool areAllUp = now.Up == nodes && now.Nodes.Count == nodes;
            return areAllUp && now.Objects == _ids.Length && (now.IsBalanced || !isBalanced);
        }
    }

    private async Task<ClusterStatusView> UntilAsync(Func<ClusterStatusView, bool> condition, string timeoutMessage)
    {
        ClusterStatusView? now = null;
        await DemoSteps.UntilAsync(HoldsAsync, () => timeoutMessage, _stage.Cancel, PhaseSecondsMax, PollIntervalMs);
        _stage.Screen.EchoCommand(_nodes[^1].Name, "hhs cluster status");
        return now!;

        async Task<bool> HoldsAsync() => (now = await PollStatusAsync()) is not null && condition(now);
    }

    // Queries the cluster's status at the last node, which the demo never stops. Returns null if that node does not respond in time.
    private async Task<ClusterStatusView?> PollStatusAsync()
    {
        var status = await _nodes[^1].RunAsync("cluster status", timeout: PollTimeout);
        return status.IsOk ? _state = ClusterStatusView.Of(status.Last) : null;
    }

    private static async Task RepeatAsync(Func<Task> act, int pauseMs, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            await act();
            await Task.Delay(pauseMs, CancellationToken.None);
        }
    }

    private const int CommandsAtOnce = 48;
    private const int PollIntervalMs = 250;
    private const int PhaseSecondsMax = 90;
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);
}
