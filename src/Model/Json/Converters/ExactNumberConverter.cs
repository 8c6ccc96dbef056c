using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Converts a <see cref="BigInteger"/> to and from a JSON number with all its digits.</summary>
/// <remarks>
/// This library's types already use the converter. Add it to your options to serialize a <see cref="BigInteger"/> directly, which
/// System.Text.Json would otherwise write as an object of its properties. Readers that use doubles, such as browsers, round values beyond 2^53.
/// </remarks>
public sealed class ExactNumberConverter : JsonConverter<BigInteger>
{
    /// <inheritdoc/>
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => ReadNumber(ref reader);

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WriteRawValue(value.ToString(CultureInfo.InvariantCulture));

    internal static BigInteger ReadNumber(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.Number) throw new JsonException("a whole number was expected");
        long length = reader.HasValueSequence ? reader.ValueSequence.Length : reader.ValueSpan.Length;
        if (length > DigitsMax) throw new JsonException($"a whole number of at most {DigitsMax} digits was expected");
        Span<byte> digits = stackalloc byte[DigitsMax];
        if (reader.HasValueSequence) reader.ValueSequence.CopyTo(digits);
        else reader.ValueSpan.CopyTo(digits);
        return BigInteger.TryParse(Encoding.ASCII.GetString(digits[..(int)length]), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number : throw new JsonException("a whole number was expected, without point or exponent");
    }

    // The maximum length of a parsed number, in characters. It is enough for the sum of 2^63 numbers of 64 bits each.
    private const int DigitsMax = 64;
}

/// <summary>Converts a dictionary of <see cref="BigInteger"/> values to and from a JSON object of numbers with all their digits.</summary>
public sealed class ExactNumbersConverter : JsonConverter<IReadOnlyDictionary<string, BigInteger>>
{
    /// <inheritdoc/>
    public override IReadOnlyDictionary<string, BigInteger> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException("an object was expected");
        var numbers = new Dictionary<string, BigInteger>(StringComparer.Ordinal);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = reader.GetString()!;
            reader.Read();
            numbers[name] = ExactNumberConverter.ReadNumber(ref reader);
        }
        return numbers;
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, IReadOnlyDictionary<string, BigInteger> value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        foreach (var (name, number) in value)
        {
            writer.WritePropertyName(name);
            writer.WriteRawValue(number.ToString(CultureInfo.InvariantCulture));
        }
        writer.WriteEndObject();
    }
}
