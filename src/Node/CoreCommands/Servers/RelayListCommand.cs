using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Protocols;
using Hhs.Protocols.Relay;

namespace Hhs.Node;

/// <c>hhs relay list</c>: shows how much each key stores on a relay, and which keys were refused because of a quota.
internal static class RelayListCommand
{
    public static Command Make()
    {
        var command = new Command("list", "Show how much each key stores on this relay, and for which keys it had no room");
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            if (CommandIo.Current is { } served) await ReadinessWarning.WriteAsync(context.Report, served.Node);
            var hosted = CommandIo.Current is { Settings.Relay.Enabled: true } running ? await running.Node.Peers.HostingAsync(cancel) : null;
            return context.Read(journal =>
            {
                DamageCheck.WarnForAllObjects(context.Report, journal);
                return Show(context.Report, hosted ?? new(RelayRecord.Load(journal)));
            });
        });
        return command;
    }

    private static int Show(Report report, RelayProtocol.Hosted hosting)
    {
        var hosted = hosting.Objects.ToLookup(one => one.Owner);
        var refused = hosting.Refused.ToDictionary(one => one.Key);
        var usages = hosted.Select(objects => objects.Key).Union(refused.Keys)
            .Select(key => new KeyUsage(key, [.. hosted[key]], refused.GetValueOrDefault(key)))
            .OrderByDescending(usage => usage.Bytes).ToList();
        if (report.Json) usages.ForEach(usage => report.Write(() => Json(usage), () => ""));
        else if (usages.Count == 0) Failure.Warn(Console.Error, json: false, "this store holds no objects for others");
        else report.Table(["key", "objects", "size", "last use", "no room"], usages.Select(Row));
        return ExitCode.Ok;
    }

    private static JsonObject Json(KeyUsage usage) => new()
    {
        ["keyId"] = usage.Key.ToString(), ["objects"] = usage.Objects.Count, ["bytes"] = usage.Bytes, ["lastUsed"] = usage.LastUsed,
        ["tooLarge"] = JsonLine.Array(usage.TooLarge, one => one.Id.ToString()),
        ["refusedAt"] = usage.Refused?.At, ["refusedBy"] = usage.Refused?.Limit.Option(),
    };

    private static string[] Row(KeyUsage usage) =>
        [usage.Key.ToString(), usage.Objects.Count.ToString(CultureInfo.InvariantCulture), Sizes.Text(usage.Bytes),
            LastUse(usage), string.Join("; ", QuotaProblems(usage))];

    private static string LastUse(KeyUsage usage)
    {
        if (usage.Objects.Any(one => one.Users > 0)) return "now";
        return usage.LastUsed is { } at ? Time(at) : "";
    }

    private static IEnumerable<string> QuotaProblems(KeyUsage usage)
    {
        if (usage.Refused is { } refused) yield return $"refused {Time(refused.At)} by {refused.Limit.Option()}";
        if (usage.TooLarge.Count > 0) yield return $"{usage.TooLarge.Count} grown too large";
    }

    private static string Time(DateTimeOffset at) => at.ToLocalTime().ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);

    private sealed record KeyUsage(KeyId Key, IReadOnlyList<HostedObject> Objects, RefusedKey? Refused)
    {
        public long Bytes => Objects.Sum(one => one.Bytes);

        public DateTimeOffset? LastUsed => Objects.Max(one => (DateTimeOffset?)one.LastUsed);

        public IReadOnlyList<HostedObject> TooLarge => [.. Objects.Where(one => one.Stopped is not null)];
    }
}
