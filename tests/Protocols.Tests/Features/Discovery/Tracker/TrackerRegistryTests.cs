using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols.Tests.Tracker;

public sealed class TrackerRegistryTests
{
    private static readonly TrackerSettings Small = new()
    {
        EntriesMax = 60, PeersPerTopicMax = 20, TopicsPerPeerMax = 8, PeersPerAnswerMax = 10, PeersPerResponseMax = 40,
    };

    [Fact]
    public void The_tracker_answers_captured_requests_as_the_TypeScript_tracker_did()
    {
        var registry = new TrackerRegistry(new(), new TestRandom(1));
        var steps = TrackerCodecTests.Captured().ToList();
        int same = 0;
        for (int i = 0; i < steps.Count; i += 2)
        {
            (string request, string answer) = (steps[i].Text, steps[i + 1].Text);
            // The original answers nothing to a type that it does not know, and null to a time that is missing.
            if (answer.Length == 0 || answer.Contains("null", StringComparison.Ordinal)) continue;
            // Two identities speak in turn; who announces another's key is the second of them.
            string key = request.Contains(First, StringComparison.Ordinal) && !request.Contains("\"entries\":[]", StringComparison.Ordinal) ? First : Second;
            if (request.Contains("topicA", StringComparison.Ordinal)) key = First;
            string got = TrackerRequest.TryDecode(Encoding.UTF8.GetBytes(request), out var decoded, out _)
                ? TrackerCodecTests.Write(registry.Answer(new(KeyId.Parse(key), "net"), decoded, Now))
                : "{\"type\":\"error\",\"message\":\"invalid request\"}";
            // It also drops a topic that its own language stumbles over.
            Assert.Equal(answer, got.Replace(",\"__proto__\":[]", "", StringComparison.Ordinal));
            same++;
        }
        Assert.Equal(16, same);
    }

    [Fact]
    public void The_tracker_names_its_relay_once_in_every_answer_whose_schemes_reach_it()
    {
        var relay = new TrackerPeer(Key(1), ["wss://relay:1"]);
        var registry = new TrackerRegistry(new(), new TestRandom(1)) { Relays = [relay] };
        foreach (int peer in (int[])[1, 2]) Announce(registry, Key(peer), "a", Now, ("known", 60));
        Assert.Equal([relay], Query(registry, "new", Now));
        Assert.Equal([Key(1), Key(2)], Query(registry, "known", Now).Select(peer => peer.KeyId));
        Assert.Empty(Query(registry, "new", Now, "ws"));
    }

    [Fact]
    public void The_tracker_clamps_the_TTL_of_an_announcement_and_expires_the_announcement_after_it()
    {
        var registry = new TrackerRegistry(new(), new TestRandom(1));
        Assert.Equal([60, 61.5, 600], Announce(registry, Key(1), "a", TimeSpan.Zero, ("x", -5), ("y", 61.5), ("z", 1e9)));
        Assert.Single(Query(registry, "x", TimeSpan.FromSeconds(59.999)));
        Assert.Empty(Query(registry, "x", TimeSpan.FromSeconds(60)));
        Assert.Single(Query(registry, "y", TimeSpan.FromSeconds(60)));
        Assert.Equal(1, registry.Sweep(TimeSpan.FromSeconds(60)));
        Assert.Equal(2, registry.Sweep(TimeSpan.FromSeconds(600)));
        Assert.Equal(0, registry.Count);
    }

