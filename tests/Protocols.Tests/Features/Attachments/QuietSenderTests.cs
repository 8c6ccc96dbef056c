namespace Hhs.Protocols.Tests.Session;

public sealed class QuietSenderTests
{
    // Else a transfer that was cancelled never goes on over the same connection.
    [Fact]
    public void Queued_attachment_messages_that_are_dropped_with_their_transfer_are_reported_to_the_sender_as_sent()
    {
        const int Piece = 65_552;
        string film = SessionPair.Topic(0);
        var session = new SessionPair([film], [film], listenerIsNew: true).Dialler.Session;
        for (int i = 0; i < 5; i++) session.Quiet.Send(film, new byte[Piece], Piece, film, default);
        session.Quiet.Drop(film);
        var sent = new List<SessionEffect.Send>();
        while (session.TryTakeEffect(out var effect)) if (effect is SessionEffect.Send send) sent.Add(send);
        Assert.Equal(5 * Piece, sent.Where(send => film.Equals(send.From)).Sum(send => send.MessageBytes));
        Assert.InRange(sent.Sum(send => send.Frame.Length), Piece, 2 * Piece);
    }
}
