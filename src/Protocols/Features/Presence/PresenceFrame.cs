using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Presence;

/// <summary>Presence frame: states of some sessions of one object.</summary>
/// <remarks>
/// Shape: the object's id (32 bytes), then one state or more: session (16), when (6), age (1), length (2), value. Numbers are big-endian.
/// Source: docs/protocol/presence.md.
/// </remarks>
internal sealed record PresenceFrame(ContentHash Object, IReadOnlyList<PresenceState> States)
{
    /// <summary>Reads what a peer sent. Never throws. The values are slices of the bytes.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out PresenceFrame? frame, out Reject why)
    {
        frame = null;
        if (bytes.Length > PresenceLimits.FrameBytesMax) return Reject.Refuse(RejectCode.OverLimit, "a presence frame is too long", out why);
        if (bytes.Length <= HeadBytes) return Reject.Refuse(RejectCode.Malformed, "a presence frame has no state", out why);
        var states = new List<PresenceState>();
        for (var rest = bytes[HeadBytes..]; !rest.IsEmpty; rest = rest[states[^1].Length..])
        {
            var head = rest.Span;
            if (head.Length < PresenceState.HeadBytes) return Reject.Refuse(RejectCode.Malformed, "a state of presence is truncated", out why);
            int length = BinaryPrimitives.ReadUInt16BigEndian(head[LengthAt..]);
            if (length > PresenceLimits.ValueBytesMax) return Reject.Refuse(RejectCode.OverLimit, "a value of presence is too long", out why);
            if (head.Length < PresenceState.HeadBytes + length) return Reject.Refuse(RejectCode.Malformed, "a value of presence is truncated", out why);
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

    /// <summary>Session and time of a state, as a frame has them. A sealed value is bound to these.</summary>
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

/// <summary>State of a session, as a frame has it.</summary>
/// <param name="Session">Whose it is.</param>
/// <param name="When">When it was said, in milliseconds since 1970. It only orders the states of one session, so clocks need not agree.</param>
/// <param name="Age">Seconds since then, as far as the sender knows.</param>
/// <param name="Value">A map in JSON, sealed in private objects; empty for "gone".</param>
internal readonly record struct PresenceState(PresenceSession Session, long When, byte Age, ReadOnlyMemory<byte> Value)
{
    public int Length => HeadBytes + Value.Length;

    public const int HeadBytes = PresenceSession.Length + 9;
}

/// <summary>Session of presence: 16 random bytes for each page or handle that shows itself.</summary>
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
