namespace Hhs.Model;

/// <summary>Writes a literal as the ordinary JSON (RFC 8259) that is sent and stored. Hashes use <see cref="CanonicalJson"/> instead.</summary>
/// <remarks>Keys are in ordinal order, so each literal has exactly one text. <see cref="LiteralReader"/> parses that text back to an equal literal.</remarks>
internal static class JsonText
{
    /// <summary>Returns the JSON as UTF-8 in a new array.</summary>
    public static byte[] Write(Literal literal) => CanonicalJson.WriteToScratch(literal, CanonicalJson.Form.Stored).ToArray();

    /// <summary>Appends the JSON to a buffer.</summary>
    public static void Write(Literal literal, JsonBuffer to) => CanonicalJson.Write(literal, to, CanonicalJson.Form.Stored);

    /// <summary>Appends a quoted and escaped JSON string.</summary>
    public static void WriteString(ReadOnlySpan<char> text, JsonBuffer to) => WriteString(text, to, hasShortEscapes: false);

    /// <summary>Appends a quoted JSON string. If <paramref name="hasShortEscapes"/> is true, uses the short escapes of RFC 8785, such as <c>\n</c>.</summary>
    internal static void WriteString(ReadOnlySpan<char> text, JsonBuffer to, bool hasShortEscapes)
    {
        if (!HasEscapes(text))
        {
            CanonicalJson.WriteString(text, to);
            return;
        }
        to.Add((byte)'"');
        for (int i = 0; i < text.Length; i++)
        {
            char unit = text[i];
            if (unit is '"' or '\\') { to.Add((byte)'\\'); to.Add((byte)unit); }
            else if (hasShortEscapes && ShortEscaped.IndexOf(unit, StringComparison.Ordinal) is >= 0 and var letter)
            {
                to.Add((byte)'\\');
                to.Add("btnfr"u8[letter]);
            }
            else if (unit < 0x20) AddUnitEscape(unit, to);
            else if (!char.IsSurrogate(unit)) to.AddUtf8(text.Slice(i, 1));
            else if (char.IsHighSurrogate(unit) && i + 1 < text.Length && char.IsLowSurrogate(text[i + 1])) to.AddUtf8(text.Slice(i++, 2));
            else AddUnitEscape(unit, to);
        }
        to.Add((byte)'"');
    }

    /// <summary>Returns true if the string has a control character or a lone surrogate, both of which must be escaped.</summary>
    /// <remarks>Only map keys can contain lone surrogates. They are sent as escapes, as JavaScript's JSON.stringify does.</remarks>
    internal static bool HasEscapes(ReadOnlySpan<char> text)
    {
        if (text.Length >= LongString) return text.ContainsAnyInRange('\0', '\x1f') || Surrogates.FirstLone(text) >= 0;
        foreach (char unit in text) if (unit < 0x20) return true;
        return Surrogates.FirstLone(text) >= 0;
    }

    /// <summary>
    /// Strings of at least this length are searched with vectorized (SIMD) methods, and shorter strings with a plain loop.
    /// The vectorized methods must be JIT-compiled on first use, which would slow down a short-lived process.
    /// </summary>
    internal const int LongString = 4_096;

    private const string ShortEscaped = "\b\t\n\f\r";

    private static void AddUnitEscape(char unit, JsonBuffer to)
    {
        to.Add("\\u"u8);
        for (int shift = 12; shift >= 0; shift -= 4) to.Add("0123456789abcdef"u8[(unit >> shift) & 15]);
    }
}
