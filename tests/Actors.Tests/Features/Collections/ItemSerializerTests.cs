using System.Numerics;
using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed class ItemSerializerTests
{
    [Fact]
    public void Properties_of_all_common_types_round_trip_exactly()
    {
        var item = new Everything(
            long.MaxValue, ulong.MaxValue, 1.10m, 79228162514264337593543950335m, 0.1f, double.Epsilon, -0.0, double.NaN, Guid.Parse("5f0c8a8e-0d8b-4a57-9a9e-0f5bb7d3a001"),
            new(2026, 12, 18, 10, 0, 0, 123, TimeSpan.FromHours(2)), new DateTime(2026, 12, 18, 10, 0, 0, DateTimeKind.Utc).AddTicks(1), new(2026, 12, 18), new(23, 59, 59), TimeSpan.FromTicks(1),
            Colour.Red | Colour.Blue, None: null, Some: 7, new("inner", [1, 2], Nothing: null),
            ["a", null!, "c"], new() { ["x"] = null, ["y"] = 1.50m }, [1, 2, 255], 'é', new("https://example.example/?a=b"), Int128.MaxValue, (3, "three"));
        var format = new ItemSerializer<Everything>();
        var back = format.Read(format.Write("k", item));
        Assert.Equal(System.Text.Json.JsonSerializer.Serialize(item, Plain), System.Text.Json.JsonSerializer.Serialize(back, Plain));
        Assert.Equal("1.10", back.Price.ToString(System.Globalization.CultureInfo.InvariantCulture));
        Assert.True(double.IsNegative(back.MinusZero));
    }

    [Fact]
    public void Numbers_that_fit_a_double_exactly_are_stored_as_JSON_numbers()
    {
        var written = new ItemSerializer<Numbers>().Write("k", new(42, 0.5m, 1e300)).Properties;
        Assert.All((string[])["Count", "Half", "Large"], name => Assert.IsType<Literal.Number>(written[name]));
    }

    [Fact]
    public void An_item_written_by_an_earlier_version_of_its_class_is_read()
    {
        var stored = new ItemSerializer<Before>().Write("k", new("bread", 3, "gone"));
        Assert.Equal(new After("bread", 3) { Colour = "white" }, new ItemSerializer<After>().Read(stored));
    }

    [Fact]
    public void An_item_round_trips_with_a_source_generated_JSON_context()
    {
        var format = new ItemSerializer<Generated>(GeneratedJson.Default.Generated);
        var item = new Generated(long.MaxValue, 1.10m, Note: null);
        Assert.Equal(item, format.Read(format.Write("k", item)));
    }

    [Fact]
    public void Primitive_values_arrays_and_empty_dictionaries_round_trip_as_items()
    {
        Assert.True(RoundTrip(true));
        Assert.False(RoundTrip(false));
        Assert.Equal(long.MinValue, RoundTrip(long.MinValue));
        Assert.Equal("text", RoundTrip("text"));
        Assert.Equal([1, 2], RoundTrip<int[]>([1, 2]));
        Assert.Equal(new DateOnly(2026, 12, 18), RoundTrip(new DateOnly(2026, 12, 18)));
        Assert.Empty(RoundTrip(new Dictionary<string, int>()));

        static T RoundTrip<T>(T value) where T : notnull
        {
            var format = new ItemSerializer<T>();
            return format.Read(format.Write("k", value));
        }
    }

    [Fact]
    public void Reflection_and_source_generated_JSON_write_the_same_properties()
    {
        var item = new Mixed(Colour.Red | Colour.Blue, (3, "three"), double.NaN, new() { [Colour.Red] = 1 });
        Assert.Equal(new ItemSerializer<Mixed>().Write("k", item).Properties, new ItemSerializer<Mixed>(GeneratedJson.Default.Mixed).Write("k", item).Properties);
        Assert.Equal(item.Pair, new ItemSerializer<Mixed>(GeneratedJson.Default.Mixed).Read(new ItemSerializer<Mixed>().Write("k", item)).Pair);
    }

    [Fact]
    public void Computed_properties_are_not_stored()
    {
        var format = new ItemSerializer<Person>();
        var item = new Person { First = "Ann", Last = "Lee", Tags = { "a", "b" }, Friends = ["bob"] };
        var stored = format.Write("k", item);
        Assert.Equal(["First", "Friends", "Last", "Tags"], stored.Properties.Entries.ToArray().Select(property => property.Key));
        var back = format.Read(stored);
        Assert.Equal((item.Full, "a b", "bob"), (back.Full, string.Join(' ', back.Tags), string.Join(' ', back.Friends)));
    }

    [Fact]
    public void A_polymorphic_item_is_read_even_if_its_discriminator_is_not_the_first_property()
    {
        var format = new ItemSerializer<Shape>();
        Assert.Equal(new Circle(2) { Area = 12 }, format.Read(format.Write("k", new Circle(2) { Area = 12 })));
    }

    [Fact]
    public void A_property_that_the_JSON_options_omit_is_written_as_absent()
    {
        var options = new System.Text.Json.JsonSerializerOptions
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            PropertyNamingPolicy = System.Text.Json.JsonNamingPolicy.CamelCase,
            TypeInfoResolver = new System.Text.Json.Serialization.Metadata.DefaultJsonTypeInfoResolver(),
        };
        var format = new ItemSerializer<Generated>((System.Text.Json.Serialization.Metadata.JsonTypeInfo<Generated>)options.GetTypeInfo(typeof(Generated)));
        Assert.Equal(ItemJson.Absent, format.Write("k", new(Id: 1, Price: 1, Note: null)).Properties["note"]);
        Assert.Equal(["id"], format.Property(item => item.Id).Names);
    }

    [Fact]
    public void An_item_without_properties_round_trips()
    {
        var format = new ItemSerializer<Empty>();
        Assert.Equal(new Empty(), format.Read(format.Write("k", new())));
    }

    [Fact]
    public void A_value_that_cannot_be_stored_exactly_is_refused_with_its_property_name()
    {
        Refuses("Secretive.Hidden", new Secretive(3));
        Refuses("Large.Number", new Large(BigInteger.One));
        Refuses("Texts.Text", new Texts("half \ud83c", []));
        Refuses("Texts.More", new Texts("", new() { ["half \ud83c"] = 1 }));
        Refuses("Texts.Text", new Texts(new('x', 70_000), []));
        Refuses("Dictionary`2.absent", new Dictionary<string, Dictionary<string, bool>> { ["absent"] = new() { ["absent"] = true } });
        Refuses("Dictionary`2.a/b", new Dictionary<string, int> { ["a/b"] = 1 });
        Refuses("Dictionary`2.map", new Dictionary<string, Dictionary<string, bool>> { ["map"] = new() { ["null"] = true } });

        static void Refuses<T>(string name, T value) where T : notnull =>
            Assert.Contains(name, Assert.Throws<HhsException>(() => new ItemSerializer<T>().Write("k", value)).Message, StringComparison.Ordinal);
    }

    [Flags]
    internal enum Colour { None, Red, Blue }

    private sealed record Inner(string Name, int[] Numbers, string? Nothing);

    private sealed record Everything(
        long Long, ulong Unsigned, decimal Price, decimal LargestDecimal, float Float, double Smallest, double MinusZero, double NotANumber, Guid Guid,
        DateTimeOffset Moment, DateTime Utc, DateOnly Day, TimeOnly Time, TimeSpan Tick, Colour Colours, int? None, int? Some, Inner Inner, string[] Texts,
        Dictionary<string, decimal?> Prices, byte[] Bytes, char Letter, Uri Link, Int128 Huge, (int, string) Pair);

    private sealed record Numbers(int Count, decimal Half, double Large);

    private sealed record Before(string Text, int Count, string Gone);

    private sealed record After([property: JsonPropertyName("Text")] string Title, int Count)
    {
        public string Colour { get; init; } = "white";

        [JsonRequired]
        public int Added { get; init; }
    }

    private sealed class Secretive(int hidden)
    {
        public int Hidden { get; private set; } = hidden;

        public Secretive() : this(0) { }
    }

    private sealed record Large(BigInteger Number);

    private sealed record Texts(string Text, Dictionary<string, int> More);

    private sealed record Empty;

    private sealed class Person
    {
        public string First { get; set; } = "";

        public string Last { get; set; } = "";

        public string Full => $"{First} {Last}";

        public List<string> Tags { get; } = [];

        public List<string> Friends { get; set; } = ["nobody"];
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Circle), "circle")]
    private abstract record Shape
    {
        public double Area { get; init; }
    }

    private sealed record Circle(double Radius) : Shape;

    private static readonly System.Text.Json.JsonSerializerOptions Plain = new() { IncludeFields = true, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };
}

internal sealed record Generated(long Id, decimal Price, string? Note);

internal sealed record Mixed(ItemSerializerTests.Colour Colour, (int, string) Pair, double Number, Dictionary<ItemSerializerTests.Colour, int> Counts);

[JsonSerializable(typeof(Generated))]
[JsonSerializable(typeof(Mixed))]
internal sealed partial class GeneratedJson : JsonSerializerContext;
