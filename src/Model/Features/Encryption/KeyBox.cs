using System.Buffers.Binary;
using System.Security.Cryptography;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Sealed;

/// <summary>Creates and opens key boxes. A key box holds an epoch's seed, encrypted for one reader.</summary>
/// <remarks>Source: docs/protocol/private.md#boxes.</remarks>
internal static class KeyBox
{
    /// <summary>Creates a long box, which uses X-Wing and opens without any earlier epoch's key.</summary>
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
        // A reader that has published an unusable key gets a box of zeros, so that it cannot block the other readers.
        return [.. HintOf(recipient.Id), .. XWing.TryEncapsulate(recipient.Boxes.Long, random, out byte[] c, out byte[] z)
            ? (byte[])[.. c, .. KeyDerivation.Xor(seed, DeriveMask(z, objectId, c, recipient.Boxes, epoch))] : new byte[LongBytes - HintBytes]];
    }

    /// <summary>
    /// Creates short boxes for readers that have the key of an earlier epoch. The result begins with the ephemeral public key that the boxes share.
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
    /// Decrypts a box, or returns null if the key agreement fails. A box for another reader gives a wrong seed, so the caller must verify the result.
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

    /// <summary>Returns the first four bytes of a key id, by which a reader finds its own box.</summary>
    public static uint HintIn(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32BigEndian(bytes);

    private static byte[] HintOf(ContentHash id) => id.ToBytes()[..HintBytes];

    private static byte[] DerivePreviousEpochSecret(byte[] seed) => KeyDerivation.Derive(Keyring.KeyOf(seed), "before");

    private static byte[] DeriveMask(byte[] z, ContentHash objectId, byte[] c, BoxKeys recipient, ContentHash epoch) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, z, KeyDerivation.KeyBytes, objectId.ToBytes(),
            KeyDerivation.InfoOf("box", c, recipient.Bytes, epoch.ToBytes()));

    private const int HintBytes = 4;

    /// <summary>The length in bytes of the public key that precedes the short boxes.</summary>
    public const int SharedBytes = X25519.SizeBytes;

    /// <summary>The length of a short box, in bytes.</summary>
    public const int ShortBytes = HintBytes + KeyDerivation.KeyBytes;

    /// <summary>The length of a long box, in bytes.</summary>
    public const int LongBytes = HintBytes + XWing.CiphertextBytes + KeyDerivation.KeyBytes;
}
