using System.Net.WebSockets;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Hostile;
using Hhs.Actors.Transport;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.BlindRelay;

/// <summary>Nodes that nobody can dial, and that are called through a relay.</summary>
public sealed class BlindRelayTests
{
    [Fact]
    public async Task Two_nodes_sync_through_a_blind_relay_that_stores_no_objects()
    {
        await using var relay = await StartRelayAsync();
        await using var ann = await HhsNode.StartAsync(new() { Via = [relay.Address()] }, LogProbe.Config);
        await using var bob = await HhsNode.StartAsync(new() { Peers = [Assert.Single(ann.Peers.Doors)] }, LogProbe.Config);
        var list = await ann.Objects.CreateTypeScriptSetAsync(new() { Seed = "shopping" });
        await list.AddAsync("bread");
        var copy = await bob.OpenAsync<SetHandle>(list.Id);
        await Eventually.Holds(async () => await copy.ContainsAsync("bread"), "what Ann wrote is there");
        await copy.AddAsync("milk");
        await Eventually.Holds(async () => await list.ContainsAsync("milk"), "what Bob wrote is there");
        Assert.Empty(await relay.Objects.ListAsync());
        Assert.Empty(await relay.Peers.ListAsync());
    }

    [Fact]
    public async Task A_node_keeps_its_blind_relay_address_after_the_node_and_the_relay_restart()
    {
        var (key, at, store) = (SecretKey.Generate(SystemRandom.Instance), new Uri("ws://127.0.0.1:0"), Directory.CreateTempSubdirectory("hhs-door-").FullName);
        PeerAddress door;
        var relay = await StartRelayAsync(key, at);
        at = relay.Peers.Listening[0];
        await using (var ann = await HhsNode.StartAsync(new() { DataDirectory = store, Via = [relay.Address()] }, LogProbe.Config)) door = ann.Peers.Doors[0];
        await using (var ann = await HhsNode.StartAsync(new() { DataDirectory = store, Via = [relay.Address()] }, LogProbe.Config))
        {
            Assert.Equal(door, ann.Peers.Doors[0]);
            await relay.DisposeAsync();
            relay = await StartRelayAsync(key, at);
            await using var bob = await HhsNode.StartAsync(new() { Peers = [door] }, LogProbe.Config);
            var list = await bob.Objects.CreateTypeScriptSetAsync(new() { Seed = "shopping" });
            await ann.OpenAsync<SetHandle>(list.Id);
            await Eventually.Holds(async () => (await bob.Peers.ListAsync()).Any(peer => peer.KeyId == ann.KeyId), "Bob has got through");
        }
        await relay.DisposeAsync();
        Directory.Delete(store, recursive: true);
    }

    [Fact]
    public async Task A_node_reports_an_unreachable_blind_relay_until_the_relay_is_back()
    {
        var key = SecretKey.Generate(SystemRandom.Instance);
        var relay = await StartRelayAsync(key);
        var address = relay.Address();
        await relay.DisposeAsync();
        await using var ann = await HhsNode.StartAsync(new() { Via = [address] }, LogProbe.Config);
        await Eventually.Holds(async () => (await ann.Peers.BlindRelayErrorsAsync()) is [{ } trouble] && trouble.Relay == address && $"{trouble}".Contains("Connection refused. It is tried again"), "Ann is told");
        await using var again = await StartRelayAsync(key, relay.Peers.Listening[0]);
        await Eventually.Holds(async () => (await ann.Peers.BlindRelayErrorsAsync()).Length == 0, "the relay is back");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_flood_of_callers_and_a_peer_that_never_reads_do_not_block_other_users_of_a_blind_relay()
    {
        await using var relay = await StartRelayAsync();
        await using var ann = await HhsNode.StartAsync(new() { Via = [relay.Address()] }, LogProbe.Config);
        await using var bob = await HhsNode.StartAsync(new() { Peers = [Assert.Single(ann.Peers.Doors)] }, LogProbe.Config);
        var list = await ann.Objects.CreateTypeScriptSetAsync(new() { Seed = "shopping" });
        var copy = await bob.OpenAsync<SetHandle>(list.Id);

        // Eve stands by, calls herself, and does not read what comes.
        var (at, secret, cancel) = (relay.Peers.Listening[0], new byte[RelayedAddress.SecretBytes], TestContext.Current.CancellationToken);
        await using var eve = await RawPeer.ConnectAsync(RelayedAddress.At(at, RelayedAddress.RegisterPath));
        await eve.HandshakeAsync(KeyAgreement.Native);
        await eve.SendSealedAsync(new BlindRelayMessage.Stand(secret).Write());
        Assert.Equal("\u0002", await eve.NextTextAsync());
        var door = RelayedAddress.At(at, RelayedAddress.CallPath, RelayedAddress.NameOf(eve.Identity.KeyId, secret));
        using ClientWebSocket caller = new(), deaf = new(), late = new();
        var calling = caller.ConnectAsync(door, cancel);
        var answer = RelayedAddress.At(at, RelayedAddress.AnswerPath, (await eve.NextTextAsync())![1..]);
        await deaf.ConnectAsync(answer, cancel);
        await calling;
        await Assert.ThrowsAsync<WebSocketException>(() => late.ConnectAsync(answer, cancel));   // a ticket is good once
        int taken = 0;
        for (Task sending = Task.CompletedTask; await Task.WhenAny(sending, Task.Delay(StuckAfter, cancel)) == sending; taken++)
        {
            Assert.True(taken < 1024, "64 MiB are taken of one whose reader has stopped");
            sending = caller.SendAsync(new byte[64 << 10], WebSocketMessageType.Binary, true, cancel);
        }

        var transport = new WebSocketTransport(new());
        var refusals = await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => Assert.ThrowsAsync<TransportException>(() => transport.DialAsync(door, cancel))));
        Assert.True(refusals.Count(why => why.Message.Contains("too many requests to connect", StringComparison.Ordinal)) >= 240);
        await copy.AddAsync("milk");
        await Eventually.Holds(() => list.ContainsAsync("milk"), "Ann and Bob go on");
    }

    [Fact]
    public async Task Dialling_an_offline_peer_through_a_blind_relay_fails_with_the_reason()
    {
        await using var relay = await StartRelayAsync();
        var transport = new WebSocketTransport(new());
        var failure =
            await Assert.ThrowsAsync<TransportException>(() => transport.DialAsync(new($"{relay.Peers.Listening[0]}to/0123456789abcdefghijkl"), default));
        Assert.Contains("the peer behind this relay is offline", failure.Message, StringComparison.Ordinal);
    }

    private static readonly TimeSpan StuckAfter = TimeSpan.FromMilliseconds(500);

    private static Task<HhsNode> StartRelayAsync(SecretKey? key = null, Uri? at = null) =>
        HhsNode.StartAsync(new() { Identity = key, Listen = [at ?? new("ws://127.0.0.1:0")], Relay = new() { Blind = true } }, LogProbe.Config);
}
