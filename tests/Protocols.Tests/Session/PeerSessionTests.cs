using System.Text;
using Hhs.Model;

namespace Hhs.Protocols.Tests.Session;

public sealed class PeerSessionTests
{
    private static readonly string A = SessionPair.Topic(1), B = SessionPair.Topic(2), C = SessionPair.Topic(3);

    [Fact]
    public void Two_nodes_sync_only_the_objects_that_both_have_and_exchange_messages_about_them()
    {
        var pair = new SessionPair([A, B], [B, C]);
        Assert.Equal((SessionPhase.Open, SessionPhase.Open), (pair.Dialler.Session.Phase, pair.Listener.Session.Phase));
        Assert.Equal([B], pair.Dialler.Joined);
        Assert.Equal([B], pair.Listener.Joined);
        Assert.Equal([new SessionEffect.Declined(A, IsAll: false)], pair.Dialler.All<SessionEffect.Declined>());

        Assert.True(pair.Dialler.Session.TrySend(B, "hello"u8, "token"));
        Assert.False(pair.Dialler.Session.TrySend(A, "hello"u8, null));
        pair.Settle();
        Assert.Equal((5, "token"), pair.Dialler.All<SessionEffect.Send>().Select(s => (s.MessageBytes, s.From)).Last());
        var (topic, payload, frameBytes) = Assert.Single(pair.Listener.All<SessionEffect.Message>());
        Assert.Equal((B, "hello", pair.Dialler.All<SessionEffect.Send>().Last().Frame.Length), (topic, Encoding.UTF8.GetString(payload.Span), frameBytes));
    }

    [Fact]
    public void A_session_uses_only_the_features_that_both_nodes_support()
    {
        var pair = new SessionPair([A], [A]);
        Assert.Equal((false, false), (pair.Dialler.Session.Abilities.TakesEntries, pair.Listener.Session.Abilities.TakesEntries));
    }

    [Theory]
    [InlineData(-1, "older release of Hhs.Actors: update that peer", "newer release of Hhs.Actors: update this program")]
    [InlineData(1, "newer release of Hhs.Actors: update this program", "older release of Hhs.Actors: update that peer")]
    public void Peers_of_different_versions_sync_nothing_and_both_say_which_one_must_update(int ahead, string atDialler, string atListener)
    {
        var pair = new SessionPair([A], [A], listenerVersion: (byte)(MuxFrame.Hello.CurrentVersion + ahead));

        AssertRefused(pair.Dialler, $"{ProtocolVectors.Key("bob").KeyId.Short} runs a", atDialler);
        AssertRefused(pair.Listener, $"{ProtocolVectors.Key("alice").KeyId.Short} runs a", atListener);

        static void AssertRefused(SessionEnd end, string peer, string advice)
        {
            var close = Assert.Single(end.All<SessionEffect.Close>());
            Assert.Equal((RejectCode.OtherVersion, false), (close.Why.Code, close.IsFault));
            Assert.StartsWith(peer, close.Why.Detail, StringComparison.Ordinal);
            Assert.EndsWith(advice, close.Why.Detail, StringComparison.Ordinal);
            Assert.Empty(end.All<SessionEffect.Admit>());
        }
    }

    [Fact]
    public void A_peer_that_starts_and_stops_syncing_an_object_rapidly_is_disconnected_but_a_slow_one_is_not()
    {
        var pair = new SessionPair([A], [A]);
        for (int i = 0; i < 40; i++)
        {
            ComeAndGo();
            pair.Pass(2);
        }
        Assert.Equal(0, pair.Listener.Session.PenaltyPoints);
        for (int i = 0; i < 120; i++) ComeAndGo();
        pair.Settle();
        Assert.Equal(RejectCode.UnexpectedMessage, pair.Listener.Ending?.Code);

        void ComeAndGo()
        {
            pair.Dialler.Session.Send(new MuxFrame.Reject(A));
            pair.Dialler.Session.Send(new MuxFrame.Interest(A));
        }
    }

