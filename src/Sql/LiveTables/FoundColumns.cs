using Hhs.Model.Dag;

namespace Hhs.Sql.Kept;

/// <summary>Columns of a table whose note is lost, or is of an earlier release and says no roles. The object's items tell them.</summary>
internal static class FoundColumns
{
    /// <param name="database">Where the table is.</param>
    /// <param name="note">The table.</param>
    /// <param name="rows">Its object's rows.</param>
    /// <param name="at">The version that it shows.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<IReadOnlyList<TableColumn>> OfAsync(
        TablesDatabase database, TableNote note, IObjectRows rows, Position at, CancellationToken cancel)
    {
        var found = new TableColumns(database.NameOf, []);
        var properties = new HashSet<string>(StringComparer.Ordinal);
        found.Open(rows.Columns);
        await foreach (var row in rows.AllAsync(at, cancel).ConfigureAwait(false))
        {
            if (note.Columns.Count == 0) found.Place(row.Cells!);
            else properties.UnionWith(row.Cells!.Where(cell => cell.Role == ColumnRole.Property).Select(cell => cell.Name));
        }
        if (note.Columns.Count > 0) return [.. note.Columns.Select(column => WithRole(column, found.All, properties, database))];
        found.Open([TableColumns.Value]);
        found.Close();
        using var command = database.Connection.Command($"select * from {SqlText.Quoted(note.Name)} limit 0");
        using var read = command.ExecuteReader();
        var rest = new TableColumn(TableColumns.More, TableColumns.More, ColumnValues.Json) { Role = ColumnRole.Rest };
        return [.. Enumerable.Range(0, read.FieldCount).Select(i => found.All.Append(rest).FirstOrDefault(column => column.Name == read.GetName(i)))
            .OfType<TableColumn>()];
    }

    // A property with the name of one of the object's own columns had a space behind it.
    private static TableColumn WithRole(TableColumn column, IReadOnlyList<TableColumn> own, HashSet<string> properties, TablesDatabase database)
    {
        if (own.FirstOrDefault(each => each.Property == column.Property) is { } same) return column with { Role = same.Role };
        if (own.FirstOrDefault(each => $"{each.Property} " == column.Property) is { } beside) return column with { Property = beside.Property };
        return (column.Property, properties.Contains(column.Property)) switch
        {
            (TableColumns.Value, false) when column.Type is null => column with { Role = ColumnRole.Item },
            (TableColumns.More, false) when column.Type is null => column with { Role = ColumnRole.Rest },
            // It was made as a column of JSON, whatever its values.
            (TableColumns.More, true) when database.HasTypes => column with { Holds = ColumnValues.Json, Type = new(CellKind.Any) },
            _ => column,
        };
    }
}
