using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>
/// The 32-byte secret of a person, a device or an invitation link.
/// Its signing key, and its key pairs for receiving encryption keys, are derived from these bytes.
/// </summary>
internal sealed class MemberSecret
{
    private readonly byte[] _secret = new byte[SecretKey.SeedBytes];

    public MemberSecret(SecretKey signing)
    {
        Signing = signing;
        signing.CopySeedTo(_secret);
    }

    /// <summary>The signing key.</summary>
    public SecretKey Signing { get; }

    /// <summary>The key id of the signing key.</summary>
    public string Id => Signing.KeyId.ToString();

    /// <summary>The public keys with which others encrypt an object's keys for the holder of this secret.</summary>
    /// <remarks>They are computed at first use, because that is slow, and most callers only derive a key.</remarks>
    public BoxKeys Boxes => field ??= new([.. X25519.PublicKeyOf(Derive("x25519")), .. XWing.PublicKeyOf(Derive("xwing"))]);

    /// <summary>Derives a key for one purpose from the secret.</summary>
    public byte[] Derive(string label, params ReadOnlySpan<byte[]> data) => KeyDerivation.Derive(_secret, label, data);

    /// <summary>Derives an entry's salt. Different entries get different salts, even if the random bytes repeat.</summary>
    public ContentHash SaltOf(ReadOnlySpan<byte> random, ReadOnlySpan<byte> entry) =>
        ContentHash.FromDigest(HMACSHA256.HashData(Derive("salt"), (byte[])[.. random, .. entry]));
}
