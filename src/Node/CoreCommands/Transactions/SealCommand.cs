using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary><c>hhs seal</c>: makes the stored transactions of a space final.</summary>
internal static class SealCommand
{
    public static Command Make()
    {
        var target = SpaceCommand.Target();
        var command = new Command("seal", "Make all locally stored transactions of a space final. Only its sealer (--seal-authority) may do that") { target };
        command.SetAction((parsed, _) => SealAsync(new(parsed), parsed.GetValue(target)!));
        return command;
    }

    private static async Task<int> SealAsync(CommandContext context, string target)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        NotForGroups.Seal.Check(store.Journal, handle.Root);
        if (handle.TypeId == GroupSpace.Id) throw new HhsException(MoveMessages.NotUpgraded);
        if (handle.TypeId != SpaceType.Id) throw TypeNames.WrongTypeError(handle, "seal", "space");
        var space = await SpaceCommand.OpenAsync(handle);
        if (!space.HasFinality)
            throw new CommandException(ExitCode.Refused, "this space was made with --seal-authority none, so nothing in it is ever final");
        var entry = await space.SealAsync();
        context.Report.Write(() => new JsonObject { ["done"] = "sealed", ["entry"] = entry.ToString() }, () => $"sealed  {entry}");
        return ExitCode.Ok;
    }
}
