using System.Text.Json.Nodes;

namespace Hhs.Node.Tests.Output;

public sealed class JsonPartsTests
{
    // A map of a million items took gigabytes to show.
    [Fact]
    public void The_items_of_a_JSON_array_are_written_one_by_one_as_they_are_produced()
    {
        using var to = new StringWriter();
        var items = Enumerable.Range(1, 3).Select(i =>
        {
            Assert.EndsWith(i == 1 ? "\"items\":" : $"{i - 1}", to.ToString(), StringComparison.Ordinal);
            return (JsonNode?)i;
        });
        var json = new StreamingJsonObject { ["id"] = "a+b", ["part"] = null, ["node"] = new JsonObject { ["x"] = 1 }, ["none"] = JsonLine.Each([], (int i) => i) };
        json.Add(new() { ["items"] = items, ["count"] = 3 });
        json.WriteTo(to);
        Assert.Equal("""{"id":"a+b","part":null,"node":{"x":1},"none":[],"items":[1,2,3],"count":3}""", to.ToString().TrimEnd());
    }
}
