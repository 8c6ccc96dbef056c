using System.Text;
using System.Text.Json;

namespace Hhs.Files;

/// <summary>An import file that can be opened repeatedly, because an import reads it several times.</summary>
/// <param name="Name">The file name, without its folder.</param>
/// <param name="Open">Opens the file at its start.</param>
internal sealed record SourceFile(string Name, Func<Stream> Open)
{
    /// <summary>Creates a source for a file on disk.</summary>
    public static SourceFile At(string path) =>
        new(Path.GetFileName(path), () => new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));

    /// <summary>Detects the file's format and scans the whole file.</summary>
    /// <param name="options">The import options.</param>
    /// <param name="valueName">The header that a one-column export of the target would have, such as "element" for a set. Null for a map.</param>
    /// <param name="cancel">Cancels the scan.</param>
    /// <param name="kindOf">Returns the type that the app expects in a column. Null if the app's item type is unknown.</param>
    /// <exception cref="ImportException">The file cannot be imported.</exception>
    public IImportSource Scan(ImportOptions options, string? valueName, CancellationToken cancel, Func<string, CellText.Kind?>? kindOf = null)
    {
        var format = options.Format ?? DetectFormat();
        if (format == FileFormat.Xlsx)
            return new Table(XlsxRows.Open(Open, options.Sheet, cancel), options, assumesDecimalPoint: false, valueName, kindOf, cancel);
        var text = new TextFile(Open, options.Encoding);
        if (format is FileFormat.Json or FileFormat.Jsonl) return new JsonSource(text, format == FileFormat.Jsonl, cancel);
        var (rows, separator) = CsvRows.Open(text, options.Separator ?? (options.Format == FileFormat.Tsv ? '\t' : null), options.Header);
        return new Table(rows, options, assumesDecimalPoint: separator == ',', valueName, kindOf, cancel) { ReaderNotes = rows.Notes };
    }

    private FileFormat DetectFormat()
    {
        byte[] start = new byte[StartBytes];
        using (var stream = Open()) Array.Resize(ref start, stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false));
        string text = Encoding.Latin1.GetString(start);
        if (text.StartsWith("PK", StringComparison.Ordinal))
        {
            if (text.Contains("opendocument", StringComparison.Ordinal)) throw new ImportException("it is an OpenDocument sheet: save it as .xlsx or .csv");
            return FileFormat.Xlsx;
        }
        // This is the signature of Excel files before 2007.
        if (text.StartsWith("\u00d0\u00cf\u0011\u00e0", StringComparison.Ordinal)) return FileFormat.Xlsx;
        string content = text.Replace("\0", "", StringComparison.Ordinal).TrimStart('\u00ef', '\u00bb', '\u00bf', '\u00ff', '\u00fe', ' ', '\t', '\r', '\n');
        foreach (var (begins, advice) in UnsupportedFormats) if (content.StartsWith(begins, StringComparison.Ordinal)) throw new ImportException(advice);
        return Path.GetExtension(Name).ToUpperInvariant() switch
        {
            ".JSON" => FileFormat.Json,
            ".JSONL" or ".NDJSON" => FileFormat.Jsonl,
            _ => IsJson(content) ? FileFormat.Json : FileFormat.Csv,
        };
    }

    // The signatures of unsupported file formats, each with advice for the user.
    private static readonly (string Begins, string What)[] UnsupportedFormats =
    [
        ("%PDF", "it is a PDF: export the table as .xlsx or .csv where it was made"),
        ("\u001f\u008b", "it is compressed: unpack it first, such as with gunzip"),
        ("<", "it is HTML or XML: open it with a spreadsheet, and save it as .xlsx or .csv"),
        ("BEGIN:VCARD", "it has contacts as vCards: export them as .csv, as most address books can"),
        ("BEGIN:VCALENDAR", "it is a calendar: export it as .csv, or open it with a program that can"),
        ("SQLite format 3", "it is a database. If 'hhs backup' has made it, 'hhs restore' puts that back"),
    ];

    // Returns true if the start of a file parses as JSON. Checking only for a leading bracket is not enough, because a CSV header can also begin with one.
    private static bool IsJson(string start)
    {
        if (!start.StartsWith('[') && !start.StartsWith('{')) return false;
        var lenient = new JsonReaderOptions { AllowMultipleValues = true, AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(start), isFinalBlock: false, new(lenient));
        try
        {
            while (reader.Read()) { }
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private const int StartBytes = 256;
}
