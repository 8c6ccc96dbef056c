using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;

namespace Hhs.Node;

/// <summary>Formats the objects of a space as a table and as JSON, for <c>hhs show</c>.</summary>
internal static class SpaceDisplay
{
    public static async Task<ObjectDisplay> ReadAsync(ObjectHandle handle, Position? at)
    {
        var snapshot = await handle.AskAsync<SpaceSnapshot>(new SpaceMessages.Read([]), at);
        var contradiction = await SealContradiction.FindAsync(handle, at);
        var conflicts = await handle.AskAsync<IReadOnlyList<MemberConflict>>(new SpaceMessages.Conflicts(), at);
        var members = JsonLine.Array(snapshot.Members, member => new JsonObject
        {
            ["name"] = member.Name,
            ["id"] = member.Id.ToString(),
            ["type"] = member.TypeId,
            ["value"] = snapshot.ValueOf(member) is { } value ? JsonLine.From(value) : null,
            ["conflict"] = HasConflict(member),
        });
        string open = snapshot.OpenCount == 0 ? "" : $"; {snapshot.OpenCount} wait for a decision, see 'hhs review'";
        return new(
            new() { ["members"] = members, ["open"] = snapshot.OpenCount, ["conflicts"] = conflicts.Count, ["contradiction"] = contradiction?.Json },
            ["object", "type", "contents", "id", ""],
            [.. snapshot.Members.Select(RowOf)],
            $"{snapshot.Members.Count} objects{open}") { Warning = contradiction?.Text };

        string[] RowOf(SpaceMember member) =>
        [
            Report.Visible(member.Name),
            Report.Visible(TypeNames.Of(member.TypeId)),
            Report.Visible(Truncate(TextOf(snapshot, member))),
            member.Id.ToString(),
            HasConflict(member) ? "conflict" : "",
        ];

        bool HasConflict(SpaceMember member) => conflicts.Any(conflict => conflict.Member.Id == member.Id);
    }

    // The contents of a collection are printed as a comma-separated list. A register's value is printed as one value, even if it is an array or a map.
    private static string TextOf(SpaceSnapshot snapshot, SpaceMember member) => snapshot.ValueOf(member) switch
    {
        null => member is RegisterMember ? "(nothing)" : "(not read)",
        Literal.Array items when member is not RegisterMember => string.Join(", ", items.Items.ToArray().Select(SpaceText.Argument)),
        Literal.Map fields when member is not RegisterMember =>
            string.Join(", ", fields.Entries.ToArray().Select(field => $"{field.Key}={SpaceText.Argument(field.Value)}")),
        var value => SpaceText.Argument(value),
    };

    private static string Truncate(string text) => text.Length <= TextLengthMax ? text : $"{text[..TextLengthMax]}...";

    private const int TextLengthMax = 100;
}