    [Fact]
    public void A_peer_cannot_announce_or_leave_at_a_tracker_for_another_key()
    {
        var registry = new TrackerRegistry(new(), new TestRandom(1));
        Announce(registry, Key(1), "a", TimeSpan.Zero, ("t", 180));
        var stolen = registry.Answer(new(Key(2), "b"), new TrackerRequest.Announce([new("t", 180)], new(Key(1), ["ws://evil.example"])), TimeSpan.Zero);
        Assert.Equal(new TrackerResponse.Error("peer keyId does not match authenticated identity"), stolen);
        registry.Answer(new(Key(2), "b"), new TrackerRequest.Leave(["t"]), TimeSpan.Zero);
        Assert.Equal(["ws://h:1"], Assert.Single(Query(registry, "t", TimeSpan.Zero)).Addresses);
        registry.Answer(new(Key(1), "elsewhere"), new TrackerRequest.Leave(["t", "unknown"]), TimeSpan.Zero);
        Assert.Equal(0, registry.Count);
    }

    [Fact]
    public void A_later_tracker_announcement_replaces_the_earlier_one_and_an_empty_address_list_removes_it()
    {
        var registry = new TrackerRegistry(new(), new TestRandom(1));
        Announce(registry, Key(1), "a", TimeSpan.Zero, ("t", 60));
        registry.Answer(new(Key(1), "b"), new TrackerRequest.Announce([new("t", 600)], new(Key(1), ["wss://new.example"])), TimeSpan.FromSeconds(30));
        Assert.Equal(["wss://new.example"], Assert.Single(Query(registry, "t", TimeSpan.FromSeconds(629))).Addresses);
        Assert.Empty(Query(registry, "t", TimeSpan.FromSeconds(100), "ws"));
        registry.Answer(new(Key(1), "b"), new TrackerRequest.Announce([new("t", 600)], new(Key(1), [])), TimeSpan.FromSeconds(31));
        Assert.Equal(0, registry.Count);
    }

    [Fact]
    public void Devices_that_share_a_key_announce_and_leave_at_a_tracker_independently()
    {
        var registry = new TrackerRegistry(new(), new TestRandom(1));
        foreach (string? instance in (string?[])["one", "two", null]) Say(instance, $"ws://{instance ?? "none"}:1");
        Say("two", "ws://two:2");   // again, with another address
        Assert.Equal(["ws://none:1", "ws://one:1", "ws://two:2"], Addresses());
        registry.Answer(new(Key(1), "a"), new TrackerRequest.Leave(["t"]) { Instance = "one" }, TimeSpan.Zero);
        Assert.Equal(["ws://none:1", "ws://two:2"], Addresses());
        registry.Answer(new(Key(1), "a"), new TrackerRequest.Leave(["t"]), TimeSpan.Zero);
        Assert.Equal(["ws://two:2"], Addresses());

        var restarted = new TrackerRegistry(new(), new TestRandom(1));
        Assert.True(restarted.Restore(Assert.Single(registry.Registrations(TimeSpan.Zero)), TimeSpan.Zero));
        restarted.Answer(new(Key(1), "a"), new TrackerRequest.Leave(["t"]) { Instance = "two" }, TimeSpan.Zero);
        Assert.Equal(0, restarted.Count);

        void Say(string? instance, string address) =>
            registry.Answer(new(Key(1), "a"), new TrackerRequest.Announce([new("t", 600)], new(Key(1), [address])) { Instance = instance }, TimeSpan.Zero);
        string[] Addresses() => [.. Query(registry, "t", TimeSpan.Zero).SelectMany(p => p.Addresses).Order(StringComparer.Ordinal)];
    }

    [Fact]
    public void One_key_cannot_fill_the_tracker_list_of_an_object_by_announcing_many_instances()
    {
        var registry = new TrackerRegistry(Small, new TestRandom(1));
        Announce(registry, Key(2), "a", TimeSpan.Zero, ("t", 600));
        for (int i = 0; i < 100; i++)
            registry.Answer(new(Key(1), $"net {i % 5}"), new TrackerRequest.Announce([new("t", 60 + i)], new(Key(1), [$"ws://h:{i}"])) { Instance = $"{i}" }, TimeSpan.Zero);
        var peers = Query(registry, "t", TimeSpan.Zero);
        Assert.Equal(TrackerLimits.InstancesMax, peers.Count(p => p.KeyId == Key(1)));
        Assert.Contains(peers, p => p.KeyId == Key(2));
        Assert.Contains(peers, p => p.Addresses[0] == "ws://h:99");   // the last to come have the places
        Announce(registry, Key(1), "a", TimeSpan.Zero, [.. Enumerable.Range(0, 7).Select(i => ($"t{i}", 60.0))]);   // instances are no topics
        Assert.Equal(1 + 8 + 7, registry.Count);
    }

