using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Sealed;

/// <summary>Content of an entry before it is sealed, and after it is opened.</summary>
/// <remarks>Lengths fall into classes, so that they tell little. Source: docs/protocol/private.md#keys.</remarks>
internal static class Plaintext
{
    /// <summary>Seals a text.</summary>
    /// <param name="text">JSON, as payloads are sent.</param>
    /// <param name="seed">Seed of the epoch.</param>
    /// <param name="objectId">The object; all zero for its create entry.</param>
    /// <param name="author">Who writes it.</param>
    /// <param name="salt">The entry's.</param>
    public static string Seal(ReadOnlySpan<byte> text, byte[] seed, ContentHash objectId, string author, ContentHash salt)
    {
        var plain = new byte[LengthFor(text.Length + HeadBytes)];
        plain[0] = Version;
        BinaryPrimitives.WriteInt32BigEndian(plain.AsSpan(1), text.Length);
        text.CopyTo(plain.AsSpan(HeadBytes));
        var box = new byte[plain.Length + SealedBox.Overhead];
        using var cipher = SealedBox.Under(KeyFor(seed, objectId, author, salt));
        cipher.Seal(Nonce, plain, box);
        return Convert.ToBase64String(box);
    }

    /// <summary>Opens a ciphertext. Who has the right key and does not get a text knows that nobody gets one.</summary>
    public static Opened Open(string ciphertext, byte[] seed, ContentHash objectId, string author, ContentHash salt, [NotNullWhen(true)] out Literal.Map? said)
    {
        said = null;
        var box = new byte[(ciphertext.Length / 4 * 3) + 3];
        if (!Convert.TryFromBase64String(ciphertext, box, out int length) || length < SealedBox.Overhead + HeadBytes) return Opened.Blank;
        var plain = new byte[length - SealedBox.Overhead];
        using (var cipher = SealedBox.Under(KeyFor(seed, objectId, author, salt)))
        {
            if (!cipher.TryOpen(Nonce, box.AsSpan(0, length), plain)) return Opened.Blank;
        }
        if (plain[0] > Version) return Opened.Newer;
        int text = BinaryPrimitives.ReadInt32BigEndian(plain.AsSpan(1));
        if (plain[0] != Version || text < 0 || text > plain.Length - HeadBytes || plain.Length != LengthFor(text + HeadBytes)
            || plain.AsSpan(HeadBytes + text).ContainsAnyExcept((byte)0)) return Opened.Blank;
        if (!LiteralReader.TryRead(plain.AsSpan(HeadBytes, text), out var literal, out _) || literal is not Literal.Map map) return Opened.Blank;
        said = map;
        return Opened.Said;
    }

    /// <summary>The least multiple of 32 with at most four significant binary digits that has room.</summary>
    internal static int LengthFor(int bytes)
    {
        int digits = BitOperations.Log2((uint)Math.Max(bytes, 1));
        int step = Math.Max(32, 1 << Math.Max(0, digits - 3));
        return (bytes + step - 1) / step * step;
    }

    private static byte[] KeyFor(byte[] seed, ContentHash objectId, string author, ContentHash salt) =>
        Derivation.Of(Keyring.KeyOf(seed), "entry", objectId.ToBytes(), ContentHash.Parse(author).ToBytes(), salt.ToBytes());

    /// <summary>Longest text that fits into an entry.</summary>
    public const int TextBytesMax = 720_896 - HeadBytes;

    private const byte Version = 1;   // a later release raises it where an inner type takes more than now
    private const int HeadBytes = 5;
    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];   // every key seals one message
}

/// <summary>Outcome of opening a ciphertext.</summary>
internal enum Opened
{
    /// <summary>Nothing that anybody could read: it does nothing, for all.</summary>
    Blank,

    /// <summary>It is of a newer release, which may read it.</summary>
    Newer,

    /// <summary>A text.</summary>
    Said,
}
