using System.Text;
using System.Text.Json;

namespace Hhs.Model;

/// <summary>Reads rules as a developer writes them, which allows <c>$schema</c>, comments, trailing commas and a byte order mark.</summary>
/// <remarks>Entries have only strict JSON, so the writer removes those additions. Source: docs/reference/rules.md#the-file.</remarks>
internal static class RuleSource
{
    /// <summary>Returns the rules, whose <see cref="RuleBook.Text"/> is the text to store. Returns null if they are malformed, and never throws.</summary>
    public static RuleBook? TryRead(string source, out Reject why)
    {
        // A strict text stays as it is, because an amendment's rule can compare it with the text of a vote.
        if (RuleBook.TryRead(source, out why) is { } rules) return rules;
        if (Surrogates.FirstLone(source) >= 0) return null;
        try
        {
            return RuleBook.TryRead(ToStrictJson(Encoding.UTF8.GetBytes(source.TrimStart(ByteOrderMark))), out why);
        }
        catch (JsonException error)
        {
            why = new(RejectCode.Malformed, RuleBookReader.Describe(error));
            return null;
        }
    }

    // Copies the tokens unchanged. They keep their line breaks and indentation, because members read the stored text.
    private static string ToStrictJson(ReadOnlySpan<byte> source)
    {
        var reader = new Utf8JsonReader(source, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        var text = new StringBuilder();
        bool followsValue = false;
        for (int gapStart = 0; reader.Read(); gapStart = (int)reader.BytesConsumed)
        {
            var type = reader.TokenType;
            if (type == JsonTokenType.PropertyName && reader.CurrentDepth == 1 && reader.ValueSpan.SequenceEqual("$schema"u8))
            {
                reader.Skip();
                continue;
            }
            if (followsValue && type is not (JsonTokenType.EndObject or JsonTokenType.EndArray)) text.Append(',');
            int start = (int)reader.TokenStartIndex;
            if (text.Length > 0) text.Append(SpacingOf(source[gapStart..start]));
            text.Append(Encoding.UTF8.GetString(source[start..(int)reader.BytesConsumed]));   // A property's name includes its colon.
            followsValue = type is not (JsonTokenType.StartObject or JsonTokenType.StartArray or JsonTokenType.PropertyName);
        }
        return text.ToString();
    }

    // Reduces the white space, comments and comma between two tokens to one line break with its indentation, or to at most one space.
    private static string SpacingOf(ReadOnlySpan<byte> gap)
    {
        int lineBreak = gap.LastIndexOfAny("\r\n"u8);
        if (lineBreak < 0) return gap.EndsWith(" "u8) ? " " : "";
        var line = gap[(lineBreak + 1)..];
        int indentation = line.Length - line.TrimStart(" \t"u8).Length;
        return "\n" + Encoding.UTF8.GetString(line[..indentation]);
    }

    private const char ByteOrderMark = '\ufeff';
}
