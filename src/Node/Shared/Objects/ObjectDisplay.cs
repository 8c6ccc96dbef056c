using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Node;

/// <summary>The contents of an object as <c>hhs show</c> prints them: JSON for scripts, or a table and a summary line for people.</summary>
internal sealed record ObjectDisplay(StreamingJsonObject Json, IReadOnlyList<string> Columns, IEnumerable<IReadOnlyList<string>> Rows, string Summary)
{
    /// <summary>Gets a warning about the object, which is printed below the summary line, or null if there is none.</summary>
    public string? Warning { get; init; }

    public static Task<ObjectDisplay> ReadAsync(ObjectHandle handle, Position? at) => handle.TypeId switch
    {
        AttachmentType.Id => Unreadable("the encrypted pieces of an attachment: 'hhs fetch OBJECT ID --to FOLDER' saves the file"),
        CounterType.Id => CounterAsync(new(handle), at),
        LogType.Id => LogAsync(new(handle), at),
        RecordType.Id => RecordAsync(new(handle), at),
        RegisterType.Id => RegisterAsync(new(handle), at),
        SequenceType.Id => ListAsync(new(handle), at),
        SetType.Id or NativeSetType.Id => SetAsync(handle, at),
        SpaceType.Id => SpaceDisplay.ReadAsync(handle, at),
        PrivateType.Id => Unreadable(
            "end-to-end encrypted: this device has no access, or no key yet. If the object is yours, run 'hhs device add' with your recovery phrase"),
        TextType.Id => TextAsync(new(handle), at),
        _ when TypeNames.Of(handle.TypeId) == TypeNames.Caps => CapsAsync(handle, at),
        _ when TypeNames.Types.Describe(handle.TypeId) is not null => ValueAsync(handle, at),
        _ => Unreadable($"the type {Report.Visible(handle.TypeId)} is not known here: its entries are stored and synced, but cannot be shown"),
    };

    private static Task<ObjectDisplay> Unreadable(string reason) => Task.FromResult(new ObjectDisplay(new(), [], [], reason));

    private static async Task<ObjectDisplay> CounterAsync(CounterHandle counter, Position? at)
    {
        var total = await counter.ValueAsync(at);
        var totals = await counter.TotalsAsync(at);
        // Totals are written as strings, because most JSON parsers read a number as a double and would lose digits.
        var byAuthor = new JsonObject([.. totals.Select(t => KeyValuePair.Create(t.Key, (JsonNode?)Number(t.Value)))]);
        return new(
            new() { ["value"] = Number(total), ["byAuthor"] = byAuthor },
            ["author", "total"],
            [.. totals.Select(t => (string[])[t.Key, Number(t.Value)])],
            $"value {Number(total)}");
    }

    // Reads an object of any registered type through the generic query for its value.
    private static async Task<ObjectDisplay> ValueAsync(ObjectHandle handle, Position? at)
    {
        var (value, row) = await handle.AskAsync<PlainValue>(new ObjectMessages.GetValue(), at);
        if (row is null || value is not Literal.Array rows) return new(new() { ["value"] = JsonOf(value) }, [], [], $"value {TextOf(value)}");
        var items = rows.Items.ToArray();
        return new(
            new() { [$"{row}s"] = JsonLine.Each(items, JsonLine.From) },
            [row],
            items.Select(each => (string[])[Values.Text(each)]),
            $"{items.Length} {row}s");
    }

    private static async Task<ObjectDisplay> LogAsync(LogHandle log, Position? at)
    {
        // A partial copy may lack the log's first records. `skipped` counts them, so that the shown records get their correct numbers.
        var (skipped, records) = await log.Object.AskAsync<LogMessages.HeldRecords>(new LogMessages.GetHeld(), at);
        var json = JsonLine.Each(records, r => new JsonObject { ["entry"] = r.Entry.ToString(), ["author"] = r.Author, ["value"] = JsonLine.From(r.Value) });
        return new(
            new() { ["records"] = json },
            ["record", "value", "author"],
            records.Select((r, i) => (string[])[Number(skipped + i), Values.Text(r.Value), r.Author ?? ""]),
            skipped == 0 ? $"{records.Count} records" : $"{records.Count} of {skipped + records.Count} records");
    }

