using Hhs.Model;
using static Hhs.Protocols.Tests.Pool.DiallerBench;

namespace Hhs.Protocols.Tests.Pool;

public class DiallerTests
{
    private static readonly Destination Ann = At(1);
    private static readonly SessionEnd Lasted = new(null, TimeSpan.FromSeconds(10), WasOfUse: true);

    [Fact]
    public void Redial_delays_double_up_to_the_maximum_with_25_percent_jitter()
    {
        var bench = new DiallerBench().Keeping(Ann);
        var pauses = new HashSet<double>();
        foreach (int whole in (int[])[1, 2, 4, 8, .. Enumerable.Repeat(10, 100)])
        {
            bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
            double pause = bench.UntilDial();
            Assert.InRange(pause, whole * 0.75, whole);
            pauses.Add(pause);
        }
        Assert.True(pauses.Count > 50);
    }

    [Theory]
    [InlineData(10, false, false, 1)]   // it has lasted
    [InlineData(9, true, false, 4)]   // it was brief, and carried a topic
    [InlineData(9, false, false, 8)]
    [InlineData(60, true, true, 10)]   // the peer has misbehaved
    public void The_redial_delay_after_a_session_depends_on_its_duration_use_and_faults(int seconds, bool wasOfUse, bool isFault, int whole)
    {
        var bench = new DiallerBench().Keeping(Ann);
        FailThrice(bench);
        bench.Dialler.Ended(bench.Connect(Ann, 1), new(null, TimeSpan.FromSeconds(seconds), wasOfUse, isFault), bench.Now);
        Assert.InRange(bench.UntilDial(), whole * 0.75, whole);
    }

    [Fact]
    public void A_key_counts_as_replaced_only_while_it_is_refuted_and_another_key_of_its_address_is_not()
    {
        Destination old = At(1), reinstalled = At(2);
        var bench = new DiallerBench().Keeping(old).Keeping(At(3, "elsewhere"));
        Assert.False(Refute(old).IsReplaced);
        Assert.Empty(Replaced());

        bench.Keeping(reinstalled);
        Assert.Equal([old], Replaced());
        Assert.False(Refute(reinstalled).IsReplaced);
        Assert.Empty(Replaced());

        // The old key is still dialled, and returns with a restored backup.
        bench.Dialler.Woken(bench.Now);
        Assert.Contains(new DialEffect.Dial(old), bench.Take());
        bench.Connect(old, 1);
        Assert.True(Refute(reinstalled).IsReplaced);
        Assert.Equal([reinstalled], Replaced());

        Destination[] Replaced() => [.. bench.Dialler.PersistentTargets.Where(bench.Dialler.IsReplaced).Select(target => target.Where)];

        DialEffect.ReportFailure Refute(Destination where)
        {
            var session = bench.NextSession();
            bench.Dialler.Connected(where, session, bench.Now);
            bench.Dialler.Ended(session, new(new(RejectCode.UnexpectedRemote, "another key answers"), OpenFor: null), bench.Now);
            return bench.Take().OfType<DialEffect.ReportFailure>().Single();
        }
    }

    [Fact]
    public void After_a_wake_up_sessions_are_probed_and_the_backoff_is_reset()
    {
        var bench = new DiallerBench().Keeping(Ann);
        var bob = bench.Accept(2);
        FailThrice(bench);
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        bench.Take();
        bench.Dialler.Woken(bench.Now);
        Assert.Equal([new DialEffect.Probe(bob), new DialEffect.Dial(Ann)], bench.Take());
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        Assert.InRange(bench.UntilDial(), 0.75, 1);
    }

    [Theory]
    [InlineData("dial")]
    [InlineData("handshake")]
    [InlineData("closing")]
    public void A_connection_attempt_from_before_a_wake_up_is_retried_at_once_but_only_once(string phase)
    {
        var bench = new DiallerBench().Keeping(Ann);
        var session = phase == "closing" ? bench.Connect(Ann, 1) : bench.NextSession();
        if (phase == "handshake") bench.Dialler.Connected(Ann, session, bench.Now);
        if (phase == "closing") bench.Dialler.GoOffline("offline");
        bench.Dialler.GoOnline(bench.Now);
        Assert.Empty(bench.Take().OfType<DialEffect.Dial>());

        if (phase == "dial") bench.Dialler.Failed(Ann, "the old network is gone", bench.Now);
        else bench.Dialler.Ended(session, new(Why: null, OpenFor: null), bench.Now);
        Assert.Equal(0, bench.UntilDial());
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        Assert.InRange(bench.UntilDial(), 0.75, 1);
    }

