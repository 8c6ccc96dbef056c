using System.Collections.Concurrent;
using System.Diagnostics;
using static Hhs.Node.DemoScreen;

namespace Hhs.Node;

/// <c>hhs demo swarm</c>: nodes find each other through a tracker and share objects, despite late joins, crashes and a network partition.
internal sealed class SwarmDemo(DemoStage stage, DemoNode[] nodes, int objectCount)
{
    private readonly Random _random = new(1);
    private readonly List<SharedObject> _objects = [];
    private readonly List<Arrival> _arrivals = [];
    private int _missing;
    private bool _areEqual = true;

    /// <summary>An object, the nodes that host it, and the entries that those nodes have acknowledged.</summary>
    private sealed record SharedObject(string Name, string Id, List<DemoNode> Hosts, ConcurrentBag<string> Written);

    /// <summary>The arrival of one change at one node: the number of hops, and the time since the write was acknowledged.</summary>
    private sealed record Arrival(bool IsHostedByAll, int Hops, TimeSpan Took);

    private sealed record Propagation(string Of, double HopsMean, int HopsMax, double P50Ms, double P99Ms);

    private int LateCount => Math.Min(3, nodes.Length / 4);

    private int KillCount => Math.Max(1, nodes.Length / 5);

    private DemoNode[] Early => nodes[..^LateCount];

    public static async Task<int> RunAsync(DemoStage stage, int nodeCount, int objectCount)
    {
        stage.Announce("A tracker starts.");
        var tracker = stage.Add("tracker", "tracker --listen ws://127.0.0.1:0");
        await tracker.StartAsync();
        DemoNode[] nodes = [.. Enumerable.Range(1, nodeCount).Select(number => stage.Add($"node {number}", $"{DemoNode.Serve} --tracker {tracker.Address}"))];
        stage.Metered = nodes;
        return await new SwarmDemo(stage, nodes, objectCount).RunAsync();
    }

    private async Task<int> RunAsync()
    {
        await stage.PhaseAsync("start", $"{Early.Length} nodes start.", () => StartAsync(Early));
        await stage.PhaseAsync("make and find", $"They create {objectCount} objects, and find those of others by the tracker.", CreateAsync);
        await stage.PhaseAsync("join late", $"The others come later ({LateCount} of {nodes.Length}), and join some objects.", JoinLateAsync);
        await stage.PhaseAsync("write and crash", $"Every node writes. Some are killed and started again ({KillCount} of {nodes.Length}).", CrashAsync);
        await stage.PhaseAsync("write, parted", "The nodes are split into two halves that block each other. Both halves write.", SplitAsync);
        await stage.PhaseAsync("heal", "The halves meet again.", async () =>
        {
            await nodes.EachAsync(node => node.UnblockAllAsync());
            await UntilSyncedAsync(nodes);
        });
        await stage.PhaseAsync("one change at a time", $"{Probes} changes are followed from node to node.", ProbeAsync);
        await stage.PhaseAsync("check", "Every log is compared with the writes that were acknowledged.", CheckAsync);
        return PrintResult(await nodes.ConnectionsAsync() / 2);
    }

    // Starts only a few processes at a time, because more would only compete for the processors.
    private static Task StartAsync(IEnumerable<DemoNode> some) => some.ForEachLimitedAsync(2 * Environment.ProcessorCount, node => node.StartAsync());

    // Every node hosts the first object. Each other object has only a few hosts.
    private async Task CreateAsync()
    {
        for (int i = 0; i < objectCount; i++)
        {
            var creator = Early[i % Early.Length];
            string id = (await creator.DoAsync($"create set object-{i}")).Last.Text("id");
            await creator.DoAsync($"share object-{i}");
            var others = Early.Except([creator]).OrderBy(_ => _random.Next()).Take(i == 0 ? nodes.Length : HostsPerObject - 1);
            _objects.Add(new($"object-{i}", id, [creator, .. others], []));
        }
        await Early.EachAsync(JoinAsync);
    }

