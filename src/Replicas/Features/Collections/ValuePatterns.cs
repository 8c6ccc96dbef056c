using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Replicas;

/// <summary>
/// Builds the patterns that tell <see cref="EqualValues"/> which parts of a JSON value to compare by meaning instead of by text (1.5 equals
/// 1.50). A pattern is the value's JSON with a marker in place of each decimal and timestamp.
/// </summary>
/// <param name="options">The options with which items are serialized.</param>
internal sealed class ValuePatterns(JsonSerializerOptions options)
{
    private JsonSerializerOptions MarkingOptions => field ??= WithMarks(options);

    /// <summary>Returns the pattern of a value, or null if the value contains no decimal or timestamp to mark.</summary>
    /// <param name="value">The value.</param>
    /// <param name="written">The serialized value.</param>
    public Literal? Of<TValue>(TValue value, Literal written)
    {
        var pattern = ItemJson.Read(JsonSerializer.SerializeToElement(value, MarkingOptions.GetTypeInfo(typeof(TValue))), typeof(TValue).Name);
        return pattern.Equals(written) ? null : pattern;
    }

    // Returns options that serialize decimals and timestamps as markers.
    // The marker converters are added last, so a converter of the app takes priority.
    // Values that such a converter writes get no marker, and are compared by their exact text.
    private static JsonSerializerOptions WithMarks(JsonSerializerOptions options) => new(options) { Converters = { Numbers, Timestamps } };

    private static readonly Mark<decimal> Numbers = new(EqualValues.NumberMark);
    private static readonly Mark<DateTimeOffset> Timestamps = new(EqualValues.MomentMark);

    private sealed class Mark<TValue>(string mark) : JsonConverter<TValue>
    {
        public override TValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("a pattern is only written");

        public override void Write(Utf8JsonWriter writer, TValue value, JsonSerializerOptions options) => writer.WriteStringValue(mark);
    }
}
