using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml;

namespace Hhs.Files;

/// <summary>Streaming XML reader for .xlsx workbooks. Only the shared strings and the cell formats are held in memory.</summary>
/// <remarks>
/// The third-party library behind <see cref="BinaryWorkbook"/> also reads .xlsx, but is not used for it.
/// That library does not report which cells are formulas.
/// A formula without a saved result would then look like an empty cell, and importing an empty cell deletes the stored value.
/// That library also buffers cells of any length, and converts text in date cells to dates.
/// This reader ignores XML namespaces, because Strict Open XML workbooks use different ones.
/// </remarks>
internal sealed partial class OpenXmlWorkbook : IWorkbook
{
    private readonly Dictionary<string, ZipArchiveEntry> _parts = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<(string Name, bool IsVisible, string Part)> _sheets = [];
    private readonly List<string> _sharedStrings = [];
    private readonly List<NumberFormat> _formats = [];
    private readonly StringBuilder _text = new();
    private readonly ZipArchive _zip;
    private bool _from1904, _recalculatesOnLoad;

    private OpenXmlWorkbook(ZipArchive zip)
    {
        _zip = zip;
        foreach (var part in zip.Entries) _parts.TryAdd(part.FullName.Replace('\\', '/'), part);
    }

    /// <summary>Opens an .xlsx workbook. Returns null if the workbook has another format.</summary>
    public static OpenXmlWorkbook? Open(Stream stream)
    {
        if (stream.ReadByte() != 'P') return null;
        var book = new OpenXmlWorkbook(new(stream, ZipArchiveMode.Read, leaveOpen: true));
        string main = book.Relations("").Find(r => r.Type == "officeDocument").Part ?? "xl/workbook.xml";
        if (book._parts.Values.Sum(part => part.Length) > BytesMax)
            throw new ImportException($"it unpacks to more than {BytesMax >> 30} GiB: save the sheet as .csv");
        if (!book._parts.ContainsKey(main) || !main.EndsWith(".xml", StringComparison.OrdinalIgnoreCase)) return null;
        book.ReadMain(main);
        return book;
    }

    /// <inheritdoc/>
    public IEnumerable<Sheet> Sheets => _sheets.Select(sheet =>
    {
        var merged = new List<MergedCells>();
        return new Sheet(sheet.Name, sheet.IsVisible, Rows(sheet.Part, merged), merged);
    });

    public void Dispose() => _zip.Dispose();

    private void ReadMain(string main)
    {
        var relations = Relations(main);
        using (var xml = Read(main))
        {
            while (Next(xml))
            {
                if (xml.LocalName == "sheet")
                {
                    var (name, isVisible) = (xml.GetAttribute("name") ?? "", xml.GetAttribute("state") is null or "visible");
                    while (xml.MoveToNextAttribute())
                    {
                        if (xml.LocalName != "id") continue;
                        if (relations.Find(r => r.Id == xml.Value) is { Type: "worksheet" } sheet) _sheets.Add((name, isVisible, sheet.Part));
                    }
                }
                else if (xml.LocalName == "workbookPr") _from1904 = IsTrue(xml.GetAttribute("date1904"));
                else if (xml.LocalName == "calcPr") _recalculatesOnLoad = IsTrue(xml.GetAttribute("fullCalcOnLoad"));
            }
        }
        if (relations.Find(r => r.Type == "sharedStrings").Part is { } texts && _parts.ContainsKey(texts))
        {
            using var xml = Read(texts, TextUnitsMax);
            while (Next(xml)) if (xml.LocalName == "si") _sharedStrings.Add(Text(xml, out _));
        }
        if (relations.Find(r => r.Type == "styles").Part is { } styles && _parts.ContainsKey(styles)) ReadFormats(styles);
    }

