using System.Diagnostics;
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
    public static string TextOf(ReadOnlySpan<byte> value) =>
        LiteralReader.TryRead(value, int.MaxValue, out var read, out var why) ? ((Literal.String)read).Value : throw new UnreachableException(why.Detail);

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
