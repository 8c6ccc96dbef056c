using System.Security.Cryptography;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Sealed;

/// <summary>Secret of a person, a device or a link: 32 bytes, from which its signing key and its keys for boxes follow.</summary>
internal sealed class MemberSecret
{
    private readonly byte[] _secret = new byte[SecretKey.SeedBytes];

    public MemberSecret(SecretKey signing)
    {
        Signing = signing;
        signing.CopySeedTo(_secret);
        Boxes = new([.. X25519.PublicKeyOf(Derive("x25519")), .. XWing.PublicKeyOf(Derive("xwing"))]);
    }

    /// <summary>The key that signs.</summary>
    public SecretKey Signing { get; }

    /// <summary>Whom the key is known as.</summary>
    public string Id => Signing.KeyId.ToString();

    /// <summary>The public halves of the keys for boxes.</summary>
    public BoxKeys Boxes { get; }

    /// <summary>What follows from the secret for a purpose.</summary>
    public byte[] Derive(string label, params ReadOnlySpan<byte[]> data) => Derivation.Of(_secret, label, data);

    /// <summary>The salt of an entry: no two have one, even if the random number comes twice.</summary>
    public ContentHash SaltOf(ReadOnlySpan<byte> random, ReadOnlySpan<byte> entry) =>
        ContentHash.FromDigest(HMACSHA256.HashData(Derive("salt"), (byte[])[.. random, .. entry]));
}
