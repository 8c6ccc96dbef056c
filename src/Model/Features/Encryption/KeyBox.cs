using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>Creates and decrypts key boxes. A key box holds the seed of an object's encryption key, encrypted for one reader.</summary>
/// <remarks>Source: docs/protocol/private.md#boxes.</remarks>
internal static class KeyBox
{
    /// <summary>
    /// Encrypts the seed of an epoch (key period) for one reader with X-Wing key encapsulation.
    /// The result is a long box: it is large, but the reader needs no earlier key to decrypt it.
    /// </summary>
    /// <param name="author">The secret of the entry's author.</param>
    /// <param name="salt">The entry's salt.</param>
    /// <param name="recipient">The recipient.</param>
    /// <param name="seed">The seed to encrypt.</param>
    /// <param name="epoch">The name of the seed's epoch.</param>
    /// <param name="objectId">The object's id, or all zeros in the create entry.</param>
    public static byte[] CreateLong(MemberSecret author, ContentHash salt, KeyRecipient recipient, byte[] seed, ContentHash epoch, ContentHash objectId)
    {
        byte[] random = [.. author.Derive("long", salt.ToBytes(), recipient.Id.ToBytes(), [0]),
            .. author.Derive("long", salt.ToBytes(), recipient.Id.ToBytes(), [1])];
        // If a reader's public key is unusable, write zeros in place of the encrypted seed.
        // Failing here would let one reader keep all others from getting the key.
        return [.. HintOf(recipient.Id), .. XWing.TryEncapsulate(recipient.Boxes.Long, random, out byte[] c, out byte[] z)
            ? (byte[])[.. c, .. KeyDerivation.Xor(seed, DeriveMask(z, objectId, c, recipient.Boxes, epoch))] : new byte[LongBytes - HintBytes]];
    }

    /// <summary>
    /// Encrypts a key's seed for each recipient in the compact form (short boxes), which only a holder of <paramref name="previousSeed"/>
    /// can decrypt. The result is one ephemeral public key, followed by one box for each recipient.
    /// </summary>
    public static byte[] CreateShort(
        MemberSecret author, ContentHash salt, IReadOnlyList<KeyRecipient> recipients, byte[] seed,
        ContentHash epoch, ContentHash objectId, byte[] previousSeed)
    {
        byte[] scalar = author.Derive("short", salt.ToBytes()), shared = X25519.PublicKeyOf(scalar), previousSecret = DerivePreviousEpochSecret(previousSeed);
        var boxes = new List<byte>(SharedBytes + (recipients.Count * ShortBytes));
        boxes.AddRange(shared);
        Span<byte> agreed = stackalloc byte[X25519.SizeBytes];
        foreach (var reader in recipients)
        {
            boxes.AddRange(HintOf(reader.Id));
            boxes.AddRange(X25519.TryAgree(scalar, reader.Boxes.Short, agreed)
                ? KeyDerivation.Xor(seed, DeriveMask([.. agreed, .. previousSecret], objectId, shared, reader.Boxes, epoch))
                : new byte[KeyDerivation.KeyBytes]);
        }
        return [.. boxes];
    }

    /// <summary>
    /// Decrypts the key seed at <paramref name="offset"/>, or returns null if the key agreement fails.
    /// A seed that was encrypted for another reader decrypts to wrong bytes without an error, so the caller must verify the result.
    /// </summary>
    public static byte[]? Open(MemberSecret own, EpochKeys keys, bool isShort, int offset, ContentHash objectId, byte[]? previousSeed)
    {
        var box = (isShort ? keys.Short : keys.Long).AsSpan(offset + HintBytes);
        if (!isShort)
        {
            byte[] c = box[..XWing.CiphertextBytes].ToArray();
            return XWing.TryDecapsulate(own.Derive("xwing"), c, out byte[] z)
                ? KeyDerivation.Xor(box.Slice(c.Length, KeyDerivation.KeyBytes), DeriveMask(z, objectId, c, own.Boxes, keys.Epoch)) : null;
        }
        Span<byte> agreed = stackalloc byte[X25519.SizeBytes];
        byte[] shared = keys.Short[..SharedBytes];
        return X25519.TryAgree(own.Derive("x25519"), shared, agreed)
            ? KeyDerivation.Xor(box[..KeyDerivation.KeyBytes],
                DeriveMask([.. agreed, .. DerivePreviousEpochSecret(previousSeed!)], objectId, shared, own.Boxes, keys.Epoch)) : null;
    }

    /// <summary>
    /// Returns the first four bytes of a key id as a number.
    /// Each encrypted copy of a key starts with these bytes of its recipient's id, so that a reader can find its own copy.
    /// </summary>
    public static uint HintIn(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32BigEndian(bytes);

    private static byte[] HintOf(ContentHash id) => id.ToBytes()[..HintBytes];

    private static byte[] DerivePreviousEpochSecret(byte[] seed) => KeyDerivation.Derive(Keyring.KeyOf(seed), "before");

    private static byte[] DeriveMask(byte[] z, ContentHash objectId, byte[] c, BoxKeys recipient, ContentHash epoch) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, z, KeyDerivation.KeyBytes, objectId.ToBytes(),
            KeyDerivation.InfoOf("box", c, recipient.Bytes, epoch.ToBytes()));

    private const int HintBytes = 4;

    /// <summary>The length in bytes of the ephemeral public key that precedes the short boxes (compact encrypted copies of a key) in an entry.</summary>
    public const int SharedBytes = X25519.SizeBytes;

    /// <summary>The length in bytes of a short box: a key encrypted for one reader that already has an earlier key.</summary>
    public const int ShortBytes = HintBytes + KeyDerivation.KeyBytes;

    /// <summary>The length in bytes of a long box: a key encrypted for one reader that needs no earlier key to decrypt it.</summary>
    public const int LongBytes = HintBytes + XWing.CiphertextBytes + KeyDerivation.KeyBytes;
}
