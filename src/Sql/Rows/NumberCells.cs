using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Numbers in cells. Objects store a number as a text if a double would write it otherwise: 1.10, a third as a decimal, an id of 64 bits.</summary>
internal static partial class NumberCells
{
    /// <summary>Whether a text is a number that is stored so. The version 1.10.0 is none, nor is '1.5', which would be stored as a number.</summary>
    public static bool IsStoredNumber(string text) =>
        text is { Length: > 2 and <= LengthMax } and [(>= '0' and <= '9') or '-', ..] && Plain().IsMatch(text) && !IsDouble(text, out _);

    /// <summary>The same for a number with a point. Long whole ones are mostly barcodes and account numbers.</summary>
    public static bool IsDecimal(string text) => IsStoredNumber(text) && text.Contains('.', StringComparison.Ordinal);

    /// <summary>A number of unknown type, with all its digits; null for none.</summary>
    /// <param name="text">The cell.</param>
    /// <param name="keepsZeros">Whether 1.10 differs from 1.1. Else 12.0 is 12, which an app's <see cref="int"/> can read.</param>
    public static Literal? AsNumber(string text, bool keepsZeros)
    {
        if (LeadingZero().IsMatch(text)) return null;   // '0471' is no 471
        if (text.Length > LengthMax || text.AsSpan().ContainsAny('e', 'E') || ExactOf(text) is not { } exact) return AsFinite(text, double.MaxValue);
        string digits = exact.ToString(CultureInfo.InvariantCulture);
        if (keepsZeros) return Stored(digits);
        if (NumberText.Keeps(exact, out double same)) return same;
        return Stored(exact.Scale == 0 ? digits : digits.TrimEnd('0').TrimEnd('.'));
    }

    /// <summary>A whole number as it is stored.</summary>
    public static Literal Of(long whole) => whole is > int.MinValue and < int.MaxValue ? whole : Stored(whole.ToString(CultureInfo.InvariantCulture));

    /// <summary>A whole number in a range; null for none.</summary>
    public static Literal? AsWhole(string text, decimal min, decimal max) =>
        ExactOf(text) is { } exact && decimal.IsInteger(exact) && exact >= min && exact <= max
            ? Stored(decimal.Truncate(exact).ToString(CultureInfo.InvariantCulture)) : null;

    /// <summary>A <see cref="decimal"/>; null for none.</summary>
    public static Literal? AsDecimal(string text) => ExactOf(text) is { } exact ? Stored(exact.ToString(CultureInfo.InvariantCulture)) : null;

    /// <summary>A floating-point number up to a size, or one of the names that JSON has for those without end; null for none.</summary>
    public static Literal? AsDouble(string text, double max) => text is "NaN" or "Infinity" or "-Infinity" ? (Literal)text : AsFinite(text, max);

    private static Literal? AsFinite(string text, double max) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && Math.Abs(number) <= max ? (Literal)number : null;

    // A number that is too small for a decimal would be read as 0.
    private static decimal? ExactOf(string text) => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal exact)
        && (exact != 0 || double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture) == 0) ? exact : null;

    private static Literal Stored(string digits) => IsDouble(digits, out var number) ? number : digits;

    private static bool IsDouble(string digits, out Literal number)
    {
        number = double.Parse(digits, CultureInfo.InvariantCulture);
        return number.ToString() == digits;
    }

    private const int LengthMax = 31;   // of a decimal: 29 digits, a sign and a point

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Plain();

    [GeneratedRegex("^[+-]?0[0-9]")]
    private static partial Regex LeadingZero();
}
