using System.Diagnostics;
using System.Text.Json;

namespace Hhs.Node.Demo.Nodes;

/// <summary>Steps that several nodes of a demo take together: go offline, meet, and agree.</summary>
internal static class DemoTeam
{
    public static Task EachAsync(this IEnumerable<DemoNode> nodes, Func<DemoNode, Task> act) => Task.WhenAll(nodes.Select(act));

    /// <summary>Does something for each item, so many at once. The first failure ends it.</summary>
    public static Task InTurnsAsync<T>(this IEnumerable<T> items, int atOnce, Func<T, Task> act) =>
        Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, async (item, _) => await act(item));

    /// <summary>The options that name these nodes as peers.</summary>
    public static string AsPeers(this IEnumerable<DemoNode> nodes) => string.Join(' ', nodes.Select(node => $"--peer {node.Address}"));

    /// <summary>Connects all to all, also those that were cut off. The first node has the object.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="target">The object, as <c>hhs join</c> takes it.</param>
    public static async Task MeetAsync(this IReadOnlyList<DemoNode> nodes, string target)
    {
        await nodes.EachAsync(node => node.UnblockAllAsync());
        await nodes.Skip(1).EachAsync(node => node.DoAsync($"join {target} {nodes.TakeWhile(other => other != node).AsPeers()} --until-synced"));
    }

    /// <summary>Cuts some nodes off from all others; answers when they have no connection left.</summary>
    public static async Task CutOffAsync(this IReadOnlyList<DemoNode> all, IReadOnlyList<DemoNode> offline)
    {
        await all.EachAsync(node => node.BlockAsync(offline.Contains(node) ? all : offline));
        await UntilAsync(async () => await offline.ConnectionsAsync() == 0, () => "connections did not end", all[0].Cancel);
    }

    /// <summary>The connections that <c>hhs peers</c> lists at these nodes. One between two of them counts twice.</summary>
    public static async Task<int> ConnectionsAsync(this IEnumerable<DemoNode> nodes)
    {
        var listed = await Task.WhenAll(nodes.Select(node => node.LookAsync("peers")));
        return listed.SelectMany(reply => reply.Lines).Count(peer => !peer.TryGetProperty("blocked", out _));
    }

    /// <summary>The number of entries in each object of a node, by id.</summary>
    public static async Task<Dictionary<string, int>> EntryCountsAsync(this DemoNode node) =>
        (await node.LookAsync("list")).Lines.ToDictionary(line => line.Text("id"), line => line.Number("entries"));

    /// <summary>Waits until all have the same heads of an object; answers what <c>hhs show</c> prints at each.</summary>
    public static async Task<JsonElement[]> AgreeAsync(this IReadOnlyList<DemoNode> nodes, string target)
    {
        JsonElement[] shown = [];
        await UntilAsync(AreAlikeAsync, Differing, nodes[0].Cancel);
        return shown;

        async Task<bool> AreAlikeAsync()
        {
            shown = await Task.WhenAll(nodes.Select(async node => (await node.LookAsync($"show {target}")).Last));
            return shown.DistinctBy(one => one.FrontierHash()).Count() == 1;
        }

        string Differing() => $"the nodes did not agree ({string.Join(", ", nodes.Zip(shown, (node, one) => $"{node.Name} {one.Number("entries")}"))})";
    }

    /// <summary>Waits until something holds. Ends the demo with the text of <paramref name="otherwise"/> if that takes too long.</summary>
    public static async Task UntilAsync(Func<Task<bool>> holds, Func<string> otherwise, CancellationToken cancel, int withinSeconds = 45, int pauseMs = 50)
    {
        if (!await HoldsAsync(holds, cancel, withinSeconds, pauseMs)) throw Failed($"{otherwise()} within {withinSeconds} s");
    }

    /// <summary>Waits until something holds; false if that takes too long.</summary>
    public static async Task<bool> HoldsAsync(Func<Task<bool>> holds, CancellationToken cancel, int withinSeconds, int pauseMs)
    {
        var clock = Stopwatch.StartNew();
        while (!await holds())
        {
            if (clock.Elapsed.TotalSeconds > withinSeconds) return false;
            await Task.Delay(pauseMs, cancel);
        }
        return true;
    }

    public static CommandException Failed(string why) => new(ExitCode.Failed, why);
}
