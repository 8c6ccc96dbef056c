using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Reports that a private object has been replaced by a copy, and switches to that copy on request.
/// An owner makes such a move after changing the recovery phrase, so that the old phrase cannot read new changes.
/// </summary>
/// <remarks>The switch is never automatic, because an attacker who knows the old phrase could have announced the move.</remarks>
internal static class MovedObject
{
    /// <summary>
    /// Warns if a private object has moved, which means that its owner has replaced it with a new copy.
    /// The object's log may announce several moves, and each gets a warning.
    /// </summary>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status)
    {
        if (status.Moves.Count == 0) return;
        var record = await home.ReadAsync();
        var cards = (await PrivateLog.ReadAsync(await home.Fetch.OpenAsync(status.Id))).Cards;
        string name = home.Fetch.WithLocalName(status.Id).Name ?? status.Id.ToString();
        foreach (var (to, device) in status.Moves)
        {
            string owner = record.Names.DisplayName(cards.FirstOrDefault(card => card.Device.KeyId == device)?.Person.KeyId ?? device);
            string text = home.Fetch.WithLocalName(to).Name is { } copy ? $"{name} is read-only: it has moved to {copy}"
                : status.TypeId == GroupSpace.Id ? $"{name} is read-only: {owner} has upgraded it to a group. Run 'hhs sync {name}'"
                : $"{name} is read-only: a device of {owner} says that it has moved to {to}. "
                    + $"Ask {owner} first: somebody with the old recovery phrase could say so, too. Then run 'hhs join {name} --moved'";
            report.Warn(Report.Visible(text));
        }
    }

    /// <summary>
    /// Switches from a private object to its replacement, a copy made by its owner. It downloads the copy.
    /// If this device has access, the local names then refer to the copy.
    /// </summary>
    /// <param name="context">The command's context.</param>
    /// <param name="old">The id of the replaced object.</param>
    /// <param name="join">Downloads an object, and returns the exit code.</param>
    public static async Task<int> FollowAsync(CommandContext context, ContentHash old, Func<ContentHash, Task<int>> join)
    {
        var copy = await FindCopyAsync(context, old);
        if (await join(copy) is var code and not ExitCode.Ok) return code;
        await using var store = await context.OpenStoredAsync();
        if ((await (await store.OpenAsync(copy)).StatusAsync()).Access is MemberAccess.None or MemberAccess.Ended)
            throw new CommandException(ExitCode.Refused, "this device has no access to the copy: ask its owner to add you, then repeat this");
        var fetch = store.Home.Fetch;
        await fetch.FollowMoveAsync(old, copy);
        var (newName, oldName) = (fetch.WithLocalName(copy).Name, fetch.WithLocalName(old).Name);
        context.Report.Write(() => new JsonObject { ["event"] = "moved", ["id"] = copy.ToString(), ["name"] = newName, ["oldName"] = oldName },
            () => Report.Visible($"the copy is {newName ?? copy.ToString()} now, and the old object is {oldName ?? old.ToString()}"));
        return ExitCode.Ok;
    }

    private static async Task<ContentHash> FindCopyAsync(CommandContext context, ContentHash old)
    {
        await using var store = await context.OpenStoredAsync();
        return (await (await ObjectCommand.OpenAsync(store, old.ToString(), null)).StatusAsync()).Moves switch
        {
            [var only] => only.To,
            [] => throw new CommandException(ExitCode.Refused,
                "this device knows of no move of the object. Either it is the copy already, or you have to sync it first, without --moved"),
            var several => throw new CommandException(ExitCode.Refused,
                $"the object names several copies: {string.Join(", ", several.Select(move => move.To))}. Ask its owner, and join the right one by its id"),
        };
    }
}
