namespace Hhs.Protocols;

/// <summary>An event that drives a handshake: a received message or a timeout.</summary>
internal closed record HandshakeInput
{
    /// <summary>The timer that <see cref="HandshakeEffect.ArmDeadline"/> started has fired.</summary>
    public sealed record DeadlinePassed : HandshakeInput;

    /// <summary>A transport message has arrived. The handshake holds no reference to the bytes after the step.</summary>
    /// <param name="Bytes">The whole message.</param>
    public sealed record FrameArrived(ReadOnlyMemory<byte> Bytes) : HandshakeInput;
}
