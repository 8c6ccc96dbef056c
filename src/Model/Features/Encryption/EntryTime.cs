using System.Buffers.Binary;

namespace Hhs.Model;

/// <summary>The time that the author of a join or a removal claims. It is part of the entry's salt, so the rules of the log ignore it.</summary>
/// <remarks>
/// Shape: the salt ends with the Unix time in milliseconds (6 bytes, big-endian) and <c>time</c>. Source: docs/protocol/private.md#ending-a-link.
/// </remarks>
internal static class EntryTime
{
    /// <summary>Returns a salt that tells a time. With the time 0, it returns the given salt.</summary>
    public static ContentHash AddTo(ContentHash salt, long time)
    {
        if (time <= 0) return salt;
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(number, time);
        return ContentHash.FromDigest((byte[])[.. salt.ToBytes().AsSpan(0, TimeStart), .. number[^TimeBytes..], .. Suffix]);
    }

    /// <summary>Returns the time that a salt tells, or 0.</summary>
    public static long In(ContentHash salt)
    {
        ReadOnlySpan<byte> bytes = salt.ToBytes();
        return bytes.EndsWith(Suffix) ? BinaryPrimitives.ReadInt64BigEndian([0, 0, .. bytes.Slice(TimeStart, TimeBytes)]) : 0;
    }

    private static ReadOnlySpan<byte> Suffix => "time"u8;

    private const int TimeStart = 22, TimeBytes = 6;
}
