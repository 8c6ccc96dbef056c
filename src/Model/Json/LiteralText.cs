using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Hhs.Model.Json.Converters;

/// <summary>Literals between our JSON and that of System.Text.Json.</summary>
internal static class LiteralText
{
    /// <param name="reader">At the value.</param>
    /// <param name="isInput">True for a future payload, which somebody else may have written. False for a form that we have written.</param>
    /// <exception cref="JsonException">The value is no literal, or longer or deeper than allowed.</exception>
    public static Literal Read(ref Utf8JsonReader reader, bool isInput)
    {
        // Measured before anything is made of it.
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
            case Literal.Map map when HasLoneSurrogate(map): writer.WriteRawValue(Plain(JsonText.Write(map))); break;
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
            // The writer's own digits do not always read back.
            case Literal.Number number: writer.WriteRawValue(JsonText.Write(number), skipInputValidation: true); break;
            // The writer escapes a plus, which ids have, and nothing else of theirs: whoever searches for one is to find it.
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

    // The writer would replace the surrogate, and with it the key. What it escapes so that JSON can stand in a web page is escaped here too.
    private static string Plain(byte[] utf8)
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
