using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>One difference between two versions of an object, as <c>hhs history</c> and <c>hhs undo</c> show it.</summary>
/// <param name="At">The location: an index, a key or a field name. It is empty if the type has no locations.</param>
/// <param name="Removed">The old value, or null if there was none.</param>
/// <param name="Added">The new value, or null if there is none.</param>
internal sealed record DifferenceDisplay(string At, Literal? Removed, Literal? Added)
{
    /// <summary>Returns the differences between two versions, or null if the versions differ but the type cannot list the differences.</summary>
    public static async Task<IReadOnlyList<DifferenceDisplay>?> BetweenAsync(ObjectHandle handle, Position from, Position to) =>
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
    public static void Table(Report report, IEnumerable<DifferenceDisplay> all) =>
        report.Table(["at", "removed", "added"], all.Select(each => (string[])[Report.Visible(each.At), Text(each.Removed), Text(each.Added)]));

    /// <summary>Returns differences as a JSON array, or null if they are unknown.</summary>
    public static JsonNode? Json(IEnumerable<DifferenceDisplay>? all) => all is null ? null
        : JsonLine.Array(all, each =>
            new JsonObject { ["at"] = each.At, ["removed"] = ObjectDisplay.JsonOf(each.Removed), ["added"] = ObjectDisplay.JsonOf(each.Added) });

    private static string Text(Literal? value) => value is null ? "" : Values.Text(value);

    private static DifferenceDisplay[] OfText(TextDelta delta, string old) => [.. delta.Splices.Select(splice => new DifferenceDisplay(
        Number(splice.Index),
        splice.Removed == 0 ? null : (Literal)old.Substring(splice.Index, splice.Removed),
        splice.Inserted.Length == 0 ? null : (Literal)splice.Inserted))];

    private static DifferenceDisplay[] OfList(SequenceDelta delta, IReadOnlyList<Literal> old) => [.. delta.Splices.SelectMany(splice =>
        Enumerable.Range(splice.Index, splice.Removed).Select(index => new DifferenceDisplay(Number(index), old[index], null))
            .Concat(splice.Inserted.Select(item => new DifferenceDisplay(Number(splice.Index), null, item))))];

    private static DifferenceDisplay[] OfLog(LogDelta delta) =>
    [
        .. delta.Removed.Select(each => new DifferenceDisplay(Number(each.Index), each.Record.Value, null)),
        .. delta.Added.Select(each => new DifferenceDisplay(Number(each.Index), null, each.Record.Value)),
    ];

    // Returns the removed and added elements of a set. Returns null if `change` is null, which means that only the contents of nested objects differ.
    private static DifferenceDisplay[]? OfSet(SetChange? change) => change is null ? null : OfElements(change.Removed, change.Added);

    private static DifferenceDisplay[] OfElements(IEnumerable<Literal> removed, IEnumerable<Literal> added) =>
        [.. removed.Select(element => new DifferenceDisplay("", element, null)), .. added.Select(element => new DifferenceDisplay("", null, element))];

    private static DifferenceDisplay[]? OfValue(PlainValue old, PlainValue current)
    {
        if (old.Value is null && current.Value is null) return null;
        if (Equals(old.Value, current.Value)) return [];
        if (current.Row is null || old.Value is not Literal.Array before || current.Value is not Literal.Array after)
            return [new("", old.Value, current.Value)];
        Literal[] oldItems = [.. before.Items], newItems = [.. after.Items];
        return OfElements(oldItems.Except(newItems), newItems.Except(oldItems));
    }

    private static async Task<IReadOnlyList<DifferenceDisplay>> OfRecordAsync(ObjectHandle record, RecordDelta delta, Position from, Position to)
    {
        var (old, current) = (await FieldsAsync(record, delta, from), await FieldsAsync(record, delta, to));
        var changed = old.Keys.Union(current.Keys).Order(StringComparer.Ordinal);
        var all = changed.Select(name => new DifferenceDisplay(name, old.GetValueOrDefault(name), current.GetValueOrDefault(name))).ToList();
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
        var values = items.ToDictionary(item => item.Key, item => item.Itself is Literal.Boolean { Value: true } ? item.Properties : item.Itself!);
        // Collect the keys of the changed map items. An item is stored as the fields "KEY/" and "KEY/PROPERTY".
        // Only the first form is trusted here, because "a/b" could also be an ordinary field with a slash in its name.
        var keys = delta.Fields.Select(ItemLayout.ParseField).Where(field => field is (not null, "")).Select(field => field.Key).ToHashSet();
        var plain = delta.Fields.Where(name => ItemLayout.ParseField(name).Key is not { } key || !(keys.Contains(key) || values.ContainsKey(key))).ToHashSet();
        if (plain.Count == 0) return values;
        foreach (var field in await new RecordHandle(record).FieldsAsync(at))
        {
            if (plain.Contains(field.Name)) values[field.Name] = field.Value ?? $"(object {field.Child})";
        }
        return values;
    }

    private static Task<PlainValue> ValueAsync(ObjectHandle handle, Position at) => handle.AskAsync<PlainValue>(new ObjectMessages.GetValue(), at);

    private static string Number(int index) => index.ToString(CultureInfo.InvariantCulture);
}
