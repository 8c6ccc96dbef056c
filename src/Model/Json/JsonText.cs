namespace Hhs.Model.Json;

/// <summary>The JSON text of a literal as it travels and is stored: arrays in natural order, RFC 8259 escapes.</summary>
/// <remarks>One literal has one text (keys in ordinal order), which <see cref="LiteralReader"/> reads back to the same literal.</remarks>
[EditorBrowsable(Never)] public static class JsonText
{
    /// <summary>The text as UTF-8 in a new array.</summary>
    public static byte[] Write(Literal literal) => CanonicalJson.InScratch(literal, CanonicalJson.Form.Stored).ToArray();

    /// <summary>Appends the text to a buffer.</summary>
    public static void Write(Literal literal, JsonBuffer to) => CanonicalJson.Write(literal, to, CanonicalJson.Form.Stored);

    /// <summary>Appends a string with its quotes.</summary>
    public static void WriteString(ReadOnlySpan<char> text, JsonBuffer to) => WriteString(text, to, hasShortEscapes: false);

    /// <summary>The same, with the two-letter escapes of RFC 8785 if wanted.</summary>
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

    /// <summary>Whether a string is written with other escapes than those of <c>"</c> and <c>\</c>.</summary>
    /// <remarks>Only keys can hold lone surrogates; they travel as escapes, as the original's JSON.stringify sends them.</remarks>
    internal static bool HasEscapes(ReadOnlySpan<char> text)
    {
        if (text.Length >= LongString) return text.ContainsAnyInRange('\0', '\x1f') || Surrogates.FirstLone(text) >= 0;
        foreach (char unit in text) if (unit < 0x20) return true;
        return Surrogates.FirstLone(text) >= 0;
    }

    /// <summary>Length from which a string is searched with vectors. That code has to be compiled first, which a short process would notice.</summary>
    internal const int LongString = 4_096;

    private const string ShortEscaped = "\b\t\n\f\r";

    private static void AddUnitEscape(char unit, JsonBuffer to)
    {
        to.Add("\\u"u8);
        for (int shift = 12; shift >= 0; shift -= 4) to.Add("0123456789abcdef"u8[(unit >> shift) & 15]);
    }
}
