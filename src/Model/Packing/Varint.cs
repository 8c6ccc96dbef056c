using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>Variable-length integers (LEB128). Each byte holds seven bits, starting with the lowest bits.</summary>
internal static class Varint
{
    public static void Write(int value, JsonBuffer to) => to.Advance(Write(value, to.Room(BytesMax)));

    /// <summary>Writes a non-negative number below 2^35, and returns the count of bytes written.</summary>
    public static int Write(long value, Span<byte> to)
    {
        int at = 0;
        for (; value >= 0x80; value >>= 7) to[at++] = (byte)(value | 0x80);
        to[at++] = (byte)value;
        return at;
    }

    /// <summary>Returns the encoded length of a number, in bytes.</summary>
    public static int LengthOf(int value) => value < 0x80 ? 1 : 1 + LengthOf(value >> 7);

    /// <summary>Reads a number and advances the span. Returns false if the number is truncated or exceeds <see cref="int.MaxValue"/>.</summary>
    public static bool TryTake(ref ReadOnlySpan<byte> from, out int value)
    {
        int at = 0;
        value = 0;
        if (!TryRead(from, ref at, out long read) || read > int.MaxValue) return false;
        value = (int)read;
        from = from[at..];
        return true;
    }

    /// <summary>
    /// Reads a number below 2^35 at offset <paramref name="at"/>, and advances the offset. Returns false if the number is truncated or too long.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(ReadOnlySpan<byte> from, ref int at, out long value)
    {
        value = 0;
        for (int shift = 0; shift < BytesMax * 7; shift += 7)
        {
            if (at >= from.Length) return false;
            byte digit = from[at++];
            value |= (long)(digit & 0x7f) << shift;
            if (digit < 0x80) return true;
        }
        return false;
    }

    public const int BytesMax = 5;
}
