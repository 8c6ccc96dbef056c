using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Node;

/// <summary>
/// Helpers for the commands that work on a space (a set of objects that change together in transactions). They open the space and resolve ENTRY arguments.
/// </summary>
internal static class SpaceCommand
{
    public static Argument<string> Target() => new("SPACE") { Description = "A space or group: its name, id, or the first 6 or more characters of an id" };

    public static Argument<string> Entry() =>
        new("ENTRY") { Description = "An entry, or the first 6 or more characters of one, as 'hhs review' and 'hhs log' show them" };

    /// <summary>Adds the SPACE argument to a command, and sets an action that opens the locally stored space.</summary>
    /// <param name="command">The command, with its other arguments and options.</param>
    /// <param name="run">The command's action, which returns the exit code.</param>
    public static Command On(Command command, Func<ParseResult, CommandContext, SpaceHandle, Task<int>> run) =>
        On(command, (parsed, context, space, _) => run(parsed, context, space));

    /// <summary>The same, for an action that also needs the store.</summary>
    public static Command On(Command command, Func<ParseResult, CommandContext, SpaceHandle, StoredObjects, Task<int>> run)
    {
        var target = Target();
        command.Arguments.Insert(0, target);
        command.SetAction((parsed, _) =>
            RunAsync(parsed, parsed.GetValue(target)!, command.Name, (context, space, store) => run(parsed, context, space, store)));
        return command;
    }

    /// <summary>Opens a locally stored space, and runs the action of a command on it.</summary>
    public static async Task<int> RunAsync(ParseResult parsed, string target, string command, Func<CommandContext, SpaceHandle, StoredObjects, Task<int>> run)
    {
        var context = new CommandContext(parsed);
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        if (!TypeNames.IsSpace(handle.TypeId)) throw TypeNames.WrongTypeError(handle, command, "space");
        return await EndedAccess.WriteAsync(store, handle, async () => await run(context, await OpenAsync(handle), store));
    }

    /// <summary>Returns a space handle for an object, once the space is available locally.</summary>
    public static async Task<SpaceHandle> OpenAsync(ObjectHandle handle)
    {
        var space = new SpaceHandle(handle, null);
        await space.WhenHereAsync();
        return space;
    }

    /// <summary>Resolves a full hash, or a unique prefix of a hash, to an entry of the space.</summary>
    public static async Task<ContentHash> EntryOf(SpaceHandle space, string text)
    {
        if (ContentHash.TryParse(text, out var hash)) return hash;
        ContentHash[] matching = [];
        if (text.Length >= PrefixLengthMin)
            matching = [.. (await ListedEntriesAsync(space)).Where(entry => entry.ToString().StartsWith(text, StringComparison.Ordinal))];
        return matching switch
        {
            [var only] => only,
            [] => throw CommandException.NotFound(
                $"no entry here begins with '{text}' (give at least {PrefixLengthMin} characters): 'hhs review' and 'hhs log' show them"),
            _ => throw CommandException.BadInput($"'{text}' is ambiguous: {string.Join(", ", matching.Select(m => m.ToString()))}"),
        };
    }

    // Returns the entries that 'hhs log' and 'hhs review' show.
    private static async Task<IEnumerable<ContentHash>> ListedEntriesAsync(SpaceHandle space)
    {
        if (!await GroupHandle.IsGroupAsync(space.Object)) return (await space.Object.LogAsync().ToListAsync()).Select(entry => entry.Hash);
        var final = (await new GroupHandle(space.Object).LogAsync()).Writes.Select(write => write.Id);
        return final.Union((await space.ReviewAsync(0, ReviewCommand.LimitMax)).Select(item => item.Entry));
    }

    private const int PrefixLengthMin = 6;
}
