using Hhs.Actors.Collections;
using Hhs.Groups;

namespace Hhs.Files.Tests.Writing;

/// <summary>A treasurer imports rows into a map of a group, and edits its export while others change the items.</summary>
public sealed class GroupImportTests : Scratch
{
    internal sealed record Cost(string Title, decimal Amount, string? Day = null, double? Rate = null, bool? Paid = null, string[]? Tags = null);

    internal sealed record Club(MapMember<Cost> Costs);

    internal sealed record Booking(DateTimeOffset Start, decimal Fee, string Notes);

    internal sealed record House(MapMember<Booking> Bookings);

    [Fact(Timeout = Hang.Test)]
    public async Task Each_refused_line_is_listed_with_its_reason_and_the_other_rows_are_written()
    {
        var costs = await OpenAsync();
        var rows = Enumerable.Range(2, 1500).Select(line => $"c{line},Rent,{(line % 10 == 0 ? -1 : line)}");
        string file = Write("costs.csv", $"id,Title,Amount\n{string.Join('\n', rows)}\n");

        var dry = await costs.ImportAsync(file, new() { DryRun = true });
        Assert.Equal((1350, 150, 0), (dry.Added, dry.NotTaken, await costs.CountAsync()));

        var report = await costs.ImportAsync(file);
        Assert.Equal(Enumerable.Range(1, 150).Select(n => new ImportProblem(10 * n, "A cost is positive.")), report.Problems);
        Assert.Equal((1350, 1350), (report.Added, await costs.CountAsync()));
        Assert.Equal(new Cost("Rent", 1501), await costs.GetAsync("c1501"));
        Assert.Equal("0 added, 0 changed, 1350 as they were, 150 not taken", $"{await costs.ImportAsync(file)}");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("!('a' in old.Costs)", 3)]
    [InlineData("key == 'b' || 'b' in new.Costs", 2)]
    [InlineData("key == 'b' || 'b' in (new).Costs", 2)]
    public async Task A_row_does_not_pass_because_it_shares_a_transaction(string rule, int refusedLine)
    {
        var costs = await OpenAsync(rule);

        var report = await costs.ImportAsync(Write("costs.csv", "key,title,amount\na,Rent,1\nb,Gas,2\n"));

        Assert.Equal((refusedLine, 1), (Assert.Single(report.Problems).Line, await costs.CountAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_app_completes_new_and_changed_rows_before_the_rules_judge_them()
    {
        var costs = await OpenAsync("after.rate == after.amount");
        static Cost WithRate(Cost cost) => cost with { Rate = cost.Title == "Wrong" ? 0 : (double)cost.Amount };

        var report = await costs.ImportAsync(Write("costs.csv", "key,title,amount\na,Rent,1\nb,Gas,2\nc,Wrong,3\n"), null, WithRate);
        Assert.Equal((2, 4), (report.Added, Assert.Single(report.Problems).Line));
        await costs.UpdateAsync("a", cost => cost with { Rate = 9 });
        await costs.UpdateAsync("b", cost => cost with { Paid = true });
        report = await costs.ImportAsync(Write("costs.csv", "key,title,amount\na,Rent,1\nb,Gas,5\n"), null, WithRate);

        Assert.Equal((1, 1), (report.Changed, report.Unchanged));
        Assert.Equal([new("Rent", 1, Rate: 9), new("Gas", 5, Rate: 5, Paid: true)], await AllAsync(costs));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_that_the_app_completes_to_the_stored_item_is_unchanged()
    {
        var costs = await OpenAsync();
        string file = Write("costs.csv", "key,title,amount\na,rent,1\n");
        static Cost InCapitals(Cost cost) => cost with { Title = cost.Title.ToUpperInvariant() };
        await costs.ImportAsync(file, null, InCapitals);

        var report = await costs.ImportAsync(file, null, InCapitals);

        Assert.Equal((0, 1), (report.Changed, report.Unchanged));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Cells_follow_the_declared_types()
    {
        var costs = await OpenAsync();

        await costs.ImportAsync(Write("costs.csv", "Voucher;Title;Amount;Day;Paid\nV1;1200;1.234,50;31.03.2026;1\nV2;true;7;;0\n"), new() { Key = "Voucher" });

        Assert.Equal(new Cost("1200", 1234.5m, "2026-03-31", Paid: true), await costs.GetAsync("V1"));
        Assert.Equal(new Cost("true", 7, Paid: false), await costs.GetAsync("V2"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Times_decimals_and_texts_get_their_stored_forms_and_survive_an_edited_export()
    {
        var bookings = (await Node.Groups.OpenAsync<House>("house", BookingRules)).Map(all => all.Bookings);
        string file = Write("bookings.csv", "key;start;fee;notes\na;31.03.2027 18:00;12,50;12\nb;2027-03-31T20:00:00+02:00;7;Hall\nc;31.03.2027;0,125;x\n");
        var evening = new DateTimeOffset(2027, 3, 31, 18, 0, 0, TimeSpan.Zero);

        var report = await bookings.ImportAsync(file);

        Assert.Equal((new Booking(evening, 12.5m, "12"), evening), (await bookings.GetAsync("a"), (await bookings.GetAsync("b"))!.Start));
        Assert.Contains("'fee' is declared as decimal(2)", Assert.Single(report.Problems).Why, StringComparison.Ordinal);
        Assert.Contains("taken as UTC", Assert.Single(report.Notes), StringComparison.Ordinal);
        Assert.Equal(2, (await bookings.ImportAsync(file)).Unchanged);

        await bookings.ExportAsync(file);
        Edit("bookings.csv", ("2027-03-31T18:00:00.000Z", "3/31/2027 6:00 PM"), ("Hall", "Small hall"));
        Assert.Equal("0 added, 1 changed, 1 as they were, 0 not taken", $"{await bookings.ImportAsync(file)}");
        Assert.Equal(new Booking(evening, 7, "Small hall"), await bookings.GetAsync("b"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undeclared_column_and_a_currency_are_named()
    {
        var costs = await OpenAsync();

        var refused = await Assert.ThrowsAsync<ImportException>(() => costs.ImportAsync(Write("costs.csv", "key,title,amount,remarks\na,Rent,1,Paid\n")));
        var report = await costs.ImportAsync(Write("costs.csv", "key,title,amount,remarks\na,Rent,$4.50,\nb,Gas,$7.00,\n"));

        Assert.StartsWith("the map has no field for the column 'remarks'", refused.Cause, StringComparison.Ordinal);
        Assert.Contains(report.Notes, note => note.StartsWith("'amount' has a unit, as in $4.50.", StringComparison.Ordinal));
        Assert.Equal((2, 2), (report.NotTaken, (await costs.ImportAsync(At("costs.csv"), new() { Number = ["amount"] })).Added));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(DecimalMark.Point, "2026-03-31", "2026-03-01", "2026-03-31T17:31:12", "0.3333333333333333")]
    [InlineData(DecimalMark.Point, "3/31/2026", "3/1/2026", "3/31/2026 5:31 PM", "0.333333333")]
    [InlineData(DecimalMark.Point, "46112", "46082", "31.03.2026 17:31:12", "0.3333333333")]
    [InlineData(DecimalMark.Comma, "31.03.2026", "01.03.2026", "31.03.2026 17:31", "0,333333333333333")]
    public async Task Editing_a_cell_in_a_spreadsheet_changes_only_that_cell(DecimalMark mark, string late, string early, string time, string third)
    {
        var costs = await OpenAsync();
        await costs.PutAsync(
        [
            new("a", new("1.10", 4.5m, "2026-03-31T17:31:12", 1.0 / 3, true, ["x", "y"])), new("b", new("Two\nlines", 1680, "2026-03-01", Paid: false)),
            new("c", new("2026-03-31", 19.99m)), new("d", new("", 2, "2026-03-31")), new("e", new("Café", 3)),
        ]);
        string before = await JsonAsync(costs);
        await costs.ExportAsync(At("costs.csv"), new() { Decimal = mark });

        Edit("costs.csv", ("2026-03-31T17:31:12", time), ("2026-03-31", late), ("2026-03-01", early), ("true", "TRUE"), ("Two\n", "Two\r\n"));
        Edit("costs.csv", (mark == DecimalMark.Comma ? "0,3333333333333333" : "0.3333333333333333", third), ("1680", "1860"));
        Edit("costs.csv", ("é", "e\u0301"), ("version/", "VERSION/"));
        var report = await costs.ImportAsync(At("costs.csv"));

        Assert.Equal("0 added, 1 changed, 4 as they were, 0 not taken", $"{report}");
        Assert.Equal(before.Replace("1680", "1860", StringComparison.Ordinal), await JsonAsync(costs));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_old_export_undoes_no_later_change_although_the_group_has_forgotten_its_past()
    {
        var club = await OpenClubAsync();
        var costs = club.Map(all => all.Costs);
        await costs.PutAsync([new("a", new("Rent", 111, "2026-03-31")), new("b", new("Gas", 222)), new("c", new("Oil", 333)), new("d", new("Tea", 444))]);
        await costs.ExportAsync(At("costs.csv"));
        Edit("costs.csv", ("111", "112"), ("222", "223"), ("2026-03-31", "31.03.2026"));
        await costs.UpdateAsync("a", cost => cost with { Title = "Lease", Day = null, Paid = true });
        await costs.UpdateAsync("b", cost => cost with { Amount = 250 });
        await costs.RemoveAsync("c");
        await club.ForgetAsync();

        var report = await costs.ImportAsync(At("costs.csv"));

        Assert.Equal([new("Lease", 112, Paid: true), new("Gas", 250), new("Tea", 444)], await AllAsync(costs));
        var (line, why) = Assert.Single(report.Problems);
        Assert.Equal((3, "amount is '223' in the file, but has become '250' since the export: export again, and edit that"), (line, why));
        Assert.Contains("title of 'a' was 'Rent', and is now 'Lease'; line 4: 'c' was removed", Assert.Single(report.Notes), StringComparison.Ordinal);

        await costs.ImportAsync(At("costs.csv"), new() { OldValues = OldValues.Restore });
        Assert.Equal([new("Rent", 112, "2026-03-31"), new("Gas", 223), new("Oil", 333), new("Tea", 444)], await AllAsync(costs));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("costs.json"), InlineData("costs.jsonl"), InlineData("costs.tsv")]
    public async Task Each_format_of_an_export_has_the_versions(string name)
    {
        var club = await OpenClubAsync();
        var costs = club.Map(all => all.Costs);
        await costs.PutAsync([new("a", new("Rent", 111)), new("b", new("Gas", 222))]);
        await costs.ExportAsync(At(name));
        Edit(name, ("111", "112"));
        await costs.UpdateAsync("a", cost => cost with { Title = "Lease" });
        await costs.RemoveAsync("b");
        await club.ForgetAsync();

        await costs.ImportAsync(At(name));
        Assert.Equal([new("Lease", 112)], await AllAsync(costs));

        await costs.RemoveAsync("a");
        await club.ForgetAsync();
        Assert.Equal(0, (await costs.ImportAsync(At(name))).Added);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_misspelled_property_in_an_export_is_not_reported_as_another_members_change()
    {
        var costs = await OpenAsync();
        await costs.PutAsync("a", new("Rent", 1));
        await costs.ExportAsync(At("costs.json"));
        Edit("costs.json", ("\"key\"", "\"payed\":true,\"key\""));

        Assert.Contains("does not fit Costs", Assert.Single((await costs.ImportAsync(At("costs.json"))).Problems).Why, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_that_arrives_during_an_import_stays_and_its_line_is_refused()
    {
        var costs = await OpenAsync();
        await costs.PutAsync([new("a", new("Rent", 1)), new("b", new("Gas", 2)), new("c", new("Oil", 3))]);
        string firstBatch = string.Concat(Enumerable.Repeat(",,1\n", RowWriter.RowsPerBatch));
        string file = Write("costs.csv", $"key,title,amount\n{firstBatch}a,Rent,11\nb,Gas,12\nc,Tea,13\nd,Ink,14\n");

        var report = await costs.ImportAsync(file, progress: new AfterFirstBatch(async () =>
        {
            await costs.PutAsync([new("a", new("Rent", 21)), new("b", new("Biogas", 2)), new("d", new("Pens", 24))]);
            await costs.RemoveAsync("c");
        }));

        Assert.Equal([new("Rent", 21), new("Biogas", 12), new("Pens", 24)], await AllAsync(costs));
        string[] reasons = ["amount has become 21 during the import", "the item was removed during the import", "amount has become 24 during the import"];
        Assert.Equal(reasons, report.Problems.Skip(RowWriter.RowsPerBatch).Select(problem => problem.Why));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_with_a_long_text_can_be_edited_and_copied()
    {
        var house = await Node.Groups.OpenAsync<House>("house", BookingRules);
        var (bookings, notes) = (house.Map(all => all.Bookings), new string('a', 100_000));
        await bookings.PutAsync("first", new(DateTimeOffset.UnixEpoch, 7.25m, ""));
        await (await house.TextAsync(all => all.Bookings, "first", booking => booking.Notes)).InsertAsync(0, notes);
        await bookings.ExportAsync(At("bookings.csv"));

        Edit("bookings.csv", ("7.25", "8.25"));
        Assert.Equal(1, (await bookings.ImportAsync(At("bookings.csv"))).Changed);
        Edit("bookings.csv", ("first", "second"));
        Assert.Equal(1, (await bookings.ImportAsync(At("bookings.csv"))).Added);
        Assert.Equal(new Booking(DateTimeOffset.UnixEpoch, 8.25m, notes), await bookings.GetAsync("second"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_without_versions_undoes_later_changes_only_on_request()
    {
        var club = await OpenClubAsync();
        var costs = club.Map(all => all.Costs);
        await costs.ImportAsync(Write("costs.csv", "key,title,amount\na,Rent,111\nb,Gas,222\nc,Oil,333\n"));
        await costs.UpdateAsync("b", cost => cost with { Amount = 250 });
        await (await club.TransactAsync((all, tx) => tx.Remove(all.Costs, "c"))).WhenFinalAsync();
        Edit("costs.csv", ("111", "112"));

        var refused = await Assert.ThrowsAsync<ImportException>(() => costs.ImportAsync(At("costs.csv")));
        await costs.ImportAsync(At("costs.csv"), new() { OldValues = OldValues.Skip });

        Assert.Equal("the file would undo changes (line 3: amount of 'b' was '222', and is now '250'; line 4: 'c' was removed)", refused.Cause);
        Assert.Equal([new("Rent", 112), new("Gas", 250)], await AllAsync(costs));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_copied_row_is_new_and_another_map_takes_the_export_without_its_versions()
    {
        var costs = await OpenAsync();
        await costs.PutAsync("first", new("Rent", 1));
        await costs.ExportAsync(At("costs.csv"));
        Edit("costs.csv", ("first", "second"));

        Assert.Equal(1, (await costs.ImportAsync(At("costs.csv"))).Added);

        var plain = Node.Map<Dictionary<string, object>>("plain");
        await plain.ImportAsync(At("costs.csv"));
        Assert.Equal(["amount", "title"], (await plain.GetAsync("second"))!.Keys.Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_export_of_an_empty_map_has_the_declared_columns()
    {
        Assert.Equal(0, await (await OpenAsync()).ExportAsync(At("costs.csv")));
        Assert.Equal(["key,amount,day,paid,rate,tags,title"], await File.ReadAllLinesAsync(At("costs.csv")));
    }

    private static async Task<Cost[]> AllAsync(IReplicatedMap<Cost> costs) =>
        [.. (await costs.ToDictionaryAsync()).OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => each.Value)];

    private async Task<IReplicatedMap<Cost>> OpenAsync(string rule = IsPositive) => (await OpenClubAsync(rule)).Map(all => all.Costs);

    private Task<IGroup<Club>> OpenClubAsync(string rule = IsPositive) =>
        Node.Groups.OpenAsync<Club>("club", $$"""{ "maps": { "Costs": { "add": { "A cost is positive.": "{{rule}}" }, "edit": {}, "remove": {} } } }""");

    private async Task<string> JsonAsync(IReplicatedMap<Cost> costs)
    {
        await costs.ExportAsync(At("all.json"));
        return string.Join('\n', (await File.ReadAllLinesAsync(At("all.json"))).Select(line => line.Split(RowVersion.Column)[0]));
    }

    private void Edit(string name, params (string Old, string New)[] edits) =>
        Write(name, edits.Aggregate(File.ReadAllText(At(name)), (text, edit) => text.Replace(edit.Old, edit.New, StringComparison.Ordinal)));

    private const string IsPositive = "after.amount > 0";

    private const string BookingRules = """
        { "maps": { "Bookings": { "fields": { "start": "time", "fee": "decimal(2)", "notes": "text" }, "add": {}, "edit": {} } } }
        """;

    private sealed class AfterFirstBatch(Func<Task> change) : IProgress<int>
    {
        public void Report(int value)
        {
            // The import must not go on before the change is done, and this callback cannot await.
            if (value == RowWriter.RowsPerBatch) change().GetAwaiter().GetResult();
        }
    }
}
