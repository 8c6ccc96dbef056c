using System.Text.Json.Nodes;

namespace Hhs.Node.Commands.Objects;

/// <c>hhs rename</c>: changes the name of an object on this device.
internal static class RenameCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.Target();
        var name = new Argument<string>("NAME") { Description = "The new name" };
        var command = new Command("rename", "Rename an object on this device") { target, name };
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync(isSerial: true);
            string old = parsed.GetValue(target)!, now = parsed.GetValue(name)!;
            var names = new ObjectNames(store.Journal);
            var id = names.Resolve(old);
            names.Change(old, id, now);
            context.Report.Write(() => new JsonObject { ["id"] = id.ToString(), ["name"] = now }, () => $"'{old}' is called '{now}' here from now on");
            return ExitCode.Ok;
        });
        return command;
    }
}
