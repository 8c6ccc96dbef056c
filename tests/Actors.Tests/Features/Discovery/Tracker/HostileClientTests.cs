using Hhs.Actors.Tests.Hostile;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Tracker;

/// <summary>What a client can do to a tracker: each test ends by showing that an honest one is still served.</summary>
[Trait("Category", "Long")]
public sealed class HostileClientTests : IAsyncLifetime
{
    private static readonly ContentHash Topic = ContentHash.Of([1]);

    private readonly TrackerBench _bench = new();
    private RunningTracker _tracker = null!;

    public async ValueTask InitializeAsync() => _tracker = await TrackAsync(Hang.Wait);

    private Task<RunningTracker> TrackAsync(TimeSpan handshakeTimeout) => _bench.TrackAsync(settings: new()
    {
        HandshakeTimeout = handshakeTimeout, ConnectionsPerAddressMax = 20,
        Registry = new() { RequestsPerKeyMax = 5, RequestsPerAddressMax = 100, TopicsPerPeerMax = 10 },
    });

    public async ValueTask DisposeAsync()
    {
        await Eventually.Holds(async () => (await _tracker.CountsAsync()).Connections == 0, "all connections are over");
        _bench.Clock.Pass(TimeSpan.FromSeconds(60));   // the next window of requests
        var honest = _bench.Connect(_tracker.Pinned);
        int before = (await _tracker.CountsAsync()).Announcements;
        honest.Carry(Topic);
        await _tracker.Holds(before + 1);
        await _bench.DisposeAsync();
    }

    [Fact]
    public async Task The_discovery_tracker_refuses_an_announcement_for_the_key_of_another_peer()
    {
        var victim = SecretKey.Generate(SystemRandom.Instance);
        Assert.Equal("{\"type\":\"error\",\"message\":\"peer keyId does not match authenticated identity\"}", await AskAsync(Announce(victim.KeyId, "t")));
        Assert.Equal(0, (await _tracker.CountsAsync()).Announcements);
    }

    [Fact]
    public async Task A_leave_request_does_not_remove_the_announcement_of_another_key()
    {
        var victim = SecretKey.Generate(SystemRandom.Instance);
        Assert.Equal("{\"type\":\"announce_ack\",\"ttls\":[60]}", await AskAsync(Announce(victim.KeyId, "t"), victim));
        Assert.Equal("{\"type\":\"leave_ack\"}", await AskAsync("{\"type\":\"leave\",\"topics\":[\"t\"]}"));
        Assert.Equal(1, (await _tracker.CountsAsync()).Announcements);
    }

    [Theory]
    [InlineData("")]
    [InlineData("not json")]
    [InlineData("{\"type\":\"nope\"}")]
    [InlineData("{\"type\":\"announce\"}")]
    [InlineData("{\"type\":\"query\",\"topics\":[{}]}")]
    public async Task The_discovery_tracker_answers_a_malformed_request_with_an_error(string text) =>
        Assert.Equal("{\"type\":\"error\",\"message\":\"invalid request\"}", await AskAsync(text));

    [Fact]
    public async Task The_discovery_tracker_answers_an_oversized_request_with_an_error() =>
        Assert.Equal("{\"type\":\"error\",\"message\":\"invalid request\"}", await AskAsync(new string('[', 300_000)));

    [Fact]
    public async Task The_discovery_tracker_answers_one_request_per_connection_and_then_closes_it()
    {
        await using var peer = await SecuredAsync();
        await peer.SendSealedAsync("{\"type\":\"leave\",\"topics\":[]}"u8);
        await peer.SendSealedAsync("{\"type\":\"query\",\"topics\":[]}"u8);
        Assert.Equal("{\"type\":\"leave_ack\"}", await peer.NextTextAsync());
        Assert.Null(await peer.NextTextAsync());
    }

    [Fact]
    public async Task The_discovery_tracker_limits_the_number_of_requests_per_key()
    {
        var key = SecretKey.Generate(SystemRandom.Instance);
        var answers = new List<string?>();
        for (int i = 0; i < 6; i++) answers.Add(await AskAsync("{\"type\":\"query\",\"topics\":[]}", key));
        Assert.Equal([.. Enumerable.Repeat("{\"type\":\"query_response\",\"results\":{}}", 5), "{\"type\":\"error\",\"message\":\"too many requests\"}"], answers);
    }

    [Fact]
    public async Task The_discovery_tracker_refuses_a_peer_that_announces_more_objects_than_its_limit()
    {
        var key = SecretKey.Generate(SystemRandom.Instance);
        Assert.Contains("too many topics", await AskAsync(Announce(key.KeyId, [.. Enumerable.Range(0, 11).Select(i => $"t{i}")]), key), StringComparison.Ordinal);
        Assert.Equal(0, (await _tracker.CountsAsync()).Announcements);
    }

