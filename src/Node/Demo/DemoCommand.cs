using Hhs.Actors;

namespace Hhs.Node;

/// <c>hhs demo</c>: runs a scenario with real node processes on this machine, using the same commands that users type.
internal static class DemoCommand
{
    public static Command Make()
    {
        var name = new Argument<string>("NAME") { Description = Scenarios, DefaultValueFactory = _ => "sync", HelpName = "NAME" };
        name.AcceptOnlyFromAmong(Names);
        var entries = Options.Number("--entries", "N",
            "Entries that each node writes offline (2000), or cards of the archive (1000000)", "2000", 10, 1_000_000);
        var nodes = Options.Number("--nodes", "K", "Nodes, each a process with its own store (3, in the swarm 25)", "3", 2, 64);
        var objects = Options.Number("--objects", "M", "Objects of the swarm (200) or the cluster (1000)", "200", 1, 10_000);
        var seats = Options.Number("--seats", "N", "Seats of the box offices (100)", "100", 6, 1000);
        var seed = Options.Number("--seed", "N",
            "Decides what the box offices choose, and the ids of the cluster's objects. Default: random", "7", 0, int.MaxValue);
        var keep = new Option<bool>("--keep") { Description = "Leave the stores in place, and say where they are" };
        var command = new Command("demo", "Watch nodes edit offline and sync; --verbose shows the commands that they run")
        {
            name, entries, nodes, objects, seats, seed, keep,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            FileDescriptorLimit.Require(FileDescriptorLimit.MinForNodes);
            string? config = parsed.GetValue(GlobalOptions.Config) is { } file ? Path.GetFullPath(file) : null;
            bool isVerbose = parsed.GetValue(GlobalOptions.Verbose);
            await using var stage = new DemoStage(new CommandContext(parsed).Report, config, parsed.GetValue(keep), isVerbose, cancel);
            stage.Announce(isVerbose ? "Each name before a $ is a node with its own folder. Its commands run with --data FOLDER --json."
                : "Each node is a process on this machine, with its own store. --verbose shows their commands.");
            int chosenSeed = parsed.GetValue(seed) ?? Random.Shared.Next(1, 100_000);
            try
            {
                return await (parsed.GetValue(name) switch
                {
                    "archive" => new ArchiveDemo(stage, parsed.GetValue(entries) ?? 1_000_000).RunAsync(),
                    "box-office" => new BoxOfficeDemo(stage, parsed.GetValue(seats) ?? 100, chosenSeed).RunAsync(),
                    "cluster" => ClusterDemo.RunAsync(stage, parsed.GetValue(objects) ?? 1000, chosenSeed),
                    "group" => new GroupDemo(stage).RunAsync(),
                    "permissions" => new PermissionsDemo(stage).RunAsync(),
                    "swarm" => SwarmDemo.RunAsync(stage, parsed.GetValue(nodes) ?? 25, parsed.GetValue(objects) ?? 200),
                    _ => new SyncDemo(stage, parsed.GetValue(nodes) ?? 3, parsed.GetValue(entries) ?? 2000).RunAsync(),
                });
            }
            catch (CommandException) when (cancel.IsCancellationRequested)
            {
                // Report this failure as a cancellation. Ctrl-C in a terminal also stops the demo's child nodes, which can make a step fail
                // before the demo notices the Ctrl-C.
                throw new OperationCanceledException(cancel);
            }
        });
        return command;
    }

    private static readonly string[] Names = ["sync", "permissions", "group", "swarm", "box-office", "cluster", "archive"];

    private const string Scenarios = """
        sync: nodes edit one set offline and meet; one is killed and restarted.
        permissions: an editor writes while the permission is being revoked.
        group: a relay decides a double booking without reading it; a cheat fails; a member is removed.
        swarm: 25 nodes with 200 objects find each other by a tracker, crash, and are split.
        box-office: three offices sell the same seats offline; each seat gets one owner.
        cluster: three nodes on one PostgreSQL act as one peer; one is killed, one leaves.
        archive: a phone syncs 1 % of a million cards, and edits them offline.
        """;
}
