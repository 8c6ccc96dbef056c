namespace Hhs.Groups;

/// <summary>Encrypts a secret for one reader with X-Wing, which also resists quantum computers.</summary>
/// <remarks>Source: docs/protocol/groups.md#envelopes-and-welcomes.</remarks>
internal static class Envelope
{
    /// <summary>Returns X-Wing's ciphertext, followed by the encrypted text. Equal arguments give equal bytes.</summary>
    /// <param name="author">The secret from which the randomness follows.</param>
    /// <param name="reader">The reader's key id.</param>
    /// <param name="boxKeys">The reader's box keys, which have passed <see cref="BoxKeyRules"/>.</param>
    /// <param name="plain">The text. It must begin with a secret, or equal envelopes would show equal texts.</param>
    public static byte[] Create(MemberSecret author, KeyId reader, ReadOnlySpan<byte> boxKeys, ReadOnlySpan<byte> plain)
    {
        var input = GroupCrypto.Labelled("randomness").KeyId(reader).Fixed(boxKeys).Fixed(plain);
        byte[] first = input.ToKey(GroupCrypto.RootOf(author));
        byte[] second = input.Byte(0).ToKey(GroupCrypto.RootOf(author));
        if (!XWing.TryEncapsulate(boxKeys[X25519.SizeBytes..], [.. first, .. second], out byte[] ciphertext, out byte[] shared))
            throw new ArgumentException("the card has unusable box keys", nameof(boxKeys));
        return [.. ciphertext, .. GroupCrypto.Encrypt(KeyFor(shared, reader), plain)];
    }

    /// <summary>Returns the text, or null if the envelope is not for this reader.</summary>
    public static byte[]? TryOpen(MemberSecret reader, ReadOnlySpan<byte> envelope)
    {
        if (!XWing.TryDecapsulate(reader.Derive("xwing"), envelope[..XWing.CiphertextBytes], out byte[] shared)) return null;
        return GroupCrypto.TryDecrypt(KeyFor(shared, reader.Signing.KeyId), envelope[XWing.CiphertextBytes..]);
    }

    private static byte[] KeyFor(byte[] shared, KeyId reader) => GroupCrypto.Labelled("envelope").KeyId(reader).ToKey(shared);

    /// <summary>The length of an envelope with one secret.</summary>
    public const int Bytes = XWing.CiphertextBytes + GroupCrypto.KeyBytes + CipherBox.Overhead;
}
