using Hhs.Model;

namespace Hhs.Protocols.Handshake;

/// <summary>The outcome of one step.</summary>
/// <param name="Next">State to go on from.</param>
/// <param name="Effects">What to do, in this order.</param>
[EditorBrowsable(Never)] public sealed record HandshakeStep(HandshakeState Next, IReadOnlyList<HandshakeEffect> Effects)
{
    internal HandshakeStep(HandshakeState next, params HandshakeEffect[] effects) : this(next, (IReadOnlyList<HandshakeEffect>)effects) { }

    internal static HandshakeStep Close(Reject why) => new(new HandshakeState.Closed(), new HandshakeEffect.CloseTransport(why));

    internal static HandshakeStep Close(RejectCode code, string detail) => Close(new Reject(code, detail));
}

/// <summary>One side of the handshake. No clock, socket or thread in here; the caller carries out the effects.</summary>
/// <remarks>
/// Frames are given in the order of arrival, each step's effects carried out before the next frame: then a frame that came
/// glued to message 3 is not lost, as it is in the original. Source: docs/protocol/handshake.md.
/// </remarks>
[EditorBrowsable(Never)] public interface IHandshake
{
    /// <summary>The first step, once the transport is open.</summary>
    HandshakeStep Start();

    /// <summary>Reacts to an input. Never throws on what a peer sent.</summary>
    HandshakeStep Advance(HandshakeState state, HandshakeInput input);
}
