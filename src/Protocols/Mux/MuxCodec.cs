using System.Buffers.Binary;
using System.Diagnostics;
using System.Text;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>Encodes and decodes <see cref="MuxFrame"/> values, which multiplex topics over one connection.</summary>
/// <remarks>
/// <para>
/// Topic data is <c>0x01 || u16 length || topic || payload</c>. A control frame is <c>0x02 || kind || content</c>.
/// The kinds 0x01 (interest), 0x02 (accept) and 0x03 (reject) contain a topic.
/// </para>
/// <para>
/// Hhs.Actors nodes also use these kinds: 0x10 (hello: 16 bytes, then a byte each for features, rank and version), 0x11 and 0x12 (ping and pong:
/// a u64), 0x13 (introduction), 0x14 (relay has no capacity: a limit, then a topic) and 0x15 (presence).
/// A device and its login server add 0x16 (bundle), 0x17 (join) and 0x18 (log).
/// Extra bytes after a hello, ping, pong or introduction are ignored, so that fields can be added.
/// </para>
/// <para>
/// Topics are decoded as browsers decode UTF-8: a leading byte order mark is removed, and invalid bytes become U+FFFD. Source: docs/protocol/topics.md.
/// </para>
/// </remarks>
internal static class MuxCodec
{
    /// <summary>The maximum length of a topic in UTF-8 bytes, as limited by its length field. A control frame with a longer topic is dropped.</summary>
    public const int TopicBytesMax = ushort.MaxValue;

    /// <summary>Decodes a frame from a peer. Never throws: invalid bytes result in <see cref="MuxFrame.Dropped"/>.</summary>
    public static MuxFrame Read(ReadOnlyMemory<byte> frame)
    {
        var bytes = frame.Span;
        if (bytes.IsEmpty) return Empty;
        return bytes[0] switch
        {
            DataType => ReadData(frame),
            ControlType when bytes.Length > 1 && bytes[1] == IntroduceSub => new MuxFrame.Introduce(frame[2..]),
            ControlType when bytes.Length > 1 && bytes[1] == PresenceSub => new MuxFrame.Presence(frame[2..]),
            ControlType when bytes.Length > 1 && bytes[1] == BundleSub => ReadBundle(frame[2..]),
            ControlType when bytes.Length > 1 && bytes[1] == LogSub => ReadLog(frame[1..]),
            ControlType => ReadControl(bytes[1..]),
            _ => UnknownType,
        };
    }

    /// <summary>Encodes a frame into a new array.</summary>
    /// <exception cref="ArgumentException">The topic is too long, or the frame is a <see cref="MuxFrame.Dropped"/>.</exception>
    public static byte[] Write(MuxFrame frame)
    {
        switch (frame)
        {
            case MuxFrame.Accept(var topic): return WriteControl(AcceptSub, topic);
            case MuxFrame.Bundle(var frames): return WriteBundle(frames, spareBytes: 0);
            case MuxFrame.Dropped: throw new ArgumentException("a dropped frame has no bytes", nameof(frame));
            case MuxFrame.Hello m:
                byte[] hello = [ControlType, HelloSub, .. new byte[NodeInstance.Length], AbilitiesOf(m), (byte)m.Rank, m.Version];
                m.Instance.Write(hello.AsSpan(2));
                return hello;
            case MuxFrame.Introduce(var encoded): return [ControlType, IntroduceSub, .. encoded.Span];
            case MuxFrame.Interest(var topic): return WriteControl(InterestSub, topic);
            case MuxFrame.Join(var topic, var heads):
                return [ControlType, JoinSub, (byte)heads.Count, .. heads.SelectMany(head => head.ToBytes()), .. Encoding.UTF8.GetBytes(topic)];
            case MuxFrame.Log(var topic, var message): return WriteLog(topic, message.Span);
            case MuxFrame.NoRoom(var topic, var limit): return [ControlType, NoRoomSub, (byte)limit, .. Encoding.UTF8.GetBytes(topic)];
            case MuxFrame.Ping(var number): return WriteNumber(PingSub, number);
            case MuxFrame.Pong(var number): return WriteNumber(PongSub, number);
            case MuxFrame.Presence(var encoded): return [ControlType, PresenceSub, .. encoded.Span];
            case MuxFrame.Reject(var topic): return WriteControl(RejectSub, topic);
            case MuxFrame.TopicData(var topic, var payload):
                var bytes = new byte[DataLength(topic, payload.Length)];
                WriteData(topic, payload.Span, bytes);
                return bytes;
            default: throw new UnreachableException(frame.GetType().Name);
        }
    }

