using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Hostile;
using Hhs.Actors.Transport;

namespace Hhs.Actors.Tests.Mesh;

/// <summary>One connection between two nodes, whoever dials, and whom it is kept with.</summary>
public sealed class PoolTests : IAsyncLifetime
{
    private readonly MeshNet _net = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _net.DisposeAsync();

    [Fact]
    public async Task Nodes_that_dial_each_other_at_once_share_one_connection_that_serves_both_ways()
    {
        for (int round = 0; round < 5; round++)
        {
            var one = await _net.StartAsync($"one{round}");
            var other = await _net.StartAsync($"other{round}");
            var set = await MeshNet.NewSet(one, "s");
            var copy = await MeshNet.NewSet(other, "s");
            one.Peers.Add(other.Address());
            other.Peers.Add(one.Address());
            await MeshNet.Syncs(set, copy, "after both dialled");
            await MeshNet.PeerCount(one, 1);
            await MeshNet.PeerCount(other, 1);
            var later = await MeshNet.NewSet(one, "later");
            await MeshNet.Syncs(later, await other.OpenAsync<SetHandle>(later.Id), "on the connection that is left");
            Assert.Single(await one.Peers.ListAsync());
        }
    }

    [Fact]
    public async Task Two_devices_under_one_key_are_both_connected()
    {
        var key = MeshNet.NewKey();
        var hub = await _net.StartAsync("hub");
        var set = await MeshNet.NewSet(hub, "s");
        var phone = await _net.StartAsync("phone", new() { Identity = key, Peers = [hub.Address()] });
        var laptop = await _net.StartAsync("laptop", new() { Identity = key, Peers = [hub.Address()] });
        var (onPhone, onLaptop) = (await phone.OpenAsync<SetHandle>(set.Id), await laptop.OpenAsync<SetHandle>(set.Id));
        await MeshNet.PeerCount(hub, 2);
        await MeshNet.Syncs(onPhone, onLaptop, "between devices, through the hub");

        phone.Peers.Add(laptop.Address());   // its own key, and still another node
        await MeshNet.PeerCount(phone, 2);
    }

    [Fact]
    public async Task Connections_beyond_the_limit_per_key_are_refused()
    {
        var key = MeshNet.NewKey();
        var hub = await _net.StartAsync("hub", new() { Mesh = MeshNet.Quick with { SessionsPerKeyMax = 2 } });
        var log = new LogProbe(hub.System);
        await MeshNet.NewSet(hub, "s");
        for (int i = 0; i < 3; i++) await MeshNet.NewSet(await _net.StartAsync($"device{i}", new() { Identity = key, Peers = [hub.Address()] }), "s");
        await log.Says("there are 2 connections under this key already");
        await MeshNet.PeerCount(hub, 2);
    }

