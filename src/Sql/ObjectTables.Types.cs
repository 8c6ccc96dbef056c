using System.Data.Common;
using Hhs.Actors.Node;
using Hhs.Model;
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
        try
        {
            using var writer = _database.Writer(known.Name, known.Columns);
            writer.Add(choice.Columns);
            return writer.Columns;
        }
        catch (DbException failure) when (_database.WordsOf(failure) is { } why)
        {
            throw new HhsException(new(RejectCode.InvalidOperation, $"the table '{known.Name}' cannot get the columns of its type: {why}"));
        }
    }

    private static bool HasColumns(TableNote known, TableChoice choice) => known.Columns is not [{ Property: "key", Role: ColumnRole.Key }, ..]
        || choice.Columns.All(wanted => known.Columns.Any(column =>
            column.Role == ColumnRole.Property && column.Property == wanted.Property && CellType.AreSame(column.Type, wanted.Type)));
}
