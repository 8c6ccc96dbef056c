using System.Text;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Looks for fields in the text of a payload that sets some, and makes nothing of the others.</summary>
/// <remarks>
/// They are found in the order in which they stand there; one that is asked for out of turn is not. The text is what <see cref="JsonText"/> writes, without any
/// white space: no reader of other JSON has to be with it in a browser.
/// </remarks>
internal ref struct PayloadFields
{
    private ReadOnlySpan<byte> _rest;   // from the next name on

    public PayloadFields(ReadOnlySpan<byte> payload)
    {
        _rest = payload[1..];
        _rest = TryFind("fields", out var fields) ? fields[1..] : [];
    }

    /// <summary>The text of a field's value, if it is a map.</summary>
    public bool TryFind(string field, out ReadOnlySpan<byte> map)
    {
        while (_rest.Length > 0 && _rest[0] == '"')
        {
            int nameEnd = EndOf(_rest);
            bool isIt = IsName(_rest[..nameEnd], field);
            var value = _rest[(nameEnd + 1)..];
            int end = EndOf(value);
            _rest = value[Math.Min(end + 1, value.Length)..];
            if (!isIt) continue;
            map = value[..end];
            return map[0] == '{';
        }
        map = default;
        return false;
    }

    private static bool IsName(ReadOnlySpan<byte> text, string field)
    {
        // A backslash is written as two.
        if (!field.Contains('\\', StringComparison.Ordinal) && Ascii.Equals(text[1..^1], field)) return true;
        bool isLongerAsText = text.Length > field.Length + 2;
        return isLongerAsText && LiteralReader.TryRead(text, out var name, out _) && name is Literal.String { Value: var value } && value == field;
    }

    // Where the value ends that the text begins with.
    private static int EndOf(ReadOnlySpan<byte> json)
    {
        int depth = 0, at = 0;
        do
        {
            switch (json[at++])
            {
                case (byte)'{' or (byte)'[': depth++; break;
                case (byte)'}' or (byte)']': depth--; break;
                case (byte)'"':
                    for (; json[at] != '"'; at++)
                    {
                        at += json[at..].IndexOfAny((byte)'"', (byte)'\\');
                        if (json[at] == '"') break;
                        at++;   // what it escapes
                    }
                    at++;
                    break;
                default:
                    int next = json[at..].IndexOfAny("\",{}[]"u8);
                    at = next < 0 ? json.Length : at + next;
                    break;
            }
        }
        while (depth > 0);
        return at;
    }
}
