namespace Hhs.Model;

/// <summary>Finds the end of a canonical JSON value in untrusted UTF-8 text, without building the value.</summary>
/// <remarks>
/// A value that it accepts is valid, and canonical in the sense of <see cref="LiteralReader.TryReadPayload"/>.
/// It also declines some canonical values that are costly to recognize, such as long numbers. The parser must then decide.
/// </remarks>
internal static class CanonicalScanner
{
    /// <summary>Returns the offset after the value that starts at <paramref name="at"/>, or -1 if the value is declined.</summary>
    /// <param name="text">Well-formed UTF-8.</param>
    /// <param name="at">The offset of the value.</param>
    /// <param name="depthLeft">The number of levels of maps and arrays that the value may have.</param>
    public static int FindEnd(ReadOnlySpan<byte> text, int at, int depthLeft)
    {
        if (at >= text.Length) return Declined;
        return text[at] switch
        {
            (byte)'"' => EndOfString(text, at),
            (byte)'{' => depthLeft > 0 ? EndOfMap(text, at, depthLeft - 1) : Declined,
            (byte)'[' => depthLeft > 0 ? EndOfArray(text, at, depthLeft - 1) : Declined,
            (byte)'t' => text[at..].StartsWith("true"u8) ? at + 4 : Declined,
            (byte)'f' => text[at..].StartsWith("false"u8) ? at + 5 : Declined,
            _ => EndOfNumber(text, at),
        };
    }

    private static int EndOfMap(ReadOnlySpan<byte> text, int at, int depthLeft)
    {
        if (++at < text.Length && text[at] == '}') return at + 1;
        int previousKey = -1;
        while (at < text.Length && text[at] == '"')
        {
            int key = at;
            at = EndOfString(text, key);
            if (at < 0 || at >= text.Length || text[at] != ':') return Declined;
            if (previousKey >= 0 && !IsBefore(text, previousKey, key)) return Declined;
            previousKey = key;
            at = FindEnd(text, at + 1, depthLeft);
            if (at < 0 || at >= text.Length) return Declined;
            if (text[at] == '}') return at + 1;
            if (text[at++] != ',') return Declined;
        }
        return Declined;
    }

    private static int EndOfArray(ReadOnlySpan<byte> text, int at, int depthLeft)
    {
        if (++at < text.Length && text[at] == ']') return at + 1;
        for (int count = 0; count < SpellingDifferences.SameOrderMax; count++)
        {
            at = FindEnd(text, at, depthLeft);
            if (at < 0 || at >= text.Length) return Declined;
            if (text[at] == ']') return at + 1;
            if (text[at++] != ',') return Declined;
        }
        return Declined;
    }

    private static int EndOfString(ReadOnlySpan<byte> text, int at)
    {
        for (at++; at < text.Length; at++)
        {
            byte next = text[at];
            if (next == '"') return at + 1;
            if (next < 0x20) return Declined;
            if (next != '\\') continue;
            if (++at == text.Length || text[at] is not ((byte)'"' or (byte)'\\')) return Declined;
        }
        return Declined;
    }

    // Compares two complete keys. Bytes sort like UTF-16 code units, except for escapes and for characters from U+E000 on.
    private static bool IsBefore(ReadOnlySpan<byte> text, int first, int second)
    {
        while (true)
        {
            (byte left, byte right) = (text[++first], text[++second]);
            if (left == '\\' || right == '\\' || right == '"') return false;
            if (left == '"') return true;
            if (left != right) return left < right && left < LeadOfE000;
        }
    }

    // Accepts short decimals without spare zeros. No two of them give the same double, so each is the shortest text of its value.
    private static int EndOfNumber(ReadOnlySpan<byte> text, int start)
    {
        int whole = text[start] == '-' ? start + 1 : start, point = EndOfDigits(text, whole);
        bool hasFraction = point < text.Length && text[point] == '.';
        int end = hasFraction ? EndOfDigits(text, point + 1) : point;
        if (point == whole || end == point + 1 || end - whole > NumberText.ExactDigitsMax) return Declined;
        if (hasFraction && text[end - 1] == '0') return Declined;
        if (text[whole] != '0') return end;
        if (point > whole + 1) return Declined;
        // Zero has no sign, and a value below 1e-6 has an exponent.
        bool isCanonical = hasFraction ? !text[whole..].StartsWith("0.000000"u8) : whole == start;
        return isCanonical ? end : Declined;
    }

    private static int EndOfDigits(ReadOnlySpan<byte> text, int at)
    {
        while (at < text.Length && text[at] is >= (byte)'0' and <= (byte)'9') at++;
        return at;
    }

    private const int Declined = -1;
    private const byte LeadOfE000 = 0xEE;
}
