using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Sqlite;

/// <summary>Values of objects as SQLite has them, and back; and its names.</summary>
internal static class SqliteCells
{
    public static object Write(TableColumn column, Literal value) => value switch
    {
        Literal.Boolean truth => truth.Value ? 1L : 0L,
        Literal.Number { Value: var number } => number == Math.Floor(number) && Math.Abs(number) < WholeMax ? (object)(long)number : number,
        Literal.String { Value: var text } when column.Holds == ColumnValues.Decimals && TableColumns.IsDecimal(text) =>
            double.Parse(text, CultureInfo.InvariantCulture),
        Literal.String { Value: var text } => text,
        _ => TableColumns.Json(value),
    };

    /// <summary>What the object is to hold; null for what it cannot.</summary>
    public static Literal? Read(TableColumn column, object value) => value switch
    {
        DBNull => ItemJson.Absent,
        long and (0 or 1) and var truth when column.Holds == ColumnValues.Truths => truth is 1L,
        long whole => whole is >= -WholeMax and <= WholeMax ? whole : whole.ToString(CultureInfo.InvariantCulture),
        double number => double.IsFinite(number) ? number : null,
        string json when column.Holds == ColumnValues.Json => ReadJson(json),
        string text => text,
        _ => null,
    };

    /// <summary>A name with '_' behind it if SQL reserves it.</summary>
    public static string NameOf(SqliteConnection database, string name)
    {
        string plain = SqlText.NameOf(name);
        try
        {
            // SQLite takes a column called current_date, and answers today's date for it.
            return database.Texts($"select {plain} from (select 'column' as {plain})") is ["column"] ? plain : plain + "_";
        }
        catch (SqliteException)
        {
            return plain + "_";
        }
    }

    private static Literal ReadJson(string text)
    {
        try
        {
            return ItemJson.Read(JsonDocument.Parse(text).RootElement, "a cell");
        }
        catch (Exception failure) when (failure is JsonException or HhsException)
        {
            return text;
        }
    }

    private const long WholeMax = 1L << 53;
}
