using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Sql;

/// <summary>
/// Parses the numbers in cells. Objects store a number as a string if a double would change its digits, such as 1.10, a long decimal fraction or a 64-bit id.
/// </summary>
internal static partial class NumberCells
{
    /// <summary>
    /// Returns whether the text is a number whose digits a double would change, so that objects store it as a string.
    /// It is true for '1.10'. It is false for '1.5', which a double preserves, and for '1.10.0', which is not a number.
    /// </summary>
    public static bool IsStoredNumber(string text) =>
        text is { Length: > 2 and <= LengthMax } and [(>= '0' and <= '9') or '-', ..] && Plain().IsMatch(text) && !IsDouble(text, out _);

    /// <summary>
    /// Returns whether the text is a fractional number such as '1.10', whose digits a double would change. Long integers do not count.
    /// They are mostly barcodes and account numbers, which should stay text.
    /// </summary>
    public static bool IsDecimal(string text) => IsStoredNumber(text) && text.Contains('.', StringComparison.Ordinal);

    /// <summary>Parses a number of unknown type without losing digits; null if the text is not a number.</summary>
    /// <param name="text">The cell.</param>
    /// <param name="keepsZeros">
    /// Whether trailing zeros are kept, as in 1.10. Otherwise 12.0 becomes 12, which an app can read as an <see cref="int"/>.
    /// </param>
    public static Literal? AsNumber(string text, bool keepsZeros)
    {
        if (LeadingZero().IsMatch(text)) return null;   // A text such as '0471' is an identifier, and must not become 471.
        if (text.Length > LengthMax || text.AsSpan().ContainsAny('e', 'E') || ExactOf(text) is not { } exact) return AsFinite(text, double.MaxValue);
        string digits = exact.ToString(CultureInfo.InvariantCulture);
        if (keepsZeros) return Stored(digits);
        if (NumberText.FitsDouble(exact, out double same)) return same;
        return Stored(exact.Scale == 0 ? digits : digits.TrimEnd('0').TrimEnd('.'));
    }

    /// <summary>Returns an integer as objects store it: as a number, or as a string if a double would change its digits.</summary>
    public static Literal Of(long whole) => whole is > int.MinValue and < int.MaxValue ? whole : Stored(whole.ToString(CultureInfo.InvariantCulture));

    /// <summary>Parses an integer; null if the text is not an integer within the range.</summary>
    public static Literal? AsWhole(string text, decimal min, decimal max) =>
        ExactOf(text) is { } exact && decimal.IsInteger(exact) && exact >= min && exact <= max
            ? Stored(decimal.Truncate(exact).ToString(CultureInfo.InvariantCulture)) : null;

    /// <summary>Parses a <see cref="decimal"/>; null if the text is invalid.</summary>
    public static Literal? AsDecimal(string text) => ExactOf(text) is { } exact ? Stored(exact.ToString(CultureInfo.InvariantCulture)) : null;

    /// <summary>
    /// Parses a floating-point number with a magnitude up to <paramref name="max"/>, or NaN, Infinity or -Infinity; null if the text is invalid.
    /// </summary>
    public static Literal? AsDouble(string text, double max) => text is "NaN" or "Infinity" or "-Infinity" ? (Literal)text : AsFinite(text, max);

    private static Literal? AsFinite(string text, double max) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && Math.Abs(number) <= max ? (Literal)number : null;

    // Parses a decimal; null if the text is invalid. Also returns null for a non-zero number that is too small for a decimal, instead of rounding it to 0.
    private static decimal? ExactOf(string text) => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal exact)
        && (exact != 0 || double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture) == 0) ? exact : null;

    private static Literal Stored(string digits) => IsDouble(digits, out var number) ? number : digits;

    private static bool IsDouble(string digits, out Literal number)
    {
        number = double.Parse(digits, CultureInfo.InvariantCulture);
        return number.ToString() == digits;
    }

    private const int LengthMax = 31;   // The longest decimal has 29 digits, a sign and a point.

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Plain();

    [GeneratedRegex("^[+-]?0[0-9]")]
    private static partial Regex LeadingZero();
}
