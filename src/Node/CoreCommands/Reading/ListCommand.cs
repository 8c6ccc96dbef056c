using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs list</c>: lists the objects in the store.
internal static class ListCommand
{
    public static Command Make()
    {
        var command = new Command("list", "List your objects");
        command.SetAction((parsed, cancel) => DeviceFolder.ReadAsync(parsed, RunAsync, cancel));
        return command;
    }

    // Runs 'hhs list'. People's names are only needed to say who ended this device's access to an object.
    // Loading them is slow, because they are encrypted, so they are loaded only in that rare case.
    private static async Task<int> RunAsync(CommandContext context)
    {
        Dictionary<ContentHash, EndedAccess> ended = [];
        context.Read(journal =>
        {
            ended = EndedAccess.AllIn(context, journal);
            return ended.Count == 0 || EndedAccess.NeedsPassphrase(context) ? Run(context, journal, ended) : ExitCode.Ok;
        });
        if (ended.Count == 0 || EndedAccess.NeedsPassphrase(context)) return ExitCode.Ok;
        await using var store = await context.OpenStoredAsync();
        var names = (await store.Home.ReadAsync()).Names;
        return Run(context, store.Journal, ended.ToDictionary(one => one.Key, one => one.Value.WithName(names)));
    }

    private static int Run(CommandContext context, IJournal journal, Dictionary<ContentHash, EndedAccess> ended)
    {
        DamageCheck.WarnForAllObjects(context.Report, journal);
        var names = new ObjectNames(journal).All.ToLookup(n => n.Id, n => n.Name);
        // An object joined with --state-first is stored twice for a while: as a partial copy, and as a log that is still downloading.
        // It is listed only once, as a partial copy.
        var privateIds = PrivateObjects.In(journal).ToHashSet();
        var parts = StoredPart.All(journal).ToDictionary(id => id, id => new StoredPart(journal, id));
        var hidden = UnlistedObjects.In(journal);
        var fullCopies = journal.ReplicatedObjects().Where(o => !hidden.Contains(o.ObjectId) && !parts.ContainsKey(o.ObjectId));
        // The object of a group has only one entry, and its logs have the rest.
        var groups = GroupLogs.All(journal)
            .ToDictionary(logs => logs.Key, logs => journal.GetSummaries([.. logs.Select(log => log.Id)]).Values.Sum(log => log.EntryCount));
        privateIds.UnionWith(groups.Keys);
        ListedObject[] all = [.. fullCopies.Select(o => new ListedObject(o.ObjectId, groups.GetValueOrDefault(o.ObjectId, o.EntryCount), null)),
            .. parts.Select(part => new ListedObject(part.Key, part.Value.Head?.Claim.Head.Entries ?? 0, part.Value.Head?.Holds ?? "nothing yet"))];
        if (context.Report.Json)
        {
            foreach (var o in all)
            {
                context.Report.Write(() =>
                {
                    var json = new JsonObject { ["id"] = o.Id.ToString(), ["names"] = JsonLine.Array(names[o.Id], n => n), ["entries"] = o.Entries };
                    if (o.Part is not null) json["part"] = o.Part;
                    if (privateIds.Contains(o.Id)) json["private"] = true;
                    if (groups.ContainsKey(o.Id)) json["group"] = true;
                    if (ended.TryGetValue(o.Id, out var end)) json["ended"] = end.Json();
                    return json;
                }, () => "");
            }
            return ExitCode.Ok;
        }
        // Optional columns are left out if no object needs them.
        List<(string Name, Func<ListedObject, string> Of)> columns = [("id", o => o.Id.ToString()),
            ("entries", o => o.Entries.ToString(CultureInfo.InvariantCulture))];
        if (parts.Count > 0) columns.Add(("copy", o => o.Part is null ? "full" : Report.Visible(o.Part)));
        if (privateIds.Count > 0) columns.Add(("read by", o => privateIds.Contains(o.Id) ? "its users" : "anybody"));
        columns.Add(("name", o => string.Join(", ", names[o.Id])));
        if (ended.Count > 0) columns.Add(("", o => ended.GetValueOrDefault(o.Id)?.Sentence ?? ""));
        context.Report.Table([.. columns.Select(column => column.Name)], [.. all.Select(o => (string[])[.. columns.Select(column => column.Of(o))])]);
        return ExitCode.Ok;
    }

    // One row of 'hhs list'. For a partial copy, Entries is the number of entries that the full object had at the time of the copy's snapshot.
    private sealed record ListedObject(ContentHash Id, long Entries, string? Part);
}
