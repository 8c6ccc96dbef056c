namespace Hhs.Protocols;

/// <summary>The result of one step of a handshake.</summary>
/// <param name="Next">The state to pass to the next step.</param>
/// <param name="Effects">The actions that the caller must perform, in this order.</param>
internal sealed record HandshakeStep(HandshakeState Next, IReadOnlyList<HandshakeEffect> Effects)
{
    internal HandshakeStep(HandshakeState next, params HandshakeEffect[] effects) : this(next, (IReadOnlyList<HandshakeEffect>)effects) { }

    internal static HandshakeStep Close(Reject why) => new(new HandshakeState.Closed(), new HandshakeEffect.CloseTransport(why));

    internal static HandshakeStep Close(RejectCode code, string detail) => Close(new Reject(code, detail));
}

/// <summary>State machine for one side of the handshake. It uses no clock, socket or thread; the caller performs the effects.</summary>
/// <remarks>
/// Pass frames in the order of arrival, and perform each step's effects before passing the next frame.
/// This ensures that a frame which arrives together with the last handshake message is not lost.
/// The TypeScript implementation loses such a frame. Source: docs/protocol/handshake.md.
/// </remarks>
internal interface IHandshake
{
    /// <summary>Returns the first step. Call this once the transport is open.</summary>
    HandshakeStep Start();

    /// <summary>Handles an input and returns the next state and the effects. Invalid data from the peer never causes an exception.</summary>
    HandshakeStep Advance(HandshakeState state, HandshakeInput input);
}