    /// <summary>Returns the length in bytes of a topic-data frame.</summary>
    public static int DataLength(string topic, int payloadLength) => 3 + Encoding.UTF8.GetByteCount(topic) + payloadLength;

    /// <summary>Writes a topic-data frame to the start of a buffer. The buffer may be longer, so that the frame can be encrypted in place.</summary>
    /// <returns>The length of the frame in bytes.</returns>
    /// <exception cref="ArgumentException">The topic is too long, or the buffer is too short.</exception>
    public static int WriteData(string topic, ReadOnlySpan<byte> payload, Span<byte> to)
    {
        int topicLength = LengthOf(topic), length = 3 + topicLength + payload.Length;
        if (to.Length < length) throw new ArgumentException($"the frame takes {length} bytes", nameof(to));
        to[0] = DataType;
        BinaryPrimitives.WriteUInt16BigEndian(to[1..], (ushort)topicLength);
        Encoding.UTF8.GetBytes(topic, to[3..]);
        payload.CopyTo(to[(3 + topicLength)..]);
        return length;
    }

    /// <summary>Encodes a <see cref="MuxFrame.Bundle"/> into a new array, which ends with spare bytes so that it can be encrypted in place.</summary>
    internal static byte[] WriteBundle(IReadOnlyList<ReadOnlyMemory<byte>> frames, int spareBytes)
    {
        int length = 2;
        foreach (var frame in frames) length += Varint.LengthOf(frame.Length) + frame.Length;
        byte[] bytes = new byte[length + spareBytes];
        (bytes[0], bytes[1]) = (ControlType, BundleSub);
        int at = 2;
        foreach (var frame in frames)
        {
            at += Varint.Write(frame.Length, bytes.AsSpan(at));
            frame.Span.CopyTo(bytes.AsSpan(at));
            at += frame.Length;
        }
        return bytes;
    }

    private static MuxFrame ReadBundle(ReadOnlyMemory<byte> content)
    {
        var frames = new List<ReadOnlyMemory<byte>>();
        for (int at = 0; at < content.Length;)
        {
            if (frames.Count == MuxFrame.Bundle.CountMax) return LongBundle;
            if (!Varint.TryRead(content.Span, ref at, out long length) || length > content.Length - at) return TruncatedControl;
            frames.Add(content.Slice(at, (int)length));
            at += (int)length;
        }
        return new MuxFrame.Bundle(frames);
    }

    // From its kind on, a log frame has the layout of topic data.
    private static MuxFrame ReadLog(ReadOnlyMemory<byte> control) =>
        ReadData(control) is MuxFrame.TopicData(var topic, var message) ? new MuxFrame.Log(topic, message) : TruncatedControl;

    private static byte[] WriteLog(string topic, ReadOnlySpan<byte> message)
    {
        byte[] bytes = new byte[1 + DataLength(topic, message.Length)];
        WriteData(topic, message, bytes.AsSpan(1));
        (bytes[0], bytes[1]) = (ControlType, LogSub);
        return bytes;
    }

