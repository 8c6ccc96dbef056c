namespace Hhs.Files;

/// <summary>A row of a table, before its cells are converted to values.</summary>
/// <param name="Line">The row's line number in the file, starting at 1.</param>
/// <param name="Cells">The row's cells.</param>
internal readonly record struct SheetRow(int Line, Cell[] Cells)
{
    /// <summary>The number of cells up to and including the last non-empty cell.</summary>
    public int Width
    {
        get
        {
            int width = Cells.Length;
            while (width > 0 && Cells[width - 1].IsEmpty) width--;
            return width;
        }
    }

    /// <summary>The maximum number of cells in a row, which is the same as in spreadsheets.</summary>
    public const int CellsMax = 16_384;

    /// <summary>The maximum size of a row, in bytes.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>The number of non-empty cells.</summary>
    public int Filled => Cells.Count(c => !c.IsEmpty);
}

/// <summary>A parsed row that is ready to be written to an object.</summary>
/// <param name="Line">The row's line number in the file.</param>
/// <param name="Fields">The column names and values, with a null value for an empty cell. Null if the row is not a map.</param>
/// <param name="Value">The row as a single value, or null if the value must be built from the fields.</param>
/// <param name="Problem">The reason why the row cannot be imported, or null.</param>
internal sealed record ImportRow(int Line, IReadOnlyList<KeyValuePair<string, Literal?>>? Fields, Literal? Value, string? Problem = null)
{
    /// <summary>The trimmed text of each field's cell. Null if the row comes from JSON.</summary>
    public IReadOnlyList<string>? Texts { get; init; }

    /// <summary>The row as a single value. Null if the row is empty or could not be read.</summary>
    public Literal? AsValue
    {
        get
        {
            if (Value is not null) return Value;
            if (Fields is not { Count: > 1 }) return null;
            return Literal.Map.FromPairs([.. Fields.Where(f => f.Value is not null).Select(f => KeyValuePair.Create(f.Key, f.Value!))]);
        }
    }
}