    [Fact]
    public void A_flood_of_keys_at_a_tracker_does_not_evict_peers_of_networks_below_their_fair_share()
    {
        var registry = new TrackerRegistry(Small, new TestRandom(2));
        // Three in one network, and five alone in theirs.
        for (int i = 0; i < 3; i++) Announce(registry, Key(i), "campus", TimeSpan.Zero, ("t", 600));
        for (int i = 3; i < 8; i++) Announce(registry, Key(i), $"home {i}", TimeSpan.Zero, ("t", 600));
        // Ten thousand keys from two networks.
        for (int i = 100; i < 10_100; i++) Announce(registry, Key(i), $"flood {i % 2}", TimeSpan.FromMilliseconds(i), ("t", 600));
        Assert.Equal(Small.PeersPerTopicMax, registry.Count);
        Assert.True(registry.TurnedAway > 9_000);
        // A newcomer from elsewhere still finds room; the flood's share shrinks for it.
        Announce(registry, Key(8), "home 8", TimeSpan.FromSeconds(11), ("t", 600));
        var held = registry.Registrations(TimeSpan.FromSeconds(12)).Select(r => r.Peer.KeyId).ToHashSet();
        for (int i = 0; i < 9; i++) Assert.Contains(Key(i), held);
        Assert.Equal(1, registry.Displaced);
    }

    [Fact]
    public void A_flood_of_a_tracker_from_several_networks_leaves_an_honest_network_its_fair_share()
    {
        var registry = new TrackerRegistry(Small, new TestRandom(3));
        for (int i = 0; i < 12; i++) Announce(registry, Key(i), "campus", TimeSpan.Zero, ("t", 600));
        for (int i = 100; i < 5_000; i++) Announce(registry, Key(i), $"flood {i % 3}", TimeSpan.Zero, ("t", 600));
        // 20 places for 4 networks: the crowded honest one is cut to its share of 5, and the oldest of it stay.
        var held = registry.Registrations(TimeSpan.Zero).Select(r => r.Peer.KeyId).ToHashSet();
        for (int i = 0; i < 5; i++) Assert.Contains(Key(i), held);
    }

    [Fact]
    public void A_full_tracker_shares_its_capacity_fairly_between_networks()
    {
        var registry = new TrackerRegistry(Small, new TestRandom(4));
        Announce(registry, Key(1), "home", TimeSpan.Zero, ("mine", 600));
        for (int i = 100; i < 2_000; i++) Announce(registry, Key(i), "flood", TimeSpan.Zero, ($"noise {i}", 600));
        Assert.Equal(Small.EntriesMax, registry.Count);
        Assert.Single(Query(registry, "mine", TimeSpan.Zero));
        Announce(registry, Key(2), "other", TimeSpan.Zero, ("theirs", 600));
        Assert.Single(Query(registry, "theirs", TimeSpan.Zero));
        Assert.Equal(Small.EntriesMax, registry.Count);
    }

