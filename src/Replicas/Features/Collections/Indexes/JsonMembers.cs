using System.Runtime.CompilerServices;
using System.Text;

namespace Hhs.Replicas;

/// <summary>Enumerates the members of a JSON object that <see cref="JsonText"/> wrote, without parsing them. Any other value has no members.</summary>
/// <remarks>The text may continue after the object.</remarks>
internal ref struct JsonMembers(ReadOnlySpan<byte> json)
{
    private ReadOnlySpan<byte> _rest = json[0] == '{' ? json[1..] : [];

    /// <summary>The text from the next member's name onwards.</summary>
    public readonly ReadOnlySpan<byte> Rest => _rest;

    /// <summary>Reads the JSON text of the next member's name, with its quotes, and of its value. Returns false at the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryNext(out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = value = default;
        if (_rest.Length == 0 || _rest[0] != '"') return false;
        name = _rest[..EndOf(_rest)];
        _rest = _rest[(name.Length + 1)..];
        value = _rest[..EndOf(_rest)];
        _rest = _rest[value.Length] == ',' ? _rest[(value.Length + 1)..] : [];
        return true;
    }

    /// <summary>Returns true if a JSON value is <c>{"null":true}</c>. Stored JSON cannot contain null, so that object stands for it.</summary>
    public static bool IsNull(ReadOnlySpan<byte> value) => value[0] == '{' && value.SequenceEqual("""{"null":true}"""u8);

    /// <summary>Decodes a JSON string.</summary>
    public static string TextOf(ReadOnlySpan<byte> value) => ((Literal.String)LiteralReader.ReadTrusted(value)).Value;

    /// <summary>Returns the offset after the JSON value that begins at <paramref name="start"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int EndOf(ReadOnlySpan<byte> json, int start = 0)
    {
        // A browser compiles a loop without calls to WebAssembly, but interprets most of a vectorized search.
        if (json[start] is (byte)'"' or (byte)'{' or (byte)'[') return OperatingSystem.IsBrowser() ? ScanToEnd(json, start) : SearchForEnd(json, start);
        int at = start + 1;
        while (at < json.Length && json[at] is not ((byte)',' or (byte)'}' or (byte)']')) at++;
        return at;
    }

    /// <summary>Returns the offset after a string, object or array, by reading each byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static int ScanToEnd(ReadOnlySpan<byte> json, int at)
    {
        int depth = 0;
        do
        {
            byte unit = json[at++];
            if (unit is (byte)'{' or (byte)'[') depth++;
            else if (unit is (byte)'}' or (byte)']') depth--;
            else if (unit == '"') while ((unit = json[at++]) != '"') if (unit == '\\') at++;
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

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SearchForEnd(ReadOnlySpan<byte> json, int start)
    {
        if (json[start] == '{') return start + EndOfNested(json[start..], (byte)'{', (byte)'}');
        if (json[start] == '[') return start + EndOfNested(json[start..], (byte)'[', (byte)']');
        // Scan the first 32 bytes of a string one by one, because a vectorized search is faster only for long strings.
        int at = start + 1;
        for (int far = at + 32; json[at] != '"'; at += json[at] == '\\' ? 2 : 1)
            if (at > far && json[at] != '\\') at += json[at..].IndexOfAny((byte)'"', (byte)'\\') - 1;
        return at + 1;
    }

    // Jumps from bracket to bracket. A bracket is inside a string if an odd number of unescaped quotes comes before it.
    private static int EndOfNested(ReadOnlySpan<byte> json, byte open, byte close)
    {
        int at = 1, quotes = 0;
        for (int depth = 1; depth > 0;)
        {
            int mark = at + json[at..].IndexOfAny(open, close, (byte)'\\');
            quotes += json[at..mark].Count((byte)'"');
            at = mark + 1;
            if (json[mark] == '\\') at++;
            else if (quotes % 2 == 0) depth += json[mark] == open ? 1 : -1;
        }
        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool IsName(ReadOnlySpan<byte> json, string name)
    {
        var unquoted = json[1..^1];
        if (unquoted.Length < name.Length) return false;
        // Most names differ in their first letter.
        if (name.Length > 0 && char.IsAsciiLetter(name[0]) && unquoted[0] != '\\' && (unquoted[0] | 0x20) != (name[0] | 0x20)) return false;
        bool isPlain = Ascii.IsValid(unquoted) && !unquoted.Contains((byte)'\\');
        return isPlain ? Ascii.EqualsIgnoreCase(unquoted, name) : TextOf(json).Equals(name, StringComparison.OrdinalIgnoreCase);
    }
}
