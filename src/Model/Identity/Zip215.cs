using System.Numerics;
using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>Verifies an Ed25519 signature exactly by the rules of ZIP-215, so that all replicas reach the same result.</summary>
/// <remarks>
/// A and R may have a y of p or more, S must be below L, and k = SHA-512(R || A || message) is computed over the received bytes.
/// The signature is valid exactly when [8][S]B = [8]R + [8][k]A. This algorithm is implemented in this project because no available library has it.
/// All inputs are public, so it need not run in constant time. It must be fast, because a hostile peer can force it to run.
/// Source: ZIP-215; docs/protocol/identities.md#verification.
/// </remarks>
internal static class Zip215
{
    public static bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        if (publicKey.Length != 32 || signature.Length != 64) return false;
        if (!IsScalar(signature[32..])) return false;
        if (!EdwardsPoint.TryDecode(publicKey, out var a) || !EdwardsPoint.TryDecode(signature[..32], out var r)) return false;

        // Reduce the hash k modulo the group order L. This can change the product [k]A by a point of small order, but the final
        // multiplication by 8 cancels any such point.
        var k = HashToScalar(signature[..32], publicKey, message) % L;
        var s = new BigInteger(signature[32..], isUnsigned: true);
        var difference = SubtractProducts(s, k, a).Subtract(r.ToAddend());
        return difference.Double().Double().Double().IsIdentity;
    }

    /// <summary>Returns true if the 32 little-endian bytes are below L, the order of the base point. A signature's S must meet this condition.</summary>
    public static bool IsScalar(ReadOnlySpan<byte> s)
    {
        for (int i = 31; i >= 0; i--) if (s[i] != OrderBytes[i]) return s[i] < OrderBytes[i];
        return false;
    }

    private static BigInteger HashToScalar(ReadOnlySpan<byte> r, ReadOnlySpan<byte> a, ReadOnlySpan<byte> message)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA512);
        hash.AppendData(r);
        hash.AppendData(a);
        hash.AppendData(message);
        Span<byte> digest = stackalloc byte[64];
        hash.GetHashAndReset(digest);
        return new(digest, isUnsigned: true);
    }

    // Computes [s]B - [k]A with Straus's method. Both products share the doublings, and each scalar is in windowed non-adjacent form (NAF).
    private static EdwardsPoint SubtractProducts(BigInteger s, BigInteger k, in EdwardsPoint a)
    {
        Span<sbyte> digitsOfS = stackalloc sbyte[NafLength], digitsOfK = stackalloc sbyte[NafLength];
        WriteNaf(s, BaseWindow, digitsOfS);
        WriteNaf(k, KeyWindow, digitsOfK);
        var keyMultiples = OddMultiples(a, 1 << (KeyWindow - 2));

        int i = NafLength - 1;
        while (i > 0 && digitsOfS[i] == 0 && digitsOfK[i] == 0) i--;
        var sum = EdwardsPoint.Identity;
        for (; i >= 0; i--)
        {
            sum = sum.Double();
            if (digitsOfS[i] > 0) sum = sum.Add(BaseMultiples[digitsOfS[i] >> 1]);
            else if (digitsOfS[i] < 0) sum = sum.Subtract(BaseMultiples[-digitsOfS[i] >> 1]);
            if (digitsOfK[i] > 0) sum = sum.Subtract(keyMultiples[digitsOfK[i] >> 1]);
            else if (digitsOfK[i] < 0) sum = sum.Add(keyMultiples[-digitsOfK[i] >> 1]);
        }
        return sum;
    }

    // Returns P, 3P, 5P and so on.
    private static EdwardsPoint.Addend[] OddMultiples(in EdwardsPoint p, int count)
    {
        var multiples = new EdwardsPoint.Addend[count];
        multiples[0] = p.ToAddend();
        var next = p;
        var twice = p.Double().ToAddend();
        for (int i = 1; i < count; i++)
        {
            next = next.Add(twice);
            multiples[i] = next.ToAddend();
        }
        return multiples;
    }

    // Writes the scalar in non-adjacent form. Each digit is zero, or odd with a magnitude below 2^(width-1). An odd digit is followed by width-1 zeros.
    private static void WriteNaf(BigInteger scalar, int width, Span<sbyte> digits)
    {
        Span<byte> bytes = stackalloc byte[NafLength / 8];
        scalar.TryWriteBytes(bytes, out _, isUnsigned: true);
        digits.Clear();
        int carry = 0;
        for (int at = 0; at < NafLength;)
        {
            if (Bits(bytes, at, 1) == carry) { at++; continue; }
            int window = Bits(bytes, at, width) + carry;
            carry = window >> (width - 1);
            digits[at] = (sbyte)(window - (carry << width));
            at += width;
        }
    }

    // Returns up to 16 bits of a little-endian number, starting at the given bit. Bits past the end are 0.
    private static int Bits(ReadOnlySpan<byte> bytes, int at, int count)
    {
        int buffer = 0;
        for (int i = at >> 3, shift = 0; shift < 24 && i < bytes.Length; i++, shift += 8) buffer |= bytes[i] << shift;
        return (buffer >> (at & 7)) & ((1 << count) - 1);
    }

    // The number of digits in a scalar's non-adjacent form (NAF). A scalar has 253 bits.
    // The extra digits hold the last carry, and round the length up to a multiple of 8.
    private const int NafLength = 264;
    private const int KeyWindow = 5;
    private const int BaseWindow = 8;

    // L = 2^252 + 27742317777372353535851937790883648493, little-endian.
    private static ReadOnlySpan<byte> OrderBytes =>
    [
        0xED, 0xD3, 0xF5, 0x5C, 0x1A, 0x63, 0x12, 0x58, 0xD6, 0x9C, 0xF7, 0xA2, 0xDE, 0xF9, 0xDE, 0x14,
        0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x10,
    ];

    // The order of the base point B.
    private static readonly BigInteger L = new(OrderBytes, isUnsigned: true);

    private static readonly EdwardsPoint.Addend[] BaseMultiples = OddMultiples(EdwardsPoint.Base, 1 << (BaseWindow - 2));
}
