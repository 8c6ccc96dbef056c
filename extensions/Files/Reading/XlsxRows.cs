using System.Collections;
using System.Xml;
using ExcelDataReader.Exceptions;

namespace Hhs.Files;

/// <summary>The rows of one workbook sheet as a user sees them. A merged cell is repeated in each of its rows.</summary>
/// <param name="open">Opens the workbook.</param>
/// <param name="sheet">The sheet's name.</param>
internal sealed class XlsxRows(Func<Stream> open, string sheet) : IEnumerable<SheetRow>
{
    private readonly Dictionary<(int Line, int Column), int> _merged = [];
    private int _width;

    /// <summary>Opens the named sheet. Without a name, opens the only visible sheet that has a table.</summary>
    public static XlsxRows Open(Func<Stream> open, string? requested, CancellationToken cancel)
    {
        var sheets = Read(open, book => book.Sheets.Where(s => s.IsVisible || string.Equals(s.Name, requested, StringComparison.OrdinalIgnoreCase)).Select(s =>
        {
            int[] filled = [.. s.Rows.Select(row => row.Filled).Where(cells => cells > 0).Take(HeaderRow.RowsMax)];
            return (s.Name, HasRows: filled.Length > 0, IsTable: filled.Count(cells => cells > 1) > 1);
        })).Where(s => s.HasRows).ToList();
        if (sheets.Count == 0) throw new ImportException("there is nothing in it");
        var candidates = sheets;
        if (requested is not null) candidates = sheets.FindAll(s => string.Equals(s.Name, requested, StringComparison.OrdinalIgnoreCase));
        else if (sheets.Exists(s => s.IsTable)) candidates = sheets.FindAll(s => s.IsTable);
        if (candidates.Count != 1)
        {
            string cause = requested is null ? "it has several sheets with tables" : $"it has no sheet '{requested}', or nothing is in it";
            var choices = candidates.Count == 0 ? sheets : candidates;
            throw new ImportException(cause, nameof(ImportOptions.Sheet), [.. choices.Select(s => s.Name)]);
        }
        var rows = new XlsxRows(open, candidates[0].Name);
        rows.Scan(cancel);
        return rows;
    }

    public IEnumerator<SheetRow> GetEnumerator()
    {
        var mergedValues = new Dictionary<int, (Cell Cell, int LastLine)>();
        foreach (var (line, found) in Read(open, book => book.Sheets.First(s => s.Name == sheet).Rows))
        {
            if (found.All(c => c.IsEmpty)) continue;   // Skip empty rows. A row also looks empty if its cells are merged with those of the row above.
            var cells = found;
            if (cells.Length < _width) Array.Resize(ref cells, _width);
            for (int i = 0; i < cells.Length; i++)
            {
                if (cells[i].Text is null) cells[i] = new("");
                if (cells[i] == Cell.NotCalculated)
                {
                    string place = $"line {line}, column {HeaderRow.Letter(i)}";
                    throw new ImportException($"{place} has a formula that was never calculated: open the file in a spreadsheet, and save it there");
                }
                if (_merged.TryGetValue((line, i), out int last)) mergedValues[i] = (cells[i], last);
            }
            foreach (var (column, (cell, last)) in mergedValues) if (line <= last) cells[column] = cell;
            yield return new(line, cells);
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // Reads the whole sheet once, because its width and its merged cells are known only at the end.
    private void Scan(CancellationToken cancel)
    {
        var merged = Read(open, book => book.Sheets.Where(s => s.Name == sheet).Take(1).Select(s =>
        {
            foreach (var row in s.Rows)
            {
                cancel.ThrowIfCancellationRequested();
                _width = Math.Max(_width, row.Width);
            }
            return s.Merged;
        })).Single();
        foreach (var (first, last, column) in merged) if (column < _width) _merged[(first, column)] = last;
    }

    private static IEnumerable<T> Read<T>(Func<Stream> open, Func<IWorkbook, IEnumerable<T>> select)
    {
        using var stream = open();
        using var book = TranslateErrors(() => OpenXmlWorkbook.Open(stream) ?? (IWorkbook)new BinaryWorkbook(stream));
        using var all = TranslateErrors(() => select(book).GetEnumerator());
        while (TranslateErrors(all.MoveNext)) yield return all.Current;
    }

    private static T TranslateErrors<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidPasswordException)
        {
            throw new ImportException("it has a password: save it without one");
        }
        catch (Exception failure) when (IndicatesDamage(failure))
        {
            throw new ImportException($"it is not a readable workbook ({failure.Message.TrimEnd('.')}): save it again as .xlsx or .csv");
        }
    }

    private static bool IndicatesDamage(Exception failure) => failure
        is ExcelReaderException or InvalidDataException or XmlException or FormatException or OverflowException
        or InvalidOperationException or NotSupportedException or ArgumentException or IndexOutOfRangeException;
}
