namespace Hhs.Model.Packing;

/// <summary>Variable-length integers (LEB128): seven bits a byte, the lowest first.</summary>
internal static class Varint
{
    public static void Write(int value, JsonBuffer to) => to.Advance(Write(value, to.Room(BytesMax)));

    /// <summary>Writes a number below 2^35; answers how many bytes it took.</summary>
    public static int Write(long value, Span<byte> to)
    {
        int at = 0;
        for (; value >= 0x80; value >>= 7) to[at++] = (byte)(value | 0x80);
        to[at++] = (byte)value;
        return at;
    }

    /// <summary>How many bytes a number takes.</summary>
    public static int LengthOf(int value) => value < 0x80 ? 1 : 1 + LengthOf(value >> 7);

    /// <summary>Takes a number from the front; false if there is none, or it is beyond <see cref="int.MaxValue"/>.</summary>
    public static bool TryTake(ref ReadOnlySpan<byte> from, out int value)
    {
        int at = 0;
        value = 0;
        if (!TryRead(from, ref at, out long read) || read > int.MaxValue) return false;
        value = (int)read;
        from = from[at..];
        return true;
    }

    /// <summary>Reads a number below 2^35 at a place, and moves that behind it; false if there is none.</summary>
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
