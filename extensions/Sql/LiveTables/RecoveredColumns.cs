namespace Hhs.Sql;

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
        if (definition.Columns.Count > 0)
            return [.. definition.Columns.Select(column => OlderColumns.WithRole(column, found.All, properties, database.HasTypes))];
        found.AddBuiltIn([TableColumns.Value]);
        found.Close();
        using var command = database.Connection.CreateSqlCommand($"select * from {SqlText.Quoted(definition.Name)} limit 0");
        using var read = command.ExecuteReader();
        var rest = new TableColumn(TableColumns.More, TableColumns.More, ColumnValues.Json) { Role = ColumnRole.Rest };
        return [.. Enumerable.Range(0, read.FieldCount).Select(i => found.All.Append(rest).FirstOrDefault(column => column.Name == read.GetName(i)))
            .OfType<TableColumn>()];
    }
}
