using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Files.Tests.Writing;

public sealed class ImportTests : Scratch
{
    internal sealed record Person(string Name, int Age, DateOnly Born, decimal? Fee);

    [Fact(Timeout = Hang.Test)]
    public async Task Imported_rows_become_typed_map_items_and_a_second_import_changes_nothing()
    {
        var people = await Node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", 35, new(1989, 2, 1), 2.50m));
        string file = Write("people.csv", "id,name,AGE,born,fee\nann,Ann,36,01.02.1989,2.50\nbob,Bob,40,31.12.1984,\n");
        var report = await people.ImportAsync(file);
        Assert.Equal((1, 1, 0, 0), (report.Added, report.Changed, report.Unchanged, report.NotTaken));
        Assert.Equal(new Person("Ann", 36, new(1989, 2, 1), 2.50m), await people.GetAsync("ann"));
        Assert.Equal(new Person("Bob", 40, new(1984, 12, 31), Fee: null), await people.GetAsync("bob"));
        var handle = (await people.RecordAsync()).Object;
        int before = await EntriesAsync(handle);
        report = await people.ImportAsync(file);
        Assert.Equal((0, 0, 2), (report.Added, report.Changed, report.Unchanged));
        Assert.Equal(before, await EntriesAsync(handle));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_imported_row_with_the_key_of_a_removed_item_does_not_inherit_its_old_properties()
    {
        var people = await Node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", 35, new(1989, 2, 1), 2.50m));
        await people.RemoveAsync("ann");
        Assert.Equal(1, (await people.ImportAsync(Write("a.csv", "id,name\nann,Anna\n"), new() { OldValues = OldValues.Restore })).Added);
        Assert.Equal(new Person("Anna", Age: 0, Born: default, Fee: null), await people.GetAsync("ann"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_imported_row_that_does_not_match_the_item_type_is_skipped_and_reported()
    {
        var people = await Node.MapAsync<Person>("people");
        var report = await people.ImportAsync(Write("a.csv", "id,name,age\nann,Ann,36\nbob,Bob,old\ncid,Cid,\n"));
        Assert.Equal((2, 1), (report.Added, report.NotTaken));
        Assert.Equal(3, report.Problems[0].Line);
        Assert.Contains("Age", report.Problems[0].Why, StringComparison.Ordinal);
        Assert.Equal(1, (await people.ImportAsync(Write("a.csv", "id,name,age\nann,Ann,\n"))).Changed);
        Assert.Equal([0, 0], (await people.ToDictionaryAsync()).Values.Select(person => person.Age));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Imported_rows_become_typed_log_records()
    {
        var people = await Node.LogAsync<Person>("guests");
        string file = Write("a.csv", "Name;AGE;born;fee\nAnn;36;1.2.1989;2,5\nBob;old;;\n");
        Assert.Equal((1, 1), await people.ImportAsync(file) is var report ? (report.Added, report.NotTaken) : default);
        Assert.Equal((0, 1), await people.ImportAsync(file) is var again ? (again.Added, again.Unchanged) : default);
        Assert.Equal(new Person("Ann", 36, new(1989, 2, 1), 2.5m), (await people.ReadAsync())[0].Item);
    }

    internal sealed record Customer(string Phone, decimal? Balance, bool IsMember, DateOnly? Since);

    [Fact(Timeout = Hang.Test)]
    public async Task Imported_cells_are_converted_to_the_types_of_their_properties()
    {
        var customers = await Node.MapAsync<Customer>("customers");
        var report = await customers.ImportAsync(Write("a.csv", "id;phone;balance;is member;since\nann;123456;1.234,5;1;31.12.2020\nbob;030 12;0,10;0;\ncid;;much;0;\ndan;1;;WAHR;soon\neve;;-3;;\n"));
        Assert.Equal([4, 5], report.Problems.Select(p => p.Line));
        Assert.Equal("a value cannot be read as Customer: Balance: 'much' is not a valid Decimal", report.Problems[0].Why);
        Assert.Equal(new Customer("123456", 1234.5m, IsMember: true, new(2020, 12, 31)), await customers.GetAsync("ann"));
        Assert.Equal(new Customer("030 12", 0.1m, IsMember: false, Since: null), await customers.GetAsync("bob"));
        Assert.Equal(3, (await customers.ToDictionaryAsync()).Count);

        var texts = await Node.MapAsync<Dictionary<string, string>>("texts");
        Assert.Equal((1, 0), await texts.ImportAsync(Write("b.csv", "id,room\nann,12\n")) is var other ? (other.Added, other.NotTaken) : default);
        Assert.Equal("12", (await texts.GetAsync("ann"))!["room"]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task On_import_an_empty_cell_removes_a_property_and_a_missing_column_keeps_it()
    {
        var notes = await Node.MapAsync<Dictionary<string, object?>>("notes");
        await notes.ImportAsync(Write("a.csv", "key,x,y\n1,one,two\n"));
        await notes.ImportAsync(Write("b.csv", "key,x,z\n1,,three\n"));
        var item = (await notes.GetAsync("1"))!;
        Assert.Equal(["y", "z"], item.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(("two", "three"), ($"{item["y"]}", $"{item["z"]}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rows_with_empty_duplicate_or_oversized_keys_or_oversized_values_are_reported_by_line()
    {
        var map = await Node.Objects.CreateAsync<RecordHandle>();
        string rows = $"id,x\n1,a\n,b\n1,c\n{new string('k', 200)},d\n5,{new string('v', 70_000)}\n6,f\n";
        var report = await map.Object.ImportAsync(Write("a.csv", rows));
        Assert.Equal((2, 4), (report.Added, report.NotTaken));
        Assert.Equal([3, 4, 5, 6], report.Problems.Select(p => p.Line));
        Assert.Equal(["'id' is empty", "'id' is '1', as in a line before"], report.Problems.Take(2).Select(p => p.Why));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_imported_row_with_200_columns_becomes_an_item_with_200_properties()
    {
        var map = await Node.Objects.CreateAsync<RecordHandle>();
        string file = Write("wide.csv", $"key,{string.Join(',', Enumerable.Range(0, 200).Select(i => $"q{i}"))}\na,{string.Join(',', Enumerable.Range(0, 200))}\nb,{string.Join(',', Enumerable.Range(0, 200))}\n");
        Assert.Equal(2, (await map.Object.ImportAsync(file)).Added);
        Assert.Equal(2, (await map.Object.ImportAsync(file)).Unchanged);
        Assert.Equal(400, (await map.FieldsAsync()).Sum(field => field.Name.EndsWith('/') ? ((Literal.Map)field.Value!).Count : 1));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_item_is_imported_again_with_only_the_values_of_the_file()
    {
        var people = await Node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", 35, new(1989, 2, 1), 2.50m));
        await people.UpdateAsync("ann", ann => ann with { Fee = 3 });
        await people.RemoveAsync("ann");
        Assert.Equal(1, (await people.ImportAsync(Write("a.csv", "key,name\nann,Ann\n"), new() { OldValues = OldValues.Restore })).Added);
        Assert.Equal(new Person("Ann", Age: 0, Born: default, Fee: null), await people.GetAsync("ann"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Keys_and_column_names_match_regardless_of_Unicode_normalization()
    {
        var map = await Node.MapAsync<Dictionary<string, string>>("places");
        await map.ImportAsync(Write("a.csv", "key,caf\u00e9\nOrl\u00e9ans,one\n"));
        Assert.Equal(1, (await map.ImportAsync(Write("b.csv", "key,cafe\u0301\nOrle\u0301ans,one\n"))).Unchanged);
        Assert.Equal(1, (await map.ImportAsync(Write("b.csv", "key,cafe\u0301\nOrle\u0301ans,two\n"))).Changed);
        Assert.Equal("two", (await map.GetAsync("Orl\u00e9ans"))!["caf\u00e9"]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Sixty_rows_with_large_values_are_all_imported()
    {
        var map = await Node.Objects.CreateAsync<RecordHandle>();
        string file = Write("a.csv", $"key,x\n{string.Join('\n', Enumerable.Range(0, 60).Select(i => $"{i},{new string('v', 60_000)}"))}\n");
        Assert.Equal((60, 0), await map.Object.ImportAsync(file) is var report ? (report.Added, report.NotTaken) : default);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Import_into_a_map_without_a_key_column_is_refused_and_suggests_unique_columns()
    {
        var map = await Node.Objects.CreateAsync<RecordHandle>();
        string file = Write("a.csv", "name,town\nAnn,Rome\n");
        Assert.Equal(nameof(ImportOptions.Key), (await Assert.ThrowsAsync<ImportException>(() => map.Object.ImportAsync(file))).Option);
        // Only what can be a key is offered as one.
        var people = await Assert.ThrowsAsync<ImportException>(() => map.Object.ImportAsync(Write("people.csv", "name,town,mail,nr\nAnn,Rome,a@x,1\nAnn,Oslo,,2\nBob,Oslo,b@x,3\n")));
        Assert.Equal(["nr"], people.Choices);
        var cash = await Assert.ThrowsAsync<ImportException>(() => map.Object.ImportAsync(Write("cash.csv", "date,amount\n2026-12-01,5\n2026-12-01,5\n")));
        Assert.Equal((true, 2), (cash.Cause.Contains("a log takes them all", StringComparison.Ordinal), cash.Choices.Count));
        Assert.Equal(1, (await map.Object.ImportAsync(file, new() { Key = "NAME" })).Added);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Overlapping_files_give_a_warning_and_are_deduplicated_under_the_same_import_name()
    {
        string november = Write("nov.csv", "date,amount\n2026-11-01,5\n2026-11-30,7\n"), december = Write("dec.csv", "date,amount\n2026-11-30,7\n2026-12-01,9\n");
        var log = await Node.Objects.CreateAsync<LogHandle>();
        Assert.Empty((await log.Object.ImportAsync(november)).Notes);
        var doubted = await log.Object.ImportAsync(december, new() { DryRun = true });
        Assert.Equal((2, "an import with another name already added 1 of these rows: import overlapping files under one name"), (doubted.Added, doubted.Notes.Single()));
        Assert.Equal(1, await log.Object.ImportAsync(december, new() { Name = "nov.csv" }) is { Notes.Count: 0 } taken ? taken.Added : 0);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Importing_into_a_set_skips_duplicate_and_existing_elements()
    {
        var set = await Node.Objects.CreateAsync<SetHandle>();
        var grown = await Node.Objects.CreateAsync<GrowSetHandle>();
        await set.AddAsync("milk");
        string file = Write("list.csv", "element\nmilk\nbread\nbread\n");
        foreach (var (handle, expected) in new[] { (set.Object, 1), (grown.Object, 2) })
        {
            Assert.Equal(expected, (await handle.ImportAsync(file)).Added);
            Assert.Equal((0, 3), ((await handle.ImportAsync(file)) is var again ? (again.Added, again.Unchanged) : default));
        }
        Assert.Equal(2, (await set.ContentsAsync()).Elements.Count);
        Assert.Equal(2, (await grown.ElementsAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_keeps_the_duplicate_rows_of_a_file_and_a_repeated_import_adds_only_new_rows()
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        string file = Write("cash.csv", "what,amount\ncoffee,3.5\ncoffee,3.5\ntea,3\n");
        Assert.Equal(3, (await log.Object.ImportAsync(file)).Added);
        Assert.Equal((0, 3), await log.Object.ImportAsync(file) is var again ? (again.Added, again.Unchanged) : default);
        Write("cash.csv", "what,amount\ncoffee,3.5\ncoffee,3.5\ntea,3\ncoffee,3.5\n");
        Assert.Equal(1, (await log.Object.ImportAsync(file)).Added);
        // Of another name it is another import.
        Assert.Equal(4, (await log.Object.ImportAsync(file, new() { Name = "again" })).Added);
        Assert.Equal(8, await log.CountAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("log")]
    [InlineData("map")]
    [InlineData("set")]
    public async Task A_cancelled_import_reports_its_progress_and_resumes_without_duplicates(string kind)
    {
        var handle = kind switch { "log" => (await Node.Objects.CreateAsync<LogHandle>()).Object, "set" => (await Node.Objects.CreateAsync<SetHandle>()).Object, _ => (await Node.Objects.CreateAsync<RecordHandle>()).Object };
        string file = Write("many.csv", $"id,x\n{string.Join('\n', Enumerable.Range(0, 5_000).Select(i => $"{i},{i % 7}"))}\n");
        using var stop = new CancellationTokenSource();
        var stopped = await Assert.ThrowsAsync<ImportStoppedException>(() => handle.ImportAsync(file, progress: new Reached(2_000, stop.Cancel), cancel: stop.Token));
        Assert.IsAssignableFrom<OperationCanceledException>(stopped.InnerException);
        Assert.InRange(stopped.Report.Added, 1_024, 4_999);
        Assert.True(stopped.Report.Line >= stopped.Report.Added, "the header is a line, too");
        var rest = await handle.ImportAsync(file);
        Assert.Equal(5_000, rest.Added + rest.Unchanged);
        Assert.Equal(stopped.Report.Added, rest.Unchanged);
        Assert.Equal((0, 5_000), await handle.ImportAsync(file) is var last ? (last.Added, last.Unchanged) : default);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_dry_run_of_an_import_reports_the_result_and_writes_nothing()
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        var report = await log.Object.ImportAsync(Write("a.csv", "a,b\n1,x\n2,y\n"), new() { DryRun = true });
        Assert.Equal((2, 0), (report.Added, await log.CountAsync()));
        Assert.Equal([new("a", "number"), new("b", "text")], report.Columns);
        Assert.Equal(Literal.Map.Of(("a", 1), ("b", "x")), report.First[0]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Import_into_a_counter_or_a_plain_record_is_refused()
    {
        var counter = await Node.Objects.CreateAsync<CounterHandle>();
        Assert.Contains("a map, a set or a log", (await Assert.ThrowsAsync<HhsException>(() => counter.Object.ImportAsync(Write("a.csv", "a,b\n1,2\n")))).Message, StringComparison.Ordinal);
        var page = await Node.RecordAsync("page", Literal.Map.Of(("title", "Home")));
        Assert.Contains("not a map", (await Assert.ThrowsAsync<ImportException>(() => page.Object.ImportAsync(Write("a.csv", "id,b\n1,2\n")))).Message, StringComparison.Ordinal);
    }

    private sealed class Reached(int row, Action then) : IProgress<int>
    {
        public void Report(int value)
        {
            if (value >= row) then();
        }
    }
}