    private static async Task<ObjectDisplay> RecordAsync(RecordHandle record, Position? at)
    {
        var fields = await record.FieldsAsync(at);
        int conflicts = (await record.Object.ConflictsAsync(at)).Count;
        // A partial copy knows that nested objects exist, but not their types or contents.
        bool isPart = (await record.Object.StatusAsync()).Part is not null;
        var kinds = new Dictionary<ContentHash, string?>();
        foreach (var child in fields.Select(f => f.Child).OfType<ContentHash>())
            kinds[child] = isPart ? null : TypeNames.Of((await record.Object.NestedAsync(child)).TypeId);
        var json = JsonLine.Each(fields, f => new JsonObject
        {
            ["field"] = f.Name, ["value"] = f.Value is { } value ? JsonLine.From(value) : null, ["child"] = f.Child?.ToString(),
            ["type"] = f.Child is { } child ? kinds[child] : null, ["conflict"] = f.IsDisputed,
        });
        var all = new StreamingJsonObject { ["fields"] = json, ["conflicts"] = conflicts };
        if (await MapDisplay.ReadAsync(record, fields, all, ConflictsText(conflicts), at) is { } map) return map;
        return new(
            all,
            ["field", "value", ""],
            fields.Select(f => (string[])[Report.Visible(f.Name), ContentOf(f), f.IsDisputed ? ConflictMark : ""]),
            $"{fields.Count} fields{ConflictsText(conflicts)}");

        string ContentOf(RecordField field)
        {
            if (field.Child is not { } child) return CandidateDisplay.Text(field.Winner);
            return kinds[child] is { } kind ? $"({Report.Visible(kind)} {child})" : $"(not here: {child})";
        }
    }

    private static async Task<ObjectDisplay> RegisterAsync(RegisterHandle register, Position? at)
    {
        var candidates = await register.CandidatesAsync(at);
        var value = ConflictWinner.Among(candidates)?.Value;
        bool hasConflict = Conflict.IsAmong(candidates);
        int conflicts = hasConflict ? 1 : 0;
        return new(
            new() { ["value"] = JsonOf(value), ["candidates"] = JsonLine.Array(candidates, CandidateDisplay.Json), ["conflicts"] = conflicts },
            ["value", "author", ""],
            [.. candidates.Reverse().Select(c => (string[])[CandidateDisplay.Text(c), c.Author ?? "", hasConflict ? ConflictMark : ""])],
            $"value {TextOf(value)}{ConflictsText(conflicts)}");
    }

    private static async Task<ObjectDisplay> ListAsync(SequenceHandle list, Position? at)
    {
        var items = await list.ItemsAsync(at);
        int conflicts = (await list.Object.ConflictsAsync(at)).Count;
        return new(new() { ["items"] = JsonLine.Each(items, JsonLine.From), ["conflicts"] = conflicts }, ["index", "item"],
            items.Select((item, i) => (string[])[Number(i), Values.Text(item)]), $"{items.Count} items{ConflictsText(conflicts)}");
    }

    private static async Task<ObjectDisplay> SetAsync(ObjectHandle handle, Position? at)
    {
        var contents = await handle.AskAsync<SetContents>(new SetMessages.Contents(), at);
        return new(
            new()
            {
                ["contentsHash"] = contents.Hash.ToString(),
                ["elements"] = JsonLine.Each(contents.Elements, e => new JsonObject { ["hash"] = e.Hash.ToString(), ["element"] = JsonLine.From(e.Element) }),
            },
            ["hash", "element"],
            contents.Elements.Select(e => (string[])[e.Hash.ToString(), Values.Text(e.Element)]),
            $"{contents.Elements.Count} elements, contents hash {contents.Hash}");
    }

    private static async Task<ObjectDisplay> TextAsync(TextHandle text, Position? at)
    {
        string all = await text.TextAsync(at);
        return new(new() { ["text"] = all }, ["text"], [.. all.Split('\n').Select(line => (string[])[Report.Visible(line)])], $"{all.Length} UTF-16 units");
    }

    private static async Task<ObjectDisplay> CapsAsync(ObjectHandle handle, Position? at)
    {
        var contents = await handle.AskAsync<CapabilityContents>(new CapabilityMessages.Contents(), at);
        var json = JsonLine.Array(contents.Capabilities, c => new JsonObject
        {
            ["capability"] = c.CapName, ["managedBy"] = JsonLine.Array(c.ManagedBy, m => m), ["holders"] = JsonLine.Array(c.Holders, h => h),
        });
        return new(
            new()
            {
                ["creators"] = JsonLine.Array(contents.Creators, c => c),
                ["identities"] = JsonLine.Array(contents.Identities, i => i),
                ["capabilities"] = json,
            },
            ["permission", "managed by", "held by (besides the creators)"],
            [.. contents.Capabilities.Select(c => (string[])
                [Report.Visible(c.CapName), Report.Visible(string.Join(", ", c.ManagedBy)), string.Join(", ", c.Holders)])],
            $"creators {string.Join(", ", contents.Creators)}; {contents.Identities.Count} users known");
    }

    public static JsonNode? JsonOf(Literal? value) => value is null ? null : JsonLine.From(value);

    private static string TextOf(Literal? value) => value is null ? "(nothing)" : Values.Text(value);

    private static string ConflictsText(int count) => count == 0 ? "" : $"; {count} in conflict, see 'hhs conflicts'";

    private static string Number(IFormattable number) => number.ToString(null, CultureInfo.InvariantCulture);

    public const string ConflictMark = "conflict";
}