    [Fact]
    public void A_request_to_sync_an_object_that_arrives_before_the_connection_is_admitted_is_handled_after_admission()
    {
        var pair = new SessionPair([A], [A], listenerAdmits: false);
        pair.Pass(9);
        Assert.Equal(SessionPhase.Admitting, pair.Listener.Session.Phase);
        pair.Listener.Admit(pair.Now);
        pair.Settle();
        Assert.Equal([A], pair.Listener.Joined);
        pair.Pass(60);   // the deadline of the greeting has no say any more
        Assert.Null(pair.Listener.Ending);
    }

    [Fact]
    public void Frames_to_a_TypeScript_peer_are_delayed_only_after_the_first_accept()
    {
        var pair = new SessionPair([A, B], [A, B], PeerKind.Original);
        pair.Pass(1);
        Assert.Equal([A, B], pair.Dialler.Joined.Order().Intersect([A, B]).OrderBy(t => t == B));
        var dialler = pair.Dialler.TimesOf<SessionEffect.Send>().ToArray();
        Assert.Equal([TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero], dialler[..3]);   // message 1, message 3, the interest
        var listener = pair.Listener.TimesOf<SessionEffect.Send>().ToArray();
        Assert.Equal([TimeSpan.Zero, TimeSpan.Zero, NegotiationLimits.AcceptHold], listener[..3]);   // message 2, the accept of each object
        Assert.True(pair.Listener.Session.TrySend(A, "x"u8, null));
        Assert.DoesNotContain(pair.Dialler.All<SessionEffect.Entered>(), e => e.Phase == SessionPhase.Greeting);
    }

    [Fact]
    public void A_connection_to_a_TypeScript_peer_ends_if_the_first_requested_object_is_declined_or_there_is_no_object_to_sync()
    {
        var pair = new SessionPair([A], [B], PeerKind.Original);
        pair.Pass(1);
        Assert.Equal(RejectCode.Declined, pair.Dialler.Ending?.Code);
        Assert.Equal(RejectCode.Declined, pair.Listener.Ending?.Code);
        Assert.Equal(RejectCode.Declined, new SessionPair([], [B], PeerKind.Original).Dialler.Ending?.Code);
    }

    [Theory]
    [InlineData(PeerKind.Native)]
    [InlineData(PeerKind.Original)]
    public void A_relay_answers_a_request_for_a_missing_object_after_its_fetch_succeeds_or_fails(PeerKind kind)
    {
        foreach (bool comes in new[] { true, false })
        {
            var pair = new SessionPair([A], [], kind, listenerAdmits: kind == PeerKind.Native);
            pair.Listener.Fetchable.Add(A);
            pair.Listener.Topics.Clear();
            if (kind == PeerKind.Native) pair.Dialler.Session.OnTopicsChanged([A], pair.Now);
            else pair.Listener.Admit(pair.Now);
            pair.Pass(1);
            Assert.Equal([new SessionEffect.AskRelay(A)], pair.Listener.All<SessionEffect.AskRelay>());
            Assert.Empty(pair.Dialler.Joined);
            if (comes) pair.Listener.Topics.Add(A);
            pair.Listener.Session.OnRelayDone(A, pair.Now);
            pair.Pass(1);
            Assert.Equal(comes ? [A] : [], pair.Dialler.Joined);
            Assert.Equal(comes ? [A] : [], pair.Listener.Joined);
        }
    }

    [Fact]
    public void Both_peers_stop_syncing_a_closed_object_and_resume_at_once_when_it_reopens()
    {
        var pair = new SessionPair([A, B], [A, B]);
        pair.Listener.Topics.Remove(A);
        pair.Listener.Session.OnTopicsChanged([A], pair.Now);
        pair.Settle();
        Assert.Equal([B], pair.Dialler.Joined);
        Assert.Equal([B], pair.Listener.Joined);
        pair.Listener.Topics.Add(A);
        pair.Listener.Session.OnTopicsChanged([A], pair.Now);   // the other end has named it, so it is no secret
        pair.Settle();
        Assert.Equal(2, pair.Dialler.Joined.Count);

        pair.Listener.Session.Topics.StopSyncing(A);
        pair.Dialler.Session.Topics.StopSyncing(B);   // wants all of them, whatever is said of one
        pair.Settle();
        Assert.Equal([B], pair.Listener.Joined);
    }

