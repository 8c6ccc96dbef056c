using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Base class of JSON converters for ids and addresses. They are written as strings, both as values and as dictionary keys.</summary>
/// <remarks>Invalid input causes a <see cref="JsonException"/> that describes the expected format.</remarks>
/// <typeparam name="T">A type whose <see cref="object.ToString"/> result can be parsed by <see cref="TryRead"/>.</typeparam>
public abstract class TextConverter<T> : JsonConverter<T> where T : notnull
{
    /// <summary>Parses the text. Returns false and the reason if the text is invalid.</summary>
    protected abstract bool TryRead(string text, [MaybeNullWhen(false)] out T value, out string why);

    /// <summary>Returns the text to write, which <see cref="TryRead"/> must be able to parse.</summary>
    protected virtual string TextOf(T value) => value.ToString()!;

    /// <inheritdoc/>
    public sealed override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String ? ReadText(ref reader) : throw new JsonException("a string was expected");

    /// <inheritdoc/>
    public sealed override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => ReadText(ref reader);

    /// <inheritdoc/>
    public sealed override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(Encode(value));

    /// <inheritdoc/>
    public sealed override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WritePropertyName(Encode(value));

    private T ReadText(ref Utf8JsonReader reader)
    {
        long length = reader.HasValueSequence ? reader.ValueSequence.Length : reader.ValueSpan.Length;
        if (length > TextBytesMax) throw new JsonException($"a text of at most {TextBytesMax} bytes was expected");
        return TryRead(reader.GetString()!, out var value, out string why) ? value : throw new JsonException(why);
    }

    // Write Base64 and addresses without escapes, so that a text search finds an id.
    private JsonEncodedText Encode(T value) => JsonEncodedText.Encode(TextOf(value), JavaScriptEncoder.UnsafeRelaxedJsonEscaping);

    private const int TextBytesMax = 64 << 10;
}
