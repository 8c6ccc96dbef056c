using System.Buffers.Binary;

namespace Hhs.Protocols;

/// <summary>One side of a group's conversation with one peer. It begins again whenever either side may have lost a message.</summary>
/// <remarks>
/// A topic stays joined while an object is loaded again or moves in a cluster, so the session cannot tell the peer of such a loss.
/// Instead, each side picks a random token for each new link. Its greeting has that token, and echoes the last token that it has heard.
/// Data counts only after an echo of the own token, because earlier data was meant for an earlier link.
/// Source: docs/protocol/topics.md#groups.
/// </remarks>
internal sealed class GroupLink(KeyId key, IRandomSource random)
{
    private readonly ulong _token = NewToken(random);
    private ulong _peerToken;
    private bool _isEchoed;

    /// <summary>The meaning of a received message.</summary>
    public enum Step
    {
        Nothing,

        /// <summary>The peer has a new link. Send it the <see cref="Greeting"/>, and then begin the conversation.</summary>
        Begin,

        /// <summary>The message has data for the group, after <see cref="HeaderBytes"/>.</summary>
        Deliver,
    }

    public KeyId Key => key;

    /// <summary>True if the peer has greeted, so that data may be sent.</summary>
    public bool HasBegun => _peerToken != 0;

    public byte[] Greeting()
    {
        byte[] message = [GroupMessage.FirstByte, GroupMessage.Greeting, .. new byte[2 * sizeof(ulong)]];
        BinaryPrimitives.WriteUInt64BigEndian(message.AsSpan(HeaderBytes), _token);
        BinaryPrimitives.WriteUInt64BigEndian(message.AsSpan(HeaderBytes + sizeof(ulong)), _peerToken);
        return message;
    }

    /// <summary>Reads an untrusted message. Unknown kinds and further bytes of a greeting are ignored, so that later releases can add them.</summary>
    public Step Read(ReadOnlySpan<byte> message)
    {
        if (message is [_, GroupMessage.Data, ..]) return _isEchoed ? Step.Deliver : Step.Nothing;
        if (message is not [_, GroupMessage.Greeting, .. var tokens] || tokens.Length < 2 * sizeof(ulong)) return Step.Nothing;
        ulong peerToken = BinaryPrimitives.ReadUInt64BigEndian(tokens);
        if (peerToken == 0) return Step.Nothing;
        _isEchoed = BinaryPrimitives.ReadUInt64BigEndian(tokens[sizeof(ulong)..]) == _token;
        if (peerToken == _peerToken) return Step.Nothing;
        _peerToken = peerToken;
        return Step.Begin;
    }

    /// <summary>Returns the message that carries data.</summary>
    public static byte[] Wrap(ReadOnlySpan<byte> data) => [GroupMessage.FirstByte, GroupMessage.Data, .. data];

    // Zero means "no token".
    private static ulong NewToken(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        random.Fill(bytes);
        return BinaryPrimitives.ReadUInt64BigEndian(bytes) | 1;
    }

    public const int HeaderBytes = 2;
}
