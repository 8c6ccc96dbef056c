using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Old items get the initial value of a new <c>init</c> or <c>required</c> property, also with generated JSON code.</summary>
public sealed partial class GeneratedDefaultsTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task Reads_and_queries_give_old_items_the_defaults_of_added_init_properties()
    {
        var node = await StartAsync();
        await (await node.MapAsync("items", type: DefaultsJson.Default.Before)).PutAsync("old", new("bread"));
        var items = await node.MapAsync("items", type: DefaultsJson.Default.After);
        await items.PutAsync("new", new("milk") { Remind = false, Amount = 0, Tags = null });

        Assert.True(await items.GetAsync("old") is { Text: "bread", Size: 3, Remind: true, Amount: 1, Tags: [], Title: "BREAD" });
        Assert.True(await items.GetAsync("new") is { Text: "milk", Remind: false, Amount: 0, Tags: null });
        Assert.Equal("old", Assert.Single(await items.Where(item => item.Remind && item.Amount == 1).ToListAsync()).Key);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"Count":0,"Label":"stored","Main":{"Text":"a","Remind":false},"Notes":["n"]}""")]
    [InlineData("""{"All":[{"Text":"a"},{"Text":"b","Amount":0}],"ByName":{"x":{"Text":"c"}}}""")]
    [InlineData("""{"Shape":{"$type":"circle","Name":"c"},"Point":{"X":1}}""")]
    [InlineData("""{"Open":{"Text":"a","One":1,"Two":2}}""")]
    public void Source_generated_JSON_reads_nested_items_like_reflection(string stored)
    {
        Assert.Equal(Reread(stored, null), Reread(stored, DefaultsJson.Default.Outer));
    }

    [Fact]
    public void Deserialization_callbacks_run_before_and_after_the_stored_values_are_set()
    {
        var item = new ItemSerializer<Watched>(DefaultsJson.Default.Watched).Read(Literal.Map.Of(("Text", "a"), ("First", 5)));
        Assert.Equal("before a 1 2, after a 5 2", item.Seen);
    }

    private static string Reread(string stored, JsonTypeInfo<Outer>? type)
    {
        var serializer = new ItemSerializer<Outer>(type);
        return serializer.ToLiteral(serializer.Read(ItemJson.Read(JsonElement.Parse(stored), "stored"))).ToString();
    }

    internal sealed record Before(string Text);

    internal sealed record After(string Text, int Size = 3)
    {
        public bool Remind { get; init; } = true;
        public int Amount { get; init; } = 1;
        public List<string>? Tags { get; init; } = [];
        public string Title { get; init; } = Text.ToUpperInvariant();
    }

    internal sealed class Outer
    {
        public int Count { get; init; } = 7;
        public required string Label { get; set; } = "none";
        public List<string> Notes { get; } = [];
        public After? Main { get; set; }
        public After[]? All { get; set; }
        public Dictionary<string, After>? ByName { get; set; }
        public Shape? Shape { get; set; }
        public Point? Point { get; set; }
        public Open? Open { get; set; }
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    internal abstract record Shape(string Name)
    {
        public string Color { get; init; } = "red";
    }

    internal sealed record Circle(string Name) : Shape(Name)
    {
        public int Radius { get; init; } = 2;
    }

    [method: JsonConstructor]
    internal readonly record struct Point(int X)
    {
        public int Scale { get; init; } = 4;
    }

    internal sealed record Open(string Text)
    {
        public int Amount { get; init; } = 1;
        [JsonExtensionData] public Dictionary<string, JsonElement>? Others { get; set; }
    }

    internal sealed record Watched(string Text) : IJsonOnDeserializing, IJsonOnDeserialized
    {
        public int First { get; init; } = 1;
        public int Second { get; init; } = 2;
        [JsonIgnore] public string Seen { get; private set; } = "";

        public void OnDeserializing() => Seen += $"before {Text} {First} {Second}";

        public void OnDeserialized() => Seen += $", after {Text} {First} {Second}";
    }

    [JsonSerializable(typeof(Before)), JsonSerializable(typeof(After)), JsonSerializable(typeof(Outer)), JsonSerializable(typeof(Watched))]
    internal sealed partial class DefaultsJson : JsonSerializerContext;
}
