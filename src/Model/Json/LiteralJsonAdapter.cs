using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Hhs.Model;

/// <summary>Reads and writes literals with the reader and writer of System.Text.Json.</summary>
internal static class LiteralJsonAdapter
{
    /// <summary>Reads one JSON value as a literal.</summary>
    /// <param name="reader">A reader that is positioned at the value.</param>
    /// <param name="isInput">
    /// True for user input that will become a payload, which is checked for size and number precision. False for JSON that this library wrote.
    /// </param>
    /// <exception cref="JsonException">The value is not a valid literal, or is too long or too deeply nested.</exception>
    public static Literal Read(ref Utf8JsonReader reader, bool isInput)
    {
        // Check the length before parsing, so that oversized input allocates nothing.
        var end = reader;
        if (isInput && end.TrySkip() && end.BytesConsumed - reader.TokenStartIndex > Limits.PayloadBytesMax)
            throw new JsonException($"a value has at most {Limits.PayloadBytesMax} bytes of JSON text");
        using var document = JsonDocument.ParseValue(ref reader);
        var text = JsonMarshal.GetRawUtf8Value(document.RootElement);
        bool isRead = isInput
            ? LiteralReader.TryReadInput(text, out var literal, out var why)
            : LiteralReader.TryRead(text, int.MaxValue, out literal, out why);
        return isRead ? literal! : throw new JsonException(why.Detail);
    }

    public static void Write(Utf8JsonWriter writer, Literal literal)
    {
        switch (literal)
        {
            case Literal.Array array:
                writer.WriteStartArray();
                foreach (var item in array.Items) Write(writer, item);
                writer.WriteEndArray();
                break;
            case Literal.Map map when HasLoneSurrogate(map): writer.WriteRawValue(EscapeForHtml(JsonText.Write(map))); break;
            case Literal.Map map:
                writer.WriteStartObject();
                foreach (var (key, value) in map.Entries)
                {
                    writer.WritePropertyName(key);
                    Write(writer, value);
                }
                writer.WriteEndObject();
                break;
            case Literal.Boolean boolean: writer.WriteBooleanValue(boolean.Value); break;
            // Use this library's number format, because Utf8JsonWriter's digits do not always parse back to the same double.
            case Literal.Number number: writer.WriteRawValue(JsonText.Write(number), skipInputValidation: true); break;
            // By default the writer escapes '+', which occurs in Base64 ids. Write ids unescaped, so that a text search finds them.
            case Literal.String text when text.Value.Contains('+') && !text.Value.AsSpan().ContainsAnyExcept(Base64):
                writer.WriteStringValue(JsonEncodedText.Encode(text.Value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping));
                break;
            case Literal.String text: writer.WriteStringValue(text.Value); break;
        }
    }

    private static readonly SearchValues<char> Base64 = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=");

    private static bool HasLoneSurrogate(Literal.Map map)
    {
        foreach (var (key, _) in map.Entries)
        {
            if (Surrogates.FirstLone(key) >= 0) return true;
        }
        return false;
    }

    // Escapes the characters of a JSON text that are unsafe in HTML, as Utf8JsonWriter would.
    // This is for maps with a lone surrogate in a key. Utf8JsonWriter cannot write those maps, because it would replace the surrogate.
    private static string EscapeForHtml(byte[] utf8)
    {
        var plain = new StringBuilder(utf8.Length);
        foreach (char unit in Encoding.UTF8.GetString(utf8))
        {
            if (unit is '<' or '>' or '&' or '\'' or '`' or > '~') plain.Append($"\\u{(int)unit:x4}");
            else plain.Append(unit);
        }
        return plain.ToString();
    }
}
