using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Tests.Session;

/// <summary>A device (the end that dials) and its login server, which exchange bundles, joins and logs.</summary>
public sealed class JoinTests
{
    private static readonly string A = SessionPair.Topic(1), B = SessionPair.Topic(2);
    private static readonly Position Heads = Position.Of(ContentHash.Of("head"u8));
    private static readonly EncodedLog Log = new(Heads, "log"u8.ToArray());

    [Fact]
    public void Joining_two_hundred_topics_takes_no_more_frames_than_joining_one()
    {
        var (one, many) = (Connect([A], [A], Heads), Connect(Topics(200), Topics(200), Heads));

        Assert.Equal((200, 200), (many.Dialler.Joined.Count, many.Listener.Joined.Count));
        Assert.Equal((FramesOf(one.Dialler), FramesOf(one.Listener)), (FramesOf(many.Dialler), FramesOf(many.Listener)));
        Assert.All(many.Listener.All<SessionEffect.Joined>(), joined => Assert.Equal(Heads, joined.PeerHeads));
        Assert.Empty(many.Listener.All<SessionEffect.ReadLogs>());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_message_that_may_wait_leaves_with_the_next_one_or_at_a_flush(bool hasNext)
    {
        var pair = Connect([A, B], [A, B], Heads);
        int before = FramesOf(pair.Listener);

        pair.Listener.Session.TrySend(A, "grant"u8, from: null, mayWait: true);
        pair.Settle();
        Assert.Equal(before, FramesOf(pair.Listener));
        if (hasNext) pair.Listener.Session.TrySend(B, "write"u8, from: null);
        else pair.Listener.Session.Flush();
        pair.Settle();

        Assert.Equal(before + 1, FramesOf(pair.Listener));
        Assert.Equal(hasNext ? [A, B] : [A], pair.Dialler.All<SessionEffect.Message>().Select(message => message.Topic));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Bundles_and_joins_are_sent_only_if_both_sides_take_them(bool device, bool server)
    {
        var pair = new SessionPair([A, B], [A, B], joins: (device, server));

        Assert.Equal([A, B], pair.Dialler.Joined);
        Assert.DoesNotContain(pair.Dialler.Done.Concat(pair.Listener.Done), done => done.Effect is SessionEffect.Unbundled or SessionEffect.ReadLogs);
    }

    [Fact]
    public void A_device_without_copies_gets_the_small_logs_and_syncs_the_others_as_usual()
    {
        var pair = Connect([A, B], [A, B]);
        Assert.Equal([A, B], Assert.Single(pair.Listener.All<SessionEffect.ReadLogs>()).Topics);
        Assert.Empty(pair.Listener.Joined);

        Answer(pair, (A, Log), (B, null));

        Assert.Equal([(A, Heads), (B, null)], pair.Listener.All<SessionEffect.Joined>().Select(joined => (joined.Topic, joined.SentHeads)));
        var received = pair.Dialler.All<SessionEffect.Joined>().ToDictionary(joined => joined.Topic, joined => joined.ReceivedLog);
        Assert.Equal("log"u8.ToArray(), received[A]!.Value.ToArray());
        Assert.Null(received[B]);
    }

    [Fact]
    public void The_next_logs_are_read_only_after_the_previous_ones_have_been_sent()
    {
        var pair = Connect([A, B], [A, B]);
        Answer(pair, (A, Log));
        pair.Pass(60);
        Assert.Single(pair.Listener.All<SessionEffect.ReadLogs>());
        Assert.Single(pair.Listener.All<SessionEffect.Send>(), send => send.Bundled.Any(bundled => bundled.From == pair));

        pair.Listener.Session.Topics.Joins.OnLogsSent();
        pair.Settle();

        Assert.Equal([B], pair.Listener.All<SessionEffect.ReadLogs>().Last().Topics);
    }

    [Fact]
    public void A_join_of_a_closed_topic_reads_nothing_and_is_answered_when_the_topic_opens()
    {
        var pair = Connect([A], []);
        Assert.Empty(pair.Listener.All<SessionEffect.ReadLogs>());

        Change(pair, pair.Listener, topics => topics.Add(A));
        Answer(pair, (A, Log));

        Assert.NotNull(Assert.Single(pair.Dialler.All<SessionEffect.Joined>()).ReceivedLog);
    }

    [Fact]
    public void A_log_is_not_sent_if_the_access_ends_during_the_read()
    {
        var pair = Connect([A], [A]);
        Change(pair, pair.Listener, topics => topics.Remove(A));

        Answer(pair, (A, Log));

        Assert.Empty(pair.Dialler.All<SessionEffect.Joined>());
        Assert.Empty(pair.Listener.All<SessionEffect.Joined>());
    }

    [Fact]
    public void The_server_leaves_a_topic_whose_object_the_device_has_dropped_before_the_answer()
    {
        var pair = Connect([A], [A]);
        Change(pair, pair.Dialler, topics => topics.Remove(A));

        Answer(pair, (A, Log));

        Assert.Empty(pair.Dialler.Joined);
        Assert.Empty(pair.Listener.Joined);
    }

    [Fact]
    public void A_topic_that_closes_while_the_server_requests_it_is_left_and_is_joined_when_it_opens_again()
    {
        var pair = Connect([A], [A], Heads);
        Change(pair, pair.Listener, topics => topics.Remove(A));

        // The topic opens and closes again before the device has answered the server's request.
        pair.Listener.Topics.Add(A);
        pair.Listener.Session.OnTopicsChanged([A], pair.Now);
        Change(pair, pair.Listener, topics => topics.Remove(A));
        Assert.False(pair.Dialler.Session.Topics.IsJoined(A));

        Change(pair, pair.Listener, topics => topics.Add(A));
        Assert.True(pair.Dialler.Session.Topics.IsJoined(A));
        Assert.True(pair.Listener.Session.Topics.IsJoined(A));
    }

    [Fact]
    public void A_server_ignores_a_log_from_a_device()
    {
        var pair = Connect([], [A]);
        pair.Dialler.Session.Send(new MuxFrame.Log(A, Log.Message));
        pair.Settle();
        Assert.Empty(pair.Listener.Joined);
    }

    [Fact]
    public void Bundled_messages_arrive_in_order_and_each_is_reported_to_its_sender()
    {
        var pair = Connect([A], [A], Heads);
        var (framesBefore, doneBefore) = (FramesOf(pair.Dialler), pair.Listener.Done.Count);
        int[] numbers = [.. Enumerable.Range(0, 2 * MuxFrame.Bundle.CountMax)];

        foreach (int number in numbers) pair.Dialler.Session.TrySend(A, BitConverter.GetBytes(number), number);
        pair.Settle();

        var sent = pair.Dialler.All<SessionEffect.Send>().Skip(framesBefore).ToList();
        var received = pair.Listener.Done.Skip(doneBefore).Select(done => done.Effect).ToList();
        Assert.Equal(2, sent.Count);
        Assert.Equal(numbers, sent.SelectMany(send => send.Bundled).Select(bundled => (int)bundled.From));
        Assert.Equal(numbers, received.OfType<SessionEffect.Message>().Select(message => BitConverter.ToInt32(message.Payload.Span)));
        int accounted = received.OfType<SessionEffect.Message>().Sum(message => message.FrameBytes) + received.OfType<SessionEffect.Unbundled>().Sum(rest => rest.Bytes);
        Assert.Equal(sent.Sum(send => send.Frame.Length), accounted);
    }

    [Fact]
    public void Bundled_messages_are_sent_before_the_session_closes()
    {
        var pair = Connect([A], [A], Heads);
        pair.Dialler.Session.TrySend(A, "last"u8, null);
        pair.Dialler.Session.Close(default);
        pair.Settle();
        Assert.Single(pair.Listener.All<SessionEffect.Message>());
    }

    private static SessionPair Connect(string[] device, string[] server, Position? heads = null) => new(device, server, joins: (true, true), heads: heads);

    private static string[] Topics(int count) => [.. Enumerable.Range(0, count).Select(SessionPair.Topic)];

    private static int FramesOf(SessionEnd end) => end.All<SessionEffect.Send>().Count();

    private static void Answer(SessionPair pair, params (string Topic, EncodedLog? Log)[] logs)
    {
        pair.Listener.Session.Topics.Joins.OnLogsRead(logs, pair);
        pair.Settle();
    }

    private static void Change(SessionPair pair, SessionEnd end, Action<List<string>> change)
    {
        change(end.Topics);
        end.Session.OnTopicsChanged([A], pair.Now);
        pair.Settle();
    }
}