    [Fact]
    public void One_key_can_announce_only_a_limited_number_of_objects_to_a_tracker()
    {
        var registry = new TrackerRegistry(Small, new TestRandom(5));
        Announce(registry, Key(1), "a", TimeSpan.Zero, [.. Enumerable.Range(0, 8).Select(i => ($"t{i}", 60.0))]);
        var refused = registry.Answer(new(Key(1), "a"), new TrackerRequest.Announce([new("t0", 60), new("t8", 60)], new(Key(1), ["ws://h:1"])), TimeSpan.FromSeconds(1));
        Assert.Contains("too many topics", Assert.IsType<TrackerResponse.Error>(refused).Message, StringComparison.Ordinal);
        Assert.Equal(8, registry.Count);
        Announce(registry, Key(1), "a", TimeSpan.FromSeconds(1), ("t0", 60), ("t7", 60));   // those that it has
        Announce(registry, Key(1), "a", TimeSpan.FromSeconds(60), ("t8", 60));              // six have expired since
        Assert.Equal(3, registry.Count);
    }

    [Fact]
    public void A_tracker_query_response_has_a_limited_number_of_peers_and_includes_every_network()
    {
        var registry = new TrackerRegistry(new TrackerSettings { PeersPerAnswerMax = 4, PeersPerResponseMax = 6 }, new TestRandom(6));
        for (int i = 0; i < 100; i++) Announce(registry, Key(i), "flood", TimeSpan.Zero, ("t", 600), ("u", 600));
        Announce(registry, Key(200), "home", TimeSpan.Zero, ("t", 600));
        var first = Query(registry, "t", TimeSpan.Zero);
        Assert.Equal(4, first.Count);
        Assert.Contains(first, p => p.KeyId == Key(200));
        Assert.NotEqual(first.Select(p => p.KeyId), Query(registry, "t", TimeSpan.Zero).Select(p => p.KeyId));
        var both = Assert.IsType<TrackerResponse.QueryResponse>(registry.Answer(new(Key(9), "x"), new TrackerRequest.Query(["t", "u", "none", "t"], []), TimeSpan.Zero));
        Assert.Equal(["t", "u", "none"], both.Results.Select(r => r.Topic));
        Assert.Equal([2, 2, 0], both.Results.Select(r => r.Peers.Count));
    }

    [Fact]
    public void A_tracker_query_response_is_truncated_to_its_byte_limit()
    {
        var registry = new TrackerRegistry(new TrackerSettings { ResponseBytesMax = 5_000 }, new TestRandom(7));
        string[] addresses = [.. Enumerable.Range(0, 8).Select(i => $"ws://{new string('h', 250)}{i}")];
        for (int i = 0; i < 30; i++) registry.Answer(new(Key(i), $"{i}"), new TrackerRequest.Announce([new("t", 600)], new(Key(i), addresses)), TimeSpan.Zero);
        var answer = registry.Answer(new(Key(99), "x"), new TrackerRequest.Query(["t", "t2"], []), TimeSpan.Zero);
        Assert.Equal(2, Assert.IsType<TrackerResponse.QueryResponse>(answer).Results[0].Peers.Count);
        Assert.True(TrackerCodecTests.Write(answer).Length < 5_100);
    }

