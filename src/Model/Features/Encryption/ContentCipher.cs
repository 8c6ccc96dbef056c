using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;

namespace Hhs.Model;

/// <summary>Pads, encrypts and decrypts the content of an entry.</summary>
/// <remarks>Contents are padded to a few size classes, so that their lengths reveal little. Source: docs/protocol/private.md#keys.</remarks>
internal static class ContentCipher
{
    /// <summary>Encrypts the content of a log entry, and returns the ciphertext in Base64.</summary>
    /// <param name="text">The content, as JSON in the format in which payloads are sent.</param>
    /// <param name="seed">The secret, shared by the object's current readers, from which the encryption key is derived.</param>
    /// <param name="objectId">The object's id, or all zeros for the object's first entry.</param>
    /// <param name="author">The key id of the entry's author.</param>
    /// <param name="salt">The entry's salt.</param>
    public static string Encrypt(ReadOnlySpan<byte> text, byte[] seed, ContentHash objectId, string author, ContentHash salt)
    {
        var plain = new byte[PaddedLength(text.Length + HeaderBytes)];
        plain[0] = Version;
        BinaryPrimitives.WriteInt32BigEndian(plain.AsSpan(1), text.Length);
        text.CopyTo(plain.AsSpan(HeaderBytes));
        var box = new byte[plain.Length + CipherBox.Overhead];
        using var cipher = CipherBox.Create(KeyFor(seed, objectId, author, salt));
        cipher.Seal(Nonce, plain, box);
        return Convert.ToBase64String(box);
    }

    /// <summary>
    /// Decrypts the content of a log entry. All readers have verified that they hold the same <paramref name="seed"/>, so a ciphertext that
    /// is invalid here is invalid for every reader.
    /// </summary>
    public static DecryptResult Decrypt(string ciphertext, byte[] seed, ContentHash objectId, string author,
        ContentHash salt, [NotNullWhen(true)] out Literal.Map? content)
    {
        content = null;
        return Open(ciphertext, seed, objectId, author, salt) is { } plain ? ContentIn(plain, out content) : DecryptResult.Invalid;
    }

    /// <summary>Parses a padded plaintext.</summary>
    public static DecryptResult ContentIn(byte[] plain, out Literal.Map? content)
    {
        content = null;
        if (plain[0] > Version) return DecryptResult.NotYetReadable;
        if (LiteralReader.TryRead(TextIn(plain).Span, out var literal, out _)) content = literal as Literal.Map;
        return content is null ? DecryptResult.Invalid : DecryptResult.Decrypted;
    }

    /// <summary>Returns a plaintext without its header and padding. The result is empty if either is invalid.</summary>
    public static ReadOnlyMemory<byte> TextIn(byte[] plain)
    {
        int length = BinaryPrimitives.ReadInt32BigEndian(plain.AsSpan(1));
        if (plain[0] != Version || length < 0 || length > plain.Length - HeaderBytes) return default;
        if (plain.Length != PaddedLength(length + HeaderBytes) || plain.AsSpan(HeaderBytes + length).ContainsAnyExcept((byte)0)) return default;
        return plain.AsMemory(HeaderBytes, length);
    }

    /// <summary>Decrypts with the key of one entry. Returns false if authentication fails.</summary>
    public static bool OpenBox(byte[] key, ReadOnlySpan<byte> box, Span<byte> plain)
    {
        using var cipher = CipherBox.Create(key);
        return cipher.TryOpen(Nonce, box, plain);
    }

    /// <summary>
    /// Rounds a length up to its size class, so that a ciphertext reveals little about the exact length.
    /// The result is the next multiple of 32 that has at most four significant binary digits.
    /// </summary>
    internal static int PaddedLength(int bytes)
    {
        int digits = BitOperations.Log2((uint)Math.Max(bytes, 1));
        int step = Math.Max(32, 1 << Math.Max(0, digits - 3));
        return (bytes + step - 1) / step * step;
    }

    private static byte[]? Open(string ciphertext, byte[] seed, ContentHash objectId, string author, ContentHash salt)
    {
        var box = new byte[(ciphertext.Length / 4 * 3) + 3];
        if (!Convert.TryFromBase64String(ciphertext, box, out int length) && !TryDecodeWithSpareBits(ciphertext, box, out length)) return null;
        if (length < CipherBox.Overhead + HeaderBytes) return null;
        var plain = new byte[length - CipherBox.Overhead];
        return OpenBox(KeyFor(seed, objectId, author, salt), box.AsSpan(0, length), plain) ? plain : null;
    }

    // Convert ignored the last digit's spare bits until .NET 11. An entry that earlier releases have read must stay readable, or members would disagree.
    private static bool TryDecodeWithSpareBits(string ciphertext, byte[] box, out int length)
    {
        length = 0;
        int symbols = ciphertext.Count(symbol => symbol is not (' ' or '\t' or '\r' or '\n'));
        if (symbols % 4 != 0 || ciphertext.Contains('\f', StringComparison.Ordinal)) return false;
        if (!ForgivingBase64.TryDecode(ciphertext, box.Length, out byte[]? bytes)) return false;
        bytes.CopyTo(box, 0);
        length = bytes.Length;
        return true;
    }

    private static byte[] KeyFor(byte[] seed, ContentHash objectId, string author, ContentHash salt) =>
        KeyDerivation.Derive(Keyring.KeyOf(seed), KeyLabel, objectId.ToBytes(), ContentHash.Parse(author).ToBytes(), salt.ToBytes());

    /// <summary>The purpose for which an entry's key is derived from its epoch's key.</summary>
    public const string KeyLabel = "entry";

    /// <summary>The maximum length of an entry's content before encryption, in bytes. Longer content would not fit into an entry.</summary>
    public const int TextBytesMax = 720_896 - HeaderBytes;

    // The format version of the encrypted content. Raise it whenever a data type starts to accept new operations.
    // Older releases then treat such entries as not yet readable, instead of ignoring them as invalid.
    private const byte Version = 1;
    private const int HeaderBytes = 5;
    // A constant nonce is safe, because each key encrypts only one message.
    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
}

/// <summary>The result of decrypting the content of a log entry.</summary>
internal enum DecryptResult
{
    /// <summary>The ciphertext holds no valid content, so every reader ignores the entry.</summary>
    Invalid,

    /// <summary>The content cannot be read yet: a newer release wrote it, or its key is missing.</summary>
    NotYetReadable,

    /// <summary>The content was decrypted.</summary>
    Decrypted,
}