    private void ReadFormats(string part)
    {
        var known = new Dictionary<string, NumberFormat>(StringComparer.Ordinal);
        bool inCellFormats = false;
        using var xml = Read(part);
        while (Next(xml))
        {
            if (xml.LocalName == "numFmt") known[xml.GetAttribute("numFmtId") ?? ""] = new(xml.GetAttribute("formatCode"));
            else if (xml.LocalName == "xf" && inCellFormats)
            {
                string id = xml.GetAttribute("numFmtId") ?? "0";
                if (!known.TryGetValue(id, out var format))
                    known.Add(id, format = LocalBuiltInFormat(id) is { } local ? new(local) { IsLocal = true } : new(BuiltInFormat(id)));
                _formats.Add(format);
            }
            // Only the "xf" elements from "cellXfs" on are the formats of cells. Earlier "xf" elements belong to named styles, and are skipped.
            inCellFormats |= xml.LocalName == "cellXfs";
        }
    }

    private IEnumerable<SheetRow> Rows(string part, List<MergedCells> merged)
    {
        using var xml = Read(part);
        var cells = new List<Cell>();
        int row = 0, column = -1;
        while (Next(xml))
        {
            if (xml.LocalName == "row")
            {
                if (cells.Count > 0) yield return new(row, [.. cells]);
                cells.Clear();
                column = -1;
                row = int.TryParse(xml.GetAttribute("r"), CultureInfo.InvariantCulture, out int number) ? number : row + 1;
            }
            else if (xml.LocalName == "c")
            {
                column = ColumnOf(xml.GetAttribute("r")) ?? column + 1;
                if (CellOf(xml) is not { } cell) continue;
                if (column >= SheetRow.CellsMax) throw new ImportException($"line {row} has more than {SheetRow.CellsMax} cells");
                while (cells.Count <= column) cells.Add(new(""));
                cells[column] = cell;
            }
            else if (xml.LocalName == "mergeCell" && xml.GetAttribute("ref")?.Split(':') is [var first, var last])
            {
                if (RowOf(first) < RowOf(last) && merged.Count < MergedMax) merged.Add(new(RowOf(first), RowOf(last), ColumnOf(first) ?? 0));
            }
        }
        if (cells.Count > 0) yield return new(row, [.. cells]);
    }

