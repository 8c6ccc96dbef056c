using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary><c>hhs set</c> on a map from which something was removed.</summary>
public sealed class RemovedItemTests
{
    [Fact]
    public async Task Setting_a_removed_map_item_again_does_not_bring_back_its_old_properties()
    {
        using var ann = new DataFolder();
        await Do(ann, "import", ann.Write("shop.csv", "key,name,price\npen,Pen,10\n"));
        await Do(ann, "set", "shop", "pen", "price", "15");
        await MakeAgainAsync("""{"name":"New","price":100}""", "pen/", """{"name": "New", "price": 100}""", "--json-value");
        await MakeAgainAsync("""{"price":7}""", "pen", """{"price": 7}""", "--json-value");
        await MakeAgainAsync("""{"colour":"red"}""", "pen", "colour", "red");

        async Task MakeAgainAsync(string expected, params string[] arguments)
        {
            await Do(ann, "remove", "shop", "pen");
            await Do(ann, ["set", "shop", .. arguments]);
            Assert.Equal(expected, await PenAsync(ann));
        }
    }

    [Fact]
    public async Task A_removed_property_stays_removed_and_cannot_be_removed_twice()
    {
        using var ann = new DataFolder();
        await Do(ann, "import", ann.Write("shop.csv", "key,name,price\npen,Pen,10\n"));
        await Do(ann, "set", "shop", "pen", "price", "15");
        await Do(ann, "remove", "shop", "pen/price");
        Assert.Equal("""{"name":"Pen"}""", await PenAsync(ann));
        Assert.Contains("not removed", (await ann.HhsAsync("remove", "shop", "pen/price")).Errors, StringComparison.Ordinal);
    }

    private static async Task<string> PenAsync(DataFolder folder) =>
        Assert.Single((await Show(folder, "shop")).GetProperty("items").EnumerateArray()).GetProperty("item").GetRawText();
}
