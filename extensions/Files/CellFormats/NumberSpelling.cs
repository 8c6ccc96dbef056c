using System.Globalization;
using System.Net;

namespace Hhs.Files;

/// <summary>Parses and writes numbers as people and spreadsheets do: 1,234.50, 1.234,50, 1'234.50, 1,23,456, (12), 12-, +12, 1.2E+03.</summary>
/// <remarks>
/// Digits with leading zeros, and integers of more than 15 digits, are not parsed as numbers, because the conversion would lose digits.
/// An integer with plain spaces, such as 555 123 456, is not parsed either, because it can be a telephone number.
/// Special spaces, such as non-breaking ones, are accepted as thousands separators. An IP address such as 192.168.100.200 is not a number.
/// </remarks>
internal static class NumberSpelling
{
    /// <summary>Parses a number. Returns false if the text is not a number with this decimal mark.</summary>
    /// <param name="text">The cell's trimmed text.</param>
    /// <param name="mark">The decimal mark: a point or a comma.</param>
    /// <param name="value">The parsed number.</param>
    public static bool TryRead(ReadOnlySpan<char> text, char mark, out double value)
    {
        value = 0;
        Span<char> plain = stackalloc char[LengthMax];
        int length = text.Length <= LengthMax - 2 ? Normalize(Digits.ToAscii(text), mark, plain) : 0;
        return length > 0 && double.TryParse(plain[..length], NumberStyles.Float, CultureInfo.InvariantCulture, out value) && double.IsFinite(value);
    }

    /// <summary>Returns true if a text can be parsed as a number, using either a point or a comma as the decimal mark.</summary>
    public static bool IsNumber(ReadOnlySpan<char> text) => TryRead(text, '.', out _) || TryRead(text, ',', out _);

    /// <summary>Returns true if a text is a number with at most a short unit before or after it, such as $12.5 or 3 kg.</summary>
    public static bool HasUnit(string text)
    {
        text = Digits.ToAscii(text);
        int first = text.AsSpan().IndexOfAnyInRange('0', '9'), last = text.AsSpan().LastIndexOfAnyInRange('0', '9');
        // A word before the number is not a unit, as in "item 1". The exception is three capital letters, which are taken as a currency code such as USD.
        if (first > 0 && text[..first].Trim() is var before && before.Any(char.IsLetter) && !(before.Length == 3 && before.All(char.IsAsciiLetterUpper)))
            return false;
        if (first < 0 || text.Length - (last + 1 - first) > UnitLengthMax) return false;
        bool isOnOneSide = first == 0 || last == text.Length - 1;
        return isOnOneSide && IsNumber(text.AsSpan(first, last + 1 - first));
    }

    /// <summary>Returns the signed number in an amount such as -$12.50 or 60,00 €. Returns the text unchanged if it is not such an amount.</summary>
    public static string WithoutUnit(string text) => Amount.Parse(text)?.Signed ?? text;

    /// <summary>
    /// Parses a string such as "1.10" as a number. A C# decimal with a trailing zero is stored as such a string, to preserve the zero.
    /// Returns null for any other text.
    /// </summary>
    public static double? ParseStoredDecimal(string text)
    {
        bool isPlain = text is [.., '0'] && text.Length <= DigitsMax && text.Contains('.') && !text.AsSpan().ContainsAnyExcept("-.0123456789");
        return isPlain && TryRead(text, '.', out double value) ? value : null;
    }

    /// <summary>Formats a number for a cell so that the import reads it unambiguously.</summary>
    public static string Write(double value, char mark)
    {
        string text = value.ToString(CultureInfo.InvariantCulture);
        bool isLong = text.AsSpan().IndexOfAny('.', 'E') < 0 && text.Length > DigitsMax;
        return Write(isLong || RoundedCode.Is(text) ? value.ToString("E16", CultureInfo.InvariantCulture) : text, mark);
    }

