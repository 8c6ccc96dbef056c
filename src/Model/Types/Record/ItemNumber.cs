using System.Globalization;

namespace Hhs.Model;

/// <summary>Parses and formats the numbers and amounts of counters in map items: decimals with at most 15 digits before the point and 9 after it.</summary>
/// <remarks>
/// A value is stored as a JSON number if a double prints the same digits. Otherwise it is stored as a string, such as <c>"1.10"</c>.
/// Source: docs/protocol/counters.md.
/// </remarks>
internal static class ItemNumber
{
    /// <summary>Reads a JSON number or numeric string. Returns false if the value is not a number within the limits.</summary>
    public static bool TryRead(Literal? value, out decimal number)
    {
        number = 0;
        return value switch
        {
            Literal.Number written => TryRead(written, out number),
            Literal.String text => TryParse(text.Value, out number),
            _ => false,
        };
    }

    /// <summary>Parses digits with an optional minus sign and decimal point. Returns false if the text is not a number within the limits.</summary>
    public static bool TryParse(string text, out decimal number)
    {
        number = 0;
        if (text.Length > UnitsMax) return false;
        // Check the format first, because decimal.TryParse accepts more spellings and rounds silently.
        var digits = text.AsSpan(text.StartsWith('-') ? 1 : 0);
        int point = digits.IndexOf('.');
        if (!IsDigits(point < 0 ? digits : digits[..point])) return false;
        if (point >= 0 && digits[(point + 1)..] is var fraction && !(IsDigits(fraction) && fraction.TrimEnd('0').Length <= DecimalsMax)) return false;
        if (!decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal read) || !Fits(read)) return false;
        number = decimal.Round(read, DecimalsMax);
        return true;
    }

    /// <summary>Returns true if the number has at most 15 digits before the point and 9 after it.</summary>
    public static bool Fits(decimal number) => Math.Abs(number) < MagnitudeLimit && decimal.Round(number, DecimalsMax) == number;

    /// <summary>Returns the JSON value for a counter's total: a number if a double prints the same digits, and otherwise a string.</summary>
    /// <remarks>
    /// Trailing zeros of the fraction are removed first.
    /// Otherwise 0.25 + 0.25 would be stored as the string "0.50", which JavaScript clients cannot use as a number.
    /// </remarks>
    public static Literal ToLiteral(decimal number)
    {
        string text = ToText(number);
        if (number.Scale > 0) text = text.TrimEnd('0').TrimEnd('.');
        var asDouble = new Literal.Number(double.Parse(text, CultureInfo.InvariantCulture));
        return asDouble.ToString() == text ? asDouble : text;
    }

    /// <summary>Formats a number in the invariant culture, rounded to 9 decimals.</summary>
    public static string ToText(decimal number) => decimal.Round(number, DecimalsMax).ToString(CultureInfo.InvariantCulture);

    private static bool IsDigits(ReadOnlySpan<char> text) => text.Length > 0 && !text.ContainsAnyExceptInRange('0', '9');

    // Converts a JSON number to a decimal. This class's own TryParse cannot be used: it refuses exponents, and a double below one millionth
    // is printed with an exponent.
    private static bool TryRead(Literal.Number written, out decimal number)
    {
        bool isRead = decimal.TryParse(written.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out number);
        return isRead && Fits(number) && (number != 0 || written.Value == 0);
    }

    /// <summary>The limits in words, for error messages.</summary>
    public const string LimitsText = "15 digits before the point and 9 behind it";

    private const decimal MagnitudeLimit = 1e15m;
    private const int DecimalsMax = 9;
    private const int UnitsMax = 32;
}
