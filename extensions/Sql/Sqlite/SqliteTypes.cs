using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>
/// The SQLite column types for typed tables. The columns need types because Microsoft.Data.Sqlite sends a decimal parameter as a string.
/// SQLite compares that string as a number only if the column has a numeric type.
/// </summary>
internal static class SqliteTypes
{
    /// <summary>Returns the column's declaration for <c>create table</c>.</summary>
    public static string Declaration(TableColumn column) => $"{SqlText.Quoted(column.Name)} {Of(column)}".TrimEnd();

    /// <summary>Adds the missing columns to a table. A column with another type is dropped and added again, and so is empty afterwards.</summary>
    public static void Declare(SqliteConnection database, string table, IEnumerable<TableColumn> columns)
    {
        const string ExistingTypeQuery = "select lower(type) from pragma_table_info(@p0) where name = @p1 collate nocase";
        string alter = $"alter table {SqlText.Quoted(table)}";
        var mismatched = columns.Select(column => (Column: column, There: database.QueryStrings(ExistingTypeQuery, table, column.Name)))
            .Where(each => !each.There.Contains(Of(each.Column))).ToList();
        // SQLite cannot drop a column that an index, view or trigger uses. So these are dropped first, and recreated afterwards.
        var dependents = mismatched.Any(each => each.There.Count > 0)
            ? database.QueryStrings($"select sql {FromDependents} order by type = 'trigger', rowid", table)
            : [];
        if (dependents.Count > 0) foreach (string drop in database.QueryStrings($"select {DropStatement} {FromDependents}", table)) database.Execute(drop);
        foreach (var (column, existingTypes) in mismatched)
        {
            if (existingTypes.Count > 0) database.Execute($"{alter} drop column {SqlText.Quoted(column.Name)}");
            database.Execute($"{alter} add column {Declaration(column)}");
        }
        foreach (string create in dependents) database.Execute(create);
    }

    // Returns the column's SQLite type. Fractional numbers use real and not numeric, because numeric stores 2.0 as an integer.
    // Dapper takes a column's type from the first row, and would then read the other rows as integers too.
    private static string Of(TableColumn column) => !column.IsStrict ? "" : column.Type!.Kind switch
    {
        CellKind.Truth or CellKind.Whole or CellKind.Enum or CellKind.Flags => "integer",
        CellKind.Decimal or CellKind.Single or CellKind.Double => "real",
        CellKind.Bytes => "blob",
        _ => "text",
    };

    private const string FromDependents = "from sqlite_master where sql is not null "
        + "and (type in ('view', 'trigger') or (type = 'index' and tbl_name = @p0 collate nocase))";
    private const string DropStatement = """printf('drop %s if exists "%w"', type, name)""";
}
