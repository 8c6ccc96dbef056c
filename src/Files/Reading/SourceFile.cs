using System.Text;
using System.Text.Json;
using Hhs.Files.Spelling;

namespace Hhs.Files.Reading;

/// <summary>A file that is read from its beginning as often as it takes.</summary>
/// <param name="Name">What it is called, without its folder.</param>
/// <param name="Open">Opens it.</param>
internal sealed record SourceFile(string Name, Func<Stream> Open)
{
    /// <summary>A file on the disk.</summary>
    public static SourceFile At(string path) =>
        new(Path.GetFileName(path), () => new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));

    /// <summary>Finds out what the file is, and looks at all of it.</summary>
    /// <param name="options">What somebody has decided.</param>
    /// <param name="valueName">What the only column of such an object's export is called; null for a map.</param>
    /// <param name="cancel">Ends it.</param>
    /// <param name="kindOf">What an app takes the cells of a column for; null where that is not known.</param>
    /// <exception cref="ImportException">It cannot be taken.</exception>
    public IImportSource Look(ImportOptions options, string? valueName, CancellationToken cancel, Func<string, CellText.Kind?>? kindOf = null)
    {
        var format = options.Format ?? Find();
        if (format == FileFormat.Xlsx) return new Table(XlsxRows.Open(Open, options.Sheet, cancel), options, hasPoint: false, valueName, kindOf, cancel);
        var text = new TextFile(Open, options.Encoding);
        if (format is FileFormat.Json or FileFormat.Jsonl) return new JsonSource(text, format == FileFormat.Jsonl, cancel);
        var (rows, separator) = CsvRows.Open(text, options.Separator ?? (options.Format == FileFormat.Tsv ? '\t' : null), options.Header);
        return new Table(rows, options, hasPoint: separator == ',', valueName, kindOf, cancel) { NotesOfFile = rows.Notes };
    }

    private FileFormat Find()
    {
        byte[] start = new byte[StartBytes];
        using (var stream = Open()) Array.Resize(ref start, stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false));
        string text = Encoding.Latin1.GetString(start);
        if (text.StartsWith("PK", StringComparison.Ordinal))
        {
            if (text.Contains("opendocument", StringComparison.Ordinal)) throw new ImportException("it is an OpenDocument sheet: save it as .xlsx or .csv");
            return FileFormat.Xlsx;
        }
        if (text.StartsWith("\u00d0\u00cf\u0011\u00e0", StringComparison.Ordinal)) return FileFormat.Xlsx;   // of Excel before 2007
        string content = text.Replace("\0", "", StringComparison.Ordinal).TrimStart('\u00ef', '\u00bb', '\u00bf', '\u00ff', '\u00fe', ' ', '\t', '\r', '\n');
        foreach (var (begins, what) in Others) if (content.StartsWith(begins, StringComparison.Ordinal)) throw new ImportException(what);
        return Path.GetExtension(Name).ToUpperInvariant() switch
        {
            ".JSON" => FileFormat.Json,
            ".JSONL" or ".NDJSON" => FileFormat.Jsonl,
            _ => IsJson(content) ? FileFormat.Json : FileFormat.Csv,
        };
    }

    // How files begin that are no tables, and what to do with them.
    private static readonly (string Begins, string What)[] Others =
    [
        ("%PDF", "it is a PDF: export the table as .xlsx or .csv where it was made"),
        ("\u001f\u008b", "it is compressed: unpack it first, such as with gunzip"),
        ("<", "it is HTML or XML: open it with a spreadsheet, and save it as .xlsx or .csv"),
        ("BEGIN:VCARD", "it has contacts as vCards: export them as .csv, as most address books can"),
        ("BEGIN:VCALENDAR", "it is a calendar: export it as .csv, or open it with a program that can"),
        ("SQLite format 3", "it is a database. If 'hhs backup' has made it, 'hhs restore' puts that back"),
    ];

    // Names of columns can stand in brackets, too.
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