    private Cell? CellOf(XmlReader xml)
    {
        string? type = xml.GetAttribute("t");
        var format = ItemAt(_formats, xml.GetAttribute("s")) ?? General;
        string text = Text(xml, out bool isFormula);
        // Some programs write formulas without a result, or with 0 as the result, and expect the spreadsheet to calculate them on opening.
        bool lacksResult = text.Length == 0 || (text == "0" && _recalculatesOnLoad);
        if (isFormula && type != "str" && lacksResult) return Cell.NotCalculated;
        if (text.Length == 0) return null;
        return type switch
        {
            "s" => new Cell(ItemAt(_sharedStrings, text) ?? throw new InvalidDataException("a cell has a text that is not there")),
            "b" => IsTrue(text) ? new("true", true) : new("false", false),
            "d" => format.Show(text),
            null or "n" when double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double value) => format.Show(value, _from1904),
            _ => new(text),
        };
    }

    // Returns the item whose index is given as text, or null if the index is invalid.
    // A workbook's cells refer to their format and their shared string by such an index.
    private static T? ItemAt<T>(List<T> items, string? number) where T : class =>
        int.TryParse(number, CultureInfo.InvariantCulture, out int at) && at >= 0 && at < items.Count ? items[at] : null;

    // Returns an element's text, without phonetic hints and without the formula's source.
    private string Text(XmlReader xml, out bool isFormula)
    {
        isFormula = false;
        if (xml.IsEmptyElement) return "";
        _text.Clear();
        int depth = xml.Depth;
        bool isText = false, isPhonetic = false;
        while (Step(xml) && xml.Depth > depth)
        {
            if (xml.NodeType is XmlNodeType.Element or XmlNodeType.EndElement)
            {
                bool begins = xml.NodeType == XmlNodeType.Element && !xml.IsEmptyElement;
                if (xml.LocalName is "t" or "v") isText = begins;
                else if (xml.LocalName == "rPh") isPhonetic = begins;
                isFormula |= xml.LocalName == "f";
            }
            else if (isText && !isPhonetic) _text.Append(xml.Value);
            if (_text.Length > Cell.UnitsMax) throw Cell.TooLong();
        }
        string text = _text.ToString();
        return text.Contains("_x", StringComparison.Ordinal) ? Escaped().Replace(text, Unescaped) : text;

        static string Unescaped(Match escape) =>
            ((char)int.Parse(escape.Groups["code"].ValueSpan, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)).ToString();
    }

    // Advances to the next element. Returns false at the end of the document.
    private static bool Next(XmlReader xml)
    {
        while (Step(xml)) if (xml.NodeType == XmlNodeType.Element) return true;
        return false;
    }

    private static bool Step(XmlReader xml)
    {
        if (!xml.Read()) return false;
        if (xml.Depth > DepthMax) throw new InvalidDataException("its elements are nested too deeply");
        return true;
    }

    private XmlReader Read(string part, long unitsMax = 0) => XmlReader.Create(
        BoundedStream.Xml(_parts.TryGetValue(part, out var entry) ? entry.Open() : throw new InvalidDataException($"it has no {part}")),
        new() { MaxCharactersInDocument = unitsMax, CloseInput = true, IgnoreComments = true, IgnoreProcessingInstructions = true });

    // Returns the links from one file in the workbook's zip archive to its other files. Open XML calls these files parts, and the links relationships.
    private List<(string Id, string Type, string Part)> Relations(string part)
    {
        int name = part.LastIndexOf('/') + 1;
        var all = new List<(string, string, string)>();
        if (!_parts.ContainsKey($"{part[..name]}_rels/{part[name..]}.rels")) return all;
        using var xml = Read($"{part[..name]}_rels/{part[name..]}.rels");
        while (Next(xml))
        {
            if (xml.GetAttribute("Id") is { } id && xml.GetAttribute("Type") is { } type && xml.GetAttribute("Target") is { } target)
                all.Add((id, type[(type.LastIndexOf('/') + 1)..], target.StartsWith('/') ? target[1..] : part[..name] + target));
        }
        return all;
    }

    private static int? ColumnOf(string? at)
    {
        int column = 0;
        foreach (char letter in at ?? "")
        {
            if (!char.IsAsciiLetter(letter)) break;
            column = Math.Min((column * 26) + (letter & 31), SheetRow.CellsMax + 1);
        }
        return column == 0 ? null : column - 1;
    }

    private static int RowOf(string at) =>
        int.TryParse(at.AsSpan().TrimStart("ABCDEFGHIJKLMNOPQRSTUVWXYZ"), CultureInfo.InvariantCulture, out int row) ? row : 0;

    private static bool IsTrue(string? text) => text is "1" or "true";

    // Returns a built-in format, which a workbook uses without declaring it. The ids from 27 to 36 and from 50 to 58 are East Asian dates.
    private static string? BuiltInFormat(string id) => id switch
    {
        "14" or "15" or "16" or "17" or "27" or "28" or "29" or "30" or "31" or "36" or "50" or "51" or "52" or "53" or "54" or "57" or "58" => "d",
        "18" or "20" => "h:mm",
        "19" or "21" => "h:mm:ss",
        "22" => "d h:mm",
        "45" => "mm:ss",
        "46" => "[h]:mm:ss",
        "47" => "mm:ss.0",
        _ => null,
    };

    // Returns the format string for a built-in Excel format id whose meaning depends on the spreadsheet's language, or null.
    // The ids below 71 are East Asian formats, and the others are Thai.
    private static string? LocalBuiltInFormat(string id) => id switch
    {
        "32" or "75" => "h:mm",
        "33" or "76" => "h:mm:ss",
        "34" or "35" or "55" or "56" or "77" => "d h:mm",
        "71" or "72" or "73" or "74" or "81" => "d",
        "78" => "mm:ss",
        "79" => "[h]:mm:ss",
        "80" => "mm:ss.0",
        _ => null,
    };

    private static readonly NumberFormat General = new(null);

    private const long BytesMax = 2L << 30;
    private const long TextUnitsMax = 256 << 20;
    private const int DepthMax = 64;
    private const int MergedMax = 1 << 20;

    [GeneratedRegex("_x(?<code>[0-9A-Fa-f]{4})_", RegexOptions.ExplicitCapture)]
    private static partial Regex Escaped();
}
