using Hhs.Actors.Node;
using Hhs.Files.Tests.Reading;
using Hhs.Model.Types.Log;

namespace Hhs.Files.Tests.Writing;

/// <summary>A row is found again, whatever its columns are taken for in another file or by another release.</summary>
public sealed class DuplicateRowTests : Scratch
{
    private const string Names = "Date,Text,Reference,Amount\n", Rent = "31.01.2025,Rent,4712,-800.00\n";
    private const string January = $"{Names}30.01.2025,Bakery,4711,-3.25\n{Rent}", February = $"{Names}{Rent}pending,Card fee,F-19,-1.50\n";

    [Theory(Timeout = Hang.Test)]
    [InlineData("log", January, February)]
    [InlineData("log", February, January)]
    [InlineData("private log", January, February)]
    [InlineData("nested log", January, February)]
    [InlineData("set", January, February)]
    [InlineData("private set", January, February)]
    [InlineData("growset", February, January)]
    [InlineData("log", January, $"DATE,text,reference,amount\n{Rent}01.02.2025,Fee,4713,-1\n")]
    [InlineData("log", "a,b\nx,n/a\ny,5\n", "a,b\nx,n/a\nz,five\n")]
    [InlineData("log", "a,b\nx,n/a\nz,five\n", "a,b\nx,n/a\ny,5\n")]
    [InlineData("set", "element\n1.1\n1.2\n", "element\n1.1\n1.10\n")]
    public async Task A_row_in_two_files_is_imported_once_although_its_columns_are_parsed_differently(string kind, string first, string second)
    {
        var target = kind switch
        {
            "log" => (await Node.Objects.CreateAsync<LogHandle>()).Object,
            "private log" => (await (await Node.LogAsync<Dictionary<string, object>>("cash", isPrivate: true)).LogAsync()).Object,
            "nested log" => await (await Node.Objects.CreateAsync<RecordHandle>()).AddNestedAsync("cash", LogPayloads.Create("cash")),
            "set" => (await Node.Objects.CreateAsync<SetHandle>()).Object,
            "private set" => (await Node.Objects.CreateAsync<SetHandle>(isPrivate: true)).Object,
            _ => (await Node.Objects.CreateAsync<GrowSetHandle>()).Object,
        };
        Assert.Equal(2, (await ImportAsync(target, first)).Added);
        var report = await ImportAsync(target, second);
        Assert.Equal((1, 1), (report.Added, report.Unchanged));
        Assert.StartsWith("1 of the rows are stored in another spelling", report.Notes[^1], StringComparison.Ordinal);
        Assert.Equal((0, 0), ((await ImportAsync(target, first)).Added, (await ImportAsync(target, second)).Added));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Importing_overlapping_files_into_a_log_adds_only_the_additional_copies_of_a_repeated_row()
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        await ImportAsync(log.Object, January);
        Assert.Equal(2, (await ImportAsync(log.Object, February + Rent)).Added);
        Assert.Equal(0, (await ImportAsync(log.Object, January + Rent)).Added);
        Assert.Equal(1, (await ImportAsync(log.Object, January + Rent + Rent)).Added);
        Assert.Equal(5, await log.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_import_under_another_name_warns_of_rows_that_were_already_imported()
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        await log.Object.ImportAsync(Write("january.csv", January));
        Assert.StartsWith("an import with another name already added 1 of these rows", (await ImportAsync(log.Object, February)).Notes[^1], StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("7", "007")]
    [InlineData("12", "12a")]
    [InlineData("5", "-5")]
    [InlineData("5", "50")]
    [InlineData("5", "'5")]
    [InlineData("'1.1", "'1.10")]
    [InlineData("2025-01-02", "2025-02-01")]
    public async Task Rows_with_similar_but_different_values_are_both_imported(string first, string second)
    {
        foreach (var target in (ObjectHandle[])[(await Node.Objects.CreateAsync<LogHandle>()).Object, (await Node.Objects.CreateAsync<SetHandle>()).Object])
        {
            await ImportAsync(target, $"a,b\nx,{first}\n");
            Assert.Equal(1, (await ImportAsync(target, $"a,b\nx,{second}\n")).Added);
        }
    }

    // JSON stores what release 3dc5460f made of each cell.
    [Theory(Timeout = Hang.Test)]
    [InlineData("4.00638E+12", "4006380000000", false)]
    [InlineData("31/12/2567", "\"2567-12-31\"", false)]
    [InlineData("1.10.1", "\"2001-10-01\"", false)]
    [InlineData("12.50 DR", "12.5", true)]
    [InlineData("-1.5k", "-1.5", true)]
    [InlineData("\"=\"\"007\"\"\"", "\"=\\\"007\\\"\"", false)]
    [InlineData("\"The \\\"blue\\\" house\"", "\"The \\\\blue\\\\\\\" house\\\"\"", false)]
    public async Task An_imported_row_that_an_earlier_release_misread_is_not_added_again(string cell, string stored, bool isAmount)
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        await log.Object.ImportAsync(Write("old.json", $$"""[{"a":"x","b":{{stored}}}]"""), new() { Name = "bank" });
        var report = await log.Object.ImportAsync(Write("new.csv", $"a,b\nx,{cell}\n"), new() { Name = "bank", Number = isAmount ? ["b"] : [] });
        Assert.Equal((0, 1), (report.Added, report.Unchanged));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("–£5", 0)]
    [InlineData("5 €-", 0)]
    [InlineData("-£5", 1)]
    public async Task An_imported_row_whose_minus_sign_an_earlier_release_missed_is_reported_and_not_added_again(string cell, int added)
    {
        foreach (var target in (ObjectHandle[])[(await Node.Objects.CreateAsync<LogHandle>()).Object, (await Node.Objects.CreateAsync<SetHandle>()).Object])
        {
            await ImportAsync(target, "a,b\nx,5\n");
            var report = await target.ImportAsync(Write("bank", $"a,b\nx,{cell}\n"), new() { Number = ["b"] });
            Assert.Equal((added, 1 - added), (report.Added, report.NotTaken));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_date_that_an_earlier_release_imported_as_a_serial_number_is_not_added_again()
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        await ImportAsync(log.Object, "a,b\nx,45657\n");
        await File.WriteAllBytesAsync(At("a.xlsx"), new Workbook(("A", IsHidden: false, [["a", "b"], ["x", new Workbook.BuiltIn(45657, 56)]])).ToBytes());
        Assert.Equal(0, (await log.Object.ImportAsync(At("a.xlsx"), new() { Name = "bank" })).Added);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("12.50", "12.50")]
    [InlineData("31. Dezember 2024", "31. Dezember 2024")]
    [InlineData("١٢", "١٢")]
    [InlineData("2567-12-31", "31/12/2567")]
    public async Task A_key_that_was_imported_as_text_still_matches_when_the_cell_could_be_parsed_as_a_number_or_date(string stored, string cell)
    {
        var map = await Node.Objects.CreateAsync<RecordHandle>();
        await map.Object.ImportAsync(Write("old.csv", $"key,n\n{stored},1\n"), new() { Text = ["key"] });
        var report = await ImportAsync(map.Object, $"key,n\n{cell},2\n");
        Assert.Equal((0, 1), (report.Added, report.Changed));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_barcode_rounded_by_a_spreadsheet_does_not_overwrite_the_stored_digits()
    {
        var stock = await Node.Objects.CreateAsync<RecordHandle>();
        await ImportAsync(stock.Object, "id,ean,qty\na,4006381333931,5\nb,4012345678901,7\n");
        var report = await ImportAsync(stock.Object, "id,ean,qty\na,4.00638E+12,4\nb,4.01235E+12,7\nc,5.00011E+12,1\n");
        Assert.Equal((1, 1, 1), (report.Added, report.Changed, report.Unchanged));
        await stock.Object.ExportAsync(At("out.csv"));
        Assert.Equal(["id,ean,qty", "a,4006381333931,4", "b,4012345678901,7", "c,'5.00011E+12,1"], File.ReadLines(At("out.csv")));
        report = await ImportAsync(stock.Object, "id,qty\n4.00638E+12,1\n");
        Assert.Equal("'id' is 4.00638E+12: a spreadsheet has cut digits off this key", Assert.Single(report.Problems).Why);
    }

    internal sealed record Article(long Ean);

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_with_a_rounded_barcode_is_refused_for_an_Int64_property()
    {
        var stock = await Node.MapAsync<Article>("stock");
        var report = await stock.ImportAsync(Write("a.csv", "id,ean\na,4.00638E+12\nb,96385074\n"));
        Assert.Equal((1, 2), (report.Added, Assert.Single(report.Problems).Line));
    }

    internal sealed record Booking(string Text, decimal Amount);

    [Theory(Timeout = Hang.Test)]
    [InlineData(DecimalMark.Point, "800.50,Rent|4.25,Baker|-12.00,'=1+1|1.2500,Fuel")]
    [InlineData(DecimalMark.Comma, "\"800,50\";Rent|\"4,25\";Baker|\"-12,00\";'=1+1|\"1,2500\";Fuel")]
    public async Task Decimals_are_exported_as_numbers_and_imported_again_unchanged(DecimalMark mark, string lines)
    {
        Booking[] bookings = [new("Rent", 800.50m), new("Baker", 4.25m), new("=1+1", -12.00m), new("Fuel", 1.250m)];
        var (ledger, again) = (await Node.LogAsync<Booking>("ledger"), await Node.LogAsync<Booking>("again"));
        var set = await Node.Objects.CreateAsync<SetHandle>();
        foreach (var booking in bookings) await ledger.AppendAsync(booking);
        await ledger.ExportAsync(At("ledger.csv"), new() { Decimal = mark });
        Assert.Equal(lines.Split('|'), File.ReadLines(At("ledger.csv")).Skip(1));
        await again.ImportAsync(At("ledger.csv"));
        Assert.Equal(bookings, (await again.ReadAsync()).Select(record => record.Item));
        foreach (var record in await (await ledger.LogAsync()).RecordsAsync()) await set.AddAsync(record.Value);
        Assert.Equal(0, (await set.Object.ImportAsync(At("ledger.csv"))).Added);
    }

    private Task<ImportReport> ImportAsync(ObjectHandle target, string text) => target.ImportAsync(Write("bank", text));
}
