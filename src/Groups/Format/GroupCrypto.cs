using System.Security.Cryptography;

namespace Hhs.Groups;

/// <summary>The key derivation, hash and cipher of groups. Each use has a label of its own. Source: docs/protocol/groups.md#notation.</summary>
internal static class GroupCrypto
{
    /// <summary>Starts the input of a hash, a derivation or a signature with its label.</summary>
    public static FieldWriter Labelled(string label) => new FieldWriter().Fixed("hhs-actors/group/1/"u8).Ascii(label).Byte(0);

    public static ContentHash ToHash(this FieldWriter input) => ContentHash.Of(input.Written);

    /// <summary>Returns HMAC-SHA256 of a labelled input. It serves as a key, a salt or a digest.</summary>
    public static byte[] ToKey(this FieldWriter input, ReadOnlySpan<byte> key) =>
        HostCrypto.Installed is null || key.Length > HashBlockBytes ? HMACSHA256.HashData(key, input.Written) : HmacByHashes(key, input.Written);

    /// <summary>Computes HMAC-SHA256 from two hashes, because a page has fast hashes, but interprets the runtime's HMAC. Source: RFC 2104.</summary>
    /// <param name="key">A key that is no longer than a block of SHA-256.</param>
    /// <param name="message">The message.</param>
    public static byte[] HmacByHashes(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message)
    {
        byte[] inner = new byte[HashBlockBytes + message.Length], outer = new byte[HashBlockBytes + ContentHash.SizeBytes];
        key.CopyTo(inner);
        for (int at = 0; at < HashBlockBytes; at++) (inner[at], outer[at]) = ((byte)(inner[at] ^ 0x36), (byte)(inner[at] ^ 0x5C));
        message.CopyTo(inner.AsSpan(HashBlockBytes));
        ContentHash.Of(inner).CopyTo(outer.AsSpan(HashBlockBytes));
        return ContentHash.Of(outer).ToBytes();
    }

    /// <summary>Returns the secret from which a holder derives all of its values in groups.</summary>
    public static byte[] RootOf(MemberSecret holder) => holder.Derive("group");

    /// <summary>Returns the key of a chapter. The group's secret travels only under X-Wing, so breaking X25519 alone opens nothing.</summary>
    public static byte[] ChapterKey(ContentHash chapter, ReadOnlySpan<byte> seed, ReadOnlySpan<byte> groupSecret) =>
        Labelled("key").Hash(chapter).Fixed(groupSecret).ToKey(seed);

    /// <summary>Returns the hash in <c>create</c>. It covers the author, or a stranger could copy it with an envelope, and have a member open that.</summary>
    public static ContentHash HashOfSecret(KeyId founder, ReadOnlySpan<byte> groupSecret) => Labelled("secret").KeyId(founder).Fixed(groupSecret).ToHash();

    /// <summary>Encrypts with a constant nonce, so the key must encrypt no other text.</summary>
    public static byte[] Encrypt(byte[] key, ReadOnlySpan<byte> plain)
    {
        byte[] box = new byte[plain.Length + CipherBox.Overhead];
        using var cipher = CipherBox.Create(key);
        cipher.Seal(Nonce, plain, box);
        return box;
    }

    public static byte[]? TryDecrypt(byte[] key, ReadOnlySpan<byte> box)
    {
        if (box.Length < CipherBox.Overhead) return null;
        byte[] plain = new byte[box.Length - CipherBox.Overhead];

        // Each key opens one text. A page's managed cipher is then slower than its script, even for a short one.
        if (HostCrypto.Installed is { } host) return host.TryDecrypt(key, Nonce, box, plain) ? plain : null;
        using var cipher = CipherBox.Create(key);
        return cipher.TryOpen(Nonce, box, plain) ? plain : null;
    }

    /// <summary>The length of each key, seed and secret.</summary>
    public const int KeyBytes = 32;

    private const int HashBlockBytes = 64;

    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
}
