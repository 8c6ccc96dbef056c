using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors.Attachments;
using Hhs.Actors.Audiences;
using Hhs.Actors.BlindRelay;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Actors.Singletons;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Presence;
using Hhs.Protocols.Tracker;

namespace Hhs.Actors.Node;

/// <summary>Root actor of a node: opens the store, starts and supervises the node's other actors, and routes messages to them.</summary>
/// <remarks>
/// <para>
/// Children: the journal actor writes to the store, the mesh owns the connections, and the registry (<see cref="ObjectsActor"/>) owns the objects.
/// Further children handle discovery, allow lists and followed objects, and, depending on the settings, relays, trackers and the local network.
/// </para>
/// <para>
/// Inputs: the messages of <see cref="NodeProtocol"/> and <see cref="ObjectsProtocol"/>, and the public messages of <see cref="MeshProtocol"/>.
/// Outputs: most messages are forwarded, and the child replies. This actor itself reports its readiness, and signs with the node's key.
/// </para>
/// <para>
/// Phases: while Starting, messages are stashed until every listener is bound. The actor is then Running. If the start fails, it is Failed: it stops
/// its children, and replies to every message with a <see cref="Status.Failure"/> whose exception says how to fix the problem.
/// </para>
/// <para>
/// Threading: all state belongs to the actor's thread. The store is opened on that thread. Later reads of the blocked peers run on the store's threads,
/// so that a database outage does not block the mailbox.
/// </para>
/// <para>
/// Invariants: the mesh gets the blocked peers and the allow lists before any object is offered. Calls to objects pass through this mailbox, so a write
/// cannot overtake an earlier request to block, open or drop. The store is closed only after all children have stopped.
/// </para>
/// </remarks>
[EditorBrowsable(Never)] public sealed class NodeActor : HandlerActor, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "opens the store, starts the other actors");
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HhsSettings _settings;
    private readonly List<Uri> _listening = [];
    private readonly List<PeerAddress> _blindRelayAddresses = [];
    private readonly Dictionary<PeerAddress, BlindRelayStatus> _blindRelayErrors = [];
    private readonly HashSet<KeyId> _blocked = [];
    private readonly AttachmentPeerEvents _joins = new();
    private readonly AttachmentNews _attachmentEvents = new();
    private readonly LoginTopics _logins = new();
    private long _blockedChanges;
    private bool _isReadingBlocked, _mustReadAgain;
    private IJournal? _journal;
    private IDisposable? _folderLock;
    // A node inside an app marks its store as "used by an app", in a file beside the store's lock.
    // This is the path of that store, so that the mark can be removed when the node stops. Null if no mark was written.
    private string? _appStorePath;
    private SecretKey _identity = null!;
    private IActorRef _mesh = ActorRefs.Nobody;
    private IActorRef _objects = ActorRefs.Nobody;
    private IActorRef _journalActor = ActorRefs.Nobody;
    private IActorRef _discovery = ActorRefs.Nobody;
    private IActorRef _allowLists = ActorRefs.Nobody;
    private IActorRef _relay = ActorRefs.Nobody;
    private IActorRef _awaited = ActorRefs.Nobody;
    private IActorRef _lanDiscovery = ActorRefs.Nobody;
    private IActorRef _peerExchange = ActorRefs.Nobody;
    // In a cluster, one node announces all addresses to the trackers. This actor sends this node's addresses to that node.
    // Outside a cluster, the value is ActorRefs.Nobody.
    private IActorRef _announced = ActorRefs.Nobody;
    private string? _storeFailure;
    private readonly Dictionary<string, ITransport> _transports = new(StringComparer.Ordinal);
    private readonly Dictionary<TrackerAddress, IActorRef> _trackers = [];
    private readonly string _trackerInstance = TrackerRequest.NewInstance(SystemRandom.Instance);

    /// <summary>Returns the props of a node.</summary>
    public static Props Props(HhsSettings settings)
    {
        settings = settings.WithAbsolutePaths();
        return Akka.Actor.Props.Create(() => new NodeActor(settings));
    }

    /// <summary>Creates the actor. Call <see cref="Props"/> instead.</summary>
    public NodeActor(HhsSettings settings)
    {
        _settings = settings;
        Become(_note.Enter(Starting));
    }

    private sealed record BlockedRead(HashSet<KeyId> Stored, long Changes);

    private sealed record BlockedReadFailed(Exception Cause);

    /// <inheritdoc/>
    public IStash Stash { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(JournalProtocol.JournalFailed));
        Context.System.EventStream.Subscribe(Self, typeof(JournalProtocol.JournalRecovered));
        if (_settings.Via.Count > 0) Context.System.EventStream.Subscribe(Self, typeof(BlindRelayStatus));
        try
        {
            Open();
        }
        catch (Exception failure)   // Any failure is reported to the callers, whatever its type.
        {
            Fail(failure);
            return;
        }
        foreach (var address in _settings.Listen) _mesh.Tell(new MeshActor.Listen(address));
        RunWhenListening();
    }

    private void Open()
    {
        if (Context.System.Settings.SerializeAllMessages)
        {
            throw new ConfigurationException(
                "akka.actor.serialize-messages is on, and a node's messages cannot be serialized: "
                + "switch it off, or give the node an actor system of its own (HhsNode.StartAsync)");
        }
        NodeDispatchers.AddTo(Context.System);
        var journal = OpenStore();
        _identity = _settings.Identity ?? LoadOrMakeIdentity();
        if (HidesCollections) StoreSearch.SkipIfEmpty(journal);
        _journalActor = Context.ActorOf(JournalActor.Props(journal, _settings.Journal), "journal");
        StartMesh(journal);
        StartObjects(journal);
        bool hasPeers = _settings.Listen.Count > 0 || _settings.Peers.Count > 0 || _settings.Via.Count > 0;
        if (IsOnDemand && (hasPeers || new StoredPeers(journal).All().Count > 0)) ExpectPeers();
        foreach (var peer in _settings.Peers) _mesh.Tell(new MeshProtocol.AddPeer(peer));
        foreach (var relay in _settings.Via) RegisterAtBlindRelay(relay, journal);
    }

    private IJournal OpenStore()
    {
        string? directory = _settings.DataDirectory;
        if (directory is not null) DataFolder.Prepare(directory);
        _folderLock = _settings.Store is null ? JournalStore.Lock(_settings.Journal, directory, isCommand: _settings.IsOffline) : null;
        _journal = JournalStore.OpenForNode(_settings.Store, _settings.Journal, directory, Warn, _settings.StartCancellation);
        bool isAppStore = _settings is { Store: null, IsCommandLine: false, IsOffline: false };
        if (directory is not null && isAppStore) _appStorePath = Path.Combine(directory, StoreName);
        if (_appStorePath is not null) StoreLock.WriteHolder(_appStorePath, isApp: true);
        if (_journal.Server is { } server) Context.ActorOf(OutageEndActor.Props(server.Outage), "outage");
        WatchCommand(_journal);
        if (_journal.Opening.LogSetAside is { } log) _log.Warning(SqliteWal.SetAsideMessage, log);
        if (!_settings.IsOffline && QuarantineSummary.Of(_journal.Opening.Quarantined) is { } missing)
            Warn($"{missing}. {QuarantineSummary.Advice}");
        return _journal;
    }

    private void StartMesh(IJournal journal)
    {
        bool acceptsConnections = _settings.Listen.Count > 0 || _settings.Lan;
        // Limit inbound connections by the number of available file descriptors. If connections used up all descriptors, .NET would terminate the process.
        var limits = !acceptsConnections ? _settings.Transport : FileDescriptorLimit.CapConnections(_settings.Transport, Warn);
        var blindRelay = StartBlindRelay(limits);
        ITransport[] transports =
        [
            new WebSocketTransport(limits) { PathHandler = blindRelay, Warn = Warn },
            new WebSocketTransport(limits, _settings.Tls) { PathHandler = blindRelay, Warn = Warn },
            new TcpTransport(limits),
            .. _settings.ExtraTransports,
        ];
        // A transport from the app replaces the built-in transport for its scheme.
        foreach (var transport in transports) _transports[transport.Scheme] = transport;
        _mesh = Context.ActorOf(MeshActor.Props(new(Handshake, SystemRandom.Instance, _transports, _settings.Mesh)
        {
            Joins = _joins,
            Logins = _logins,
            Journal = journal,
            Rank = HhsNode.RankOf(_settings),
            TakesIntroductions = UsesPeerExchange,
            // Presence (short-lived state, such as who is online) is off in a cluster, because the nodes do not pass it to each other.
            TakesPresence = !_settings.Singletons.IsShared,
        }), "mesh");
        _discovery = Context.ActorOf(DiscoveryActor.Props(_settings.Discovery, _identity.KeyId, _mesh, [.. _transports.Keys]), "discovery");
        // Subscribe the discovery actor now, before any peer is dialled. If it subscribed itself later, it could miss the first connections.
        _mesh.Tell(new MeshProtocol.Watch(), _discovery);
        ApplyBlocked(LoadBlocked(journal));
        var server = HidesCollections ? new AudiencesActor.Server(_identity.KeyId, _settings.Singletons.IsShared) : null;
        _allowLists = Context.ActorOf(AudiencesActor.Props(journal, _mesh, server), "audiences");
        // The mesh needs the allow lists, or their source, before any object starts to sync. Otherwise a peer that is not on a list could get the object.
        if (HidesCollections) _mesh.Tell(new MeshProtocol.SetPolicySource(_allowLists));
        else foreach (object policy in AudiencesActor.InitialPolicies(journal, _log)) _mesh.Tell(policy);
    }

    // A relay must see all objects of its node, so that it never hosts one of them for a peer.
    private bool HidesCollections => _settings.HasFamilies && !_settings.Relay.Enabled;

    private bool IsOnDemand => HidesCollections && !_settings.Singletons.IsShared;

    // An app's server lists its objects only once it may meet peers, because logged-in devices name the objects that they need.
    private void ExpectPeers()
    {
        if (IsOnDemand) _mesh.Tell(new MeshProtocol.ListStored(WithHidden: false));
    }

    private void StartObjects(IJournal journal)
    {
        _relay = StartRelay(OutageTolerantJournal.Of(journal));
        var (stamps, clock) = (_settings.Stamps, _settings.Clock);
        _objects = Context.ActorOf(_settings.Registry(new(
            journal, _journalActor, _relay.IsNobody() ? _mesh : _relay, _identity, _settings.TypesWithRules, SystemRandom.Instance,
            _settings.Sync, _settings.Objects)
        {
            Relay = _relay,
            IsOffline = _settings.IsOffline,
            IsAppServer = HidesCollections,
            IsOnDemand = IsOnDemand,
            Logins = _logins,
            ConfiguredPeers = [.. _settings.Peers.Select(peer => new KeyId(peer.KeyId))],
            StampFor = _ => stamps.Now(clock),
            MayName = _attachmentEvents.Notice,
            Checks = _settings.Checks,
        }), "objects");
        _awaited = Context.ActorOf(AwaitedActor.Props(_objects, _settings.Objects), "awaited");
        StartPeerExchange(journal);
        _relay.Tell(new RelayProtocol.Begin(_objects));
        _allowLists.Tell(new AudiencesActor.Follow(_objects));
    }

    // Stores and listeners call this method on their own threads, so it must not use Context.
    private void Warn(string message) => _log.Warning("{0}", message);

    // A command-line process may still be using the same store.
    // If so, this starts an actor that opens the changed objects once the process has exited.
    // Call this before the node lists its objects at start-up, so that no write of that process is missed.
    private void WatchCommand(IJournal journal)
    {
        if (_settings is not { IsOffline: false, Journal.IsShared: true, DataDirectory: { } directory }) return;
        if (!JournalStore.IsLockedByCommand(directory)) return;
        Context.ActorOf(RunningCommandActor.Props(journal, directory, journal.Objects), "command");
    }

    // Whether this node tells peers about each other's addresses (peer exchange).
    // This is off in a cluster, because the cluster appears as one peer at a configured address, while each node knows only its own connections.
    private bool UsesPeerExchange => _settings.Introduce && !_settings.IsOffline && !_settings.Singletons.IsShared;

    private void StartPeerExchange(IJournal journal)
    {
        if (UsesPeerExchange)
        {
            var (isMember, peersWanted) = (!_settings.Relay.Enabled, _settings.Discovery.Swarm.TargetPeers);
            _peerExchange = Context.ActorOf(PeerExchangeActor.Props(new(
                _identity.KeyId, _settings.Announce, isMember, peersWanted, _settings.Clock, journal, _mesh, _objects)), "introductions");
            _discovery.Tell(new DiscoveryActor.Follow(), _peerExchange);
        }
        else if (!_settings.Introduce) new StoredPeers(journal).Clear();
    }

    // Starts the blind relay, which forwards encrypted connections to the peers that are registered at it.
    // Returns null if the node is not a relay. It also returns null in a cluster, because one node cannot forward to peers that are
    // registered at another node.
    private Func<WebSocketRequest, Task?>? StartBlindRelay(ConnectionLimits limits)
    {
        var relay = _settings.Relay;
        bool isRelay = relay.Enabled || relay.Blind;
        if (!isRelay || _settings.Singletons.IsShared) return null;
        var setup = new BlindRelaySetup(Handshake, SystemRandom.Instance, relay.Doors, RelayActor.Allowed(relay), _settings.Mesh.HandshakeTimeout);
        var blindRelay = Context.ActorOf(BlindRelayActor.Props(setup), "doors");
        return new BlindRelayRequests(blindRelay, relay.Doors, limits).TryHandle;
    }

    private void RegisterAtBlindRelay(PeerAddress relay, IJournal journal)
    {
        // A relay that is configured as 0.0.0.0 runs on this machine. Other peers cannot dial 0.0.0.0, so replace it with a real address of this machine.
        var forCallers = relay with { Endpoint = DialableAddresses.Of(relay.Endpoint, [], _settings.Tls)[0] };
        _blindRelayAddresses.Add(BlindRelaySecrets.AddressOf(_identity.KeyId, forCallers, journal));
        if (_settings.IsOffline) return;
        var (mesh, secret) = (_settings.Mesh, BlindRelaySecrets.For(relay, journal));
        var transport = _transports[relay.Endpoint.Scheme];
        var standby = new StandbySetup(relay, secret, Handshake, SystemRandom.Instance, transport, _mesh, mesh.HandshakeTimeout);
        Context.ActorOf(StandbyKeeperActor.Props(standby, mesh.Dialling), $"standby-{_blindRelayAddresses.Count}");
    }

    private static HashSet<KeyId> LoadBlocked(IJournal journal) => [.. journal.SettingsById(StoreKeys.Blocked).Select(key => new KeyId(key.Id))];

    private void ApplyBlocked(HashSet<KeyId> stored)
    {
        foreach (var key in stored.Except(_blocked)) _mesh.Tell(new MeshProtocol.Block(key));
        foreach (var key in _blocked.Except(stored)) _mesh.Tell(new MeshProtocol.Unblock(key));
        _blocked.Clear();
        _blocked.UnionWith(stored);
    }

    private SecretKey LoadOrMakeIdentity() => IdentityFile.PathOf(_settings) is { } file
        ? IdentityFile.LoadOrCreate(file, _settings.IdentityPassphrase, Warn)
        : SecretKey.Generate(SystemRandom.Instance);

    // Reloads the list of blocked peers. The read runs on a background thread, so that a database outage does not block this actor.
    // Only one read runs at a time, because each occupies a thread.
    private void ReadBlocked()
    {
        _mustReadAgain = _isReadingBlocked;
        if (_isReadingBlocked) return;
        _isReadingBlocked = true;
        var (journal, changes) = (_journal!, _blockedChanges);
        StoreThreads.RunAsync(Context.System, () => LoadBlocked(journal))
            .PipeTo(Self, success: stored => new BlockedRead(stored, changes), failure: cause => new BlockedReadFailed(cause));
    }

    private void OnBlockedRead(BlockedRead read)
    {
        _isReadingBlocked = false;
        // Reload the allow lists only now that the store has answered.
        // During a database outage, reload requests would just pile up in the mailbox of the _allowLists actor.
        _allowLists.Tell(SharedSettings.Reload.Instance);
        bool isStale = read.Changes != _blockedChanges;   // A peer was blocked or unblocked on this node during the read.
        if (!isStale) ApplyBlocked(read.Stored);
        if (isStale || _mustReadAgain) ReadBlocked();
    }

    private IActorRef StartRelay(IJournal journal)
    {
        if (!_settings.Relay.Enabled) return ActorRefs.Nobody;
        var hosted = RelayRecord.Load(journal);
        foreach (var record in hosted)
        {
            if (RelayActor.PolicyOf(record.Id, journal, _settings.Relay) is { } policy) _mesh.Tell(policy);
            _discovery.Tell(new DiscoveryActor.SetMode(record.Id, RelayActor.ModeOf(record, _settings.Relay)));
        }
        var setup = new RelaySetup(
            journal, _journalActor, _mesh, _discovery, _settings.Relay, _settings.Objects.FetchTimeout, _settings.Clock, hosted, _settings.Singletons);
        var relay = Context.ActorOf(RelayDeskActor.Props(setup), "relay");
        _mesh.Tell(new MeshProtocol.SetRelay(new(relay, RelayActor.Allowed(_settings.Relay), setup.Stopped)));
        return relay;
    }

    private void Starting()
    {
        Receive<MeshActor.Listening>(listening =>
        {
            _listening.Add(listening.Address);
            RunWhenListening();
        });
        Receive<Status.Failure>(failure => Fail(failure.Cause));
        ReceiveAny(_ => Stash.Stash());
    }

    private void RunWhenListening()
    {
        if (_listening.Count < _settings.Listen.Count) return;
        if (_settings.Singletons.IsShared) _announced = StartAnnouncer(_settings.Singletons);
        if (_settings.Singletons.IsShared) _attachmentEvents.Share(_settings.Singletons, Context);
        foreach (var tracker in _settings.Trackers) AddTracker(tracker);   // Trackers need the listening addresses, which are known only now.
        if (_settings.Lan) StartLanDiscovery(TimeSpan.Zero);
        _peerExchange.Tell(new PeerExchangeActor.Listening([.. _listening], [.. _blindRelayAddresses]));
        Become(_note.Enter(Running));
        Stash.UnstashAll();
    }

    private HandshakeSettings Handshake => HandshakeSettings.For(_identity, _settings.RefuseOriginal);

    private void AddTracker(TrackerAddress tracker)
    {
        if (_trackers.ContainsKey(tracker)) return;
        ExpectPeers();
        var setup = TrackerSetupFactory()(tracker);
        if (!_settings.Singletons.IsShared) setup = setup with { Announce = Addresses, Instance = _trackerInstance };
        var client = Context.ActorOf(TrackerClientActor.Props(setup), $"tracker-{_trackers.Count + 1}");
        _announced.Tell(new AnnouncedNodeActor.AnnounceTo(tracker));
        _trackers.Add(tracker, client);
        _discovery.Tell(new DiscoveryProtocol.AddSource(client, TrackerPriority));
    }

    // Starts peer discovery on the local network, unless it is disabled.
    // It is always off in a cluster, because a cluster appears as one peer, and that peer does not belong to one machine's local network.
    private void StartLanDiscovery(TimeSpan answerAfter)
    {
        if (!_lanDiscovery.IsNobody()) return;
        bool isLanDisabled = LanSwitch.IsOff || _settings.IsLanForbidden || _settings.IsOffline;
        if (isLanDisabled || _settings.Singletons.IsShared) return;
        ExpectPeers();
        KeyId[] named = [.. _settings.Peers.Select(peer => new KeyId(peer.KeyId))];
        var setup = new LocalDiscoverySetup(_identity.KeyId, named, SystemRandom.Instance, _settings.Transport, _mesh, _discovery, _journal!)
        {
            WebServerDelay = answerAfter,
        };
        _lanDiscovery = Context.ActorOf(LocalDiscoveryActor.Props(setup), "neighbours");
        _discovery.Tell(new DiscoveryActor.Follow(), _lanDiscovery);
        _discovery.Tell(new DiscoveryProtocol.AddSource(_lanDiscovery, LanPriority));
        _peerExchange.Tell(new PeerExchangeActor.LocalDiscoveryStarted(_lanDiscovery));
    }

    private IReadOnlyList<string> Addresses => AnnouncedAddresses.Of(_settings.Announce, _listening, _blindRelayAddresses);

    // Returns a function that builds the settings for a tracker's client.
    // In a cluster, another actor calls the function on its own thread, so the function must not use this actor's mutable state.
    private Func<TrackerAddress, TrackerClientSetup> TrackerSetupFactory()
    {
        var (handshake, transports, journal) = (Handshake, _transports, OutageTolerantJournal.Of(_journal!));
        return tracker => new(tracker, handshake, SystemRandom.Instance, transports, journal, [], _settings.TrackerClient);
    }

    private IActorRef StartAnnouncer(ISingletonHost singletons)
    {
        var (system, clientOf) = (Context.System, TrackerSetupFactory());
        var announcer = AnnouncerActor.Props(_discovery, tracker => clientOf(tracker) with { HasSuccessor = () => singletons.HasSuccessor(system) });
        return Context.ActorOf(AnnouncedNodeActor.Props(Addresses, context => singletons.Start(context, "announcer", announcer)), "announced");
    }

    private void Running()
    {
        Receive<NodeProtocol.AddTracker>(add => AddTracker(add.Address));
        Receive<NodeProtocol.GetReady>(_ => Sender.Tell(
            new NodeProtocol.Ready(_identity.KeyId, _identity.PublicKey, [.. _listening], _journal!)
            {
                Identity = _identity, BlindRelayAddresses = [.. _blindRelayAddresses], AttachmentEventSink = _attachmentEvents, Joins = _joins,
            }));
        Receive<NodeProtocol.GetSeed>(get => Sender.Tell(new NodeProtocol.Seed(SeedOf(_identity, get.Name))));
        Receive<MeshActor.Accepted>(_mesh.Forward);
        Receive<WatchGrowth>(watch => GrowthActor.ChildOf(Context).Forward(watch));
        Receive<UserChanged>(Context.System.EventStream.Publish);
        Receive<CheckReported>(Context.System.EventStream.Publish);
        Receive<CollectionReplaced>(Context.System.EventStream.Publish);
        Receive<NodeProtocol.SignSnapshot>(claim => Sender.Tell(StateClaim.Make(claim.Head, _identity)));
        // The readiness check lives here, and not in the command-line tool. So an app that embeds the node gets the same health check as 'hhs serve'.
        Receive<NodeProtocol.GetReadiness>(_ =>
        {
            string? storeError = _storeFailure ?? _journal!.Database?.OutageReason;
            Sender.Tell(new NodeProtocol.Readiness(storeError ?? _settings.Singletons.WhyNotInCluster(Context.System)));
        });
        Receive<JournalProtocol.JournalFailed>(failed =>
        {
            _storeFailure = failed.Reason;
            _attachmentEvents.Refused();
        });
        Receive<JournalProtocol.JournalRecovered>(_ => _storeFailure = null);
        Receive<MeshProtocol.AddPeer>(add =>
        {
            ExpectPeers();
            _mesh.Forward(add);
            _lanDiscovery.Tell(add);
        });
        Receive<BlindRelayStatus>(status =>
        {
            if (status.Error is null) _blindRelayErrors.Remove(status.Relay);
            else if (_settings.Via.Contains(status.Relay)) _blindRelayErrors[status.Relay] = status;
        });
        Receive<NodeProtocol.GetBlindRelayErrors>(_ => Sender.Tell(_blindRelayErrors.Values.ToArray()));
        Receive<LocalDiscoveryActor.GetNearbyNodes>(get =>
        {
            if (_lanDiscovery.IsNobody()) Sender.Tell(new LocalDiscoveryActor.NearbyNodes(null, [], []));
            else _lanDiscovery.Forward(get);
        });
        Receive<LocalDiscoveryActor.Seek>(seek =>
        {
            if (seek.StartsDiscovery) StartLanDiscovery(LanAnswerDelay);
            _lanDiscovery.Tell(seek);
        });
        Receive<MeshProtocol.Block>(block =>
        {
            _blockedChanges++;
            _blocked.Add(block.KeyId);
            _mesh.Forward(block);
            Context.System.EventStream.Publish(SharedSettings.Changed.Instance);
        });
        Receive<MeshProtocol.Unblock>(unblock =>
        {
            _blockedChanges++;
            _blocked.Remove(unblock.KeyId);
            _mesh.Forward(unblock);
            Context.System.EventStream.Publish(SharedSettings.Changed.Instance);
        });
        Receive<SharedSettings.Reload>(_ =>
        {
            ReadBlocked();
            // A command-line process may have written attachments to the store.
            // Outside a cluster, Reload arrives when such a process has finished, so notify the attachment manager.
            // In a cluster, Reload is only a periodic refresh.
            if (!_settings.Singletons.IsShared) _attachmentEvents.CommandEnded();
        });
        Receive<SharedSettings.ReloadAllowList>(_allowLists.Forward);
        Receive<BlockedRead>(OnBlockedRead);
        Receive<BlockedReadFailed>(failed =>
        {
            _isReadingBlocked = false;
            // No retry is needed here, because the next Reload message reads the list again.
            _log.Warning("The list of blocked peers could not be read: {0}", failed.Cause.Message);
        });
        Receive<MeshProtocol.GetPeers>(_mesh.Forward);
        Receive<DiscoveryProtocol.AddSource>(add =>
        {
            ExpectPeers();
            _discovery.Forward(add);
        });
        Receive<DiscoveryActor.SetMode>(_discovery.Forward);
        Receive<AudiencesActor.Set>(_allowLists.Forward);
        Receive<AudiencesActor.Get>(_allowLists.Forward);
        Receive<RelayProtocol.Drop>(drop => { if (!_relay.IsNobody()) _relay.Forward(drop); });
        Receive<RelayProtocol.GetHosted>(get =>
        {
            if (_relay.IsNobody()) Sender.Tell(new RelayProtocol.Hosted([]));
            else _relay.Forward(get);
        });
        Receive<ObjectsProtocol.Create>(_objects.Forward);
        Receive<ObjectsProtocol.GetObjects>(_objects.Forward);
        Receive<ObjectsProtocol.Open>(_objects.Forward);
        Receive<ObjectsProtocol.TakePart>(_objects.Forward);
        Receive<ObjectsProtocol.Drop>(_objects.Forward);
        Receive<PeerExchangeActor.Forget>(_peerExchange.Forward);
        Receive<PeerExchangeActor.WaitForIntroductions>(wait =>
        {
            if (_peerExchange.IsNobody()) Sender.Tell(new Status.Success(null));
            else _peerExchange.Forward(wait);
        });
        Receive<ObjectsProtocol.DropPart>(_objects.Forward);
        Receive<ObjectsProtocol.GetParts>(_objects.Forward);
        // Calls to objects go through this actor's mailbox, like Block, Open and Drop do.
        // If they went straight to the _objects actor, a write could overtake one of those requests that was sent earlier.
        Receive<ObjectsProtocol.ToObject>(_objects.Forward);
        Receive<AwaitedActor.Await>(_awaited.Forward);
        Receive<AwaitedActor.Forget>(_awaited.Forward);
        Receive<PresenceRequest>(_mesh.Forward);
        Receive<VisitProtocol.IToMesh>(_mesh.Forward);
    }

    /// <summary>
    /// Derives the seed (the string that makes an object's id unique) from the node's key and the object's name. See <see cref="NodeProtocol.Seed"/>.
    /// </summary>
    internal static string SeedOf(SecretKey identity, string name) =>
        Convert.ToBase64String(SHA256.HashData(identity.Sign(Encoding.UTF8.GetBytes($"hhs-actors/name {name}"))));

    private void Fail(Exception cause)
    {
        foreach (var child in Context.GetChildren()) Context.Stop(child);
        Become(_note.Enter(() => ReceiveAny(_ => Sender.Tell(new Status.Failure(cause))), "Failed"));
        Stash.UnstashAll();
    }

    // Closes the store. Akka has stopped all child actors by now, so every write that the journal actor accepted is already stored.
    /// <inheritdoc/>
    protected override void PostStop()
    {
        if (_appStorePath is not null && File.Exists(_appStorePath + StoreLock.HolderSuffix)) StoreLock.WriteHolder(_appStorePath, isApp: false);
        _journal?.Dispose();
        _folderLock?.Dispose();
    }

    // After a failure, the journal actor and the objects actor are restarted, because they can rebuild their state from the store.
    // All other children resume with their state. They learned it (synced objects, peers, addresses) from messages that nobody would send again.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        _log.Error(failure, "{0} failed", Sender.Path);
        // The child failed while starting. Stop it, because a restart would fail in the same way, in an endless loop.
        if (failure is ActorInitializationException) return Directive.Stop;
        // The store is temporarily unavailable. Let the child resume, because a restarted child would have to read its state from the store.
        if (failure is JournalException { IsTransient: true }) return Directive.Resume;
        return Sender.Equals(_journalActor) || Sender.Equals(_objects) ? Directive.Restart : Directive.Resume;
    });

    /// <summary>The file name of the store in a data folder.</summary>
    public const string StoreName = JournalStore.FileName;

    private const int LanPriority = 10, TrackerPriority = 100;
    private static readonly TimeSpan LanAnswerDelay = TimeSpan.FromSeconds(1);
}

