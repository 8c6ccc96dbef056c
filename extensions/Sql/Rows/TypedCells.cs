using System.Buffers.Text;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Converts between stored values and the cells of typed tables.
/// The cells use the same format in which Microsoft.Data.Sqlite sends parameters, so that equality comparisons in EF Core and Dapper queries match.
/// </summary>
/// <remarks>Source: docs/protocol/sql-copies.md#which-type-does-a-column-have.</remarks>
internal static class TypedCells
{
    /// <summary>Converts a stored value to a cell; null if the value does not match the type.</summary>
    public static Literal? ToCell(CellType type, Literal value) => (type.Kind, value) switch
    {
        (CellKind.Text, Literal.String) or (CellKind.Character, Literal.String { Value.Length: 1 }) or (CellKind.Truth, Literal.Boolean) => value,
        (CellKind.List, Literal.Array) => value,
        (CellKind.Map, Literal.Map) => value.Equals(ItemJson.Null) ? null : value,
        // For very large and very small numbers, check that the printed text fits the column's type, because the app and PostgreSQL parse
        // that text. For example, the double -2^63 prints as a number outside the range of a long, and 5.551115123125783e-17 has too many
        // digits for a decimal.
        (CellKind.Whole, Literal.Number { Value: var number }) when Math.Abs(number) >= PlainMax => TextToCell(type, value.ToString()),
        (CellKind.Whole, Literal.Number { Value: var number }) =>
            double.IsInteger(number) && number >= (double)type.Min!.Value && number <= (double)type.Max!.Value ? value : null,
        (CellKind.Decimal, Literal.Number { Value: var number }) => Math.Abs(number) is >= PlainMin and < PlainMax ? value : TextToCell(type, value.ToString()),
        (CellKind.Single, Literal.Number { Value: var number }) => float.IsFinite((float)number) ? (Literal)(double)(float)number : null,
        (CellKind.Double, Literal.Number) => value,
        (CellKind.Enum or CellKind.Flags, Literal.Number { Value: var number }) => TextToCell(type, number.ToString(Invariant)),
        (_, Literal.String { Value: var text }) => TextToCell(type, text),
        _ => null,
    };

    /// <summary>
    /// Applies the extra rounding and range checks of typed tables to an edited cell. Returns the value to store; null if it is out of range for a counter.
    /// </summary>
    /// <param name="column">The column.</param>
    /// <param name="value">The cell, already converted to the column's kind of value.</param>
    public static Literal? FromCell(TableColumn column, Literal value) => (column.Type!.Kind, value) switch
    {
        // Round to the digits of a float, because 0.1f arrives as 0.10000000149011612.
        (CellKind.Single, Literal.Number { Value: var number }) => double.Parse(((float)number).ToString(Invariant), Invariant),
        (CellKind.Decimal, _) when column.Typed!.IsCounter => RoundCounter(value),
        (CellKind.Whole, _) when column.Typed!.IsCounter => ItemNumber.TryRead(value, out _) ? value : null,
        _ => value,
    };

    // Rounds a counter to nine decimal places, because SQLite computes 1000.4 - 1000.1 as 0.299999999999955.
    private static Literal? RoundCounter(Literal value)
    {
        decimal number = decimal.Parse(value is Literal.String { Value: var text } ? text : value.ToString(), NumberStyles.Float, Invariant);
        var rounded = NumberCells.AsDecimal(number.ToString(number.Scale > CounterScale ? "0.#########" : null, Invariant));
        return ItemNumber.TryRead(rounded, out _) ? rounded : null;
    }

    private static Literal? TextToCell(CellType type, string text) => type.Kind switch
    {
        CellKind.Whole => text.Contains('.', StringComparison.Ordinal) ? null : NumberCells.AsWhole(text, type.Min!.Value, type.Max!.Value),
        CellKind.Decimal => NumberCells.AsDecimal(text),
        CellKind.Single or CellKind.Double => NumberCells.AsDouble(text, double.MaxValue) is Literal.Number number ? ToCell(type, number) : null,
        CellKind.Enum or CellKind.Flags => type.ValueOf(text) is { } number && number >= type.Min && number <= type.Max ? NumberCells.Of(number) : null,
        CellKind.Date => TimeCells.KindOf(text) == ColumnValues.Dates ? (Literal)text : null,
        CellKind.Time => TimeCells.InUtc(text) is { } time ? (Literal)time : null,
        CellKind.ZonedTime => TimeCells.InUtc(text) is { } time ? (Literal)$"{time}+00:00" : null,
        CellKind.TimeOfDay => TimeCells.AsTimeOfDay(text),
        CellKind.Duration => TimeCells.AsDuration(text),
        // Format the parsed GUID instead of reusing the text, because the parser also accepts nonstandard text with a 0x prefix.
        CellKind.Guid => Guid.TryParseExact(text, "D", out var id) ? (Literal)id.ToString().ToUpperInvariant() : null,
        CellKind.Bytes => Base64.IsValid(text) ? (Literal)text : null,
        _ => null,
    };

    private const int CounterScale = 9;
    private const double PlainMin = 1e-6, PlainMax = 1e15;   // In this range, a double prints without an exponent, and an integer prints exactly.
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
}
