using System.Runtime.CompilerServices;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Members of a JSON object that <see cref="JsonText"/> has written, without making anything of them. Any other value has none.</summary>
internal ref struct JsonMembers(ReadOnlySpan<byte> json)
{
    private ReadOnlySpan<byte> _rest = json[0] == '{' ? json[1..] : [];   // from the next name on

    /// <summary>The texts of the next member: its name, with the quotes, and its value.</summary>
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

    /// <summary>Whether a value is what stands for null.</summary>
    public static bool IsNull(ReadOnlySpan<byte> value) => value[0] == '{' && value.SequenceEqual("""{"null":true}"""u8);

    /// <summary>The text that a JSON string means.</summary>
    public static string TextOf(ReadOnlySpan<byte> value) => ((Literal.String)LiteralReader.ReadOwn(value)).Value;

    /// <summary>Where the value ends that the text begins with.</summary>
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
                    // A search with vectors pays only in a long text, above all in a browser.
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
}
