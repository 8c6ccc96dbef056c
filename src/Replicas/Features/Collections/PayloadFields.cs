using System.Text;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Finds record fields in the JSON payload of a write operation, without parsing the other fields.</summary>
/// <remarks>
/// It only scans forward, so fields must be requested in their stored order.
/// The text must come from <see cref="JsonText"/>, which writes no white space.
/// This simple scanner keeps a general JSON reader out of the browser build, which makes that download smaller.
/// </remarks>
internal ref struct PayloadFields
{
    private JsonMembers _rest;

    public PayloadFields(ReadOnlySpan<byte> payload)
    {
        var members = new JsonMembers(payload);
        // The fields are most of the payload, so they are entered without searching for their end first.
        while (!members.Rest.StartsWith(FieldsStart)) if (!members.TryNext(out _, out _)) return;
        _rest = new(members.Rest[FieldsStart.Length..]);
    }

    /// <summary>Finds the JSON text of a field's value. Returns false if the field is not found, or if its value is not a map.</summary>
    public bool TryFind(string field, out ReadOnlySpan<byte> map) => TryFindValue(field, out map) && map[0] == '{';

    /// <summary>Finds the JSON text of a field's value of any kind. Returns false if the field is not found.</summary>
    public bool TryFindValue(string field, out ReadOnlySpan<byte> value)
    {
        while (_rest.TryNext(out var name, out value)) if (IsName(name, field)) return true;
        return false;
    }

    private static ReadOnlySpan<byte> FieldsStart => "\"fields\":"u8;

    private static bool IsName(ReadOnlySpan<byte> text, string field)
    {
        // JSON escapes a backslash, so a name that contains one cannot be compared byte by byte.
        if (!field.Contains('\\', StringComparison.Ordinal) && Ascii.Equals(text[1..^1], field)) return true;
        bool isLongerAsText = text.Length > field.Length + 2;
        return isLongerAsText && LiteralReader.TryRead(text, out var name, out _) && name is Literal.String { Value: var value } && value == field;
    }
}
