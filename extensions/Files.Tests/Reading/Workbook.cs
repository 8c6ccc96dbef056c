using System.Globalization;
using System.IO.Compression;
using System.Security;

namespace Hhs.Files.Tests.Reading;

/// <summary>A small workbook, as a spreadsheet stores one.</summary>
/// <param name="Sheets">Names, whether they are hidden, and rows of cells: texts, numbers, truths, dates, null for none, and the records below.</param>
internal sealed record Workbook(params (string Name, bool IsHidden, object?[][] Rows)[] Sheets)
{
    /// <summary>A number, or a text, in a cell with a format.</summary>
    public sealed record Shown(object Value, string Format);

    /// <summary>A number in a cell whose format the workbook has only the id of.</summary>
    public sealed record BuiltIn(double Value, int Id);

    /// <summary>A date or time as strict workbooks have it.</summary>
    public sealed record Iso(string Value, string Format);

    /// <summary>A formula with what the file has as its result; null for nothing.</summary>
    public sealed record Formula(string? Result);

    /// <summary>A formula that could not be computed.</summary>
    public sealed record Error;

    /// <summary>Whether dates are counted from 1904, as old Macs did.</summary>
    public bool From1904 { get; init; }

    /// <summary>Whether it is saved as "Strict Open XML".</summary>
    public bool IsStrict { get; init; }

    /// <summary>Whether the spreadsheet that opens it has to calculate all formulas.</summary>
    public bool IsCalculatedLater { get; init; }

    /// <summary>Cells of each sheet that are shown as one, such as A1:A2.</summary>
    public string[] Merged { get; init; } = [];

    private readonly List<string> _formats = ["General", "m/d/yy h:mm"];

    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            Add(zip, "[Content_Types].xml", $"""<Types xmlns="{Package}/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/xml"/></Types>""");
            Add(zip, "_rels/.rels", Relations(("officeDocument", "xl/workbook.xml")));
            Add(zip, "xl/workbook.xml", $"""<workbook xmlns="{Main}" xmlns:r="{Office}"><workbookPr date1904="{(From1904 ? 1 : 0)}"/><sheets>{string.Concat(Sheets.Select((s, i) => $"""<sheet name="{s.Name}" sheetId="{i + 1}" state="{(s.IsHidden ? "hidden" : "visible")}" r:id="rId{i + 1}"/>"""))}</sheets><calcPr fullCalcOnLoad="{(IsCalculatedLater ? 1 : 0)}"/></workbook>""");
            Add(zip, "xl/_rels/workbook.xml.rels", Relations([.. Sheets.Select((_, i) => ("worksheet", $"worksheets/sheet{i + 1}.xml")), ("styles", "styles.xml")]));
            foreach (var (i, sheet) in Sheets.Index()) Add(zip, $"xl/worksheets/sheet{i + 1}.xml", $"""<worksheet xmlns="{Main}"><sheetData>{string.Concat(sheet.Rows.Select(Row))}</sheetData>{(Merged.Length == 0 ? "" : $"<mergeCells>{string.Concat(Merged.Select(m => $"<mergeCell ref=\"{m}\"/>"))}</mergeCells>")}</worksheet>""");
            Add(zip, "xl/styles.xml", $"""<styleSheet xmlns="{Main}"><numFmts>{string.Concat(_formats.Select((f, i) => $"<numFmt numFmtId=\"{170 + i}\" formatCode=\"{SecurityElement.Escape(f)}\"/>"))}</numFmts><cellStyleXfs><xf numFmtId="0"/></cellStyleXfs><cellXfs>{string.Concat(_formats.Select((f, i) => $"<xf numFmtId=\"{(f is ['i', 'd', .. var id] ? id : $"{170 + i}")}\"/>"))}</cellXfs></styleSheet>""");
        }
        return bytes.ToArray();
    }

    private string Row(object?[] cells, int row) => $"""<row r="{row + 1}">{string.Concat(cells.Select((cell, i) => Cell($"{(char)('A' + i)}{row + 1}", cell)))}</row>""";

    private string Cell(string at, object? value) => value switch
    {
        null => "",
        bool truth => $"""<c r="{at}" t="b"><v>{(truth ? 1 : 0)}</v></c>""",
        Shown { Value: string text } shown => $"""<c r="{at}" s="{Style(shown.Format)}" t="inlineStr"><is><t>{text}</t></is></c>""",
        BuiltIn built => Cell(at, new Shown(built.Value, $"id{built.Id}")),
        Iso iso => $"""<c r="{at}" s="{Style(iso.Format)}" t="d"><v>{iso.Value}</v></c>""",
        Shown shown => string.Create(CultureInfo.InvariantCulture, $"""<c r="{at}" s="{Style(shown.Format)}"><v>{shown.Value}</v></c>"""),
        Formula formula => $"""<c r="{at}"><f>B2*2</f>{(formula.Result is null ? "" : $"<v>{formula.Result}</v>")}</c>""",
        DateTime date when IsStrict => string.Create(CultureInfo.InvariantCulture, $"""<c r="{at}" s="1" t="d"><v>{date:s}</v></c>"""),
        DateTime date => string.Create(CultureInfo.InvariantCulture, $"""<c r="{at}" s="1"><v>{date.ToOADate() - (From1904 ? 1462 : 0)}</v></c>"""),
        Error => $"""<c r="{at}" t="e"><v>#DIV/0!</v></c>""",
        string text => $"""<c r="{at}" t="inlineStr"><is><t xml:space="preserve">{SecurityElement.Escape(text)}</t></is></c>""",
        _ => string.Create(CultureInfo.InvariantCulture, $"""<c r="{at}"><v>{value}</v></c>"""),
    };

    private int Style(string format)
    {
        if (!_formats.Contains(format)) _formats.Add(format);
        return _formats.IndexOf(format);
    }

    private string Relations(params (string Kind, string Target)[] all) =>
        $"""<Relationships xmlns="{Package}/relationships">{string.Concat(all.Select((r, i) => $"""<Relationship Id="rId{i + 1}" Type="{Office}/{r.Kind}" Target="{r.Target}"/>"""))}</Relationships>""";

    private static void Add(ZipArchive zip, string name, string xml)
    {
        using var to = new StreamWriter(zip.CreateEntry(name).Open());
        to.Write(xml);
    }

    // Names of the format, and no addresses.
    private const string Schemas = "http" + "://schemas.openxmlformats.org";
    private const string Strict = "http" + "://purl.oclc.org/ooxml";
    private const string Package = $"{Schemas}/package/2006";

    private string Main => IsStrict ? $"{Strict}/spreadsheetml/main" : $"{Schemas}/spreadsheetml/2006/main";

    private string Office => IsStrict ? $"{Strict}/officeDocument/relationships" : $"{Schemas}/officeDocument/2006/relationships";
}
