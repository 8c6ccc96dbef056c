using System.Text.Json.Nodes;
using Hhs.Actors.Objects;

namespace Hhs.Node;

/// <c>hhs original</c>: shows or sets which release of the TypeScript implementation an object must stay compatible with.
internal static class OriginalCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var version = new Argument<string?>("VERSION")
        {
            Description = $"The release to follow, if the log does not tell: {string.Join(", ", OriginalVersion.Known)}, or {OriginalVersion.Newest}",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("original", "Show or set the release of the TypeScript version that an object is shared with") { target, version };
        command.SetAction(async (parsed, _) =>
        {
            string? chosen = parsed.GetValue(version);
            if (chosen is not null && !OriginalVersion.TryFind(chosen, out var _, out string error)) throw CommandException.BadInput(error);
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync();
            var handle = await ObjectCommand.OpenAsync(store, parsed.GetValue(target)!, null);
            if (chosen is not null) await handle.ShareWithOriginalAsync(chosen);
            var original = await handle.OriginalAsync();
            string nativeText = $"a {TypeNames.Of(handle)} of Hhs.Actors, which the TypeScript version does not read";
            context.Report.Write(
                () => new JsonObject { ["id"] = handle.Id.ToString(), ["original"] = Json(original) },
                () => $"{handle.Id} is {(original.Version is null ? nativeText : Text(original))}");
            return ExitCode.Ok;
        });
        return command;
    }

    /// <summary>Returns a line that names the release of the TypeScript implementation that an object is compatible with.</summary>
    public static string Text(SharedOriginal original) =>
        $"shared with the TypeScript version at {original.Version}{(original.IsAssumed ? ", which is assumed until its log tells" : "")}";

    /// <summary>
    /// Returns, as JSON, the release of the TypeScript implementation that an object is compatible with.
    /// Returns null if that implementation cannot read the object.
    /// </summary>
    public static JsonObject? Json(SharedOriginal original) =>
        original.Version is null ? null : new() { ["version"] = original.Version, ["assumed"] = original.IsAssumed };
}
