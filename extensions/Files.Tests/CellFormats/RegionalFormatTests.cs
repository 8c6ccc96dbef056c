using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Files.Tests.Spelling;

/// <summary>Numbers, amounts, dates, times and codes as spreadsheets, banks, shops and offices write them, country by country.</summary>
/// <remarks>
/// The table was written from a language model's knowledge, and not from real files. No row has a source.
/// Each row is a column of a file. It comes in as a person reads it, or stays text with a note, or is refused with the option that decides.
/// </remarks>
public sealed class RegionalFormatTests : Scratch
{
    private static readonly ImportOptions Amounts = new() { Number = ["x"] };

    private static readonly Row[] Table =
    [
        Reads("US spreadsheet", "1,234.50|-12|(45.10)", 1234.5, -12, -45.1),
        Reads("US shop, prices as typed", "12.50|3.5|7.25", 12.5, 3.5, 7.25),
        Reads("US bank", "+1,200.00|-3.25", 1200, -3.25),
        Reads("US shares", "+5|-3", 5, -3),
        Reads("US dates", "12/31/2024|1/2/2025", "2024-12-31", "2025-01-02"),
        Reads("US short dates", "12/31/24 2:30 PM|1/2/25 12:05\u202fAM", "2024-12-31T14:30:00", "2025-01-02T00:05:00"),
        Reads("US letter", "December 31st, 2024|Jan 2 2025|Sept. 3, 2025", "2024-12-31", "2025-01-02", "2025-09-03"),
        Reads("US statistics", "31DEC2024|02JAN2025", "2024-12-31", "2025-01-02"),
        Reads("US shop, orders", "2024-12-31 14:30:00 -0500|2025-01-02 09:00:00 UTC", "2024-12-31T14:30:00-05:00", "2025-01-02T09:00:00Z"),
        Reads("US shop, guarded codes", "=\"00123\"|=\"4006381333931\"", "00123", "4006381333931"),
        Reads("US dollars", "$1,299.00|($2.50)|-$3", 1299, -2.5, -3) with { Options = Amounts },
        Reads("US bonds", "6/30/35|12/31/24", "1935-06-30", "2024-12-31") with { Note = "6/30/35 in line 3 is taken for 1935-06-30" },
        Code("US postcodes", "02134|90210"),
        Code("US social security numbers", "123-45-6789|987-65-4321"),
        Code("US times of day", "2:30 PM|11:05 AM"),
        Text("US dollars, no option", "$1,299.00|$4.50", "line 3 has '$1,299.00'"),
        Text("US news", "$1.5M|$300k", "which is not a number") with { Options = Amounts },
        Text("US laboratory", "<0.5|>100", "which is not a number") with { Options = Amounts },
        Text("US barcodes through a spreadsheet", "4.00638E+12|96385074", "may have cut digits off"),
        Text("US parcels through a spreadsheet", "9.4001E+21|1Z999AA10123456784", "may have cut digits off"),
        Text("US dates with points", "12.31.2024|01.02.2025", "line 3 has '12.31.2024'"),
        Text("US dates beside their numbers", "12/31/2024|45659", "has the date 12/31/2024"),
        Asks("US or UK dates", "01/02/2024|03/04/2024", nameof(ImportOptions.Dates)),

        Reads("UK dates", "31/12/2024|02/01/2025", "2024-12-31", "2025-01-02"),
        Reads("UK bank", "31-Dec-24|2nd January 2025", "2024-12-31", "2025-01-02"),
        Reads("UK pounds", "£1,234.56|–£5.00|£2.50-", 1234.56, -5, -2.5) with { Options = Amounts },
        Code("UK sort codes", "20-00-00|12-10-24"),
        Code("UK telephones", "020 7946 0018|07700 900123"),
        Text("UK telephones from abroad", "+447700900123|+442079460018", "can be a code"),
        Text("UK statement", "12.50 DR|800.00 CR", "which is not a number") with { Options = Amounts },
        Text("UK report", "£5m|£1.2bn", "which is not a number") with { Options = Amounts },
        Text("UK appointments", "31/12/2024 10:00-11:00|30/12/2024 09:00-09:30", "can have two times"),

        Reads("German spreadsheet", "1.234,50|-0,5|12", 1234.5, -0.5, 12),
        Reads("German prices as typed", "12,50|3,5|3,10", 12.5, 3.5, 3.1),
        Reads("German accounts", "1.234,50-|+800,00|–12,50", -1234.5, 800, -12.5),
        Reads("German dates", "31.12.2024|2.1.2025 08:30", "2024-12-31", "2025-01-02T08:30:00"),
        Reads("German letter", "31. Dezember 2024|3. März 2025|04. Mrz 25", "2024-12-31", "2025-03-03", "2025-03-04"),
        Reads("German truths", "WAHR|FALSCH|#NV", true, false, null),
        Reads("German euros", "1.234,56 €|12,- €|5,00 €-", 1234.56, 12, -5) with { Options = Amounts },
        Reads("German weights", "1,5 kg|500 g", 1.5, 500) with { Options = Amounts, Note = "more than one unit" },
        Code("German IBAN", "DE02120300000000202051|DE02 5001 0517 0137 0750 30"),
        Text("German debit and credit", "12,50 S|800,00 H", "which is not a number") with { Options = Amounts },
        Text("German report", "1,5 Mio. €|300 TEUR|20 T€", "which is not a number") with { Options = Amounts },
        Text("German barcodes through a spreadsheet", "4,00638E+12|4,01235E+12", "may have cut digits off"),
        Text("German amounts of fixed width", "000012,50|000800,00-", "line 3 has '000012,50'"),
        Asks("German or English thousands", "1.234|2.500", nameof(ImportOptions.Decimal)),

        Reads("French spreadsheet", "1\u202f234,50|1\u00a0000|1 234,5", 1234.5, 1000, 1234.5),
        Reads("French letter", "1er janvier 2025|31 déc. 2024|14 juil. 2025", "2025-01-01", "2024-12-31", "2025-07-14"),
        Reads("French euros", "1 234 €|12,50\u00a0€", 1234, 12.5) with { Options = Amounts },
        Code("French telephones", "06 12 34 56 78|01.23.45.67.89"),
        Code("French times of day", "14h30|9h05"),
        Text("French thousands as typed", "1 234|12 500", "line 3 has '1 234'"),
        Text("French appointments", "31/12/2024 14h30|02/01/2025 9h05", "line 3 has '31/12/2024 14h30'"),
        Text("French June or July", "3 jui 2025|4 jui 2025", "line 3 has '3 jui 2025'"),

        Reads("Swiss spreadsheet", "1'234.50|1’000’000", 1234.5, 1_000_000),
        Reads("Swiss francs", "Fr. 1'200.50|Fr. 12.–|Fr. –.50", 1200.5, 12, 0.5) with { Options = Amounts },
        Code("Swiss social security numbers", "756.1234.5678.97|756.9217.0769.85"),
        Text("Swiss francs, no option", "Fr. 12.50|Fr. 3.–", "line 3 has 'Fr. 12.50'"),
        Text("Swiss centimes or a debt", "Fr. -.50|Fr. -.80", "which is not a number") with { Options = Amounts },

        Reads("Brazilian letter", "31 de dezembro de 2024|02/fev/2025", "2024-12-31", "2025-02-02"),
        Reads("Brazilian reais", "R$ 1.234,56|-R$ 5,00|R$ -2,50", 1234.56, -5, -2.5) with { Options = Amounts },
        Code("Brazilian tax numbers", "123.456.789-09|12.345.678/0001-95"),
        Code("Brazilian postcodes", "01310-100|20040-020"),
        Text("Brazilian reais, no option", "R$ 1.234,56|R$ 5,00", "line 3 has 'R$ 1.234,56'"),
        Text("Brazilian statement", "1.234,56 D|800,00 C", "which is not a number") with { Options = Amounts },

        Reads("Indian lakhs and crores", "1,23,456.78|12,34,56,789|1,000", 123_456.78, 123_456_789, 1000),
        Reads("Indian digits", "१२३|४५.५", 123, 45.5),
        Reads("Indian dates", "31-12-2024|02-01-2025", "2024-12-31", "2025-01-02"),
        Reads("Indian rupees", "₹1,23,456.00|₹ 500/-", 123_456, 500) with { Options = Amounts },
        Code("Indian identity numbers", "2345 6789 0123|9876 5432 1098"),
        Text("Indian rupees, no option", "Rs. 500/-|Rs. 1,200", "line 3 has 'Rs. 500/-'"),
        Text("Indian statement", "1,200.00 Dr|2.5 lakh", "which is not a number") with { Options = Amounts },

        Reads("Japanese wide digits", "１，２３４，５６７|－５", 1_234_567, -5),
        Reads("Japanese dates", "2024年12月31日|2025/1/2 8:30|２０２５年３月４日", "2024-12-31", "2025-01-02T08:30:00", "2025-03-04"),
        Reads("Japanese yen", "￥1,234,000|￥500", 1_234_000, 500) with { Options = Amounts },
        Reads("Japanese short dates", "24/12/25|25/01/05", "2025-12-24", "2005-01-25") with { Note = "24/12/25 in line 3 is taken for 2025-12-24" },
        Code("Japanese postcodes", "100-0001|060-0042"),
        Text("Japanese eras", "令和6年12月31日|R7.12.24", "line 3 has '令和6年12月31日'"),
        Text("Japanese losses", "▲1,234|△500", "which is not a number") with { Options = Amounts },
        Text("Japanese ten thousands", "1.2万円|3億円", "which is not a number") with { Options = Amounts },

        Reads("Chinese dates", "2024年12月31日 14:30|2025.01.02", "2024-12-31T14:30:00", "2025-01-02"),
        Reads("Chinese yuan", "1,234.50元|12元", 1234.5, 12) with { Options = Amounts },
        Code("Chinese identity numbers", "110101199003074514|11010119900307002X"),
        Text("Chinese ten thousands", "1.2万|3亿5000万", "line 3 has '1.2万'"),
        Text("Chinese afternoons", "2024/12/31 下午2:30|2025/1/2 上午9:05", "line 3 has '2024/12/31 下午2:30'"),
        Text("Taiwanese years", "113/12/31|114/01/02", "line 3 has '113/12/31'"),
        Reads("Korean dates", "2024. 12. 31.|2025년 1월 2일", "2024-12-31", "2025-01-02"),

        Reads("Russian spreadsheet", "1\u00a0234,56|−5", 1234.56, -5),
        Reads("Russian dates", "31.12.2024 г.|2 января 2025 г.|9 мая 2025", "2024-12-31", "2025-01-02", "2025-05-09"),
        Reads("Russian truths", "ИСТИНА|ЛОЖЬ|#Н/Д", true, false, null),
        Reads("Russian roubles", "1 234,56 руб.|500 руб.", 1234.56, 500) with { Options = Amounts },
        Text("Russian roubles, no option", "1 234,56 руб.|1 500 руб.", "line 3 has '1 234,56 руб.'"),
        Text("Russian report", "1,5 млн руб.|300 тыс. руб.", "which is not a number") with { Options = Amounts },

        Reads("Swedish spreadsheet", "−1\u00a0234,50|0,5", -1234.5, 0.5),
        Reads("Swedish dates", "2024-12-31 14:30|17 maj 2025", "2024-12-31T14:30:00", "2025-05-17"),
        Reads("Swedish crowns", "1 234,50 kr|99:-", 1234.5, 99) with { Options = Amounts },
        Code("Swedish personal numbers", "811218-9876|19811218-9876"),
        Code("Swedish postcodes", "114 55|411 01"),
        Text("Swedish report", "300 tkr|1,5 MSEK", "which is not a number") with { Options = Amounts },
        Text("Finnish times", "31.12.2024 14.30|2.1.2025 9.05", "line 3 has '31.12.2024 14.30'"),
        Reads("Czech dates", "31. 12. 2024|2. 1. 2025", "2024-12-31", "2025-01-02"),
        Text("Polish months", "31 grudnia 2024|2 listopada 2025", "line 3 has '31 grudnia 2024'"),

        Reads("Turkish dates", "31 Aralık 2024|2 Şubat 2025", "2024-12-31", "2025-02-02"),
        Reads("Turkish truths", "DOĞRU|YANLIŞ", true, false),
        Reads("Turkish lira", "₺1.234,56|-₺5,00", 1234.56, -5) with { Options = Amounts },
        Text("Turkish percentages", "%18|%8,5", "line 3 has '%18'"),

        Reads("Egyptian digits", "١٬٢٣٤٫٥٠|\u061c-٥", 1234.5, -5),
        Reads("Egyptian dates", "٣١\u200f/١٢\u200f/٢٠٢٤|٢\u200f/١\u200f/٢٠٢٥", "2024-12-31", "2025-01-02"),
        Reads("Egyptian pounds", "١٢٫٥٠ ج.م.|٣٠٠ ج.م.", 12.5, 300) with { Options = Amounts },
        Code("Egyptian telephones", "٠١٠٠١٢٣٤٥٦٧|٠١٢٢٧٦٥٤٣٢١"),
        Text("Saudi dates", "29/06/1446|01/07/1446", "Hijri calendar"),

        Reads("Iranian digits", "۱٬۲۵۰٬۰۰۰|۱۲٫۵", 1_250_000, 12.5),
        Text("Iranian dates", "1403/10/11|۱۴۰۳/۱۰/۱۲", "Hijri calendar"),
        Text("Iranian days that February lacks", "1403/02/31|1403/02/30", "line 3 has '1403/02/31'"),
        Text("Iranian decimals", "۱۲/۵|۳/۷۵", "line 3 has '۱۲/۵'"),

        Reads("Thai digits", "๑,๒๓๔.๕๐|๗", 1234.5, 7),
        Reads("Thai baht", "฿1,234.50|฿20", 1234.5, 20) with { Options = Amounts },
        Reads("Thai short dates", "31/12/67|02/01/68", "1967-12-31", "1968-01-02") with { Note = "31/12/67 in line 3 is taken for 1967-12-31" },
        Text("Thai dates", "31/12/2567|02/01/2568", "Buddhist"),
        Text("Thai letter", "31 ธ.ค. 2567|2 มกราคม 2568", "line 3 has '31 ธ.ค. 2567'"),

        Reads("Indonesian thousands between commas", "15.000|25.500", 15, 25.5) with { Separator = ',', Note = "15.000 in line 3 is taken for 15" },
        Text("Indonesian rupiah", "Rp15.000|Rp 25.500", "line 3 has 'Rp15.000'"),

        Reads("history", "29.05.1453|14.07.1789", "1453-05-29", "1789-07-14"),
        Reads("physics", "1.5E+12|2.5E-03", 1.5e12, 0.0025),
        Reads("large amounts", "1.5E+12|2.1E+13", 1.5e12, 2.1e13) with { Options = Amounts },
        Reads("MySQL", "5|\\N", 5, null),
        Reads("PostgreSQL", "2024-12-31 14:30:00+01|2025-01-02 09:00:00.5+05:30", "2024-12-31T14:30:00+01:00", "2025-01-02T09:00:00.5+05:30"),
        Reads("dates that lost their format", "45657|45659", 45657, 45659) with { Name = "Due date", Note = "can be a spreadsheet's date" },
        Reads("prices or versions", "1.10|2.5", 1.1, 2.5) with { Note = "1.10 in line 3 loses its last zero" },
        Text("versions", "3.9|3.10|3.12", "would lose the last zero of 3.10"),
        Text("versions with two points", "1.10.1|2.3.4|10.2.3", "line 4 has '2.3.4'"),
        Text("versions like dates", "1.10.1|10.2.3", "can be a code"),
    ];

