using System.Buffers.Binary;
using System.Buffers.Text;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Encodes the text of a number as a sort key, without rounding. So one encoding serves <c>decimal</c>, <c>long</c> and <c>double</c>.</summary>
/// <remarks>The key has the sign, the position of the decimal point, and the digits without zeros at either end. So 1.10, 1.1 and 11e-1 are equal.</remarks>
internal static class NumberKey
{
    /// <summary>Appends the key. Returns false and appends nothing if the text is not a number.</summary>
    public static bool TryAdd(ReadOnlySpan<byte> text, SortKey key)
    {
        if (TryAddWhole(text, key)) return true;
        if (text.SequenceEqual("NaN"u8))
        {
            key.Add(SortKey.Kind.NotANumber);
            return true;
        }
        bool isNegative = text is [(byte)'-', ..];
        if (text is [(byte)'-' or (byte)'+', ..]) text = text[1..];
        if (text.SequenceEqual("Infinity"u8))
        {
            Add(isNegative, int.MaxValue, "1"u8, key);
            return true;
        }

        if (!TrySplitExponent(ref text, out short exponent)) return false;
        int point = text.IndexOf((byte)'.');
        var digits = point < 0 ? text : (byte[])[.. text[..point], .. text[(point + 1)..]];
        if (digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9')) return false;
        var significant = digits.TrimStart((byte)'0');
        int decimals = point < 0 ? 0 : digits.Length - point;
        Add(isNegative, significant.Length - decimals + exponent, significant.TrimEnd((byte)'0'), key);
        return true;
    }

    // Most numbers are whole and positive. A browser compiles these loops, but interprets the searches that the others need.
    private static bool TryAddWhole(ReadOnlySpan<byte> text, SortKey key)
    {
        int end = 0;
        for (int at = 0; at < text.Length; at++)
        {
            if (text[at] is < (byte)'0' or > (byte)'9') return false;
            if (text[at] != '0') end = at + 1;
        }
        if (end == 0 || text[0] == '0') return false;
        Add(isNegative: false, text.Length, text[..end], key);
        return true;
    }

    private static bool TrySplitExponent(ref ReadOnlySpan<byte> text, out short exponent)
    {
        exponent = 0;
        int at = text.IndexOfAny((byte)'e', (byte)'E');
        if (at < 0) return true;
        var digits = text[(at + 1)..];
        text = text[..at];
        return Utf8Parser.TryParse(digits, out exponent, out int used) && used == digits.Length;
    }

    private static void Add(bool isNegative, int point, ReadOnlySpan<byte> digits, SortKey key)
    {
        var head = key.Reserve(2);
        head[0] = (byte)SortKey.Kind.Number;
        head[1] = digits.IsEmpty ? Zero : isNegative ? Negative : Positive;
        if (digits.IsEmpty) return;
        int start = key.Length;
        var rest = key.Reserve(sizeof(int) + digits.Length + 1);
        BinaryPrimitives.WriteInt32BigEndian(rest, point ^ int.MinValue);
        for (int at = 0; at < digits.Length; at++) rest[sizeof(int) + at] = digits[at];
        rest[^1] = 0;   // The end sorts before any further digit.
        if (isNegative) key.Invert(start);
    }

    private const byte Negative = 0, Zero = 1, Positive = 2;
}
