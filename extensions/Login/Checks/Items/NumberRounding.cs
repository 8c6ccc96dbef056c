using System.Globalization;

namespace Hhs.Login;

/// <summary>Decides whether a numeric type may round a stored number, so that the check sees a slightly different one.</summary>
/// <remarks>
/// A page computes with doubles, so its numbers are rounded to the precision of the type. Any other number must fit exactly.
/// No number may become zero or infinite, because -1e-40 would then pass the rule "not negative".
/// </remarks>
internal static class NumberRounding
{
    /// <summary>The end of the sentence that refuses a number.</summary>
    public const string Problem = "is a number that its type cannot hold";

    /// <summary>Returns true for the values of the types that round. An integer type refuses a number that it cannot hold.</summary>
    public static bool IsRounding(object? value) => value is decimal or double or float or Half;

    /// <summary>Returns true if a type may read the stored text as the number that it writes as <paramref name="written"/>.</summary>
    public static bool IsAllowed(string stored, string written)
    {
        if (!stored.Any(char.IsAsciiDigit)) return true;   // NaN and the infinities have their own rule.
        if (Parse(stored) is not { } exact || Parse(written) is not { } rounded) return false;
        return exact == rounded || (!rounded.IsZero && IsDouble(stored, exact));
    }

    private static bool IsDouble(string text, Numeral exact) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
        && Parse(number.ToString(CultureInfo.InvariantCulture)) == exact;

    // Unlike the parsers of .NET, it keeps every digit.
    private static Numeral? Parse(string text)
    {
        string[] parts = text.Trim().Split('e', 'E');
        int exponent = 0;
        if (parts.Length > 2) return null;
        if (parts.Length == 2 && !int.TryParse(parts[1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent)) return null;

        string[] aroundPoint = parts[0].TrimStart('-', '+').Split('.');
        string digits = string.Concat(aroundPoint);
        if (aroundPoint.Length > 2 || digits.Length == 0 || !digits.All(char.IsAsciiDigit)) return null;

        string significant = digits.Trim('0');
        if (significant.Length == 0) return new(IsNegative: false, "", Magnitude: 0);
        int leadingZeros = digits.Length - digits.TrimStart('0').Length;
        return new(parts[0].StartsWith('-'), significant, (long)exponent + aroundPoint[0].Length - leadingZeros);
    }

    // The number 0.Digits, times ten to the power of Magnitude. All spellings of a number are equal.
    private sealed record Numeral(bool IsNegative, string Digits, long Magnitude)
    {
        public bool IsZero => Digits.Length == 0;
    }
}
