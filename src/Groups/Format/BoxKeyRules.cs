namespace Hhs.Groups;

/// <summary>Decides whether public keys for encryption are usable. One unusable key in the roster would make each chapter's key impossible.</summary>
/// <remarks>The checks compare bytes, so that no verdict depends on a crypto library. Source: docs/protocol/groups.md#the-roster.</remarks>
internal static class BoxKeyRules
{
    /// <summary>Checks both X25519 keys and the ML-KEM key of <see cref="BoxKeys"/>.</summary>
    public static bool AreUsable(ReadOnlySpan<byte> boxKeys) =>
        IsUsablePoint(boxKeys[..X25519.SizeBytes])
        && IsUsablePoint(boxKeys[^X25519.SizeBytes..])
        && AreBelowModulus(boxKeys.Slice(X25519.SizeBytes, CoefficientBytes));

    /// <summary>Returns true for an X25519 key that is canonical, and not of small order. It gives a nonzero result with every scalar.</summary>
    public static bool IsUsablePoint(ReadOnlySpan<byte> point)
    {
        if (!IsBelowPrime(point)) return false;
        foreach (byte[] small in SmallOrderPoints)
        {
            if (point.SequenceEqual(small)) return false;
        }
        return true;
    }

    // The prime is 2^255 - 19, and the bytes are little-endian.
    private static bool IsBelowPrime(ReadOnlySpan<byte> point)
    {
        if (point[^1] != 0x7f) return point[^1] < 0x7f;
        return point[1..^1].ContainsAnyExcept((byte)0xff) || point[0] < 0xed;
    }

    // FIPS 203, section 7.2: three bytes hold two coefficients of twelve bits.
    private static bool AreBelowModulus(ReadOnlySpan<byte> packed)
    {
        for (int i = 0; i < packed.Length; i += 3)
        {
            if ((packed[i] | ((packed[i + 1] & 0x0f) << 8)) >= Modulus) return false;
            if (((packed[i + 1] >> 4) | (packed[i + 2] << 4)) >= Modulus) return false;
        }
        return true;
    }

    public const int Bytes = X25519.SizeBytes + XWing.PublicKeyBytes;

    private const int CoefficientBytes = 1_152, Modulus = 3_329;

    // All canonical points of order 2, 4 or 8, on the curve and on its twist.
    private static readonly byte[][] SmallOrderPoints =
    [
        Convert.FromHexString("0000000000000000000000000000000000000000000000000000000000000000"),
        Convert.FromHexString("0100000000000000000000000000000000000000000000000000000000000000"),
        Convert.FromHexString("e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800"),
        Convert.FromHexString("5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157"),
        Convert.FromHexString("ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"),
    ];
}
