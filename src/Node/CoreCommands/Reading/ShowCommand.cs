using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <c>hhs show</c>: prints the contents of an object.
internal static class ShowCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var child = ObjectCommand.ChildOption();
        var at = Options.Repeated("--at", "ENTRY", "Show the version at this entry of 'hhs log'; repeat for a version with several latest entries");
        var command = new Command("show", "Show the contents of an object") { target, child, at };
        command.SetAction((parsed, cancel) => DeviceFolder.ReadAsync(
            parsed, context => RunAsync(context, parsed.GetValue(target)!, parsed.GetValue(child), ObjectCommand.ParseVersion(parsed.GetValue(at)!)), cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, string target, string? child, Position? at)
    {
        await using var store = await context.OpenStoredAsync();
        var names = new ObjectNames(store.Journal);
        var handle = await ObjectCommand.OpenAsync(store, target, child);
        var status = await handle.StatusAsync();
        if (status.IsGroup && at is not null) throw NotForGroups.ShowAt.Error;
        bool hasRules = status.IsGroup || status.TypeId == GroupSpace.Id;
        var display = await (hasRules ? GroupDisplay.ReadAsync(handle, target, at) : ObjectDisplay.ReadAsync(handle, at));
        var ended = await EndedAccess.OfAsync(store.Home, status);
        if (status.OnlyHere > 0 && at is null && child is null)
            display = LocalOnlyRows.Mark(display, await ObjectDisplay.ReadAsync(handle.AsMembersSee(), null));
        var original = RuleSet.IsTypeScriptType(handle.TypeId) ? await handle.OriginalAsync() : null;
        if (context.Report.Json)
        {
            var json = new StreamingJsonObject
            {
                ["id"] = status.Id.ToString(),
                ["type"] = status.IsGroup ? GroupType.Id : handle.TypeId,
                ["names"] = JsonLine.Array(names.All.Where(n => n.Id == status.Id), n => n.Name),
                ["entries"] = status.Entries,
                ["frontier"] = JsonLine.Array(status.Frontier, h => h.ToString()),
            };
            if (status.IsPrivate) json["private"] = true;
            if (ended is not null) json["ended"] = ended.Json();
            if (status.WaitingForKey > 0) json["waitingForKey"] = status.WaitingForKey;
            if (status.MissingEntries > 0) json["missingEntries"] = status.MissingEntries;
            if (status.Moves.Count > 0) json["movedTo"] = JsonLine.Array(status.Moves, move => move.To.ToString());
            if (original is { Version: not null }) json["original"] = new JsonObject { ["version"] = original.Version };
            if (status.Part is { } part) json["part"] = PartialCopyText.Json(part);
            json.Add(display.Json);
            using var output = new BufferedOutput();
            json.WriteTo(output);
            return ExitCode.Ok;
        }
        if (display.Rows.Any()) context.Report.Table(display.Columns, display.Rows);
        Console.Out.WriteLine($"{display.Summary}; {status.Entries} entries{(status.IsPrivate ? "; end-to-end encrypted" : "")}");
        if (original is { Version: not null }) Console.Out.WriteLine($"shared with the TypeScript version at {original.Version}");
        if (display.Warning is { } warning) Console.Out.WriteLine(warning);
        if (ended is not null) Console.Out.WriteLine(ended.Text(target));
        if (MissingData.MissingKeysText(status) is { } keys) Console.Out.WriteLine(keys);
        await MovedObject.WarnAsync(context.Report, store.Home, status);
        if (status.Part is { } heldPart) Console.Out.WriteLine(PartialCopyText.Of(heldPart));
        return ExitCode.Ok;
    }
}
