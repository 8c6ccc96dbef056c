using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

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
        // The fields are most of the payload, so they are entered without searching for their end first. They are usually its first object.
        int firstObject = 1;
        while (firstObject < payload.Length && payload[firstObject] != '{') firstObject++;
        if (payload[..firstObject].EndsWith(",\"fields\":"u8))
        {
            _rest = new(payload[firstObject..]);
            return;
        }
        var members = new JsonMembers(payload);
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

    /// <summary>Returns false if the field that was found last, such as <c>pen/Stock</c>, certainly has no amount in <c>pen/Stock/+</c>.</summary>
    public readonly bool MayHaveAmountOf(string field)
    {
        // Names are sorted, so the next one begins with the field's name if any later one does.
        var next = _rest.Rest;
        for (int i = 0; i < field.Length; i++)
        {
            if (i + 1 >= next.Length) return false;
            if (next[i + 1] is (byte)'\\' or > 0x7F) return true;
            if (next[i + 1] != field[i]) return false;
        }
        return true;
    }

    private static ReadOnlySpan<byte> FieldsStart => "\"fields\":"u8;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsName(ReadOnlySpan<byte> text, string field)
    {
        for (int i = 1; i < text.Length - 1; i++)
        {
            // Only ASCII without escapes can be compared byte by byte.
            if (text[i] is (byte)'\\' or > 0x7F) return JsonMembers.TextOf(text) == field;
            if (i > field.Length || text[i] != field[i - 1]) return false;
        }
        return text.Length == field.Length + 2;
    }
}
