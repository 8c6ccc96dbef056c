using System.Text;
using Hhs.Model.Json;
using static Hhs.Files.Tests.Reading.Reads;

namespace Hhs.Files.Tests.Reading;

/// <summary>One table, as people, Windows and spreadsheets save it.</summary>
public sealed class TableTests
{
    private const string Plain = "id,name,price,due\n1,Ann,1.5,2024-12-31\n2,Bob,12.25,2025-01-02\n";

    private static readonly string[] Expected =
    [
        """{"due":"2024-12-31","id":1,"name":"Ann","price":1.5}""",
        """{"due":"2025-01-02","id":2,"name":"Bob","price":12.25}""",
    ];

    [Theory]
    [InlineData(Plain)]
    [InlineData("id;name;price;due\n1;Ann;1,5;31.12.2024\n2;Bob;12,25;2.1.2025\n")]
    [InlineData("sep=;\r\nid;name;price;due\r\n1;Ann;1,5;31.12.2024\r\n2;Bob;12,25;02.01.2025\r\n")]
    [InlineData("id\tname\tprice\tdue\r1\tAnn\t1.5\t12/31/2024\r2\tBob\t12.25\t1/2/2025\r")]
    [InlineData("id|name|price|due\n1|Ann|1.50|2024-12-31\n2|Bob|12.25|2025-01-02")]
    [InlineData("\"id\",\"name\",\"price\",\"due\"\n\"1\",\"Ann\",\"1.5\",\"31 Dec 2024\"\n\"2\",\"Bob\",\"12.25\",\"2 Jan 2025\"\n")]
    [InlineData("id, name, price, due\n1, Ann, 1.5, 2024-12-31\n2, \"Bob\", 12.25, 2025-01-02\n")]
    [InlineData("Friends\n\nid,name,price,due\n1,Ann,1.5,2024-12-31\n\n   \n2,Bob,12.25,2025-01-02\n,,,\n,,,\n")]
    [InlineData("# Exported: today\n# by me\nid,name,price,due,\n1,Ann,1.5,2024-12-31,\n2,Bob,12.25,2025-01-02,\n")]
    [InlineData("```csv\nid,name,price,due\n1,Ann,1.5,2024-12-31\n2,Bob,12.25,2025-01-02\n```\n")]
    [InlineData("id,name,price,due\n1,Ann,1.5E+00,2024-12-31\n2,Bob,1.225E+01,2025-01-02\n")]
    public void A_CSV_table_gives_the_same_rows_for_different_separators_encodings_and_layouts(string text)
    {
        Assert.Equal(Expected, Rows(text));
        Assert.Equal(Expected, Rows(File([.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)])));
        Assert.Equal(Expected, Rows(File([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)])));
        Assert.Equal(Expected, Rows(File(Encoding.Unicode.GetBytes(text)), new() { Encoding = "utf-16" }));
        Assert.Equal(Expected, Rows(text.ReplaceLineEndings("\r\n")));
    }

    [Fact]
    public void A_file_that_is_not_UTF_8_is_refused_with_the_line_number_and_read_with_the_Encoding_option()
    {
        byte[] western = Encoding.Latin1.GetBytes("id,name\n1,Ann\n2,Jörg Müller\n");
        var (cause, option) = Refused(File(western));
        Assert.Equal("line 3 is not UTF-8. As windows-1252 it reads: 2,Jörg Müller", cause);
        Assert.Equal(nameof(ImportOptions.Encoding), option);
        Assert.Equal("""{"id":2,"name":"Jörg Müller"}""", Rows(File(western), new() { Encoding = "windows-1252" })[1]);
    }

    [Theory]
    [InlineData("a.csv", "id,name\n1,Jörg\n")]
    [InlineData("a.json", "[\n{\"name\":\"Jörg\"}]\n")]
    public void UTF_16_that_has_no_mark_or_is_damaged_is_refused_with_the_cause(string name, string text)
    {
        byte[] sound = Encoding.Unicode.GetBytes(text), loneSurrogate = [0x00, 0xdc];
        const string Unmarked = "line 1 has NUL characters, so it is UTF-16 without a byte order mark, or no text";
        Assert.Equal((Unmarked, nameof(ImportOptions.Encoding)), Refused(File(sound, name)));
        Assert.Equal("line 2 is not UTF-16", Refused(File([.. Encoding.Unicode.Preamble, .. sound[..^8], .. loneSurrogate, .. sound[^8..]], name)).Cause);
        Assert.Equal("line 3 is not UTF-16", Refused(File([.. Encoding.Unicode.Preamble, .. sound, 0x41], name)).Cause);
    }

    [Theory]
    [InlineData("id;km\n1;1.234\n", "1.234", nameof(ImportOptions.Decimal))]
    [InlineData("id\tkm\n1\t1,234\n", "1,234", nameof(ImportOptions.Decimal))]
    [InlineData("id,due\n1,01/02/2024\n", "01/02/2024", nameof(ImportOptions.Dates))]
    [InlineData("1,Ann\n2,Bob\n", "'1' where the columns' names", nameof(ImportOptions.Header))]
    public void An_ambiguous_number_date_or_header_is_refused_with_the_line_and_the_option_to_set(string text, string cause, string option)
    {
        var refused = Refused(File(text));
        Assert.Contains(cause, refused.Cause, StringComparison.Ordinal);
        Assert.Contains("line ", refused.Cause, StringComparison.Ordinal);
        Assert.Equal(option, refused.Option);
    }

    [Fact]
    public void Import_options_resolve_ambiguous_numbers_dates_and_headers()
    {
        Assert.Equal(["""{"id":1,"km":1234}"""], Rows("id;km\n1;1.234\n", new() { Decimal = DecimalMark.Comma }));
        Assert.Equal(["""{"id":1,"km":1.234}"""], Rows("id;km\n1;1.234\n", new() { Decimal = DecimalMark.Point }));
        Assert.Equal(["""{"due":"2024-02-01","id":1}"""], Rows("id,due\n1,01/02/2024\n", new() { Dates = DateOrder.DayFirst }));
        Assert.Equal(["""{"due":"2024-01-02","id":1}"""], Rows("id,due\n1,01/02/2024\n", new() { Dates = DateOrder.MonthFirst }));
        Assert.Equal(["""{"due":"01/02/2024","id":1}"""], Rows("id,due\n1,01/02/2024\n", new() { Text = ["Due"] }));
        Assert.Equal(["""{"A":1,"B":"Ann"}"""], Rows("1,Ann\n", new() { Header = 0 }));
    }

    [Theory]
    [InlineData("id;km;kg\n1;1.234;1,5\n", """{"id":1,"kg":1.5,"km":1234}""")]
    [InlineData("id,due,made\n1,01/02/2024,31/01/2024\n", """{"due":"2024-02-01","id":1,"made":"2024-01-31"}""")]
    public void An_unambiguous_column_determines_the_number_and_date_format_of_the_other_columns(string text, string row) => Assert.Equal([row], Rows(text));

    [Theory]
    [InlineData("01234", "99999", "zeros in front")]
    [InlineData("12", "A12", "codes with letters")]
    [InlineData("4111111111111111", "5", "more digits than a number keeps")]
    [InlineData("1.9", "1.10", "versions")]
    [InlineData("1.5", "1,5", "two decimal marks")]
    [InlineData("yes", "no", "words")]
    public void An_imported_column_is_read_as_text_if_one_of_its_values_is_not_a_plain_number(string one, string other, string why)
    {
        Assert.NotEmpty(why);
        Assert.Equal([Json(("id", 1), ("x", one)), Json(("id", 2), ("x", other))], Rows($"id;x\n1;{one}\n2;{other}\n"));
    }

    [Theory]
    [InlineData("1E5", "2E3", "rooms, articles, keys")]
    [InlineData("101", "12E1", "a room beside others")]
    [InlineData("1e05", "7e-05", "hexadecimal ids")]
    [InlineData("(1)", "(2)", "places in a list")]
    [InlineData("12-", "13-", "codes that end with a dash")]
    [InlineData("192.168.100.200", "192.168.100.201", "addresses")]
    [InlineData("1.2.10", "1.2.11", "versions")]
    [InlineData("+49171123456", "+49171123457", "telephones")]
    [InlineData("1-2", "3-4", "pages, sizes, results")]
    [InlineData("4711-1-2", "4711-1-3", "articles")]
    [InlineData("Vero", "Vero", "a name that is a word for true")]
    [InlineData("NaN", "null", "words for nothing")]
    public void An_imported_column_of_codes_stays_text_although_each_code_could_be_parsed_as_a_value(string one, string other, string why)
    {
        Assert.NotEmpty(why);
        Assert.Equal([Json(("id", 1), ("x", one)), Json(("id", 2), ("x", other))], Rows($"id;x\n1;{one}\n2;{other}\n"));
    }

    [Theory]
    [InlineData("1.5", "1e-05", 1.5, 0.00001)]
    [InlineData("1.2E+03", "2E3", 1200, 2000)]
    [InlineData("99999", "1e+05", 99999, 100000)]
    [InlineData("15", "(12)", 15, -12)]
    [InlineData("(1.50)", "(2.50)", -1.5, -2.5)]
    [InlineData("1.234.567.890", "2", 1234567890, 2)]
    public void An_imported_value_that_could_be_a_code_is_read_as_a_number_if_its_column_is_clearly_numeric(
        string one, string other, double first, double second) =>
        Assert.Equal([Json(("id", 1), ("x", first)), Json(("id", 2), ("x", second))], Rows($"id;x\n1;{one}\n2;{other}\n"));

    [Fact]
    public void An_imported_value_that_looks_like_a_version_number_is_a_date_if_the_Dates_option_or_another_row_says_so()
    {
        Assert.Equal(["""{"due":"2010-02-01","id":1}"""], Rows("id,due\n1,1.2.10\n", new() { Dates = DateOrder.DayFirst }));
        Assert.Equal("""{"due":"2010-02-01","id":1}""", Rows("id,due\n1,1.2.10\n2,05.02.10\n")[0]);
    }

    [Theory]
    [InlineData("TRUE", "FALSE")]
    [InlineData("WAHR", "FALSCH")]
    [InlineData("true", "false")]
    public void English_and_German_spreadsheet_booleans_are_recognized(string yes, string no) =>
        Assert.Equal(["""{"id":1,"x":true}""", """{"id":2,"x":false}"""], Rows($"id,x\n1,{yes}\n2,{no}\n"));

    [Fact]
    public void Imported_placeholders_for_missing_values_are_empty_in_a_number_column_and_kept_in_a_text_column()
    {
        Assert.Equal(["""{"id":1,"x":5}""", """{"id":2}""", """{"id":3}"""], Rows("id,x\n1,5\n2,n/a\n3,#DIV/0!\n"));
        Assert.Equal(["""{"id":1,"x":"Smith"}""", """{"id":2,"x":"Null"}"""], Rows("id,x\n1,Smith\n2,Null\n"));
    }

    [Fact]
    public void A_CSV_line_with_too_many_values_is_skipped_with_the_reason()
    {
        string[] rows = Rows("id,name\n1,Ann\n2,Bob, the builder\n3,\"Cid, the other\"\n");
        Assert.StartsWith("line 3: it has 3 values, and there are 2 columns", rows[1], StringComparison.Ordinal);
        Assert.Equal("""{"id":3,"name":"Cid, the other"}""", rows[2]);
    }

    [Fact]
    public void Quotes_inside_CSV_values_and_line_breaks_inside_quotes_are_preserved()
    {
        string[] rows = Rows("id,size,note\n1,12\" pipe,\"two\nlines\"\n2,5\"\" tube,\"say \"\"hi\"\"\"\n");
        Assert.Equal([Json(("id", 1), ("note", "two\nlines"), ("size", "12\" pipe")), Json(("id", 2), ("note", "say \"hi\""), ("size", "5\"\" tube"))], rows);
    }

    [Fact]
    public void Import_skips_a_row_of_units_and_a_row_of_totals_with_a_note()
    {
        var source = File("id,name,price,kg\n-,-,$,kg\n1,Ann,1.5,2\n2,Bob,2.5,3\nTotal,,4,5\n").Scan(new(), valueName: null, CancellationToken.None);
        Assert.Equal(2, source.Rows().Count());
        Assert.Equal(["line 2 is left out: it has units", "line 5 is left out: it has totals"], source.Notes);
        Assert.Equal(2, Rows("id,name\n1,Ann\n2,Total\n").Length);
        Assert.Equal(2, Rows("item;date;price\npen;1.2.2026;1,50 €\nink;;12,00 €\nSumme;;13,50 €\n").Length);
        Assert.Equal(3, Rows("id,x\nA,unknown\n2,5\n3,6\n").Length);
    }

    [Theory]
    [InlineData("Итого:")]
    [InlineData("合計")]
    [InlineData("Toplam")]
    public void Import_recognizes_a_row_of_totals_in_Russian_Japanese_and_Turkish(string word) =>
        Assert.Equal(2, Rows($"id,name,price\n1,Ann,1.5\n2,Bob,2.5\n{word},,4\n").Length);

    [Fact]
    public void Import_notes_a_decimal_mark_guessed_from_clock_times_and_refuses_one_guessed_from_version_numbers()
    {
        var source = File("id;start;sum\n1;8.30;1.234\n").Scan(new(), valueName: null, CancellationToken.None);
        Assert.Equal(["'sum' is read with a decimal point: 1.234 in line 2 is taken for 1.234"], source.Notes);
        Assert.Equal(nameof(ImportOptions.Decimal), Refused(File("id;version;sum\n1;1.9;1.234\n2;1.10;5\n")).Option);
    }

    [Theory]
    [InlineData("id;x\n1;-23,45\n2;1.250\n3;7,5\n", -23.45, 1250, 7.5)]
    [InlineData("id;x\n1;1.250\n2;1.000.000\n3;0,5\n", 1250, 1_000_000, 0.5)]
    [InlineData("id;x\n1;23.45\n2;1,250\n3;7.5\n", 23.45, 1250, 7.5)]
    public void Thousands_separators_are_recognized_in_a_column_that_also_has_decimals(string text, double first, double second, double third) =>
        Assert.Equal([Json(("id", 1), ("x", first)), Json(("id", 2), ("x", second)), Json(("id", 3), ("x", third))], Rows(text));

    [Theory]
    [InlineData("")]
    [InlineData("2.11.26;Rent;Out;IBAN 1;-800,50;\n")]
    [InlineData("2.11.26;Rent;Out;IBAN 1;-800,50;\n3.11.26;Sale;In;IBAN 2;12,00;7\n")]
    public void Account_details_above_the_header_of_a_bank_statement_are_skipped_even_with_few_rows(string rows)
    {
        const string Account = "Account;DE0212\nPeriod:;01.11.2026 - 30.11.2026\nBalance:;1.234,56 €\n\"\"\n";
        var source = File($"{Account}Date;Text;Kind;IBAN;Amount (€);Reference\n{rows}").Scan(new(), valueName: null, CancellationToken.None);
        Assert.Equal(rows.Count(c => c == '\n'), source.Rows().Count(row => row.Problem is null));
        Assert.Equal("lines 1 to 3 are left out: they stand above the columns' names", source.Notes[0]);
        Assert.Equal(2, Rows("a;b\n1;2\n\n3;4\n").Length);
    }

    [Fact]
    public void An_imported_column_of_only_short_dates_gives_a_note_and_is_parsed_with_the_Dates_option()
    {
        const string Payments = "id;date\n1;30.11.26\n2;28.11.26\n";
        Assert.EndsWith("can be a code, unless you specify the order of day and month", File(Payments).Scan(new(), valueName: null, CancellationToken.None).Notes[0], StringComparison.Ordinal);
        Assert.Contains("2026-11-30", Rows(Payments, new() { Dates = DateOrder.DayFirst })[0], StringComparison.Ordinal);
    }

    [Fact]
    public void The_Number_import_option_parses_amounts_with_currency_symbols()
    {
        const string Prices = "id,price\n1,$4.50\n2,\"$1,299.00\"\n3,-$3\n4,($2)\n5,free\n6,\n7,8\n";
        Assert.Contains("\"price\":\"$4.50\"", Rows(Prices)[0], StringComparison.Ordinal);
        var source = File(Prices).Scan(new() { Number = ["Price"] }, valueName: null, CancellationToken.None);
        Literal?[] amounts = [4.5, 1299, -3, -2, "free", null, 8];
        Assert.Equal(amounts, source.Rows().Select(row => row.Fields!.Single(field => field.Key == "price").Value));
        Assert.Equal(["'price' has 'free' in line 6, which is not a number"], source.Notes);
    }

    [Theory]
    [InlineData("60,00 €", "60,00")]
    [InlineData("CHF 1'200.50", "1'200.50")]
    [InlineData("CHF 12.–", "12")]
    [InlineData("12,- €", "12")]
    [InlineData("-5 €", "-5")]
    [InlineData("5,00- €", "-5,00")]
    [InlineData("(€ 5)", "-5")]
    [InlineData(".5 kg", ".5")]
    [InlineData("Fr.5", "5")]
    [InlineData("19%", "19")]
    [InlineData("3-4 €", "3-4 €")]
    [InlineData("5 m2", "5 m2")]
    [InlineData("none", "none")]
    public void Import_strips_a_currency_or_unit_before_or_after_a_number(string text, string number) => Assert.Equal(number, NumberSpelling.WithoutUnit(text));

    [Fact]
    public void Importing_a_CSV_file_with_only_a_header_row_gives_a_note() =>
        Assert.Equal(["no row is below the columns' names in line 1"], File("id,name\n").Scan(new(), valueName: null, CancellationToken.None).Notes);

    [Fact]
    public void Unnamed_and_duplicate_CSV_columns_get_unique_names()
    {
        var source = File(",name,name\n0,Ann,Lee\n").Scan(new(), valueName: null, CancellationToken.None);
        Assert.Equal(["A", "name", "name 2"], source.Columns.Select(c => c.Name));
        Assert.Contains("column C is called 'name 2': there is another 'name'", source.Notes);
    }

    [Fact]
    public void A_single_CSV_column_gives_plain_values_and_needs_a_known_header_or_the_Header_option()
    {
        Assert.Equal(["\"milk\"", "\"bread, sliced\""], Rows("element\nmilk\nbread, sliced\n", valueName: "element"));
        Assert.Equal(nameof(ImportOptions.Header), Refused(File("milk\nbread\n"), valueName: "element").Option);
        Assert.Equal(nameof(ImportOptions.Header), Refused(File("milk\n"), valueName: "element").Option);
        Assert.Equal(["\"milk\"", "\"bread\""], Rows("milk\nbread\n", new() { Header = 0 }, "element"));
        Assert.Equal(["\"bread\""], Rows("milk\nbread\n", new() { Header = 1 }, "element"));
    }

    [Theory]
    [InlineData("%PDF-1.7", "it is a PDF")]
    [InlineData("BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann\r\nEND:VCARD\r\n", "it has contacts as vCards")]
    [InlineData("BEGIN:VCALENDAR\r\nVERSION:2.0\r\n", "it is a calendar")]
    [InlineData("SQLite format 3\0", "it is a database. If 'hhs backup' has made it")]
    [InlineData("<html><table>", "it is HTML or XML")]
    [InlineData("\n\n", "there is nothing in it")]
    [InlineData("", "there is nothing in it")]
    public void A_file_that_is_empty_or_not_a_table_is_refused_with_its_detected_format(string text, string cause) =>
        Assert.StartsWith(cause, Refused(File(text)).Cause, StringComparison.Ordinal);
}
