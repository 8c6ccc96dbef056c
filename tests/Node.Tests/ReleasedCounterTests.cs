using System.Text.Json;

namespace Hhs.Node.Tests;

/// <summary>Four shops keep one map. Oslo and Bern run a released version. Archives carry the entries, so the test decides who has seen what.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class ReleasedCounterTests : IDisposable
{
    private string _released = "";
    private readonly DataFolder _gent = new(), _rome = new(), _oslo = new(), _bern = new();

    public void Dispose()
    {
        foreach (var shop in (DataFolder[])[_gent, _rome, _oslo, _bern]) shop.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_older_release_shows_one_total_of_concurrent_increments_and_its_own_writes_count_as_assignments()
    {
        _released = ReleasedProgram.Before(1534, "additions to cells");
        await RunAsync(_oslo, "import", _oslo.Write("products.csv", "key,Stock\npen,10\n"));
        await CarryAsync(_oslo, _gent, _rome);

        // A number that was written apart.
        await RunAsync(_gent, "inc", "products", "pen", "Stock", "-1");
        await RunAsync(_rome, "inc", "products", "pen", "Stock", "-2");
        await CarryAsync(_rome, _gent);
        await CarryAsync(_gent, _oslo);
        Assert.Equal((7, 0), await ShownAsync(_gent));
        Assert.Contains(await ShownAsync(_oslo), ((int, int)[])[(9, 2), (8, 2)]);   // the number and the amount are conflicts

        // Until a newer release writes it again.
        await RunAsync(_gent, "inc", "products", "pen", "Stock", "-1");
        await CarryAsync(_gent, _oslo, _bern);
        Assert.Equal((6, 0), await ShownAsync(_oslo));

        // One count beside an addition adds up.
        await RunAsync(_oslo, "set", "products", "pen", "Stock", "5");
        await RunAsync(_gent, "inc", "products", "pen", "Stock", "-2");
        await CarryAsync(_oslo, _gent);
        Assert.Equal((3, 0), await ShownAsync(_gent));

        // Two apart count as one.
        await RunAsync(_bern, "set", "products", "pen", "Stock", "5");
        await CarryAsync(_bern, _gent);
        Assert.Equal((3, 0), await ShownAsync(_gent));

        // Both come to one snapshot, which partial copies rely on. And the new version opens the old one's store.
        await CarryAsync(_gent, _oslo);
        await RunAsync(_oslo, "claim", "products", "--check", _oslo.Write("claim.json", await RunAsync(_gent, "claim", "products", "--json")));
        Assert.Equal("key,Stock\npen,3\n", (await _oslo.HhsAsync("export", "products")).Output.ReplaceLineEndings("\n"));
    }

    private async Task<(int Stock, int Conflicts)> ShownAsync(DataFolder shop)
    {
        var shown = JsonDocument.Parse(await RunAsync(shop, "show", "products", "--json")).RootElement;
        var pen = Assert.Single(shown.GetProperty("items").EnumerateArray()).GetProperty("item");
        return (pen.GetProperty("Stock").GetInt32(), shown.GetProperty("conflicts").GetInt32());
    }

    private async Task CarryAsync(DataFolder from, params DataFolder[] to)
    {
        string archive = Path.Combine(from.Path, "products.hhs");
        await RunAsync(from, "export", "products", "--archive", archive);
        foreach (var shop in to) await RunAsync(shop, "import", archive);
        File.Delete(archive);
    }

    private async Task<string> RunAsync(DataFolder shop, params string[] arguments)
    {
        if (shop == _gent || shop == _rome)
        {
            var outcome = await shop.HhsAsync(arguments);
            Assert.True(outcome.Code == 0, outcome.Errors);
            return outcome.Output;
        }
        await using var hhs = HhsProcess.StartOther(_released, [.. arguments, "--data", shop.Path]);
        string output = await hhs.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
        return output;
    }
}
