using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Members;

/// <summary><c>hhs members OBJECT add</c>, <c>remove</c>, <c>close</c> and <c>name</c>. Each prints the resulting state.</summary>
/// <param name="context">The command's context.</param>
/// <param name="target">The object's name or id, as the user typed it.</param>
internal sealed class MemberChanges(CommandContext context, string target)
{
    /// <summary>Adds a member, given either a card, or the key id or name of a user whose card the object already contains.</summary>
    public async Task<int> AddAsync(string who, MemberRight? right, CancellationToken cancel)
    {
        bool isCard = CardText.TryRead(who, out var card, out var why);
        bool isNoName = who.Length > HomeNames.LengthMax || who.TrimStart().StartsWith("hhs-card:", StringComparison.OrdinalIgnoreCase);
        if (!isCard && (isNoName || !context.HasStore)) throw CommandException.BadInput(why.Detail);
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        var people = await People.OfAsync(handle);
        var added = isCard ? await handle.AddAsync(card!, right ?? MemberRight.Write, cancel)
            : await handle.AddAsync(people.Find(who) ?? throw CommandException.BadInput($"{why.Detail}, a key id, or a name that you gave"), right, cancel);
        var member = ObjectMember.Of(added.Person);
        string may = MemberTable.RightOf(member);
        context.Report.Write(() => new JsonObject
        {
            ["done"] = $"{member.Person} may {may}", ["entry"] = added.Entry.ToString(), ["person"] = member.Person.ToString(), ["right"] = may,
            ["devices"] = JsonLine.Array(member.Devices, device => device.ToString()),
        }, () => $"{people.Full(member.Person)} may {may}, on {Devices(member.Devices.Count)}");
        return ExitCode.Ok;
    }

    /// <summary>Removes a member, and lists the invitations that were revoked by the removal and those that stay open.</summary>
    public async Task<int> RemoveAsync(string who, string[] peers, CancellationToken cancel)
    {
        await using var removal = await Removal.BeginAsync(context, target, peers, cancel);
        var handle = removal.Object;
        var people = await People.OfAsync(handle);
        var before = await handle.LinksAsync(cancel);
        var (entry, removed) = await handle.RemoveAsync(people.Parse(who, target), cancel);
        var open = await handle.LinksAsync(cancel);
        var (person, closed) = (KeyId.Parse(removed.Person), before.Select(link => link.Link).Except(open.Select(link => link.Link)).ToArray());
        context.Report.Write(() => new JsonObject
        {
            ["done"] = $"{person} is removed", ["entry"] = entry.ToString(), ["person"] = removed.Person,
            ["devices"] = JsonLine.Array(removed.Devices, device => device),
            ["closed"] = JsonLine.Array(closed, link => link.ToString()), ["open"] = JsonLine.Array(open, link => link.Link.ToString()),
        }, () => string.Join('\n',
        [
            $"{people.Full(person)} is removed{(removed.Devices.Length == 0 ? "" : $", with {Devices(removed.Devices.Length)}")}",
            .. closed.Select(link => $"the invitation {link} is revoked"),
            .. open.Select(StillOpen),
        ]));
        await removal.EndAsync($"changes by {people.Full(person)} that had not arrived here yet are ignored: {BringBack(entry)}");
        return ExitCode.Ok;
    }

    /// <summary>Revokes an invitation, and lists the guests who joined with it and remain members.</summary>
    public async Task<int> CloseAsync(string key, string[] peers, CancellationToken cancel)
    {
        var link = Keys.ParseId(key);
        await using var removal = await Removal.BeginAsync(context, target, peers, cancel);
        var handle = removal.Object;
        var entry = await handle.CloseLinkAsync(link, cancel);
        var people = await People.OfAsync(handle);
        var members = await handle.AllPeopleAsync(cancel);
        string[] guests = [.. (await handle.AllLinksAsync(cancel)).Find(link)!.Guests.Where(guest => members.Member(guest) is not null)];
        context.Report.Write(
            () => new JsonObject { ["done"] = $"{link} is closed", ["entry"] = entry.ToString(), ["guests"] = JsonLine.Array(guests, guest => guest) },
            () => string.Join('\n', [$"{link} is revoked", .. guests.Select(guest => $"{people.Full(KeyId.Parse(guest))} joined with it, and stays")]));
        await removal.EndAsync($"changes by its guests that had not arrived here yet are ignored: {BringBack(entry)}");
        return ExitCode.Ok;
    }

    /// <summary>Gives a user of the object a name that all of this user's own devices show.</summary>
    public async Task<int> NameAsync(string who, string name, CancellationToken cancel)
    {
        if (HomeNames.WhyNot(name) is { } why) throw CommandException.BadInput(why);
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        var key = (await People.OfAsync(handle)).Parse(who, target);
        var found = (await handle.AllPeopleAsync(cancel)).Anybody(key.ToString())
            ?? throw new CommandException(ExitCode.Refused, $"{key} is not a user of this object, nor a device of one: 'hhs members {target}' shows them");
        var person = KeyId.Parse(found.Person);
        string given = await OwnNotes.Of(handle).NameAsync(person, name);
        string done = $"{person} is {given} on all your devices";
        context.Report.Write(() => new JsonObject { ["done"] = done, ["person"] = found.Person, ["name"] = given }, () => done);
        return ExitCode.Ok;
    }

    private string StillOpen(ObjectLink link) => $"still open: an invitation to {MemberTable.NameOf(link.Right)}, used {link.Used} of {link.Uses}. "
        + $"'hhs members {target} close {link.Link}' revokes it";

    private string BringBack(ContentHash entry) => $"once they are here, 'hhs members {target} undo {entry} --texts' restores them";

    private static string Devices(int count) => count == 1 ? "1 device" : $"{count} devices";
}
