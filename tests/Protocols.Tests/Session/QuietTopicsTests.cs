using Hhs.Model;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols.Tests.Session;

public sealed class QuietTopicsTests
{
    private const int Piece = 65_552;
    private static readonly string List = SessionPair.Topic(0), Photo = SessionPair.Topic(1), Film = SessionPair.Topic(2);

    [Fact]
    public void The_hello_frame_carries_the_copy_rank_in_the_low_bits_of_its_second_byte()
    {
        var hello = new MuxFrame.Hello(default(NodeInstance)) { Rank = CopyRank.Relay };
        byte[] bytes = MuxCodec.Write(hello);
        Assert.Equal(2, bytes[^2]);
        Assert.Equal(hello, MuxCodec.Read((byte[])[.. bytes[..^2], 0xf2, bytes[^1]]));
    }

    [Fact]
    public void Idle_attachments_add_no_traffic_to_a_connection()
    {
        SessionPair with = Pair(), without = new([List], [List], listenerIsNew: true);
        with.Pass(3600);
        without.Pass(3600);
        Assert.Equal([List], with.Listener.Joined);
        Assert.Equal(BytesOf(without.Dialler), BytesOf(with.Dialler));
    }

    [Fact]
    public void Attachments_are_neither_requested_from_nor_served_to_a_TypeScript_peer()
    {
        var pair = new SessionPair([List, Photo], [List, Photo], PeerKind.Original, quiet: [Photo]);
        pair.Pass(1);
        pair.Listener.Quiet.Clear();
        Assert.Null(pair.Dialler.Session.AsSource(List, isThroughDoor: false));
        long before = BytesOf(pair.Dialler);
        pair.Dialler.Session.Topics.Visit(Photo, VisitKind.Transfer);
        pair.Settle();
        Assert.Equal(before, BytesOf(pair.Dialler));
        pair.Listener.Session.Topics.Want([Photo]);
        pair.Settle();
        Assert.Equal([List], pair.Listener.Joined);
    }

    [Fact]
    public void A_message_that_arrives_after_an_attachment_transfer_ends_does_not_restart_syncing_that_attachment()
    {
        var pair = Pair();
        Visit(pair, Photo);
        Assert.True(pair.Listener.Session.TrySend(Photo, new byte[Piece], null));
        pair.Dialler.Session.Topics.EndVisit(Photo, VisitKind.Transfer);
        pair.Settle();
        Assert.Equal([List], pair.Dialler.Joined.Union(pair.Listener.Joined));
    }

    [Fact]
    public void Both_peers_stop_syncing_an_attachment_whose_transfer_is_cancelled_or_abandoned()
    {
        var pair = Pair();
        pair.Dialler.Session.Topics.Visit(Photo, VisitKind.Transfer);
        pair.Dialler.Session.Topics.EndVisit(Photo, VisitKind.Transfer);
        Visit(pair, Film);
        Assert.Equal([List, Film], pair.Dialler.Joined.Union(pair.Listener.Joined));
        pair.Pass(600);
        Assert.Equal([List], pair.Dialler.Joined.Union(pair.Listener.Joined));
    }

    [Fact]
    public void A_request_that_crosses_the_end_of_the_peers_transfer_leaves_neither_side_syncing_the_attachment()
    {
        var pair = Pair();
        pair.Listener.Session.Topics.Visit(Photo, VisitKind.Transfer);
        Assert.Equal(VisitAnswer.Accepted, Visit(pair, Photo));

        pair.Listener.Session.Topics.EndVisit(Photo, VisitKind.Transfer);
        pair.Dialler.Session.Topics.EndVisit(Photo, VisitKind.Transfer);
        Assert.Equal(VisitAnswer.Rejected, Visit(pair, Photo));

        Assert.Equal([List], pair.Dialler.Joined.Union(pair.Listener.Joined));
    }

    [Fact]
    public void A_relay_without_room_for_an_attachment_is_reported_only_to_that_transfer()
    {
        var pair = Pair();
        pair.Listener.Topics.Remove(Photo);
        pair.Listener.Fetchable.Add(Photo);
        Assert.Equal(VisitAnswer.None, Visit(pair, Photo));
        pair.Listener.Session.OnRelayDone(Photo, pair.Now, RelayLimit.Bytes);
        Assert.Equal(VisitAnswer.NoRoom, Visit(pair, Photo));
        Assert.Empty(pair.Dialler.All<SessionEffect.NoRoom>());
    }

    [Fact]
    public void A_normal_message_waits_for_at_most_one_attachment_piece_and_attachments_take_turns()
    {
        var pair = Pair();
        Visit(pair, Photo);
        Visit(pair, Film);
        foreach (string topic in (string[])[Film, Film, Film, Film, Photo]) pair.Dialler.Session.TrySend(topic, new byte[Piece], null);
        pair.Dialler.Session.TrySend(List, "change"u8, null);
        pair.Settle();
        Assert.Equal([Film, List, Film, Photo, Film, Film], pair.Listener.All<SessionEffect.Message>().Select(message => message.Topic));
    }

    // The line carries a piece in 500 ms or in 1 ms, and a round trip takes 50 ms more.
    [Theory]
    [InlineData(500, 2, 3)]
    [InlineData(1, 50, 85)]
    public void The_attachment_send_window_adapts_to_the_bandwidth_delay_product(int millisecondsEach, int piecesMin, int piecesMax)
    {
        var pair = Pair();
        var sender = new AttachmentSender(pair.Dialler.Session);
        var (roundTrip, each) = (TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(millisecondsEach));
        sender.OnRoundTrip(roundTrip);
        byte[] frame = new byte[Piece];
        for (int i = 0; i < 400; i++) sender.Send(Film, frame, Piece, from: null, now: default);
        var (pongs, now, lineFreeAt, ping, most) = (new Queue<TimeSpan>(), TimeSpan.Zero, TimeSpan.Zero, 1UL << 63, 0);
        while (true)
        {
            while (pair.Dialler.Session.TryTakeEffect(out var effect))
            {
                if (effect is SessionEffect.Send { MessageBytes: > 0 }) pongs.Enqueue((lineFreeAt = (now > lineFreeAt ? now : lineFreeAt) + each) + roundTrip);
            }
            most = Math.Max(most, pongs.Count);
            if (!pongs.TryDequeue(out now)) break;
            sender.TryAcknowledge(++ping, now);
        }
        Assert.InRange(most, piecesMin, piecesMax);
    }

    [Fact]
    public void A_peer_with_over_64_MiB_of_queued_attachment_data_is_disconnected()
    {
        var pair = Pair();
        byte[] frame = new byte[1 << 20];
        for (int i = 0; i < 66; i++) pair.Dialler.Session.Quiet.Send(Film, frame, frame.Length, null, pair.Now);
        pair.IsConnected = false;
        pair.Settle();
        Assert.Equal(RejectCode.OverLimit, pair.Dialler.Ending?.Code);
    }

    private static SessionPair Pair(bool listenerIsNew = true) =>
        new([List, Photo, Film], [List, Photo, Film], listenerIsNew: listenerIsNew, quiet: [Photo, Film]);

    private static VisitAnswer Visit(SessionPair pair, string topic)
    {
        pair.Dialler.Session.Topics.Visit(topic, VisitKind.Transfer);
        pair.Settle();
        return pair.Dialler.Session.Topics.Visit(topic, VisitKind.Transfer).Answer;
    }

    private static long BytesOf(SessionEnd end) => end.All<SessionEffect.Send>().Sum(send => (long)send.Frame.Length);
}
