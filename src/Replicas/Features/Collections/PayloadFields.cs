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
    private JsonMembers _rest;

    public PayloadFields(ReadOnlySpan<byte> payload)
    {
        _rest = new(payload);
        _rest = TryFind("fields", out var fields) ? new(fields) : default;
    }

    /// <summary>The text of a field's value, if it is a map.</summary>
    public bool TryFind(string field, out ReadOnlySpan<byte> map)
    {
        while (_rest.TryNext(out var name, out map)) if (IsName(name, field)) return map[0] == '{';
        return false;
    }

    private static bool IsName(ReadOnlySpan<byte> text, string field)
    {
        // A backslash is written as two.
        if (!field.Contains('\\', StringComparison.Ordinal) && Ascii.Equals(text[1..^1], field)) return true;
        bool isLongerAsText = text.Length > field.Length + 2;
        return isLongerAsText && LiteralReader.TryRead(text, out var name, out _) && name is Literal.String { Value: var value } && value == field;
    }
}
