using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Identity;

/// <summary>The private key of a local identity: a 32-byte Ed25519 seed, and the public key derived from it.</summary>
/// <remarks><see cref="ToString"/> returns only the key id. Only <see cref="CopySeedTo"/> reveals the secret.</remarks>
[JsonConverter(typeof(SecretKeyConverter))]
public sealed class SecretKey
{
    private readonly byte[] _seed;

    private SecretKey(byte[] seed)
    {
        _seed = seed;
        PublicKey = new(Ed25519.Suite.Name, Ed25519.PublicKeyOf(seed));
    }

    /// <summary>Length of a seed in bytes.</summary>
    public const int SeedBytes = 32;

    /// <summary>The matching public key.</summary>
    public PublicKey PublicKey { get; }

    /// <summary>The id of this identity.</summary>
    public KeyId KeyId => PublicKey.KeyId;

    /// <summary>Restores a key from a copy of a stored seed.</summary>
    /// <exception cref="ArgumentException">The seed is not 32 bytes long.</exception>
    public static SecretKey FromSeed(ReadOnlySpan<byte> seed)
    {
        if (seed.Length != SeedBytes) throw new ArgumentException("an Ed25519 seed has 32 bytes", nameof(seed));
        return new(seed.ToArray());
    }

    /// <summary>Generates a new random key.</summary>
    public static SecretKey Generate(IRandomSource random)
    {
        var seed = new byte[SeedBytes];
        random.Fill(seed);
        return new(seed);
    }

    /// <summary>Returns the 64-byte signature of the message. The same message always gives the same signature.</summary>
    public byte[] Sign(ReadOnlySpan<byte> message) => Ed25519.Sign(_seed, PublicKey.Key.Span, message);

    /// <summary>Copies the 32 secret bytes so that they can be stored. The caller must clear the buffer afterwards.</summary>
    public void CopySeedTo(Span<byte> seed) => _seed.CopyTo(seed);

    /// <summary>Returns the key id as text, never the secret.</summary>
    public override string ToString() => KeyId.ToString();
}
