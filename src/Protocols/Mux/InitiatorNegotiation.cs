namespace Hhs.Protocols;

/// <summary>Topic negotiation for the side that dialled. It requests one topic, and the next frame must accept or reject that topic.</summary>
/// <param name="topic">The topic to request.</param>
internal sealed class InitiatorNegotiation(string topic) : ITopicNegotiation
{
    /// <summary>Requests the topic, and sets the deadline for the response.</summary>
    public NegotiationStep Start() => new(
        new NegotiationState.AwaitingAnswer(), new NegotiationEffect.SendFrame(new MuxFrame.Interest(topic)),
        new NegotiationEffect.ArmDeadline(NegotiationLimits.Deadline));

    /// <inheritdoc/>
    public NegotiationStep Advance(NegotiationState state, NegotiationInput input) => (state, input) switch
    {
        (NegotiationState.AwaitingAnswer, NegotiationInput.FrameArrived f) => OnAnswer(f.Frame),
        (NegotiationState.AwaitingAnswer, NegotiationInput.DeadlinePassed) =>
            NegotiationStep.Close(RejectCode.TimedOut, "no answer to the topic request"),
        (NegotiationState.Open, NegotiationInput.DeadlinePassed) => new(state),   // A late timer is harmless.
        (NegotiationState.Closed, _) => new(state),
        _ => NegotiationStep.Close(RejectCode.UnexpectedMessage, $"in {state.GetType().Name}"),
    };

    private NegotiationStep OnAnswer(MuxFrame frame) => frame switch
    {
        MuxFrame.Accept(var accepted) when accepted == topic =>
            new(new NegotiationState.Open(), new NegotiationEffect.Opened(topic)),
        MuxFrame.Reject(var rejected) when rejected == topic => NegotiationStep.Close(RejectCode.Declined, "the topic was rejected"),
        _ => NegotiationStep.Close(RejectCode.UnexpectedMessage, "the next frame did not answer the topic request"),
    };
}
