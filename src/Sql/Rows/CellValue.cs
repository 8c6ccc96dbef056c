using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Value for an object, made from a cell that a program has written; or the reason why there is none.</summary>
/// <remarks>
/// Programs spell values in their own ways: EF Core writes a decimal as a text, and DB Browser writes everything so. Stored as written, such a value
/// sorts wrong, or makes its item unreadable on all devices. Source: docs/tables.md#cells.
/// </remarks>
/// <param name="Value">The value; <see cref="ItemJson.Absent"/> for NULL.</param>
/// <param name="WhyNot">The reason for a refusal.</param>
internal readonly record struct CellValue(Literal? Value, string? WhyNot)
{
    /// <summary>The value of a cell, by the kind that is noted for its column.</summary>
    /// <param name="column">The column.</param>
    /// <param name="cell">The cell as the database has it.</param>
    /// <param name="respell">Reads what the database spells in its own way inside the JSON of a typed table.</param>
    public static CellValue Of(TableColumn column, Literal cell, Func<CellKind, Literal, Literal>? respell = null)
    {
        var whole = OfWhole(column, cell);
        if (column.Type?.Parts is null || whole.Value is not { } json || json.Equals(ItemJson.Null) || json.Equals(ItemJson.Absent)) return whole;
        string? why = null;
        return CellPart.Convert(column.Type, json, Taken) is { } value ? new(value, null) : Refused(column, why ?? "is nested too deep");

        Literal? Taken(CellPart part, Literal written)
        {
            var (kind, its) = (part.Type!.Kind, column with { Type = part.Type });
            if (column.IsStrict && respell is not null) written = respell(kind, written);
            var taken = kind is CellKind.List or CellKind.Map ? null : As(kind, its, written);
            if (taken is not null) return column.IsStrict ? TypedCells.Take(its, taken) : taken;
            why ??= $"takes {Expected(kind, part.Type)} in {part.Name ?? "each element"}, and '{Reject.Excerpt(TextOf(written))}' is none";
            return null;
        }
    }

    private static CellValue OfWhole(TableColumn column, Literal cell)
    {
        if (column.IsStrict) return OfStrict(column, cell);
        var kind = column.Type?.Kind ?? CellKinds.Of(column.Holds);
        if (kind is CellKind.Any || cell.Equals(ItemJson.Absent)) return new(cell, null);
        // The fields of a record need not be alike, although they have been so far.
        if (column is { Role: ColumnRole.Item, IsUniform: false, Type: null }) return new(Guess(kind, column, cell) ?? cell, null);
        if (kind != CellKind.Text && cell is Literal.String { Value: "" }) return new(ItemJson.Absent, null);   // an empty cell of a CSV file
        if (As(kind, column, cell) is { } value) return new(value, null);
        return Refused(column, $"takes {Expected(kind, column.Type)}, and '{Reject.Excerpt(TextOf(cell))}' is none");
    }

    /// <summary>The value of a register's cell, by the value that the register had. A register can change its kind, so nothing is refused.</summary>
    public static Literal Like(Literal? before, Literal cell)
    {
        if (before is null || cell.Equals(ItemJson.Absent)) return cell;
        var column = SeenValues.ColumnOf(before);
        if (Guess(CellKinds.Of(column.Holds), column, cell) is { } value) return value;
        // PostgreSQL has a column of texts for all registers.
        return before is not Literal.String && cell is Literal.String { Value: var text }
            && LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var read, out _) ? read : cell;
    }

    /// <summary>A refusal that begins with the name of the column.</summary>
    public static CellValue Refused(TableColumn column, string why) => new(null, $"{column.Name} {why}");

    // NULL is stored, since the column would show the default for a property that is gone.
    private static CellValue OfStrict(TableColumn column, Literal cell)
    {
        var kind = column.Type!.Kind;
        bool isNull = cell.Equals(ItemJson.Absent) || (kind is not (CellKind.Text or CellKind.Bytes) && cell is Literal.String { Value: "" });
        if (isNull) return column.Typed!.IsNullable ? new(ItemJson.Null, null) : Refused(column, "cannot be NULL");
        if (As(kind, column, cell) is not { } value)
            return Refused(column, $"takes {Expected(kind, column.Type)}, and '{Reject.Excerpt(TextOf(cell))}' is none");
        return TypedCells.Take(column, value) is { } taken ? new(taken, null) : Refused(column, "is a counter, which has at most 15 digits before the point");
    }

    private static Literal? Guess(CellKind kind, TableColumn column, Literal cell) => kind == CellKind.Text ? null : As(kind, column, cell);

    private static Literal? As(CellKind kind, TableColumn column, Literal cell)
    {
        string text = TextOf(cell), trimmed = text.Trim();
        return kind switch
        {
            CellKind.Text => text,
            CellKind.Character => text.Length == 1 ? (Literal)text : null,
            CellKind.Truth => TruthOf(trimmed),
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
            CellKind.Bytes => TypedCells.Show(column.Type!, text),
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

    private static Literal? TruthOf(string text) => text.ToUpperInvariant() switch
    {
        "1" or "1.0" or "TRUE" or "T" or "YES" or "Y" or "ON" => Literal.Boolean.True,
        "0" or "0.0" or "FALSE" or "F" or "NO" or "N" or "OFF" => Literal.Boolean.False,
        _ => null,
    };

    private static string TextOf(Literal cell) => cell is Literal.String { Value: var text } ? text : TableColumns.Json(cell);
}
