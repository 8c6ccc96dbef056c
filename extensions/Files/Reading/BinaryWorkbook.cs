using System.Globalization;
using System.Text;
using ExcelDataReader;

namespace Hhs.Files;

/// <summary>Reader for binary workbooks: .xls files of Excel before 2007, and .xlsb files.</summary>
internal sealed class BinaryWorkbook(Stream stream) : IWorkbook
{
    // ExcelDataReader requires the legacy code pages for every file, even if the file does not use them.
    static BinaryWorkbook() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    private readonly IExcelDataReader _book = ExcelReaderFactory.CreateReader(stream, new() { LeaveOpen = true });
    private readonly Dictionary<string, NumberFormat> _formats = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public IEnumerable<Sheet> Sheets
    {
        get
        {
            do yield return new(_book.Name, _book.VisibleState == "visible", Rows(), [.. Merged()]);
            while (_book.NextResult());
        }
    }

    // Returns the merged ranges that span several rows. Ranges within a single row do not affect the import.
    private IEnumerable<MergedCells> Merged() =>
        (_book.MergeCells ?? []).Where(m => m.FromRow < m.ToRow).Select(m => new MergedCells(m.FromRow + 1, m.ToRow + 1, m.FromColumn));

    public void Dispose() => _book.Dispose();

    private IEnumerable<SheetRow> Rows()
    {
        for (int row = 1; _book.Read(); row++) yield return new(row, [.. Enumerable.Range(0, _book.FieldCount).Select(CellOf)]);
    }

    private Cell CellOf(int at) => _book.GetValue(at) switch
    {
        null => new(_book.GetCellError(at) is null ? "" : "#N/A"),
        bool boolean => new(boolean ? "true" : "false", boolean),
        DateTime date => Format(at).Show(date),
        DateTimeOffset date => Format(at).Show(date.DateTime),
        TimeSpan time => Format(at).Show(time.TotalDays),
        string text => new(text),
        var number => Format(at).Show(Convert.ToDouble(number, CultureInfo.InvariantCulture)),
    };

    private NumberFormat Format(int at)
    {
        string format = _book.GetNumberFormatString(at) ?? "";
        if (!_formats.TryGetValue(format, out var known)) _formats.Add(format, known = new(format));
        return known;
    }
}
