namespace Hhs.Protocols.Handshake;

/// <summary>Input of a handshake.</summary>
[EditorBrowsable(Never)] public abstract record HandshakeInput
{
    private HandshakeInput() { }   // closed: an input is one of those below

    /// <summary>The time armed by <see cref="HandshakeEffect.ArmDeadline"/> is over.</summary>
    public sealed record DeadlinePassed : HandshakeInput;

    /// <summary>A transport message came. The bytes are not kept after the step.</summary>
    /// <param name="Bytes">The whole message.</param>
    public sealed record FrameArrived(ReadOnlyMemory<byte> Bytes) : HandshakeInput;
}
