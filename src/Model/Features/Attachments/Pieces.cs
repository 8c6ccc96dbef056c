using System.Buffers.Binary;
using System.Numerics;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Model.Types.Attachments;

/// <summary>Pieces of an attachment's file: padding, cutting and encryption.</summary>
/// <remarks>Source: docs/protocol/attachments.md#the-file.</remarks>
internal static class Pieces
{
    /// <summary>Length of a file with the zeros that hide its exact size.</summary>
    public static long PaddedLength(long size)
    {
        int digits = 64 - BitOperations.LeadingZeroCount((ulong)size);
        long step = Math.Max(32, 1L << Math.Max(0, digits - 6));
        return (size + step - 1) / step * step;
    }

    /// <summary>Number of pieces of a file. The last ones of a large file can be all padding.</summary>
    public static int CountOf(long size) => (int)((PaddedLength(size) + Bytes - 1) / Bytes);

    /// <summary>Length of a piece before it is sealed, with padding.</summary>
    public static int LengthOf(long size, int number) => (int)Math.Min(Bytes, PaddedLength(size) - ((long)number * Bytes));

    /// <summary>Number of the file's own bytes in a piece.</summary>
    public static int FilledOf(long size, int number) => (int)Math.Clamp(size - ((long)number * Bytes), 0, Bytes);

    /// <summary>Encrypts a piece. Two different pieces with one key and number must never both be shown.</summary>
    public static byte[] Seal(ReadOnlySpan<byte> key, int number, ReadOnlySpan<byte> piece)
    {
        var box = new byte[piece.Length + SealedBox.Overhead];
        using var cipher = CipherOf(key, number);
        cipher.Seal(Nonce, piece, box);
        return box;
    }

    /// <summary>Decrypts a piece; null if it was not sealed with this key and number.</summary>
    public static byte[]? Open(ReadOnlySpan<byte> key, int number, ReadOnlySpan<byte> box)
    {
        if (box.Length < SealedBox.Overhead) return null;
        var piece = new byte[box.Length - SealedBox.Overhead];
        using var cipher = CipherOf(key, number);
        return cipher.TryOpen(Nonce, box, piece) ? piece : null;
    }

    private static SealedBox CipherOf(ReadOnlySpan<byte> key, int number)
    {
        var counter = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(counter, number);
        return SealedBox.Under(Derivation.Of(key, "attachment", counter));
    }

    /// <summary>Length of every piece but the last.</summary>
    public const int Bytes = 65_536;

    /// <summary>The same when it is sealed; a longer one is refused.</summary>
    public const int SealedBytes = Bytes + SealedBox.Overhead;

    /// <summary>Most pieces of an attachment; a create entry with more is refused.</summary>
    public const int CountMax = 16_384;

    /// <summary>Longest file; a longer one is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const long FileBytesMax = (long)CountMax * Bytes;

    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];   // every key seals one piece
}
