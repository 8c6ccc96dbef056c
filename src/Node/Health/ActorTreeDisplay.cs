using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Telemetry;

namespace Hhs.Node.Health;

/// <summary>Formats a tree of actors as table rows or as JSON.</summary>
internal static class ActorTreeDisplay
{
    public static readonly IReadOnlyList<string> Columns = ["actor", "does", "waiting", "restarts", "age", "for"];

    /// <summary>Returns the tree with each object's actor labelled by the object's local names.</summary>
    public static ActorInfo WithObjectNames(ActorInfo actor, ILookup<ContentHash, string> names) => actor with
    {
        About = ObjectOf(actor) is { } id && names.Contains(id) ? string.Join(", ", names[id]) : actor.About,
        Children = [.. actor.Children.Select(child => WithObjectNames(child, names))],
    };

    /// <summary>
    /// Returns the tree with each object id cut to its first characters, for the HTTP health endpoint.
    /// Full ids must not appear there, because anybody who knows an object's id can fetch the object.
    /// </summary>
    public static ActorInfo WithoutIds(ActorInfo actor) => actor with
    {
        Name = ObjectOf(actor) is null ? actor.Name : ShortName(actor),
        Children = [.. actor.Children.Select(WithoutIds)],
    };

    public static JsonObject Json(ActorInfo actor) => new()
    {
        ["name"] = actor.Name, ["for"] = actor.Purpose, ["does"] = actor.Phase, ["about"] = actor.About is { } about ? Report.Visible(about) : null,
        ["waiting"] = actor.Waiting, ["restarts"] = actor.Restarts, ["ageSeconds"] = actor.Age is { } age ? Math.Round(age.TotalSeconds, 3) : null,
        ["childCount"] = actor.ChildCount, ["children"] = JsonLine.Array(actor.Children, Json),
    };

    public static IReadOnlyList<IReadOnlyList<string>> Rows(ActorInfo actor) => [.. RowsAt(actor, "")];

    private static IEnumerable<IReadOnlyList<string>> RowsAt(ActorInfo actor, string indent)
    {
        yield return
        [
            indent + ShortName(actor), actor.Phase ?? "", Text(actor.Waiting), Text(actor.Restarts), actor.Age is { } age ? Text(age) : "",
            Report.Visible(actor.About is { } about ? $"{actor.Purpose}: {about}" : actor.Purpose),
        ];
        foreach (var row in actor.Children.SelectMany(child => RowsAt(child, indent + "  "))) yield return row;
        if (actor.ChildCount > actor.Children.Count) yield return [$"{indent}  and {Text(actor.ChildCount - actor.Children.Count)} more", "", "", "", "", ""];
    }

    private static string ShortName(ActorInfo actor) => ObjectOf(actor) is null ? actor.Name : actor.Name[..ShortLength];

    // The name of an object's actor is the object's id in URL-safe Base64. Returns null for other actors.
    private static ContentHash? ObjectOf(ActorInfo actor) => ContentHash.TryParse(actor.Name.Replace('_', '/').Replace('-', '+'), out var id) ? id : null;

    private static string Text(int count) => count.ToString(CultureInfo.InvariantCulture);

    private static string Text(TimeSpan age) => age switch
    {
        { TotalMinutes: < 1 } => $"{(int)age.TotalSeconds} s",
        { TotalHours: < 1 } => $"{(int)age.TotalMinutes} min",
        { TotalDays: < 1 } => $"{(int)age.TotalHours} h",
        _ => $"{(int)age.TotalDays} d",
    };

    private const int ShortLength = 8;
}
