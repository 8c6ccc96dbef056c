using System.Runtime.CompilerServices;
using System.Text;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Enumerates the members of a JSON object that <see cref="JsonText"/> wrote, without parsing them. Any other value has no members.</summary>
internal ref struct JsonMembers(ReadOnlySpan<byte> json)
{
    private ReadOnlySpan<byte> _rest = json[0] == '{' ? json[1..] : [];   // The text from the next member's name onwards.

    /// <summary>Reads the JSON text of the next member's name, with its quotes, and of its value. Returns false at the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryNext(out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = value = default;
        if (_rest.Length == 0 || _rest[0] != '"') return false;
        name = _rest[..EndOf(_rest)];
        _rest = _rest[(name.Length + 1)..];
        value = _rest[..EndOf(_rest)];
        _rest = _rest[Math.Min(value.Length + 1, _rest.Length)..];
        return true;
    }

    /// <summary>Returns true if a JSON value is <c>{"null":true}</c>. Stored JSON cannot contain null, so that object stands for it.</summary>
    public static bool IsNull(ReadOnlySpan<byte> value) => value[0] == '{' && value.SequenceEqual("""{"null":true}"""u8);

    /// <summary>Decodes a JSON string.</summary>
    public static string TextOf(ReadOnlySpan<byte> value) => ((Literal.String)LiteralReader.ReadTrusted(value)).Value;

    /// <summary>Returns the length in bytes of the JSON value at the start of the text.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int EndOf(ReadOnlySpan<byte> json)
    {
        int depth = 0, at = 0;
        do
        {
            switch (json[at++])
            {
                case (byte)'{' or (byte)'[': depth++; break;
                case (byte)'}' or (byte)']': depth--; break;
                case (byte)'"':
                    // Find the end of the string. Scan the first 32 bytes one by one, because a vectorized search is faster only for long
                    // strings, especially in a browser.
                    for (int far = at + 32; json[at] != '"'; at += json[at] == '\\' ? 2 : 1)
                        if (at > far && json[at] != '\\') at += json[at..].IndexOfAny((byte)'"', (byte)'\\') - 1;
                    at++;
                    break;
                default:
                    while (depth == 0 && at < json.Length && json[at] is not ((byte)',' or (byte)'}' or (byte)']')) at++;
                    break;
            }
        }
        while (depth > 0);
        return at;
    }

    /// <summary>Finds the value of the last member that has a name, ignoring case. Returns the number of such members.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int FindIgnoringCase(ReadOnlySpan<byte> json, string name, out ReadOnlySpan<byte> found)
    {
        found = default;
        int count = 0;
        var members = new JsonMembers(json);
        while (members.TryNext(out var memberName, out var value))
        {
            if (!IsName(memberName, name)) continue;
            found = value;
            count++;
        }
        return count;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool IsName(ReadOnlySpan<byte> json, string name)
    {
        var unquoted = json[1..^1];
        if (unquoted.Length < name.Length) return false;
        bool isPlain = Ascii.IsValid(unquoted) && !unquoted.Contains((byte)'\\');
        return isPlain ? Ascii.EqualsIgnoreCase(unquoted, name) : TextOf(json).Equals(name, StringComparison.OrdinalIgnoreCase);
    }
}
