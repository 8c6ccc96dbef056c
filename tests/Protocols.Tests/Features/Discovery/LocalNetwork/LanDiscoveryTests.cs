using System.Security.Cryptography;
using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.LocalDiscovery;

public class LanDiscoveryTests
{
    private static readonly KeyId Ann = KeyOf("Ann"), Bob = KeyOf("Bob"), Eve = KeyOf("Eve");
    private static readonly ContentHash Shopping = ContentHash.Of("shopping"u8), Diary = ContentHash.Of("diary"u8);
    private static readonly byte[] Nonce = [1, 2, 3, 4, 5, 6, 7, 8];

    [Fact]
    public void A_LAN_announcement_has_the_documented_byte_format()
    {
        var said = Announcement.Create(Ann, Nonce, 0x610B, isQuery: true);
        string[] bytes = [Convert.ToHexString(said.Bytes.Span[..16]), Convert.ToHexString(said.Bytes.Span[16..])];
        Assert.Equal("68687331" + "0102030405060708" + "610B" + "01" + "00", bytes[0]);
        byte[] proven = [.. Encoding.ASCII.GetBytes("hhs-actors/lan/1"), 0, .. said.Bytes.Span[..16]];
        byte[] proof = HMACSHA256.HashData(Ann.Hash.ToBytes(), proven);
        Assert.Equal(Convert.ToHexString(proof.AsSpan(0, 16)), bytes[1]);
        Assert.True(Announcement.TryRead(said.Bytes.Span, out var read, out _));
        Assert.Equal((0x610B, true, true, false), (read.Port, read.IsQuery, read.Matches(Ann), read.Matches(Bob)));
    }

    [Fact]
    public void Parsing_refuses_a_malformed_LAN_announcement()
    {
        byte[] said = Announcement.Create(Ann, Nonce, 1, isQuery: false).Bytes.ToArray();
        foreach (byte[] bytes in (byte[][])[[], said[..^1], [.. said, 0], [(byte)'H', .. said[1..]], [.. said[..12], 0, 0, .. said[14..]]])
        {
            Assert.False(Announcement.TryRead(bytes, out _, out var why));
            Assert.Equal(RejectCode.Malformed, why.Code);
        }
    }

    [Fact]
    public void A_known_LAN_peer_is_a_dial_candidate_only_for_the_objects_that_it_shares()
    {
        var here = new LocalPeers(Ann);
        here.Learn(Bob, Shopping);
        Assert.Null(here.Receive("192.0.2.1", Announcement.Create(Ann, Nonce, 7, isQuery: false), default));   // ourselves
        Assert.Null(here.Receive("192.0.2.3", Announcement.Create(Eve, Nonce, 7, isQuery: false), default));
        Assert.Equal(Bob, here.Receive("192.0.2.7", Announcement.Create(Bob, Nonce, 7, isQuery: false), default));
        Assert.Null(here.Receive("192.0.2.7", Announcement.Create(Bob, Nonce, 7, isQuery: true), default));   // no news
        Assert.Equal([new(Bob, $"ws://192.0.2.7:7/near/{Announcement.KnockOf(Bob, Nonce)}")], here.CandidatesFor(Shopping, default));
        Assert.Empty(here.CandidatesFor(Diary, default));
        Assert.Empty(here.CandidatesFor(Shopping, LocalPeers.SeenTimeout + TimeSpan.FromSeconds(1)));
        here.Forget(Shopping);
        Assert.Empty(here.CandidatesFor(Shopping, default));
    }

    [Fact]
    public void A_peer_that_announced_itself_before_its_key_was_known_is_recognized_once_the_key_is_learned()
    {
        var here = new LocalPeers(Ann);
        Assert.Null(here.Receive("192.0.2.7", Announcement.Create(Bob, Nonce, 7, isQuery: false), default));
        here.LearnForAll(Bob);
        Assert.Equal(Bob, Assert.Single(here.CandidatesFor(Diary, default)).KeyId);
    }

    [Fact]
    public void A_flood_of_announcements_from_unknown_peers_does_not_evict_a_known_peer()
    {
        var here = new LocalPeers(Ann);
        here.Learn(Bob, Shopping);
        here.Receive("192.0.2.7", Announcement.Create(Bob, Nonce, 7, isQuery: false), default);
        here.Receive("192.0.2.7", Announcement.Create(Eve, new byte[8], 7, isQuery: false), default);   // from his address
        var stranger = Announcement.Create(Eve, Nonce, 7, isQuery: false);
        for (int i = 1; i <= 2 * LocalPeers.SeenMax; i++) here.Receive($"stranger-{i}", stranger, TimeSpan.FromMilliseconds(i));
        Assert.Equal(LocalPeers.SeenMax, here.Count);
        Assert.Equal(Bob, Assert.Single(here.CandidatesFor(Shopping, default)).KeyId);
    }

