using Hhs.Model;

namespace Hhs.Protocols.Tests.Mux;

public class TopicNegotiationTests
{
    private static readonly NegotiationInput Deadline = new NegotiationInput.DeadlinePassed();

    private static NegotiationInput Frame(MuxFrame frame) => new NegotiationInput.FrameArrived(frame);

    private static NegotiationEffect.CloseTransport Closing(NegotiationStep step)
    {
        Assert.IsType<NegotiationState.Closed>(step.Next);
        return Assert.IsType<NegotiationEffect.CloseTransport>(step.Effects[^1]);
    }

    [Fact]
    public void A_sync_request_frame_and_an_accept_frame_open_the_object_on_both_sides_of_a_connection()
    {
        var initiator = new InitiatorNegotiation("T");
        var responder = new ResponderNegotiation();
        NegotiationStep here = initiator.Start(), there = responder.Start();
        var interest = Assert.IsType<NegotiationEffect.SendFrame>(here.Effects[0]).Frame;
        there = responder.Advance(there.Next, Frame(interest));
        Assert.Equal([new NegotiationEffect.AskVerdict("T")], there.Effects);
        there = responder.Advance(there.Next, new NegotiationInput.Decided(true));
        Assert.Equal([new NegotiationEffect.SendFrame(new MuxFrame.Accept("T")), new NegotiationEffect.Opened("T")], there.Effects);
        here = initiator.Advance(here.Next, Frame(new MuxFrame.Accept("T")));
        Assert.Equal([new NegotiationEffect.Opened("T")], here.Effects);

        // Timers that come late change nothing.
        Assert.Equal(here.Next, initiator.Advance(here.Next, Deadline).Next);
        Assert.Equal(there.Next, responder.Advance(there.Next, Deadline).Next);
    }

    [Fact]
    public void Refusing_the_first_object_requested_on_a_connection_sends_a_reject_frame_and_closes_both_sides()
    {
        var responder = new ResponderNegotiation();
        var asked = responder.Advance(responder.Start().Next, Frame(new MuxFrame.Interest("T")));
        var rejected = responder.Advance(asked.Next, new NegotiationInput.Decided(false));
        Assert.Equal(new NegotiationEffect.SendFrame(new MuxFrame.Reject("T")), rejected.Effects[0]);
        Assert.Equal(RejectCode.Declined, Closing(rejected).Why.Code);

        var initiator = new InitiatorNegotiation("T");
        var closing = Closing(initiator.Advance(initiator.Start().Next, Frame(new MuxFrame.Reject("T"))));
        Assert.Equal(RejectCode.Declined, closing.Why.Code);
    }

    [Fact]
    public void An_unanswered_request_to_sync_an_object_closes_the_connection()
    {
        var initiator = new InitiatorNegotiation("T");
        var start = initiator.Start();
        Assert.Equal(new NegotiationEffect.ArmDeadline(TimeSpan.FromSeconds(10)), start.Effects[1]);
        var closing = Closing(initiator.Advance(start.Next, Deadline));
        Assert.Equal(RejectCode.TimedOut, closing.Why.Code);
    }

    private static MuxFrame[] NotAnInterest =>
        [new MuxFrame.Accept("T"), new MuxFrame.Reject("T"), new MuxFrame.TopicData("T", default), new MuxFrame.Dropped("noise")];

    [Fact]
    public void The_accepting_side_closes_a_connection_if_the_first_frame_is_not_a_request_to_sync_an_object() => Assert.All(NotAnInterest, frame =>
    {
        var responder = new ResponderNegotiation();
        Assert.Equal(RejectCode.UnexpectedMessage, Closing(responder.Advance(responder.Start().Next, Frame(frame))).Why.Code);
    });

    private static MuxFrame[] NotTheAnswer =>
        [new MuxFrame.Accept("U"), new MuxFrame.Reject("U"), new MuxFrame.Interest("T"), new MuxFrame.TopicData("T", default), new MuxFrame.Dropped("noise")];

    [Fact]
    public void The_dialling_side_closes_a_connection_if_the_next_frame_does_not_answer_its_request_to_sync_an_object() => Assert.All(NotTheAnswer, frame =>
    {
        var initiator = new InitiatorNegotiation("T");
        Assert.Equal(RejectCode.UnexpectedMessage, Closing(initiator.Advance(initiator.Start().Next, Frame(frame))).Why.Code);
    });

    [Fact]
    public void The_accepting_side_of_a_connection_times_out_after_ten_seconds_without_a_sync_request_or_a_local_decision_on_it()
    {
        var responder = new ResponderNegotiation();
        var start = responder.Start();
        Assert.Equal([new NegotiationEffect.ArmDeadline(TimeSpan.FromSeconds(10))], start.Effects);
        Assert.Equal(RejectCode.TimedOut, Closing(responder.Advance(start.Next, Deadline)).Why.Code);
        var asked = responder.Advance(start.Next, Frame(new MuxFrame.Interest("T")));
        Assert.Equal(RejectCode.TimedOut, Closing(responder.Advance(asked.Next, Deadline)).Why.Code);
        Assert.Equal(RejectCode.UnexpectedMessage, Closing(responder.Advance(asked.Next, Frame(new MuxFrame.Interest("T")))).Why.Code);
    }

    [Fact]
    public void A_closed_negotiation_of_which_object_to_sync_ignores_input_and_an_unrequested_decision_throws()
    {
        var responder = new ResponderNegotiation();
        var start = responder.Start();
        var closed = responder.Advance(start.Next, Deadline);
        Assert.Empty(responder.Advance(closed.Next, new NegotiationInput.Decided(true)).Effects);
        Assert.Empty(responder.Advance(closed.Next, Frame(new MuxFrame.Interest("T"))).Effects);
        Assert.Throws<ArgumentException>(() => responder.Advance(start.Next, new NegotiationInput.Decided(true)));
    }

    [Fact]
    public void Random_frames_never_make_the_negotiation_of_which_object_to_sync_throw()
    {
        var random = new Random(106);
        var initiator = new InitiatorNegotiation("T");
        var responder = new ResponderNegotiation();
        for (int i = 0; i < 10_000; i++)
        {
            byte[] bytes = i % 2 == 0 ? Mutation.Noise(random, 20) : Mutation.Of(MuxCodec.Write(new MuxFrame.Interest("T")), random);
            var frame = MuxCodec.Read(bytes);
            var input = Frame(frame);
            bool opened = initiator.Advance(initiator.Start().Next, input).Next is NegotiationState.Open;
            Assert.True(opened == (frame is MuxFrame.Accept("T")), $"case {i} of seed 106");
            var first = responder.Advance(responder.Start().Next, input);
            Assert.True(first.Next is NegotiationState.Closed or NegotiationState.AwaitingVerdict, $"case {i} of seed 106");
        }
    }
}
