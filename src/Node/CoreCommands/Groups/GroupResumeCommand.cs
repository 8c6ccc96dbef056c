using System.Text.Json.Nodes;
using Hhs.Groups;

namespace Hhs.Node;

/// <c>hhs group resume GROUP</c>: ends the wait of a device that seals, after its folder was restored or moved.
internal static class GroupResumeCommand
{
    private const string Name = "resume", Done = "this device seals again";

    public static Command Make()
    {
        var target = GroupOptions.Target();
        var command = new Command(Name, "Seal again after this folder was restored or moved, without waiting for the other devices") { target };
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync();
            await new GroupHandle(await ObjectCommand.OpenAsync(store, parsed.GetValue(target)!, null)).ResumeAsync(cancel);
            context.Report.Write(() => new JsonObject { ["done"] = Done }, () => Done);
            return ExitCode.Ok;
        });
        return command;
    }

    public static bool IsRequested(ParseResult parsed) => parsed.CommandResult.Command.Name == Name;
}
