using System.Globalization;
using Hhs.Model.Json;

namespace Hhs.Model.Types.Record;

/// <summary>Numbers that add up in items, and their amounts: decimals with at most 15 digits before the point and 9 behind it.</summary>
/// <remarks>As a literal, one is a number if a double writes the same digits, else a text: <c>"1.10"</c>. Source: docs/protocol/counters.md.</remarks>
internal static class ItemNumber
{
    /// <summary>Reads a literal; false if it is no such number.</summary>
    public static bool TryRead(Literal? value, out decimal number)
    {
        number = 0;
        return value switch
        {
            Literal.Number written => TryParse(written.ToString(), NumberStyles.Float, out number),
            Literal.String text => TryParse(text.Value, out number),
            _ => false,
        };
    }

    /// <summary>Reads digits with a sign and a point; false if they are no such number.</summary>
    public static bool TryParse(string text, out decimal number) => TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, out number);

    /// <summary>Whether a number is within the limits.</summary>
    public static bool Fits(decimal number) => Math.Abs(number) < Bound && decimal.Round(number, DecimalsMax) == number;

    /// <summary>The literal that an app's decimal is stored as.</summary>
    public static Literal ToLiteral(decimal number)
    {
        string text = ToText(number);
        var near = new Literal.Number(double.Parse(text, CultureInfo.InvariantCulture));
        return near.ToString() == text ? near : text;
    }

    /// <summary>The digits of a number.</summary>
    public static string ToText(decimal number) => decimal.Round(number, DecimalsMax).ToString(CultureInfo.InvariantCulture);

    private static bool TryParse(string text, NumberStyles styles, out decimal number)
    {
        number = 0;
        if (text.Length > UnitsMax || !decimal.TryParse(text, styles, CultureInfo.InvariantCulture, out decimal read) || !Fits(read)) return false;
        // A decimal reads 1e-40 as 0.
        if (read == 0 && text.AsSpan().ContainsAnyInRange('1', '9')) return false;
        number = decimal.Round(read, DecimalsMax);
        return true;
    }

    /// <summary>The limits, for messages.</summary>
    public const string LimitsText = "15 digits before the point and 9 behind it";

    private const decimal Bound = 1e15m;
    private const int DecimalsMax = 9;
    private const int UnitsMax = 32;
}
