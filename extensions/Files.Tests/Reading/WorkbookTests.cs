using static Hhs.Files.Tests.Reading.Reads;

namespace Hhs.Files.Tests.Reading;

public sealed class WorkbookTests
{
    private static readonly object?[][] People =
    [
        ["id", "name", "zip", "price", "paid", "due", "made"],
        [1, "Ann", new Workbook.Shown(1234, "00000"), 1.5, true, new DateTime(2024, 12, 31), new DateTime(2024, 3, 1, 9, 30, 0)],
        [2, "Bob <jr>", new Workbook.Shown(99999, "00000"), 12.25, false, new DateTime(2025, 1, 2), null],
    ];

    private static readonly string[] Expected =
    [
        """{"due":"2024-12-31","id":1,"made":"2024-03-01T09:30:00","name":"Ann","paid":true,"price":1.5,"zip":"01234"}""",
        """{"due":"2025-01-02","id":2,"name":"Bob <jr>","paid":false,"price":12.25,"zip":"99999"}""",
    ];

    private static readonly object?[][] Notes = [["Exported from the shop"], ["on Monday"]];

    public static TheoryData<string> Saved => [.. Books.Keys];

    private static readonly Dictionary<string, Workbook> Books = new()
    {
        ["alone"] = new(("People", IsHidden: false, People)),
        ["old Mac"] = new(("People", IsHidden: false, People)) { From1904 = true },
        ["strict"] = new(("People", IsHidden: false, People)) { IsStrict = true },
        ["notes before it"] = new(("Read me", IsHidden: false, Notes), ("People", IsHidden: false, People)),
        ["another table, hidden"] = new(("People", IsHidden: false, People), ("Old", IsHidden: true, People)),
        ["a title and groups above"] = new(("People", IsHidden: false, [["People of 2024"], [], ["Who", null, null, "Money"], .. People])),
        ["away from the corner"] = new(("People", IsHidden: false, [[], .. People.Select(row => (object?[])[null, .. row])])),
    };

    [Theory]
    [MemberData(nameof(Saved))]
    public void A_workbook_gives_the_same_rows_regardless_of_date_system_extra_sheets_and_table_position(string how) =>
        Assert.Equal(Expected, Rows(File(Books[how].ToBytes(), "people.xlsx")));

    [Fact]
    public void A_workbook_with_several_tables_requires_the_Sheet_option()
    {
        var file = File(new Workbook(("May", IsHidden: false, People), ("June", IsHidden: false, People[..2])).ToBytes(), "people.xlsx");
        Assert.Equal(nameof(ImportOptions.Sheet), Refused(file).Option);
        Assert.Equal(Expected[..1], Rows(file, new() { Sheet = "june" }));
        Assert.Equal(nameof(ImportOptions.Sheet), Refused(file, new() { Sheet = "July" }).Option);
    }