    private async Task JoinLateAsync()
    {
        var late = nodes[^LateCount..];
        await StartAsync(late);
        foreach (var node in late)
        {
            foreach (var shared in _objects.Where((_, i) => i == 0 || _random.Next(nodes.Length) < HostsPerObject / 2)) shared.Hosts.Add(node);
        }
        await late.EachAsync(JoinAsync);
    }

    private Task JoinAsync(DemoNode node) => ObjectsAt(node).Where(shared => shared.Hosts[0] != node)
        .ForEachLimitedAsync(JoinsAtOnce, shared => node.DoAsync($"join {shared.Id} --name {shared.Name} --until-synced --timeout {PhaseSecondsMax}"));

    private async Task CrashAsync()
    {
        DemoNode[] victims = [.. nodes.OrderBy(_ => _random.Next()).Take(KillCount)];
        var writing = nodes.Except(victims).EachAsync(node => WriteAsync(node, "in the crowd"));
        foreach (var victim in victims)
        {
            await victim.BytesSentAsync();
            await WriteAsync(victim, "before the crash");
            await victim.KillAsync();
        }
        await writing;
        await StartAsync(victims);
        await UntilSyncedAsync(nodes);
    }

    private async Task SplitAsync()
    {
        DemoNode[] even = [.. nodes.Where((_, i) => i % 2 == 0)], odd = [.. nodes.Except(even)];
        await nodes.EachAsync(node => node.BlockAsync(even.Contains(node) ? odd : even));
        await nodes.EachAsync(node => WriteAsync(node, "while split"));
        await UntilSyncedAsync(even, cutOff: odd);
        await UntilSyncedAsync(odd, cutOff: even);
        if (await FindLaggingCopiesAsync(nodes, []) is []) throw DemoSteps.Failed("the halves were not split: all nodes have all writes");
    }

    private async Task ProbeAsync()
    {
        var received = new ConcurrentDictionary<(string Entry, DemoNode At), (string From, long Time)>();
        // All nodes start tracing before the first change, because a change can reach every node within milliseconds.
        await nodes.EachAsync(async node =>
        {
            var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var tracing = node.RunAsync($"{DemoHelperCommand.Name} trace", onLine: line =>
            {
                foreach (string entry in line.Texts("entries")) received.TryAdd((entry, node), (line.Text("from"), Stopwatch.GetTimestamp()));
                listening.TrySetResult();
            });
            if (await Task.WhenAny(listening.Task, tracing) == tracing) (await tracing).EnsureSuccess();
        });
        for (int i = 0; i < Probes; i++)
        {
            var shared = _objects[i % 2 == 0 ? 0 : _random.Next(objectCount)];
            var writer = shared.Hosts[_random.Next(shared.Hosts.Count)];
            long written = 0;
            var added = await writer.TryAsync($"add {shared.Name} 'probe {i}'", onLine: _ => written = Stopwatch.GetTimestamp());
            string entry = added.EnsureSuccess().Last.Text("entry");
            shared.Written.Add(entry);

            var others = shared.Hosts.Except([writer]);
            var waiting = others.Where(node => !received.ContainsKey((entry, node))).Select(node => node.Name);
            await DemoSteps.UntilAsync(() => Task.FromResult(!waiting.Any()), () => $"a change did not reach {waiting.FirstOrDefault()}", stage.Cancel);
            foreach (var other in others)
            {
                int hops = 0;
                for (var at = other; at != writer && hops <= nodes.Length; hops++) at = nodes.Single(node => node.KeyId == received[(entry, at)].From);
                _arrivals.Add(new(shared == _objects[0], hops, Stopwatch.GetElapsedTime(written, Math.Max(written, received[(entry, other)].Time))));
            }
        }
    }

    private async Task CheckAsync()
    {
        await UntilSyncedAsync(nodes);
        foreach (var shared in _objects)
        {
            var replies = await Task.WhenAll(shared.Hosts.Select(host => host.DoAsync($"log {shared.Name}")));
            var logs = replies.Select(reply => reply.Lines.Select(line => line.Text("entry")).ToHashSet()).ToList();
            _missing += logs.Sum(log => shared.Written.Count(entry => !log.Contains(entry)));
            _areEqual &= logs.All(log => log.SetEquals(logs[0]));
        }
    }

