using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Implements <c>hhs members OBJECT add</c>, <c>role</c>, <c>remove</c>, <c>close</c> and <c>name</c>, which manage a private object's members.
/// </summary>
/// <param name="context">The command's context.</param>
/// <param name="target">The object's name or id, as the user typed it.</param>
internal sealed class MemberChanges(CommandContext context, string target)
{
    /// <summary>
    /// Adds a member to the private object. <paramref name="user"/> is a card (the public keys that <c>hhs id --card</c> prints).
    /// For a user whom the object already knows, it can also be a key id or a name.
    /// </summary>
    public async Task<int> AddAsync(string user, MemberRight? right, string[] peers, CancellationToken cancel)
    {
        bool isCard = CardText.TryRead(user, out var card, out var why);
        bool cannotBeName = user.Length > HomeNames.LengthMax || user.TrimStart().StartsWith("hhs-card:", StringComparison.OrdinalIgnoreCase);
        if (!isCard && (cannotBeName || !context.HasStore)) throw CommandException.BadInput(why.Detail);
        // Only a group needs a peer for this.
        await using var sync = peers.Length > 0 || ObjectCommand.IsGroup(context, target) ? await RemovalSync.BeginAsync(context, target, peers, cancel) : null;
        await using var store = sync is null ? await context.OpenStoredAsync() : null;
        var handle = sync?.Object ?? await ObjectCommand.OpenAsync(store!, target, null);
        var (people, editor) = (await PersonNames.OfAsync(handle), sync?.Editor ?? new(handle));
        var added = isCard ? await editor.AddAsync(card!, right ?? MemberRight.Write, cancel)
            : await editor.AddAsync(people.Find(user) ?? throw CommandException.BadInput($"{why.Detail}, a key id, or a name that you gave"), right, cancel);
        var member = ObjectMember.Of(added.Person);
        string rightText = MemberTable.RightOf(member);
        context.Report.Write(() => new JsonObject
        {
            ["done"] = $"{member.Person} may {rightText}", ["entry"] = added.Entry.ToString(), ["person"] = member.Person.ToString(), ["right"] = rightText,
            ["devices"] = JsonLine.Array(member.Devices, device => device.ToString()),
        }, () => $"{people.NameWithKey(member.Person)} may {rightText}, on {DevicesText(member.Devices.Count)}");
        if (sync is not null) await sync.EndAsync("a later change of the members may be missing here");
        return ExitCode.Ok;
    }

    /// <summary>Raises or lowers a member's role. It syncs first, because a new reader's changes that have not arrived are ignored.</summary>
    public async Task<int> SetRightAsync(string user, MemberRight right, string[] peers, CancellationToken cancel)
    {
        await using var sync = await RemovalSync.BeginAsync(context, target, peers, cancel);
        var people = await PersonNames.OfAsync(sync.Object);
        var key = people.Parse(user, target);
        if (await OwnerChanges.TryRunAsync(context.Report, sync, people, key, (Right)right, cancel)) return ExitCode.Ok;
        if (right == MemberRight.Own && sync.SealTimeout is null)
            throw CommandException.BadInput("the role must be read, write or manage: only a group gets new owners");
        var (entry, changed) = await sync.Editor.SetRightAsync(key, right, cancel);
        var member = ObjectMember.Of(changed);
        string rightText = MemberTable.RightOf(member);
        context.Report.Write(() => new JsonObject
        {
            ["done"] = $"{member.Person} may {rightText}", ["entry"] = entry.ToString(), ["person"] = changed.Person, ["right"] = rightText,
        }, () => $"{people.NameWithKey(member.Person)} may {rightText}");
        await sync.EndAsync("changes that need a higher role, and had not arrived here yet, are ignored");
        return ExitCode.Ok;
    }

