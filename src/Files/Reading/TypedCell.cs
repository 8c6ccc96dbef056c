using System.Globalization;
using Hhs.Files.Spelling;
using Hhs.Model.Json;

namespace Hhs.Files.Reading;

/// <summary>Value of one cell that somebody has typed, as a text or as what the others of its column are.</summary>
/// <remarks>A text among numbers would stand above all of them in whatever compares them.</remarks>
internal static class TypedCell
{
    /// <summary>Reads what was typed: a number among numbers, a date among dates; a text where it is none, or they are texts.</summary>
    /// <param name="text">What was typed.</param>
    /// <param name="others">The values that the column has.</param>
    /// <exception cref="ImportException">It can be read in two ways.</exception>
    public static Literal Read(string text, IEnumerable<Literal> others)
    {
        if (KindOf(others) is not { } kind) return text;
        var column = new Column("", kind, hasDates: true) { IsTyped = true };
        var cell = new Cell(kind == CellText.Kind.Number && NumberSpelling.HasUnit(text) ? NumberSpelling.WithoutUnit(text) : text);
        column.Look(cell, 1);
        if ((column.AmbiguousNumber ?? column.AmbiguousDate) is (_, var odd))
            throw new ImportException($"'{odd}' can be {string.Join(" or ", Ways(cell, kind))}");
        column.Settle(column.OwnMark ?? '.', column.OwnDayFirst ?? true);
        return column.Kind is "nothing" or "text" ? text : column.Read(cell) ?? text;
    }

    // Dates are stored as texts: one among words says nothing of the others.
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

    private static IEnumerable<string> Ways(Cell cell, CellText.Kind kind)
    {
        foreach (bool first in (bool[])[true, false])
        {
            if (kind == CellText.Kind.Date) yield return DateSpelling.Read(cell.Text, first)!;
            else if (NumberSpelling.TryRead(cell.Text, first ? '.' : ',', out double number)) yield return number.ToString(CultureInfo.InvariantCulture);
        }
    }
}
