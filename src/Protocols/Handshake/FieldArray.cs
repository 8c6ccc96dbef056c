using System.Buffers.Binary;

namespace Hhs.Protocols;

/// <summary>The encoding of handshake messages: <c>u32 count</c>, then per field <c>u32 length || bytes</c>, big-endian.</summary>
/// <remarks>
/// Source: docs/protocol/handshake.md#messages. docs/protocol/handshake.md#checks lists the deviations that the TypeScript version accepts.
/// </remarks>
internal static class FieldArray
{
    public static byte[] Write(params ReadOnlySpan<ReadOnlyMemory<byte>> fields)
    {
        int length = 4;
        foreach (var field in fields) length += 4 + field.Length;
        var bytes = new byte[length];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, (uint)fields.Length);
        int offset = 4;
        foreach (var field in fields)
        {
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(offset), (uint)field.Length);
            field.Span.CopyTo(bytes.AsSpan(offset + 4));
            offset += 4 + field.Length;
        }
        return bytes;
    }

    /// <summary>Splits a received message into its fields. Returns false if the message is malformed or exceeds a limit.</summary>
    /// <param name="bytes">The message.</param>
    /// <param name="minFields">The minimum number of fields.</param>
    /// <param name="fields">All fields of the message, as slices of <paramref name="bytes"/>.</param>
    /// <param name="isCanonical">True if the encoding is canonical: it has no extra fields, no truncated field and no trailing bytes.</param>
    /// <param name="why">The reason, if the result is false.</param>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, int minFields, out ReadOnlyMemory<byte>[] fields, out bool isCanonical, out Reject why)
    {
        fields = [];
        isCanonical = false;
        if (bytes.Length > HandshakeLimits.MessageBytesMax) return Reject.Refuse(RejectCode.OverLimit, $"handshake message of {bytes.Length} bytes", out why);
        if (!TryReadLength(bytes, 0, out uint count)) return RejectTruncated(out why);
        if (count > HandshakeLimits.FieldsMax) return Reject.Refuse(RejectCode.OverLimit, $"handshake message of {count} fields", out why);
        if (count < minFields) return RejectTruncated(out why);

        var read = new ReadOnlyMemory<byte>[count];
        bool hasExactFields = count == minFields;
        int offset = 4;
        for (int i = 0; i < read.Length; i++)
        {
            if (!TryReadLength(bytes, offset, out uint length)) return RejectTruncated(out why);
            var rest = bytes[(offset + 4)..];
            // A field may declare more bytes than the message has left.
            // As in the TypeScript implementation, the field then gets only the remaining bytes. Reading any further field fails.
            if (length > rest.Length) hasExactFields = false;
            read[i] = rest[..(int)Math.Min(length, (uint)rest.Length)];
            offset += 4 + read[i].Length;
        }
        isCanonical = hasExactFields && offset == bytes.Length;
        fields = read;
        why = default;
        return true;
    }

    private static bool TryReadLength(ReadOnlyMemory<byte> bytes, int offset, out uint length)
    {
        length = 0;
        if (bytes.Length - offset < 4) return false;
        length = BinaryPrimitives.ReadUInt32BigEndian(bytes.Span[offset..]);
        return true;
    }

    private static bool RejectTruncated(out Reject why) => Reject.Refuse(RejectCode.Malformed, "handshake message ends before its last field", out why);
}
