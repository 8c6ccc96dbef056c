using System.Text;

namespace Hhs.Files;

/// <summary>Converts the digits, signs and separators of numbers in any script to ASCII. For example, ١٢٫٥, १२.५ and １２．５ all become 12.5.</summary>
internal static class Digits
{
    /// <summary>
    /// Returns the text with ASCII digits and signs, and without bidirectional control characters. A text without digits is returned unchanged.
    /// </summary>
    public static ReadOnlySpan<char> ToAscii(ReadOnlySpan<char> text)
    {
        if (Ascii.IsValid(text) || !HasDigit(text)) return text;
        var plain = new StringBuilder(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            // Keep a dash that stands before a decimal point or comma, instead of converting it to a minus sign. In Swiss prices, –.50 means 0.50.
            if (text[i..] is ['–', '.' or ',', ..]) plain.Append('–');
            else if (!BidiControls.Contains(text[i])) plain.Append(ToAscii(text[i]));
        }
        return plain.ToString();
    }

    /// <summary>Returns the string with ASCII digits and signs. An unchanged string is not copied.</summary>
    public static string ToAscii(string text) => ToAscii(text.AsSpan()) is var plain && plain.SequenceEqual(text) ? text : plain.ToString();

    private static bool HasDigit(ReadOnlySpan<char> text)
    {
        foreach (char unit in text) if (char.IsDigit(unit)) return true;
        return false;
    }

    private static char ToAscii(char unit) => unit switch
    {
        >= '！' and <= '～' => (char)(unit - '！' + '!'),   // These are the full-width forms of ASCII characters.
        '−' or '–' or '\u2010' or '\u2011' or '\u2012' => '-',
        '\u066b' => '.',    // Arabic decimal separator
        '\u066c' => '\'',   // Arabic thousands separator
        _ => char.IsDigit(unit) ? (char)('0' + (int)char.GetNumericValue(unit)) : unit,
    };

    private const string BidiControls = "\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069";
}
