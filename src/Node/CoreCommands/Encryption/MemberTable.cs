using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Prints the output of <c>hhs members OBJECT</c>: the members, the late guests and the open invitations.
/// A late guest joined while the invitation was being revoked, and must be added or removed by hand.
/// </summary>
/// <param name="report">The command's output.</param>
/// <param name="target">The object's name or id, as the user typed it.</param>
/// <param name="people">The user's names for people and devices.</param>
/// <param name="ownKeys">The keys of this device.</param>
internal sealed class MemberTable(Report report, string target, PersonNames people, IReadOnlyList<KeyId> ownKeys)
{
    /// <summary>Shows the members.</summary>
    public void PrintMembers(IReadOnlyList<ObjectMember> members)
    {
        foreach (var member in members.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["person"] = member.Person.ToString(), ["right"] = RightOf(member), ["shutOut"] = member.IsShutOut, ["you"] = IsYou(member),
            ["devices"] = JsonLine.Array(member.Devices, device => device.ToString()),
            ["name"] = member.Name, ["claimedName"] = member.ClaimedName, ["extra"] = member.IsExtra,
        }, () => "");
        if (report.Json) return;
        bool hasNames = members.Any(member => member.Name is not null);
        report.Table(Row("user", "name", "may", "devices"), [.. members.Select(RowOf)]);
        if (members.Any(member => member.IsShutOut)) Console.Out.WriteLine(
            $"A user who gets nothing new was removed by somebody who has lost that role. 'hhs members {target} undo' shows by whom, and can undo it. "
            + "Or the user may be a removed member under a new name: ask for the real user's id before you add it.");
        if (members.Any(member => member.IsExtra)) Console.Out.WriteLine("More people joined with an invitation than it allows, and their order is unknown. "
            + $"Decide about each user marked 'extra': 'hhs members {target} add KEYID', or 'remove KEYID'.");

        string[] RowOf(ObjectMember member) => Row(member.Person.ToString(), people.NameOf(member.Person) ?? "", MarkedRole(member), Devices(member));

        string[] Row(string person, string name, string role, string devices) => hasNames ? [person, name, role, devices] : [person, role, devices];
    }

    /// <summary>Shows the guests who have no access because their invitation was revoked while they joined.</summary>
    public void PrintLateGuests(IReadOnlyList<ObjectMember> guests)
    {
        // The JSON field is 'lateGuest' and not 'person', because scripts treat each line that has a 'person' field as a member.
        foreach (var member in guests.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["lateGuest"] = member.Person.ToString(), ["cameTo"] = RightOf(member), ["by"] = JsonLine.Array(member.Devices, device => device.ToString()),
            ["name"] = member.Name,
        }, () => "");
        if (report.Json || guests.Count == 0) return;
        report.Table(["joined too late", "to", "devices"],
            [.. guests.Select(member => (string[])[people.NameWithKey(member.Person), RightOf(member), Devices(member)])]);
        Console.Out.WriteLine("They have no access: their invitation was revoked elsewhere while they joined. Anybody who saw it may be among them. "
            + $"Decide about each: 'hhs members {target} add KEYID', or 'remove KEYID'.");
    }

    /// <summary>Shows the open invitations.</summary>
    public void PrintInvitations(IReadOnlyList<ObjectLink> links, IReadOnlyList<AccessInvitationNote> notes)
    {
        foreach (var link in links.Where(_ => report.Json)) report.Write(() => new JsonObject
        {
            ["link"] = link.Link.ToString(), ["right"] = NameOf(link.Right), ["uses"] = link.Uses, ["used"] = link.Used,
            ["openedBy"] = link.OpenedBy.ToString(), ["ends"] = ExpiryOf(link), ["for"] = NoteOf(link)?.GuestName,
        }, () => "");
        if (report.Json || links.Count == 0) return;
        report.Table(["open invitation", "to", "used", "expires", "for"], [.. links.Select(RowOf)]);

        string[] RowOf(ObjectLink link) =>
            [link.Link.ToString(), NameOf(link.Right), $"{link.Used} of {link.Uses}", ExpiryOf(link) ?? "", NoteOf(link)?.GuestName ?? ""];

        string? ExpiryOf(ObjectLink link) => NoteOf(link)?.ExpiresAt?.ToString("u", CultureInfo.InvariantCulture);

        AccessInvitationNote? NoteOf(ObjectLink link) => notes.FirstOrDefault(note => note.Link == link.Link);
    }

    /// <summary>Returns a member's role for display, with a remark if the member no longer receives new keys.</summary>
    public static string RoleText(ObjectMember? member) => RightOf(member) + (member?.IsShutOut == true ? ", but gets nothing new" : "");

    /// <summary>Returns the word for a member's role, or "nothing" if the member is null.</summary>
    public static string RightOf(ObjectMember? member) => member is null ? "nothing" : NameOf(member.Right);

    /// <summary>Returns the lowercase word for a role: read, write or manage.</summary>
    public static string NameOf(MemberRight right) => right.ToString().ToLowerInvariant();

    private string MarkedRole(ObjectMember member) => RoleText(member) + (IsYou(member) ? " (you)" : "") + (member.IsExtra ? " (extra)" : "");

    private string Devices(ObjectMember member) =>
        string.Join(' ', member.Devices.Select(device => people.NameOf(device) is { } name ? $"{device} ({name})" : $"{device}"));

    private bool IsYou(ObjectMember member) => member.Devices.Any(ownKeys.Contains);
}
