using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs relay status</c>, <c>wait</c> and <c>resume</c>: show, begin and end the wait of a restored sealer. The relay may run or be stopped.
internal static class RelayWaitCommands
{
    private const string WaitName = "wait", ResumeName = "resume";

    public static Command Status()
    {
        var command = new Command("status", "Show whether sealing waits after a restore, and which devices each group still misses");
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync();
            var report = await store.ReadWaitsAsync(cancel);
            context.Report.Write(() => JsonOf(report), () => string.Join('\n', report.Lines()));
            return ExitCode.Ok;
        });
        return command;
    }

    public static Command Wait() => Change(
        new(WaitName, "Declare a restore: each group seals nothing until all its devices have connected, for up to three days"),
        watch => watch.Declare(),
        "sealing waits for the groups' devices, for up to three days of running time: see 'hhs relay status'");

    public static Command Resume() => Change(
        new(ResumeName, "End the wait after a restore or a move. A device with a final write that the store lacks is then left apart"),
        watch => watch.Resume(),
        "sealing waits no longer");

    public static bool Writes(ParseResult parsed) => parsed.CommandResult.Command.Name is WaitName or ResumeName;

    private static Command Change(Command command, Action<RestoreWatch> change, string done)
    {
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            if (CommandIo.Current is { } served) await served.Node.Peers.ChangeWaitAsync(change, cancel);
            else ChangeStored(context, change);
            context.Report.Write(() => new JsonObject { ["done"] = done }, () => done);
            return ExitCode.Ok;
        });
        return command;
    }

    // The running nodes of a cluster read the change when they next poll their settings.
    private static void ChangeStored(CommandContext context, Action<RestoreWatch> change)
    {
        using var journal = context.OpenJournal();
        change(NodeSealing.CreateWatch(journal, context.Settings, StoreUser.Command));
    }

    private static JsonObject JsonOf(WaitReport report) => new()
    {
        ["reason"] = report.Reason,
        ["groups"] = JsonLine.Array(report.Groups, group => new JsonObject
        {
            ["id"] = group.Id.ToString(), ["secondsLeft"] = group.Wait.Seconds,
            ["missing"] = JsonLine.Array(group.Wait.Missing, one => new JsonObject { [one.IsLink ? "link" : "device"] = one.Key, ["person"] = one.Person }),
        }),
    };
}