    [Fact]
    public void Only_unexpired_tracker_announcements_are_restored_after_a_restart_with_a_clamped_TTL()
    {
        var before = new TrackerRegistry(Small, new TestRandom(8));
        Announce(before, Key(1), "a", TimeSpan.Zero, ("t", 60), ("u", 600));
        var kept = before.Registrations(TimeSpan.FromSeconds(60));
        Assert.Equal("u", Assert.Single(kept).Topic);
        var after = new TrackerRegistry(Small, new TestRandom(8));
        Assert.True(after.Restore(kept[0], TimeSpan.FromSeconds(60)));
        Assert.False(after.Restore(kept[0], TimeSpan.FromSeconds(600)));
        // A clock that was wrong, or a changed file, gives nothing more than the longest time.
        Assert.True(after.Restore(kept[0] with { Topic = "v", Expires = TimeSpan.FromDays(100) }, TimeSpan.Zero));
        Assert.Single(Query(after, "v", TimeSpan.FromSeconds(599)));
        Assert.Empty(Query(after, "v", TimeSpan.FromSeconds(600)));
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Random_requests_never_exceed_the_tracker_limits_or_return_expired_peers(int seed)
    {
        var random = new Random(seed);
        var registry = new TrackerRegistry(Small, new TestRandom(seed));
        var ends = new Dictionary<(string, KeyId), TimeSpan>();   // the latest end that anybody was promised
        var now = TimeSpan.Zero;
        for (int i = 0; i < 5_000; i++)
        {
            now += TimeSpan.FromSeconds(random.NextDouble() * 5);
            var key = Key(random.Next(60));
            string network = $"{random.Next(6)}";
            string[] topics = [.. Enumerable.Range(0, random.Next(4)).Select(_ => $"{random.Next(12)}")];
            switch (random.Next(5))
            {
                case 0 or 1:
                    var entries = topics.Select(t => new AnnouncedTopic(t, random.Next(1000))).ToList();
                    if (registry.Answer(new(key, network), new TrackerRequest.Announce(entries, new(key, ["ws://h:1"])), now) is TrackerResponse.AnnounceAck ack)
                    {
                        for (int e = 0; e < entries.Count; e++) ends[(entries[e].Topic, key)] = now + TimeSpan.FromSeconds(ack.Ttls[e]);
                    }
                    break;
                case 2:
                    registry.Answer(new(key, network), new TrackerRequest.Leave(topics), now);
                    foreach (string topic in topics) ends.Remove((topic, key));
                    break;
                case 3: registry.Sweep(now); break;
                default:
                    var answer = (TrackerResponse.QueryResponse)registry.Answer(new(key, network), new TrackerRequest.Query(topics, []), now);
                    foreach (var (topic, peers) in answer.Results)
                    {
                        Assert.True(peers.Count <= Small.PeersPerAnswerMax);
                        Assert.Equal(peers.Count, peers.Select(p => p.KeyId).Distinct().Count());
                        foreach (var peer in peers) Assert.True(ends.TryGetValue((topic, peer.KeyId), out var end) && end > now, $"step {i} of seed {seed}");
                    }
                    break;
            }
            var held = registry.Registrations(TimeSpan.MinValue);
            Assert.Equal(registry.Count, held.Count);
            Assert.True(held.Count <= Small.EntriesMax, $"step {i} of seed {seed}");
            Assert.All(held.CountBy(r => r.Topic), t => Assert.True(t.Value <= Small.PeersPerTopicMax, $"step {i} of seed {seed}"));
            Assert.All(held.CountBy(r => r.Peer.KeyId), k => Assert.True(k.Value <= Small.TopicsPerPeerMax, $"step {i} of seed {seed}"));
        }
        Assert.True(registry.Displaced > 0 && registry.TurnedAway > 0);
        registry.Sweep(now + Small.TtlMax);
        Assert.Equal(0, registry.Count);
    }

    internal static KeyId Key(int number) => new(ContentHash.Of(BitConverter.GetBytes(number)));

    private static IReadOnlyList<double> Announce(TrackerRegistry registry, KeyId key, string network, TimeSpan now, params (string Topic, double Ttl)[] entries) =>
        Assert.IsType<TrackerResponse.AnnounceAck>(registry.Answer(
            new(key, network), new TrackerRequest.Announce([.. entries.Select(e => new AnnouncedTopic(e.Topic, e.Ttl))], new(key, ["ws://h:1"])), now)).Ttls;

    private static IReadOnlyList<TrackerPeer> Query(TrackerRegistry registry, string topic, TimeSpan now, params string[] schemes) =>
        Assert.Single(Assert.IsType<TrackerResponse.QueryResponse>(registry.Answer(new(Key(-1), "asker"), new TrackerRequest.Query([topic], schemes), now)).Results).Peers;

    private const string First = "2mh/82TJpRmfNqP66ojlGeiyarijFT9eMGa+nmw4gJ4=", Second = "pTKgpl7MPlTUUEfWvWZ6QKmm4ngmx+fEbLbe+ozYqLg=";
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(1);
}
