using System.Data.Common;
using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Tables that are there, when the next version of an app has other properties.</summary>
public sealed partial class ObjectTables
{
    /// <summary>Gives a table the columns and types of a choice. Call it in a transaction, and write the columns to the table's note in the same one.</summary>
    /// <param name="known">The note of the table.</param>
    /// <param name="choice">The choice.</param>
    /// <returns>Its columns from now on, with which it is to be filled anew; null if it had them.</returns>
    /// <exception cref="HhsException">Somebody has added a column of that name to the table.</exception>
    private IReadOnlyList<TableColumn>? AddColumns(TableNote known, TableChoice choice)
    {
        if (HasColumns(known, choice)) return null;
        if (known.IsTyped)
            throw EditPlanner.Refusal($"the table '{known.Name}' is typed: use TableChoice.Typed, or 'hhs tables drop {known.Name} --from {Argument}'");
        try
        {
            using var writer = _database.Writer(known.Name, known.Columns);
            writer.Add(choice.Columns);
            return writer.Columns;
        }
        catch (DbException failure) when (_database.WordsOf(failure) is { } why)
        {
            throw CannotChange(known, why);
        }
    }

    // The rows are written in the same transaction: no program reads an empty column, or computes with it.
    private async Task<TableNote> RetypeAsync(TableNote known, TableChoice choice, IEnumerable<string> own, CancellationToken cancel)
    {
        var columns = new TableColumns(_database.NameOf, known.Columns);
        columns.Open(own);
        columns.BeginTyped(choice.TypedColumns!);
        var table = known with { Columns = columns.All, Owed = Owed.Columns };
        if (!_database.Has(table.Name) || !_database.IsOurs(table.Name)) return table;
        try
        {
            RequireNoOthersColumn(known, table);
            _database.Declare(table);
            _database.Guard(table);
            if (table.Version is null) return table;
            var kept = await KeptAsync([table], cancel).ConfigureAwait(false);
            await kept.CheckAsync(isRepaired: true, cancel).ConfigureAwait(false);
            return kept.Tables[0].Note;
        }
        catch (DbException failure) when (_database.WordsOf(failure) is { } why)
        {
            throw CannotChange(known, why);
        }
    }

    // Its values would be overwritten. A table that has lost its note cannot tell ours from those of others.
    private void RequireNoOthersColumn(TableNote known, TableNote typed)
    {
        if (known.Version is null) return;
        using var command = _database.Connection.Command($"select * from {SqlText.Quoted(known.Name)} limit 0");
        using var read = command.ExecuteReader();
        var added = typed.Columns.Skip(known.Columns.Count).Select(column => column.Name);
        if (Enumerable.Range(0, read.FieldCount).Select(read.GetName).Intersect(added, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } name)
            throw CannotChange(known, $"somebody has added a column '{name}': rename it");
    }

    private static void RequireUntyped(TableChoice choice)
    {
        if (choice.TypedColumns is not null) throw EditPlanner.Refusal($"'{choice.Name}' has no items with properties: use TableChoice.Of(name)");
    }

    private static HhsException CannotChange(TableNote known, string why) =>
        EditPlanner.Refusal($"the table '{known.Name}' cannot get the columns of its type: {why}");

    private static bool HasColumns(TableNote known, TableChoice choice)
    {
        static string Described(TableColumn column) => JsonSerializer.Serialize(new { column.Property, column.Type, column.Typed });

        if (choice.TypedColumns is { } typed) return !typed.Select(Described).Except(known.Columns.Select(Described)).Any();
        return known.Columns is not [{ Property: "key", Role: ColumnRole.Key }, ..] || choice.Columns.All(wanted => known.Columns.Any(column =>
            column is { Role: ColumnRole.Property, Typed: null } && column.Property == wanted.Property && CellType.AreSame(column.Type, wanted.Type)));
    }
}
