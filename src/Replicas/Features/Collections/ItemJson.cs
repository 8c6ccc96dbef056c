using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Converts between an app's JSON and literals (the library's restricted JSON values), so that the JSON reads back unchanged.</summary>
/// <remarks>
/// Literals have no null, and their numbers are doubles. So null is stored as the map <c>{"null": true}</c>.
/// A number whose text would change as a double, such as a 64-bit id or the price 1.10, is stored as a string.
/// Such a string can still be deserialized into a numeric property.
/// </remarks>
internal static class ItemJson
{
    /// <summary>Converts JSON to a literal.</summary>
    /// <param name="value">The JSON.</param>
    /// <param name="path">The name of the value in error messages.</param>
    /// <param name="isExact">True to store each number as a number, because rules compare it. The price 1.10 then becomes 1.1.</param>
    /// <exception cref="HhsException">A part of the value cannot be stored without loss. The message names that part.</exception>
    public static Literal Read(JsonElement value, string path, bool isExact = false) => value.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.Number => isExact ? ReadExactNumber(value.GetRawText(), path) : ReadNumber(value.GetRawText()),
        JsonValueKind.String => ReadString(value, path),
        JsonValueKind.Array => new Literal.Array([.. value.EnumerateArray().Select((item, i) => Read(item, $"{path}[{i}]", isExact))]),
        JsonValueKind.Object => ReadObject(value, path, isExact),
        _ => Null,
    };

    /// <summary>Writes a stored value as ordinary JSON, turning each stored null marker back into null.</summary>
    public static void Write(Utf8JsonWriter json, Literal value) => json.WriteRawValue(Write(JsonText.Write(value)), skipInputValidation: true);

    /// <summary>Converts the UTF-8 text of a stored value to ordinary JSON, by replacing each <c>{"null":true}</c> with <c>null</c>.</summary>
    public static ReadOnlySpan<byte> Write(ReadOnlySpan<byte> literal)
    {
        // A plain byte search for this marker is safe. It cannot match inside a JSON string, where the quotes would be escaped.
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

    /// <summary>
    /// The value that is written to remove a property. A marker is used because one operation cannot both write some fields and remove others.
    /// </summary>
    public static readonly Literal Absent = ItemLayout.Absent;

    private static Literal ReadNumber(string text)
    {
        // Store the number as a double if that reproduces its text, and otherwise as a string.
        // A number with an exponent is assumed to come from a double, so it is stored as one.
        double number = double.Parse(text, CultureInfo.InvariantCulture);
        if (!double.IsFinite(number)) return text;
        bool fitsDouble = text.AsSpan().ContainsAny('e', 'E') || new Literal.Number(number).ToString() == text;
        return fitsDouble ? number : text;
    }

    private static Literal ReadExactNumber(string text, string path)
    {
        if (ReadNumber(text) is Literal.Number same) return same;
        double number = double.Parse(text, CultureInfo.InvariantCulture);
        if (DecimalOf(text) is { } wanted && wanted == DecimalOf(number.ToString(CultureInfo.InvariantCulture))) return number;
        throw CannotStore(path, $"{Reject.Excerpt(text)} has more digits than the numbers of rules have. Round it to 15 digits, or take a string");

        static decimal? DecimalOf(string text) => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal value) ? value : null;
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

    private static Literal ReadObject(JsonElement value, string path, bool isExact)
    {
        var pairs = value.EnumerateObject().Select(property => KeyValuePair.Create(property.Name, Read(property.Value, $"{path}.{property.Name}", isExact)));
        var map = Literal.Map.FromPairs([.. pairs]);
        if (map.Equals(Null)) throw CannotStore(path, "an object with only 'null': true is reserved, because it stands for null");
        if (map.Equals(Absent)) throw CannotStore(path, "an object with only 'absent': true is reserved for removed properties");
        return map;
    }

    public static HhsException CannotStore(string path, string why) => new(new(RejectCode.InvalidOperation, $"{path} cannot be stored: {why}"));
}