    [Fact]
    public async Task A_node_that_dials_itself_is_not_its_own_peer()
    {
        var node = await _net.StartAsync("me");
        var log = new LogProbe(node.System);
        await MeshNet.NewSet(node, "s");
        node.Peers.Add(node.Address());
        await log.Says("this is the node itself");
        Assert.Empty(await node.Peers.ListAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_has_its_own_address_among_its_peers_dials_it_once_a_minute()
    {
        var nobody = new DialRecorder();
        var own = new CountedDials(_net.Transport);
        await using var node = await HhsNode.StartAsync(
            new() { Listen = [new("mem://me")], ExtraTransports = [own, nobody], Mesh = MeshNet.Quick }, LogProbe.Config);
        var log = new LogProbe(node.System);
        for (int i = 0; i < 3; i++) await MeshNet.NewSet(node, $"set {i}");
        var since = Stopwatch.StartNew();
        node.Peers.Add(node.Address());
        await log.Says("this is the node itself");
        int dialled = own.Count;
        // The dials of a peer that is away are the clock: it has the same pauses.
        node.Peers.Add(new(MeshNet.NewKey().KeyId.Hash, new("nobody://away")));
        await Eventually.Holds(() => nobody.Dials.Count >= 6, "the other peer is dialled again and again");
        Assert.InRange(own.Count - dialled, 0, (int)since.Elapsed.TotalMinutes);
    }

    private sealed class CountedDials(ITransport inner) : ITransport
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public string Scheme => inner.Scheme;

        public Task<ITransportListener> ListenAsync(Uri address, Action<IFrameConnection> accepted) => inner.ListenAsync(address, accepted);

        public Task<IFrameConnection> DialAsync(Uri address, CancellationToken cancel)
        {
            Interlocked.Increment(ref _count);
            return inner.DialAsync(address, cancel);
        }
    }

    [Fact]
    public async Task A_blocked_peer_is_cut_off_and_comes_back_when_it_is_unblocked()
    {
        var one = await _net.StartAsync("one");
        var set = await MeshNet.NewSet(one, "s");
        var other = await _net.StartAsync("other", new() { Peers = [one.Address()] });
        var copy = await other.OpenAsync<SetHandle>(set.Id);
        await MeshNet.Syncs(set, copy, "before");

        var log = new LogProbe(one.System);
        one.Peers.Block(other.KeyId);
        await MeshNet.PeerCount(one, 0);
        int mark = log.Mark;
        await log.Says("the peer is blocked here", mark);   // it dials again, and is refused
        await copy.AddAsync("while it was blocked");
        one.Peers.Add(other.Address());                        // nor is it dialled
        Assert.Empty(await one.Peers.ListAsync());
        Assert.False(await set.ContainsAsync("while it was blocked"));

        one.Peers.Unblock(other.KeyId);
        await MeshNet.Syncs(set, copy, "after");
        Assert.True(await set.ContainsAsync("while it was blocked"));
        await MeshNet.PeerCount(one, 1);
    }

    [Fact]
    public async Task Both_connected_nodes_report_the_round_trip_time_to_their_peer()
    {
        var one = await _net.StartAsync("one");
        await MeshNet.NewSet(one, "s");
        var other = await _net.StartAsync("other", new() { Peers = [one.Address()] });
        await MeshNet.NewSet(other, "s");
        foreach (var node in new[] { one, other })
            await Eventually.Holds(async () => (await node.Peers.ListAsync()).Any(p => p.RoundTrip is { } time && time > TimeSpan.Zero),
                "a round trip is known");
    }

    [Fact]
    public async Task A_peer_that_answers_no_ping_is_closed_and_one_that_does_stays()
    {
        var node = await HhsNode.StartAsync(
            new() { Listen = [new("ws://127.0.0.1:0")], Mesh = MeshNet.Quick with { PingEvery = TimeSpan.FromMilliseconds(100), PingTimeout = TimeSpan.FromSeconds(4) } }, LogProbe.Config);
        await using var stop = node;
        var log = new LogProbe(node.System);
        var set = await MeshNet.NewSet(node, "s");
        await using var alive = await RawPeer.JoinedAsync(node.Peers.Listening[0], set.Id);
        var answering = alive.IsClosedAsync(answerPings: true);
        await using var dead = await RawPeer.JoinedAsync(node.Peers.Listening[0], set.Id);
        await dead.IsClosedAsync();
        await log.Says("TimedOut: no answer to a ping");
        Assert.False(answering.IsCompleted);
        await MeshNet.PeerCount(node, 1);
    }

    [Fact]
    public async Task An_idle_connection_without_shared_objects_is_closed_and_one_with_a_shared_object_stays()
    {
        var node = await HhsNode.StartAsync(
            new() { Listen = [new("ws://127.0.0.1:0")], Mesh = MeshNet.Quick with { IdleTimeout = TimeSpan.FromSeconds(3) } }, LogProbe.Config);
        await using var stop = node;
        var set = await MeshNet.NewSet(node, "s");
        await using var sharing = await RawPeer.JoinedAsync(node.Peers.Listening[0], set.Id);
        var open = sharing.IsClosedAsync(answerPings: true);
        await using var idle = await RawPeer.WithChannelAsync(node.Peers.Listening[0]);
        await idle.IsClosedAsync(answerPings: true);
        Assert.False(open.IsCompleted);
    }

    [Fact]
    public async Task An_object_whose_sync_is_paused_by_Dormant_mode_is_not_served_to_peers()
    {
        var one = await _net.StartAsync("one");
        var set = await MeshNet.NewSet(one, "s");
        var shared = await MeshNet.NewSet(one, "shared");
        await one.MakeDormantAsync(set.Id);
        var other = await _net.StartAsync("other", new() { Peers = [one.Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        await other.OpenAsync<SetHandle>(shared.Id);
        await MeshNet.IsNotGiven(other, set.Id);
    }
}
