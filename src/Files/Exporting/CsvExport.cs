using CsvHelper;
using Hhs.Actors.Collections;
using Hhs.Files.Spelling;
using Hhs.Files.Writing;
using Hhs.Model.Json;

namespace Hhs.Files.Exporting;

/// <summary>CSV writer. A spreadsheet opens each string as text, even if it looks like a formula, and importing the file yields the same rows.</summary>
internal sealed class CsvExport(ExportRows rows, char separator, char decimalMark)
{
    // The types found in a column. They decide how the column's strings are escaped.
    private sealed class Column
    {
        public bool HasValues { get; set; }

        public bool HasTexts { get; set; }
    }

    private readonly SortedDictionary<string, Column> _columns = new(StringComparer.Ordinal);
    private readonly Column _singleColumn = new();
    private readonly bool _isMap = rows.ValueName is null;

    public async Task<int> WriteAsync(TextWriter to, CancellationToken cancel)
    {
        bool areMaps = true;
        await foreach (var row in rows.Read().WithCancellation(cancel).ConfigureAwait(false))
        {
            areMaps &= row is Literal.Map { Count: > 0 } map && map.Entries.ToArray().All(e => e.Key.Length > 0 && !e.Key.Any(char.IsControl));
            Scan(_singleColumn, row);
            if (areMaps) foreach (var (name, value) in ((Literal.Map)row).Entries.ToArray()) Scan(ColumnOf(name), value);
        }
        bool isTable = _isMap || (areMaps && _columns.Count > 1);
        // A single column of strings such as 1.10 is written as text, except in a log that also has numbers.
        // In a set, 1.10 and 1.1 would otherwise be imported as one element.
        _singleColumn.HasTexts |= !_singleColumn.HasValues || rows.ValueName != LogWriter.RecordColumn;
        var csv = CsvWriter.Create(to, new() { Separator = separator, WriteByteOrderMark = false }, leaveOpen: true);
        await using (csv.ConfigureAwait(false))
        {
            // The key column comes first, because readers expect it there.
            var keyFirst = _columns.Keys.OrderBy(name => MapWriter.IsKey(name) ? 0 : 1);
            string[] names = isTable ? [.. keyFirst] : [rows.ValueName!];
            if (names.Length == 0) names = [MapWriter.KeyColumn];
            foreach (string name in names) Write(csv, CellText.Write(name));
            await csv.EndRecordAsync(cancel).ConfigureAwait(false);
            int count = 0;
            await foreach (var row in rows.Read().WithCancellation(cancel).ConfigureAwait(false))
            {
                if (isTable) foreach (string name in names) Write(csv, Cell(_columns[name], ((Literal.Map)row)[name]));
                else Write(csv, Cell(_singleColumn, row));
                await csv.EndRecordAsync(cancel).ConfigureAwait(false);
                count++;
            }
            return count;
        }
    }

    private Column ColumnOf(string name)
    {
        if (!_columns.TryGetValue(name, out var column)) _columns.Add(name, column = new());
        return column;
    }

    private void Scan(Column column, Literal value)
    {
        if (value is Literal.String text) column.HasTexts |= !IsDecimal(text);
        else if (!(_isMap && value.Equals(ItemJson.Null))) column.HasValues = true;
    }

    private string Cell(Column column, Literal? value) => value switch
    {
        null => "",
        _ when _isMap && value.Equals(ItemJson.Null) => "",
        Literal.Boolean boolean => boolean.Value ? "true" : "false",
        Literal.Number number => NumberSpelling.Write(number.Value, decimalMark),
        Literal.String text when !column.HasTexts && IsDecimal(text) => NumberSpelling.Write(text.Value, decimalMark),
        // If a column also has other types, every string gets an apostrophe, so that the import can tell the strings apart.
        Literal.String text => column.HasValues ? CellText.Mark + text.Value : CellText.Write(text.Value),
        _ => value.ToString(),
    };

    // A decimal property stores 1.10 as a string and 1.25 as a number. See ItemJson.
    private static bool IsDecimal(Literal.String text) => NumberSpelling.ParseStoredDecimal(text.Value) is not null;

    // Also quotes a cell with any character that another program or the import could mistake for the separator.
    private static void Write(CsvWriter csv, string cell)
    {
        bool needsQuotes = cell.AsSpan().ContainsAny(",;|\t") || cell is [' ', ..] or [.., ' '];
        csv.WriteField(cell, needsQuotes ? CsvQuoting.Always : CsvQuoting.WhenNeeded);
    }
}
