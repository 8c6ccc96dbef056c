using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands;

/// <summary>A private object that goes on as a copy, since its owner has a new recovery phrase: what members are told, and how they follow.</summary>
/// <remarks>Nothing follows the note by itself: somebody with the old phrase could have written it.</remarks>
internal static class MovedObject
{
    /// <summary>Tells of the notes in an object; mostly there is none.</summary>
    public static async Task TellAsync(Report report, PersonHome home, ObjectProtocol.Status status)
    {
        if (status.Moves.Count == 0) return;
        var record = await home.ReadAsync();
        var cards = (await PrivateLog.ReadAsync(await home.Fetch.OpenAsync(status.Id))).Cards;
        string name = home.Fetch.Local(status.Id).Name ?? status.Id.ToString();
        foreach (var (to, device) in status.Moves)
        {
            string owner = record.Names.Shown(cards.FirstOrDefault(card => card.Device.KeyId == device)?.Person.KeyId ?? device);
            string text = home.Fetch.Local(to).Name is { } copy ? $"{name} is read-only: it has moved to {copy}"
                : $"{name} is read-only: a device of {owner} says that it has moved to {to}. "
                    + $"Ask {owner} first: somebody with the old recovery phrase could say so, too. Then run 'hhs join {name} --moved'";
            report.Warn(Report.Visible(text));
        }
    }

    /// <summary>Fetches the copy of an object, and gives it the object's names if this device is a member there.</summary>
    /// <param name="context">The command's.</param>
    /// <param name="old">The object.</param>
    /// <param name="join">Fetches an object, and answers the exit code.</param>
    public static async Task<int> FollowAsync(CommandContext context, ContentHash old, Func<ContentHash, Task<int>> join)
    {
        var copy = await CopyOfAsync(context, old);
        if (await join(copy) is var code and not ExitCode.Ok) return code;
        await using var store = await context.OpenStoredAsync();
        if ((await (await store.OpenAsync(copy)).StatusAsync()).Access is MemberAccess.None or MemberAccess.Ended)
            throw new CommandException(ExitCode.Refused, "this device has no access to the copy: ask its owner to add you, then repeat this");
        var fetch = store.Home.Fetch;
        await fetch.FollowMoveAsync(old, copy);
        var (now, before) = (fetch.Local(copy).Name, fetch.Local(old).Name);
        context.Report.Write(() => new JsonObject { ["event"] = "moved", ["id"] = copy.ToString(), ["name"] = now, ["oldName"] = before },
            () => Report.Visible($"the copy is {now ?? copy.ToString()} now, and the old object is {before ?? old.ToString()}"));
        return ExitCode.Ok;
    }

    private static async Task<ContentHash> CopyOfAsync(CommandContext context, ContentHash old)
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
