using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Kems;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Prng;
using Org.BouncyCastle.Security;

namespace Hhs.Model.Identity;

/// <summary>X-Wing key encapsulation: X25519 and ML-KEM-768 together, so that a secret is safe as long as one of the two is.</summary>
/// <remarks>Managed code, the same everywhere: it is used once for a new reader. Source: Connolly, Schwabe, Westerbaan, X-Wing (2024).</remarks>
internal static class XWing
{
    /// <summary>Length of a secret key.</summary>
    public const int SeedBytes = 32;

    /// <summary>Length of a public key.</summary>
    public const int PublicKeyBytes = 1_216;

    /// <summary>Length of what only the holder of the secret key can open.</summary>
    public const int CiphertextBytes = 1_120;

    /// <summary>Length of the random bytes that an encapsulation takes.</summary>
    public const int RandomBytes = 64;

    /// <summary>The public key of a secret one.</summary>
    public static byte[] PublicKeyOf(ReadOnlySpan<byte> seed)
    {
        var (lattice, scalar) = Expand(seed);
        return [.. lattice.GetPublicKeyEncoded(), .. X25519.PublicKeyOf(scalar)];
    }

    /// <summary>A secret of 32 bytes for the holder of a public key; false when the key is unusable.</summary>
    /// <remarks>The same random bytes give the same secret: they are used once.</remarks>
    public static bool TryEncapsulate(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> random, out byte[] ciphertext, out byte[] secret)
    {
        ciphertext = new byte[CiphertextBytes];
        secret = [];
        var own = publicKey[LatticeKeyBytes..];
        Span<byte> inner = stackalloc byte[SecretBytes], agreed = stackalloc byte[SecretBytes];
        if (!X25519.TryAgree(random[SecretBytes..], own, agreed)) return false;
        X25519.PublicKeyOf(random[SecretBytes..]).CopyTo(ciphertext, LatticeCiphertextBytes);
        try
        {
            var kem = new MLKemEncapsulator(MLKemParameters.ml_kem_768);
            kem.Init(new ParametersWithRandom(MLKemPublicKeyParameters.FromEncoding(MLKemParameters.ml_kem_768, publicKey[..LatticeKeyBytes].ToArray()),
                new SecureRandom(new Given(random[..SecretBytes].ToArray()), 0)));
            kem.Encapsulate(ciphertext.AsSpan(0, LatticeCiphertextBytes), inner);
        }
        catch (ArgumentException)   // its numbers are not reduced
        {
            return false;
        }
        secret = Combine(inner, agreed, ciphertext.AsSpan(LatticeCiphertextBytes), own);
        return true;
    }

    /// <summary>The secret inside a ciphertext; one that was made for another key gives another secret.</summary>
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
    private static readonly byte[] Label = [0x5c, 0x2e, 0x2f, 0x2f, 0x5e, 0x5c];   // drawn with characters, a wing: \.//^\

    /// <summary>Random bytes that the caller has brought.</summary>
    private sealed class Given(byte[] bytes) : IRandomGenerator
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
