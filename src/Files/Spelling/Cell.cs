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

/// <summary>A line of a table.</summary>
/// <param name="Line">Its number in the file, from 1.</param>
/// <param name="Cells">Its cells.</param>
internal readonly record struct SheetRow(int Line, Cell[] Cells)
{
    /// <summary>How many cells there are up to the last that is not empty.</summary>
    public int Width
    {
        get
        {
            int width = Cells.Length;
            while (width > 0 && Cells[width - 1].IsEmpty) width--;
            return width;
        }
    }

    /// <summary>How many cells a row can have, as in spreadsheets.</summary>
    public const int CellsMax = 16_384;

    /// <summary>How long a row can be.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>How many cells are not empty.</summary>
    public int Filled => Cells.Count(c => !c.IsEmpty);
}

/// <summary>A row as it goes into an object.</summary>
/// <param name="Line">Its line in the file.</param>
/// <param name="Fields">Names and values; a null value for an empty cell. Null for a value that is no map.</param>
/// <param name="Value">The row as one value; null where its fields say it.</param>
/// <param name="Problem">Why it cannot be taken; null for nothing.</param>
internal sealed record ImportRow(int Line, IReadOnlyList<KeyValuePair<string, Literal?>>? Fields, Literal? Value, string? Problem = null)
{
    /// <summary>The text of each field's cell, without blanks around it; null for JSON.</summary>
    public IReadOnlyList<string>? Texts { get; init; }

    /// <summary>The row as one value; null for an empty one.</summary>
    public Literal? Whole => Value ?? (Fields is { Count: > 1 } ? Literal.Map.FromPairs([.. Fields.Where(f => f.Value is not null).Select(f => KeyValuePair.Create(f.Key, f.Value!))]) : null);
}
