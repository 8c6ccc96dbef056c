using System.Text.Json.Nodes;
using Hhs.Actors.Node;

namespace Hhs.Node;

/// <c>hhs cluster</c>: shows the cluster that the running node belongs to, or removes a dead node from it.
internal static class ClusterCommands
{
    public static Command Make()
    {
        var status = new Command("status", "Show the nodes of the cluster, with their shards and objects");
        status.SetAction((parsed, _) => RunOnNodeAsync(parsed, async (context, node) =>
        {
            var (json, rows) = await Membership.DescribeAsync(node);
            if (context.Report.Json) context.Report.Write(() => json, () => "");
            else context.Report.Table(["node", "status", "reachable", "shards", "objects", ""], rows);
            await ReadinessWarning.WriteAsync(context.Report, node);
        }));
        var objects = new Command("objects", "List the ids of the objects that are loaded on this node");
        objects.SetAction((parsed, _) => RunOnNodeAsync(parsed, async (context, node) =>
        {
            var loaded = await Membership.ObjectsAsync(node);
            if (context.Report.Json) context.Report.Write(() => new JsonObject { ["objects"] = JsonLine.Array(loaded, id => id.ToString()) }, () => "");
            else foreach (var id in loaded) Console.Out.WriteLine(id);
        }));
        var address = new Argument<string>("NODE") { Description = "HOST:PORT, as 'hhs cluster status' shows it" };
        var down = new Command("down", "Remove (down) a node that is certainly dead. If it still runs, it stops") { address };
        down.SetAction((parsed, _) => RunOnNodeAsync(parsed, (_, node) =>
        {
            Membership.Down(node, parsed.GetValue(address)!);
            return Task.CompletedTask;
        }));
        return new Command("cluster", "Show or change the cluster of the running node") { status, objects, down };
    }

    private static async Task<int> RunOnNodeAsync(ParseResult parsed, Func<CommandContext, HhsNode, Task> work)
    {
        var context = new CommandContext(parsed);
        if (CommandIo.Current is not { } io) throw await context.NoNodeErrorAsync();
        await work(context, io.Node);
        return ExitCode.Ok;
    }
}
