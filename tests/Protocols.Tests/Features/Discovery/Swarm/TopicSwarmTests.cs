using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;

namespace Hhs.Protocols.Tests.Swarm;

public class TopicSwarmTests
{
    [Fact]
    public void Peer_discovery_for_an_object_runs_on_activation_and_again_while_the_object_lacks_peers()
    {
        var swarm = Swarm();
        var effects = swarm.Advance(new SwarmInput.Activated(At(0)));
        Assert.Single(effects.OfType<SwarmEffect.Discover>());
        Assert.Equal(TimeSpan.FromSeconds(60), effects.OfType<SwarmEffect.ArmTimer>().Single().After);
        Assert.Single(swarm.Advance(new SwarmInput.TimerFired(At(60))).OfType<SwarmEffect.Discover>());
    }

    [Fact]
    public void A_node_dials_three_discovered_peers_of_an_object_at_a_time_until_it_has_enough_peers()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        var dials = new Queue<SwarmCandidate>(Dials(swarm.Advance(new SwarmInput.CandidatesFound([.. Enumerable.Range(0, 20).Select(Candidate)], At(0)))));
        Assert.Equal(3, dials.Count);
        int opened = 0;
        while (dials.TryDequeue(out var candidate))
        {
            foreach (var next in Dials(swarm.Advance(new SwarmInput.PeerOpened(new($"p{opened++}"), candidate.KeyId, At(1))))) dials.Enqueue(next);
        }
        Assert.Equal(6, opened);
    }

    [Fact]
    public void The_addresses_of_a_peer_are_dialled_at_short_intervals_with_the_newest_first()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        SwarmCandidate[] at = [.. Enumerable.Range(0, 5).Select(i => Candidate(1) with { Address = $"ws://127.0.0.1:{4100 + i}" })];
        swarm.Advance(new SwarmInput.PeerOpened(new("old"), at[0].KeyId, At(0)));
        for (int i = 0; i < 4; i++) Assert.Empty(Dials(swarm.Advance(new SwarmInput.CandidatesFound([at[i]], At(i)))));
        swarm.Advance(new SwarmInput.CandidatesFound([at[0]], At(9)));   // there again
        var effects = swarm.Advance(new SwarmInput.PeerClosed(new("old"), At(10)));
        Assert.Equal([at[0]], Dials(effects));
        foreach (var (next, now) in ((SwarmCandidate, double)[])[(at[3], 10.25), (at[2], 10.5)])
        {
            Assert.Equal(At(0.25), effects.OfType<SwarmEffect.ArmTimer>().Single().After);
            Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(now - 0.01)))));
            effects = swarm.Advance(new SwarmInput.TimerFired(At(now)));
            Assert.Equal([next], Dials(effects));
        }
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(11)))));   // three at a time, as for several peers
        Assert.Equal([at[1]], Dials(swarm.Advance(new SwarmInput.DialFailed(at[0], At(12)))));
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.PeerOpened(new("new"), at[3].KeyId, At(13)) { Dialled = at[3].Address })));
        // That it is closed at once is the fault of the one that was reached.
        Assert.DoesNotContain(at[3], Dials(swarm.Advance(new SwarmInput.PeerClosed(new("new"), At(13)))));
    }

    [Fact]
    public void A_discovered_peer_that_could_not_be_reached_is_redialled_with_exponential_backoff()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1)], At(0)));
        double now = 0;
        foreach (int pause in new[] { 1, 2, 4, 8, 16 })
        {
            Assert.Empty(Dials(swarm.Advance(new SwarmInput.DialFailed(Candidate(1), At(now)))));
            Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(now + pause - 0.1)))));
            Assert.Single(Dials(swarm.Advance(new SwarmInput.TimerFired(At(now += pause)))));
        }
    }

    [Fact]
    public void A_connection_that_closes_at_once_increases_the_redial_backoff_and_a_lasting_connection_resets_it()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1)], At(0)));
        TimeSpan CloseAfter(double from, double seconds)
        {
            swarm.Advance(new SwarmInput.PeerOpened(new("a"), Candidate(1).KeyId, At(from)));
            var after = swarm.Advance(new SwarmInput.PeerClosed(new("a"), At(from + seconds))).OfType<SwarmEffect.ArmTimer>().Single().After;
            swarm.Advance(new SwarmInput.TimerFired(At(from + seconds) + after));
            return after;
        }
        Assert.Equal(At(1), CloseAfter(0, 0));
        Assert.Equal(At(2), CloseAfter(2, 0));
        Assert.Equal(At(4), CloseAfter(5, 0));
        Assert.Equal(At(1), CloseAfter(10, 100));
    }

    [Fact]
    public void An_unanswered_dial_fails_after_a_timeout_and_a_declined_dial_fails_at_once()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        var effects = swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1)], At(0)));
        Assert.Equal(0, effects.OfType<SwarmEffect.Dial>().Single().Failures);
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(59)))));
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(60)))));
        Assert.Equal(1, swarm.Advance(new SwarmInput.TimerFired(At(61))).OfType<SwarmEffect.Dial>().Single().Failures);
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.Declined(Candidate(1).KeyId, At(62)))));
        Assert.Equal(2, swarm.Advance(new SwarmInput.TimerFired(At(64))).OfType<SwarmEffect.Dial>().Single().Failures);
    }

    [Fact]
    public void A_peer_with_an_inbound_connection_is_dialled_only_after_that_connection_closes()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        Assert.Single(Dials(swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1)], At(0)))));
        swarm.Advance(new SwarmInput.PeerOpened(new("in"), Candidate(1).KeyId, At(1)));
        swarm.Advance(new SwarmInput.DialFailed(Candidate(1), At(2)));   // our own attempt was given up for the other
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(200)))));
        swarm.Advance(new SwarmInput.PeerClosed(new("in"), At(200)));
        Assert.Single(Dials(swarm.Advance(new SwarmInput.TimerFired(At(202)))));
    }

    [Fact]
    public void A_peer_reported_as_reachable_is_dialled_without_waiting_for_the_backoff()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1), Candidate(2)], At(0)));
        foreach (int i in new[] { 1, 2 }) swarm.Advance(new SwarmInput.DialFailed(Candidate(i), At(0)));
        Assert.Equal([Candidate(1)], Dials(swarm.Advance(new SwarmInput.Reachable(Candidate(1).KeyId, At(0.1)))));
    }

    [Fact]
    public void A_node_with_enough_peers_for_an_object_periodically_tries_other_discovered_peers_in_turn()
    {
        var swarm = Swarm(SwarmSettings.Default with { TargetPeers = 2, DialsMax = 2 });
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([.. Enumerable.Range(0, 4).Select(Candidate)], At(0)));
        for (int i = 0; i < 2; i++) swarm.Advance(new SwarmInput.PeerOpened(new($"p{i}"), Candidate(i).KeyId, At(0)));
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.TimerFired(At(9)))));
        Assert.Equal([Candidate(2)], Dials(swarm.Advance(new SwarmInput.TimerFired(At(10)))));
        swarm.Advance(new SwarmInput.DialFailed(Candidate(2), At(10)));
        Assert.Equal([Candidate(3)], Dials(swarm.Advance(new SwarmInput.TimerFired(At(20)))));
        swarm.Advance(new SwarmInput.PeerOpened(new("p3"), Candidate(3).KeyId, At(20)));
        Assert.Equal([Candidate(2)], Dials(swarm.Advance(new SwarmInput.TimerFired(At(40)))));
        Assert.DoesNotContain(swarm.Advance(new SwarmInput.TimerFired(At(60))), e => e is SwarmEffect.Leave);   // there is room
    }

    [Fact]
    public void A_node_at_its_peer_limit_for_an_object_leaves_a_peer_that_it_only_tried_out_after_a_short_time()
    {
        var swarm = Swarm(SwarmSettings.Default with { TargetPeers = 1, PeersMax = 1 });
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(0), Candidate(1)], At(0)));
        swarm.Advance(new SwarmInput.PeerOpened(new("p0"), Candidate(0).KeyId, At(0)));
        Assert.Single(Dials(swarm.Advance(new SwarmInput.TimerFired(At(10)))));
        var effects = swarm.Advance(new SwarmInput.PeerOpened(new("p1"), Candidate(1).KeyId, At(11)));
        Assert.Equal(At(9), effects.OfType<SwarmEffect.ArmTimer>().Single().After);   // the next try
        Assert.Equal(new SwarmEffect.Leave(new("p1")), swarm.Advance(new SwarmInput.TimerFired(At(41))).OfType<SwarmEffect.Leave>().Single());
        Assert.DoesNotContain(swarm.Advance(new SwarmInput.TimerFired(At(42))), e => e is SwarmEffect.Leave);
    }

    [Fact]
    public void A_node_with_enough_peers_for_an_object_eventually_dials_across_a_healed_partition()
    {
        // Each half has found enough peers of its own. What the others do when they are dialled is left out: one dial across is enough.
        var swarm = Swarm(SwarmSettings.Default with { TargetPeers = 3 });
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([.. Enumerable.Range(0, 12).Select(Candidate)], At(0)));
        for (int i = 0; i < 6; i++) swarm.Advance(new SwarmInput.PeerOpened(new($"p{i}"), Candidate(i).KeyId, At(0)));
        bool across = false;
        for (int now = 0; now < 300 && !across; now++) across = Dials(swarm.Advance(new SwarmInput.TimerFired(At(now)))).Any(c => Enumerable.Range(6, 6).Any(i => c == Candidate(i)));
        Assert.True(across);
    }

    [Fact]
    public void A_node_dials_another_discovered_peer_of_an_object_when_it_loses_a_peer()
    {
        var swarm = Swarm(Minutely with { TargetPeers = 1 });
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1), Candidate(2)], At(0)));
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.PeerOpened(new("a"), Candidate(1).KeyId, At(0)))));
        Assert.Equal([Candidate(2)], Dials(swarm.Advance(new SwarmInput.PeerClosed(new("a"), At(5)))));
    }

    [Fact]
    public void A_node_looking_for_peers_of_an_object_dials_neither_itself_nor_a_connected_peer()
    {
        var swarm = Swarm();
        swarm.Advance(new SwarmInput.Activated(At(0)));
        swarm.Advance(new SwarmInput.PeerOpened(new("in"), Candidate(1).KeyId, At(0)));
        Assert.Empty(Dials(swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1) with { Address = "elsewhere" }, new(Self, "home")], At(0)))));
    }

    [Fact]
    public void A_node_dials_no_discovered_peers_for_an_inactive_object()
    {
        var swarm = Swarm();
        Assert.Empty(swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1)], At(0))));
        Assert.Single(Dials(swarm.Advance(new SwarmInput.Activated(At(0)))));
        swarm.Advance(new SwarmInput.PeerOpened(new("p"), Candidate(1).KeyId, At(0)));
        swarm.Advance(new SwarmInput.Deactivated(At(1)));
        Assert.Empty(swarm.Advance(new SwarmInput.PeerClosed(new("p"), At(1))));
    }

    [Fact]
    public void Peer_discovery_backs_off_while_it_finds_no_new_peers()
    {
        var swarm = Swarm(Minutely with { DiscoverMax = TimeSpan.FromSeconds(200) });
        var effects = swarm.Advance(new SwarmInput.Activated(At(0)));
        double now = 0;
        foreach (int pause in new[] { 60, 120, 200, 200 })
        {
            Assert.Equal(At(pause), effects.OfType<SwarmEffect.ArmTimer>().Single().After);
            effects = swarm.Advance(new SwarmInput.TimerFired(At(now += pause)));
            Assert.Single(effects.OfType<SwarmEffect.Discover>());
        }
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(1)], At(now)));
        swarm.Advance(new SwarmInput.DialFailed(Candidate(1), At(now)));
        Assert.Single(swarm.Advance(new SwarmInput.TimerFired(At(now + 200))).OfType<SwarmEffect.Discover>());
        Assert.Single(swarm.Advance(new SwarmInput.TimerFired(At(now + 320))).OfType<SwarmEffect.Discover>());
    }

    [Fact]
    public void A_full_list_of_discovered_peers_replaces_unreachable_peers_with_new_ones()
    {
        var swarm = Swarm(Minutely with { CandidatesMax = 2, DialsMax = 1 });
        swarm.Advance(new SwarmInput.Activated(At(0)));
        Assert.Equal([Candidate(0)], Dials(swarm.Advance(new SwarmInput.CandidatesFound([Candidate(0), Candidate(1), Candidate(2)], At(0)))));
        Assert.Equal([Candidate(1)], Dials(swarm.Advance(new SwarmInput.DialFailed(Candidate(0), At(0)))));
        swarm.Advance(new SwarmInput.CandidatesFound([Candidate(3)], At(0)));
        Assert.Equal([Candidate(3)], Dials(swarm.Advance(new SwarmInput.DialFailed(Candidate(1), At(60)))));
    }

    [Fact]
    public void Only_the_newest_announcement_from_an_address_is_dialled()
    {
        var swarm = Swarm(Minutely with { DialsMax = 10 });
        SwarmCandidate Knock(int port, int number) => Candidate(0) with { Address = $"ws://10.0.0.2:{port}/near/{number}" };
        swarm.Advance(new SwarmInput.CandidatesFound([Knock(1, 1)], At(0)));
        for (int i = 1; i <= 5; i++) swarm.Advance(new SwarmInput.CandidatesFound([Knock(2, i)], At(i)));
        var dialled = Dials(swarm.Advance(new SwarmInput.Activated(At(10)))).ToList();
        for (int second = 11; second < 20; second++) dialled.AddRange(Dials(swarm.Advance(new SwarmInput.TimerFired(At(second)))));
        Assert.Equal([Knock(2, 5), Knock(1, 1)], dialled);
    }

    private static TopicSwarm Swarm(SwarmSettings? settings = null) => new(Self, settings ?? Minutely);

    private static IEnumerable<SwarmCandidate> Dials(IEnumerable<SwarmEffect> effects) => effects.OfType<SwarmEffect.Dial>().Select(d => d.Candidate);

    private static SwarmCandidate Candidate(int number) => new(new(ContentHash.Of(BitConverter.GetBytes(number))), $"ws://127.0.0.1:{4000 + number}");

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static readonly SwarmSettings Minutely = SwarmSettings.Default with { DiscoverEvery = TimeSpan.FromSeconds(60), ExploreEvery = TimeSpan.FromHours(1), ExploreMax = TimeSpan.FromHours(1) };

    private static readonly KeyId Self = new(ContentHash.Of("self"u8));
}
