using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ADRaffy.ENSNormalize;
using Hhs.Actors.Settings;
using Hhs.Replicas;
using NSec.Cryptography;

namespace Hhs.Actors;

/// <summary>An identity file with a passphrase. The secret key is encrypted with a key that Argon2id derives from the passphrase.</summary>
/// <param name="Suite">Always <see cref="SuiteName"/>.</param>
/// <param name="PublicKey">The public key, which is not encrypted.</param>
/// <param name="MemoryKiB">The memory that the key derivation uses, in KiB.</param>
/// <param name="Passes">The number of passes over that memory.</param>
/// <param name="Salt">Random bytes, new for each write, so that each derived key encrypts only once.</param>
/// <param name="SealedKey">The encrypted seed of the secret key, and the tag that authenticates all fields.</param>
/// <remarks>Source: docs/protocol/identities.md#identity-files.</remarks>
internal sealed record LockedIdentity(string Suite, byte[] PublicKey, int MemoryKiB, int Passes, byte[] Salt, byte[] SealedKey)
{
    /// <summary>
    /// The value of the <c>suite</c> field in an identity file that has a passphrase.
    /// Older releases without passphrase support report this value as unknown, and leave the file unchanged.
    /// </summary>
    public const string SuiteName = "ed25519-with-passphrase";

    /// <summary>
    /// The default Argon2 parameters, which set the memory and time needed to derive the key from the passphrase. Tests may use other parameters.
    /// </summary>
    public static readonly Argon2Parameters Cost = new() { DegreeOfParallelism = 1, MemorySize = 256 << 10, NumberOfPasses = 3 };

    /// <summary>Encrypts a secret key with a passphrase.</summary>
    public static LockedIdentity Seal(SecretKey key, string passphrase, Argon2Parameters cost)
    {
        byte[] seed = new byte[SecretKey.SeedBytes], salt = new byte[SaltBytes];
        key.CopySeedTo(seed);
        SystemRandom.Instance.Fill(salt);
        var header = new LockedIdentity(SuiteName, key.PublicKey.Key.ToArray(), (int)cost.MemorySize, (int)cost.NumberOfPasses, salt, []);
        using var derived = header.Derive(passphrase);
        return header with { SealedKey = Cipher.Encrypt(derived, Nonce, header.AssociatedData(), seed) };
    }

    /// <summary>Decrypts the seed of the secret key. Returns null if the passphrase is wrong or a field was changed.</summary>
    public byte[]? Open(string passphrase)
    {
        using var derived = Derive(passphrase);
        return Cipher.Decrypt(derived, Nonce, AssociatedData(), SealedKey);
    }

    /// <summary>Parses the text of a file. Returns false if it is damaged, or if its key derivation cost is out of range.</summary>
    public static bool TryRead(string text, [NotNullWhen(true)] out LockedIdentity? identity, out string why)
    {
        (identity, why) = (null, "is damaged, or of a newer release");
        LockedIdentity? read;
        try
        {
            read = JsonSerializer.Deserialize<LockedIdentity>(Encoding.UTF8.GetBytes(text), Json);
        }
        catch (JsonException)
        {
            return false;
        }
        if (read is not { Suite: SuiteName, PublicKey.Length: PublicKeyBytes, Salt.Length: SaltBytes, SealedKey.Length: SealedBytes }) return false;
        if (read is not { MemoryKiB: >= MemoryKiBMin and <= MemoryKiBMax, Passes: >= 1 and <= PassesMax })
        {
            why = string.Create(CultureInfo.InvariantCulture,
                $"asks for {read.MemoryKiB} KiB of memory and {read.Passes} passes: {MemoryKiBMin} to {MemoryKiBMax} and 1 to {PassesMax} are allowed");
            return false;
        }
        (identity, why) = (read, "");
        return true;
    }

    /// <summary>Returns the content of the file as UTF-8 JSON.</summary>
    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, Json);

    private Key Derive(string passphrase)
    {
        var cost = new Argon2Parameters { DegreeOfParallelism = 1, MemorySize = MemoryKiB, NumberOfPasses = Passes };
        try
        {
            return PasswordBasedKeyDerivationAlgorithm.Argon2id(cost).DeriveKey(Utf8(passphrase), Salt, Cipher);
        }
        catch (CryptographicException failure)
        {
            throw new IdentityFileException(string.Create(CultureInfo.InvariantCulture, $"opening the identity needs {MemoryKiB} KiB of free memory"), failure);
        }
        catch (PlatformNotSupportedException failure)
        {
            throw new IdentityFileException("an identity with a passphrase needs libsodium, which does not load on this machine", failure);
        }
    }

    // Encodes the passphrase as UTF-8 in Unicode normal form NFC, which most keyboards produce.
    // This avoids string.Normalize, which does nothing on systems without culture data.
    private static byte[] Utf8(string passphrase) =>
        Encoding.UTF8.GetBytes(ENSNormalize.NF.NFC(string.Concat(passphrase.TrimEnd('\r', '\n').EnumerateRunes())));

    // Returns the unencrypted fields that the cipher protects against changes.
    // It is built from the field values and not from the file's text, so that reformatting the JSON does not break decryption.
    private byte[] AssociatedData() => Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture,
        $"{Suite} {Convert.ToBase64String(PublicKey)} {MemoryKiB} {Passes} {Convert.ToBase64String(Salt)}"));

    private static AeadAlgorithm Cipher => AeadAlgorithm.ChaCha20Poly1305;
    private static readonly byte[] Nonce = new byte[12];
    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Strict)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase, WriteIndented = true,
    };

    private const int PublicKeyBytes = 32;
    private const int SaltBytes = 16;
    private const int SealedBytes = SecretKey.SeedBytes + 16;   // The 16 extra bytes are the authentication tag.
    private const int MemoryKiBMin = 8;   // This is the minimum that Argon2 allows.
    private const int MemoryKiBMax = 1 << 20;
    private const int PassesMax = 16;
}
