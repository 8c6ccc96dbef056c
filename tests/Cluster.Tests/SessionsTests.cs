using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Mesh;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;

namespace Hhs.Cluster.Tests;

/// <summary>A session at one end, an object's channel at the other, and between them what a cluster puts there: credits arrive, and nothing is waited for in vain.</summary>
public sealed class SessionsTests : IAsyncDisposable
{
    private static readonly ContentHash Id = ContentHash.Of("object"u8);
    private static readonly string Topic = Id.ToString();
    private static readonly PeerId Peer = new("session-1");
    private readonly ActorSystem _system = ActorSystem.Create("sessions", ConfigurationFactory.ParseString(
        """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1h
        """));
    private readonly ActorProbe _session, _topics, _channel;
    private readonly IActorRef _proxies, _region;
    private IActorRef _remote;
    private int _released;

    public SessionsTests()
    {
        (_session, _topics, _channel) = (new(_system, Peer.Text), new(_system, "topics"), new(_system, "channel"));
        _proxies = _system.ActorOf(SessionProxiesActor.Props(BatchDelays.Default));
        _region = _system.ActorOf(Props.Create(() => new Region(_proxies)));
        _remote = Remote(lostAfter: Hang.Wait);
    }

    private IActorRef Remote(TimeSpan lostAfter) =>
        _system.ActorOf(RemoteSessionsActor.Props(_region, _topics.Ref, new(10, TimeSpan.FromMinutes(1), lostAfter, TimeSpan.FromSeconds(1), Hang.Wait)));

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_message_forwarded_in_a_cluster_counts_against_back_pressure_until_the_objects_sync_actor_processes_it()
    {
        var (_, proxy) = await JoinedAsync();
        Say(1, 2, 3);
        var first = await _channel.NextAsync<MeshProtocol.TopicMessage>();
        var second = await _channel.NextAsync<MeshProtocol.TopicMessage>();
        Assert.Equal([1], first.Message.ToArray());
        Assert.Equal(new PeerId(proxy.Path.Name), first.Peer);
        Assert.Equal(0, Volatile.Read(ref _released));
        second.Release();
        await Eventually.Holds(() => Volatile.Read(ref _released) == 1, "one is released");
        first.Release();
        (await _channel.NextAsync<MeshProtocol.TopicMessage>()).Release();
        await Eventually.Holds(() => Volatile.Read(ref _released) == 3, "all are released");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_objects_sync_actor_is_told_when_the_bytes_that_it_sent_have_left_the_cluster_node_with_the_peer_connection()
    {
        var (_, proxy) = await JoinedAsync();
        proxy.Tell(new MeshProtocol.SendOnTopic(Topic, new byte[100]), _channel.Ref);
        proxy.Tell(new MeshProtocol.SendOnTopic(Topic, new byte[50]), _channel.Ref);
        Assert.Equal(100, (await _session.NextAsync<MeshProtocol.SendOnTopic>()).Message.Length);
        await _session.NextAsync<MeshProtocol.SendOnTopic>();
        _remote.Tell(new MeshProtocol.TopicDrained(Peer, 150));
        Assert.Equal(150, (await _channel.NextAsync<MeshProtocol.TopicDrained>()).Bytes);

        // What another channel had sent is no business of the next.
        proxy.Tell(new MeshProtocol.SendOnTopic(Topic, new byte[70]), _channel.Ref);
        await _session.NextAsync<MeshProtocol.SendOnTopic>();
        var next = new ActorProbe(_system, "next");
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(Id, next.Ref));
        Assert.Equal(next.Ref, (await _channel.NextAsync<MeshProtocol.PeerLeft>()).Next);
        Assert.Equal(_channel.Ref, (await next.NextAsync<MeshProtocol.PeerJoined>()).Before);
        proxy.Tell(new MeshProtocol.SendOnTopic(Topic, new byte[30]), next.Ref);
        await _session.NextAsync<MeshProtocol.SendOnTopic>();
        _remote.Tell(new MeshProtocol.TopicDrained(Peer, 100));
        Assert.Equal(30, (await next.NextAsync<MeshProtocol.TopicDrained>()).Bytes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Peer_messages_in_a_cluster_wait_until_the_objects_sync_actor_exists_and_its_penalties_reach_the_connection()
    {
        Join();
        Say(7);
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(Id, _channel.Ref));
        var joined = await _channel.NextAsync<MeshProtocol.PeerJoined>();
        Assert.Equal([7], (await _channel.NextAsync<MeshProtocol.TopicMessage>()).Message.ToArray());
        joined.Session.Tell(new MeshProtocol.Charge(new(RejectCode.Malformed, "noise"), 10), _channel.Ref);
        Assert.Equal(10, (await _session.NextAsync<MeshProtocol.Charge>()).Points);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task When_an_objects_sync_actor_stops_its_unprocessed_peer_messages_no_longer_count_against_back_pressure()
    {
        await JoinedAsync();
        Say(1, 2);
        await _channel.NextAsync<MeshProtocol.TopicMessage>();
        await _channel.NextAsync<MeshProtocol.TopicMessage>();
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(Id, null));
        await Eventually.Holds(() => Volatile.Read(ref _released) == 2, "what the channel took with it is released");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Peers_restart_syncing_an_object_if_their_forwarding_actor_on_its_cluster_node_is_removed_stops_or_never_answers()
    {
        _remote = Remote(lostAfter: TimeSpan.FromSeconds(1));
        var (_, proxy) = await JoinedAsync();
        _proxies.Tell(new SessionProxiesActor.ObjectRemoved(Id));
        Assert.Equal([Id], (await _topics.NextAsync<TopicsActor.RejoinTopics>()).Ids);   // it parts

        _remote.Tell(new MeshProtocol.PeerLeft(Topic, Peer), _session.Ref);
        Join();
        await _channel.NextAsync<MeshProtocol.PeerJoined>();
        Say(1);   // the channel never says that it has processed it
        Assert.Equal([Id], (await _topics.NextAsync<TopicsActor.RejoinTopics>()).Ids);

        _remote.Tell(new MeshProtocol.PeerLeft(Topic, Peer), _session.Ref);
        Join();
        await _channel.NextAsync<MeshProtocol.PeerJoined>();
        _topics.Forget();
        _system.Stop(proxy);
        Assert.Equal([Id], (await _topics.NextAsync<TopicsActor.RejoinTopics>()).Ids);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_timeout_for_an_unresponsive_sync_actor_in_a_cluster_doubles_after_each_restart_of_the_sync()
    {
        var first = TimeSpan.FromMilliseconds(500);
        _remote = Remote(lostAfter: first);
        await JoinedAsync();
        foreach (int times in (int[])[1, 2, 4])
        {
            _topics.Forget();   // it may have been told twice
            long said = Stopwatch.GetTimestamp();
            Say(1);
            Assert.Equal([Id], (await _topics.NextAsync<TopicsActor.RejoinTopics>()).Ids);
            Assert.True(Stopwatch.GetElapsedTime(said) >= first * times);
            _remote.Tell(new MeshProtocol.PeerLeft(Topic, Peer), _session.Ref);
            Join();
            await _channel.NextAsync<MeshProtocol.PeerJoined>();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_actor_that_forwards_a_peers_messages_inside_the_cluster_stops_when_the_peer_disconnects()
    {
        var (_, proxy) = await JoinedAsync();
        var watcher = new ActorProbe(_system, "watcher");
        watcher.Watch(proxy);
        _remote.Tell(new MeshProtocol.PeerLeft(Topic, Peer), _session.Ref);
        await _channel.NextAsync<MeshProtocol.PeerLeft>();
        _system.Stop(_session.Ref);
        await watcher.NextAsync<Terminated>();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_is_leaving_the_cluster_forwards_no_new_sync_requests_to_its_shard_region()
    {
        var region = new ActorProbe(_system, "region");
        _remote = _system.ActorOf(RemoteSessionsActor.Props(region.Ref, _topics.Ref, new(10, Hang.Wait, Hang.Wait, Hang.Wait, Hang.Wait)));
        var (begun, handedOver) = (new TaskCompletionSource(), new TaskCompletionSource<Akka.Done>());
        var shutdown = CoordinatedShutdown.Get(_system);
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "hand over", () =>
        {
            begun.SetResult();
            return handedOver.Task;
        });
        _ = shutdown.Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
        await begun.Task;

        Join();
        _remote.Tell(new Identify("after the join"), region.Ref);

        object first = await region.NextAsync<object>();
        handedOver.SetResult(Akka.Done.Instance);   // before the verdict, or the system would not end
        Assert.IsType<ActorIdentity>(first);
    }

    private void Join() => _remote.Tell(new MeshProtocol.PeerJoined(Topic, Peer, new KeyId(Id), PeerKind.Native, _session.Ref), _session.Ref);

    private async Task<(MeshProtocol.PeerJoined Joined, IActorRef Proxy)> JoinedAsync()
    {
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(Id, _channel.Ref));
        Join();
        var joined = await _channel.NextAsync<MeshProtocol.PeerJoined>();
        return (joined, joined.Session);
    }

    private void Say(params byte[] bytes)
    {
        foreach (byte one in bytes) _remote.Tell(new MeshProtocol.TopicMessage(Topic, Peer, new[] { one }, () => Interlocked.Increment(ref _released)), _session.Ref);
    }

    /// <summary>The region's part: it knows where the object is.</summary>
    private sealed class Region : ReceiveActor
    {
        public Region(IActorRef proxies) => Receive<ToEntity>(to => proxies.Forward(to.Message));
    }
}
