namespace Hhs.Protocols;

/// <summary>The state of a topic negotiation. <see cref="ITopicNegotiation"/> returns each state, and the caller stores it.</summary>
internal closed record NegotiationState
{
    /// <summary>The initiator has requested a topic, and waits for the response.</summary>
    public sealed record AwaitingAnswer : NegotiationState;

    /// <summary>The responder waits for the peer to request a topic.</summary>
    public sealed record AwaitingInterest : NegotiationState;

    /// <summary>The responder waits for its caller to decide whether the peer may sync the topic.</summary>
    public sealed record AwaitingVerdict(string Topic) : NegotiationState;

    /// <summary>The negotiation has failed. Further inputs are ignored.</summary>
    public sealed record Closed : NegotiationState;

    /// <summary>Both sides have agreed on a topic. Further frames belong to the open session.</summary>
    public sealed record Open : NegotiationState;
}

/// <summary>An event for a topic negotiation to process.</summary>
internal closed record NegotiationInput
{
    /// <summary>The deadline that was set by <see cref="NegotiationEffect.ArmDeadline"/> has passed.</summary>
    public sealed record DeadlinePassed : NegotiationInput;

    /// <summary>The caller's decision in response to <see cref="NegotiationEffect.AskVerdict"/>.</summary>
    public sealed record Decided(bool Accept) : NegotiationInput;

    /// <summary>A frame has arrived on the secure channel.</summary>
    public sealed record FrameArrived(MuxFrame Frame) : NegotiationInput;
}

/// <summary>An action that a negotiation asks its caller to carry out. The caller must keep the order of the effects.</summary>
internal closed record NegotiationEffect
{
    /// <summary>Sets a timer. When it fires, the caller passes in <see cref="NegotiationInput.DeadlinePassed"/>.</summary>
    public sealed record ArmDeadline(TimeSpan After) : NegotiationEffect;

    /// <summary>Asks whether the peer may sync the topic. The caller responds with <see cref="NegotiationInput.Decided"/>.</summary>
    public sealed record AskVerdict(string Topic) : NegotiationEffect;

    /// <summary>Closes the connection.</summary>
    /// <param name="Why">The reason.</param>
    public sealed record CloseTransport(Reject Why) : NegotiationEffect;

    /// <summary>Reports that the connection is open, with this first topic. The caller cancels the deadline.</summary>
    public sealed record Opened(string Topic) : NegotiationEffect;

    /// <summary>Sends a frame on the secure channel.</summary>
    public sealed record SendFrame(MuxFrame Frame) : NegotiationEffect;
}

/// <summary>The result of one step of a topic negotiation.</summary>
/// <param name="Next">The state to pass to the next step.</param>
/// <param name="Effects">The effects that the caller must carry out in order.</param>
internal sealed record NegotiationStep(NegotiationState Next, IReadOnlyList<NegotiationEffect> Effects)
{
    internal NegotiationStep(NegotiationState next, params NegotiationEffect[] effects) : this(next, (IReadOnlyList<NegotiationEffect>)effects) { }

    internal static NegotiationStep Close(RejectCode code, string detail) =>
        new(new NegotiationState.Closed(), new NegotiationEffect.CloseTransport(new(code, detail)));
}

/// <summary>One side of the negotiation of a first topic on a new secure channel. The connection stays open only if both sides agree.</summary>
/// <remarks>Later topic requests are handled by the open session. Source: docs/protocol/topics.md.</remarks>
internal interface ITopicNegotiation
{
    /// <summary>Returns the first step. Call it once the secure channel is established.</summary>
    NegotiationStep Start();

    /// <summary>Processes an input, and returns the next state and its effects. Data from a peer never causes an exception.</summary>
    NegotiationStep Advance(NegotiationState state, NegotiationInput input);
}
