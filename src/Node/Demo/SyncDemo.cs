using System.Diagnostics;

namespace Hhs.Node;

/// <c>hhs demo</c>: nodes edit one set offline, and then connect. One node is killed while it syncs. All nodes must end with the same data.
internal sealed class SyncDemo(DemoStage stage, int count, int entries)
{
    private readonly DemoNode[] _nodes = [.. Enumerable.Range(1, count).Select(number => stage.Add($"node {number}"))];
    private readonly List<NodeSummary> _summaries = [];
    private int _entriesAtKill;

    /// <summary>The final state of a node. <paramref name="Missing"/> counts the acknowledged writes of all nodes that its log lacks.</summary>
    private sealed record NodeSummary(string Name, int Entries, int Elements, string FrontierHash, string ContentsHash, int Missing);

    // The node that the demo kills during the sync. It has connections in both directions: it dials the first node, and the later nodes dial it.
    private DemoNode Victim => _nodes[1];

    public async Task<int> RunAsync()
    {
        await stage.Screen.ShowUntilAsync(PlayAsync(), ["node", "entries", "written", "peers"], () => _nodes.Select(Progress), lineEverySeconds: 2);
        string[] columns = ["node", "entries", "elements", "missing", "hash of the heads", "hash of the contents"];
        var rows = _summaries.Select(sum => (string[])[sum.Name, $"{sum.Entries}", $"{sum.Elements}", $"{sum.Missing}", sum.FrontierHash, sum.ContentsHash]);
        var shown = stage.Screen.IsVerbose ? .. : ..^2;
        stage.Table(columns[shown], rows.Select(row => row[shown]));
        stage.ShowPhases();

        int acknowledged = Acknowledged().Count, missing = _summaries.Sum(sum => sum.Missing);
        bool areEqual = _summaries.DistinctBy(sum => sum with { Name = "" }).Count() == 1;
        string verdict = (areEqual, missing) switch
        {
            (true, 0) => $"all nodes agree; all {acknowledged} acknowledged writes are in every log",
            (true, _) => $"{missing} acknowledged writes are MISSING",
            _ => $"the nodes DIFFER; {missing} acknowledged writes are missing",
        };
        var figures = new { acknowledged, missing, killed = new { node = Victim.Name, entries = _entriesAtKill }, stage.Phases, nodes = _summaries };
        return stage.PrintResult(areEqual
            && missing == 0, verdict, figures, $"{Victim.Name} was killed at {_entriesAtKill} entries, and restarted on its store.");
    }

    private async Task PlayAsync()
    {
        await stage.PhaseAsync("start", $"{count} nodes start. Each has its own copy of one set.", () => _nodes.EachAsync(StartAsync));
        await stage.PhaseAsync("write", $"Each makes {entries} changes offline. They add and remove the same elements.", () => _nodes.EachAsync(EditAsync));
        await stage.PhaseAsync("sync until the kill", $"They connect. {Victim.Name} writes on while it syncs, and is killed in the middle.", MeetAndKillAsync);
        await stage.PhaseAsync("restart", $"{Victim.Name} starts again on its store.", () => Victim.StartAsync(_nodes.Except([Victim]).AsPeers()));
        await stage.PhaseAsync("sync until all agree", "They sync until each has the changes of all.", AgreeAsync);
        await stage.PhaseAsync("check", "The sets are compared, and the log is searched for every write that was acknowledged.", CheckAsync);
    }

    private static async Task StartAsync(DemoNode node)
    {
        node.Watched = "items";
        await node.StartAsync();
        await node.DoAsync("create set items --seed demo --accept-redundant-delete");
    }

    private Task EditAsync(DemoNode node)
    {
        var random = new Random(Array.IndexOf(_nodes, node));
        int adds = entries * 6 / 10;
        return Task.WhenAll(node.WriteAsync("add items --stdin", Lines(adds)), node.WriteAsync("remove items --stdin", Lines(entries - adds)));

        string Lines(int lines) => string.Join('\n', Enumerable.Range(0, lines).Select(_ => Element(random)));
    }

    private async Task MeetAndKillAsync()
    {
        for (int i = 1; i < count; i++) _nodes[i].StartInBackground($"join items {_nodes.Take(i).AsPeers()}");
        var writing = WriteUntilKilledAsync();
        int aThird = entries * (count - 1) / 3;
        await UntilAsync(() => Received(Victim) > aThird);
        await Victim.KillAsync();
        await writing;
        _entriesAtKill = Victim.State.Entries;
    }

    private async Task WriteUntilKilledAsync()
    {
        var random = new Random(count);
        while (Victim.IsRunning)
        {
            string verb = random.Next(10) < 6 ? "add" : "remove";
            var reply = await Victim.TryWriteAsync($"{verb} items {Element(random)} {Element(random)}");
            if (Victim.IsRunning) reply.EnsureSuccess();
            await Task.Delay(20, stage.Cancel);   // The pause leaves processor time for the sync.
        }
    }

    private Task AgreeAsync()
    {
        int known = Acknowledged().Count + 1;   // The extra entry is the set's create entry.
        return UntilAsync(() => _nodes.All(node => node.State.Entries >= known && node.State.Frontier == _nodes[0].State.Frontier));
    }

    private async Task CheckAsync()
    {
        var shown = await Task.WhenAll(_nodes.Select(async node => (await node.DoAsync("show items")).Last));
        // Search only the restarted node's log for the acknowledged writes.
        // That is enough, because the heads of all nodes are compared too, and equal head hashes imply equal logs.
        var missing = Acknowledged();
        (await Victim.TryAsync("log items", onLine: line => missing.Remove(line.Text("entry")))).EnsureSuccess();
        foreach (var (node, one) in _nodes.Zip(shown))
            _summaries.Add(new(node.Name, one.Number("entries"), one.Items("elements").Length, one.FrontierHash(), one.Text("contentsHash"), missing.Count));
    }

    // Waits for a condition. A large sync can take any time, so the wait fails only if no entries arrive for a while.
    private async Task UntilAsync(Func<bool> condition)
    {
        var idle = Stopwatch.StartNew();
        for (int most = int.MinValue; !condition(); await Task.Delay(10, stage.Cancel))
        {
            int received = _nodes.Sum(Received);
            if (received > most) idle.Restart();
            most = Math.Max(most, received);
            if (idle.Elapsed.TotalSeconds < IdleSecondsMax) continue;
            throw DemoSteps.Failed($"nothing arrived for {IdleSecondsMax} s; entries: {string.Join(", ", _nodes.Select(node => node.State.Entries))}");
        }
    }

    private HashSet<string> Acknowledged() => [.. _nodes.SelectMany(node => node.Acknowledged)];

    // The range of elements is small, so that several nodes add and remove each element concurrently.
    private string Element(Random random) => $"item-{random.Next(entries / 4)}";

    private static int Received(DemoNode node) => node.State.Entries - node.AcknowledgedCount;

    private static string[] Progress(DemoNode node) => [node.Name, $"{node.State.Entries}", $"{node.AcknowledgedCount}", $"{node.State.Peers}"];

    private const int IdleSecondsMax = 45;
}
