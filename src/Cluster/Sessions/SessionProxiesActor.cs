using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Cluster.Sessions;

/// <summary>Registry of the <see cref="SessionProxyActor"/>s on this node, and of the current channel of each local object.</summary>
internal sealed class SessionProxiesActor : ReceiveActor
{
    private readonly Dictionary<ContentHash, IActorRef> _channels = [];
    private readonly TopicSubscribers<IActorRef> _members = new();
    private readonly Dictionary<(IActorRef Node, PeerId Peer), IActorRef> _proxies = [];
    private readonly Dictionary<IActorRef, (IActorRef Node, PeerId Peer)> _sessions = [];   // Maps each proxy to its remote session.
    private readonly Dictionary<IActorRef, IActorRef> _hubs = [];   // Maps each remote node to its RemoteNodeActor.
    private long _count;

    public static Props Props() => Akka.Actor.Props.Create(() => new SessionProxiesActor());

    public SessionProxiesActor()
    {
        ActorNote.Begin(Context, "has a proxy for each session of another node");
        Receive<ChannelIs>(now =>
        {
            if (now.Channel is null) _channels.Remove(now.Topic);
            else _channels[now.Topic] = now.Channel;
            foreach (var member in _members.Of(now.Topic)) member.Tell(now);
        });
        Receive<Part>(part =>
        {
            foreach (var member in _members.Of(part.Topic)) member.Tell(part);
            _members.RemoveTopic(part.Topic);
        });
        Receive<Join>(OnJoin);
        Receive<Terminated>(gone => OnTerminated(gone.ActorRef));
    }

    /// <summary>Announces the current channel of a local object. The channel is null if the object currently has none.</summary>
    internal sealed record ChannelIs(ContentHash Topic, IActorRef? Channel);

    /// <summary>Announces that an object has left this node.</summary>
    internal sealed record Part(ContentHash Topic);

    private void OnJoin(Join join)
    {
        if (!_proxies.TryGetValue((Sender, join.Peer), out var proxy))
        {
            if (!_hubs.TryGetValue(Sender, out var hub))
            {
                _hubs.Add(Sender, hub = Context.ActorOf(RemoteNodeActor.Props(Sender), $"remote-node-{++_count}"));
                Context.Watch(hub);
                Context.Watch(Sender);
            }
            proxy = Context.ActorOf(SessionProxyActor.Props(Sender, hub, join), $"session-proxy-{++_count}");
            _proxies.Add((Sender, join.Peer), proxy);
            _sessions.Add(proxy, (Sender, join.Peer));
            Context.Watch(proxy);
        }
        _members.Add(join.Topic, proxy);
        proxy.Tell(new SessionProxyActor.TakePart(join, _channels.GetValueOrDefault(join.Topic)));
    }

    private void OnTerminated(IActorRef gone)
    {
        if (Forget(gone)) return;
        // A remote node or its outbox has terminated. Stop that node's proxies, so that its sessions join again.
        var (node, hub) = _hubs.FirstOrDefault(h => h.Key.Equals(gone) || h.Value.Equals(gone));
        if (node is null) return;
        _hubs.Remove(node);
        Context.Unwatch(hub);
        Context.Stop(hub);
        foreach (var (_, proxy) in _proxies.Where(s => s.Key.Node.Equals(node)).ToArray())
        {
            Forget(proxy);
            Context.Stop(proxy);
        }
    }

    private bool Forget(IActorRef proxy)
    {
        if (!_sessions.Remove(proxy, out var session)) return false;
        _proxies.Remove(session);
        _members.RemoveSubscriber(proxy);
        return true;
    }

    // Stop a failed proxy, because a restart would lose its subscriptions. The session joins again when the proxy terminates.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, "A proxy failed");
        return Directive.Stop;
    });
}