    [Fact]
    public void LAN_discovery_evicts_the_least_recently_used_peer_key_first()
    {
        var known = new KnownKeys(2);
        known.Add(Ann, Shopping);
        known.Add(Bob, Shopping);
        Assert.Equal(Ann, known.Find(key => key == Ann));
        known.Add(Eve, Shopping);
        Assert.Equal((2, true, false, true), (known.Count, known.Contains(Ann), known.Contains(Bob), known.Contains(Eve)));
    }

    [Fact]
    public void A_node_announces_itself_on_the_LAN_every_30_seconds_and_on_request_but_at_most_every_two_seconds()
    {
        var announcer = new Announcer(Ann, 7, new TestRandom(1));
        announcer.StartQuery(default);
        Assert.Equal([(0, true), (2, true), (4, true), (34, false), (64, false)], Said(announcer, 0, 90));
        announcer.ScheduleReply(TimeSpan.FromSeconds(91));
        Assert.Equal([(91, false)], Said(announcer, 91, 92));
        for (int i = 0; i < 100; i++) announcer.ScheduleReply(TimeSpan.FromSeconds(92));
        Assert.Equal([(93, false)], Said(announcer, 92, 100));
    }

    [Fact]
    public void A_connection_token_announced_on_the_LAN_stays_valid_for_one_nonce_renewal_and_then_expires()
    {
        var announcer = new Announcer(Ann, 7, new TestRandom(1));
        var first = announcer.Next(default)!;
        string knock = Announcement.KnockOf(Ann, first.Nonce);
        Assert.Equal([knock], announcer.Knocks);
        var second = announcer.Next(Announcer.NonceLifetime)!;
        Assert.False(first.Nonce.SequenceEqual(second.Nonce));
        Assert.Equal([Announcement.KnockOf(Ann, second.Nonce), knock], announcer.Knocks);
        announcer.Next(2 * Announcer.NonceLifetime);
        Assert.DoesNotContain(knock, announcer.Knocks);
        for (int i = 0; i < 100; i++) announcer.RenewNonce(2 * Announcer.NonceLifetime);   // a network that comes and goes
        Assert.InRange(announcer.Knocks.Count, 2, 10);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LAN_discovery_recognizes_a_key_introduced_by_another_peer_only_for_its_objects_and_only_until_it_is_withdrawn(bool isHeardFirst)
    {
        var here = new LocalPeers(Ann);
        var said = Announcement.Create(Bob, Nonce, 7, isQuery: false);
        if (isHeardFirst) Assert.Null(here.Receive("10.0.0.2", said, default));
        Assert.Equal(isHeardFirst, here.Introduce(Bob, [Shopping]));
        if (!isHeardFirst) Assert.Equal(Bob, here.Receive("10.0.0.2", said, default));
        Assert.Equal(Bob, Assert.Single(here.CandidatesFor(Shopping, default)).KeyId);
        Assert.Empty(here.CandidatesFor(Diary, default));
        here.Introduce(Bob, []);
        Assert.Empty(here.CandidatesFor(Shopping, default));
    }

    [Fact]
    public void In_LAN_discovery_keys_introduced_by_other_peers_do_not_evict_the_keys_of_known_peers()
    {
        var here = new LocalPeers(Ann);
        here.Learn(Bob, Shopping);
        for (int i = 0; i <= LocalPeers.KeysMax; i++) here.Introduce(KeyOf($"{i}"), [Shopping]);
        Assert.Equal(Bob, here.Receive("10.0.0.2", Announcement.Create(Bob, Nonce, 7, isQuery: false), default));
    }

    private static List<(int Second, bool Asks)> Said(Announcer announcer, int from, int until)
    {
        var said = new List<(int, bool)>();
        for (int second = from; second <= until; second++)
        {
            if (announcer.Next(TimeSpan.FromSeconds(second)) is { } announcement) said.Add((second, announcement.IsQuery));
        }
        return said;
    }

    private static KeyId KeyOf(string name) => new(ContentHash.Of(Encoding.UTF8.GetBytes(name)));
}
