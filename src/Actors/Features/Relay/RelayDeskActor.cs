using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connects one node to the relay actor, which runs only once in a cluster. This local agent is called the node's desk.</summary>
/// <remarks>
/// <para>The desk tells the relay which objects peers want hosted, and how many peers sync each object.
/// It passes the relay's decisions to the node's connection manager and peer discovery.</para>
/// <para>A hosted object must not be synced before its allow list is known. So objects register for syncing through the desk.
/// The relay's notice about a newly hosted object may be late or lost, so the desk also looks for a hosting record in the store.
/// The relay writes that record before the object itself.</para>
/// <para>The relay may run in another process. If the relay restarts, the desk sends the peer counts and pending requests again.
/// If the desk misses a change, the relay sends the full list of hosted objects.</para>
/// </remarks>
internal sealed class RelayDeskActor : HandlerActor, IWithTimers
{
    private readonly RelaySetup _setup;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<ContentHash, TopicMode> _hosted;
    private readonly HostedDatabases _databases;
    private readonly Dictionary<ContentHash, Dictionary<PeerId, IActorRef>> _users = [];
    private readonly Dictionary<(ContentHash Id, KeyId Key), PendingHostRequest> _pendingRequests = [];
    private readonly HashSet<IActorRef> _listRequesters = [];   // The actors that wait for the list of hosted objects.
    // The hosted objects that peers synced while this node had no contact with the relay actor. They are reported once there is contact.
    private readonly HashSet<ContentHash> _unreportedUses = [];
    // The singleton proxy through which heartbeats (Hello) reach the relay actor, on whichever node it runs.
    private IActorRef _relayProxy = ActorRefs.Nobody;
    private IActorRef? _relay;
    private long _incarnation, _lastChangeNumber;
    private TimeSpan _usersReportedAt;

    public static Props Props(RelaySetup setup) => Akka.Actor.Props.Create(() => new RelayDeskActor(setup)).OnStoreThreads(setup.Journal);

