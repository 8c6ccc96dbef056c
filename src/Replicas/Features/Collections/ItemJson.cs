using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Converts between the JSON of an app's items and literals, so that the JSON reads back unchanged.</summary>
/// <remarks>
/// Literals have no null, and their numbers are doubles. So null is stored as the map <c>{"null": true}</c>.
/// A number that a double would spell differently, such as a 64-bit id or the price 1.10, is stored as a string. Numeric properties also read such strings.
/// </remarks>
internal static class ItemJson
{
    /// <summary>Converts JSON to a literal.</summary>
    /// <param name="value">The JSON.</param>
    /// <param name="path">The name of the value in error messages.</param>
    /// <exception cref="HhsException">A part of the value cannot be stored without loss. The message names that part.</exception>
    public static Literal Read(JsonElement value, string path) => value.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.Number => ReadNumber(value.GetRawText()),
        JsonValueKind.String => ReadString(value, path),
        JsonValueKind.Array => new Literal.Array([.. value.EnumerateArray().Select((item, i) => Read(item, $"{path}[{i}]"))]),
        JsonValueKind.Object => ReadObject(value, path),
        _ => Null,
    };

    /// <summary>Writes the JSON from which a literal was made.</summary>
    public static void Write(Utf8JsonWriter json, Literal value) => json.WriteRawValue(Write(JsonText.Write(value)), skipInputValidation: true);

    /// <summary>Returns the JSON from which a literal was made, given the literal's UTF-8 text.</summary>
    public static ReadOnlySpan<byte> Write(ReadOnlySpan<byte> literal)
    {
        // These bytes cannot occur inside a string, because the quotes would be escaped there.
        var nullMarker = """{"null":true}"""u8;
        int at = literal.IndexOf(nullMarker);
        if (at < 0) return literal;
        var json = new ArrayBufferWriter<byte>(literal.Length);
        for (; at >= 0; at = literal.IndexOf(nullMarker))
        {
            json.Write(literal[..at]);
            json.Write("null"u8);
            literal = literal[(at + nullMarker.Length)..];
        }
        json.Write(literal);
        return json.WrittenSpan;
    }

    /// <summary>The literal that represents JSON null.</summary>
    public static readonly Literal Null = Literal.Map.Of(("null", true));

    /// <summary>The value that marks a removed property. It is needed because one operation cannot both write and remove fields.</summary>
    public static readonly Literal Absent = ItemLayout.Absent;

    private static Literal ReadNumber(string text)
    {
        // A number with an exponent was written from a double, so it is stored as a double.
        double number = double.Parse(text, CultureInfo.InvariantCulture);
        if (!double.IsFinite(number)) return text;
        bool fitsDouble = text.AsSpan().ContainsAny('e', 'E') || new Literal.Number(number).ToString() == text;
        return fitsDouble ? number : text;
    }

    private static Literal ReadString(JsonElement value, string path)
    {
        string text;
        try
        {
            text = value.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw CannotStore(path, "it has half a character, a surrogate without its partner");
        }
        return text;
    }

    private static Literal ReadObject(JsonElement value, string path)
    {
        var pairs = value.EnumerateObject().Select(property => KeyValuePair.Create(property.Name, Read(property.Value, $"{path}.{property.Name}")));
        var map = Literal.Map.FromPairs([.. pairs]);
        if (map.Equals(Null)) throw CannotStore(path, "an object with only 'null': true is reserved, because it stands for null");
        if (map.Equals(Absent)) throw CannotStore(path, "an object with only 'absent': true is reserved for removed properties");
        return map;
    }

    public static HhsException CannotStore(string path, string why) => new(new(RejectCode.InvalidOperation, $"{path} cannot be stored: {why}"));
}
