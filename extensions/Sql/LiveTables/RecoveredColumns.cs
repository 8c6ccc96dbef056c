using Hhs.Model.Dag;

namespace Hhs.Sql.Kept;

/// <summary>
/// Reconstructs the descriptions of a table's columns from the items of its object. This is needed if the table's definition is lost.
/// It is also needed for definitions from earlier releases, which did not record what each column shows.
/// </summary>
internal static class RecoveredColumns
{
    /// <summary>Returns the table's columns, each with its role: whether it shows the key, the position, a property, or another part of an item.</summary>
    /// <param name="database">The database that contains the table.</param>
    /// <param name="definition">The table's definition.</param>
    /// <param name="rows">The rows of the table's object.</param>
    /// <param name="at">The version that the table shows.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<IReadOnlyList<TableColumn>> OfAsync(
        TablesDatabase database, TableDefinition definition, IObjectRows rows, Position at, CancellationToken cancel)
    {
        var found = new TableColumns(database.NameOf, []);
        var properties = new HashSet<string>(StringComparer.Ordinal);
        found.AddBuiltIn(rows.BuiltInColumns);
        await foreach (var row in rows.AllAsync(at, cancel).ConfigureAwait(false))
        {
            if (definition.Columns.Count == 0) found.Place(row.Cells!);
            else properties.UnionWith(row.Cells!.Where(cell => cell.Role == ColumnRole.Property).Select(cell => cell.Name));
        }
        if (definition.Columns.Count > 0) return [.. definition.Columns.Select(column => WithRole(column, found.All, properties, database))];
        found.AddBuiltIn([TableColumns.Value]);
        found.Close();
        using var command = database.Connection.CreateSqlCommand($"select * from {SqlText.Quoted(definition.Name)} limit 0");
        using var read = command.ExecuteReader();
        var rest = new TableColumn(TableColumns.More, TableColumns.More, ColumnValues.Json) { Role = ColumnRole.Rest };
        return [.. Enumerable.Range(0, read.FieldCount).Select(i => found.All.Append(rest).FirstOrDefault(column => column.Name == read.GetName(i)))
            .OfType<TableColumn>()];
    }

    // Determines whether a column shows the key, a property or another part of an item. Earlier releases did not store this role.
    // If a property was named like a built-in column, they added a trailing blank to its name, as in "key ".
    private static TableColumn WithRole(TableColumn column, IReadOnlyList<TableColumn> builtIn, HashSet<string> properties, TablesDatabase database)
    {
        if (builtIn.FirstOrDefault(each => each.Property == column.Property) is { } same) return column with { Role = same.Role };
        if (builtIn.FirstOrDefault(each => $"{each.Property} " == column.Property) is { } namesake) return column with { Property = namesake.Property };
        return (column.Property, properties.Contains(column.Property)) switch
        {
            (TableColumns.Value, false) when column.Type is null => column with { Role = ColumnRole.Item },
            (TableColumns.More, false) when column.Type is null => column with { Role = ColumnRole.Rest },
            // The items have their own property "more", which is also the name of the JSON column for extra properties.
            // Earlier releases gave this property a JSON column, whatever its values were.
            (TableColumns.More, true) when database.HasTypes => column with { Holds = ColumnValues.Json, Type = new(CellKind.Any) },
            _ => column,
        };
    }
}