    private static MuxFrame ReadJoin(int headCount, ReadOnlySpan<byte> rest)
    {
        if (headCount > MuxFrame.Join.HeadsMax) return ManyHeads;
        if (rest.Length < headCount * ContentHash.SizeBytes) return TruncatedControl;
        var heads = new ContentHash[headCount];
        for (int i = 0; i < headCount; i++) heads[i] = ContentHash.FromDigest(rest.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes));
        return new MuxFrame.Join(BrowserUtf8.Decode(rest[(headCount * ContentHash.SizeBytes)..]), Position.Of(heads));
    }

    private static MuxFrame ReadData(ReadOnlyMemory<byte> frame)
    {
        var bytes = frame.Span;
        if (bytes.Length < 3) return TruncatedHeader;
        int end = 3 + BinaryPrimitives.ReadUInt16BigEndian(bytes[1..]);
        if (bytes.Length < end) return TruncatedTopic;
        return new MuxFrame.TopicData(BrowserUtf8.Decode(bytes[3..end]), frame[end..]);
    }

    private static MuxFrame ReadControl(ReadOnlySpan<byte> control)
    {
        if (control.IsEmpty) return EmptyControl;
        if (control.Length - 1 > TopicBytesMax) return LongTopic;
        return control[0] switch
        {
            InterestSub => new MuxFrame.Interest(BrowserUtf8.Decode(control[1..])),
            AcceptSub => new MuxFrame.Accept(BrowserUtf8.Decode(control[1..])),
            RejectSub => new MuxFrame.Reject(BrowserUtf8.Decode(control[1..])),
            HelloSub when control.Length > NodeInstance.Length => ReadHello(control[1..]),
            PingSub when control.Length > sizeof(ulong) => new MuxFrame.Ping(BinaryPrimitives.ReadUInt64BigEndian(control[1..])),
            PongSub when control.Length > sizeof(ulong) => new MuxFrame.Pong(BinaryPrimitives.ReadUInt64BigEndian(control[1..])),
            NoRoomSub when control.Length > 1 => new MuxFrame.NoRoom(BrowserUtf8.Decode(control[2..]), LimitOf(control[1])),
            JoinSub when control.Length > 1 => ReadJoin(control[1], control[2..]),
            HelloSub or PingSub or PongSub or NoRoomSub or JoinSub => TruncatedControl,
            _ => UnknownControl,
        };
    }

    private static RelayLimit LimitOf(byte number) => Enum.IsDefined((RelayLimit)number) ? (RelayLimit)number : RelayLimit.Other;

    private static MuxFrame.Hello ReadHello(ReadOnlySpan<byte> hello)
    {
        var instance = NodeInstance.Read(hello);
        if (hello[NodeInstance.Length..] is not [var abilities, var rank, var version, ..]) return new(instance) { Version = 0 };
        return new(instance)
        {
            TakesEntries = (abilities & TakesEntries) != 0,
            TakesIntroductions = (abilities & TakesIntroductions) != 0,
            TakesPresence = (abilities & TakesPresence) != 0,
            TakesJoins = (abilities & TakesJoins) != 0,
            Rank = (CopyRank)(rank & RankBits),
            Version = version,
        };
    }

    private static byte AbilitiesOf(MuxFrame.Hello hello) => (byte)(
        (hello.TakesEntries ? TakesEntries : 0)
        | (hello.TakesIntroductions ? TakesIntroductions : 0)
        | (hello.TakesPresence ? TakesPresence : 0)
        | (hello.TakesJoins ? TakesJoins : 0));

    private static byte[] WriteControl(byte sub, string topic)
    {
        var bytes = new byte[2 + LengthOf(topic)];
        bytes[0] = ControlType;
        bytes[1] = sub;
        Encoding.UTF8.GetBytes(topic, bytes.AsSpan(2));
        return bytes;
    }

    private static byte[] WriteNumber(byte sub, ulong number)
    {
        var bytes = new byte[2 + sizeof(ulong)];
        bytes[0] = ControlType;
        bytes[1] = sub;
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(2), number);
        return bytes;
    }

    // Throws for an overlong topic. The TypeScript version writes the length modulo 65536 instead, which corrupts the frame.
    private static int LengthOf(string topic)
    {
        int length = Encoding.UTF8.GetByteCount(topic);
        if (length > TopicBytesMax) throw new ArgumentException($"a topic has at most {TopicBytesMax} bytes", nameof(topic));
        return length;
    }

    private const byte DataType = 1, ControlType = 2;
    private const byte InterestSub = 1, AcceptSub = 2, RejectSub = 3, HelloSub = 0x10, PingSub = 0x11, PongSub = 0x12, IntroduceSub = 0x13, NoRoomSub = 0x14;
    private const byte PresenceSub = 0x15, BundleSub = 0x16, JoinSub = 0x17, LogSub = 0x18;
    private const byte TakesEntries = 1, TakesIntroductions = 2, TakesPresence = 4, TakesJoins = 8;
    private const byte RankBits = 3;

    private static readonly MuxFrame.Dropped
        Empty = new("empty frame"), UnknownType = new("unknown frame type"),
        TruncatedHeader = new("truncated topic header"), TruncatedTopic = new("truncated topic"),
        EmptyControl = new("empty control frame"), UnknownControl = new("unknown control frame"),
        TruncatedControl = new("truncated control frame"), LongTopic = new("topic too long"),
        LongBundle = new("too many frames in a bundle"), ManyHeads = new("too many heads in a join");
}