    [Fact]
    public void A_successful_dial_after_a_wake_up_does_not_shorten_a_later_redial_delay()
    {
        var bench = new DiallerBench().Keeping(Ann);
        bench.Dialler.Woken(bench.Now);
        bench.Dialler.Ended(bench.Connect(Ann, 1), Lasted, bench.Now);
        Assert.InRange(bench.UntilDial(), 0.75, 1);
    }

    [Fact]
    public void A_peer_lost_in_a_network_change_is_retried_after_each_change_until_it_is_back()
    {
        var bench = new DiallerBench();
        var (bob, cid) = (bench.Accept(2), bench.Accept(3));
        var silent = new SessionEnd(new(RejectCode.TimedOut, "no answer to a ping"), TimeSpan.FromHours(1));
        bench.Dialler.Ended(cid, silent, bench.Now);
        bench.Dialler.Woken(bench.Now);
        bench.Dialler.Ended(bob, silent, bench.Now);
        bench.Dialler.Woken(bench.Now);
        Assert.Equal([new(Key(2)), new(Key(2))], bench.Take().OfType<DialEffect.Reachable>());
        bench.Accept(2);
        bench.Dialler.Woken(bench.Now);
        Assert.Empty(bench.Take().OfType<DialEffect.Reachable>());
    }

    [Fact]
    public void A_TypeScript_peer_is_redialled_for_each_object_in_turn_and_at_once_for_a_new_object()
    {
        var bench = new DiallerBench().Keeping(Ann);
        foreach (string topic in (string[])["one", "two"])
        {
            bench.Dialler.Ended(bench.Connect(Ann, null), Declined(topic), bench.Now);
            Assert.Equal(0.05, bench.UntilDial());
        }
        Assert.Equal(["one", "two"], bench.Dialler.PersistentTargets[0].DeclinedTopics.Order());
        bench.Dialler.Ended(bench.Connect(Ann, null), Declined(null), bench.Now);
        Assert.Empty(bench.Dialler.PersistentTargets[0].DeclinedTopics);
        Assert.InRange(bench.UntilDial(), 0.75, 1);

        bench.Dialler.Ended(bench.Connect(Ann, null), Declined(null), bench.Now);
        bench.Dialler.TopicsOpened(areFirst: false, bench.Now);
        Assert.Equal(0, bench.UntilDial());
    }

    [Fact]
    public void An_unreachable_TypeScript_peer_that_declined_to_sync_earlier_is_not_dialled_for_each_new_object()
    {
        var bench = new DiallerBench().Keeping(Ann);
        bench.Dialler.Ended(bench.Connect(Ann, null), Declined(null), bench.Now);
        bench.UntilDial();
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        bench.Take();
        bench.Dialler.TopicsOpened(areFirst: false, bench.Now);
        Assert.Empty(bench.Take());
    }

    [Fact]
    public void Only_opening_the_first_objects_of_a_node_cuts_short_the_redial_delay_of_an_offline_peer()
    {
        var bench = new DiallerBench().Keeping(Ann);
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        Assert.Equal([new DialEffect.ReportFailure(Ann, Why: null, "nobody is there", IsRefusedLocally: false)], bench.Take());
        bench.Dialler.TopicsOpened(areFirst: false, bench.Now);
        Assert.Empty(bench.Take());
        bench.Dialler.TopicsOpened(areFirst: true, bench.Now);
        Assert.Equal([new DialEffect.Dial(Ann)], bench.Take());
    }

    [Fact]
    public void An_address_that_leads_to_the_node_itself_is_not_redialled_for_a_minute()
    {
        var bench = new DiallerBench().Keeping(At(0));
        var session = bench.Connect(At(0), 0);
        bench.Dialler.Ended(session, new(Assert.IsType<DialEffect.Close>(Assert.Single(bench.Take())).Why, null), bench.Now);
        bench.Dialler.Woken(bench.Now);
        bench.Take();
        bench.Dialler.TopicsOpened(areFirst: true, bench.Now);
        Assert.Equal("this is the node itself", Assert.IsType<DialEffect.ReportFailure>(Assert.Single(bench.Take())).Detail);
        Assert.Equal(60, bench.UntilDial());
    }

