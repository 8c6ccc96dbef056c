using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Files.Tests.Exporting;

/// <summary>What is exported imports again to the same.</summary>
public sealed class RoundTripTests : Scratch
{
    internal sealed record Thing(string Text, decimal Price, long Id, bool? Done, DateTime At, string[] Tags, string? Note);

    public static TheoryData<string> Files => ["x.csv", "x.tsv", "x.json", "x.jsonl"];

    // What spreadsheets, other programs and the import itself could take for something else.
    private static readonly Literal[] Odd =
    [
        "", " ", "=1+1", "+49", "-5", "@x", "'", "''", "'x", "'=x", "'90s", "007", "1.10", "1,5", "1.234", "5", "true", "n/a", "-", "null", "01/02/2024", "2024-12-31", "3-4", "SEPT2",
        "a,b", "a;b;c", "a\tb", "a|b", "say \"hi\"", "\"", "two\nlines", "\r\n", " x ", "[1]", "{\"a\":1}", "```", "# x", "Jörg \U0001f600", "element", "record", "\u00a0x", "sep=;", "a\0",
    ];

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [MemberData(nameof(Files))]
    public async Task Set_elements_of_any_kind_survive_an_export_and_import(string file)
    {
        Literal[] values = [5, -1.5, 1.234, 1e300, 1234567890123456, true, new Literal.Array(1, "2"), Literal.Map.Of(("a", "b")), Literal.Map.Empty];
        foreach (Literal[] elements in (Literal[][])[Odd, values, [.. Odd, .. values], ["milk"], ["1.10", "2.20"], [1.234]])
        {
            var set = await Node.Objects.CreateAsync<GrowSetHandle>();
            await set.AddAsync(elements);
            Assert.Equal(elements.Length, await set.Object.ExportAsync(At(file)));
            var again = await Node.Objects.CreateAsync<GrowSetHandle>();
            Assert.Equal(0, (await again.Object.ImportAsync(At(file))).NotTaken);
            Assert.Equal(await set.ElementsAsync(), await again.ElementsAsync());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task List_items_are_exported_as_rows_in_list_order()
    {
        var steps = await Node.ListAsync<Dictionary<string, string>>("recipe");
        foreach (string step in (string[])["mix", "bake", "eat"]) await steps.AddAsync(new() { ["step"] = step });
        await steps.InsertAsync(1, new() { ["step"] = "knead" });
        await (await steps.Items.RecordAsync()).Object.ExportAsync(At("recipe.csv"));
        Assert.Equal(["step", "mix", "knead", "bake", "eat"], File.ReadLines(At("recipe.csv")).Select(line => line.Split(',')[^1]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_text_is_exported_unchanged_and_a_sequence_in_its_order()
    {
        var text = await Node.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "=1+1, \"Käse\"\n007\n");
        Assert.Equal(2, await text.Object.ExportAsync(At("diary.txt")));
        Assert.Equal("=1+1, \"Käse\"\n007\n"u8.ToArray(), await File.ReadAllBytesAsync(At("diary.txt")));
        var list = await Node.Objects.CreateAsync<SequenceHandle>();
        await list.InsertAsync(0, "mix", "bake, slowly");
        Assert.Equal(2, await list.Object.ExportAsync(At("steps.csv")));
        Assert.Equal(["item", "mix", "\"bake, slowly\""], File.ReadLines(At("steps.csv")));
    }

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Files))]
    public async Task Log_records_survive_an_export_and_import_in_their_order(string file)
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        foreach (var (i, odd) in Odd.Index()) await log.AppendAsync(Literal.Map.Of(("n", i), ("odd", odd), ("=x", 1.5), ("2024", i % 2 == 0 ? odd : i)));
        await log.AppendAsync(Literal.Map.Of(("n", 1), ("nothing", Literal.Map.Of(("null", true)))));
        await log.Object.ExportAsync(At(file));
        var again = await Node.Objects.CreateAsync<LogHandle>();
        Assert.Equal(0, (await again.Object.ImportAsync(At(file))).NotTaken);
        Assert.Equal((await log.RecordsAsync()).Select(r => r.Value), (await again.RecordsAsync()).Select(r => r.Value));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [MemberData(nameof(Files))]
    public async Task Typed_map_items_survive_an_export_and_import(string file)
    {
        var things = await Node.MapAsync<Thing>("things");
        var odd = Odd.Select((text, i) => KeyValuePair.Create($"k{i}", new Thing(((Literal.String)text).Value, 1.10m + i, long.MaxValue - i, i % 3 == 0 ? null : i % 3 == 1, new(2024, 1, 1 + (i % 20), 10, 0, 0), [$"{i}"], i % 2 == 0 ? null : "x"))).ToArray();
        await things.PutAsync(odd);
        await (await things.RecordAsync()).Object.ExportAsync(At(file));
        Assert.Equal((0, 0, odd.Length, 0), await things.ImportAsync(At(file)) is var same ? (same.Added, same.Changed, same.Unchanged, same.NotTaken) : default);
        var again = await Node.MapAsync<Thing>("again");
        Assert.Equal(odd.Length, (await again.ImportAsync(At(file))).Added);
        var (before, after) = (await things.ToDictionaryAsync(), await again.ToDictionaryAsync());
        foreach (var (key, thing) in before) Assert.Equivalent(thing, after[key], strict: true);
    }

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Files))]
    public async Task A_map_of_integers_survives_an_export_and_import(string file)
    {
        var counts = await Node.MapAsync<int>("counts");
        await counts.PutAsync([new("a", 1), new("b", 2)]);
        await (await counts.RecordAsync()).Object.ExportAsync(At(file));
        var again = await Node.MapAsync<int>("again");
        await again.ImportAsync(At(file));
        Assert.Equal(await counts.ToDictionaryAsync(), await again.ToDictionaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Export_with_decimal_commas_uses_semicolons_as_separators()
    {
        var log = await Node.Objects.CreateAsync<LogHandle>();
        await log.AppendAsync(Literal.Map.Of(("a", 1.5), ("b", "x")));
        await log.Object.ExportAsync(At("x.csv"), new() { Decimal = DecimalMark.Comma });
        Assert.Equal("\ufeffa;b\r\n\"1,5\";x\r\n", await File.ReadAllTextAsync(At("x.csv"), new System.Text.UTF8Encoding(false)) is var text && text[0] == '\ufeff' ? text : "\ufeff" + text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_failed_export_leaves_the_existing_file_unchanged()
    {
        Write("x.csv", "precious");
        var counter = await Node.Objects.CreateAsync<CounterHandle>();
        await Assert.ThrowsAsync<HhsException>(() => counter.Object.ExportAsync(At("x.csv")));
        Assert.Equal("precious", await File.ReadAllTextAsync(At("x.csv")));
        Assert.Single(Directory.GetFiles(Path.GetDirectoryName(At("x.csv"))!));
    }
}
