using System.Buffers;
using System.Buffers.Text;
using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>Decrypts the usual entries of one epoch straight from their stored JSON. In a browser, each takes one call to JavaScript.</summary>
/// <remarks>It only accepts. <see cref="ContentCipher"/> decides about each entry that it declines.</remarks>
internal sealed class EpochCipher(byte[] seed, ContentHash objectId)
{
    private readonly byte[] _key = Keyring.KeyOf(seed);
    private readonly byte[] _infoStart = KeyDerivation.InfoOf(ContentCipher.KeyLabel, objectId.ToBytes());

    /// <summary>Returns the padded plaintext of an entry, or null if the entry is declined.</summary>
    public byte[]? Open(ContentEnvelope envelope)
    {
        var text = envelope.Text;
        if (text.Length < TextLengthMin || text.Length % 4 != 0) return null;
        int padding = (text[^1] == '=' ? 1 : 0) + (text[^2] == '=' ? 1 : 0);
        var plain = new byte[(text.Length / 4 * 3) - padding - CipherBox.Overhead];
        bool isOpened = HostCrypto.Installed?.OpenContent(_key, _infoStart, envelope.Author, envelope.Salt, text, plain) ?? Open(envelope, plain);
        return isOpened ? plain : null;
    }

    private bool Open(ContentEnvelope envelope, Span<byte> plain)
    {
        var box = new byte[plain.Length + CipherBox.Overhead];
        Span<byte> author = stackalloc byte[ContentHash.SizeBytes], salt = stackalloc byte[ContentHash.SizeBytes];
        if (!Fills(envelope.Text, box) || !Fills(envelope.Author, author) || !Fills(envelope.Salt, salt)) return false;
        var key = new byte[KeyDerivation.KeyBytes];
        HKDF.Expand(HashAlgorithmName.SHA256, _key, key, [.. _infoStart, .. author, .. salt]);
        return ContentCipher.OpenBox(key, box, plain);
    }

    // The decoder skips white space. A text with white space therefore leaves the last bytes unfilled.
    private static bool Fills(ReadOnlySpan<byte> base64, Span<byte> bytes) =>
        Base64.DecodeFromUtf8(base64, bytes, out _, out int written) == OperationStatus.Done && written == bytes.Length;

    private const int TextLengthMin = 64;   // The Base64 of the smallest size class and its authentication tag.
}