    /// <summary>Removes a member, and lists the invitations that were revoked by the removal and those that stay open.</summary>
    public async Task<int> RemoveAsync(string user, string[] peers, CancellationToken cancel)
    {
        await using var removal = await RemovalSync.BeginAsync(context, target, peers, cancel);
        var handle = removal.Object;
        var people = await PersonNames.OfAsync(handle);
        var key = people.Parse(user, target);
        if (await OwnerChanges.TryRunAsync(context.Report, removal, people, key, Right.None, cancel)) return ExitCode.Ok;
        var before = await handle.LinksAsync(cancel);
        var result = await removal.Editor.RemoveAsync(key, cancel);
        var (entry, removed) = result;
        if (result.IsLeaving)
        {
            const string Done = "you have asked to leave: the next manager's device that syncs removes you";
            context.Report.Write(() => new JsonObject { ["done"] = Done, ["entry"] = entry.ToString(), ["person"] = removed.Person }, () => Done);
            await removal.EndAsync("your other devices' changes that had not arrived here yet may be ignored");
            return ExitCode.Ok;
        }
        var open = await handle.LinksAsync(cancel);
        var (person, closed) = (KeyId.Parse(removed.Person), before.Select(link => link.Link).Except(open.Select(link => link.Link)).ToArray());
        context.Report.Write(() => new JsonObject
        {
            ["done"] = $"{person} is removed", ["entry"] = entry.ToString(), ["person"] = removed.Person,
            ["devices"] = JsonLine.Array(removed.Devices, device => device),
            ["closed"] = JsonLine.Array(closed, link => link.ToString()), ["open"] = JsonLine.Array(open, link => link.Link.ToString()),
        }, () => string.Join('\n',
        [
            $"{people.NameWithKey(person)} is removed{(removed.Devices.Length == 0 ? "" : $", with {DevicesText(removed.Devices.Length)}")}",
            .. closed.Select(link => $"the invitation {link} is revoked: waiting guests need a new one"),
            .. open.Select(StillOpenText),
        ]));
        await removal.EndAsync($"changes by {people.NameWithKey(person)} that had not arrived here yet are ignored: {RestoreHint(entry)}");
        return ExitCode.Ok;
    }

    /// <summary>Revokes an invitation, and lists the guests who joined with it and remain members.</summary>
    public async Task<int> CloseAsync(string key, string[] peers, CancellationToken cancel)
    {
        var link = Keys.ParseId(key);
        await using var removal = await RemovalSync.BeginAsync(context, target, peers, cancel);
        var handle = removal.Object;
        var entry = await removal.Editor.CloseLinkAsync(link, cancel);
        var people = await PersonNames.OfAsync(handle);
        var members = await handle.AllPeopleAsync(cancel);
        string[] guests = [.. (await handle.AllInvitationsAsync(cancel)).Find(link)!.Guests.Where(guest => members.Member(guest) is not null)];
        context.Report.Write(
            () => new JsonObject { ["done"] = $"{link} is closed", ["entry"] = entry.ToString(), ["guests"] = JsonLine.Array(guests, guest => guest) },
            () => string.Join('\n', [$"{link} is revoked", .. guests.Select(guest => $"{people.NameWithKey(KeyId.Parse(guest))} joined with it, and stays")]));
        await removal.EndAsync($"changes by its guests that had not arrived here yet are ignored: {RestoreHint(entry)}");
        return ExitCode.Ok;
    }

    /// <summary>Assigns a display name to another user of the object. Only the devices of the person who runs the command see that name.</summary>
    public async Task<int> NameAsync(string user, string name, CancellationToken cancel)
    {
        if (HomeNames.Validate(name) is { } why) throw CommandException.BadInput(why);
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        var key = (await PersonNames.OfAsync(handle)).Parse(user, target);
        var found = (await handle.AllPeopleAsync(cancel)).AnyKnown(key.ToString())
            ?? throw new CommandException(ExitCode.Refused, $"{key} is not a user of this object, nor a device of one: 'hhs members {target}' shows them");
        var person = KeyId.Parse(found.Person);
        string given = await OwnNotes.Of(handle).NameAsync(person, name);
        string done = $"{person} is {given} on all your devices";
        context.Report.Write(() => new JsonObject { ["done"] = done, ["person"] = found.Person, ["name"] = given }, () => done);
        return ExitCode.Ok;
    }

    /// <summary>Runs one of the changes. If a group's sealer is away, it says that the request is queued.</summary>
    public async Task<int> RunAsync(Func<MemberChanges, Task<int>> change)
    {
        try
        {
            return await change(this);
        }
        catch (HhsException waiting) when (GroupWait.IsQueued(waiting))
        {
            string done = $"queued: the change takes effect when the group's sealer has it. {SealerContact.HowToSend(target)}";
            context.Report.Write(() => new JsonObject { ["done"] = done, ["queued"] = true }, () => done);
            return ExitCode.Ok;
        }
    }

    private string StillOpenText(ObjectLink link) => $"still open: an invitation to {MemberTable.NameOf(link.Right)}, used {link.Used} of {link.Uses}. "
        + $"'hhs members {target} close {link.Link}' revokes it";

    private string RestoreHint(ContentHash entry) => $"once they are here, 'hhs members {target} undo {entry} --texts' restores them";

    private static string DevicesText(int count) => count == 1 ? "1 device" : $"{count} devices";
}
