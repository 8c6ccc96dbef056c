using System.Globalization;

namespace Hhs.Model;

/// <summary>Formats numbers as ECMAScript does, and checks whether a number survives conversion to a double.</summary>
/// <remarks>
/// The text has the fewest digits that parse back to the same double, and among such texts the closest value. As in ECMA-262 Number::toString,
/// it is decimal for 1e-6 &lt;= |x| &lt; 1e21, and otherwise has a signed exponent. Source: RFC 8785 section 3.2.2.3.
/// </remarks>
internal static class NumberText
{
    /// <summary>The maximum length of a formatted number, in bytes. It allows for a sign, 17 digits, a point, and leading zeros or an exponent.</summary>
    public const int BytesMax = 32;

    /// <summary>The number of decimal digits that every double preserves.</summary>
    public const int ExactDigitsMax = 15;

    /// <summary>Writes the number and returns the count of bytes written.</summary>
    public static int Format(double value, Span<byte> text)
    {
        if (Math.Abs(value) < 1e15 && value == Math.Truncate(value))
        {
            ((long)value).TryFormat(text, out int written, default, CultureInfo.InvariantCulture);
            return written;
        }
        Span<byte> digits = stackalloc byte[BytesMax];
        bool negative = GetShortestDigits(value, digits, out int count, out int pointAfter);
        return LayOutDigits(negative, digits[..count], pointAfter, text);
    }

    /// <summary>Returns true if a valid JSON number is written as <see cref="Format"/> writes its value.</summary>
    public static bool IsFormatted(ReadOnlySpan<byte> text, double value) => IsShortDecimal(text, value) || EqualsFormatted(text, value);

    // No two decimals of up to 15 digits give the same double. So such a text is the shortest one, unless its fraction ends with a zero.
    private static bool IsShortDecimal(ReadOnlySpan<byte> text, double value)
    {
        if (text.Length > ExactDigitsMax || Math.Abs(value) < 1e-6) return false;
        foreach (byte character in text)
        {
            if (character is (byte)'e' or (byte)'E') return false;
            if (character == (byte)'.' && text[^1] == (byte)'0') return false;
        }
        return true;
    }

    private static bool EqualsFormatted(ReadOnlySpan<byte> text, double value)
    {
        Span<byte> formatted = stackalloc byte[BytesMax];
        return text.SequenceEqual(formatted[..Format(value, formatted)]);
    }

    /// <summary>Returns true if a JSON number loses no information when it is parsed as a double.</summary>
    /// <remarks>
    /// An integer must keep every digit, because it may be an id. A number with a fraction or an exponent may have up to 17 significant digits,
    /// because other programs print doubles that way.
    /// </remarks>
    /// <param name="text">The number as it was written.</param>
    /// <param name="value">The double that was parsed from the text.</param>
    public static bool FitsDouble(ReadOnlySpan<byte> text, double value)
    {
        int exponent = text.IndexOfAny((byte)'e', (byte)'E');
        var written = exponent < 0 ? text : text[..exponent];
        int first = written.IndexOfAnyInRange((byte)'1', (byte)'9');
        int last = written.LastIndexOfAnyInRange((byte)'1', (byte)'9');
        int point = written.IndexOf((byte)'.');
        if (first < 0) return true;
        int count = last - first + (point > first && point < last ? 0 : 1);
        if (value == 0 || count > DigitsMax) return false;
        if (exponent >= 0 || (point >= 0 && last > point)) return true;
        Span<byte> digits = stackalloc byte[BytesMax];
        GetShortestDigits(value, digits, out int roundTripped, out _);
        return written[first..(last + 1)].SequenceEqual(digits[..roundTripped]);
    }

    /// <summary>Returns true if the integer keeps all its digits when it is converted to a double and formatted.</summary>
    public static bool FitsDouble(long value) => value is > -(1L << 53) and < (1L << 53) || IntegerFitsDouble(value, value);

    /// <summary>Returns true if the integer keeps all its digits when it is converted to a double and formatted.</summary>
    public static bool FitsDouble(ulong value) => value < 1UL << 53 || IntegerFitsDouble(value, value);

