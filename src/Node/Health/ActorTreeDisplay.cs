using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Telemetry;

namespace Hhs.Node;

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

    /// <summary>Returns the tree with the stored size of each group's logs.</summary>
    public static ActorInfo WithLogSizes(ActorInfo actor, IJournal journal) => actor with
    {
        Logs = [.. actor.Logs.Select(log => log with { Bytes = journal.BytesOf(log.Id) })],
        Children = [.. actor.Children.Select(child => WithLogSizes(child, journal))],
    };

    /// <summary>
    /// Returns the tree with each object id cut to its first characters, for the HTTP health endpoint.
    /// Full ids must not appear there, because anybody who knows an object's id can fetch the object.
    /// </summary>
    public static ActorInfo WithoutIds(ActorInfo actor) => actor with
    {
        Name = ObjectOf(actor) is null ? actor.Name : ShortName(actor),
        Logs = [.. actor.Logs.Select(log => log with { Name = ShortName(log) })],
        Children = [.. actor.Children.Select(WithoutIds)],
    };

    public static JsonObject Json(ActorInfo actor) => new()
    {
        ["name"] = actor.Name, ["for"] = actor.Purpose, ["does"] = actor.Phase, ["about"] = actor.About is { } about ? Report.Visible(about) : null,
        ["waiting"] = actor.Waiting, ["restarts"] = actor.Restarts, ["ageSeconds"] = actor.Age is { } age ? Math.Round(age.TotalSeconds, 3) : null,
        ["childCount"] = actor.ChildCount, ["children"] = JsonLine.Array(actor.Children, Json),
        ["logCount"] = actor.LogCount, ["logs"] = JsonLine.Array(actor.Logs, LogJson),
    };

    public static IReadOnlyList<IReadOnlyList<string>> Rows(ActorInfo actor) => [.. RowsAt(actor, "")];

    private static JsonObject LogJson(ActorLog log) => new() { ["name"] = log.Name, ["records"] = log.Records, ["bytes"] = log.Bytes };

    private static IEnumerable<IReadOnlyList<string>> RowsAt(ActorInfo actor, string indent)
    {
        yield return
        [
            indent + ShortName(actor), actor.Phase ?? "", Text(actor.Waiting), Text(actor.Restarts), actor.Age is { } age ? Text(age) : "",
            Report.Visible(actor.About is { } about ? $"{actor.Purpose}: {about}" : actor.Purpose),
        ];
        foreach (var log in actor.Logs) yield return [$"{indent}  log {ShortName(log)}", "", "", "", "", SizeOf(log)];
        if (actor.LogCount > actor.Logs.Count) yield return [$"{indent}  and {Text(actor.LogCount - actor.Logs.Count)} more logs", "", "", "", "", ""];
        foreach (var row in actor.Children.SelectMany(child => RowsAt(child, indent + "  "))) yield return row;
        if (actor.ChildCount > actor.Children.Count) yield return [$"{indent}  and {Text(actor.ChildCount - actor.Children.Count)} more", "", "", "", "", ""];
    }

    private static string ShortName(ActorInfo actor) => ObjectOf(actor) is null ? actor.Name : actor.Name[..ShortLength];

    // A log's name is its kind, and then perhaps an id and the number of a copy.
    private static string ShortName(ActorLog log) => log.Name[..Math.Min(log.Name.Length, log.Name.IndexOf('/', StringComparison.Ordinal) + 1 + ShortLength)];

    private static string SizeOf(ActorLog log) =>
        string.Create(CultureInfo.InvariantCulture, $"{log.Records:N0} {(log.Records == 1 ? "record" : "records")}, {log.Bytes:N0} bytes");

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
