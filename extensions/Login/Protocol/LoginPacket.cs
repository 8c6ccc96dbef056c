using System.Buffers.Binary;

namespace Hhs.Login;

/// <summary>A sync frame with the login messages that precede it, as one WebSocket message from the server.</summary>
/// <remarks>
/// Shape: the byte 3, and then each message after its length in four bytes, big-endian. Only the last one is a frame.
/// Source: docs/protocol/login.md#messages.
/// </remarks>
internal static class LoginPacket
{
    /// <summary>Returns the WebSocket messages that carry encoded login messages, and then a frame.</summary>
    public static List<byte[]> Write(List<byte[]> messages, ReadOnlySpan<byte> frame)
    {
        int size = 1 + messages.Sum(message => LengthBytes + message.Length) + LengthBytes + 1 + frame.Length;
        if (messages.Count == 0 || size > BytesMax) return [.. messages, [LoginMessage.FrameMark, .. frame]];
        byte[] packet = new byte[size];
        packet[0] = FirstByte;
        var rest = packet.AsSpan(1);
        foreach (byte[] message in messages)
        {
            BinaryPrimitives.WriteInt32BigEndian(rest, message.Length);
            message.CopyTo(rest[LengthBytes..]);
            rest = rest[(LengthBytes + message.Length)..];
        }
        BinaryPrimitives.WriteInt32BigEndian(rest, 1 + frame.Length);
        rest[LengthBytes] = LoginMessage.FrameMark;
        frame.CopyTo(rest[(LengthBytes + 1)..]);
        return [packet];
    }

    /// <summary>Returns the messages of a packet, or the bytes themselves if they are no packet. A malformed packet has no messages.</summary>
    public static List<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Span is not [FirstByte, ..]) return [bytes];
        if (bytes.Length > BytesMax) return [];
        List<ReadOnlyMemory<byte>> messages = [];
        var rest = bytes[1..];
        while (!rest.IsEmpty)
        {
            if (!BinaryPrimitives.TryReadInt32BigEndian(rest.Span, out int length) || length <= 0 || length > rest.Length - LengthBytes) return [];
            messages.Add(rest.Slice(LengthBytes, length));
            rest = rest[(LengthBytes + length)..];
            if (messages[^1].Span[0] == LoginMessage.FrameMark && !rest.IsEmpty) return [];
        }
        return messages;
    }

    /// <summary>The maximum size of a packet. Larger messages go singly, because joining them would save little.</summary>
    public const int BytesMax = 52 << 10;

    private const byte FirstByte = 3;
    private const int LengthBytes = 4;
}
