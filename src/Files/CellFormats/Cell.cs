using Hhs.Model.Json;

namespace Hhs.Files.Reading;

/// <summary>A cell of a table.</summary>
/// <param name="Text">What it says.</param>
/// <param name="Value">What a workbook has it as: a number, or true or false, or a date as text. Null for a text that can be anything.</param>
internal readonly record struct Cell(string Text, Literal? Value = null)
{
    /// <summary>The number behind a date or time with a <see cref="Spelling.NumberFormat.IsLocal"/> format. Earlier releases stored that.</summary>
    public string? Serial { get; init; }

    /// <summary>Whether nothing stands in it.</summary>
    public bool IsEmpty => Value is null && Text.AsSpan().Trim(Spelling.CellText.Blanks).IsEmpty;

    /// <summary>One with a formula whose result is not in the file.</summary>
    public static readonly Cell NotCalculated = new("#FORMULA!");

    /// <summary>Refuses a file by a cell that is too long.</summary>
    public static ImportException TooLong() => new($"a cell has more than {UnitsMax} characters");

    /// <summary>How long a cell can be; what is kept of one is much less.</summary>
    public const int UnitsMax = 1 << 20;
}