    public static TheoryData<string> Rows => [.. Table.Select(row => row.Where)];

    [Theory]
    [MemberData(nameof(Rows))]
    public void Imported_regional_numbers_and_dates_are_parsed_or_kept_as_text_or_refused_as_ambiguous(string where)
    {
        var row = Table.Single(row => row.Where == where);
        var file = Reading.Reads.File(row.File);
        if (row.Option is not null)
        {
            Assert.Equal(row.Option, Reading.Reads.Refused(file, row.Options).Option);
            return;
        }
        var source = file.Scan(row.Options, valueName: null, CancellationToken.None);
        var values = source.Rows().Skip(1).Select(read => read.Fields!.Single(field => field.Key == row.Name).Value);
        Assert.Equal(row.Values ?? [.. row.Cells.Select(cell => (Literal)cell)], values);
        if (row.Note is not null) Assert.Contains(row.Note, Assert.Single(source.Notes), StringComparison.Ordinal);
        else if (row.Values is not null) Assert.Empty(source.Notes);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Regional_values_survive_an_export_and_import_and_do_not_duplicate_rows_imported_as_text()
    {
        foreach (var row in Table.Where(row => row.Option is null))
        {
            string file = Write("in.csv", row.File);
            var texts = await Node.Objects.CreateAsync<LogHandle>();
            var values = await Node.Objects.CreateAsync<LogHandle>();
            var again = await Node.Objects.CreateAsync<LogHandle>();
            await texts.Object.ImportAsync(file, new() { Text = [row.Name] });
            Assert.Equal((row.Where, 0), (row.Where, (await texts.Object.ImportAsync(file, row.Options)).Added));
            await values.Object.ImportAsync(file, row.Options);
            await values.Object.ExportAsync(At("out.csv"));
            await again.Object.ImportAsync(At("out.csv"));
            Assert.Equal((await values.RecordsAsync()).Select(r => r.Value), (await again.RecordsAsync()).Select(r => r.Value));
        }
    }

    private static Row Reads(string where, string cells, params Literal?[] values) => new(where, cells.Split('|')) { Values = values };

    // A person reads these as the texts that they are, so they need no note.
    private static Row Code(string where, string cells) => new(where, cells.Split('|'));

    private static Row Text(string where, string cells, string note) => new(where, cells.Split('|')) { Note = note };

    private static Row Asks(string where, string cells, string option) => new(where, cells.Split('|')) { Option = option };

    private sealed record Row(string Where, string[] Cells)
    {
        public string Name { get; init; } = "x";

        public char Separator { get; init; } = ';';

        public ImportOptions Options { get; init; } = new();

        public Literal?[]? Values { get; init; }

        public string? Note { get; init; }

        public string? Option { get; init; }

        // An import looks at the first row last, since that can have units. It is empty here, so that notes name the first of the cells.
        public string File => $"id{Separator}{Name}\n0{Separator}\n"
            + string.Concat(Cells.Select((cell, i) => $"{i + 1}{Separator}\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"\n"));
    }
}
