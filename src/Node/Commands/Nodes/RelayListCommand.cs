using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Relay;
using Hhs.Model.Identity;
using Hhs.Protocols.Relay;

namespace Hhs.Node.Commands.Nodes;

/// <c>hhs relay list</c>: shows how much each key stores on a relay, and which keys were refused because of a quota.
internal static class RelayListCommand
{
    private const string Name = "list";

    public static Command Make()
    {
        var command = new Command(Name, "Show how much each key stores on this relay, and for which keys it had no room");
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            var hosted = CommandIo.Current is { Settings.Relay.Enabled: true } running ? await running.Node.HostingAsync(cancel) : null;
            return context.Read(journal =>
            {
                Damage.WarnOfAll(context.Report, journal);
                return Show(context.Report, hosted ?? new(RelayRecord.Load(journal)));
            });
        });
        return command;
    }

    public static bool IsAsked(ParseResult parsed) => parsed.CommandResult.Command.Name == Name;

    private static int Show(Report report, RelayProtocol.Hosted hosting)
    {
        var hosted = hosting.Objects.ToLookup(one => one.Owner);
        var refused = hosting.Refused.ToDictionary(one => one.Key);
        var uses = hosted.Select(objects => objects.Key).Union(refused.Keys)
            .Select(key => new Use(key, [.. hosted[key]], refused.GetValueOrDefault(key)))
            .OrderByDescending(use => use.Bytes).ToList();
        if (report.Json) uses.ForEach(use => report.Write(() => Json(use), () => ""));
        else if (uses.Count == 0) Failure.Warn(Console.Error, json: false, "this store holds no objects for others");
        else report.Table(["key", "objects", "size", "last use", "no room"], uses.Select(Row));
        return ExitCode.Ok;
    }

    private static JsonObject Json(Use use) => new()
    {
        ["keyId"] = use.Key.ToString(), ["objects"] = use.Objects.Count, ["bytes"] = use.Bytes, ["lastUsed"] = use.LastUsed,
        ["tooLarge"] = JsonLine.Array(use.TooLarge, one => one.Id.ToString()),
        ["refusedAt"] = use.Refused?.At, ["refusedBy"] = use.Refused?.Limit.Option(),
    };

    private static string[] Row(Use use) =>
        [use.Key.ToString(), use.Objects.Count.ToString(CultureInfo.InvariantCulture), Sizes.Text(use.Bytes), LastUse(use), string.Join("; ", Troubles(use))];

    private static string LastUse(Use use)
    {
        if (use.Objects.Any(one => one.Users > 0)) return "now";
        return use.LastUsed is { } at ? Time(at) : "";
    }

    private static IEnumerable<string> Troubles(Use use)
    {
        if (use.Refused is { } refused) yield return $"refused {Time(refused.At)} by {refused.Limit.Option()}";
        if (use.TooLarge.Count > 0) yield return $"{use.TooLarge.Count} grown too large";
    }

    private static string Time(DateTimeOffset at) => at.ToLocalTime().ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);

    private sealed record Use(KeyId Key, IReadOnlyList<HostedObject> Objects, RefusedKey? Refused)
    {
        public long Bytes => Objects.Sum(one => one.Bytes);

        public DateTimeOffset? LastUsed => Objects.Max(one => (DateTimeOffset?)one.LastUsed);

        public IReadOnlyList<HostedObject> TooLarge => [.. Objects.Where(one => one.Stopped is not null)];
    }
}