    private Task WriteAsync(DemoNode node, string mark) => ObjectsAt(node).ForEachLimitedAsync(WritesAtOnce, async shared =>
    {
        var added = await node.DoAsync($"add {shared.Name} '{node.Name} {mark} 1' '{node.Name} {mark} 2'");
        foreach (var line in added.Lines) shared.Written.Add(line.Text("entry"));
    });

    private Task UntilSyncedAsync(DemoNode[] among, DemoNode[]? cutOff = null)
    {
        List<string> behind = [];
        return DemoSteps.UntilAsync(
            async () => (behind = await FindLaggingCopiesAsync(among, cutOff ?? [])) is [],
            () => $"{behind.Count} copies did not catch up (one is {behind[0]})",
            stage.Cancel,
            PhaseSecondsMax,
            pauseMs: 500);
    }

    // Checks each node's objects for missing entries, and returns a message for each incomplete object.
    // The create entry and all acknowledged writes are expected.
    // The exception is the nodes in `cutOff`: each wrote twice behind a network partition, so those writes cannot have arrived.
    private async Task<List<string>> FindLaggingCopiesAsync(DemoNode[] among, DemoNode[] cutOff)
    {
        var counts = await Task.WhenAll(among.Select(node => node.EntryCountsAsync()));
        var behind = new List<string>();
        foreach (var (node, entries) in among.Zip(counts))
        {
            foreach (var shared in ObjectsAt(node))
            {
                int has = entries.GetValueOrDefault(shared.Id), expected = 1 + shared.Written.Count - (2 * shared.Hosts.Count(cutOff.Contains));
                if (has < expected) behind.Add($"{shared.Name} at {node.Name}, with {has} of {expected} entries");
            }
        }
        return behind;
    }

    private IEnumerable<SharedObject> ObjectsAt(DemoNode node) => _objects.Where(shared => shared.Hosts.Contains(node));

    private int PrintResult(int connections)
    {
        Propagation[] spread = [.. _arrivals.GroupBy(arrival => arrival.IsHostedByAll).OrderBy(group => group.Key).Select(PropagationOf)];
        stage.ShowPhases();
        stage.Table(
            ["a change of an object", "hops, mean", "hops, most", "time, half", "time, 99 of 100"],
            spread.Select(one => (string[])[one.Of, Number(one.HopsMean), Number(one.HopsMax), $"{Number(one.P50Ms)} ms", $"{Number(one.P99Ms)} ms"]));

        int acknowledged = _objects.Sum(shared => shared.Written.Count), replicas = _objects.Sum(shared => shared.Hosts.Count);
        string verdict = (_areEqual, _missing) switch
        {
            (true, 0) => $"all {replicas} replicas agree with those of the same object; all {acknowledged} acknowledged writes are in every log",
            (true, _) => $"{_missing} acknowledged writes are missing",
            _ => $"replicas DIFFER; {_missing} acknowledged writes are missing",
        };
        var figures = new { acknowledged, missing = _missing, replicas, killed = KillCount, stage.Phases, spread };
        return stage.PrintResult(_areEqual && _missing == 0, verdict, figures, $"The nodes have {connections} connections at the end.");
    }

    private static Propagation PropagationOf(IGrouping<bool, Arrival> arrivals)
    {
        double[] times = [.. arrivals.Select(arrival => Math.Round(arrival.Took.TotalMilliseconds, 1)).Order()];
        return new(
            arrivals.Key ? "hosted by all" : "hosted by a few",
            Math.Round(arrivals.Average(arrival => arrival.Hops), 2),
            arrivals.Max(arrival => arrival.Hops),
            times[(times.Length - 1) / 2],
            times[(times.Length - 1) * 99 / 100]);
    }

    private const int HostsPerObject = 6;
    private const int JoinsAtOnce = 64;
    private const int WritesAtOnce = 16;
    private const int Probes = 24;
    private const int PhaseSecondsMax = 60;
}