/// <summary>Messages to and from the node's actor. It also accepts <see cref="ObjectsProtocol"/> and the public part of <see cref="MeshProtocol"/>.</summary>
public static class NodeProtocol
{
    /// <summary>
    /// Asks which configured blind relays (servers that forward encrypted connections to this node) do not work at the moment.
    /// The reply is an array of <see cref="BlindRelayStatus"/>.
    /// </summary>
    internal sealed record GetBlindRelayErrors;

    /// <summary>Waits for the node to start. The reply is <see cref="Ready"/> when the node listens, or a <see cref="Status.Failure"/>.</summary>
    public sealed record GetReady
    {
        /// <summary>The only instance.</summary>
        public static readonly GetReady Instance = new();
    }

    /// <summary>
    /// Asks for the seed (the string that makes an object's id unique) with which to create the object of the given name. The reply is <see cref="Seed"/>.
    /// </summary>
    internal sealed record GetSeed(string Name);

    /// <summary>
    /// The seed (the string that makes an object's id unique) for creating an object of a given name.
    /// All nodes with the same identity key derive the same seed, and nobody can guess it without that key.
    /// </summary>
    internal sealed record Seed(string Text);

    /// <summary>Asks the node to sign a snapshot of an object's state. The reply is a <see cref="StateClaim"/>.</summary>
    internal sealed record SignSnapshot(StateHead Head);

