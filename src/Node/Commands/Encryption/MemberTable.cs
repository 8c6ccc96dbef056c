using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Members;

/// <summary>Prints the output of <c>hhs members OBJECT</c>: the members, the guests that need a decision, and the open invitations.</summary>
/// <param name="report">The command's output.</param>
/// <param name="target">The object's name or id, as the user typed it.</param>
/// <param name="people">The user's names for people and devices.</param>
/// <param name="own">The keys of this device.</param>
internal sealed class MemberTable(Report report, string target, People people, IReadOnlyList<KeyId> own)
{
    /// <summary>Shows the members.</summary>
    public void Members(IReadOnlyList<ObjectMember> members)
    {
        foreach (var one in members.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["person"] = one.Person.ToString(), ["right"] = RightOf(one), ["shutOut"] = one.IsShutOut, ["you"] = IsYou(one),
            ["devices"] = JsonLine.Array(one.Devices, device => device.ToString()),
            ["name"] = one.Name, ["claimedName"] = one.ClaimedName, ["extra"] = one.IsExtra,
        }, () => "");
        if (report.Json) return;
        bool hasNames = members.Any(one => one.Name is not null);
        report.Table(Row("user", "name", "may", "devices"), [.. members.Select(RowOf)]);
        if (members.Any(one => one.IsShutOut)) Console.Out.WriteLine(
            $"A user who gets nothing new was removed by somebody who has lost that role. 'hhs members {target} undo' shows by whom, and can undo it.");
        if (members.Any(one => one.IsExtra)) Console.Out.WriteLine("More people joined with an invitation than it allows, and their order is unknown. "
            + $"Decide about each user marked 'extra': 'hhs members {target} add KEYID', or 'remove KEYID'.");

        string[] RowOf(ObjectMember one) => Row(one.Person.ToString(), people.NameOf(one.Person) ?? "", Marked(one), Devices(one));

        string[] Row(string person, string name, string may, string devices) => hasNames ? [person, name, may, devices] : [person, may, devices];
    }

    /// <summary>Shows the guests who have no access because their invitation was revoked while they joined.</summary>
    public void Late(IReadOnlyList<ObjectMember> guests)
    {
        // The field is not called 'person', because scripts treat each line with that field as a member.
        foreach (var one in guests.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["lateGuest"] = one.Person.ToString(), ["cameTo"] = RightOf(one), ["by"] = JsonLine.Array(one.Devices, device => device.ToString()),
            ["name"] = one.Name,
        }, () => "");
        if (report.Json || guests.Count == 0) return;
        report.Table(["joined too late", "to", "devices"], [.. guests.Select(one => (string[])[people.Full(one.Person), RightOf(one), Devices(one)])]);
        Console.Out.WriteLine("They have no access: their invitation was revoked elsewhere while they joined. Anybody who saw it may be among them. "
            + $"Decide about each: 'hhs members {target} add KEYID', or 'remove KEYID'.");
    }

    /// <summary>Shows the open invitations.</summary>
    public void Links(IReadOnlyList<ObjectLink> links, IReadOnlyList<AccessInvitationNote> notes)
    {
        foreach (var link in links.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["link"] = link.Link.ToString(), ["right"] = NameOf(link.Right), ["uses"] = link.Uses, ["used"] = link.Used,
            ["openedBy"] = link.OpenedBy.ToString(), ["ends"] = Ends(link), ["for"] = NoteOf(link)?.For,
        }, () => "");
        if (report.Json || links.Count == 0) return;
        report.Table(["open invitation", "to", "used", "expires", "for"], [.. links.Select(RowOf)]);

        string[] RowOf(ObjectLink link) =>
            [link.Link.ToString(), NameOf(link.Right), $"{link.Used} of {link.Uses}", Ends(link) ?? "", NoteOf(link)?.For ?? ""];

        string? Ends(ObjectLink link) => NoteOf(link)?.Ends?.ToString("u", CultureInfo.InvariantCulture);

        AccessInvitationNote? NoteOf(ObjectLink link) => notes.FirstOrDefault(note => note.Link == link.Link);
    }

    /// <summary>Returns a member's role for display, with a remark if the member no longer receives new keys.</summary>
    public static string May(ObjectMember? one) => RightOf(one) + (one?.IsShutOut == true ? ", but gets nothing new" : "");

    /// <summary>Returns the word for a member's role, or "nothing" if the member is null.</summary>
    public static string RightOf(ObjectMember? one) => one is null ? "nothing" : NameOf(one.Right);

    /// <summary>Returns the lowercase word for a role: read, write or manage.</summary>
    public static string NameOf(MemberRight right) => right.ToString().ToLowerInvariant();

    private string Marked(ObjectMember one) => May(one) + (IsYou(one) ? " (you)" : "") + (one.IsExtra ? " (extra)" : "");

    private string Devices(ObjectMember one) =>
        string.Join(' ', one.Devices.Select(device => people.NameOf(device) is { } name ? $"{device} ({name})" : $"{device}"));

    private bool IsYou(ObjectMember one) => one.Devices.Any(own.Contains);
}
