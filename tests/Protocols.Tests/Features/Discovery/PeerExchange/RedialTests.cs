using Hhs.Model.Identity;
using static Hhs.Protocols.Tests.PeerExchange.VirtualFamily;

namespace Hhs.Protocols.Tests.PeerExchange;

/// <summary>Members who were away, or whose relay has moved, are found again.</summary>
public class RedialTests
{
    private static readonly KeyId Ann = KeyOf("Ann"), Bob = KeyOf("Bob"), Cid = KeyOf("Cid"), Dan = KeyOf("Dan");
    private const string Relay = "wss://relay.example";
    private static readonly TimeSpan TenSeconds = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData(3)]
    [InlineData(100)]
    [InlineData(600)]
    [InlineData(10 * 3600)]
    public void A_node_without_an_address_reconnects_within_ten_seconds_after_its_peer_returns(int secondsAway)
    {
        var family = Invited(guestsRelay: null, Bob);
        family.Stop(Ann);
        family.Run(TimeSpan.FromSeconds(secondsAway));
        family.Start(Ann, Relay);
        family.Run(TenSeconds);
        Assert.True(family.AreConnected(Bob, Ann));
    }

    [Fact]
    public void A_connection_to_another_peer_does_not_slow_the_redialling_of_an_offline_peer()
    {
        var family = Invited(guestsRelay: null, Bob);
        family.Start(Cid, Relay);
        family.Connect(Bob, Cid);
        family.Stop(Ann);
        family.Run(TimeSpan.FromHours(1));
        family.Stop(Cid);   // so only Bob can find Ann
        family.Start(Dan, Relay);
        family.Connect(Bob, Dan);
        family.Run(TimeSpan.FromHours(1));
        int before = family.Dials.Count;
        family.Run(TenSeconds);
        Assert.True(family.AreConnected(Bob, Dan));
        Assert.Contains(family.Dials.Skip(before), dial => dial.By == Bob && dial.Address == DoorOf(Ann, Relay));
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(Relay, 1, 2, 3)]   // the friend calls on coming back
    [InlineData(null, 1, 7, 9)]
    [InlineData(null, 30, 2, 3)]
    public void An_offline_peer_is_dialled_a_few_times_a_minute(string? relay, int hoursAway, int least, int most)
    {
        var family = Invited(relay, Bob);
        family.Stop(Ann);
        family.Run(TimeSpan.FromHours(hoursAway));
        family.Dials.Clear();
        family.Run(TimeSpan.FromMinutes(1));
        Assert.InRange(family.Dials.Count, least, most);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(Relay, 30)]
    [InlineData(Relay, 10 * 3600)]
    [InlineData(null, 3600)]   // the other two devices cannot be called
    public void Two_laptops_that_are_online_in_turns_each_reach_the_other_devices_within_ten_seconds(string? othersRelay, int secondsOfTurn)
    {
        var family = Invited(othersRelay, Cid, Dan);
        family.Start(Bob, Relay);
        family.Connect(Bob, Ann);
        family.Run(TenSeconds);
        family.Stop(Bob);
        for (var (turn, on, off) = (0, Bob, Ann); turn < 4; (turn, on, off) = (turn + 1, off, on))
        {
            family.Run(TimeSpan.FromSeconds(secondsOfTurn));
            family.Stop(off);
            family.Start(on, Relay);
            family.Run(TenSeconds);
            Assert.True(family.AreConnected(on, Cid) && family.AreConnected(on, Dan), $"turn {turn}");
        }
    }

    [Theory]
    [InlineData("wss://moved.example")]
    [InlineData("ws://10.0.0.99:4000")]   // in a private network that neither is in
    [InlineData("ws://moved.example:4000/hhs")]
    public void Two_peers_find_each_other_after_both_switch_to_the_new_address_of_their_relay(string moved)
    {
        var family = Invited(Relay, Bob);
        family.Stop(Ann);
        family.Stop(Bob);
        family.Start(Ann, moved);
        family.Start(Bob, moved);
        family.Run(TenSeconds);
        Assert.True(family.AreConnected(Ann, Bob));
    }

    [Fact]
    public void An_introduction_cannot_make_a_node_request_an_arbitrary_path_on_its_relay()
    {
        var bob = new Introducer(Bob, peersWanted: 6);
        bob.SetObjects([Shopping], default);
        bob.SetOwnAddresses([DoorOf(Bob, "ws://10.0.0.1:4000")], default);
        bob.Joined(new("ann"), Ann, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        bob.Receive(new("ann"), new(Cid, ["ws://127.0.0.1/to/..%2F..%2Fadmin%2Fpage", DoorOf(Cid, "ws://127.0.0.1")], [Shopping]), default, 1);
        Assert.Equal(DoorOf(Cid, "ws://10.0.0.1:4000"), Assert.Single(bob.Dial([], default)).Candidate.Address);
    }

    [Fact]
    public void Many_offline_peers_cause_few_dials_and_the_most_recently_seen_peer_is_preferred()
    {
        var bob = new Introducer(Bob, peersWanted: 6);
        bob.SetObjects([Shopping], default);
        for (int i = 0; i < 200; i++)
        {
            bob.Joined(new($"{i}"), KeyOf($"{i}"), Shopping, $"ws://192.0.2.7:{4000 + i}", isRelayed: false, now: default, today: 1);
            bob.Left(new($"{i}"), Shopping, TimeSpan.FromMilliseconds(i));
        }
        var dials = new List<MemberDial>();
        for (int second = 0; second < 1200; second += 2)
        {
            if (second == 600) dials.Clear();
            dials.AddRange(bob.Dial([], TimeSpan.FromSeconds(second)));
        }
        Assert.InRange(dials.Count, 100, 10 * Introducer.FirstHandDialsPerMinuteMax);
        Assert.Equal(dials.CountBy(dial => dial.Candidate).Max(one => one.Value), dials.Count(dial => dial.Candidate.KeyId == KeyOf("199")), tolerance: 5.0);
    }

    [Fact]
    public void Redialling_offline_peers_leaves_dial_budget_for_a_newly_introduced_peer()
    {
        var bob = new Introducer(Bob, peersWanted: 6);
        bob.SetObjects([Shopping], default);
        bob.Joined(new("ann"), Ann, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        for (int i = 0; i < 7; i++) bob.Receive(new("ann"), new(KeyOf($"{i}"), [DoorOf(KeyOf($"{i}"), Relay)], [Shopping]), default, 1);
        for (int second = 0; second < 179; second++) bob.Dial([], TimeSpan.FromSeconds(second));
        bob.Receive(new("ann"), new(Cid, [DoorOf(Cid, Relay)], [Shopping]), TimeSpan.FromSeconds(179), 1);
        Assert.Contains(bob.Dial([], TimeSpan.FromSeconds(179)), dial => dial.Candidate.KeyId == Cid);
    }

    // Ann stands by at the relay, and has invited the others.
    private static VirtualFamily Invited(string? guestsRelay, params KeyId[] guests)
    {
        var family = new VirtualFamily();
        family.Start(Ann, Relay);
        foreach (var guest in guests)
        {
            family.Start(guest, guestsRelay);
            family.Connect(guest, Ann);
        }
        family.Run(TenSeconds);
        return family;
    }
}