    [Fact]
    public void An_object_that_a_peer_declined_to_sync_is_requested_again_with_a_backoff_that_resets_when_the_object_changes()
    {
        var pair = new SessionPair([A], [B]);
        pair.Listener.Session.Topics.WantAll();   // or it would find the session idle
        pair.Pass(15 + 30 + 60 + 120 + 240 + 480 + 600 + 600 + 50);
        double[] asked = [.. pair.Dialler.TimesOf<SessionEffect.Declined>().Select(at => at.TotalSeconds)];
        Assert.Equal([0, 15, 45, 105, 225, 465, 945, 1545, 2145], asked);
        pair.Dialler.Session.OnTopicsChanged([A], pair.Now);
        pair.Pass(60);
        Assert.Equal([2195, 2212.5, 2242.5], pair.Dialler.TimesOf<SessionEffect.Declined>().Skip(9).Select(at => at.TotalSeconds));
        Assert.Single(pair.Dialler.All<SessionEffect.Declined>(), d => d.IsAll);
    }

    [Fact]
    public void Frequent_changes_of_other_objects_do_not_reset_the_backoff_of_an_object_that_a_peer_declined_to_sync()
    {
        var pair = new SessionPair([A, B, C], [B]);
        for (int i = 0; i < 100; i++)
        {
            pair.Dialler.Session.OnTopicsChanged([B, C], pair.Now);   // as when objects are loaded and unloaded
            pair.Pass(10);
        }
        var asked = pair.Dialler.Done.Where(done => done.Effect is SessionEffect.Declined { Topic: var topic } && topic == A);
        Assert.Equal([0, 15, 45, 105, 225, 465, 945], asked.Select(done => done.At.TotalSeconds));
    }

