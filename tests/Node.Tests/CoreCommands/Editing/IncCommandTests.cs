using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary><c>hhs inc</c> on a cell of a map, and the commands that show its number.</summary>
public sealed class IncCommandTests
{
    [Fact]
    public async Task Commands_show_the_sum_of_concurrent_increments_to_a_map_cell()
    {
        using DataFolder gent = new(), rome = new();
        string archive = Path.Combine(gent.Path, "products.hhs");
        await Do(gent, "import", gent.Write("products.csv", "key,Stock\npen,10\n"));
        await CarryAsync(gent, rome);
        string sale = (await gent.HhsAsync("inc", "products", "pen", "Stock", "-1", "--json")).Json[0].GetProperty("entry").GetString()!;
        await Do(rome, "inc", "products", "pen", "stock", "-2");
        await CarryAsync(rome, gent);

        var shown = await Show(gent, "products");
        Assert.Equal(("""{"Stock":7}""", 0), (shown.GetProperty("items")[0].GetProperty("item").GetRawText(), shown.GetProperty("conflicts").GetInt32()));
        Assert.Equal("key,Stock\npen,7\n", await OutputAsync("export", "products"));
        Assert.Contains("\"Stock\":7", await OutputAsync("query", "select Stock from products", "--json"), StringComparison.Ordinal);
        Assert.Contains("\"item\":{\"Stock\":9}", await OutputAsync("show", "products", "--at", sale, "--json"), StringComparison.Ordinal);
        string more = (await gent.HhsAsync("inc", "products", "pen", "Stock", "+0.25", "--json")).Json[0].GetProperty("entry").GetString()!;
        var difference = Assert.Single((await gent.HhsAsync("history", "products", more, "--json")).Json[0].GetProperty("differences").EnumerateArray());
        Assert.Equal("""{"Stock":7.25}""", difference.GetProperty("added").GetRawText());
        await Do(gent, "set", "products", "pen", "Stock", "20");
        Assert.Equal("key,Stock\npen,20\n", await OutputAsync("export", "products"));

        // Sales from an ordinary number count as one, and the conflict says so.
        await Do(gent, "set", "products", "pen", "Boxes", "10", "--json-value");
        await CarryAsync(gent, rome);
        foreach (var shop in (DataFolder[])[gent, rome]) await Do(shop, "set", "products", "pen", "Boxes", "9", "--json-value");
        await CarryAsync(rome, gent);
        Assert.Matches("\npen/Boxes: Concurrent writes changed this number to the same value", await OutputAsync("conflicts", "products"));
        await Do(gent, "resolve", "products", "1");
        Assert.Equal("nothing is in conflict\n", await OutputAsync("conflicts", "products"));

        async Task<string> OutputAsync(params string[] command) => (await gent.HhsAsync(command)).Output.ReplaceLineEndings("\n");

        async Task CarryAsync(DataFolder from, DataFolder to)
        {
            File.Delete(archive);
            await Do(from, "export", "products", "--archive", archive);
            await Do(to, "import", archive);
        }
    }

    [Fact]
    public async Task An_invalid_increment_is_explained_and_writes_nothing()
    {
        using var data = new DataFolder();
        await Do(data, "create", "record", "products");
        await Do(data, "create", "counter", "visits");
        await Do(data, "set", "products", "pen/", """{"Name": "Pen", "Stock": 10, "Price": {"null": true}}""", "--json-value");
        await Fails(data, ExitCode.BadInput, "hhs inc MAP KEY COLUMN N", "inc", "products", "pen", "-1");
        await Fails(data, ExitCode.BadInput, "a counter has no rows", "inc", "visits", "pen", "Stock", "1");
        await Fails(data, ExitCode.BadInput, "'1,5' is not", "inc", "products", "pen", "Stock", "1,5");
        await Fails(data, ExitCode.BadInput, "adding 0", "inc", "products", "pen", "Stock", "0.0");
        await Fails(data, ExitCode.BadInput, "the column is empty", "inc", "products", "pen", "", "1");
        await Fails(data, ExitCode.Refused, "no such row", "inc", "products", "ink", "Stock", "1");
        await Fails(data, ExitCode.Refused, "it is null", "inc", "products", "pen", "Price", "1");
        await Fails(data, ExitCode.Refused, "it holds no number", "inc", "products", "pen", "Name", "1");
        Assert.Equal(2, (await Show(data, "products")).GetProperty("entries").GetInt32());
    }
}
