using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>
/// Detects long identifiers, such as barcodes, that a spreadsheet has rounded.
/// For example, a spreadsheet shows and saves the barcode 4006381333931 as 4.00638E+12.
/// </summary>
internal static partial class RoundedCode
{
    /// <summary>Returns true if a text such as 4.00638E+12 looks like a long identifier, such as a barcode, that a spreadsheet has rounded.</summary>
    public static bool Is(string text) => Parts(text) is not null;

    /// <summary>Returns true if a spreadsheet could have produced the text by rounding the value.</summary>
    public static bool IsRoundingOf(string text, Literal? value)
    {
        if (Parts(text) is not var (rounded, lastPlace)) return false;
        double fullValue = value switch
        {
            Literal.Number number => number.Value,
            Literal.String digits when double.TryParse(digits.Value, NumberStyles.None, CultureInfo.InvariantCulture, out double number) => number,
            _ => double.NaN,
        };
        return Math.Abs(fullValue - rounded) <= lastPlace / 2;
    }

    private static (double Value, double LastPlace)? Parts(string text)
    {
        if (!text.Contains("E+", StringComparison.Ordinal) || Shape().Match(text) is not { Success: true } match) return null;
        int missing = int.Parse(match.Groups["power"].ValueSpan, CultureInfo.InvariantCulture) - match.Groups["decimals"].Length;
        return missing > 0 ? (double.Parse(text.Replace(',', '.'), CultureInfo.InvariantCulture), Math.Pow(10, missing)) : null;
    }

    // Matches scientific notation for a number of 12 to 22 digits, such as 4.00638E+12. Spreadsheets show shorter numbers in full.
    // The longest identifiers in common use, parcel tracking numbers, have 22 digits.
    [GeneratedRegex(@"^[1-9](?:[.,](?<decimals>[0-9]{1,14}))?E\+0?(?<power>1[1-9]|2[01])\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Shape();
}
