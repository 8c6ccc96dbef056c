using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Node.Commands.Objects;

/// <summary>One difference between two versions of an object, as <c>hhs history</c> and <c>hhs undo</c> show it.</summary>
/// <param name="At">The location: an index, a key or a field name. It is empty if the type has no locations.</param>
/// <param name="Removed">The old value, or null if there was none.</param>
/// <param name="Added">The new value, or null if there is none.</param>
internal sealed record ShownDifference(string At, Literal? Removed, Literal? Added)
{
    /// <summary>Returns the differences between two versions, or null if the versions differ but the type cannot list the differences.</summary>
    public static async Task<IReadOnlyList<ShownDifference>?> BetweenAsync(ObjectHandle handle, Position from, Position to) =>
        await handle.CompareAsync(from, to) switch
        {
            { IsEmpty: true } => [],
            TextDelta text => OfText(text, await new TextHandle(handle).TextAsync(from)),
            SequenceDelta list => OfList(list, await new SequenceHandle(handle).ItemsAsync(from)),
            LogDelta log => OfLog(log),
            RecordDelta record => await OfRecordAsync(handle, record, from, to),
            SetDelta => OfSet(await handle.CompareAsync<SetChange>(new SetMessages.Changes(), from, to)),
            _ => OfValue(await ValueAsync(handle, from), await ValueAsync(handle, to)),
        };

    /// <summary>Prints differences as a table.</summary>
    public static void Table(Report report, IEnumerable<ShownDifference> all) =>
        report.Table(["at", "removed", "added"], all.Select(each => (string[])[Report.Visible(each.At), Text(each.Removed), Text(each.Added)]));

    /// <summary>Returns differences as a JSON array, or null if they are unknown.</summary>
    public static JsonNode? Json(IEnumerable<ShownDifference>? all) => all is null ? null
        : JsonLine.Array(all, each => new JsonObject { ["at"] = each.At, ["removed"] = Shown.JsonOf(each.Removed), ["added"] = Shown.JsonOf(each.Added) });

    private static string Text(Literal? value) => value is null ? "" : Values.Text(value);

    private static ShownDifference[] OfText(TextDelta delta, string old) => [.. delta.Splices.Select(splice => new ShownDifference(
        Number(splice.Index),
        splice.Removed == 0 ? null : (Literal)old.Substring(splice.Index, splice.Removed),
        splice.Inserted.Length == 0 ? null : (Literal)splice.Inserted))];

    private static ShownDifference[] OfList(SequenceDelta delta, IReadOnlyList<Literal> old) => [.. delta.Splices.SelectMany(splice =>
        Enumerable.Range(splice.Index, splice.Removed).Select(index => new ShownDifference(Number(index), old[index], null))
            .Concat(splice.Inserted.Select(item => new ShownDifference(Number(splice.Index), null, item))))];

    private static ShownDifference[] OfLog(LogDelta delta) =>
    [
        .. delta.Removed.Select(each => new ShownDifference(Number(each.Index), each.Record.Value, null)),
        .. delta.Added.Select(each => new ShownDifference(Number(each.Index), null, each.Record.Value)),
    ];

    // The change is null if the differences are only inside the nested objects of a set.
    private static ShownDifference[]? OfSet(SetChange? change) => change is null ? null : OfElements(change.Removed, change.Added);

    private static ShownDifference[] OfElements(IEnumerable<Literal> removed, IEnumerable<Literal> added) =>
        [.. removed.Select(element => new ShownDifference("", element, null)), .. added.Select(element => new ShownDifference("", null, element))];

    private static ShownDifference[]? OfValue(PlainValue old, PlainValue now)
    {
        if (old.Value is null && now.Value is null) return null;
        if (Equals(old.Value, now.Value)) return [];
        if (now.Row is null || old.Value is not Literal.Array before || now.Value is not Literal.Array after) return [new("", old.Value, now.Value)];
        Literal[] were = [.. before.Items], are = [.. after.Items];
        return OfElements(were.Except(are), are.Except(were));
    }

    private static async Task<IReadOnlyList<ShownDifference>> OfRecordAsync(ObjectHandle record, RecordDelta delta, Position from, Position to)
    {
        var (old, now) = (await FieldsAsync(record, delta, from), await FieldsAsync(record, delta, to));
        var changed = old.Keys.Union(now.Keys).Order(StringComparer.Ordinal);
        var all = changed.Select(name => new ShownDifference(name, old.GetValueOrDefault(name), now.GetValueOrDefault(name))).ToList();
        all.RemoveAll(each => Equals(each.Removed, each.Added));
        if (delta.Children.Count == 0) return all;
        foreach (var field in await new RecordHandle(record).FieldsAsync(to))
        {
            if (field.Child is not { } child || !delta.Children.ContainsKey(child)) continue;
            var inside = await BetweenAsync(await record.NestedAsync(child), from, to) ?? [new("", null, null)];
            all.AddRange(inside.Select(each => each with { At = $"{field.Name}/{each.At}".TrimEnd('/') }));
        }
        return all;
    }

    // Returns the values of the changed fields at one version, by name. The fields of a map item are combined into one value under the item's key.
    private static async Task<Dictionary<string, Literal>> FieldsAsync(ObjectHandle record, RecordDelta delta, Position at)
    {
        var items = await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(MapItems.KeysOf(delta.Fields)), at);
        var shown = items.ToDictionary(item => item.Key, item => item.Itself is Literal.Boolean { Value: true } ? item.Properties : item.Itself!);
        // A plain field can have a slash in its name too, so a slash alone does not identify a map item.
        var keys = delta.Fields.Select(ItemLayout.Of).Where(field => field is (not null, "")).Select(field => field.Key).ToHashSet();
        var plain = delta.Fields.Where(name => ItemLayout.Of(name).Key is not { } key || !(keys.Contains(key) || shown.ContainsKey(key))).ToHashSet();
        if (plain.Count == 0) return shown;
        foreach (var field in await new RecordHandle(record).FieldsAsync(at))
        {
            if (plain.Contains(field.Name)) shown[field.Name] = field.Value ?? $"(object {field.Child})";
        }
        return shown;
    }

    private static Task<PlainValue> ValueAsync(ObjectHandle handle, Position at) => handle.AskAsync<PlainValue>(new ObjectMessages.GetValue(), at);

    private static string Number(int index) => index.ToString(CultureInfo.InvariantCulture);
}
