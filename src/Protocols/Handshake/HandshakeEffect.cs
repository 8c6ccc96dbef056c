using Hhs.Model;
using Hhs.Protocols.Channel;

namespace Hhs.Protocols.Handshake;

/// <summary>Instruction of a handshake to its caller, who carries them out in the order given.</summary>
[EditorBrowsable(Never)] public abstract record HandshakeEffect
{
    private HandshakeEffect() { }   // closed: an effect is one of those below

    /// <summary>Come back with <see cref="HandshakeInput.DeadlinePassed"/> after that time.</summary>
    public sealed record ArmDeadline(TimeSpan After) : HandshakeEffect;

    /// <summary>Close the connection; nothing more is sent.</summary>
    /// <param name="Why">Whose fault it is and what it was.</param>
    public sealed record CloseTransport(Reject Why) : HandshakeEffect;

    /// <summary>The peer is known: open a channel with these keys, disarm the deadline, give later frames to the channel.</summary>
    /// <param name="Remote">Who is there.</param>
    /// <param name="Keys">Keys of the channel.</param>
    /// <param name="SendNoEarlierThan">
    /// How long to keep back the first frame of our own, counted from now; zero except for an initiator whose peer may be the original.
    /// </param>
    public sealed record Establish(VerifiedPeer Remote, ChannelKeys Keys, TimeSpan SendNoEarlierThan) : HandshakeEffect;

    /// <summary>Send one transport message, as it is.</summary>
    public sealed record SendFrame(ReadOnlyMemory<byte> Bytes) : HandshakeEffect;
}