    public RelayDeskActor(RelaySetup setup)
    {
        ActorNote.Begin(Context, "asks the relay for sessions, counts who takes part");
        _setup = setup;
        _hosted = setup.Hosted.ToDictionary(o => o.Id, o => RelayActor.ModeOf(o, setup.Settings));
        foreach (var (id, mode) in _hosted) setup.Apply(id, mode);
        _databases = new(setup.Journal);
        foreach (var root in _hosted.Keys.Where(_databases.IsRoot)) ApplyMode(root);
        Receive<RelayProtocol.Begin>(begin =>
        {
            _relayProxy = setup.Singletons.Start(Context, "relay", RelayActor.Props(setup, begin.Objects));
            Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, HelloInterval);
            OnTick();
        });
        Receive<MeshProtocol.OpenTopic>(OnOpen);
        Receive<MeshProtocol.OpenTopics>(OnOpen);
        Receive<MeshProtocol.CloseTopic>(_setup.Mesh.Forward);
        Receive<MeshProtocol.AskRelay>(OnAsk);
        // Until this node has contact with the relay actor, the request is dropped. The sender repeats it later.
        Receive<ObjectsProtocol.Follow>(follow => _relay?.Tell(new RelayDeskProtocol.Follow(follow.Id, follow.By!.Value), Sender));
        Receive<RelayProtocol.GetHosted>(get =>
        {
            _listRequesters.Add(Sender);
            _relay?.Tell(get);
        });
        Receive<RelayProtocol.Drop>(drop => _relay?.Tell(drop));
        Receive<AdmissionProtocol.Request>(request => _relayProxy.Forward(request));
        Receive<RelayProtocol.Hosted>(hosted =>
        {
            foreach (var requester in _listRequesters) requester.Tell(hosted);
            _listRequesters.Clear();
        });
        Receive<MeshProtocol.TopicJoined>(joined =>
        {
            OnUsers(joined.Topic, joined.Peer, Sender);
            _databases.OnJoined(joined, Sender);
        });
        Receive<MeshProtocol.TopicLeft>(left =>
        {
            OnUsers(left.Topic, left.Peer, null);
            _databases.OnLeft(left);
        });
        Receive<JournalProtocol.ObjectGrew>(grew =>
            { if (_hosted.ContainsKey(grew.ObjectId)) _relay?.Tell(new RelayDeskProtocol.Grew(grew.ObjectId, grew.Bytes)); });
        Receive<RelayDeskProtocol.Welcome>(OnWelcome);
        Receive<RelayDeskProtocol.Answered>(OnAnswered);
        Receive<RelayDeskProtocol.Hosts>(OnHosts);
        Receive<RelayDeskProtocol.Hosting>(OnHosting);
        Receive<RelayDeskProtocol.Wanted>(OnWanted);
        Receive<Terminated>(gone => { if (gone.ActorRef.Equals(_relay)) _relay = null; });
        Receive<Tick>(_ => OnTick());
    }

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    private sealed class PendingHostRequest
    {
        public HashSet<IActorRef> Sessions { get; } = [];
        public TimeSpan At { get; set; }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    // Resume the relay instead of restarting it, because its state came from messages that would not be sent again.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        _log.Error(failure, "The relay failed");
        return failure is ActorInitializationException ? Directive.Stop : Directive.Resume;
    });

    private void OnOpen(MeshProtocol.OpenTopic open)
    {
        bool lacksPolicy = _setup.Settings.IsPrivate && !_hosted.ContainsKey(open.Topic);
        if (lacksPolicy && RelayRecord.Exists(_setup.Journal, open.Topic)) Host(open.Topic, TopicMode.Passive);
        _setup.Mesh.Forward(open);
    }

    private void OnOpen(MeshProtocol.OpenTopics open)
    {
        if (_setup.Settings.IsPrivate && !open.Topics.All(_hosted.ContainsKey))
        {
            var recorded = RelayRecord.Load(_setup.Journal).Select(o => o.Id).Intersect(open.Topics);
            foreach (var id in recorded.Where(id => !_hosted.ContainsKey(id))) Host(id, TopicMode.Passive);
        }
        _setup.Mesh.Forward(open);
    }

    private void OnAsk(MeshProtocol.AskRelay ask)
    {
        if (!_pendingRequests.TryGetValue((ask.Id, ask.Key), out var pending)) _pendingRequests.Add((ask.Id, ask.Key), pending = new());
        pending.Sessions.Add(Sender);
        SendRequest(ask.Id, ask.Key, pending);
    }

    private void SendRequest(ContentHash id, KeyId key, PendingHostRequest pending)
    {
        pending.At = Now;
        _relay?.Tell(new RelayDeskProtocol.Asked(id, key));
    }

    private void OnAnswered(RelayDeskProtocol.Answered answered)
    {
        if (!_pendingRequests.Remove((answered.Id, answered.Key), out var pending)) return;
        foreach (var session in pending.Sessions) session.Tell(new MeshProtocol.RelayDone(answered.Id.ToString(), answered.Limit));
    }

    private void OnUsers(string topic, PeerId peer, IActorRef? session)
    {
        if (!ContentHash.TryParse(topic, out var id)) return;
        if (!_users.TryGetValue(id, out var users)) _users.Add(id, users = []);
        if (session is not null) users[peer] = session;
        else users.Remove(peer);
        if (users.Count == 0) _users.Remove(id);
        if (!_hosted.ContainsKey(id)) return;
        if (_relay is null) _unreportedUses.Add(id);
        else _relay.Tell(new RelayDeskProtocol.Users([(id, users.Count)], IsAll: false));
    }

    private void ReportAllUsers()
    {
        _usersReportedAt = Now;
        _relay?.Tell(new RelayDeskProtocol.Users([.. _users.Where(u => _hosted.ContainsKey(u.Key)).Select(u => (u.Key, u.Value.Count))], IsAll: true));
    }

    private void OnWelcome(RelayDeskProtocol.Welcome welcome)
    {
        if (Sender.Equals(_relay) && welcome.Incarnation == _incarnation) return;
        (_relay, _incarnation, _lastChangeNumber) = (Sender, welcome.Incarnation, 0);
        Context.Watch(Sender);
        if (_unreportedUses.Count > 0) _relay.Tell(new RelayDeskProtocol.Users([.. _unreportedUses.Select(id => (id, 0))], IsAll: false));
        _unreportedUses.Clear();
        ReportAllUsers();
        foreach (var ((id, key), pending) in _pendingRequests) SendRequest(id, key, pending);
        if (_listRequesters.Count > 0) _relay.Tell(RelayProtocol.GetHosted.Instance);
    }

    private void OnHosts(RelayDeskProtocol.Hosts hosts)
    {
        if (!Sender.Equals(_relay)) return;   // Ignore messages from a relay that has been replaced.
        // After a missed change, the number stays where it is.
        // The next heartbeats (Hello) then report the old number, and the relay responds with the full list of hosted objects.
        if (hosts.Number == _lastChangeNumber + 1) _lastChangeNumber++;
        if (hosts.Mode == TopicMode.Active) Release(hosts.Id);
        else Host(hosts.Id, hosts.Mode);
    }

    private void OnHosting(RelayDeskProtocol.Hosting hosting)
    {
        if (!Sender.Equals(_relay)) return;
        _lastChangeNumber = hosting.Number;
        foreach (var gone in _hosted.Keys.Except(hosting.Objects.Select(o => o.Id)).ToArray()) Release(gone);
        foreach (var (id, mode) in hosting.Objects) Host(id, mode);
        ReportAllUsers();
    }

    private void Host(ContentHash id, TopicMode mode)
    {
        bool isNew = !_hosted.ContainsKey(id);
        _hosted[id] = mode;
        if (isNew && RelayActor.PolicyOf(id, _setup.Journal, _setup.Settings) is { } policy) _setup.Mesh.Tell(policy);
        ApplyMode(id);
        if (isNew && _users.TryGetValue(id, out var users)) _relay?.Tell(new RelayDeskProtocol.Users([(id, users.Count)], IsAll: false));
    }

    // The hosts of a database do not dial again after the relay has restarted. So the relay looks them up, and dials.
    private void ApplyMode(ContentHash id)
    {
        if (!_hosted.TryGetValue(id, out var hostedMode)) return;
        var mode = _setup.Apply(id, hostedMode);
        _setup.Discovery.Tell(new DiscoveryActor.SetMode(id, mode == TopicMode.Passive && _databases.IsRoot(id) ? TopicMode.Active : mode));
    }

    private void Release(ContentHash id)
    {
        // Do not release an object that has a hosting record in the store.
        // The relay has begun to host it again, and its message about that has not arrived yet.
        if (!_hosted.ContainsKey(id) || RelayRecord.Exists(_setup.Journal, id)) return;
        _hosted.Remove(id);
        _setup.Apply(id, TopicMode.Active);
        _setup.Discovery.Tell(new DiscoveryActor.SetMode(id, TopicMode.Active));
        if (!_setup.Journal.TryGetSetting(StoreKeys.Audience + id, out _)) _setup.Mesh.Tell(new MeshProtocol.SetPolicy(id, TopicPolicy.Everyone));
    }

    private void OnWanted(RelayDeskProtocol.Wanted wanted)
    {
        if (!_users.TryGetValue(wanted.By, out var sessions)) return;
        foreach (var session in sessions.Values) session.Tell(new MeshProtocol.Offer([wanted.Id.ToString()]));
    }

    private void OnTick()
    {
        var now = Now;
        _relayProxy.Tell(new RelayDeskProtocol.Hello(_lastChangeNumber));
        _setup.JournalActor.Tell(JournalProtocol.WatchSizes.Instance);   // Subscribe again, in case the journal actor has restarted.
        if (now - _usersReportedAt >= UsersReportInterval) ReportAllUsers();
        foreach (var ((id, key), pending) in _pendingRequests) if (now - pending.At >= RequestRetryDelay) SendRequest(id, key, pending);
        if (_listRequesters.Count > 0) _relay?.Tell(RelayProtocol.GetHosted.Instance);   // The request or its answer may be lost.
        _databases.OnTick();
        while (_databases.Found.TryDequeue(out var root)) ApplyMode(root);
    }

    public static readonly TimeSpan HelloInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RequestRetryDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UsersReportInterval = TimeSpan.FromMinutes(10);
}
