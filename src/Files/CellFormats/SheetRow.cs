using Hhs.Model.Json;

namespace Hhs.Files.Reading;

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
    public Literal? Whole
    {
        get
        {
            if (Value is not null) return Value;
            if (Fields is not { Count: > 1 }) return null;
            return Literal.Map.FromPairs([.. Fields.Where(f => f.Value is not null).Select(f => KeyValuePair.Create(f.Key, f.Value!))]);
        }
    }
}