    [Fact]
    public async Task The_discovery_tracker_limits_the_connections_per_address_in_a_time_window()
    {
        const string Counter = "hhs.tracker.connections_refused too many requests of one address";
        long before = _bench.Metrics[Counter];
        for (int i = 0; i < 100; i++) Assert.NotNull(await AskAsync("{\"type\":\"query\",\"topics\":[]}"));
        await using var oneTooMany = await RawPeer.ConnectAsync(_tracker.Address);
        await oneTooMany.IsClosedAsync();
        await _bench.Metrics.Counts(Counter, before);
    }

    [Fact]
    public async Task The_discovery_tracker_limits_silent_connections_per_address_and_closes_them_after_the_handshake_timeout()
    {
        _tracker = await TrackAsync(TimeSpan.FromSeconds(10));   // 20 are connected before the first is closed
        const string Counter = "hhs.tracker.connections_refused too many connections of one address";
        long before = _bench.Metrics[Counter];
        var silent = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => i % 2 == 0 ? RawPeer.ConnectAsync(_tracker.Address) : SecuredAsync()));
        await Eventually.Holds(async () => (await _tracker.CountsAsync()).Connections == 20, "20 connections");
        await using (var oneTooMany = await RawPeer.ConnectAsync(_tracker.Address)) await oneTooMany.IsClosedAsync();
        await _bench.Metrics.Counts(Counter, before);
        foreach (var peer in silent) await peer.IsClosedAsync();
        await _bench.Log.Says("TimedOut: no message 1");
        await _bench.Log.Says("TimedOut: no message after the handshake");
        foreach (var peer in silent) await peer.DisposeAsync();
    }

    /// <summary>Its address has places enough: as if silent ones came from many.</summary>
    [Fact]
    public async Task A_full_discovery_tracker_closes_silent_connections_to_serve_a_client_with_a_request()
    {
        var tracker = await _bench.TrackAsync(settings: new() { ConnectionsMax = 10, ConnectionsPerAddressMax = 100 });
        var silent = new List<RawPeer>();
        for (int i = 0; i < 30; i++)
        {
            silent.Add(await RawPeer.ConnectAsync(tracker.Address));
            if (i % 2 == 0) await silent[i].HandshakeAsync(KeyAgreement.Original);   // one that holds on after it
        }
        for (int i = 0; i < 5; i++)
        {
            await using var honest = await RawPeer.ConnectAsync(tracker.Address);
            await honest.HandshakeAsync(KeyAgreement.Original);
            await honest.SendSealedAsync("{\"type\":\"leave\",\"topics\":[]}"u8);
            Assert.Equal("{\"type\":\"leave_ack\"}", await honest.NextTextAsync());
        }
        await _bench.Log.Says("others wait for this one");
        await silent[0].IsClosedAsync();
        foreach (var peer in silent) await peer.DisposeAsync();
        await tracker.StopAsync();
    }

    [Fact]
    public async Task The_discovery_tracker_closes_a_connection_that_replays_a_recorded_handshake()
    {
        await using var victim = await SecuredAsync();
        await using var replay = await RawPeer.ConnectAsync(_tracker.Address);
        await replay.UntilClosedAsync(async () =>
        {
            await replay.SendAsync(victim.Sent[0]);
            await replay.NextFrameAsync();
            await replay.SendAsync(victim.Sent[1]);   // the tracker's key of this connection is another
        });
        await victim.SendSealedAsync("{\"type\":\"leave\",\"topics\":[]}"u8);
        Assert.Equal("{\"type\":\"leave_ack\"}", await victim.NextTextAsync());
    }

    [Fact]
    public async Task The_discovery_tracker_closes_a_connection_that_sends_garbage_before_during_or_after_the_handshake()
    {
        await using (var before = await RawPeer.ConnectAsync(_tracker.Address)) await before.UntilClosedAsync(() => before.SendAsync(new byte[200]));
        await using (var during = await RawPeer.ConnectAsync(_tracker.Address))
        {
            await using var other = await SecuredAsync();
            await during.UntilClosedAsync(async () =>
            {
                await during.SendAsync(other.Sent[0]);
                await during.NextFrameAsync();
                await during.SendAsync(new byte[300]);
            });
        }
        await using var after = await SecuredAsync();
        await after.UntilClosedAsync(() => after.SendAsync(new byte[100]));
    }

    private async Task<RawPeer> SecuredAsync(SecretKey? identity = null)
    {
        var peer = await RawPeer.ConnectAsync(_tracker.Address, identity);
        await peer.HandshakeAsync(KeyAgreement.Original);
        return peer;
    }

    private async Task<string?> AskAsync(string text, SecretKey? identity = null)
    {
        await using var peer = await SecuredAsync(identity);
        await peer.SendSealedAsync(System.Text.Encoding.UTF8.GetBytes(text));
        string? answer = await peer.NextTextAsync();
        Assert.Null(await peer.NextTextAsync());
        return answer;
    }

    private static string Announce(KeyId key, params string[] topics) =>
        $"{{\"type\":\"announce\",\"entries\":[{string.Join(',', topics.Select(t => $"{{\"topic\":\"{t}\",\"ttl\":1}}"))}],\"peer\":{{\"keyId\":\"{key}\",\"addresses\":[\"ws://h:1\"]}}}}";
}
