using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;

namespace Hhs.Protocols.Tests.PeerExchange;

public class IntroducerTests
{
    private static readonly KeyId Ann = KeyOf("Ann"), Bob = KeyOf("Bob"), Cid = KeyOf("Cid"), Eve = KeyOf("Eve");
    private static readonly ContentHash Shopping = ContentHash.Of("shopping"u8), Diary = ContentHash.Of("diary"u8);
    private static readonly PeerId ToAnn = new("ann"), ToBob = new("bob"), ToCid = new("cid"), ToEve = new("eve");
    private const string AtBob = "ws://10.0.0.2:4000", AtCid = "ws://10.0.0.3:4000", AtDoor = "wss://relay.example/to/0123456789abcdefghijkl";

    [Fact]
    public void A_peer_is_introduced_to_another_peer_of_the_same_object_and_dials_it()
    {
        var ann = New(Ann, Shopping);
        ann.Joined(ToBob, Bob, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        ann.Receive(ToBob, new(Bob, [AtBob], []), default, 1);
        ann.Joined(ToCid, Cid, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        ann.SetOwnAddresses(["ws://10.0.0.1:4000"], default);

        var toCid = Told(ann, ToCid, At(1));
        Assert.Equal([Ann, Bob], toCid.Select(said => said.Key));
        Assert.Equal((AtBob, Shopping), (Assert.Single(toCid[1].Addresses), Assert.Single(toCid[1].Objects)));
        Assert.Equal([Ann], Told(ann, ToBob, At(1)).Select(said => said.Key));   // nobody knows yet where Cid is

        var cid = New(Cid, Shopping);
        cid.Joined(ToAnn, Ann, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        foreach (var said in toCid) cid.Receive(ToAnn, said, default, 1);
        Assert.Equal([new(Shopping, new(Bob, AtBob), IsForDirect: false)], cid.Dial(Home, default));
    }

    [Fact]
    public void Introductions_of_peers_to_each_other_are_sent_only_on_changes_and_after_a_burst_at_most_once_a_minute()
    {
        var ann = New(Ann, Shopping);
        ann.SetOwnAddresses([AtBob], default);
        ann.Joined(ToBob, Bob, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        Assert.Equal(At(1), ann.NextAt);
        Assert.Empty(ann.PeersDueForSend(default));
        Assert.Single(Told(ann, ToBob, At(1)));
        Assert.Empty(ann.PeersDueForSend(At(3600)));
        var told = new List<int>();
        for (int second = 3600; second < 3900; second++)
        {
            ann.SetOwnAddresses([$"ws://10.0.0.1:{second}"], At(second));
            if (ann.PeersDueForSend(At(second)).Count == 0) continue;
            told.Add(second - 3600);
            Assert.Equal($"ws://10.0.0.1:{second}", Assert.Single(Assert.Single(Told(ann, ToBob, At(second))).Addresses));
        }
        Assert.Equal([0, 5, 10, 60, 120, 180, 240], told);
    }

    [Fact]
    public void A_peer_is_introduced_to_at_most_seven_other_peers_of_an_object()
    {
        var ann = New(Ann, Shopping);
        for (int i = 0; i < 100; i++) Join(ann, $"{i}", i);
        Assert.Equal(Introducer.OthersMax, Told(ann, new("5"), At(1)).Count);
    }

    [Fact]
    public void A_peer_not_seen_for_a_month_is_forgotten()
    {
        var ann = New(Ann, Shopping);
        Join(ann, "old", 1);
        ann.Left(new("old"), Shopping, default);
        ann.Joined(ToBob, Bob, Shopping, dialled: null, isRelayed: false, now: default, 1 + Introducer.DaysMax);
        Assert.Single(Told(ann, ToBob, At(1), 1 + Introducer.DaysMax));
        ann.Joined(ToCid, Cid, Shopping, dialled: null, isRelayed: false, now: default, 2 + Introducer.DaysMax);
        Assert.Empty(Told(ann, ToCid, At(1), 2 + Introducer.DaysMax));
        var later = New(Ann, Shopping);
        later.Restore(ann.Find(KeyOf("old"))!, 2 + Introducer.DaysMax);
        Assert.Equal((0, KeyOf("old")), (later.Count, Assert.Single(later.Changed)));
    }

    [Fact]
    public void Only_members_of_an_encrypted_object_are_introduced_and_only_to_members()
    {
        var ann = New(Ann, Diary);
        ann.SetOwnAddresses(["ws://10.0.0.1:4000"], default);
        foreach (var (peer, key, at) in new[] { (ToBob, Bob, AtBob), (ToCid, Cid, AtCid), (ToEve, Eve, "ws://10.0.0.9:1") })
        {
            ann.Joined(peer, key, Diary, dialled: null, isRelayed: false, now: default, today: 1);
            ann.Receive(peer, new(key, [at], []), default, 1);
        }
        Assert.Equal([Ann, Cid], Told(ann, ToBob, At(1), isMember: key => key != Eve).Select(said => said.Key));
        Assert.Empty(Told(ann, ToEve, At(1), isMember: key => key != Eve));
    }

    [Fact]
    public void A_relayed_peer_is_dialled_directly_at_once_then_after_one_and_ten_minutes_and_then_hourly()
    {
        var cid = New(Cid, Shopping);
        cid.Joined(ToBob, Bob, Shopping, AtDoor, isRelayed: true, now: default, today: 1);
        cid.Receive(ToBob, new(Bob, [AtBob], []), default, 1);
        var dialled = new List<double>();
        for (var now = TimeSpan.Zero; now < TimeSpan.FromHours(4); now += TimeSpan.FromSeconds(10)) if (cid.Dial(Home, now).Count > 0) dialled.Add(now.TotalMinutes);
        Assert.Equal(0, dialled[0]);
        Assert.InRange(dialled[1], 1, 1.5);
        Assert.InRange(dialled[2] - dialled[1], 10, 13);
        Assert.All(dialled.Skip(3).Zip(dialled.Skip(2)), pair => Assert.InRange(pair.First - pair.Second, 60, 76));
        cid.SetOwnAddresses([], TimeSpan.FromHours(4));
        Assert.Single(cid.Dial(Home, TimeSpan.FromHours(4)));
    }

    [Fact]
    public void With_LAN_discovery_peers_without_an_address_are_introduced_by_key_unless_they_opt_out()
    {
        var ann = New(Ann, Shopping);
        ann.UsesLocalDiscovery = true;
        ann.Joined(ToBob, Bob, Shopping, dialled: null, isRelayed: false, now: default, today: 1, takesIntroductions: true);
        ann.Left(ToBob, Shopping, default);
        ann.Joined(ToEve, Eve, Shopping, dialled: null, isRelayed: false, now: default, today: 1, takesIntroductions: false);
        ann.Joined(ToCid, Cid, Shopping, dialled: null, isRelayed: false, now: default, today: 1, takesIntroductions: true);
        var told = Told(ann, ToCid, At(1));
        Assert.Equal([Ann, Bob], told.Select(said => said.Key));
        Assert.Equal((true, false), (ann.Find(Bob)!.CanBeFound(Ann), ann.Find(Eve)!.CanBeFound(Ann)));

        var cid = New(Cid, Shopping);
        cid.Joined(ToAnn, Ann, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        foreach (var said in told) cid.Receive(ToAnn, said, default, 1);
        Assert.True(cid.Find(Bob)!.CanBeFound(Cid));
        Assert.True(KnownMember.TryRead(cid.Find(Bob)!.Write(), out var stored, out _));
        Assert.Equal([Shopping], stored.Objects);
    }

    [Fact]
    public void A_self_introduction_without_addresses_shares_the_key_and_keeps_the_known_addresses()
    {
        var ann = New(Ann, Shopping);
        Join(ann, "Bob", 2);
        ann.Receive(new("Bob"), new(Bob, [], []), default, 1);
        ann.Joined(ToEve, Eve, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        ann.Receive(ToEve, new(Eve, [], []), default, 1);
        ann.Joined(ToCid, Cid, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        Assert.Equal([(Bob, 1), (Eve, 0)], Told(ann, ToCid, At(1)).Select(said => (said.Key, said.Addresses.Count)));
    }

    [Fact]
    public void A_guest_who_joins_after_connecting_gets_introductions_and_retries_for_a_nonmember_stop()
    {
        var ann = New(Ann, Shopping);
        Join(ann, "Bob", 2);
        ann.Joined(ToCid, Cid, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        ann.Joined(ToEve, Eve, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        Assert.Empty(Told(ann, ToCid, At(1), isMember: key => key != Cid));
        Assert.Equal(Bob, Assert.Single(Told(ann, ToCid, At(2))).Key);
        for (int second = 1; second <= 6; second++) Assert.Empty(Told(ann, ToEve, At(second), isMember: key => key != Eve));
        Assert.DoesNotContain(ToEve, ann.PeersDueForSend(At(3600)));
    }

    [Fact]
    public void A_peer_that_stayed_connected_for_months_is_remembered_after_a_restart()
    {
        var before = New(Cid, Shopping);
        Join(before, "friend", 7);
        before.SetDay(100);
        var after = New(Cid);
        after.Restore(before.Find(KeyOf("friend"))!, 101);
        Assert.Equal(1, after.Count);
    }

    [Fact]
    public void A_connected_peer_is_dialled_only_if_its_connection_is_relayed()
    {
        var cid = New(Cid, Shopping);
        cid.Joined(ToBob, Bob, Shopping, AtDoor, isRelayed: true, now: default, today: 1);
        cid.Receive(ToBob, new(Bob, [AtDoor, AtBob], []), default, 1);
        Assert.Equal([new(Shopping, new(Bob, AtBob), IsForDirect: true)], cid.Dial(Home, default));
        cid.Joined(new("direct"), Bob, Shopping, AtBob, isRelayed: false, now: default, today: 1);
        cid.Left(ToBob, Shopping, default);
        Assert.Empty(cid.Dial(Home, TimeSpan.FromDays(1)));
        cid.Left(new("direct"), Shopping, default);
        Assert.Equal([AtBob, AtDoor], cid.Dial(Home, TimeSpan.FromDays(1)).Select(dial => dial.Candidate.Address));
    }

    [Fact]
    public void Introduced_peers_are_not_dialled_while_an_object_has_enough_peers()
    {
        var cid = New(Cid, Shopping);
        for (int i = 1; i < 6; i++) cid.Joined(new($"{i}"), KeyOf($"{i}"), Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        Tell(cid, Bob, AtBob);
        Assert.Empty(cid.Dial(Home, default));
        cid.Left(new("1"), Shopping, default);
        Assert.Single(cid.Dial(Home, TimeSpan.FromMinutes(2)));
    }

    [Fact]
    public void An_address_reported_by_the_peer_itself_replaces_its_old_address_but_a_second_hand_address_does_not()
    {
        var cid = New(Cid, Shopping);
        cid.Joined(ToBob, Bob, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        cid.Receive(ToBob, new(Bob, ["ws://10.0.0.8:1"], []), default, 1);
        cid.Receive(ToBob, new(Bob, [AtBob], []), default, 1);
        cid.Left(ToBob, Shopping, default);
        Tell(cid, Bob, "ws://10.0.0.66:1");   // he may have moved, or somebody lies
        Assert.Equal([AtBob, "ws://10.0.0.66:1"], cid.Dial(Home, At(5)).Select(dial => dial.Candidate.Address).Order(StringComparer.Ordinal));
        Assert.Equal([AtBob], cid.Find(Bob)!.FirstHandAddresses(Cid));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void False_peer_introductions_cause_few_dials_and_evict_no_known_peer()
    {
        var cid = New(Cid, Shopping);
        Join(cid, "friend", 7);
        cid.Left(new("friend"), Shopping, default);
        cid.Joined(ToEve, Eve, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        cid.Dial(Home, At(2));
        var (now, dials) = (At(10), new List<SwarmCandidate>());
        for (int minute = 0; minute < 10; minute++)
        {
            for (int i = 0; i < 200; i++)
            {
                now += TimeSpan.FromMilliseconds(300);
                var who = KeyOf($"{minute} {i}");
                cid.Receive(ToEve, new(who, ["ws://10.0.0.77:25", "ws://127.0.0.1:80", "ws://0.0.0.0:80", "ws://192.168.0.1"], [Shopping, Diary]), now, 1);
                dials.AddRange(cid.Dial(Home, now).Select(dial => dial.Candidate));
            }
        }
        Assert.InRange(dials.Count(dial => dial.KeyId != KeyOf("friend")), 8, 11 * Introducer.DialsPerMinuteMax);
        Assert.All(dials, dial => Assert.StartsWith("ws://10.0.0.", dial.Address, StringComparison.Ordinal));
        Assert.InRange(cid.Count, 1, Introducer.KnownMax);
        Assert.Single(cid.Find(KeyOf("friend"))!.FirstHandAddresses(Cid));
        Tell(cid, Bob, AtBob);   // an honest one is heard all the same
        Assert.Contains(cid.Dial(Home, now), dial => dial.Candidate == new SwarmCandidate(Bob, AtBob));
    }

    [Fact]
    public void Known_peers_survive_a_restart_and_are_forgotten_with_their_object()
    {
        var before = New(Cid, Shopping);
        Join(before, "friend", 7);
        Assert.True(KnownMember.TryRead(before.Find(KeyOf("friend"))!.Write(), out var stored, out _));
        var after = New(Cid);
        after.Restore(stored, 2);
        Assert.Empty(after.Dial(Home, default));
        after.SetObjects([Shopping], default);
        Assert.Equal("ws://10.0.0.7:4000", Assert.Single(after.Dial(Home, default)).Candidate.Address);
        after.Forget(Shopping);
        Assert.Equal((0, KeyOf("friend")), (after.Count, Assert.Single(after.Changed)));
    }

    private static Introducer New(KeyId self, params ContentHash[] objects)
    {
        var made = new Introducer(self, peersWanted: 6);
        made.SetObjects(objects, default);
        return made;
    }

    // Somebody who says where he is.
    private static void Join(Introducer here, string name, int number)
    {
        here.Joined(new(name), KeyOf(name), Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        here.Receive(new(name), new(KeyOf(name), [$"ws://10.0.0.{number}:4000"], []), default, 1);
    }

    // Ann, who is connected, tells of somebody.
    private static void Tell(Introducer here, KeyId whom, string address)
    {
        here.Joined(ToAnn, Ann, Shopping, dialled: null, isRelayed: false, now: default, today: 1);
        here.Receive(ToAnn, new(whom, [address], [Shopping]), default, 1);
    }

    private static IReadOnlyList<Introduction> Told(Introducer by, PeerId peer, TimeSpan now, int today = 1, Func<KeyId, bool>? isMember = null)
    {
        Assert.Contains(peer, by.PeersDueForSend(now));
        return by.BuildIntroductions(peer, by.ChangesFor(peer, now, today).Select(news => news.Object), (_, key) => isMember?.Invoke(key) ?? true, today);
    }

    private static readonly AddressRange[] Home = [new(new byte[] { 10, 0, 0, 200 }, 24)];

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static KeyId KeyOf(string name) => new(ContentHash.Of(Encoding.UTF8.GetBytes(name)));
}
