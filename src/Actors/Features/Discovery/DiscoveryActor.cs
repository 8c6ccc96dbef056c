using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Mesh;
using Hhs.Protocols;
using Hhs.Protocols.Swarm;

namespace Hhs.Actors;

/// <summary>
/// Finds peers for every topic (synced object) of the node. Queries discovery sources, such as trackers, in order of priority.
/// The peers that they return are dialled until the topic has enough.
/// </summary>
/// <remarks>
/// Each topic has a <see cref="TopicSwarm"/>, the state machine that decides when to search and whom to dial.
/// No search runs until a source is added, unless the setting <c>PoolReuse</c> allows asking peers that are already connected.
/// </remarks>
internal sealed class DiscoveryActor : HandlerActor, IWithTimers
{
    private readonly DiscoverySettings _settings;
    private readonly KeyId _self;
    private readonly IActorRef _mesh;
    private readonly IReadOnlyList<string> _schemes;
    private readonly SortedDictionary<int, List<IActorRef>> _sources = [];
    private readonly Dictionary<ContentHash, TopicSearch> _topics = [];
    private readonly Dictionary<ContentHash, TopicMode> _modes = [];
    private readonly List<IActorRef> _subscribers = [];
    private bool _isPublishScheduled;

    public static Props Props(DiscoverySettings settings, KeyId self, IActorRef mesh, IReadOnlyList<string> schemes) =>
        Akka.Actor.Props.Create(() => new DiscoveryActor(settings, self, mesh, schemes));

    public DiscoveryActor(DiscoverySettings settings, KeyId self, IActorRef mesh, IReadOnlyList<string> schemes)
    {
        ActorNote.Begin(Context, "finds peers for every object that is carried");
        (_settings, _self, _mesh, _schemes) = (settings, self, mesh, schemes);
        Receive<DiscoveryProtocol.AddSource>(OnAddSource);
        Receive<DiscoveryProtocol.Found>(OnFound);
        Receive<SetMode>(OnSetMode);
        Receive<MeshProtocol.TopicsOpened>(opened =>
        {
            foreach (var topic in opened.Topics) OnTopicOpened(topic);
        });
        Receive<MeshProtocol.TopicClosed>(OnTopicClosed);
        Receive<Follow>(_ =>
        {
            _subscribers.Add(Sender);
            SchedulePublish();
        });
        Receive<MeshProtocol.TopicJoined>(joined =>
        {
            Advance(joined.Topic, now => new SwarmInput.PeerOpened(joined.Peer, joined.KeyId, now) { Dialled = joined.Dialled });
            NotifySubscribers(joined);
        });
        Receive<MeshProtocol.TopicLeft>(left =>
        {
            Advance(left.Topic, now => new SwarmInput.PeerClosed(left.Peer, now));
            NotifySubscribers(left);
        });
        Receive<MeshProtocol.Introduced>(NotifySubscribers);
        Receive<MeshProtocol.TopicDeclined>(declined => Advance(declined.Topic, now => new SwarmInput.Declined(declined.KeyId, now)));
        Receive<MeshProtocol.ConnectFailed>(failed => Advance(failed.Topic, new SwarmInput.DialFailed(failed.Candidate, Now)));
        Receive<MeshProtocol.Unblocked>(unblocked =>
        {
            foreach (var topic in _topics.Keys) Advance(topic, new SwarmInput.Reachable(unblocked.KeyId, Now));
        });
        Receive<SwarmTick>(tick => Advance(tick.Topic, new SwarmInput.TimerFired(Now)));
        Receive<NextSource>(OnNextSource);
        Receive<PublishTopics>(_ => OnPublishTopics());
        Receive<Terminated>(terminated => RemoveSource(terminated.ActorRef));
    }

    /// <summary>
    /// Subscribes the sender to the list of objects that the node syncs, and to session events: a peer starts or stops syncing an object,
    /// or introduces another peer. The subscriber sees the reporting session as the sender of each such event.
    /// </summary>
    internal sealed record Follow;

    /// <summary>
    /// Sets whether the node searches for peers of a topic (a synced object), and whether it serves the topic. May be sent before the topic is opened.
    /// </summary>
    internal sealed record SetMode(ContentHash Topic, TopicMode Mode);

    private sealed record SwarmTick(ContentHash Topic);

    private sealed record NextSource(ContentHash Topic, int AfterPriority);

    private sealed record PublishTopics
    {
        public static readonly PublishTopics Instance = new();
    }

    private sealed class TopicSearch(TopicSwarm swarm)
    {
        public TopicSwarm Swarm => swarm;
        // The possible peers that discovery sources have reported since the current search began.
        public HashSet<SwarmCandidate> Found { get; } = [];
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private bool CanSearch => _sources.Count > 0 || _settings.PoolReuse;

    private void OnAddSource(DiscoveryProtocol.AddSource add)
    {
        Context.Watch(add.Source);
        bool first = !CanSearch;
        if (!_sources.TryGetValue(add.Priority, out var sources)) _sources.Add(add.Priority, sources = []);
        sources.Add(add.Source);
        SchedulePublish();
        if (first) foreach (var (topic, search) in _topics.ToArray()) Activate(topic, search);
    }

