using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Kems;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Prng;
using Org.BouncyCastle.Security;

namespace Hhs.Model;

/// <summary>X-Wing key encapsulation, which combines X25519 and ML-KEM-768. The secret is safe as long as either algorithm is.</summary>
/// <remarks>
/// Every platform uses the same managed code. Speed matters little, because it runs once for a new reader.
/// Source: Connolly, Schwabe, Westerbaan, X-Wing (2024).
/// </remarks>
internal static class XWing
{
    /// <summary>The length of a secret key, in bytes.</summary>
    public const int SeedBytes = 32;

    /// <summary>The length of a public key, in bytes.</summary>
    public const int PublicKeyBytes = 1_216;

    /// <summary>The length of a ciphertext, in bytes.</summary>
    public const int CiphertextBytes = 1_120;

    /// <summary>The number of random bytes that one encapsulation needs.</summary>
    public const int RandomBytes = 64;

    /// <summary>Returns the public key for a secret key.</summary>
    public static byte[] PublicKeyOf(ReadOnlySpan<byte> seed)
    {
        var (lattice, scalar) = Expand(seed);
        return [.. lattice.GetPublicKeyEncoded(), .. X25519.PublicKeyOf(scalar)];
    }

    /// <summary>Creates a shared secret of 32 bytes, and its ciphertext for the holder of a public key. Returns false if the key is unusable.</summary>
    /// <remarks>Never reuse the random bytes, because the same bytes give the same secret.</remarks>
    public static bool TryEncapsulate(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> random, out byte[] ciphertext, out byte[] secret)
    {
        ciphertext = new byte[CiphertextBytes];
        secret = [];
        var recipientKey = publicKey[LatticeKeyBytes..];
        Span<byte> inner = stackalloc byte[SecretBytes], agreed = stackalloc byte[SecretBytes];
        if (!X25519.TryAgree(random[SecretBytes..], recipientKey, agreed)) return false;
        X25519.PublicKeyOf(random[SecretBytes..]).CopyTo(ciphertext, LatticeCiphertextBytes);
        try
        {
            var kem = new MLKemEncapsulator(MLKemParameters.ml_kem_768);
            kem.Init(new ParametersWithRandom(MLKemPublicKeyParameters.FromEncoding(MLKemParameters.ml_kem_768, publicKey[..LatticeKeyBytes].ToArray()),
                new SecureRandom(new FixedRandom(random[..SecretBytes].ToArray()), 0)));
            kem.Encapsulate(ciphertext.AsSpan(0, LatticeCiphertextBytes), inner);
        }
        catch (ArgumentException)   // The coefficients of the ML-KEM key are out of range.
        {
            return false;
        }
        secret = Combine(inner, agreed, ciphertext.AsSpan(LatticeCiphertextBytes), recipientKey);
        return true;
    }

    /// <summary>
    /// Recovers the shared secret from a ciphertext. Returns false if the ciphertext is malformed. A ciphertext for another key gives a different secret.
    /// </summary>
    public static bool TryDecapsulate(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> ciphertext, out byte[] secret)
    {
        secret = [];
        var (lattice, scalar) = Expand(seed);
        Span<byte> inner = stackalloc byte[SecretBytes], agreed = stackalloc byte[SecretBytes];
        if (ciphertext.Length != CiphertextBytes || !X25519.TryAgree(scalar, ciphertext[LatticeCiphertextBytes..], agreed)) return false;
        var kem = new MLKemDecapsulator(MLKemParameters.ml_kem_768);
        kem.Init(lattice);
        kem.Decapsulate(ciphertext[..LatticeCiphertextBytes], inner);
        secret = Combine(inner, agreed, ciphertext[LatticeCiphertextBytes..], X25519.PublicKeyOf(scalar));
        return true;
    }

    private static (MLKemPrivateKeyParameters Lattice, byte[] Scalar) Expand(ReadOnlySpan<byte> seed)
    {
        var shake = new ShakeDigest(256);
        shake.BlockUpdate(seed);
        var expanded = new byte[96];
        shake.OutputFinal(expanded);
        return (MLKemPrivateKeyParameters.FromSeed(MLKemParameters.ml_kem_768, expanded[..64]), expanded[64..]);
    }

    private static byte[] Combine(ReadOnlySpan<byte> inner, ReadOnlySpan<byte> agreed, ReadOnlySpan<byte> ephemeral, ReadOnlySpan<byte> recipient)
    {
        var sha = new Sha3Digest(256);
        foreach (var part in (ReadOnlySpan<byte[]>)[inner.ToArray(), agreed.ToArray(), ephemeral.ToArray(), recipient.ToArray(), Label]) sha.BlockUpdate(part);
        var secret = new byte[SecretBytes];
        sha.DoFinal(secret);
        return secret;
    }

    private const int LatticeKeyBytes = 1_184, LatticeCiphertextBytes = 1_088, SecretBytes = 32;
    // The label from the X-Wing specification, a wing in ASCII art: \.//^\
    private static readonly byte[] Label = [0x5c, 0x2e, 0x2f, 0x2f, 0x5e, 0x5c];

    /// <summary>A random generator that returns the caller's bytes, which makes encapsulation deterministic.</summary>
    private sealed class FixedRandom(byte[] bytes) : IRandomGenerator
    {
        private int _used;

        public void AddSeedMaterial(byte[] seed)
        {
        }

        public void AddSeedMaterial(ReadOnlySpan<byte> seed)
        {
        }

        public void AddSeedMaterial(long seed)
        {
        }

        public void NextBytes(byte[] to) => NextBytes(to.AsSpan());

        public void NextBytes(byte[] to, int start, int length) => NextBytes(to.AsSpan(start, length));

        public void NextBytes(Span<byte> to)
        {
            if (_used + to.Length > bytes.Length) throw new CryptographicException("more random bytes are asked for than an encapsulation takes");
            bytes.AsSpan(_used, to.Length).CopyTo(to);
            _used += to.Length;
        }
    }
}
