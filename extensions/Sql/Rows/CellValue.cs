using System.Text;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Result of converting a written cell to a value for an object: either the value, or the reason why the cell is invalid.</summary>
/// <remarks>
/// Programs format values differently: EF Core writes a decimal as a string, and DB Browser writes every value as a string.
/// Without conversion, such a value would sort incorrectly, or make its item unreadable on all devices.
/// Source: docs/protocol/sql-copies.md#which-edits-are-accepted.
/// </remarks>
/// <param name="Value">The value; <see cref="ItemJson.Absent"/> for NULL, and null if the cell is invalid.</param>
/// <param name="Error">The reason why the cell is invalid; null if it is valid.</param>
internal readonly record struct CellValue(Literal? Value, string? Error)
{
    /// <summary>Converts a cell according to the type of its column.</summary>
    /// <param name="column">The column.</param>
    /// <param name="cell">The cell as read from the database.</param>
    /// <param name="fromDatabaseFormat">Converts a value inside the JSON of a typed table from the database's own format.</param>
    public static CellValue Of(TableColumn column, Literal cell, Func<CellKind, Literal, Literal>? fromDatabaseFormat = null)
    {
        var whole = OfWhole(column, cell);
        if (column.Type?.Parts is null || whole.Value is not { } json || json.Equals(ItemJson.Null) || json.Equals(ItemJson.Absent)) return whole;
        string? error = null;
        return CellPart.Convert(column.Type, json, ConvertPart) is { } value ? new(value, null) : Refused(column, error ?? "is nested too deep");

        Literal? ConvertPart(CellPart part, Literal written)
        {
            var (kind, partColumn) = (part.Type!.Kind, column with { Type = part.Type });
            if (column.IsStrict && fromDatabaseFormat is not null) written = fromDatabaseFormat(kind, written);
            var converted = kind is CellKind.List or CellKind.Map ? null : ConvertTo(kind, partColumn, written);
            if (converted is not null) return column.IsStrict ? TypedCells.FromCell(partColumn, converted) : converted;
            error ??= $"takes {Expected(kind, part.Type)} in {part.Name ?? "each element"}, and '{Reject.Excerpt(TextOf(written))}' is none";
            return null;
        }
    }

    private static CellValue OfWhole(TableColumn column, Literal cell)
    {
        if (column.IsStrict) return OfStrict(column, cell);
        var kind = column.Type?.Kind ?? CellKinds.Of(column.Holds);
        if (kind is CellKind.Any || cell.Equals(ItemJson.Absent)) return new(cell, null);
        // This column shows the values of a record's fields, and each field may have any type.
        // So convert the value to the type seen so far if possible, and otherwise accept it unchanged.
        if (column is { Role: ColumnRole.Item, IsUniform: false, Type: null }) return new(TryConvert(kind, column, cell) ?? cell, null);
        // An empty string counts as NULL, because CSV imports write empty cells that way.
        if (kind != CellKind.Text && cell is Literal.String { Value: "" }) return new(ItemJson.Absent, null);
        if (ConvertTo(kind, column, cell) is { } value) return new(value, null);
        return Refused(column, $"takes {Expected(kind, column.Type)}, and '{Reject.Excerpt(TextOf(cell))}' is none");
    }

    /// <summary>
    /// Converts a register's cell to the type of the register's previous value, if possible. A register may change its type, so no value is refused.
    /// </summary>
    public static Literal ConvertLike(Literal? before, Literal cell)
    {
        if (before is null || cell.Equals(ItemJson.Absent)) return cell;
        var column = ColumnStatistics.ColumnOf(before);
        if (TryConvert(CellKinds.Of(column.Holds), column, cell) is { } value) return value;
        // In PostgreSQL, the values of all registers share one text column, so every value arrives as a string.
        // If the previous value was not a string, try to parse the new one as JSON.
        return before is not Literal.String && cell is Literal.String { Value: var text }
            && LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var read, out _) ? read : cell;
    }

    /// <summary>Creates a refusal whose message starts with the column's name.</summary>
    public static CellValue Refused(TableColumn column, string error) => new(null, $"{column.Name} {error}");

    // Converts a cell of a column that accepts only its declared type. SQL NULL is stored as an explicit null.
    // If the property were removed instead, the cell would show the property's default value and not NULL.
    private static CellValue OfStrict(TableColumn column, Literal cell)
    {
        var kind = column.Type!.Kind;
        bool isNull = cell.Equals(ItemJson.Absent) || (kind is not (CellKind.Text or CellKind.Bytes) && cell is Literal.String { Value: "" });
        if (isNull) return column.Typed!.IsNullable ? new(ItemJson.Null, null) : Refused(column, "cannot be NULL");
        if (ConvertTo(kind, column, cell) is not { } value)
            return Refused(column, $"takes {Expected(kind, column.Type)}, and '{Reject.Excerpt(TextOf(cell))}' is none");
        return TypedCells.FromCell(column, value) is { } converted
            ? new(converted, null)
            : Refused(column, "is a counter, which has at most 15 digits before the point");
    }

    private static Literal? TryConvert(CellKind kind, TableColumn column, Literal cell) => kind == CellKind.Text ? null : ConvertTo(kind, column, cell);

    private static Literal? ConvertTo(CellKind kind, TableColumn column, Literal cell)
    {
        string text = TextOf(cell), trimmed = text.Trim();
        return kind switch
        {
            CellKind.Text => text,
            CellKind.Character => text.Length == 1 ? (Literal)text : null,
            CellKind.Truth => ParseBoolean(trimmed),
            CellKind.Number => NumberCells.AsNumber(trimmed, keepsZeros: column.Holds.HasFlag(ColumnValues.Decimals)),
            CellKind.Whole => NumberCells.AsWhole(trimmed, column.Type!.Min!.Value, column.Type.Max!.Value),
            CellKind.Decimal => NumberCells.AsDecimal(trimmed),
            CellKind.Single => NumberCells.AsDouble(trimmed, float.MaxValue),
            CellKind.Double => NumberCells.AsDouble(trimmed, double.MaxValue),
            CellKind.Date => TimeCells.AsDate(trimmed),
            CellKind.Time when column.IsStrict => TimeCells.AsTime(trimmed, "Z", keepsDates: false),
            CellKind.Time => TimeCells.AsTime(trimmed, column.Holds == ColumnValues.ZonedTimes ? "Z" : "", column.Holds.HasFlag(ColumnValues.Dates)),
            CellKind.ZonedTime => TimeCells.AsTime(trimmed, "+00:00", keepsDates: false),
            CellKind.TimeOfDay => TimeCells.AsTimeOfDay(trimmed),
            CellKind.Duration => TimeCells.AsDuration(trimmed),
            CellKind.Guid => Guid.TryParse(trimmed, out var guid) ? (Literal)guid.ToString() : null,
            CellKind.Enum or CellKind.Flags => column.Type!.MemberOf(trimmed),
            CellKind.Bytes => TypedCells.ToCell(column.Type!, text),
            CellKind.Json => CellJson.Read(text),
            CellKind.List => CellJson.Read(text) as Literal.Array,
            CellKind.Map => CellJson.Read(text) as Literal.Map,
            _ => null,
        };
    }

    private static string Expected(CellKind kind, CellType? type) => kind switch
    {
        CellKind.Character => "one character",
        CellKind.Truth => "1 or 0, true or false",
        CellKind.Whole => FormattableString.Invariant($"a whole number from {type!.Min} to {type.Max}"),
        CellKind.Number or CellKind.Decimal or CellKind.Single or CellKind.Double => "a number such as 12.5",
        CellKind.Date => "a date such as 2026-12-31",
        CellKind.Time or CellKind.ZonedTime => "a time such as 2026-12-31 18:30:00",
        CellKind.TimeOfDay => "a time of day such as 18:30:00",
        CellKind.Duration => "a duration such as 01:30:00",
        CellKind.Guid => "a GUID",
        CellKind.Enum or CellKind.Flags => $"one of {Reject.Excerpt(string.Join(", ", type!.Members!.Keys))}",
        CellKind.Bytes => "bytes",
        CellKind.List => "a JSON array",
        CellKind.Map => "a JSON object",
        _ => "a JSON array or object",
    };

    private static Literal? ParseBoolean(string text) => text.ToUpperInvariant() switch
    {
        "1" or "1.0" or "TRUE" or "T" or "YES" or "Y" or "ON" => Literal.Boolean.True,
        "0" or "0.0" or "FALSE" or "F" or "NO" or "N" or "OFF" => Literal.Boolean.False,
        _ => null,
    };

    private static string TextOf(Literal cell) => cell is Literal.String { Value: var text } ? text : TableColumns.Json(cell);
}
