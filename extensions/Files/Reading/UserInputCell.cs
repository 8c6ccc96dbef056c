using System.Globalization;

namespace Hhs.Files;

/// <summary>Converts a value that a user has typed to the type of the other values in its column.</summary>
/// <remarks>Without the conversion, a typed "5" would stay a string, and strings compare greater than all numbers.</remarks>
internal static class UserInputCell
{
    /// <summary>Parses typed text as a number, boolean or date if the column has that type and the text fits. Otherwise returns the text.</summary>
    /// <param name="text">The text that the user typed.</param>
    /// <param name="others">The column's existing values.</param>
    /// <exception cref="ImportException">The text is ambiguous.</exception>
    public static Literal Read(string text, IEnumerable<Literal> others)
    {
        if (KindOf(others) is not { } kind) return text;
        var column = new Column("", kind, hasDateOrder: true) { IsUserInput = true };
        var cell = new Cell(kind == CellText.Kind.Number && NumberSpelling.HasUnit(text) ? NumberSpelling.WithoutUnit(text) : text);
        column.Scan(cell, 1);
        if ((column.AmbiguousNumber ?? column.AmbiguousDate) is (_, var ambiguous))
            throw new ImportException($"'{ambiguous}' can be {string.Join(" or ", Readings(cell, kind))}");
        column.DecideType(column.OwnMark ?? '.', column.OwnDayFirst ?? true);
        return column.Kind is "nothing" or "text" ? text : column.Read(cell) ?? text;
    }

    // Returns the type of a column's existing values, or null if there is no clear type.
    // Dates are stored as strings, so the type is Date only if every value is a string in date format.
    private static CellText.Kind? KindOf(IEnumerable<Literal> others)
    {
        var kinds = others.Select(other => other switch
        {
            Literal.Number => CellText.Kind.Number,
            Literal.Boolean => CellText.Kind.Boolean,
            Literal.String { Value: var text } when IsStoredDate(text) => CellText.Kind.Date,
            _ => CellText.Kind.Word,
        }).ToHashSet();
        return (kinds.Contains(CellText.Kind.Number), kinds.Contains(CellText.Kind.Boolean)) switch
        {
            (true, false) => CellText.Kind.Number,
            (false, true) => CellText.Kind.Boolean,
            (false, false) when kinds.SetEquals([CellText.Kind.Date]) => CellText.Kind.Date,
            _ => null,
        };
    }

    private static bool IsStoredDate(string text) => DateSpelling.Read(text, dayFirst: true) == text && DateSpelling.Read(text, dayFirst: false) == text;

    private static IEnumerable<string> Readings(Cell cell, CellText.Kind kind)
    {
        foreach (bool first in (bool[])[true, false])
        {
            if (kind == CellText.Kind.Date) yield return DateSpelling.Read(cell.Text, first)!;
            else if (NumberSpelling.TryRead(cell.Text, first ? '.' : ',', out double number)) yield return number.ToString(CultureInfo.InvariantCulture);
        }
    }
}
