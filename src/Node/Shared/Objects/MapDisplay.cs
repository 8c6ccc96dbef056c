using System.Text;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Formats a record that holds a map or a list as a table of items, for <c>hhs show</c>.</summary>
internal static class MapDisplay
{
    /// <summary>
    /// Reads the items from a record, adds them to the JSON output, and returns their table. Returns null if the record holds neither a map nor a list.
    /// </summary>
    public static async Task<ObjectDisplay?> ReadAsync(RecordHandle record, IReadOnlyList<RecordField> fields,
        StreamingJsonObject json, string conflictNote, Position? at)
    {
        bool isList = fields.Any(field => field is { Name: ListMessages.Order, Child: not null });
        bool IsOrder(RecordField field) => isList && field.Name == ListMessages.Order;
        static bool IsOfItem(RecordField field) => StoredItem.Of(field.Name).Key is not null && field.Child is null;
        if (!fields.All(field => IsOrder(field) || IsOfItem(field))) return null;
        var items = await record.Object.AskAsync<IReadOnlyList<StoredItem>>(isList ? new ListMessages.Get() : new MapMessages.Get(), at);
        // A map is stored as a record, and a removed item leaves its properties behind as fields.
        // So a record with fields but no items is still shown as a map if it has had items before.
        if (items.Count == 0 && (fields.Count == 0 || !await record.Object.AskAsync<bool>(new MapMessages.HadItems(), at))) return null;
        if (!isList) items = [.. items.OrderBy(item => item.Key, StringComparer.Ordinal)];
        var conflicting = fields.Where(field => field.IsDisputed).Select(field => StoredItem.Of(field.Name).Key).ToHashSet(StringComparer.Ordinal);
        json["items"] = JsonLine.Each(items, item => new JsonObject { ["key"] = item.Key, ["item"] = JsonLine.From(ValueOf(item)) });
        string[] names = [.. items.SelectMany(item => item.Properties.Entries.ToArray().Select(e => e.Key)).Distinct().Order(StringComparer.Ordinal)];
        bool isTable = names.Length is > 0 and <= ColumnsMax && items.All(item => item.Itself!.Equals(Literal.Boolean.True));
        string[] columns = isTable ? [.. names.Select(Report.Visible)] : ["item"];
        return new(json, ["key", .. columns, ""], items.Select(RowOf), $"{items.Count} items{conflictNote}");

        string[] RowOf(StoredItem item)
        {
            var cells = isTable ? names.Select(name => Cell(item.Properties[name])) : [Text(ValueOf(item))];
            return [Report.Visible(item.Key), .. cells, conflicting.Contains(item.Key) ? ObjectDisplay.ConflictMark : ""];
        }
    }

    private static Literal ValueOf(StoredItem item) => item.Itself!.Equals(Literal.Boolean.True) && item.Properties.Count > 0 ? item.Properties : item.Itself;

    private static string Text(Literal value) => AttachmentNames.RedactReferences(value) is (Literal.Map or Literal.Array) and var nested
        ? Values.Text(Encoding.UTF8.GetString(ItemJson.Write(JsonText.Write(nested))))
        : Values.Text(value);

    private static string Cell(Literal? value) => value is null || value.Equals(ItemJson.Null) ? "" : Text(value);

    private const int ColumnsMax = 10;
}
