using Hhs.Actors.Journal;
using Hhs.Actors.Tests.Hostile;
using Hhs.Actors.Tracker;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Tracker;

/// <summary>Our client and our tracker, over what carries them.</summary>
public sealed class TrackerClientTests : IAsyncLifetime
{
    private static readonly ContentHash Topic = ContentHash.Of([1]), Other = ContentHash.Of([2]);

    private readonly TrackerBench _bench = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("ws://127.0.0.1:0")]
    [InlineData("mem://tracker")]
    public async Task An_object_announced_to_a_discovery_tracker_is_found_by_other_clients_until_it_is_withdrawn(string listen)
    {
        var tracker = await _bench.TrackAsync(listen);
        var one = _bench.Connect(tracker.Pinned);
        var two = _bench.Connect(tracker.Pinned);
        one.Carry(Topic, Other);
        await tracker.Holds(2);
        Assert.Equal([new SwarmCandidate(one.KeyId, "ws://me.example:1")], await two.FindAsync(Topic));
        Assert.Empty(await one.FindAsync(Topic));                       // nobody but itself
        Assert.Empty(await two.FindAsync(ContentHash.Of([3])));         // nobody at all
        one.Carry(Other);
        await tracker.Holds(1);
        Assert.Empty(await two.FindAsync(Topic));
        await one.StopAsync();                                          // says goodbye before it is gone
        Assert.Equal(0, (await tracker.CountsAsync()).Announcements);
    }

    [Fact]
    public async Task Two_clients_with_one_key_are_both_found_and_both_announcements_survive_a_discovery_tracker_restart()
    {
        string data = Directory.CreateTempSubdirectory("hhs-tracker").FullName;
        var tracker = await _bench.TrackAsync("mem://one", data);
        var key = SecretKey.Generate(SystemRandom.Instance);
        var phone = _bench.Connect(tracker.Pinned, key, announce: "ws://phone.example:1", instance: "phone");
        var laptop = _bench.Connect(tracker.Pinned, key, announce: "ws://laptop.example:1", instance: "laptop");
        phone.Carry(Topic);
        laptop.Carry(Topic);
        await tracker.Holds(2);
        var found = await _bench.Connect(tracker.Pinned).FindAsync(Topic);
        Assert.Equal(["ws://laptop.example:1", "ws://phone.example:1"], found.Select(f => f.Address).Order(StringComparer.Ordinal));
        await tracker.StopAsync();
        tracker = await _bench.TrackAsync("mem://two", data);
        Assert.Equal(2, (await tracker.CountsAsync()).Announcements);   // both survive a restart
        await tracker.StopAsync();
        Directory.Delete(data, recursive: true);
    }

    [Fact]
    public async Task A_connection_that_closes_without_a_request_is_not_counted_as_a_fault()
    {
        var tracker = await _bench.TrackAsync();
        long before = _bench.Metrics["hhs.tracker.faults Remote"];
        await using (await RawPeer.ConnectAsync(tracker.Address)) await Eventually.Holds(async () => (await tracker.CountsAsync()).Connections == 1, "connected");
        await Eventually.Holds(async () => (await tracker.CountsAsync()).Connections == 0, "gone again");
        Assert.Equal(before, _bench.Metrics["hhs.tracker.faults Remote"]);
        var one = _bench.Connect(tracker.Pinned);
        one.Carry(Topic);
        await tracker.Holds(1);
    }

    [Fact]
    public async Task Many_parallel_lookups_are_answered_with_few_discovery_tracker_requests()
    {
        var tracker = await _bench.TrackAsync();
        var one = _bench.Connect(tracker.Pinned);
        ContentHash[] topics = [.. Enumerable.Range(0, 5_000).Select(i => ContentHash.Of(BitConverter.GetBytes(i)))];
        one.Carry(topics[..300]);
        await tracker.Holds(300);
        var two = _bench.Connect(tracker.Pinned, announce: "", settings: new() { TopicsPerRequestMax = 1000 });
        long before = _bench.Metrics["hhs.tracker.requests query"];
        var found = await Task.WhenAll(topics.Select(two.FindAsync));
        Assert.All(found[..300], f => Assert.Equal(one.KeyId, Assert.Single(f).KeyId));
        Assert.All(found[300..], Assert.Empty);
        Assert.InRange(_bench.Metrics["hhs.tracker.requests query"] - before, 2, 20);
    }

    [Fact]
    public async Task An_announcement_survives_a_discovery_tracker_restart_and_expires_at_its_original_time()
    {
        string data = Directory.CreateTempSubdirectory("hhs-tracker").FullName;
        var identity = SecretKey.Generate(SystemRandom.Instance);
        var tracker = await _bench.TrackAsync("mem://restarts", data, identity);
        var one = _bench.Connect(tracker.Pinned);
        one.Carry(Topic);
        await tracker.Holds(1);
        await Assert.ThrowsAsync<JournalException>(() => _bench.TrackAsync("mem://other", data));   // one process at a time
        await tracker.StopAsync();

        _bench.Clock.Pass(TimeSpan.FromSeconds(100));
        tracker = await _bench.TrackAsync("mem://elsewhere", data, identity);   // where the client does not come
        var two = _bench.Connect(tracker.Pinned);
        Assert.Equal(one.KeyId, Assert.Single(await two.FindAsync(Topic)).KeyId);
        _bench.Clock.Pass(TimeSpan.FromSeconds(80));
        Assert.Empty(await two.FindAsync(Topic));
        await tracker.StopAsync();
        Directory.Delete(data, recursive: true);
    }

    [Fact]
    public async Task The_discovery_tracker_skips_damaged_lines_of_its_snapshot_file()
    {
        string data = Directory.CreateTempSubdirectory("hhs-tracker").FullName, file = Path.Combine(data, TrackerStore.Name);
        var tracker = await _bench.TrackAsync("mem://one", data);
        _bench.Connect(tracker.Pinned).Carry(Topic, Other);
        await tracker.Holds(2);
        await tracker.StopAsync();
        string[] lines = await File.ReadAllLinesAsync(file, TestContext.Current.CancellationToken);
        Assert.Equal(3, lines.Length);
        await File.WriteAllLinesAsync(file, [lines[0], lines[1][..^9], "{}", lines[2]], TestContext.Current.CancellationToken);
        tracker = await _bench.TrackAsync("mem://two", data);
        Assert.Equal(1, (await tracker.CountsAsync()).Announcements);
        await _bench.Log.Says("lines of");
        await tracker.StopAsync();
        await File.WriteAllTextAsync(file, "something else", TestContext.Current.CancellationToken);
        tracker = await _bench.TrackAsync("mem://three", data);
        Assert.Equal(0, (await tracker.CountsAsync()).Announcements);
        await tracker.StopAsync();
        Directory.Delete(data, recursive: true);
    }

    [Fact]
    public void A_discovery_tracker_loads_nothing_from_a_snapshot_file_with_a_wrong_header_and_closes_the_file()
    {
        string data = Directory.CreateTempSubdirectory("hhs-tracker").FullName, file = Path.Combine(data, TrackerStore.Name);
        File.WriteAllLines(file, ["something", "else"]);
        using (var store = new TrackerStore(data)) Assert.Empty(store.Load(TimeSpan.Zero, DateTimeOffset.UnixEpoch, out _));

        File.Open(file, FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();   // throws while another stream has the file
        Directory.Delete(data, recursive: true);
    }

    [Fact]
    public async Task A_client_announces_new_objects_once_its_discovery_tracker_is_reachable_again()
    {
        var identity = SecretKey.Generate(SystemRandom.Instance);
        var tracker = await _bench.TrackAsync("mem://away", identity: identity);
        var one = _bench.Connect(tracker.Pinned);
        one.Carry(Topic);
        await tracker.Holds(1);
        Assert.Empty(await one.FindAsync(Topic));                       // by then it has heard that it is announced
        await tracker.StopAsync();
        one.Carry(Topic, Other);
        await _bench.Log.Says("nobody listens there");
        var asked = one.FindAsync(Topic);                               // while nobody is there
        tracker = await _bench.TrackAsync("mem://away", identity: identity);
        await tracker.Holds(1);                                         // the new topic; the other is not due yet
        Assert.Empty(await asked);
    }

    [Fact]
    public async Task A_client_pins_the_first_key_of_a_discovery_tracker_and_refuses_another_key()
    {
        using var journal = new MemoryJournal();
        var first = await _bench.TrackAsync("mem://trusted");
        var one = _bench.Connect(first.Unpinned, journal: journal);
        one.Carry(Topic);
        await first.Holds(1);
        await _bench.Log.Says("which is pinned from now on");
        await one.StopAsync();
        await first.StopAsync();

        var impostor = await _bench.TrackAsync("mem://trusted");
        var again = _bench.Connect(impostor.Unpinned, journal: journal);
        again.Carry(Topic);
        await _bench.Log.Says("it proved another key");
        await _bench.Log.Says("which it proved before");
        Assert.Equal(0, (await impostor.CountsAsync()).Announcements);
        Assert.True(_bench.Metrics["hhs.tracker_client.exchanges failed"] > 0);
    }

    [Fact]
    public async Task A_client_announces_nothing_to_a_discovery_tracker_whose_key_differs_from_the_pinned_key()
    {
        var tracker = await _bench.TrackAsync();
        var one = _bench.Connect(tracker.Pinned with { KeyId = new KeyId(Topic) });
        one.Carry(Topic);
        await _bench.Log.Says("which its address names");
        Assert.Equal(0, (await tracker.CountsAsync()).Announcements);
    }

    [Fact]
    public async Task A_discovery_tracker_address_with_an_unsupported_scheme_is_reported_in_the_log()
    {
        var one = _bench.Connect(new(null, new Uri("http://127.0.0.1:1")));
        one.Carry(Topic);
        await _bench.Log.Says("no transport for 'http://', use one of mem://, ws://");
    }

    [Theory]
    [InlineData("ws://127.0.0.1:4000", null)]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=@ws://h:1", null)]
    [InlineData("nonsense", "KEYID@ws://HOST:PORT, or ws://HOST:PORT")]
    [InlineData("short@ws://h:1", "is not a key id")]
    public void Tracker_addresses_are_parsed_and_invalid_ones_are_refused_with_the_reason(string text, string? complaint)
    {
        Assert.Equal(complaint is null, TrackerAddress.TryParse(text, out var address, out string why));
        if (complaint is null) Assert.Equal(text, address.ToString());
        else Assert.Contains(complaint, why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_announces_its_configured_addresses_or_else_its_listening_addresses_without_wildcards()
    {
        Uri[] listening = [new("ws://0.0.0.0:4000"), new("ws://127.0.0.1:4000/"), new("ws://[::]:4000")];
        Assert.Equal(["ws://127.0.0.1:4000"], AnnouncedAddresses.Of([], listening));
        Assert.Equal(["wss://h:443"], AnnouncedAddresses.Of([new("wss://h:443/")], listening));
    }

    [Theory]
    [InlineData("192.0.2.7:4000", "192.0.2.7", "192.0.2.0/24")]
    [InlineData("::ffff:192.0.2.7:4000", "192.0.2.7", "192.0.2.0/24")]
    [InlineData("2001:db8:1:2:3::7:4000", "2001:db8:1:2::/64", "2001:db8:1::/48")]
    [InlineData("[2001:db8:1:2:3::7]:4000", "2001:db8:1:2::/64", "2001:db8:1::/48")]
    [InlineData("mem:inbound", "mem", "mem")]
    [InlineData("", "", "")]
    public void Remote_addresses_are_grouped_by_host_and_by_network(string remote, string host, string network) =>
        Assert.Equal(new SourceAddress(host, network), SourceAddress.Of(remote));
}
