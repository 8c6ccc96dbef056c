using System.Globalization;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>Converts between the values of objects and SQLite's cells, and converts names to SQLite identifiers.</summary>
internal static class SqliteCells
{
    public static object Write(TableColumn column, Literal value) => value switch
    {
        Literal.Boolean truth => truth.Value ? 1L : 0L,
        // Beyond 2^53, a double can print as one integer but cast to another.
        // Objects store a large integer as a double only if it prints correctly. So parse the printed digits instead of casting.
        Literal.Number { Value: >= WholeMax or <= -WholeMax } when column.Type?.Kind is not (CellKind.Single or CellKind.Double)
            && long.TryParse(value.ToString(), CultureInfo.InvariantCulture, out long digits) => digits,
        Literal.Number { Value: var number } => number == Math.Floor(number) && Math.Abs(number) < WholeMax ? (object)(long)number : number,
        Literal.String { Value: var text } when column is { IsStrict: true, Type.Kind: CellKind.Bytes } => Convert.FromBase64String(text),
        Literal.String { Value: var text } when ShowsNumbers(column) && IsNumber(column, text) =>
            long.TryParse(text, CultureInfo.InvariantCulture, out long whole) ? (object)whole : double.Parse(text, CultureInfo.InvariantCulture),
        Literal.String { Value: var text } => text,
        _ => CellJson.Write(column, value, InJson),
    };

    /// <summary>
    /// While a column's type is still unknown, a value such as '1.10' is written as a string.
    /// This method converts such a cell once the type is known, for example to a number.
    /// </summary>
    public static object Rewrite(TableColumn column, string text) =>
        Write(column, column.Holds == ColumnValues.Json && CellJson.Read(text) is { } nested ? nested : text);

    /// <summary>Converts a cell that a trigger has recorded to the value to store in the object, or returns the reason why the cell is invalid.</summary>
    public static CellValue Read(TableColumn column, object value) => value switch
    {
        DBNull => CellValue.Of(column, ItemJson.Absent),
        long whole => CellValue.Of(column, NumberCells.Of(whole)),
        // Remove floating-point noise: SQLite computes 0.1 + 0.2 as 0.30000000000000004. Rounding to 15 digits gives 0.3.
        double number when column is { IsStrict: true, Type.Kind: CellKind.Decimal } && Math.Abs(number) < (double)decimal.MaxValue =>
            CellValue.Of(column, RoundedDecimal(number).ToString(CultureInfo.InvariantCulture)),
        double number when double.IsFinite(number) => CellValue.Of(column, number),
        string text => CellValue.Of(column, text, FromJson),
        byte[] bytes when column.Type?.Kind == CellKind.Bytes => CellValue.Of(column, Convert.ToBase64String(bytes)),
        _ => CellValue.Refused(column, "is bytes, or a number without end: there is no such value"),
    };

    private static decimal RoundedDecimal(double number) =>
        decimal.Parse(number.ToString("G15", CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture);

    /// <summary>Converts a name to an identifier that needs no quotes. A reserved word gets the suffix '_'.</summary>
    public static string NameOf(SqliteConnection database, string name)
    {
        string plain = SqlText.NameOf(name);
        try
        {
            // Test whether the name works unquoted, by selecting a column with that name.
            // Check the returned value too: SQLite accepts current_date as a column name, but returns today's date for it.
            return database.QueryStrings($"select {plain} from (select 'column' as {plain})") is ["column"] ? plain : plain + "_";
        }
        catch (SqliteException)
        {
            return plain + "_";
        }
    }

    private static string? InJson(CellKind kind, string cell) => kind switch
    {
        CellKind.Decimal => decimal.Parse(cell, NumberStyles.Float, CultureInfo.InvariantCulture).ToString(DecimalFormat, CultureInfo.InvariantCulture),
        CellKind.Bytes => Convert.ToHexString(Convert.FromBase64String(cell)),
        _ => null,
    };

    private static Literal FromJson(CellKind kind, Literal part) =>
        kind == CellKind.Bytes && part is Literal.String { Value: var hex } && hex.Length % 2 == 0 && hex.All(char.IsAsciiHexDigit)
            ? Convert.ToBase64String(Convert.FromHexString(hex)) : part;

    // Returns whether strings such as '1.10' are shown as numbers in this column.
    // If the column has ordinary numbers, or only such strings, '1.10' is probably a price, and becomes a number.
    // If the column has other text and no numbers, '1.10' is probably a version, and stays a string.
    private static bool ShowsNumbers(TableColumn column) =>
        column.Role != ColumnRole.Key && (column.Holds == ColumnValues.Decimals || column.Holds.HasFlag(ColumnValues.Numbers));

    private static bool IsNumber(TableColumn column, string text) => column.Type is null ? NumberCells.IsDecimal(text) : NumberCells.IsStoredNumber(text);

    // The format in which EF Core writes a decimal inside JSON. It must match exactly, because EF Core's queries compare these decimals as strings.
    private const string DecimalFormat = "0.0###########################";
    private const long WholeMax = 1L << 53;
}
