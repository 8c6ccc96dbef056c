using System.Buffers.Binary;
using System.Runtime.Intrinsics.X86;

namespace Hhs.Model;

/// <summary>An integer modulo p = 2^255 - 19, in five limbs of 51 bits.</summary>
/// <remarks>
/// It is used only to verify signatures, which are public data, so it need not run in constant time.
/// Addition does not reduce its result, so limbs may exceed 51 bits. Multiplication accepts limbs of up to 53 bits.
/// </remarks>
internal readonly struct FieldElement
{
    private readonly ulong _0, _1, _2, _3, _4;

    private FieldElement(ulong l0, ulong l1, ulong l2, ulong l3, ulong l4) => (_0, _1, _2, _3, _4) = (l0, l1, l2, l3, l4);

    public static FieldElement Zero => default;

    public static FieldElement One => new(1, 0, 0, 0, 0);

    /// <summary>Reads 32 little-endian bytes; the top bit is ignored and values of p and above are taken modulo p.</summary>
    public static FieldElement FromBytes(ReadOnlySpan<byte> bytes)
    {
        ulong a = BinaryPrimitives.ReadUInt64LittleEndian(bytes), b = BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]);
        ulong c = BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]), d = BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..]);
        return new(
            a & Mask, ((a >> 51) | (b << 13)) & Mask, ((b >> 38) | (c << 26)) & Mask,
            ((c >> 25) | (d << 39)) & Mask, (d >> 12) & Mask);
    }

    public static FieldElement operator +(in FieldElement x, in FieldElement y) =>
        new(x._0 + y._0, x._1 + y._1, x._2 + y._2, x._3 + y._3, x._4 + y._4);

    // Subtracts modulo the prime p. It adds 16p first, which does not change the result but keeps each unsigned limb from underflowing.
    public static FieldElement operator -(in FieldElement x, in FieldElement y) => Carry(
        x._0 + (16 * (Mask - 18)) - y._0, x._1 + (16 * Mask) - y._1, x._2 + (16 * Mask) - y._2,
        x._3 + (16 * Mask) - y._3, x._4 + (16 * Mask) - y._4);

    public static FieldElement operator -(in FieldElement x) => default(FieldElement) - x;

    // Each product of two limbs is split at bit 51: the mask gives the low bits, and High gives the bits for the next limb. So every sum
    // fits into 64 bits without intermediate carries. Because 2^255 = 19 modulo p, limbs 5 to 9 are multiplied by 19 and added to limbs 0 to 4.
    public static FieldElement operator *(in FieldElement x, in FieldElement y)
    {
        ulong x0 = x._0, x1 = x._1, x2 = x._2, x3 = x._3, x4 = x._4, y0 = y._0, y1 = y._1, y2 = y._2, y3 = y._3, y4 = y._4;
        ulong a0 = x0 << 10, a1 = x1 << 10, a2 = x2 << 10, a3 = x3 << 10, a4 = x4 << 10, b0 = y0 << 3, b1 = y1 << 3, b2 = y2 << 3, b3 = y3 << 3, b4 = y4 << 3;
        ulong r0 = (x0 * y0) & Mask;
        ulong r1 = ((x0 * y1) & Mask) + ((x1 * y0) & Mask) + High(a0, b0);
        ulong r2 = ((x0 * y2) & Mask) + ((x1 * y1) & Mask) + ((x2 * y0) & Mask) + High(a0, b1) + High(a1, b0);
        ulong r3 = ((x0 * y3) & Mask) + ((x1 * y2) & Mask) + ((x2 * y1) & Mask) + ((x3 * y0) & Mask) + High(a0, b2) + High(a1, b1) + High(a2, b0);
        ulong r4 = ((x0 * y4) & Mask) + ((x1 * y3) & Mask) + ((x2 * y2) & Mask) + ((x3 * y1) & Mask) + ((x4 * y0) & Mask)
            + High(a0, b3) + High(a1, b2) + High(a2, b1) + High(a3, b0);
        ulong r5 = ((x1 * y4) & Mask) + ((x2 * y3) & Mask) + ((x3 * y2) & Mask) + ((x4 * y1) & Mask)
            + High(a0, b4) + High(a1, b3) + High(a2, b2) + High(a3, b1) + High(a4, b0);
        ulong r6 = ((x2 * y4) & Mask) + ((x3 * y3) & Mask) + ((x4 * y2) & Mask) + High(a1, b4) + High(a2, b3) + High(a3, b2) + High(a4, b1);
        ulong r7 = ((x3 * y4) & Mask) + ((x4 * y3) & Mask) + High(a2, b4) + High(a3, b3) + High(a4, b2);
        ulong r8 = ((x4 * y4) & Mask) + High(a3, b4) + High(a4, b3);
        ulong r9 = High(a4, b4);
        return Carry(r0 + (19 * r5), r1 + (19 * r6), r2 + (19 * r7), r3 + (19 * r8), r4 + (19 * r9));
    }

    public FieldElement Square()
    {
        ulong x0 = _0, x1 = _1, x2 = _2, x3 = _3, x4 = _4;
        ulong a0 = x0 << 10, a1 = x1 << 10, a2 = x2 << 10, a3 = x3 << 10, a4 = x4 << 10, b0 = x0 << 3, b1 = x1 << 3, b2 = x2 << 3, b3 = x3 << 3, b4 = x4 << 3;
        ulong r0 = (x0 * x0) & Mask;
        ulong r1 = High(a0, b0) + (2 * ((x0 * x1) & Mask));
        ulong r2 = ((x1 * x1) & Mask) + (2 * (((x0 * x2) & Mask) + High(a0, b1)));
        ulong r3 = High(a1, b1) + (2 * (((x0 * x3) & Mask) + ((x1 * x2) & Mask) + High(a0, b2)));
        ulong r4 = ((x2 * x2) & Mask) + (2 * (((x0 * x4) & Mask) + ((x1 * x3) & Mask) + High(a0, b3) + High(a1, b2)));
        ulong r5 = High(a2, b2) + (2 * (((x1 * x4) & Mask) + ((x2 * x3) & Mask) + High(a0, b4) + High(a1, b3)));
        ulong r6 = ((x3 * x3) & Mask) + (2 * (((x2 * x4) & Mask) + High(a1, b4) + High(a2, b3)));
        ulong r7 = High(a3, b3) + (2 * (((x3 * x4) & Mask) + High(a2, b4)));
        ulong r8 = ((x4 * x4) & Mask) + (2 * High(a3, b4));
        ulong r9 = High(a4, b4);
        return Carry(r0 + (19 * r5), r1 + (19 * r6), r2 + (19 * r7), r3 + (19 * r8), r4 + (19 * r9));
    }

    /// <summary>Raises this value to the power (p - 5) / 8 = 2^252 - 3, which is needed to compute square roots.</summary>
    public FieldElement Power22523()
    {
        var x2 = Square() * this;                 // The exponent is 2^2 - 1.
        var x4 = x2.Square(2) * x2;               // The exponent is 2^4 - 1.
        var x5 = x4.Square() * this;              // The exponent is 2^5 - 1.
        var x10 = x5.Square(5) * x5;
        var x20 = x10.Square(10) * x10;
        var x40 = x20.Square(20) * x20;
        var x50 = x40.Square(10) * x10;
        var x100 = x50.Square(50) * x50;
        var x200 = x100.Square(100) * x100;
        var x250 = x200.Square(50) * x50;
        return x250.Square(2) * this;             // The exponent is (2^250 - 1) * 4 + 1.
    }

    /// <summary>Whether the value is zero modulo p.</summary>
    public bool IsZero
    {
        get
        {
            var (a, b, c, d, e) = Canonical();
            return (a | b | c | d | e) == 0;
        }
    }

    /// <summary>Whether the value in 0 .. p-1 is odd, which RFC 8032 calls negative.</summary>
    public bool IsNegative => (Canonical().L0 & 1) == 1;

    private FieldElement Square(int times)
    {
        var x = this;
        for (int i = 0; i < times; i++) x = x.Square();
        return x;
    }

    private (ulong L0, ulong L1, ulong L2, ulong L3, ulong L4) Canonical()
    {
        var x = Carry(_0, _1, _2, _3, _4);
        // The value is now below 2p. Compute q, which is 1 if the value is at least p, and 0 otherwise.
        // Since p = 2^255 - 19, q is the carry into bit 255 when 19 is added.
        ulong q = (x._0 + 19) >> 51;
        q = (x._1 + q) >> 51;
        q = (x._2 + q) >> 51;
        q = (x._3 + q) >> 51;
        q = (x._4 + q) >> 51;
        ulong l0 = x._0 + (19 * q);
        ulong l1 = x._1 + (l0 >> 51), l2 = x._2 + (l1 >> 51), l3 = x._3 + (l2 >> 51), l4 = x._4 + (l3 >> 51);
        return (l0 & Mask, l1 & Mask, l2 & Mask, l3 & Mask, l4 & Mask);
    }

    private static FieldElement Carry(ulong l0, ulong l1, ulong l2, ulong l3, ulong l4) => new(
        (l0 & Mask) + ((l4 >> 51) * 19), (l1 & Mask) + (l0 >> 51), (l2 & Mask) + (l1 >> 51),
        (l3 & Mask) + (l2 >> 51), (l4 & Mask) + (l3 >> 51));

    // Returns the upper 64 bits of the 128-bit product.
    // Callers first shift the two factors left by 13 bits in total, so they get the unshifted product divided by 2^51.
    private static ulong High(ulong x, ulong y) => Bmi2.X64.IsSupported ? Bmi2.X64.MultiplyNoFlags(x, y) : Math.BigMul(x, y, out _);

    private const ulong Mask = (1UL << 51) - 1;
}
