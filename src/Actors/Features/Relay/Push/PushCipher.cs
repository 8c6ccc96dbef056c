using System.Security.Cryptography;

namespace Hhs.Actors;

/// <summary>Encrypts a push message for a browser, as one record of <c>aes128gcm</c>. Source: RFC 8291, and RFC 8188 for the header.</summary>
internal static class PushCipher
{
    /// <exception cref="CryptographicException">The browser's key is not a point of the curve. On Windows, it is a PlatformNotSupportedException.</exception>
    public static byte[] Encrypt(ReadOnlySpan<byte> text, byte[] browserKey, byte[] secret)
    {
        using var own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return Encrypt(text, browserKey, secret, own, RandomNumberGenerator.GetBytes(SaltBytes));
    }

    /// <summary>Encrypts with a given key and salt, which must serve no other message.</summary>
    public static byte[] Encrypt(ReadOnlySpan<byte> text, byte[] browserKey, byte[] secret, ECDiffieHellman own, byte[] salt)
    {
        var point = new ECPoint { X = browserKey[1..^CoordinateBytes], Y = browserKey[^CoordinateBytes..] };
        using var browser = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = point });
        using var browserPublic = browser.PublicKey;
        byte[] ownKey = PublicKeyOf(own);
        byte[] shared = Derive(own.DeriveRawSecretAgreement(browserPublic), secret, [.. "WebPush: info\0"u8, .. browserKey, .. ownKey], 32);

        byte[] plain = [.. text, LastRecord], box = new byte[plain.Length], tag = new byte[TagBytes];
        using var cipher = new AesGcm(Derive(shared, salt, [.. "Content-Encoding: aes128gcm\0"u8], 16), TagBytes);
        cipher.Encrypt(Derive(shared, salt, [.. "Content-Encoding: nonce\0"u8], 12), plain, box, tag);
        return [.. salt, .. RecordSize, (byte)ownKey.Length, .. ownKey, .. box, .. tag];
    }

    /// <summary>Returns a P-256 key's public point, uncompressed.</summary>
    public static byte[] PublicKeyOf(ECAlgorithm key)
    {
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return [Uncompressed, .. point.X!, .. point.Y!];
    }

    private static byte[] Derive(byte[] key, byte[] salt, byte[] info, int length) => HKDF.DeriveKey(HashAlgorithmName.SHA256, key, length, salt, info);

    private const int SaltBytes = 16, TagBytes = 16, CoordinateBytes = 32;
    private const byte LastRecord = 2, Uncompressed = 4;

    private static ReadOnlySpan<byte> RecordSize => [0, 0, 0x10, 0];   // 4,096
}