    /// <summary>Converts a decimal to the nearest double. Returns true if that double is formatted as the same decimal value.</summary>
    public static bool FitsDouble(decimal value, out double asDouble)
    {
        // Convert through text, which gives the nearest double. A cast from decimal rounds in two steps and can miss the nearest double.
        asDouble = double.Parse(value.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        Span<byte> text = stackalloc byte[BytesMax];
        return decimal.TryParse(text[..Format(asDouble, text)], NumberStyles.Float, CultureInfo.InvariantCulture, out decimal roundTripped)
            && roundTripped == value;
    }

    private static bool IntegerFitsDouble(IUtf8SpanFormattable value, double asDouble)
    {
        Span<byte> text = stackalloc byte[BytesMax];
        value.TryFormat(text, out int written, default, CultureInfo.InvariantCulture);
        return FitsDouble(text[..written], asDouble);
    }

    private static bool GetShortestDigits(double value, Span<byte> digits, out int count, out int pointAfter)
    {
        // .NET's default format gives the shortest digits, in either decimal or exponent notation.
        Span<byte> formatted = stackalloc byte[BytesMax];
        value.TryFormat(formatted, out int written, default, CultureInfo.InvariantCulture);
        // For 2^-25 and 2^-958, .NET omits the last digit, so the text parses to a neighbouring double. These values need all 17 digits.
        if (double.Parse(formatted[..written], NumberStyles.Float, CultureInfo.InvariantCulture) != value)
            value.TryFormat(formatted, out written, "E16", CultureInfo.InvariantCulture);
        return SplitDigits(formatted[..written], digits, out count, out pointAfter);
    }

    // Splits .NET's text so that the value is 0.d1d2d3... * 10^pointAfter, where d1 is not zero. Returns true if the value is negative.
    private static bool SplitDigits(ReadOnlySpan<byte> formatted, Span<byte> digits, out int count, out int pointAfter)
    {
        bool negative = formatted[0] == (byte)'-';
        if (negative) formatted = formatted[1..];
        int exponent = 0, e = formatted.IndexOf((byte)'E');
        if (e >= 0)
        {
            exponent = int.Parse(formatted[(e + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
            formatted = formatted[..e];
        }
        int point = formatted.IndexOf((byte)'.');
        pointAfter = (point < 0 ? formatted.Length : point) + exponent;
        count = 0;
        bool leading = true;
        foreach (byte b in formatted)
        {
            if (b == (byte)'.') continue;
            if (leading && b == (byte)'0') { pointAfter--; continue; }
            leading = false;
            digits[count++] = b;
        }
        while (digits[count - 1] == (byte)'0') count--;
        return negative;
    }

    private static int LayOutDigits(bool negative, ReadOnlySpan<byte> digits, int pointAfter, Span<byte> text)
    {
        int at = 0, k = digits.Length;
        if (negative) text[at++] = (byte)'-';
        if (pointAfter is > 0 and <= 21)
        {
            int whole = Math.Min(k, pointAfter);
            digits[..whole].CopyTo(text[at..]);
            at += whole;
            for (int i = k; i < pointAfter; i++) text[at++] = (byte)'0';
            if (k > pointAfter) { text[at++] = (byte)'.'; digits[whole..].CopyTo(text[at..]); at += k - whole; }
            return at;
        }
        if (pointAfter is > -6 and <= 0)
        {
            text[at++] = (byte)'0';
            text[at++] = (byte)'.';
            for (int i = pointAfter; i < 0; i++) text[at++] = (byte)'0';
            digits.CopyTo(text[at..]);
            return at + k;
        }
        text[at++] = digits[0];
        if (k > 1) { text[at++] = (byte)'.'; digits[1..].CopyTo(text[at..]); at += k - 1; }
        text[at++] = (byte)'e';
        if (pointAfter > 0) text[at++] = (byte)'+';
        (pointAfter - 1).TryFormat(text[at..], out int written, default, CultureInfo.InvariantCulture);
        return at + written;
    }

    private const int DigitsMax = 17;   // Seventeen significant digits distinguish all doubles.
}
