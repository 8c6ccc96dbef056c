using System.Globalization;
using System.Net;

namespace Hhs.Files.Spelling;

/// <summary>Numbers as people and spreadsheets write them: 1,234.50, 1.234,50, 1'234.50, 1,23,456, (12), 12-, +12, 1.2E+03.</summary>
/// <remarks>
/// Leading zeros, and whole numbers of more than 15 digits, are those of codes: a number would lose them.
/// A blank between thousands has to be one that does not break, unless there are decimals.
/// 555 123 456 can be a telephone, and 192.168.100.200 is an address.
/// </remarks>
internal static class NumberSpelling
{
    /// <summary>Reads a number; false if it is none by this decimal mark.</summary>
    /// <param name="text">The cell, without blanks around it.</param>
    /// <param name="mark">What stands before the decimals: a point or a comma.</param>
    /// <param name="value">The number.</param>
    public static bool TryRead(ReadOnlySpan<char> text, char mark, out double value)
    {
        value = 0;
        Span<char> plain = stackalloc char[LengthMax];
        int length = text.Length <= LengthMax - 2 ? Plain(Digits.Plain(text), mark, plain) : 0;
        return length > 0 && double.TryParse(plain[..length], NumberStyles.Float, CultureInfo.InvariantCulture, out value) && double.IsFinite(value);
    }

    /// <summary>Whether a text is a number by one of the decimal marks.</summary>
    public static bool IsNumber(ReadOnlySpan<char> text) => TryRead(text, '.', out _) || TryRead(text, ',', out _);

    /// <summary>Whether a text is a number with a unit before or behind it, such as $12.5 or 3 kg.</summary>
    public static bool HasUnit(string text)
    {
        text = Digits.Plain(text);
        int first = text.AsSpan().IndexOfAnyInRange('0', '9'), last = text.AsSpan().LastIndexOfAnyInRange('0', '9');
        // A word in front is a name: item 1.
        if (first > 0 && text[..first].Trim() is var before && before.Any(char.IsLetter) && !(before.Length == 3 && before.All(char.IsAsciiLetterUpper)))
            return false;
        if (first < 0 || text.Length - (last + 1 - first) > UnitLengthMax) return false;
        bool isOnOneSide = first == 0 || last == text.Length - 1;
        return isOnOneSide && IsNumber(text.AsSpan(first, last + 1 - first));
    }

    /// <summary>The number in a text with a currency or another unit around it, such as -$12.50 or 60,00 €; the text itself where there is none.</summary>
    public static string WithoutUnit(string text) => Amount.In(text)?.Signed ?? text;

    /// <summary>The value of an app's decimal that is stored as a text because of its last zero, such as 1.10; null for any other text.</summary>
    public static double? Decimal(string text)
    {
        bool isPlain = text is [.., '0'] && text.Length <= DigitsMax && text.Contains('.') && !text.AsSpan().ContainsAnyExcept("-.0123456789");
        return isPlain && TryRead(text, '.', out double value) ? value : null;
    }

    /// <summary>A number in a cell, so that it can be read in one way alone.</summary>
    public static string Write(double value, char mark)
    {
        string text = value.ToString(CultureInfo.InvariantCulture);
        bool isLong = text.AsSpan().IndexOfAny('.', 'E') < 0 && text.Length > DigitsMax;
        return Write(isLong || RoundedCode.Is(text) ? value.ToString("E16", CultureInfo.InvariantCulture) : text, mark);
    }

    /// <summary>The same for a number that is written with a point.</summary>
    public static string Write(string text, char mark)
    {
        // 1.234 is a thousand and more to some.
        if (text.IndexOf('.', StringComparison.Ordinal) is > 0 and var point && text.Length == point + 4) text += "0";
        return mark == '.' ? text : text.Replace('.', mark);
    }

    // As double.Parse reads it; answers the length, 0 if it is no number.
    private static int Plain(ReadOnlySpan<char> text, char mark, Span<char> plain)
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
        int at = 0, whole = 0, sinceGroup = 0, decimals = 0, significant = 0;
        char group = '\0';
        bool fraction = false, isIndian = false;
        if (negative) plain[at++] = '-';
        for (int i = 0; i < text.Length; i++)
        {
            char unit = text[i];
            if (char.IsAsciiDigit(unit))
            {
                if (fraction) decimals++;
                else if (whole++ > 0 && plain[negative ? 1 : 0] == '0') return 0;
                sinceGroup++;
                if (unit != '0' || significant > 0) significant++;
                plain[at++] = unit;
            }
            else if (unit == mark && !fraction)
            {
                if (group != '\0' && sinceGroup != 3) return 0;
                fraction = true;
                if (whole == 0) plain[at++] = '0';
                plain[at++] = '.';
            }
            else if (unit is 'e' or 'E' && whole > 0)
            {
                if (!IsExponent(text[(i + 1)..]) || (group != '\0' && !fraction)) return 0;
                text[i..].CopyTo(plain[at..]);
                return at + text.Length - i;
            }
            else if (!fraction && Groups.Contains(unit) && whole > 0)
            {
                // India has groups of two before the last three digits.
                isIndian |= group == ',' && sinceGroup == 2 && whole <= 4;
                int groupDigits = isIndian ? 2 : 3;
                bool fits = group == '\0' ? whole <= 3 : group == unit && sinceGroup == groupDigits;
                if (!fits) return 0;
                (group, sinceGroup) = (unit, 0);
            }
            else return 0;
        }
        if (group != '\0' && !fraction)
        {
            if (sinceGroup != 3 || group == ' ') return 0;
            if (group == '.' && whole > 9 && IPAddress.TryParse(text, out _)) return 0;
        }
        if (hasPlus && decimals > SignedDecimalsMax) return 0;   // +1.5551234567 is a telephone
        bool isEmpty = whole + decimals == 0 || (fraction && decimals == 0);
        int significantMax = decimals == 0 ? DigitsMax : DigitsMax + 2;
        return isEmpty || significant > significantMax ? 0 : at;
    }

    private static bool IsExponent(ReadOnlySpan<char> text)
    {
        if (text is ['+' or '-', ..]) text = text[1..];
        return text.Length is > 0 and < 4 && !text.ContainsAnyExceptInRange('0', '9');
    }

    private const string Groups = ",.'’ \u00a0\u2009\u202f";
    private const int DigitsMax = 15;   // as many a double keeps, whatever they are
    private const int SignedDecimalsMax = 6;
    private const int LengthMax = 64;
    private const int UnitLengthMax = 5;
}