    /// <summary>
    /// Replaces the decimal point in a number's text with <paramref name="mark"/>.
    /// A number with exactly three decimals gets a trailing zero, because an import could read 1.234 as 1234.
    /// </summary>
    public static string Write(string text, char mark)
    {
        // If there are exactly three decimals, append a zero. Many locales would read 1.234 as 1234, but 1.2340 is unambiguous.
        if (text.IndexOf('.', StringComparison.Ordinal) is > 0 and var point && text.Length == point + 4) text += "0";
        return mark == '.' ? text : text.Replace('.', mark);
    }

    // Rewrites a number in the form that double.Parse accepts. Returns the length written, or 0 if the text is not a number.
    private static int Normalize(ReadOnlySpan<char> text, char mark, Span<char> plain)
    {
        var unsigned = text switch
        {
            ['(', .. var inner, ')'] => inner.Trim(),
            [not ('-' or '+'), .., '-'] => text[..^1].TrimEnd(),
            ['-' or '+', .. var rest] => rest.TrimStart(),
            _ => text,
        };
        bool hasPlus = text is ['+', ..], negative = unsigned.Length < text.Length && !hasPlus;
        text = unsigned;
        int at = 0, integerDigits = 0, sinceGroup = 0, decimals = 0, significant = 0;
        char group = '\0';
        bool fraction = false, isIndian = false;
        if (negative) plain[at++] = '-';
        for (int i = 0; i < text.Length; i++)
        {
            char unit = text[i];
            if (char.IsAsciiDigit(unit))
            {
                if (fraction) decimals++;
                else if (integerDigits++ > 0 && plain[negative ? 1 : 0] == '0') return 0;
                sinceGroup++;
                if (unit != '0' || significant > 0) significant++;
                plain[at++] = unit;
            }
            else if (unit == mark && !fraction)
            {
                if (group != '\0' && sinceGroup != 3) return 0;
                fraction = true;
                if (integerDigits == 0) plain[at++] = '0';
                plain[at++] = '.';
            }
            else if (unit is 'e' or 'E' && integerDigits > 0)
            {
                if (!IsExponent(text[(i + 1)..]) || (group != '\0' && !fraction)) return 0;
                text[i..].CopyTo(plain[at..]);
                return at + text.Length - i;
            }
            else if (!fraction && Groups.Contains(unit) && integerDigits > 0)
            {
                // Indian notation groups digits in pairs, except for the last three, as in 1,23,456.
                isIndian |= group == ',' && sinceGroup == 2 && integerDigits <= 4;
                int groupDigits = isIndian ? 2 : 3;
                bool fits = group == '\0' ? integerDigits <= 3 : group == unit && sinceGroup == groupDigits;
                if (!fits) return 0;
                (group, sinceGroup) = (unit, 0);
            }
            else return 0;
        }
        if (group != '\0' && !fraction)
        {
            if (sinceGroup != 3 || group == ' ') return 0;
            if (group == '.' && integerDigits > 9 && IPAddress.TryParse(text, out _)) return 0;
        }
        if (hasPlus && decimals > SignedDecimalsMax) return 0;   // A text such as +1.5551234567 is a telephone number.
        bool isEmpty = integerDigits + decimals == 0 || (fraction && decimals == 0);
        int significantMax = decimals == 0 ? DigitsMax : DigitsMax + 2;
        return isEmpty || significant > significantMax ? 0 : at;
    }

    private static bool IsExponent(ReadOnlySpan<char> text)
    {
        if (text is ['+' or '-', ..]) text = text[1..];
        return text.Length is > 0 and < 4 && !text.ContainsAnyExceptInRange('0', '9');
    }

    private const string Groups = ",.'’ \u00a0\u2009\u202f";
    private const int DigitsMax = 15;   // A double preserves any 15 significant digits.
    private const int SignedDecimalsMax = 6;
    private const int LengthMax = 64;
    private const int UnitLengthMax = 5;
}
