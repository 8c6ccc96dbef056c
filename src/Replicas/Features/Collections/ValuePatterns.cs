using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Patterns for <see cref="EqualValues"/>: a value's JSON with marks in the place of its decimals and moments.</summary>
/// <param name="options">The options by which items are written.</param>
internal sealed class ValuePatterns(JsonSerializerOptions options)
{
    private JsonSerializerOptions Marking => field ??= WithMarks(options);

    /// <summary>The pattern of a value; null if it has no marks.</summary>
    /// <param name="value">The value.</param>
    /// <param name="written">Its literal.</param>
    public Literal? Of<TValue>(TValue value, Literal written)
    {
        var pattern = ItemJson.Read(JsonSerializer.SerializeToElement(value, Marking.GetTypeInfo(typeof(TValue))), typeof(TValue).Name);
        return pattern.Equals(written) ? null : pattern;
    }

    // A converter of the app's own comes first, and its spelling is compared exactly.
    private static JsonSerializerOptions WithMarks(JsonSerializerOptions options) => new(options) { Converters = { Numbers, Moments } };

    private static readonly Mark<decimal> Numbers = new(EqualValues.NumberMark);
    private static readonly Mark<DateTimeOffset> Moments = new(EqualValues.MomentMark);

    private sealed class Mark<TValue>(string mark) : JsonConverter<TValue>
    {
        public override TValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("a pattern is only written");

        public override void Write(Utf8JsonWriter writer, TValue value, JsonSerializerOptions options) => writer.WriteStringValue(mark);
    }
}