    [Theory]
    [InlineData(0.354166666666667, "h:mm", "8:30")]
    [InlineData(0.000694444444444444, "h:mm", "0:01")]
    [InlineData(0, "hh:mm", "00:00")]
    [InlineData(0.604166666666667, "[$-409]h:mm AM/PM;@", "14:30")]
    [InlineData(0.354340277777778, "h:mm:ss", "8:30:15")]
    [InlineData(45000.354166666664, "h:mm", "8:30")]
    [InlineData(1.10416666666667, "[h]:mm", "26:30")]
    [InlineData(0.00381944444444444, "mm:ss", "05:30")]
    [InlineData(0.0038200231, "mm:ss.0", "05:30.05")]
    [InlineData(45657, "dd/mm/yyyy", "2024-12-31")]
    [InlineData(45657.75, "d.m.yy", "2024-12-31")]
    [InlineData(45657.75, "yyyy\\-mm\\-dd\\ hh:mm", "2024-12-31T18:00:00")]
    [InlineData(45657, "yyyy\"年\"m\"月\"d\"日\"", "2024-12-31")]
    [InlineData(1, "d/m/yyyy", "1900-01-01")]
    [InlineData(42, "0000", "0042")]
    [InlineData(123456789, "000\\-00\\-0000", "123-45-6789")]
    [InlineData(612345678, "0#\" \"##\" \"##\" \"##\" \"##", "06 12 34 56 78")]
    [InlineData(5551234567, "[<=9999999]###\\-####;\\(###\\)\\ ###\\-####", "(555) 123-4567")]
    [InlineData(42, "\"INV-\"0000", "INV-0042")]
    public void Formatted_date_time_and_code_cells_are_imported_according_to_their_display_format(double value, string format, string seen) =>
        Assert.Equal([Json(("id", 1), ("x", seen))], Rows(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, new Workbook.Shown(value, format)]])).ToBytes(), "a.xlsx")));

    [Theory]
    [InlineData(45657, 56, "2024-12-31")]
    [InlineData(0.354166666666667, 55, "8:30")]
    [InlineData(0.354166666666667, 32, "8:30")]
    [InlineData(45657, 71, "2024-12-31")]
    public void Built_in_East_Asian_and_Thai_date_and_time_formats_are_recognized_by_id(double value, int id, string seen) =>
        Assert.Equal([Json(("id", 1), ("x", seen))], Rows(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, new Workbook.BuiltIn(value, id)]])).ToBytes(), "a.xlsx")));

    [Theory]
    [InlineData("10:59:59.9999999999984025", "h:mm", "11:00")]
    [InlineData("1900-01-01T02:30:00", "[h]:mm", "26:30")]
    [InlineData("2024-12-31", "d/m/yyyy", "2024-12-31")]
    [InlineData("2024-12-31T08:29:59.9999999999", "d/m/yyyy h:mm", "2024-12-31T08:30:00")]
    public void ISO_dates_and_times_in_a_strict_workbook_are_parsed(string value, string format, string seen) =>
        Assert.Equal([Json(("id", 1), ("x", seen))], Rows(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, new Workbook.Iso(value, format)]])) { IsStrict = true }.ToBytes(), "a.xlsx")));

    [Theory]
    [InlineData(1234.5, "#,##0.00 \"USD\"")]
    [InlineData(12345, "#\\ ##0")]
    [InlineData(0.125, "0.0%")]
    [InlineData(5, "0\" days\"")]
    [InlineData(-5, "000")]
    [InlineData(1.5e20, "0.00E+00")]
    public void A_number_with_a_currency_percent_or_unit_format_stays_a_number(double value, string format) =>
        Assert.Equal([Json(("id", 1), ("x", value))], Rows(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, new Workbook.Shown(value, format)]])).ToBytes(), "a.xlsx")));

    [Theory]
    [InlineData("1-2")]
    [InlineData("May 2024")]
    [InlineData("12E1")]
    public void Text_in_a_cell_with_a_date_format_stays_text(string text) =>
        Assert.Equal([Json(("id", 1), ("x", text))], Rows(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, new Workbook.Shown(text, "d/m/yyyy")]])).ToBytes(), "a.xlsx")));

    [Fact]
    public void An_Excel_formula_that_was_never_calculated_is_refused_with_its_position()
    {
        object?[][] Bill(string? result) => [["id", "price", "sum"], [1, 3, new Workbook.Formula("6")], [2, 4, new Workbook.Formula(result)]];
        Assert.StartsWith("line 3, column C has a formula", Refused(File(new Workbook(("A", IsHidden: false, Bill(null))).ToBytes(), "a.xlsx")).Cause, StringComparison.Ordinal);
        Assert.StartsWith("line 3, column C has a formula", Refused(File(new Workbook(("A", IsHidden: false, Bill("0"))) { IsCalculatedLater = true }.ToBytes(), "a.xlsx")).Cause, StringComparison.Ordinal);
        Assert.Equal("""{"id":2,"price":4,"sum":0}""", Rows(File(new Workbook(("A", IsHidden: false, Bill("0"))).ToBytes(), "a.xlsx"))[1]);
        Assert.Single(Rows(File(new Workbook(("A", IsHidden: false, [["id"], [1]]), ("B", IsHidden: true, Bill(null))).ToBytes(), "a.xlsx")));
    }

    [Fact]
    public void Merged_Excel_cells_repeat_their_value_in_each_row()
    {
        object?[][] rows = [["team", "name", "address", null], [null, null, "street", "city"], ["red", "Ann", "Main St", "Rome"], [null, "Bob", "High St", "Oslo"], ["blue", "Cid", "Low St", "Bonn"]];
        Assert.Equal(["""{"city":"Rome","name":"Ann","street":"Main St","team":"red"}""", """{"city":"Oslo","name":"Bob","street":"High St","team":"red"}""", """{"city":"Bonn","name":"Cid","street":"Low St","team":"blue"}"""],
            Rows(File(new Workbook(("A", IsHidden: false, rows)) { Merged = ["A1:A2", "B1:B2", "C1:D1", "A3:A4"] }.ToBytes(), "a.xlsx")));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void An_oversized_compressed_cell_is_refused_with_bounded_memory()
    {
        Assert.Contains("characters", Refused(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, new string('0', Cell.UnitsMax + 1)]])).ToBytes(), "a.xlsx")).Cause, StringComparison.Ordinal);
        byte[] bomb = new Workbook(("A", IsHidden: false, [["id", "x"], [1, new Workbook.Formula(new string('0', 100 * Cell.UnitsMax))]])).ToBytes();
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Contains("characters", Refused(File(bomb, "a.xlsx")).Cause, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100 * Cell.UnitsMax);
    }

    [Fact]
    public void An_Excel_cell_with_a_formula_error_is_imported_as_empty() =>
        Assert.Equal(["""{"id":1,"x":5}""", """{"id":2}"""], Rows(File(new Workbook(("A", IsHidden: false, [["id", "x"], [1, 5], [2, new Workbook.Error()]])).ToBytes(), "a.xlsx")));

    [Theory]
    [InlineData(100)]
    [InlineData(1_000)]
    public void A_truncated_workbook_is_refused_with_advice_to_save_it_again(int length)
    {
        byte[] whole = Books["alone"].ToBytes();
        Assert.Contains("save it again", Refused(File(whole[..Math.Min(length, whole.Length - 50)], "a.xlsx")).Cause, StringComparison.Ordinal);
    }
}
