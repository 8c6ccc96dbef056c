namespace Hhs.Protocols;

/// <summary>Topic negotiation for the side that accepted the connection. It waits for one topic request, and asks its caller to decide.</summary>
internal sealed class ResponderNegotiation : ITopicNegotiation
{
    /// <summary>Starts to wait for the topic request, and sets the deadline.</summary>
    public NegotiationStep Start() =>
        new(new NegotiationState.AwaitingInterest(), new NegotiationEffect.ArmDeadline(NegotiationLimits.Deadline));

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The input is a decision that was not requested.</exception>
    public NegotiationStep Advance(NegotiationState state, NegotiationInput input) => (state, input) switch
    {
        (NegotiationState.AwaitingInterest, NegotiationInput.FrameArrived { Frame: MuxFrame.Interest(var topic) }) =>
            new(new NegotiationState.AwaitingVerdict(topic), new NegotiationEffect.AskVerdict(topic)),
        (NegotiationState.AwaitingInterest, NegotiationInput.FrameArrived) =>
            NegotiationStep.Close(RejectCode.UnexpectedMessage, "the first frame is not a topic request"),
        (NegotiationState.AwaitingVerdict s, NegotiationInput.Decided { Accept: true }) => new(
            new NegotiationState.Open(),
            new NegotiationEffect.SendFrame(new MuxFrame.Accept(s.Topic)), new NegotiationEffect.Opened(s.Topic)),
        (NegotiationState.AwaitingVerdict s, NegotiationInput.Decided) => new(
            new NegotiationState.Closed(), new NegotiationEffect.SendFrame(new MuxFrame.Reject(s.Topic)),
            new NegotiationEffect.CloseTransport(new(RejectCode.Declined, "the topic was rejected"))),
        (NegotiationState.AwaitingInterest, NegotiationInput.DeadlinePassed) => NegotiationStep.Close(RejectCode.TimedOut, "the peer requested no topic"),
        (NegotiationState.AwaitingVerdict, NegotiationInput.DeadlinePassed) =>
            NegotiationStep.Close(RejectCode.TimedOut, "the topic request was not decided in time"),
        (NegotiationState.Open, NegotiationInput.DeadlinePassed) => new(state),   // A late timer is harmless.
        (NegotiationState.Closed, _) => new(state),
        (_, NegotiationInput.Decided) => throw new ArgumentException($"no decision is expected in state {state.GetType().Name}", nameof(input)),
        _ => NegotiationStep.Close(RejectCode.UnexpectedMessage, $"in {state.GetType().Name}"),
    };
}
