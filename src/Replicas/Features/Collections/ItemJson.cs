using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>JSON of an app's items as literals that read back as the same JSON.</summary>
/// <remarks>
/// Literals have no null, and their numbers are doubles. So null is the map <c>{"null": true}</c>, and a number that a double would write
/// otherwise (an id of 64 bits, the price 1.10) is a text, which properties of every type of number are read from, too.
/// </remarks>
internal static class ItemJson
{
    /// <param name="value">The JSON.</param>
    /// <param name="path">What it is called in messages.</param>
    /// <exception cref="HhsException">A part cannot be kept as it is; the message names it.</exception>
    public static Literal Read(JsonElement value, string path) => value.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.Number => Number(value.GetRawText()),
        JsonValueKind.String => Text(value, path),
        JsonValueKind.Array => new Literal.Array([.. value.EnumerateArray().Select((item, i) => Read(item, $"{path}[{i}]"))]),
        JsonValueKind.Object => Map(value, path),
        _ => Null,
    };

    /// <summary>Writes the JSON that a literal was made of.</summary>
    public static void Write(Utf8JsonWriter json, Literal value) => json.WriteRawValue(Write(JsonText.Write(value)), skipInputValidation: true);

    /// <summary>The same from the literal's text.</summary>
    public static ReadOnlySpan<byte> Write(ReadOnlySpan<byte> literal)
    {
        // In a text its quotes would be escaped.
        var standsForNull = """{"null":true}"""u8;
        int at = literal.IndexOf(standsForNull);
        if (at < 0) return literal;
        var json = new ArrayBufferWriter<byte>(literal.Length);
        for (; at >= 0; at = literal.IndexOf(standsForNull))
        {
            json.Write(literal[..at]);
            json.Write("null"u8);
            literal = literal[(at + standsForNull.Length)..];
        }
        json.Write(literal);
        return json.WrittenSpan;
    }

    /// <summary>What stands for null.</summary>
    public static readonly Literal Null = Literal.Map.Of(("null", true));

    /// <summary>What stands in a property that an item had and has no more: an operation cannot write some fields and remove others.</summary>
    public static readonly Literal Absent = ItemLayout.Absent;

    private static Literal Number(string text)
    {
        // What has an exponent was written by a double, and is one again.
        double number = double.Parse(text, CultureInfo.InvariantCulture);
        if (!double.IsFinite(number)) return text;
        bool isKeptExactly = text.AsSpan().ContainsAny('e', 'E') || new Literal.Number(number).ToString() == text;
        return isKeptExactly ? number : text;
    }

    private static Literal Text(JsonElement value, string path)
    {
        string text;
        try
        {
            text = value.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw Refused(path, "it has half a character, a surrogate without its partner");
        }
        return text;
    }

    private static Literal Map(JsonElement value, string path)
    {
        var pairs = value.EnumerateObject().Select(property => KeyValuePair.Create(property.Name, Read(property.Value, $"{path}.{property.Name}")));
        var map = Literal.Map.FromPairs([.. pairs]);
        if (map.Equals(Null)) throw Refused(path, "a map with nothing but 'null' in it stands for null");
        if (map.Equals(Absent)) throw Refused(path, "a map with nothing but 'absent' in it stands for what is not there");
        return map;
    }

    public static HhsException Refused(string path, string why) => new(new(RejectCode.InvalidOperation, $"{path} cannot be kept as it is: {why}"));
}
