using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Node;
using Hhs.Actors.Relay;
using Hhs.Actors.Tests.Tracker;
using Hhs.Actors.Tracker;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>A relay with the recorded hosts of an Rdb database.</summary>
public sealed class DatabaseRelayTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-rdb").FullName;
    private readonly SecretKey _ann = SecretKey.Generate(SystemRandom.Instance), _bob = SecretKey.Generate(SystemRandom.Instance);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private RelaySettings ForMembers => new() { Allow = [_ann.KeyId, _bob.KeyId] };

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task A_silent_newcomer_that_requests_only_the_root_gets_the_whole_database_after_a_restart(bool hasAllowList)
    {
        var settings = hasAllowList ? ForMembers : new() { ServeAll = true };
        await UploadAsync(settings);
        await using var relay = await StartAsync(settings);
        await using var bob = await DialAsync(relay, _bob, RecordedHost.Root);
        Assert.Equal(RecordedHost.Downloaded, await bob.DownloadAsync());
        if (hasAllowList) Assert.Null(await RecordedHost.TryDialAsync(relay.Peers.Listening[0], SecretKey.Generate(SystemRandom.Instance), RecordedHost.Root));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_newcomer_gets_the_whole_database_on_the_connection_that_it_keeps_if_it_requested_the_root_on_another()
    {
        await UploadAsync(ForMembers);
        await using var relay = await StartAsync(ForMembers);
        await using var kept = await DialAsync(relay, _bob, RecordedHost.FirstUploaded);
        await (await DialAsync(relay, _bob, RecordedHost.Root)).DisposeAsync();
        Assert.Equal(RecordedHost.Downloaded, await kept.DownloadAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_without_an_allow_list_stores_a_database_but_sends_none_of_it()
    {
        await UploadAsync(new());
        await using var relay = await StartAsync(new());
        await using var stranger = await DialAsync(relay, _bob, RecordedHost.Root);
        await stranger.RequestAllAsync();
        await stranger.Peer.SendTextAsync($$"""{"type":"init-request","objectId":"{{RecordedHost.Root}}"}""", RecordedHost.Root);
        // The root handles a peer's messages in order. So its request for this unknown entry comes after any answer.
        await stranger.Peer.SendTextAsync(
            $$"""{"type":"new-frontier","dagId":"{{RecordedHost.Root}}","frontier":["{{ContentHash.Of("unknown"u8)}}"]}""", RecordedHost.Root);
        while (true)
        {
            if (await stranger.Peer.NextMuxAsync() is not MuxFrame.TopicData(var topic, var bytes)) continue;
            Assert.True(SyncMessage.TryDecode(bytes.Span, out var message, out _));
            if (message is SyncMessage.HeaderRequest) break;
            Assert.Equal(topic, Assert.Single(Assert.IsType<SyncMessage.NewFrontier>(message).Frontier).ToString());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restarted_relay_dials_the_hosts_that_announce_its_database()
    {
        await UploadAsync(ForMembers);
        await using var bench = new TrackerBench();
        var tracker = await bench.TrackAsync();
        using var host = new TcpListener(IPAddress.Loopback, 0);
        host.Start();
        bench.Connect(tracker.Pinned, _ann, announce: $"ws://{host.LocalEndpoint}").Carry(ContentHash.Parse(RecordedHost.Root));
        await tracker.Holds(1);
        await using var relay = await StartAsync(ForMembers, tracker.Pinned);
        using var dialled = await host.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
    }

    private Task<HhsNode> StartAsync(RelaySettings relay, params TrackerAddress[] trackers) => HhsNode.StartAsync(
        new() { Relay = relay with { Enabled = true }, DataDirectory = _folder, Listen = [new("ws://127.0.0.1:0")], Trackers = trackers }, LogProbe.Config);

    private async Task UploadAsync(RelaySettings settings)
    {
        await using var relay = await StartAsync(settings);
        await using (var ann = await DialAsync(relay, _ann, RecordedHost.FirstUploaded)) await ann.UploadAsync();
        await Eventually.Holds(
            () => Task.FromResult(relay.Journal.TryGetSetting(StoreKeys.RelayDatabase + RecordedHost.Root, out var ids)
                && ids.Length == 7 * ContentHash.SizeBytes),
            "the relay has stored which objects belong to the database");
    }

    private static async Task<RecordedHost> DialAsync(HhsNode relay, SecretKey key, string topic)
    {
        RecordedHost? host = null;
        await Eventually.Holds(
            async () => (host = await RecordedHost.TryDialAsync(relay.Peers.Listening[0], key, topic)) is not null, "the relay accepts the object");
        return host!;
    }
}
