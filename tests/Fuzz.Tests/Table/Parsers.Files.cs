using System.IO.Compression;
using Hhs.Files;
using Hhs.Files.Tests.Reading;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfFiles() =>
    [
        new("number", ["NumberSpelling.TryRead"], () => Texts("1,234.50", "1.234,50", "1'234.50", "(12)", "12-", "1.2E+03", "０", "−5", "0.001"), bytes =>
        {
            string text = Text(bytes);
            NumberSpelling.HasUnit(text);
            NumberSpelling.WithoutUnit(text);
            ValueLikeText.Is(text);
            RoundedCode.IsRoundingOf(text, 1);
            NumberSpelling.TryRead(text, ',', out _);
            return NumberSpelling.TryRead(text, '.', out double value) ? Reading.Taken(() => Utf8(NumberSpelling.Write(value, '.')), $"{value == Math.Floor(value)}") : Reading.No;
        }) { BytesPerByte = 200 },
        new("date", ["DateSpelling.Read"], () => Texts("2024-12-31", "31.12.2024 08:30", "12/31/24, 5:07 PM", "31 Dec 2024", "Dec 31, 2024", "2024-12-31T14:30:00.5+01:00"), bytes =>
        {
            string text = Text(bytes);
            DateSpelling.CanBeVersion(text);
            DateSpelling.Read(text, dayFirst: false);
            return DateSpelling.Read(text, dayFirst: true) is { } date ? Reading.Taken(() => Utf8(date), $"{date.Length}") : Reading.No;
        }) { BytesPerByte = 400 },
        new("cell", ["CellText.Read"], () => Texts("'=1", "a", "true", "[1,2]", "{\"a\":1}", " x ", "''"), bytes =>
        {
            string text = Text(bytes);
            CellText.Of(text);
            CellText.ParseBoolean(text);
            CellText.ParseJson(text);
            string read = CellText.Read(text);
            return Reading.Taken(() => Utf8(CellText.Write(read)));
        }) { BytesPerByte = 400 },
        new("cell-format", ["NumberFormat.Show"], () => Texts("General", "m/d/yy h:mm", "0.00", "#,##0.00 \"kr\"", "00000", "[<=9999999]000-0000;(000) 000-0000", "[h]:mm:ss", "yyyy\\-mm\\-dd"), bytes =>
        {
            var format = new NumberFormat(Text(bytes));
            foreach (double value in (double[])[0, -1, 12345.678, 45_000.5, 1e300, 5551234567]) format.Show(value);
            format.Show("2024-12-31T08:30:00");
            return Reading.Taken();
        }) { BytesFree = 1 << 20, Pace = 10_000 },
        OfTable("csv", "a.csv", "id,name,price,paid,due\n1,Ann,1.5,true,2024-12-31\n2,\"Bob, jr\",12.25,false,2025-01-02\n", "sep=;\na;b\n1,5;\"x\ny\"\n"),
        OfTable("json-file", "a.json", "[{\"id\":1,\"name\":\"Ann\",\"tags\":[1,null]},\n{\"id\":2,\"name\":\"Bob\",\"price\":1e3}]", "{\"a\":{\"b\":1}}"),
        OfTable("json-lines", "a.jsonl", "{\"id\":1,\"name\":\"Ann\",\"tags\":[1,null]}\n{\"id\":2,\"name\":\"Bob\",\"price\":1e3}\n"),
        new("workbook", [], () => [Book.ToBytes(), new Workbook(("A", false, [["id"], [1.5]])) { IsStrict = true }.ToBytes()], bytes => ReadTable("a.xlsx", bytes)) { BytesPerByte = 4_000, BytesFree = 8 << 20, Pace = 1_000 },
        // What is in the zip is compressed and has a checksum: these get past both.
        .. ((string[])["xl/worksheets/sheet1.xml", "xl/styles.xml", "xl/workbook.xml", "xl/_rels/workbook.xml.rels"]).Select(part =>
            new Parser($"workbook-{Path.GetFileNameWithoutExtension(part)}", [], () => [PartOf(Book.ToBytes(), part)], bytes => ReadTable("a.xlsx", WithPart(Book.ToBytes(), part, bytes))) { BytesPerByte = 4_000, BytesFree = 8 << 20, Pace = 500 }),
        new("archive", [], () => Texts("{\"hhs-archive\":2}\n[\"entry\",1]\n", "1\n\n2\n"), bytes =>
        {
            var lines = new ArchiveLines(new MemoryStream(bytes));
            int count = 0;
            try
            {
                while (lines.NextAsync(default).AsTask().GetAwaiter().GetResult() is not null) count++;
                return Reading.Taken(null, $"{Math.Min(count, 100)}");
            }
            catch (InvalidDataException refused)
            {
                return Reading.Refused(refused.Message);
            }
        }) { BytesPerByte = 400, BytesFree = 128 << 10 },
    ];

    private static readonly Workbook Book = new(
        ("A", false, [["id", "name", "due"], [1, "Ann", new DateTime(2024, 12, 31)], [2.5, "Bob", new Workbook.Formula("3")], [new Workbook.Shown(7, "00000"), true, new Workbook.Error()]]), ("B", true, [["x"]]));

    private static Parser OfTable(string name, string file, params string[] seeds) => new(name, [], () => Texts(seeds), bytes => ReadTable(file, bytes)) { BytesPerByte = 4_000, BytesFree = 4 << 20, Pace = 4_000 };

    private static Reading ReadTable(string name, byte[] bytes)
    {
        try
        {
            var source = new SourceFile(name, () => new MemoryStream(bytes)).Scan(new(), bytes.Length % 2 == 0 ? null : "element", CancellationToken.None);
            int rows = 0, problems = 0;
            foreach (var row in source.Rows())
            {
                rows++;
                if (row.Problem is not null) problems++;
                else if (row.AsValue is null && row.Fields is null) return Reading.Refused("");
            }
            return Reading.Taken(null, $"{Math.Min(rows, 10)} {Math.Min(problems, 5)} {source.Notes.Count()}");
        }
        catch (ImportException refused)
        {
            return Reading.Refused(refused.Cause);
        }
    }

    private static byte[] PartOf(byte[] book, string part)
    {
        using var zip = new ZipArchive(new MemoryStream(book));
        using var bytes = new MemoryStream();
        using var from = zip.GetEntry(part)!.Open();
        from.CopyTo(bytes);
        return bytes.ToArray();
    }

    private static byte[] WithPart(byte[] book, string part, byte[] bytes)
    {
        using var changed = new MemoryStream();
        changed.Write(book);
        using (var zip = new ZipArchive(changed, ZipArchiveMode.Update, leaveOpen: true))
        {
            zip.GetEntry(part)!.Delete();
            using var to = zip.CreateEntry(part, CompressionLevel.NoCompression).Open();
            to.Write(bytes);
        }
        return changed.ToArray();
    }
}