    [Fact]
    public void A_new_object_that_the_peer_opens_slightly_later_is_synced_soon_even_on_an_old_connection()
    {
        var pair = new SessionPair([B], [B]);
        pair.Pass(1000);
        pair.Dialler.Topics.Add(A);
        pair.Dialler.Session.OnTopicsChanged([A], pair.Now);
        pair.Settle();
        pair.Listener.Topics.Add(A);   // and says nothing, as one that has forgotten the question
        pair.Pass(23);
        Assert.Contains(A, pair.Dialler.Joined);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Introductions_of_other_peers_are_sent_only_to_a_peer_that_supports_them(bool isNew)
    {
        var pair = new SessionPair([A], [A], listenerIsNew: isNew);
        int sent = pair.Dialler.All<SessionEffect.Send>().Count();
        pair.Dialler.Session.Introduce(new(ProtocolVectors.Key("alice").KeyId, ["ws://192.0.2.7:4000"], []));
        pair.Settle();
        Assert.Equal(isNew ? 1 : 0, pair.Dialler.All<SessionEffect.Send>().Count() - sent);
        Assert.Equal(isNew ? ["ws://192.0.2.7:4000"] : [], pair.Listener.All<SessionEffect.Introduced>().SelectMany(said => said.Whom.Addresses));
    }

    [Fact]
    public void A_connection_without_shared_objects_is_closed_after_a_minute_by_the_side_that_wants_none()
    {
        var pair = new SessionPair([A], [B]);
        pair.Pass(59);
        Assert.Null(pair.Listener.Ending);
        pair.Pass(8);
        Assert.Equal("idle: no topic is shared", pair.Listener.Ending?.Detail);
        Assert.Null(pair.Dialler.Ending);
    }

    [Fact]
    public void A_dead_connection_times_out_and_does_so_sooner_when_probed()
    {
        var pair = new SessionPair([A], [A]);
        Assert.Single(pair.Dialler.All<SessionEffect.Measured>(), m => m.RoundTrip == TimeSpan.Zero);
        pair.Pass(600);
        Assert.Null(pair.Dialler.Ending);
        pair.IsConnected = false;
        pair.Dialler.Session.Probe(pair.Now);
        pair.Pass(1);
        pair.Dialler.Session.Probe(pair.Now);   // does not begin anew
        pair.Pass(1);   // it is waited for as long as the last answers took, and two seconds at least
        Assert.Equal(RejectCode.TimedOut, pair.Dialler.Ending?.Code);
        pair.Pass(45);
        Assert.Equal(RejectCode.TimedOut, pair.Listener.Ending?.Code);
    }

    [Fact]
    public void A_handshake_with_a_silent_peer_times_out_after_ten_seconds()
    {
        var pair = new SessionPair([A], [A], listenerAdmits: false) { IsConnected = false };
        Assert.Equal(SessionPhase.Admitting, pair.Listener.Session.Phase);   // no deadline: that is up to us
        var silent = new SessionEnd(new ResponderHandshake(HandshakeSettings.For(ProtocolVectors.Key("bob")), new TestRandom(2)), 2, [], new(), admits: true);
        silent.Session.Start();
        silent.Session.Topics.StopSyncing(A);   // nobody takes part in anything yet
        silent.Session.TimerFired(SessionTimer.Deadline, TimeSpan.FromSeconds(10));
        Assert.Equal([new SessionEffect.ArmTimer(SessionTimer.Deadline, TimeSpan.FromSeconds(10)),
            new SessionEffect.Close(new(RejectCode.TimedOut, "no message 1"), IsFault: true)], Take(silent.Session));
    }

    [Fact]
    public void A_session_closes_at_the_penalty_limit_and_then_ignores_all_input()
    {
        var pair = new SessionPair([A], [A]);
        var why = new Reject(RejectCode.Malformed, "no");
        pair.Dialler.Session.Penalize(why, 99, pair.Now);
        pair.Settle();
        Assert.Null(pair.Dialler.Ending);
        pair.Dialler.Session.Penalize(why, 1, pair.Now);
        pair.Settle();
        Assert.Equal(new SessionEffect.Close(why, IsFault: true), pair.Dialler.Done[^1].Effect);
        pair.Dialler.Session.Penalize(why, 1, pair.Now);
        pair.Dialler.Session.Probe(pair.Now);
        pair.Dialler.Session.OnTopicsChanged([A], pair.Now);
        pair.Dialler.Session.TimerFired(SessionTimer.Check, pair.Now);
        Assert.False(pair.Dialler.Session.TrySend(A, "x"u8, null));
        Assert.False(pair.Dialler.Session.OnFrame(new byte[100], pair.Now));
        Assert.Empty(Take(pair.Dialler.Session));
    }

    [Fact]
    public void Request_timeouts_are_penalized_only_if_the_peer_still_answers_pings()
    {
        var late = new Reject(RejectCode.TimedOut, "a request went unanswered");
        var pair = new SessionPair([A], [A]);
        for (int i = 0; i < 3; i++) pair.Dialler.Session.Penalize(late, 2, pair.Now);
        Assert.Equal(0, pair.Dialler.Session.PenaltyPoints);
        pair.Settle();
        Assert.Equal(2, pair.Dialler.Session.PenaltyPoints);   // once for all that timed out before the answer
        pair.Dialler.Session.Penalize(late, 2, pair.Now);
        pair.Settle();
        Assert.Equal(4, pair.Dialler.Session.PenaltyPoints);

        pair = new([A], [A]) { IsConnected = false };
        for (int i = 0; i < 100; i++) pair.Dialler.Session.Penalize(late, 2, pair.Now);
        pair.Pass(60);
        Assert.Equal(0, pair.Dialler.Session.PenaltyPoints);
        Assert.Contains(pair.Dialler.All<SessionEffect.Close>(), end => end is { IsFault: false, Why.Detail: "no answer to a ping" });
    }

    [Fact]
    public void Random_bytes_close_an_open_session_and_never_throw_during_the_handshake()
    {
        var random = new Random(7);
        for (int round = 0; round < 300; round++)
        {
            var listener = new SessionEnd(new ResponderHandshake(HandshakeSettings.For(ProtocolVectors.Key("bob")), new TestRandom(2)), 2, [], new(), admits: true);
            listener.Session.Start();
            listener.Session.OnFrame(Mutation.Noise(random, 300), default);
            var pair = new SessionPair([A], [A], round % 2 == 0 ? PeerKind.Native : PeerKind.Original);
            pair.Dialler.Session.OnFrame(Mutation.Noise(random, 300), default);
            pair.Settle();
            Assert.Equal(RejectCode.BadCiphertext, pair.Dialler.Ending?.Code);
        }
    }

    private static List<SessionEffect> Take(PeerSession session)
    {
        var taken = new List<SessionEffect>();
        while (session.TryTakeEffect(out var effect)) taken.Add(effect);
        return taken;
    }
}
