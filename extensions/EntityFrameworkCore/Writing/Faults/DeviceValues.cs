using System.Globalization;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The values that a device has chosen in a batch, by their columns' names in the database.</summary>
internal sealed class DeviceValues(WriteBatch batch)
{
    public bool Edits(string table) => batch.Rows.Where(row => row.Change.IsEdit)
        .SelectMany(row => row.Family.TableOf(row.Change.Key)?.EntityType.GetTableMappings() ?? [])
        .Any(mapping => ErrorNames.AreSame(mapping.Table.Name, table));

    /// <summary>Returns the columns that the device has set to null, or has left out of a new row.</summary>
    public IEnumerable<string> NullColumns() =>
        from value in All()
        where value.Column.Path.IsNullable && value.Json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined
        select value.Name;

    /// <summary>Returns the written values, of which a time is parsed. It leaves out references, because those name rows that exist.</summary>
    public IEnumerable<(string Column, object Value)> Written() =>
        from value in All()
        where value.Column.Target is null && value.Json.ValueKind != JsonValueKind.Undefined
        select (value.Name, (object?)TimeIn(value.Json) ?? value.Json);

    private static DateTime? TimeIn(JsonElement json) =>
        DateTime.TryParse(References.KeyIn(json), CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time) ? time : null;

    private IEnumerable<(RowColumn Column, string Name, JsonElement Json)> All() =>
        from row in batch.Rows
        where !row.Change.IsRemoved
        from column in row.Family.TableOf(row.Change.Key)?.SettableColumns ?? []
        let json = row.Change.Written.Where(written => written.Name == column.JsonName).Select(written => written.Value).FirstOrDefault()
        where !row.Change.IsEdit || json.ValueKind != JsonValueKind.Undefined
        from mapping in column.Property.GetTableColumnMappings()
        select (column, mapping.Column.Name, json);
}
