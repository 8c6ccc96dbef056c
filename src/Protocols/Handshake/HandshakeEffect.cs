namespace Hhs.Protocols;

/// <summary>An action that a handshake asks its caller to perform. The caller performs the effects in the given order.</summary>
internal closed record HandshakeEffect
{
    /// <summary>Start a timer, and pass <see cref="HandshakeInput.DeadlinePassed"/> to the handshake when the timer fires.</summary>
    public sealed record ArmDeadline(TimeSpan After) : HandshakeEffect;

    /// <summary>Close the connection without sending anything more.</summary>
    /// <param name="Why">The reason why the handshake failed.</param>
    public sealed record CloseTransport(Reject Why) : HandshakeEffect;

    /// <summary>The peer is authenticated. Create a secure channel with these keys, cancel the deadline, and pass later frames to the channel.</summary>
    /// <param name="Remote">The authenticated peer.</param>
    /// <param name="Keys">The keys of the channel.</param>
    public sealed record Establish(VerifiedPeer Remote, ChannelKeys Keys) : HandshakeEffect;

    /// <summary>Send these bytes unchanged as one transport message.</summary>
    public sealed record SendFrame(ReadOnlyMemory<byte> Bytes) : HandshakeEffect;
}
