using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Telemetry;

namespace Hhs.Node;

/// <c>hhs actors</c>: shows the actor tree of the running node, with each actor's current state.
internal static class ActorsCommand
{
    public static Command Make()
    {
        var path = new Argument<string>("PATH")
        {
            Description = "Where to begin: an actor such as mesh or objects, or an object's name or id",
            DefaultValueFactory = _ => "",
        };
        var childrenMax = new Option<int>("--most")
        {
            Description = "How many children of each actor to show; the others are counted",
            HelpName = "N",
            DefaultValueFactory = _ => 20,
            CustomParser = Numbers.Parser("--most", "20", 0, 100_000),
        };
        var command = new Command("actors", "Show the actors of the running node, with their states and mailboxes") { path, childrenMax };
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            if (CommandIo.Current is not { } io) throw await context.NoNodeErrorAsync();
            var found = ActorTreeDisplay.WithLogSizes(Find(io.Node, parsed.GetValue(path)!, parsed.GetValue(childrenMax)), io.Node.Journal);
            var tree = ActorTreeDisplay.WithObjectNames(found, new ObjectNames(io.Node.Journal).All.ToLookup(n => n.Id, n => n.Name));
            if (context.Report.Json) context.Report.Write(() => ActorTreeDisplay.Json(tree), () => "");
            else context.Report.Table(ActorTreeDisplay.Columns, ActorTreeDisplay.Rows(tree));
            return ExitCode.Ok;
        });
        return command;
    }

    private static ActorInfo Find(HhsNode node, string path, int childrenMax)
    {
        if (node.Actors(path, childrenMax) is { } found) return found;
        string name;
        try
        {
            name = ObjectsActor.ActorName(new ObjectNames(node.Journal).Resolve(path));
        }
        catch (CommandException unknown) when (unknown.Code == ExitCode.NotFound)
        {
            throw CommandException.NotFound($"there is no actor and no object '{path}': 'hhs actors' shows the node's parts, 'hhs list' its objects");
        }
        // In a cluster node, the objects' actors are one level deeper, below objects/registry.
        return node.Actors($"objects/{name}", childrenMax) ?? node.Actors($"objects/registry/{name}", childrenMax)
            ?? throw CommandException.NotFound($"object {path} has no actor here: it is unloaded (passivated), or on another node of the cluster");
    }
}
