using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Hostile;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>Strangers with new keys meet a members-only relay.</summary>
public sealed class StrangerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task Ten_thousand_new_keys_leave_no_object_setting_or_warning()
    {
        var store = new MemoryJournal();
        await using var relay = await HhsNode.StartAsync(RelaySettings with { Store = store, Clock = new RelayClock() }, LogProbe.Config);
        await relay.Peers.HostedAsync(Cancel);
        var (log, settings) = (new LogProbe(relay.System), store.Settings("").Select(setting => setting.Key).ToArray());

        // Handshakes are slow, so most keys ask as their sessions would.
        for (int number = 0; number < 20; number++)
        {
            await using var stranger = await RawPeer.WithChannelAsync(relay.Peers.Listening[0]);
            await RefusedAsync(stranger, number);
        }
        var desk = relay.System.ActorSelection("/user/hhs/relay");
        var asks = Enumerable.Range(0, 10_000).Select(number => new MeshProtocol.AskRelay(IdOf(number), new KeyId(IdOf(-number))));
        var answers = await Task.WhenAll(asks.Select(ask => desk.Ask<MeshProtocol.RelayDone>(ask, Cancel)));

        Assert.All(answers, answer => Assert.Equal(RelayLimit.NotAdmitted, answer.Limit));
        Assert.Empty(store.Objects);
        Assert.Equal(settings, store.Settings("").Select(setting => setting.Key));
        Assert.True(await relay.Peers.HostingAsync(Cancel) is { Objects: [], Refused: [] });
        // Each connection is logged below the default level, and a request is not logged at all.
        Assert.All(log.Since(0), line => Assert.StartsWith("InfoLevel", line, StringComparison.Ordinal));
        Assert.InRange(log.Mark, 0, 100);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(7, 1024), InlineData(1024, 8)]
    public async Task When_all_places_are_taken_the_oldest_stranger_gives_way_and_an_older_member_stays(int sessionsMax, int inboundMax)
    {
        // Only an eviction may close a stranger's session.
        var mesh = new MeshSettings { SessionsMax = sessionsMax, IdleTimeout = TimeSpan.FromHours(1), PingEvery = TimeSpan.FromHours(1) };
        var settings = RelaySettings with { Mesh = mesh, Transport = new() { InboundMax = inboundMax } };
        await using var relay = await HhsNode.StartAsync(settings);
        await using var ann = await HhsNode.StartAsync(new() { Peers = [relay.Address()] });
        await relay.Peers.AdmitGroupsOfAsync(ann.KeyId, Cancel);
        await ann.TextAsync("notes", isPrivate: true, cancel: Cancel);
        await Eventually.Holds(async () => (await relay.Peers.AdmittedAsync(Cancel)) is [{ Members: 1 }], "Ann is a member");
        var session = Assert.Single(await relay.Peers.ListAsync(Cancel));
        List<RawPeer> strangers = [];

        while (strangers.Count < 7) strangers.Add(await RawPeer.WithChannelAsync(relay.Peers.Listening[0]));

        await strangers[0].IsClosedAsync();
        foreach (var stranger in strangers.Skip(1)) await RefusedAsync(stranger, 1);
        Assert.Contains(await relay.Peers.ListAsync(Cancel), peer => peer.Session == session.Session);
        foreach (var stranger in strangers) await stranger.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stranger_cannot_use_it_as_a_blind_relay()
    {
        await using var relay = await HhsNode.StartAsync(RelaySettings);
        await using var eve = await HhsNode.StartAsync(new() { Via = [relay.Address()] });

        await Eventually.Holds(
            async () => await eve.Peers.BlindRelayErrorsAsync(Cancel) is [var error] && $"{error}".Contains("may not stand by", StringComparison.Ordinal),
            "Eve is told");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cluster_refuses_the_setting()
    {
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => HhsNode.StartAsync(RelaySettings with { Singletons = new SharedSingletons() }));

        Assert.Contains("hhs.relay.members-only", refusal.Message, StringComparison.Ordinal);
    }

    private sealed class SharedSingletons : ISingletonHost
    {
        public bool IsShared => true;

        public IActorRef Start(IActorContext context, string name, Props props) => context.ActorOf(props, name);

        public bool HasSuccessor(ActorSystem system) => false;
    }

    private static HhsSettings RelaySettings => new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true, MembersOnly = true } };

    private static ContentHash IdOf(int number) => ContentHash.Of(BitConverter.GetBytes(number));

    private static async Task RefusedAsync(RawPeer stranger, int number)
    {
        string topic = $"{IdOf(number)}";
        await stranger.SendMuxAsync(new MuxFrame.Interest(topic));
        Assert.Equal(new MuxFrame.NoRoom(topic, RelayLimit.NotAdmitted), await stranger.NextMuxAsync());
        Assert.Equal(new MuxFrame.Reject(topic), await stranger.NextMuxAsync());
    }
}
