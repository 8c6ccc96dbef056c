using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs members OBJECT</c>: lists the users of a private object, and has the subcommands that change them.
internal static class MembersCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var command = new Command("members", "List, add or remove the users of a private object or a group") { target };
        command.SetAction((parsed, _) => ShowAsync(new(parsed), parsed.GetValue(target)!));
        foreach (var each in (Command[])[Add(Changes), Role(Changes), Remove(Changes), Name(Changes), MembersUndoCommand.Make(target), Close(Changes)])
            command.Subcommands.Add(each);
        return command;

        MemberChanges Changes(ParseResult parsed) => new(new(parsed), parsed.GetValue(target)!);
    }

    private static Command Add(Func<ParseResult, MemberChanges> changes)
    {
        var user = new Argument<string>("CARD or KEYID")
        {
            Description = "The card that 'hhs id --card' shows on the user's device. For a guest or former user, also the key id or your name for them",
        };
        var read = new Option<bool>("--read") { Description = "As a reader" };
        var write = new Option<bool>("--write") { Description = "As a writer. This is the default, except for a guest who was invited to read" };
        var manage = new Option<bool>("--manage") { Description = "As a manager, who may also add and remove users" };
        var peer = KnownPeers.Option();
        var add = new Command("add", "Add a user, who can then read or write") { user, read, write, manage, peer };
        add.SetAction((parsed, cancel) => changes(parsed).RunAsync(on => on.AddAsync(parsed.GetValue(user)!, Right(parsed), parsed.GetValue(peer)!, cancel)));
        return add;

        MemberRight? Right(ParseResult parsed)
        {
            if (parsed.GetValue(manage)) return MemberRight.Manage;
            if (parsed.GetValue(write)) return MemberRight.Write;
            return parsed.GetValue(read) ? MemberRight.Read : null;
        }
    }

    private static Command Role(Func<ParseResult, MemberChanges> changes)
    {
        var (user, peer) = (UserArgument(), KnownPeers.Option());
        var role = new Argument<string>("ROLE") { Description = "read, write or manage. In a group also own, which needs your recovery phrase" };
        var command = new Command("role", "Raise or lower a user's role") { user, role, peer };
        command.SetAction((parsed, cancel) =>
            changes(parsed).RunAsync(on => on.SetRightAsync(parsed.GetValue(user)!, Right(parsed.GetValue(role)!), parsed.GetValue(peer)!, cancel)));
        return command;

        static MemberRight Right(string text) => text switch
        {
            "read" => MemberRight.Read,
            "write" => MemberRight.Write,
            "manage" => MemberRight.Manage,
            "own" => MemberRight.Own,
            _ => throw CommandException.BadInput($"the role must be read, write or manage, or in a group own: '{text}' is not"),
        };
    }

    private static Command Remove(Func<ParseResult, MemberChanges> changes)
    {
        var (user, peer) = (UserArgument(), KnownPeers.Option());
        var remove = new Command("remove", "Remove a user with all their devices. They keep what was readable before, and get nothing new") { user, peer };
        remove.SetAction((parsed, cancel) => changes(parsed).RunAsync(on => on.RemoveAsync(parsed.GetValue(user)!, parsed.GetValue(peer)!, cancel)));
        return remove;
    }

    private static Command Name(Func<ParseResult, MemberChanges> changes)
    {
        var (user, name) = (UserArgument(), new Argument<string>("NAME") { Description = "Such as Bob" });
        var command = new Command("name", "Give a user a name, which only your devices see") { user, name };
        command.SetAction((parsed, cancel) => changes(parsed).NameAsync(parsed.GetValue(user)!, parsed.GetValue(name)!, cancel));
        return command;
    }

    private static Command Close(Func<ParseResult, MemberChanges> changes)
    {
        var invitation = new Argument<string>("KEYID") { Description = "Key id of the invitation, as 'hhs members OBJECT' shows it" };
        var peer = KnownPeers.Option();
        var close = new Command("close", "Revoke an invitation of 'hhs share': nobody else can join with it") { invitation, peer };
        close.SetAction((parsed, cancel) => changes(parsed).RunAsync(on => on.CloseAsync(parsed.GetValue(invitation)!, parsed.GetValue(peer)!, cancel)));
        return close;
    }

    private static Argument<string> UserArgument() => new("KEYID") { Description = "Key id of the user or of one of their devices, or your name for the user" };

    private static async Task<int> ShowAsync(CommandContext context, string target)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        var members = await handle.MembersAsync();
        var table = new MemberTable(context.Report, target, await PersonNames.OfAsync(handle), new MemberKeys(store.Journal, store.Identity).Ids);
        table.PrintMembers(members);
        await EndedAccess.WarnAsync(context.Report, store.Home, await handle.StatusAsync());
        table.PrintLateGuests(await handle.LateGuestsAsync());
        table.PrintInvitations(await handle.LinksAsync(), await OwnNotes.Of(handle).LinksAsync());
        return ExitCode.Ok;
    }
}
