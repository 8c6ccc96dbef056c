using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A property's converter may pass its value on to the serializer. If it then calls itself, the stack overflows and ends the process.</summary>
public sealed partial class PropertyConverterTests
{
    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_item_schema_describes_a_class_whose_JSON_converters_call_the_serializer(bool isGenerated) => Assert.Equal(
        """[{"Count":{"default":1},"Limit":{},"Size":{"default":"Small","kind":{"Large":"1","Small":"0"}}}]""",
        ItemSchemaWriter.Write(() => isGenerated ? BoxJson.Default.Box : null));

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_value_for_a_single_item_property_is_serialized_by_the_JSON_converter_of_that_property(bool isGenerated)
    {
        var serializer = new ItemSerializer<Box>(isGenerated ? BoxJson.Default.Box : null);

        Assert.Equal((Literal)5, serializer.Property(box => box.Count).Write(-5));
        Assert.Equal((Literal)7, serializer.Property(box => box.Limit).Write(-7));
        Assert.Equal(ItemJson.Null, serializer.Property(box => box.Limit).Write(null));
    }

    internal enum Size { Small, Large }

    internal sealed record Box(
        [property: JsonConverter(typeof(AbsoluteConverter))] int Count = 1,
        [property: JsonConverter(typeof(AbsoluteConverter))] int? Limit = null,
        [property: JsonConverter(typeof(JsonStringEnumConverter<Size>))] Size Size = Size.Small);

    internal sealed class AbsoluteConverter : JsonConverter<int>
    {
        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<int>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, Math.Abs(value), options);
    }

    [JsonSerializable(typeof(Box))]
    private sealed partial class BoxJson : JsonSerializerContext;
}