    private void RemoveSource(IActorRef terminated)
    {
        foreach (var (priority, sources) in _sources.ToArray()) if (sources.Remove(terminated) && sources.Count == 0) _sources.Remove(priority);
    }

    private void OnTopicOpened(ContentHash topic)
    {
        if (_topics.ContainsKey(topic)) return;
        var search = new TopicSearch(new(_self, _settings.Swarm));
        _topics.Add(topic, search);
        SchedulePublish();
        Activate(topic, search);
    }

    private void OnTopicClosed(MeshProtocol.TopicClosed closed)
    {
        if (!_topics.Remove(closed.Topic)) return;
        Timers.Cancel(closed.Topic);
        SchedulePublish();
    }

    private void OnSetMode(SetMode set)
    {
        var before = _modes.GetValueOrDefault(set.Topic);
        if (set.Mode == before) return;
        if (set.Mode == TopicMode.Active) _modes.Remove(set.Topic);
        else _modes[set.Topic] = set.Mode;
        if (TopicMode.Dormant == set.Mode || TopicMode.Dormant == before)
        {
            _mesh.Tell(new MeshProtocol.SetDormant(set.Topic, set.Mode == TopicMode.Dormant));
            SchedulePublish();
        }
        if (!_topics.TryGetValue(set.Topic, out var search)) return;
        if (set.Mode == TopicMode.Active) Activate(set.Topic, search);
        else Advance(set.Topic, new SwarmInput.Deactivated(Now));
    }

    private void Activate(ContentHash topic, TopicSearch search)
    {
        if (CanSearch && !search.Swarm.IsActive && _modes.GetValueOrDefault(topic) == TopicMode.Active) Advance(topic, new SwarmInput.Activated(Now));
    }

    // Delay the notification, so that the sources receive one message when many topics are opened together.
    private void SchedulePublish()
    {
        if (_isPublishScheduled) return;
        _isPublishScheduled = true;
        Timers.StartSingleTimer(nameof(PublishTopics), PublishTopics.Instance, PublishDelay);
    }

    private void OnPublishTopics()
    {
        _isPublishScheduled = false;
        var carried = new DiscoveryProtocol.Carried([.. _topics.Keys.Where(t => _modes.GetValueOrDefault(t) != TopicMode.Dormant)]);
        foreach (var source in _sources.Values.SelectMany(s => s).Union(_subscribers)) source.Tell(carried);
    }

    private void NotifySubscribers(object message)
    {
        foreach (var subscriber in _subscribers) subscriber.Forward(message);
    }

    private void OnFound(DiscoveryProtocol.Found found)
    {
        if (!_topics.TryGetValue(found.Topic, out var search)) return;
        var usable = found.Candidates
            .Where(c => Uri.TryCreate(c.Address, UriKind.Absolute, out var address) && _schemes.Contains(address.Scheme))
            .Take(_settings.Swarm.CandidatesMax)
            .ToList();
        if (search.Found.Count < _settings.Swarm.CandidatesMax) search.Found.UnionWith(usable);
        Advance(found.Topic, new SwarmInput.CandidatesFound(usable, Now));
    }

    private void Advance(string topic, Func<TimeSpan, SwarmInput> input)
    {
        if (ContentHash.TryParse(topic, out var id)) Advance(id, input(Now));
    }

    private void Advance(ContentHash topic, SwarmInput input)
    {
        if (!_topics.TryGetValue(topic, out var search)) return;
        foreach (var effect in search.Swarm.Advance(input)) Execute(topic, search, effect);
    }

    private void Execute(ContentHash topic, TopicSearch search, SwarmEffect effect)
    {
        switch (effect)
        {
            case SwarmEffect.ArmTimer(var after): Timers.StartSingleTimer(topic, new SwarmTick(topic), after); break;
            case SwarmEffect.Dial(var candidate, var failures): _mesh.Tell(new MeshProtocol.Connect(topic, candidate, Fresh: failures > 0)); break;
            case SwarmEffect.Leave(var peer): _mesh.Tell(new MeshProtocol.LeaveTopic(topic, peer)); break;
            case SwarmEffect.Discover:
                search.Found.Clear();
                if (_settings.PoolReuse) _mesh.Tell(new MeshProtocol.OfferToPool(topic));
                QueryNextSources(topic, search, int.MinValue);
                break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    private void OnNextSource(NextSource next)
    {
        if (!_topics.TryGetValue(next.Topic, out var search) || !search.Swarm.IsActive) return;
        if (PeersWanted(search) > search.Found.Count) QueryNextSources(next.Topic, search, next.AfterPriority);
    }

    private void QueryNextSources(ContentHash topic, TopicSearch search, int after)
    {
        foreach (var (priority, sources) in _sources)
        {
            if (priority <= after) continue;
            foreach (var source in sources) source.Tell(new DiscoveryProtocol.Find(topic, _schemes, PeersWanted(search)));
            Timers.StartSingleTimer((topic, nameof(NextSource)), new NextSource(topic, priority), _settings.NextSourceAfter);
            return;
        }
    }

    private int PeersWanted(TopicSearch search) => Math.Max(1, _settings.Swarm.TargetPeers - search.Swarm.Peers.Count);

    private static readonly TimeSpan PublishDelay = TimeSpan.FromMilliseconds(200);
}
