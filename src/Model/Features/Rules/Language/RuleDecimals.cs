using System.Globalization;

namespace Hhs.Model;

/// <summary>Converts between stored numbers and decimals. A decimal is a whole number of <i>units</i>, which are ten-thousandths.</summary>
/// <remarks>Source: docs/protocol/rules.md#decimals.</remarks>
internal static class RuleDecimals
{
    public const long UnitsInOne = 10_000;

    public const int PlacesMax = 4;

    /// <summary>The bounds of a stored decimal in words, for messages.</summary>
    public const string LimitsText = "at most 11 digits before the point and 4 behind it";

    /// <summary>Returns the units of a stored number, which may be whole. Returns null if it has too many digits before or behind the point.</summary>
    public static long? UnitsOf(Literal? stored)
    {
        if (stored is not Literal.Number { Value: var number }) return null;

        // Below the limit, the product is off by less than a quarter. So rounding finds the only candidate.
        double units = Math.Round(number * UnitsInOne);
        return Math.Abs(units) < UnitsLimit && units / UnitsInOne == number ? (long)units : null;
    }

    /// <summary>Returns true if a stored number is a decimal with at most so many places.</summary>
    public static bool HasPlaces(Literal? stored, int places) => UnitsOf(stored) % LastPlaces[places] == 0;

    /// <summary>Returns the double that stores a decimal, or null if it is too large.</summary>
    public static double? ToStored(long units) => units is > -UnitsLimit and < UnitsLimit ? ToDouble(units) : null;

    /// <summary>Returns the double that stores an app's number, or null if it has too many digits before or behind the point.</summary>
    public static double? StoredOf(decimal number) =>
        Math.Abs(number) < UnitsLimit / UnitsInOne && decimal.Round(number, PlacesMax) == number ? ToDouble((long)(number * UnitsInOne)) : null;

    public static double ToDouble(long units) => (double)units / UnitsInOne;

    /// <summary>Reads a literal such as <c>-12.50</c>, and returns its units. Returns null if it is no decimal within the limits.</summary>
    public static long? Read(string text)
    {
        bool isNegative = text.StartsWith('-');
        string[] parts = text[(isNegative ? 1 : 0)..].Split('.');
        var (whole, fraction) = (parts[0], parts.Length > 1 ? parts[1] : "0");
        if (parts.Length > 2 || !HasDigits(whole, WholeDigitsMax) || !HasDigits(fraction, PlacesMax)) return null;
        long units = long.Parse(whole + fraction.PadRight(PlacesMax, '0'), CultureInfo.InvariantCulture);
        return isNegative ? -units : units;
    }

    private static bool HasDigits(string text, int countMax) => text.Length > 0 && text.Length <= countMax && text.All(char.IsAsciiDigit);

    // For each number of places, the units of the last one.
    private static ReadOnlySpan<int> LastPlaces => [10_000, 1_000, 100, 10, 1];

    private const long UnitsLimit = 1_000_000_000_000_000;
    private const int WholeDigitsMax = 11;
}
