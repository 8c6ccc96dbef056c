using System.Buffers.Binary;
using System.Security.Cryptography;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Sealed;

/// <summary>Boxes in which readers are given an epoch's seed.</summary>
/// <remarks>Source: docs/protocol/private.md#boxes.</remarks>
internal static class KeyBox
{
    /// <summary>A box that rests on nothing.</summary>
    /// <param name="author">Who makes it.</param>
    /// <param name="salt">The entry's.</param>
    /// <param name="to">Whom it is for.</param>
    /// <param name="seed">What is in it.</param>
    /// <param name="epoch">Its epoch's name.</param>
    /// <param name="objectId">The object; all zero in its create entry.</param>
    public static byte[] Long(MemberSecret author, ContentHash salt, Reader to, byte[] seed, ContentHash epoch, ContentHash objectId)
    {
        byte[] random = [.. author.Derive("long", salt.ToBytes(), to.Id.ToBytes(), [0]), .. author.Derive("long", salt.ToBytes(), to.Id.ToBytes(), [1])];
        // Who has published a key that takes no box gets an empty one, and holds up nobody.
        return [.. HintOf(to.Id), .. XWing.TryEncapsulate(to.Boxes.Long, random, out byte[] c, out byte[] z)
            ? (byte[])[.. c, .. Derivation.Xor(seed, Hider(z, objectId, c, to.Boxes, epoch))] : new byte[LongBytes - HintBytes]];
    }

    /// <summary>Boxes for those who have the epoch before, behind the key that they share.</summary>
    public static byte[] Short(
        MemberSecret author, ContentHash salt, IReadOnlyList<Reader> to, byte[] seed, ContentHash epoch, ContentHash objectId, byte[] before)
    {
        byte[] scalar = author.Derive("short", salt.ToBytes()), shared = X25519.PublicKeyOf(scalar), had = Before(before);
        var boxes = new List<byte>(SharedBytes + (to.Count * ShortBytes));
        boxes.AddRange(shared);
        Span<byte> agreed = stackalloc byte[X25519.SizeBytes];
        foreach (var reader in to)
        {
            boxes.AddRange(HintOf(reader.Id));
            boxes.AddRange(X25519.TryAgree(scalar, reader.Boxes.Short, agreed)
                ? Derivation.Xor(seed, Hider([.. agreed, .. had], objectId, shared, reader.Boxes, epoch)) : new byte[Derivation.KeyBytes]);
        }
        return [.. boxes];
    }

    /// <summary>What is in a box, if it is one for the secret; null where that cannot be.</summary>
    public static byte[]? Open(MemberSecret own, EpochKeys keys, bool isShort, int from, ContentHash objectId, byte[]? before)
    {
        var box = (isShort ? keys.Short : keys.Long).AsSpan(from + HintBytes);
        if (!isShort)
        {
            byte[] c = box[..XWing.CiphertextBytes].ToArray();
            return XWing.TryDecapsulate(own.Derive("xwing"), c, out byte[] z)
                ? Derivation.Xor(box.Slice(c.Length, Derivation.KeyBytes), Hider(z, objectId, c, own.Boxes, keys.Epoch)) : null;
        }
        Span<byte> agreed = stackalloc byte[X25519.SizeBytes];
        byte[] shared = keys.Short[..SharedBytes];
        return X25519.TryAgree(own.Derive("x25519"), shared, agreed)
            ? Derivation.Xor(box[..Derivation.KeyBytes], Hider([.. agreed, .. Before(before!)], objectId, shared, own.Boxes, keys.Epoch)) : null;
    }

    /// <summary>First bytes of a key id, by which its holder finds what is for him.</summary>
    public static uint HintIn(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32BigEndian(bytes);

    private static byte[] HintOf(ContentHash id) => id.ToBytes()[..HintBytes];

    private static byte[] Before(byte[] seed) => Derivation.Of(Keyring.KeyOf(seed), "before");

    private static byte[] Hider(byte[] z, ContentHash objectId, byte[] c, BoxKeys to, ContentHash epoch) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, z, Derivation.KeyBytes, objectId.ToBytes(), Derivation.InfoOf("box", c, to.Bytes, epoch.ToBytes()));

    private const int HintBytes = 4;

    /// <summary>Length of what stands before short boxes.</summary>
    public const int SharedBytes = X25519.SizeBytes;

    /// <summary>Length of a short box.</summary>
    public const int ShortBytes = HintBytes + Derivation.KeyBytes;

    /// <summary>Length of a long box.</summary>
    public const int LongBytes = HintBytes + XWing.CiphertextBytes + Derivation.KeyBytes;
}
