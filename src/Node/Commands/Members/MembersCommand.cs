using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;
using Hhs.Node.Output;

namespace Hhs.Node.Commands.Members;

/// <summary><c>hhs members OBJECT</c>: who reads and writes a private object, and how that changes.</summary>
internal static class MembersCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.Target();
        var command = new Command("members", "Show who reads and writes a private object") { target };
        command.SetAction((parsed, _) => ShowAsync(new(parsed), parsed.GetValue(target)!));

        var card = new Argument<string>("CARD") { Description = "What 'hhs id --card' shows on that device" };
        var rights = (Option<bool>[])[new("--read") { Description = "To read alone" }, new("--write") { Description = "To write, too. Default" },
            new("--manage") { Description = "To let others in and out, too" }];
        var add = new Command("add", "Let somebody read or write, with the device on the card") { card };
        foreach (var option in rights) add.Options.Add(option);
        add.SetAction((parsed, _) =>
        {
            if (!CardText.TryRead(parsed.GetValue(card)!, out var given, out var why)) throw CommandException.BadInput(why.Detail);
            var right = (Right)(Array.FindLastIndex(rights, option => parsed.GetValue(option)) + 1) is > Right.None and var asked ? asked : Right.Write;
            string done = $"{given.Person.KeyId} may {Change.NameOf(right)}";
            return DecideAsync(new(parsed), parsed.GetValue(target)!, new MemberMessages.LetIn(given, right), done);
        });

        var key = new Argument<string>("KEYID") { Description = "Key id of the person, as 'hhs members OBJECT' shows it" };
        var remove = new Command("remove", "Have somebody read nothing that comes. What he has read he keeps") { key };
        remove.SetAction((parsed, cancel) =>
        {
            string person = Keys.ParseId(parsed.GetValue(key)!).ToString();
            return Removal.InObjectAsync(new(parsed), parsed.GetValue(target)!, new LinkMessages.SendAway(person), $"{person} is removed", person, cancel);
        });

        var link = new Argument<string>("KEYID") { Description = "Key id of the link, as 'hhs members OBJECT' shows it" };
        var close = new Command("close", "Let nobody in any more by a link that 'hhs share' has made") { link };
        close.SetAction((parsed, cancel) =>
        {
            string closed = Keys.ParseId(parsed.GetValue(link)!).ToString();
            return Removal.InObjectAsync(
                new(parsed), parsed.GetValue(target)!, new MemberMessages.Decide(new Change.Closes(closed)), $"{closed} is closed", "who came by it", cancel);
        });
        command.Subcommands.Add(add);
        command.Subcommands.Add(remove);
        command.Subcommands.Add(UndoCommand.Make(target));
        command.Subcommands.Add(close);
        return command;
    }

    private static async Task<int> ShowAsync(CommandContext context, string target)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        var members = await handle.MembersAsync();
        foreach (var one in members.Where(_ => context.Report.Json))
        {
            context.Report.Write(() => new JsonObject
            {
                ["person"] = one.Person.ToString(), ["right"] = RightOf(one), ["shutOut"] = one.IsShutOut, ["you"] = IsYou(one),
                ["devices"] = JsonLine.Array(one.Devices, device => device.ToString()),
            }, () => "");
        }
        if (!context.Report.Json) context.Report.Table(["person", "may", "devices"],
            [.. members.Select(one => (string[])[one.Person.ToString(), IsYou(one) ? $"{May(one)} (you)" : May(one), string.Join(' ', one.Devices)])]);
        if (!context.Report.Json && members.Any(one => one.IsShutOut)) Console.Out.WriteLine(
            $"Who gets nothing new was removed by somebody who may not do that any more: 'hhs members {target} undo' shows by whom, and can undo it.");
        await EndedAccess.WarnAsync(context.Report, store.Home, await handle.StatusAsync());
        ShowLinks(context.Report, await handle.LinksAsync(), link => new LinkTimes(store.Journal).Of(handle.Id, link));
        return ExitCode.Ok;

        bool IsYou(ObjectMember one) => one.Devices.Contains(store.PublicKey.KeyId);
    }

    private static void ShowLinks(Report report, IReadOnlyList<ObjectLink> links, Func<KeyId, DateTimeOffset?> endOf)
    {
        foreach (var link in links.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["link"] = link.Link.ToString(), ["right"] = NameOf((Right)link.Right), ["uses"] = link.Uses, ["used"] = link.Used,
            ["openedBy"] = link.OpenedBy.ToString(),
            ["ends"] = endOf(link.Link)?.ToString("u", CultureInfo.InvariantCulture),
        }, () => "");
        if (report.Json || links.Count == 0) return;
        report.Table(["open link", "lets in to", "used", "ends"], [.. links.Select(link => (string[])[link.Link.ToString(), NameOf((Right)link.Right),
            $"{link.Used} of {link.Uses}", endOf(link.Link)?.ToString("u", CultureInfo.InvariantCulture) ?? ""])]);
    }

    private static async Task<int> DecideAsync(CommandContext context, string target, IObjectCommand decision, string done)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        var entry = await handle.ApplyAsync(decision);
        context.Report.Write(() => new JsonObject { ["done"] = done, ["entry"] = entry.ToString() }, () => done);
        return ExitCode.Ok;
    }

    /// <summary>What somebody may do, as people are told.</summary>
    public static string May(ObjectMember? one) => RightOf(one) + (one?.IsShutOut == true ? ", but gets nothing new" : "");

    /// <summary>The word for somebody's right; null is who has none.</summary>
    public static string RightOf(ObjectMember? one) => one is null ? "nothing" : NameOf((Right)one.Right);

    private static string NameOf(Right right) => right == Right.Own ? "own" : Change.NameOf(right);
}
