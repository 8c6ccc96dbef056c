using System.Collections;
using CsvHelper;

namespace Hhs.Files;

/// <summary>The rows of a CSV or TSV file.</summary>
/// <param name="file">The text file.</param>
/// <param name="separator">The character between cells.</param>
/// <param name="skip">The number of lines to skip: 1 if the first line names the separator, and otherwise 0.</param>
internal sealed class CsvRows(TextFile file, char separator, int skip) : IEnumerable<SheetRow>
{
    private long? _badQuoteLine;

    /// <summary>Warnings about the quotes in the lines read so far, one sentence each.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            if (HasBackslashes) yield return "a backslash before a quote or another backslash is read as an escape, as in MySQL";
            if (_badQuoteLine is { } line) yield return $"line {line} has text behind a closing quote: a quote may be missing, or should be doubled";
        }
    }

    /// <summary>
    /// Opens a CSV file. If no separator is requested, a first line such as <c>sep=;</c> can name it.
    /// Otherwise the common separators are tried, and the one that splits the lines most evenly into cells wins.
    /// </summary>
    public static (CsvRows Rows, char Separator) Open(TextFile file, char? requested, int? header)
    {
        char[] first = new char[6];
        using (var text = file.Open()) Array.Resize(ref first, text.ReadBlock(first));
        bool isNamed = first is ['s' or 'S', 'e' or 'E', 'p' or 'P', '=', _, .. var after] && after is ([] or ['\r' or '\n']);
        char? named = isNamed && CanSeparate(first[4]) ? first[4] : null;
        if (requested is { } other && !CanSeparate(other))
            throw new ImportException($"'{other}' cannot be a separator", nameof(ImportOptions.Separator), "an ASCII character other than a quote");
        int skip = named is null ? 0 : 1;
        if (BackslashQuotes.OccurIn(file))
        {
            char likely = requested ?? named ?? DetectSeparator(file, header, hasBackslashes: true);
            // Treat backslashes as escapes only if the quotes do not pair up otherwise.
            // A backslash before a quote can also be standard CSV, as in the cell "C:\files\".
            if (!AreQuotesPaired(hasBackslashes: false) && AreQuotesPaired(hasBackslashes: true))
                return (new(file, likely, skip) { HasBackslashes = true }, likely);

            bool AreQuotesPaired(bool hasBackslashes)
            {
                var trial = new CsvRows(file, likely, skip) { IsTrial = true, HasBackslashes = hasBackslashes };
                return trial.All(_ => trial._badQuoteLine is null) && trial._badQuoteLine is null;
            }
        }
        char separator = requested ?? named ?? DetectSeparator(file, header, hasBackslashes: false);
        return (new(file, separator, skip), separator);
    }

    /// <summary>Returns true if a character is allowed as a separator.</summary>
    public static bool CanSeparate(char mark) => mark is > '\0' and < '\x80' and not ('"' or '\r' or '\n');

    public IEnumerator<SheetRow> GetEnumerator()
    {
        using var whole = file.Open();
        for (int i = 0; i < skip; i++) whole.ReadLine();
        using var text = HasBackslashes ? new BackslashQuotes(whole) : whole;
        var options = new CsvReaderOptions
        {
            Separator = separator, HasHeader = false, TrimWhitespace = true, TrackLineNumbers = true, MaxRecordSize = SheetRow.BytesMax,
            OnMalformedRecord = OnMalformed,
        };
        using var csv = CsvReader.Create(text, options);
        while (Next(csv)) yield return new((int)csv.LineNumber + skip, CellsOf(csv));
    }

    /// <summary>
    /// True while a separator or quoting style is only being tried. Cell limits are then ignored, because a wrong separator can make a line one long cell.
    /// </summary>
    private bool IsTrial { get; init; }

    /// <summary>True if the file escapes quotes with a backslash.</summary>
    private bool HasBackslashes { get; init; }

    private void OnMalformed(CsvMalformedRecord record)
    {
        if (record.Reason == CsvMalformedReason.UnterminatedQuote && !IsTrial)
            throw new ImportException($"line {record.LineNumber + skip} has a quote that is never closed");
        if (record.Reason is CsvMalformedReason.UnterminatedQuote or CsvMalformedReason.TextAfterClosingQuote) _badQuoteLine ??= record.LineNumber + skip;
    }

    private Cell[] CellsOf(CsvReader csv)
    {
        if (csv.FieldCount > SheetRow.CellsMax && !IsTrial) throw new ImportException($"line {csv.LineNumber + skip} has more than {SheetRow.CellsMax} cells");
        string[] cells = csv.Current.ToArray();
        return !IsTrial && Array.Exists(cells, cell => cell.Length > Cell.UnitsMax) ? throw Cell.TooLong() : Array.ConvertAll(cells, cell => new Cell(cell));
    }

    private static bool Next(CsvReader csv)
    {
        try
        {
            return csv.Read();
        }
        catch (CsvFormatException failure)
        {
            if (failure.Message.Contains(nameof(CsvReaderOptions.MaxRecordSize), StringComparison.Ordinal))
                throw new ImportException($"line {failure.LineNumber} has more than {SheetRow.BytesMax >> 20} MiB");
            throw new ImportException($"it cannot be read as a table: {failure.Message}");
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static char DetectSeparator(TextFile file, int? header, bool hasBackslashes)
    {
        var best = (Share: 0.5, Width: 1, Separator: NoSeparator, Rows: Array.Empty<SheetRow>());
        foreach (char candidate in "\t;|,")
        {
            var trial = new CsvRows(file, candidate, 0) { IsTrial = true, HasBackslashes = hasBackslashes };
            SheetRow[] rows = [.. trial.Where(row => row.Filled > 0).Take(HeaderRow.RowsMax)];
            if (rows.GroupBy(row => row.Cells.Length).MaxBy(g => (g.Count(), g.Key)) is not { Key: > 1 } usual) continue;
            double share = (double)usual.Count() / rows.Length;
            if (share > best.Share || (share == best.Share && usual.Key > best.Width)) best = (share, usual.Key, candidate, rows);
        }
        return best.Separator is NoSeparator or '\t' || !IsPunctuation(file, best.Separator, best.Rows, header) ? best.Separator : NoSeparator;
    }

    // Returns true if the file has only one column, and `mark` is ordinary punctuation in its text instead of a separator.
    // An example is a line "todo" followed by "milk; eggs". In contrast, "People" followed by "id;name" is a title above two columns.
    private static bool IsPunctuation(TextFile file, char mark, SheetRow[] rows, int? header)
    {
        if (header > 0) return rows.Any(row => row.Line == header && row.Cells.Length == 1);
        int wide = Array.FindIndex(rows, row => row.Cells.Length > 1);
        if (wide == 0 || rows[wide].Line > rows[wide - 1].Line + 1) return false;
        char[] start = new char[ProseUnitsMax];
        using (var text = file.Open()) Array.Resize(ref start, text.ReadBlock(start));
        bool isProse = start.Zip(start.Skip(1)).All(pair => pair.First != mark || pair.Second == ' ');
        bool isRare = rows.All(row => row.Cells.Length <= 2) && 3 * rows.Count(row => row.Cells.Length == 1) > rows.Length;
        if (header == 0 || !(isProse || isRare)) return isProse || isRare;
        string cause = $"'{mark}' in line {rows[wide].Line} can be a part of a text, or stand between columns below a title";
        throw new ImportException(cause, nameof(ImportOptions.Header), $"{rows[0].Line} for one column", $"{rows[wide].Line} for several");
    }

    private const int ProseUnitsMax = 16_384;

    // The dummy separator for a file with a single column. This control character does not occur in normal text, so lines are not split, even at commas.
    private const char NoSeparator = '\u001f';
}
