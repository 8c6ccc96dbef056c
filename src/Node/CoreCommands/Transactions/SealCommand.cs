using System.Text.Json.Nodes;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Spaces;

/// <summary><c>hhs seal</c>: makes the stored transactions of a space final.</summary>
internal static class SealCommand
{
    public static Command Make()
    {
        var command = new Command("seal", "Make all locally stored transactions of a space final. Only its --seal-authority may do that");
        return SpaceCommand.On(command, async (_, context, space) =>
        {
            if (!space.HasFinality)
                throw new CommandException(ExitCode.Refused, "this space was made with --seal-authority none, so nothing in it is ever final");
            Write(context, await space.SealAsync(), "sealed");
            return ExitCode.Ok;
        });
    }

    private static void Write(CommandContext context, ContentHash entry, string done) =>
        context.Report.Write(() => new JsonObject { ["done"] = done, ["entry"] = entry.ToString() }, () => $"{done}  {entry}");
}
