namespace Hhs.Files;

/// <summary>A cell of a table.</summary>
/// <param name="Text">The cell's text.</param>
/// <param name="Value">The typed value from a workbook: a number, a boolean, or a date as a string. Null if the type must be inferred from the text.</param>
internal readonly record struct Cell(string Text, Literal? Value = null)
{
    /// <summary>
    /// The raw number of a date or time cell. It is set only if the cell's format depends on the spreadsheet's language
    /// (<see cref="NumberFormat.IsLocal"/>).
    /// Earlier releases imported this number instead of the date, so the import uses it to recognize their rows.
    /// </summary>
    public string? Serial { get; init; }

    /// <summary>True if the cell has no value and only whitespace.</summary>
    public bool IsEmpty => Value is null && Text.AsSpan().Trim(CellText.Whitespace).IsEmpty;

    /// <summary>Placeholder for a formula cell whose result is not stored in the file.</summary>
    public static readonly Cell NotCalculated = new("#FORMULA!");

    /// <summary>Creates the exception that rejects a file because a cell is too long.</summary>
    public static ImportException TooLong() => new($"a cell has more than {UnitsMax} characters");

    /// <summary>The maximum length of a cell that is read, in UTF-16 code units. The limit for a stored value is much lower.</summary>
    public const int UnitsMax = 1 << 20;
}