    [Fact]
    public void When_a_duplicate_connection_to_a_peer_is_closed_the_remaining_connection_also_serves_its_address()
    {
        var bench = new DiallerBench().Keeping(Ann);
        var first = bench.Connect(Ann, 1);
        bench.Keeping(At(1, "b"));
        var second = bench.Connect(At(1, "b"), 1);
        var why = new Reject(RejectCode.Declined, "another connection to the same node serves both ways");
        Assert.Equal([new DialEffect.Probe(first), new DialEffect.Offer(first, null), new DialEffect.Close(second, why)], bench.Take());
        bench.Dialler.Ended(second, new(why, null), bench.Now);
        Assert.Empty(bench.Take());
        Assert.Null(bench.TimerAt);

        bench.Dialler.RemovePersistent(Ann);
        Assert.Empty(bench.Take());   // the other address needs it
        bench.Dialler.Ended(first, Lasted, bench.Now);
        Assert.InRange(bench.UntilDial(), 0.75, 1);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_node_redials_a_failed_address_of_a_connected_peer_sooner_than_a_web_page(bool isPage, int dials)
    {
        var bench = new DiallerBench(isPage ? Usual.ForPage() : Usual).Keeping(Ann);
        bench.Accept(1);
        bench.Take();
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        Assert.Empty(bench.Take());   // nobody is missed
        bench.Fire();
        Assert.Equal(dials, bench.Take().Count);
    }

    [Fact]
    public void A_web_page_redials_a_dead_address_of_a_connected_key_after_a_minute()
    {
        var bench = new DiallerBench(Usual.ForPage()).Keeping(Ann);
        bench.Accept(1);
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        Assert.InRange(bench.UntilDial(), 60, 70);
    }

    [Fact]
    public void A_web_page_soon_reconnects_to_the_second_of_two_devices_with_one_key()
    {
        var bench = new DiallerBench(Usual.ForPage()).Keeping(Ann);
        bench.Accept(1);
        var second = bench.Connect(Ann, node: 2);
        bench.Dialler.Ended(second, new(null, null, IsFault: false, FirstTopic: null), bench.Now);
        Assert.InRange(bench.UntilDial(), 0, 1);
    }

    [Fact]
    public void Requests_to_sync_objects_with_one_address_share_a_connection_attempt_and_each_is_told_of_its_failure()
    {
        var bench = new DiallerBench();
        foreach (string topic in (string[])["one", "two"]) bench.Dialler.RequestTopic(Ann, topic, isFresh: false, isQuiet: true, bench.Now);
        Assert.Equal([new DialEffect.Dial(Ann)], bench.Take());
        bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
        Assert.Equal([new DialEffect.TopicUnreachable(Ann, "one"), new DialEffect.TopicUnreachable(Ann, "two")], bench.Take());
        Assert.Equal((0, null), (bench.Dialler.Count, bench.TimerAt));
    }

    [Fact]
    public void A_request_to_sync_an_object_reuses_an_existing_connection_unless_a_fresh_one_is_required()
    {
        var bench = new DiallerBench();
        var session = bench.Accept(1);
        bench.Take();
        bench.Dialler.RequestTopic(Ann, "one", isFresh: false, isQuiet: false, bench.Now);
        Assert.Equal(session, Assert.IsType<DialEffect.Offer>(Assert.Single(bench.Take())).Session);
        bench.Dialler.RequestTopic(Ann, "one", isFresh: true, isQuiet: false, bench.Now);
        Assert.Equal([new DialEffect.Dial(Ann)], bench.Take());
    }

    [Fact]
    public void A_web_page_dials_at_most_sixteen_peers_for_specific_objects_in_addition_to_its_configured_peers()
    {
        var bench = new DiallerBench(Usual.ForPage());
        for (int key = 2; key < 20; key++) bench.Dialler.RequestTopic(At(key), "one", isFresh: false, isQuiet: true, bench.Now);
        var effects = bench.Take();
        Assert.Equal((16, 2), (effects.OfType<DialEffect.Dial>().Count(), effects.OfType<DialEffect.TopicUnreachable>().Count()));
        bench.Keeping(Ann);
    }

    [Fact]
    public void A_full_disk_closes_the_sessions_and_delays_redialling_by_about_ten_seconds()
    {
        var bench = new DiallerBench().Keeping(Ann);
        var session = bench.Connect(Ann, 1);
        var why = new Reject(RejectCode.NotStored, "the disk is full");
        bench.Dialler.Suspend(why, bench.Now);
        Assert.Contains(new DialEffect.Close(session, why), bench.Take());
        bench.Dialler.Ended(session, Lasted, bench.Now);
        Assert.InRange(bench.UntilDial(), 5, 15);
    }

    private static void FailThrice(DiallerBench bench)
    {
        for (int i = 0; i < 3; i++)
        {
            bench.Dialler.Failed(Ann, "nobody is there", bench.Now);
            bench.UntilDial();
        }
    }
}
