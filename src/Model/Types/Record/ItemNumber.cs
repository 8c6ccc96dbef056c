using System.Globalization;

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
            Literal.Number written => TryRead(written, out number),
            Literal.String text => TryParse(text.Value, out number),
            _ => false,
        };
    }

    /// <summary>Reads digits, perhaps with a minus before them and a point between them; false if they are no such number.</summary>
    public static bool TryParse(string text, out decimal number)
    {
        number = 0;
        if (text.Length > UnitsMax) return false;
        // The parser of .NET takes more spellings, and rounds.
        var digits = text.AsSpan(text.StartsWith('-') ? 1 : 0);
        int point = digits.IndexOf('.');
        if (!IsDigits(point < 0 ? digits : digits[..point])) return false;
        if (point >= 0 && digits[(point + 1)..] is var fraction && !(IsDigits(fraction) && fraction.TrimEnd('0').Length <= DecimalsMax)) return false;
        if (!decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal read) || !Fits(read)) return false;
        number = decimal.Round(read, DecimalsMax);
        return true;
    }

    /// <summary>Whether a number is within the limits.</summary>
    public static bool Fits(decimal number) => Math.Abs(number) < Bound && decimal.Round(number, DecimalsMax) == number;

    /// <summary>The literal that a sum is stored as.</summary>
    /// <remarks>It has no zeros at its end: 0.25 + 0.25 would be the text "0.50", with which a web page cannot calculate.</remarks>
    public static Literal ToLiteral(decimal number)
    {
        string text = ToText(number);
        if (number.Scale > 0) text = text.TrimEnd('0').TrimEnd('.');
        var near = new Literal.Number(double.Parse(text, CultureInfo.InvariantCulture));
        return near.ToString() == text ? near : text;
    }

    /// <summary>The digits of a number.</summary>
    public static string ToText(decimal number) => decimal.Round(number, DecimalsMax).ToString(CultureInfo.InvariantCulture);

    private static bool IsDigits(ReadOnlySpan<char> text) => text.Length > 0 && !text.ContainsAnyExceptInRange('0', '9');

    // A double below a millionth has an exponent in its text.
    private static bool TryRead(Literal.Number written, out decimal number)
    {
        bool isRead = decimal.TryParse(written.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out number);
        return isRead && Fits(number) && (number != 0 || written.Value == 0);
    }

    /// <summary>The limits, for messages.</summary>
    public const string LimitsText = "15 digits before the point and 9 behind it";

    private const decimal Bound = 1e15m;
    private const int DecimalsMax = 9;
    private const int UnitsMax = 32;
}
