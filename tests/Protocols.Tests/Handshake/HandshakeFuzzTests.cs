namespace Hhs.Protocols.Tests.Handshake;

public class HandshakeFuzzTests
{
    private static readonly HandshakeSettings Alice = HandshakeSettings.For(HandshakePair.Alice);
    private static readonly HandshakeSettings Bob = HandshakeSettings.For(HandshakePair.Bob);

    [Fact, Trait("Category", "Long")]
    public void Native_peers_close_the_handshake_on_any_altered_message_2_or_3()
    {
        var random = new Random(103);
        var (initiator, awaiting2, responder, _, awaiting3, messages, fresh) = Setup();
        Assert.IsType<HandshakeState.Established>(fresh);
        for (int i = 0; i < 2_000; i++)
        {
            var second = initiator.Advance(awaiting2, new HandshakeInput.FrameArrived(Mutation.Of(messages[1], random)));
            Assert.True(second.Next is HandshakeState.Closed, $"message 2, case {i} of seed 103");
            var third = responder.Advance(awaiting3, new HandshakeInput.FrameArrived(Mutation.Of(messages[2], random)));
            Assert.True(third.Next is HandshakeState.Closed, $"message 3, case {i} of seed 103");
        }
    }

    private static (InitiatorHandshake Initiator, HandshakeState Awaiting2, ResponderHandshake Responder, HandshakeState Awaiting1,
        HandshakeState Awaiting3, List<byte[]> Messages, HandshakeState Fresh) Setup()
    {
        var initiator = new InitiatorHandshake(Alice, new TestRandom(1), null);
        var responder = new ResponderHandshake(Bob, new TestRandom(2));
        HandshakeStep first = initiator.Start(), waiting = responder.Start();
        byte[] msg1 = Sent(first);
        var second = responder.Advance(waiting.Next, new HandshakeInput.FrameArrived(msg1));
        byte[] msg2 = Sent(second);
        var third = initiator.Advance(first.Next, new HandshakeInput.FrameArrived(msg2));
        byte[] msg3 = Sent(third);
        var last = responder.Advance(second.Next, new HandshakeInput.FrameArrived(msg3));
        return (initiator, first.Next, responder, waiting.Next, second.Next, [msg1, msg2, msg3], last.Next);

        static byte[] Sent(HandshakeStep step) => step.Effects.OfType<HandshakeEffect.SendFrame>().Single().Bytes.ToArray();
    }
}
