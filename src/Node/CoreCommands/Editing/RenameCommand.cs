using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <c>hhs rename</c>: changes the name of an object on this device.
internal static class RenameCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var name = new Argument<string>("NAME") { Description = "The new name" };
        var command = new Command("rename", "Rename an object on this device") { target, name };
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync(isSerial: true);
            string oldName = parsed.GetValue(target)!, newName = parsed.GetValue(name)!;
            var names = new ObjectNames(store.Journal);
            var id = names.Resolve(oldName);
            names.Rename(oldName, id, newName);
            context.Report.Write(() => new JsonObject { ["id"] = id.ToString(), ["name"] = newName }, () =>
                $"'{oldName}' is called '{newName}' here from now on");
            return ExitCode.Ok;
        });
        return command;
    }
}
