using System.Buffers.Binary;
using Hhs.Model;

namespace Hhs.Protocols.Handshake;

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
        int at = 4;
        foreach (var field in fields)
        {
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(at), (uint)field.Length);
            field.Span.CopyTo(bytes.AsSpan(at + 4));
            at += 4 + field.Length;
        }
        return bytes;
    }

    /// <summary>Splits a received message into its fields. Returns false if the message is malformed or exceeds a limit.</summary>
    /// <param name="bytes">The message.</param>
    /// <param name="wanted">The minimum number of fields.</param>
    /// <param name="fields">All fields of the message, as slices of <paramref name="bytes"/>.</param>
    /// <param name="exact">True if the encoding is canonical: it has no extra fields, no truncated field and no trailing bytes.</param>
    /// <param name="why">The reason, if the result is false.</param>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, int wanted, out ReadOnlyMemory<byte>[] fields, out bool exact, out Reject why)
    {
        fields = [];
        exact = false;
        if (bytes.Length > HandshakeLimits.MessageBytesMax) return Reject.Refuse(RejectCode.OverLimit, $"handshake message of {bytes.Length} bytes", out why);
        if (!TryReadLength(bytes, 0, out uint count)) return Short(out why);
        if (count > HandshakeLimits.FieldsMax) return Reject.Refuse(RejectCode.OverLimit, $"handshake message of {count} fields", out why);
        if (count < wanted) return Short(out why);

        var read = new ReadOnlyMemory<byte>[count];
        bool plain = count == wanted;
        int at = 4;
        for (int i = 0; i < read.Length; i++)
        {
            if (!TryReadLength(bytes, at, out uint length)) return Short(out why);
            var rest = bytes[(at + 4)..];
            // As in the TypeScript version, a length that runs past the end truncates the field. Only the last field can be truncated without an error.
            if (length > rest.Length) plain = false;
            read[i] = rest[..(int)Math.Min(length, (uint)rest.Length)];
            at += 4 + read[i].Length;
        }
        exact = plain && at == bytes.Length;
        fields = read;
        why = default;
        return true;
    }

    private static bool TryReadLength(ReadOnlyMemory<byte> bytes, int at, out uint length)
    {
        length = 0;
        if (bytes.Length - at < 4) return false;
        length = BinaryPrimitives.ReadUInt32BigEndian(bytes.Span[at..]);
        return true;
    }

    private static bool Short(out Reject why) => Reject.Refuse(RejectCode.Malformed, "handshake message ends before its last field", out why);
}
