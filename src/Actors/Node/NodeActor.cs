using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Root actor of a node: opens the store, starts and supervises the node's other actors, and routes messages to them.</summary>
/// <remarks>
/// <para>
/// Children: the journal actor writes to the store, the mesh owns the connections, and the registry (<see cref="ObjectsActor"/>) owns the objects.
/// Another child waits for followed objects. <see cref="NodeFeatures"/> starts the children of the features, and routes their messages.
/// </para>
/// <para>
/// Inputs: the messages of <see cref="NodeProtocol"/> and <see cref="ObjectsProtocol"/>, and the public messages of <see cref="MeshProtocol"/>.
/// Outputs: most messages are forwarded, and the child replies. This actor itself reports its readiness, and signs with the node's key.
/// </para>
/// <para>
/// Phases: while Starting, messages are stashed until the registry has started and every listener is bound. The actor is then Running.
/// If the start fails, or a child that the node needs has stopped, it is Failed: it stops its children, and replies to every message with a
/// <see cref="Status.Failure"/> whose exception says how to fix the problem. As the child of an app's actor, it throws that exception after a pause.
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
internal sealed class NodeActor : HandlerActor, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "opens the store, starts the other actors");
    private readonly HhsSettings _settings;
    private readonly NodeProducer _producer;
    private readonly NodeContext _node;
    private readonly NodeStore _store;
    private readonly NodeFeatures _features;
    private readonly HashSet<KeyId> _blocked = [];
    private readonly ConcurrentDictionary<KeyId, bool> _addedPeers = [];
    private long _blockedChanges;
    private bool _isReadingBlocked, _mustReadAgain;
    private IJournal? _journal;
    private IActorRef _awaited = ActorRefs.Nobody;
    private string? _storeFailure;
    // The children without which the node cannot work, each with the exception that has stopped it, if any.
    private readonly Dictionary<IActorRef, Exception?> _essential = [];
    private bool _hasRegistryStarted, _isRunning;
    private NodeFailure? _failure;

    /// <summary>Returns the props of a node.</summary>
    public static Props Props(HhsSettings settings) => new NodeProducer(settings, IsSupervised: true).ToProps();

    /// <summary>Creates the actor. Call <see cref="Props"/> instead.</summary>
    public NodeActor(HhsSettings settings) : this(new NodeProducer(settings, IsSupervised: true))
    {
    }

    internal NodeActor(NodeProducer producer)
    {
        (_producer, _settings) = (producer, producer.Settings);
        _node = new(Context, _settings);
        _store = new(_settings);
        _features = new(_node);
        Become(_note.Enter(Starting));
    }

    private sealed record BlockedRead(HashSet<KeyId> Stored, long Changes);

    private sealed record BlockedReadFailed(Exception Cause);

    /// <inheritdoc/>
    public IStash Stash { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        if (_producer.IsSupervised) GuestSystem.Enter(Context.System);
        Context.System.EventStream.Subscribe(Self, typeof(JournalProtocol.JournalFailed));
        Context.System.EventStream.Subscribe(Self, typeof(JournalProtocol.JournalRecovered));
        try
        {
            Open();
        }
        catch (Exception failure)   // Any failure is reported to the callers, whatever its type.
        {
            Fail(failure);
            return;
        }
        foreach (var address in _settings.Listen) _node.Mesh.Tell(new MeshActor.Listen(address));
        _node.Objects.Tell(new Identify(null));
    }

    private void Open()
    {
        if (Context.System.Settings.SerializeAllMessages)
        {
            throw new ConfigurationException(
                "akka.actor.serialize-messages is on, and a node's messages cannot be serialized: "
                + "switch it off, or give the node an actor system of its own (HhsNode.StartAsync)");
        }
        if (!_settings.IsOffline)
        {
            ZeroMetrics.OfCore();
            NodeFeatures.InitializeMetrics();
        }
        NodeDispatchers.AddTo(Context.System);
        var identity = new Lazy<SecretKey>(() => _settings.Identity ?? LoadOrMakeIdentity());
        // A slow store must not keep a node from joining its cluster, because the first seed would then form a second one.
        if (_settings.Singletons.IsShared) _settings.Singletons.UseIdentity(Context.System, identity.Value);
        var journal = _node.Journal = OpenStore();
        _node.Identity = identity.Value;
        _features.OnStoreOpened();
        _node.JournalActor = StartEssential(JournalActor.Props(journal, _settings.Journal), "journal");
        StartMesh(journal);
        StartObjects(journal);
        bool hasPeers = _settings.Listen.Count > 0 || _settings.Peers.Count > 0 || _settings.Via.Count > 0;
        if (_node.IsOnDemand && (hasPeers || new StoredPeers(journal).All().Count > 0)) _node.ExpectPeers();
        foreach (var peer in _settings.Peers) _node.Mesh.Tell(new MeshProtocol.AddPeer(peer));
        _features.OnDialling();
    }

    private IActorRef StartEssential(Props props, string name)
    {
        var child = Context.Watch(Context.StartActor(props, name));
        _essential.Add(child, null);
        return child;
    }

    private IJournal OpenStore()
    {
        _journal = _store.Open(Self, _node.Warn);
        _node.Restores = _store.Sealing!.Watch;
        if (_journal.Server is { } server) Context.StartActor(OutageEndActor.Props(server.Outage), "outage");
        WatchCommand(_journal);
        if (_journal.Opening.LogSetAside is { } log) _node.Log.Warning(SqliteWal.SetAsideMessage, log);
        if (!_settings.IsOffline && QuarantineSummary.Of(_journal.Opening.Quarantined) is { } missing)
            _node.Warn($"{missing}. {QuarantineSummary.Advice}");
        return _journal;
    }

    private void StartMesh(IJournal journal)
    {
        bool acceptsConnections = _settings.Listen.Count > 0 || _settings.Lan;
        // Limit inbound connections by the number of available file descriptors. If connections used up all descriptors, .NET would terminate the process.
        var limits = !acceptsConnections ? _settings.Transport : FileDescriptorLimit.CapConnections(_settings.Transport, _node.Warn);
        var pathHandler = _features.StartPathHandler(limits);
        ITransport[] transports =
        [
            new WebSocketTransport(limits) { PathHandler = pathHandler, Warn = _node.Warn },
            new WebSocketTransport(limits, _settings.Tls) { PathHandler = pathHandler, Warn = _node.Warn },
            new TcpTransport(limits),
            .. _settings.ExtraTransports,
        ];
        // A transport from the app replaces the built-in transport for its scheme.
        foreach (var transport in transports) _node.Transports[transport.Scheme] = transport;
        var setup = new MeshSetup(_node.Handshake, SystemRandom.Instance, _node.Transports, _settings.Mesh)
        {
            InboundMax = limits.InboundMax,
            Journal = journal,
        };
        _node.Mesh = StartEssential(MeshActor.Props(_features.AddTo(setup)), "mesh");
        _features.OnMeshStarted();
        ApplyBlocked(LoadBlocked(journal));
    }

    private void StartObjects(IJournal journal)
    {
        _features.BeforeObjectsStart();
        var (stamps, clock) = (_settings.Stamps, _settings.Clock);
        var services = new ObjectServices(
            journal, _node.JournalActor, _node.Mesh, _node.Identity, _settings.TypesWithRules, SystemRandom.Instance, _settings.Sync, _settings.Objects)
        {
            IsOffline = _settings.IsOffline,
            IsAppServer = _node.HidesCollections,
            IsOnDemand = _node.IsOnDemand,
            ConfiguredPeers = [.. _settings.Peers.Select(peer => new KeyId(peer.KeyId))],
            AddedPeers = _addedPeers,
            Clock = clock,
            NewGroup = _settings.NewGroup,
            StampFor = _ => stamps.Now(clock),
        };
        _node.Objects = StartEssential(_settings.Registry(_features.AddTo(services)), "objects");
        _awaited = Context.StartActor(AwaitedActor.Props(_node.Objects, _settings.Objects), "awaited");
        _features.OnObjectsStarted();
    }

    // A command-line process may still be using the same store.
    // If so, this starts an actor that opens the changed objects once the process has exited.
    // Call this before the node lists its objects at start-up, so that no write of that process is missed.
    private void WatchCommand(IJournal journal)
    {
        if (_settings is not { IsOffline: false, Journal.IsShared: true, DataDirectory: { } directory }) return;
        if (!JournalStore.IsLockedByCommand(directory)) return;
        Context.StartActor(RunningCommandActor.Props(journal, directory, journal.Objects), "command");
    }

    private static HashSet<KeyId> LoadBlocked(IJournal journal) => [.. journal.SettingsById(StoreKeys.Blocked).Select(key => new KeyId(key.Id))];

    private void ApplyBlocked(HashSet<KeyId> stored)
    {
        foreach (var key in stored.Except(_blocked)) _node.Mesh.Tell(new MeshProtocol.Block(key));
        foreach (var key in _blocked.Except(stored)) _node.Mesh.Tell(new MeshProtocol.Unblock(key));
        _blocked.Clear();
        _blocked.UnionWith(stored);
    }

    private SecretKey LoadOrMakeIdentity() => IdentityFile.PathOf(_settings) is { } file
        ? IdentityFile.LoadOrCreate(file, _settings.IdentityPassphrase, _node.Warn)
        : SecretKey.Generate(SystemRandom.Instance);

    // Reloads the blocked peers and the sealer's wait. The read runs on a background thread, so that a database outage does not block this actor.
    // Only one read runs at a time, because each occupies a thread.
    private void ReadBlocked()
    {
        _mustReadAgain = _isReadingBlocked;
        if (_isReadingBlocked) return;
        _isReadingBlocked = true;
        var (journal, restores, changes) = (_journal!, _node.Restores, _blockedChanges);
        StoreThreads.RunAsync(Context.System, Read)
            .PipeTo(Self, success: stored => new BlockedRead(stored, changes), failure: cause => new BlockedReadFailed(cause));

        HashSet<KeyId> Read()
        {
            restores.Refresh();
            return LoadBlocked(journal);
        }
    }

    private void OnBlockedRead(BlockedRead read)
    {
        _isReadingBlocked = false;
        _features.OnReloaded();
        bool isStale = read.Changes != _blockedChanges;   // A peer was blocked or unblocked on this node during the read.
        if (!isStale) ApplyBlocked(read.Stored);
        if (isStale || _mustReadAgain) ReadBlocked();
    }

    private void Starting()
    {
        // After a restart, the mailbox can still hold replies of the former children. So check each sender.
        Receive<MeshActor.Listening>(listening =>
        {
            if (!Sender.Equals(_node.Mesh)) return;
            _node.Listening.Add(listening.Address);
            RunWhenStarted();
        });
        Receive<ActorIdentity>(identity =>
        {
            if (!_node.Objects.Equals(identity.Subject)) return;
            _hasRegistryStarted = true;
            RunWhenStarted();
        });
        Receive<Status.Failure>(failure =>
        {
            if (Sender.Equals(_node.Mesh)) Fail(failure.Cause);
        });
        Receive<Terminated>(OnEssentialStopped);
        ReceiveAny(_ => Stash.Stash());
    }

    private void RunWhenStarted()
    {
        if (!_hasRegistryStarted || _node.Listening.Count < _settings.Listen.Count) return;
        _features.OnListening();
        if (_producer.Receiver is { } receiver) StartEssential(FacadeActor.Props(Ready, _settings, receiver), "facade");
        _isRunning = true;
        Become(_note.Enter(Running));
        Stash.UnstashAll();
    }

    private NodeProtocol.Ready Ready => _features.AddTo(
        new NodeProtocol.Ready(_node.Identity.KeyId, _node.Identity.PublicKey, _node.Listening.ToArray(), _journal!) { Identity = _node.Identity });

    private void Running()
    {
        Receive<NodeProtocol.GetReady>(_ => Sender.Tell(Ready));
        Receive<NodeProtocol.GetSeed>(get => Sender.Tell(new NodeProtocol.Seed(SeedOf(_node.Identity, get.Name))));
        Receive<MeshActor.Accepted>(_node.Mesh.Forward);
        Receive<NodeProtocol.SignSnapshot>(claim => Sender.Tell(SignedSnapshot.Make(claim.Head, _node.Identity)));
        // The readiness check lives here, and not in the command-line tool. So an app that embeds the node gets the same health check as 'hhs serve'.
        Receive<NodeProtocol.GetReadiness>(_ =>
        {
            string? storeError = _storeFailure ?? _journal!.Database?.OutageReason;
            if (storeError is not null) Sender.Tell(new NodeProtocol.Readiness(storeError));
            else _settings.Singletons.WhyNotReadyAsync(Context.System).PipeTo(Sender, success: why => new NodeProtocol.Readiness(why));
        });
        // The event stream also carries the reports of other nodes in this actor system.
        Receive<JournalProtocol.JournalFailed>(failed =>
        {
            if (!Sender.Equals(_node.JournalActor)) return;
            _storeFailure = failed.Reason;
            _features.OnStoreFailed();
        });
        Receive<JournalProtocol.JournalRecovered>(_ =>
        {
            if (Sender.Equals(_node.JournalActor)) _storeFailure = null;
        });
        Receive<MeshProtocol.AddPeer>(add =>
        {
            _node.ExpectPeers();
            _addedPeers[new(add.Address.KeyId)] = true;
            _node.Mesh.Forward(add);
            _features.OnPeerAdded(add);
        });
        Receive<MeshProtocol.ForgetPeer>(forget =>
        {
            _addedPeers.TryRemove(forget.KeyId, out _);
            _node.Mesh.Forward(forget);
        });
        Receive<MeshProtocol.Block>(block =>
        {
            _blockedChanges++;
            _blocked.Add(block.KeyId);
            _node.Mesh.Forward(block);
            Context.System.EventStream.Publish(SharedSettings.Changed.Instance);
        });
        Receive<MeshProtocol.Unblock>(unblock =>
        {
            _blockedChanges++;
            _blocked.Remove(unblock.KeyId);
            _node.Mesh.Forward(unblock);
            Context.System.EventStream.Publish(SharedSettings.Changed.Instance);
        });
        Receive<SharedSettings.Reload>(_ =>
        {
            ReadBlocked();
            _features.OnReloadRequested();
        });
        Receive<BlockedRead>(OnBlockedRead);
        Receive<BlockedReadFailed>(failed =>
        {
            _isReadingBlocked = false;
            // No retry is needed here, because the next Reload message reads the list again.
            _node.Log.Warning("The list of blocked peers could not be read: {0}", failed.Cause.Message);
        });
        Receive<MeshProtocol.GetPeers>(_node.Mesh.Forward);
        Receive<ObjectsProtocol.Create>(_node.Objects.Forward);
        Receive<ObjectsProtocol.GetObjects>(_node.Objects.Forward);
        Receive<ObjectsProtocol.Open>(_node.Objects.Forward);
        Receive<ObjectsProtocol.TakePart>(_node.Objects.Forward);
        Receive<ObjectsProtocol.Drop>(_node.Objects.Forward);
        Receive<ObjectsProtocol.DropPart>(_node.Objects.Forward);
        Receive<ObjectsProtocol.GetParts>(_node.Objects.Forward);
        // Calls to objects go through this actor's mailbox, like Block, Open and Drop do.
        // If they went straight to the registry, a write could overtake one of those requests that was sent earlier.
        Receive<ObjectsProtocol.ToObject>(_node.Objects.Forward);
        Receive<AwaitedActor.Await>(_awaited.Forward);
        Receive<AwaitedActor.Forget>(_awaited.Forward);
        Receive<Terminated>(OnEssentialStopped);
        Receive<object>(_features.TryHandle);
    }

    /// <summary>
    /// Derives the seed (the string that makes an object's id unique) from the node's key and the object's name. See <see cref="NodeProtocol.Seed"/>.
    /// </summary>
    internal static string SeedOf(SecretKey identity, string name) =>
        Convert.ToBase64String(SHA256.HashData(identity.Sign(Encoding.UTF8.GetBytes($"hhs-actors/name {name}"))));

    // A handler's exception does not reach the supervisor, because a restart would end every handle and subscription for one bad message.
    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        try
        {
            return base.AroundReceive(receive, message);
        }
        catch (Exception failure) when (_failure is null)
        {
            if (_isRunning) _node.Log.Error(failure, "The node could not handle {0}", message.GetType().Name);
            else Fail(failure);
            return true;
        }
    }

    private void OnEssentialStopped(Terminated stopped) =>
        Fail(_essential[stopped.ActorRef] ?? new InvalidOperationException($"the node's actor '{stopped.ActorRef.Path.Name}' has stopped"));

    private void Fail(Exception cause)
    {
        _failure = new(cause);
        StopChildren();
        // The start of a node without a supervisor throws to its caller, who reports it.
        if (_isRunning || _producer.IsSupervised) _node.Log.Error(_isRunning ? "The node has failed: {0}" : "The node cannot start: {0}", cause.Message);
        if (_producer.IsSupervised) _failure.SendLater(Context, _note.Restarts);
        Become(_note.Enter(Failed));
        Stash.UnstashAll();
    }

    private void Failed()
    {
        Receive<NodeFailure>(due =>
        {
            if (due == _failure) ExceptionDispatchInfo.Throw(due.Cause);
        });
        Receive<NodeProtocol.GetReadiness>(_ => Sender.Tell(new NodeProtocol.Readiness(_failure!.Cause.Message)));
        ReceiveAny(_ => Sender.Tell(new Status.Failure(_failure!.Cause)));
    }

    private void StopChildren()
    {
        Context.System.EventStream.Unsubscribe(Self);
        foreach (var child in Context.GetChildren()) Context.Stop(Context.Unwatch(child));
    }

    // Akka's default would close the store at once, while the children still use it.
    /// <inheritdoc/>
    protected override void PreRestart(Exception reason, object message)
    {
        StopChildren();
        _store.LeaveOpen(Self);
        // The caller that started the node could not reach a new instance, so the node ends.
        if (!_producer.IsSupervised) Context.Stop(Self);
    }

    // Closes the store. Akka has stopped all child actors by now, so every write that the journal actor accepted is already stored.
    /// <inheritdoc/>
    protected override void PostStop()
    {
        _features.OnStopped();
        _store.Close();
    }

    // After a failure, the journal actor and the objects actor are restarted, because they can rebuild their state from the store.
    // All other children resume with their state. They learned it (synced objects, peers, addresses) from messages that nobody would send again.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(maxNrOfRetries: -1, withinTimeMilliseconds: -1, Decide, loggingEnabled: false);

    private Directive Decide(Exception failure)
    {
        bool failsNode = failure is ActorInitializationException && _essential.ContainsKey(Sender);
        if (failsNode) _essential[Sender] = NodeFailure.Unwrap(failure);
        if (!failsNode || _isRunning) _node.Log.Error(failure, "{0} failed: {1}", Sender.Path, failure.Message);
        // The child failed while starting. Stop it, because a restart would fail in the same way, in an endless loop.
        if (failure is ActorInitializationException) return Directive.Stop;
        // The store is temporarily unavailable. Let the child resume, because a restarted child would have to read its state from the store.
        if (failure is JournalException { IsTransient: true }) return Directive.Resume;
        return Sender.Equals(_node.JournalActor) || Sender.Equals(_node.Objects) ? Directive.Restart : Directive.Resume;
    }

    /// <summary>The file name of the store in a data folder.</summary>
    public const string StoreName = JournalStore.FileName;
}
