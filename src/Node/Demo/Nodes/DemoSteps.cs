using System.Diagnostics;
using System.Text.Json;

namespace Hhs.Node;

/// <summary>Steps that involve several nodes of a demo: disconnecting them, connecting them, and waiting until they agree.</summary>
internal static class DemoSteps
{
    public static Task EachAsync(this IEnumerable<DemoNode> nodes, Func<DemoNode, Task> act) => Task.WhenAll(nodes.Select(act));

    /// <summary>Runs an action for each item, with a limit on concurrency. The first exception stops the loop.</summary>
    public static Task ForEachLimitedAsync<T>(this IEnumerable<T> items, int concurrency, Func<T, Task> act) =>
        Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = concurrency }, async (item, _) => await act(item));

    /// <summary>Returns a <c>--peer</c> option for each of the nodes.</summary>
    public static string AsPeers(this IEnumerable<DemoNode> nodes) => string.Join(' ', nodes.Select(node => $"--peer {node.Address}"));

    /// <summary>Unblocks the nodes, connects each node to all others, and syncs an object. The first node must have the object.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="target">The object, as an argument of <c>hhs join</c>.</param>
    public static async Task ConnectAllAsync(this IReadOnlyList<DemoNode> nodes, string target)
    {
        await nodes.EachAsync(node => node.UnblockAllAsync());
        await nodes.Skip(1).EachAsync(node => node.SyncAsync($"join {target} {nodes.TakeWhile(other => other != node).AsPeers()} --until-synced"));
    }

    /// <summary>Runs a command that syncs. A rollback is no failure, because the demos provoke them.</summary>
    public static async Task<CommandReply> SyncAsync(this DemoNode node, string command)
    {
        var reply = await node.TryAsync(command);
        return reply.Lines.Count > 0 && reply.Last.Text("event") == "rolledBack" ? reply : reply.EnsureSuccess();
    }

    /// <summary>Disconnects the given nodes from all others by blocking, and waits until they have no connections left.</summary>
    public static async Task DisconnectAsync(this IReadOnlyList<DemoNode> all, IReadOnlyList<DemoNode> offline)
    {
        await all.EachAsync(node => node.BlockAsync(offline.Contains(node) ? all : offline));
        await UntilAsync(async () => await offline.ConnectionsAsync() == 0, () => "connections did not end", all[0].Cancel);
    }

    /// <summary>Counts the connections that <c>hhs peers</c> lists at the nodes. A connection between two of the nodes counts twice.</summary>
    public static async Task<int> ConnectionsAsync(this IEnumerable<DemoNode> nodes)
    {
        var listed = await Task.WhenAll(nodes.Select(node => node.QueryAsync("peers")));
        return listed.SelectMany(reply => reply.Lines).Count(peer => !peer.TryGetProperty("blocked", out _));
    }

    /// <summary>Returns the number of entries in each object of a node, by object id.</summary>
    public static async Task<Dictionary<string, int>> EntryCountsAsync(this DemoNode node) =>
        (await node.QueryAsync("list")).Lines.ToDictionary(line => line.Text("id"), line => line.Number("entries"));

    /// <summary>Waits until all nodes have the same version of an object. Returns each node's output of <c>hhs show</c>.</summary>
    public static async Task<JsonElement[]> AgreeAsync(this IReadOnlyList<DemoNode> nodes, string target)
    {
        JsonElement[] shown = [];
        await UntilAsync(HaveSameHeadsAsync, Differing, nodes[0].Cancel);
        return shown;

        async Task<bool> HaveSameHeadsAsync()
        {
            shown = await Task.WhenAll(nodes.Select(async node => (await node.QueryAsync($"show {target}")).Last));
            return shown.DistinctBy(one => one.FrontierHash()).Count() == 1;
        }

        string Differing() => $"the nodes did not agree ({string.Join(", ", nodes.Zip(shown, (node, one) => $"{node.Name} {one.Number("entries")}"))})";
    }

    /// <summary>Polls until a condition is true. After the timeout, it fails the demo with the message from <paramref name="timeoutMessage"/>.</summary>
    public static async Task UntilAsync(Func<Task<bool>> condition, Func<string> timeoutMessage,
        CancellationToken cancel, int withinSeconds = 45, int pauseMs = 50)
    {
        if (!await TryWaitUntilAsync(condition, cancel, withinSeconds, pauseMs)) throw Failed($"{timeoutMessage()} within {withinSeconds} s");
    }

    /// <summary>Polls until a condition is true. Returns false after the timeout.</summary>
    public static async Task<bool> TryWaitUntilAsync(Func<Task<bool>> condition, CancellationToken cancel, int withinSeconds, int pauseMs)
    {
        var clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (clock.Elapsed.TotalSeconds > withinSeconds) return false;
            await Task.Delay(pauseMs, cancel);
        }
        return true;
    }

    public static CommandException Failed(string why) => new(ExitCode.Failed, why);
}