    /// <summary>Asks whether the node is ready for requests. The reply is <see cref="Readiness"/>.</summary>
    internal sealed record GetReadiness
    {
        public static readonly GetReadiness Instance = new();
    }

    /// <summary>The reason why the node should not get requests at the moment, or null if it is ready.</summary>
    internal sealed record Readiness(string? WhyNot);

    /// <summary>Adds a tracker. The node announces its objects to the tracker, and asks it for peers.</summary>
    public sealed record AddTracker(TrackerAddress Address);

    /// <summary>Reply to <see cref="GetReady"/>: the node is running.</summary>
    /// <param name="KeyId">The id of the node's key, by which peers verify the node.</param>
    /// <param name="PublicKey">The node's public key, which others need to give it permissions.</param>
    /// <param name="Listening">The addresses on which the node accepts connections, with the ports that were actually bound.</param>
    /// <param name="Journal">The node's store. Use it only to read, and to store settings.</param>
    public sealed record Ready(KeyId KeyId, PublicKey PublicKey, IReadOnlyList<Uri> Listening, IJournal Journal)
    {
        /// <summary>The node's signing key, for handles in the same process.</summary>
        internal SecretKey Identity { get; init; } = null!;

        /// <summary>The addresses through which peers can reach the node at blind relays (servers that only forward encrypted connections).</summary>
        internal IReadOnlyList<PeerAddress> BlindRelayAddresses { get; init; } = [];

        /// <summary>Raises an event when a peer connects or starts to sync an object, because that peer may have attachments that this node lacks.</summary>
        internal AttachmentPeerEvents Joins { get; init; } = null!;

        /// <summary>Forwards attachment events from the node's actors to the attachment manager.</summary>
        internal AttachmentNews AttachmentEventSink { get; init; } = new();
    }
}
