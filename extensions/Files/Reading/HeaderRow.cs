using System.Globalization;

namespace Hhs.Files;

/// <summary>Header row of a table: its line number and the column names.</summary>
/// <param name="Line">The line with the names. If the file has no header, this is the line before the first row.</param>
/// <param name="Names">The name of each column, and whether that name comes from the file.</param>
/// <param name="Notes">Notes about skipped lines above the header and about renamed columns.</param>
internal sealed record HeaderRow(int Line, IReadOnlyList<(string Name, bool IsGiven)> Names, IReadOnlyList<string> Notes)
{
    /// <summary>The number of rows that are searched for the header.</summary>
    public const int RowsMax = 100;

    /// <summary>
    /// Finds the header among the first rows. Rows above the header, such as titles and remarks, are recognized by having fewer cells than the table.
    /// </summary>
    /// <param name="first">The first non-empty rows.</param>
    /// <param name="line">The header line that the caller specified, 0 for no header, or null to detect the header.</param>
    /// <param name="valueName">The header that a one-column export of the target would have, such as "element" for a set. Null for a map.</param>
    public static HeaderRow Find(IReadOnlyList<SheetRow> first, int? line, string? valueName)
    {
        int above = line is null ? CountPreambleRows(first) : 0;
        // Use the most common row width. In a tie, prefer the larger width, because titles have fewer cells.
        int width = first.Skip(above).GroupBy(row => row.Width).OrderByDescending(g => g.Count()).ThenByDescending(g => g.Key).First().Key;
        if (line == 0) return new(first[0].Line - 1, [.. Enumerable.Range(0, width).Select(i => (Letter(i), false))], []);
        int at = line is null
            ? first.Index().Skip(above).FirstOrDefault(
                row => row.Item.Filled >= width || (width > 2 && row.Item.Filled == width - 1), first.Index().Skip(above).MaxBy(row => row.Item.Filled)).Index
            : first.Index().FirstOrDefault(row => row.Item.Line == line, (-1, default)).Index;
        if (line is null && at + 1 < first.Count && HasGroups(first[at], first[at + 1])) at++;
        if (at < 0) throw new ImportException($"line {line} has no names: it is empty, or beyond line {first[^1].Line}");
        var names = first[at];
        if (names.Cells.Length < width)
            throw new ImportException($"line {names.Line} has {names.Cells.Length} names, and most lines have {width} values: add the name that is missing");
        if (line is null) RequireNames(names, first, at, width, valueName);
        var notes = new List<string>();
        if (at == 1) notes.Add($"line {first[0].Line} is left out: it stands above the columns' names");
        else if (at > 1) notes.Add($"lines {first[0].Line} to {first[at - 1].Line} are left out: they stand above the columns' names");
        return new(names.Line, AssignNames(names, notes), notes);
    }

    // Returns true if two rows form one header, with group titles in the upper row and column names in the lower row.
    // The telltale sign is a column without a group: its name is merged across both rows.
    private static bool HasGroups(SheetRow upper, SheetRow lower) =>
        lower.Filled > upper.Filled && upper.Cells.Zip(lower.Cells).Any(c => !c.First.IsEmpty && c.First == c.Second);

    // Returns the number of rows that precede the actual table.
    // For example, a bank statement begins with label and value pairs, such as the account number, and then an empty line.
    // These rows are skipped first, because they can outnumber the table's own rows.
    private static int CountPreambleRows(IReadOnlyList<SheetRow> first)
    {
        int at = first.Index().FirstOrDefault(row => row.Item.Filled > 2).Index;
        if (at is <= 0 or > PreambleRowsMax) return 0;
        bool followsEmptyLine = first[at].Line > first[at - 1].Line + 1;
        return first[at].Filled > 4 && followsEmptyLine ? at : 0;
    }

    private static void RequireNames(SheetRow names, IReadOnlyList<SheetRow> first, int at, int width, string? valueName)
    {
        var kinds = names.Cells.Where(c => !c.IsEmpty).Select(c => (Cell: c, Kind: KindOf(c))).ToArray();
        // Numbers normally show that a row is not a header. A year such as 2024 is accepted as a column name if the row also has text cells.
        bool hasWords = kinds.Any(k => k.Kind == CellText.Kind.Word);
        var value = kinds.FirstOrDefault(k => k.Kind is not (CellText.Kind.Word or CellText.Kind.Marked) && !(hasWords && IsYear(k.Cell.Text)));
        if (value.Cell.Text is { } nonName)
        {
            throw new ImportException(
                $"line {names.Line} has '{Reject.Excerpt(nonName)}' where the columns' names are expected",
                nameof(ImportOptions.Header),
                "0 if there are none",
                $"{names.Line + 1} if line {names.Line + 1} has them");
        }
        if (width > 1 || valueName is null || names.Cells[0].Text.Trim(CellText.Whitespace).Equals(valueName, StringComparison.OrdinalIgnoreCase)) return;
        // A file with one column is ambiguous if its other cells are text too, or if it has no other cells.
        // The first cell could then be either the header or a value.
        if (at + 1 == first.Count || first.Skip(at + 1).SelectMany(row => row.Cells).Any(c => !c.IsEmpty && KindOf(c) == CellText.Kind.Word))
        {
            throw new ImportException(
                $"'{Reject.Excerpt(names.Cells[0].Text)}' in line {names.Line} can be the column's name, or the first value",
                nameof(ImportOptions.Header),
                $"{names.Line} for a name",
                "0 for a value");
        }
    }

    private static (string, bool)[] AssignNames(SheetRow row, List<string> notes)
    {
        var names = new (string, bool)[row.Cells.Length];
        var taken = new HashSet<string>(StringComparer.Ordinal);
        // Duplicate column names get the suffixes 2, 3 and so on.
        // Remember the last suffix of each name, because searching from 2 each time would take quadratic time for thousands of duplicates.
        var lastNumbers = new Dictionary<string, int>(StringComparer.Ordinal);
        for (int i = 0; i < names.Length; i++)
        {
            string headerText = CellText.Read(row.Cells[i].Text).ReplaceLineEndings(" ");
            string name = headerText.Length == 0 ? Letter(i) : headerText;
            int number = lastNumbers.GetValueOrDefault(headerText, 1);
            while (!taken.Add(name)) name = string.Create(CultureInfo.InvariantCulture, $"{headerText} {++number}");
            lastNumbers[headerText] = number;
            if (headerText.Length > 0 && name != headerText) notes.Add($"column {Letter(i)} is called '{name}': there is another '{headerText}'");
            names[i] = (name, headerText.Length > 0);
        }
        return names;
    }

    private static CellText.Kind KindOf(Cell cell) => cell.Value is null ? CellText.Of(cell.Text.Trim(CellText.Whitespace)) : CellText.Kind.Number;

    private static bool IsYear(string text) =>
        text.Trim(CellText.Whitespace) is { Length: 4 } year
            && int.TryParse(year, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && number is >= 1800 and < 2100;

    // Returns a column's letters as in spreadsheets: A to Z, then AA.
    public static string Letter(int index) => index < 26 ? $"{(char)('A' + index)}" : Letter((index / 26) - 1) + Letter(index % 26);

    private const int PreambleRowsMax = 20;
}
