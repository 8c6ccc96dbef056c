using System.Buffers.Binary;
using System.Numerics;

namespace Hhs.Model;

/// <summary>Pads an attachment's file, splits it into pieces, and encrypts the pieces.</summary>
/// <remarks>Source: docs/protocol/attachments.md#the-file.</remarks>
internal static class PieceCodec
{
    /// <summary>Returns a file's length after it is padded with zeros to hide its exact size.</summary>
    public static long PaddedLength(long size)
    {
        int digits = 64 - BitOperations.LeadingZeroCount((ulong)size);
        long step = Math.Max(32, 1L << Math.Max(0, digits - 6));
        return (size + step - 1) / step * step;
    }

    /// <summary>
    /// Returns the number of pieces that a file of this size is split into.
    /// The file is padded to hide its size, so the last pieces of a large file can consist entirely of padding.
    /// </summary>
    public static int CountOf(long size) => (int)((PaddedLength(size) + Bytes - 1) / Bytes);

    /// <summary>Returns the length of a piece before encryption, including padding.</summary>
    public static int LengthOf(long size, int number) => (int)Math.Min(Bytes, PaddedLength(size) - ((long)number * Bytes));

    /// <summary>Returns how many bytes of a piece are file content rather than padding.</summary>
    public static int ContentLengthOf(long size, int number) => (int)Math.Clamp(size - ((long)number * Bytes), 0, Bytes);

    /// <summary>Encrypts a piece. Never publish two different pieces with the same key and number, because that would reuse the nonce.</summary>
    public static byte[] Encrypt(ReadOnlySpan<byte> key, int number, ReadOnlySpan<byte> piece)
    {
        var ciphertext = new byte[piece.Length + CipherBox.Overhead];
        using var cipher = CipherOf(key, number);
        cipher.Seal(Nonce, piece, ciphertext);
        return ciphertext;
    }

    /// <summary>Decrypts a piece. Returns null if it was not encrypted with this key and number.</summary>
    public static byte[]? Decrypt(ReadOnlySpan<byte> key, int number, ReadOnlySpan<byte> ciphertext)
    {
        if (ciphertext.Length < CipherBox.Overhead) return null;
        var piece = new byte[ciphertext.Length - CipherBox.Overhead];
        using var cipher = CipherOf(key, number);
        return cipher.TryOpen(Nonce, ciphertext, piece) ? piece : null;
    }

    private static CipherBox CipherOf(ReadOnlySpan<byte> key, int number)
    {
        var counter = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(counter, number);
        return CipherBox.Create(KeyDerivation.Derive(key, "attachment", counter));
    }

    /// <summary>The unencrypted length of every piece except the last, in bytes.</summary>
    public const int Bytes = 65_536;

    /// <summary>The encrypted length of a full piece, in bytes. A longer piece is refused.</summary>
    public const int EncryptedBytes = Bytes + CipherBox.Overhead;

    /// <summary>The maximum number of pieces in an attachment. An attachment is refused if its first entry lists more.</summary>
    public const int CountMax = 16_384;

    /// <summary>The maximum file size, in bytes. A larger file is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const long FileBytesMax = (long)CountMax * Bytes;

    // A fixed nonce is safe, because every piece of a file is encrypted with its own derived key.
    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
}
