using System.Data.Common;
using System.Text.Json;
using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>Migrates the columns of an existing table when a new version of an app has other properties.</summary>
/// <remarks>Migrate inside a transaction, and save the resulting columns to the table's definition in the same transaction.</remarks>
/// <param name="database">The database that contains the tables.</param>
/// <param name="sources">Opens the objects from which the rows are rewritten.</param>
/// <param name="databaseArgument">The database as a command-line argument, for error messages that suggest a command.</param>
internal sealed class ColumnMigration(TablesDatabase database, TableSources sources, string databaseArgument)
{
    /// <summary>Returns whether the table already has all columns that <paramref name="choice"/> asks for, with the same types.</summary>
    public static bool HasColumns(TableDefinition table, TableChoice choice)
    {
        static string Describe(TableColumn column) => JsonSerializer.Serialize(new { column.Property, column.Type, column.Typed });

        if (choice.TypedColumns is { } typed) return !typed.Select(Describe).Except(table.Columns.Select(Describe)).Any();
        return table.Columns is not [{ Property: "key", Role: ColumnRole.Key }, ..] || choice.Columns.All(wanted => table.Columns.Any(column =>
            column is { Role: ColumnRole.Property, Typed: null } && column.Property == wanted.Property && CellType.AreSame(column.Type, wanted.Type)));
    }

    /// <summary>
    /// Adds the columns that <paramref name="choice"/> declares to an existing table. This is for tables that were not created with <c>TableChoice.Typed</c>.
    /// </summary>
    /// <returns>The table's new columns, with which it must be refilled; null if it already had them.</returns>
    /// <exception cref="HhsException">The table is typed, or a user has added a column with the same name.</exception>
    public IReadOnlyList<TableColumn>? AddColumns(TableDefinition table, TableChoice choice)
    {
        if (HasColumns(table, choice)) return null;
        if (table.IsTyped)
            throw EditPlanner.Refusal($"the table '{table.Name}' is typed: use TableChoice.Typed, or 'hhs tables drop {table.Name} --from {databaseArgument}'");
        try
        {
            using var writer = database.CreateWriter(table.Name, table.Columns);
            writer.AddColumns(choice.Columns);
            return writer.Columns;
        }
        catch (DbException failure) when (database.DescribeError(failure) is { } reason)
        {
            throw CannotChange(table, reason);
        }
    }

    /// <summary>Changes a table's columns to match the .NET type given to <c>TableChoice.Typed</c>, and returns the table's new definition.</summary>
    /// <remarks>
    /// Changing a column's type empties the column. The rows are refilled in the same transaction, so no program ever sees the empty column.
    /// </remarks>
    /// <param name="before">The table's definition so far.</param>
    /// <param name="choice">The requested columns and types.</param>
    /// <param name="builtIn">The names of the object's built-in columns, such as <c>key</c>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The database refuses the change, or a user has added a column with the same name.</exception>
    public async Task<TableDefinition> RetypeAsync(TableDefinition before, TableChoice choice, IEnumerable<string> builtIn, CancellationToken cancel)
    {
        var columns = new TableColumns(database.NameOf, before.Columns);
        columns.AddBuiltIn(builtIn);
        columns.DeclareTyped(choice.TypedColumns!);
        var table = before with { Columns = columns.All, PendingWork = PendingWork.Columns };
        if (!database.Exists(table.Name) || !database.IsLiveTable(table.Name)) return table;
        try
        {
            RequireNoUserColumn(before, table);
            database.DeclareColumns(table);
            database.CreateTriggers(table);
            if (table.Version is null) return table;
            var update = await sources.OpenGroupAsync([table], cancel).ConfigureAwait(false);
            await update.CheckAsync(repair: true, cancel).ConfigureAwait(false);
            return update.Tables[0].Definition;
        }
        catch (DbException failure) when (database.DescribeError(failure) is { } reason)
        {
            throw CannotChange(before, reason);
        }
    }

    // Throws if the user has added a column with the same name as a new column, because the user's values would be overwritten.
    // The check is skipped if the table has lost its definition. Without a definition, the library cannot tell its own columns from the user's.
    private void RequireNoUserColumn(TableDefinition before, TableDefinition typed)
    {
        if (before.Version is null) return;
        using var command = database.Connection.CreateSqlCommand($"select * from {SqlText.Quoted(before.Name)} limit 0");
        using var reader = command.ExecuteReader();
        var added = typed.Columns.Skip(before.Columns.Count).Select(column => column.Name);
        if (Enumerable.Range(0, reader.FieldCount).Select(reader.GetName).Intersect(added, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } name)
            throw CannotChange(before, $"somebody has added a column '{name}': rename it");
    }

    private static HhsException CannotChange(TableDefinition table, string reason) =>
        EditPlanner.Refusal($"the table '{table.Name}' cannot get the columns of its type: {reason}");
}
