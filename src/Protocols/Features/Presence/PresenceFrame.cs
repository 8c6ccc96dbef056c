using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>A presence frame, which carries the states of some sessions of one object.</summary>
/// <remarks>
/// Format: the object's id (32 bytes), then one or more states: session (16), timestamp (6), age (1), length (2), value. Numbers are big-endian.
/// Source: docs/protocol/presence.md.
/// </remarks>
internal sealed record PresenceFrame(ContentHash Object, IReadOnlyList<PresenceState> States)
{
    /// <summary>
    /// Parses a received frame. Returns false and the reason if the frame is invalid, and never throws. The values are slices of the input.
    /// </summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out PresenceFrame? frame, out Reject why)
    {
        frame = null;
        if (bytes.Length > PresenceLimits.FrameBytesMax) return Reject.Refuse(RejectCode.OverLimit, "a presence frame is too long", out why);
        if (bytes.Length <= HeadBytes) return Reject.Refuse(RejectCode.Malformed, "a presence frame has no state", out why);
        var states = new List<PresenceState>();
        for (var rest = bytes[HeadBytes..]; !rest.IsEmpty; rest = rest[states[^1].Length..])
        {
            var head = rest.Span;
            if (head.Length < PresenceState.HeadBytes) return Reject.Refuse(RejectCode.Malformed, "a presence state is truncated", out why);
            int length = BinaryPrimitives.ReadUInt16BigEndian(head[LengthAt..]);
            if (length > PresenceLimits.ValueBytesMax) return Reject.Refuse(RejectCode.OverLimit, "a presence value is too long", out why);
            if (head.Length < PresenceState.HeadBytes + length) return Reject.Refuse(RejectCode.Malformed, "a presence value is truncated", out why);
            long when = (long)(BinaryPrimitives.ReadUInt64BigEndian(head[PresenceSession.Length..]) >> 16);
            states.Add(new(PresenceSession.Read(head), when, head[AgeAt], rest.Slice(PresenceState.HeadBytes, length)));
        }
        (frame, why) = (new(ContentHash.FromDigest(bytes.Span[..HeadBytes]), states), default);
        return true;
    }

    public byte[] Write()
    {
        byte[] bytes = new byte[HeadBytes + States.Sum(state => state.Length)];
        Object.CopyTo(bytes.AsSpan(0, HeadBytes));
        var rest = bytes.AsSpan(HeadBytes);
        foreach (var state in States)
        {
            WriteName(state.Session, state.When, rest);
            rest[AgeAt] = state.Age;
            BinaryPrimitives.WriteUInt16BigEndian(rest[LengthAt..], (ushort)state.Value.Length);
            state.Value.Span.CopyTo(rest[PresenceState.HeadBytes..]);
            rest = rest[state.Length..];
        }
        return bytes;
    }

    /// <summary>
    /// Returns a presence state's session id and timestamp, encoded as in a frame.
    /// Encryption authenticates these bytes with the value, so the value cannot be reused with another session or timestamp.
    /// </summary>
    public static byte[] NameOf(PresenceSession session, long when)
    {
        byte[] name = new byte[AgeAt];
        WriteName(session, when, name);
        return name;
    }

    private static void WriteName(PresenceSession session, long when, Span<byte> to)
    {
        session.Write(to);
        BinaryPrimitives.WriteUInt16BigEndian(to[PresenceSession.Length..], (ushort)(when >> 32));
        BinaryPrimitives.WriteUInt32BigEndian(to[(PresenceSession.Length + 2)..], (uint)when);
    }

    public const int HeadBytes = ContentHash.SizeBytes;

    private const int AgeAt = PresenceSession.Length + 6, LengthAt = AgeAt + 1;
}

/// <summary>The state of one session in a presence frame.</summary>
/// <param name="Session">The session.</param>
/// <param name="When">The timestamp, in milliseconds since 1970. It only orders the states of one session, so clocks need not agree.</param>
/// <param name="Age">The seconds since the state was published, as estimated by the sender.</param>
/// <param name="Value">A JSON map, encrypted in private objects. Empty means that the session has left.</param>
internal readonly record struct PresenceState(PresenceSession Session, long When, byte Age, ReadOnlyMemory<byte> Value)
{
    public int Length => HeadBytes + Value.Length;

    public const int HeadBytes = PresenceSession.Length + 9;
}

/// <summary>The id of a presence session: 16 random bytes. Each web page or object handle that publishes its presence has its own session.</summary>
internal readonly record struct PresenceSession(ulong High, ulong Low)
{
    public static PresenceSession Make(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[Length];
        random.Fill(bytes);
        return Read(bytes);
    }

    public static PresenceSession Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]));

    public void Write(Span<byte> to)
    {
        BinaryPrimitives.WriteUInt64BigEndian(to, High);
        BinaryPrimitives.WriteUInt64BigEndian(to[8..], Low);
    }

    public override string ToString() => $"{High:x16}{Low:x16}";

    public const int Length = 16;
}
