using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Replicas;

/// <summary>Reads only the spelling of an enum's value that it would write. System.Text.Json also reads "admin", " Admin" and "1" as Admin.</summary>
internal sealed class ExactEnumConverter(JsonSerializerOptions lenient) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => QueryExpressions.NonNullable(typeToConvert).IsEnum;

    // System.Text.Json passes a dictionary's keys only to a converter of exactly their type. NativeAOT cannot create one, so it refuses such keys.
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported || !typeToConvert.IsEnum) return new Typed<object>(lenient);
        return (JsonConverter)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(typeToConvert), lenient)!;
    }

    private sealed class Typed<T>(JsonSerializerOptions lenient) : JsonConverter<T> where T : notnull
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsAssignableTo(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Parse(JsonElement.ParseValue(ref reader), typeToConvert);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => JsonOf(value).WriteTo(writer);

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Parse(JsonElement.Parse(JsonText.Write(reader.GetString()!)), typeToConvert);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WritePropertyName(JsonOf(value).ToString());

        private T Parse(JsonElement stored, Type type)
        {
            var value = (T)stored.Deserialize(lenient.GetTypeInfo(QueryExpressions.NonNullable(type)))!;
            return JsonElement.DeepEquals(stored, JsonOf(value)) ? value : throw new JsonException($"it is not the exact name of a {value.GetType().Name}");
        }

        private JsonElement JsonOf(T value) => JsonSerializer.SerializeToElement(value, lenient.GetTypeInfo(value.GetType()));
    }
}
