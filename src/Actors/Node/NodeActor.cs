using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model.Identity;
using Hhs.Model.States;

namespace Hhs.Actors.Node;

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
    private readonly HhsSettings _settings;
    private readonly NodeContext _node;
    private readonly NodeFeatures _features;
    private readonly HashSet<KeyId> _blocked = [];
    private long _blockedChanges;
    private bool _isReadingBlocked, _mustReadAgain;
    private IJournal? _journal;
    private IDisposable? _folderLock;
    // A node inside an app marks its store as "used by an app", in a file beside the store's lock.
    // This is the path of that store, so that the mark can be removed when the node stops. Null if no mark was written.
    private string? _appStorePath;
    private IActorRef _awaited = ActorRefs.Nobody;
    private string? _storeFailure;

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
        _node = new(Context, settings);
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
        var journal = _node.Journal = OpenStore();
        _node.Identity = _settings.Identity ?? LoadOrMakeIdentity();
        _features.OnStoreOpened();
        _node.JournalActor = Context.ActorOf(JournalActor.Props(journal, _settings.Journal), "journal");
        StartMesh(journal);
        StartObjects(journal);
        bool hasPeers = _settings.Listen.Count > 0 || _settings.Peers.Count > 0 || _settings.Via.Count > 0;
        if (_node.IsOnDemand && (hasPeers || new StoredPeers(journal).All().Count > 0)) _node.ExpectPeers();
        foreach (var peer in _settings.Peers) _node.Mesh.Tell(new MeshProtocol.AddPeer(peer));
        _features.OnDialling();
    }

    private IJournal OpenStore()
    {
        string? directory = _settings.DataDirectory;
        if (directory is not null) DataFolder.Prepare(directory);
        _folderLock = _settings.Store is null ? JournalStore.Lock(_settings.Journal, directory, isCommand: _settings.IsOffline) : null;
        _journal = JournalStore.OpenForNode(_settings.Store, _settings.Journal, directory, _node.Warn, _settings.StartCancellation);
        bool isAppStore = _settings is { Store: null, IsCommandLine: false, IsOffline: false };
        if (directory is not null && isAppStore) _appStorePath = Path.Combine(directory, StoreName);
        if (_appStorePath is not null) StoreLock.WriteHolder(_appStorePath, isApp: true);
        if (_journal.Server is { } server) Context.ActorOf(OutageEndActor.Props(server.Outage), "outage");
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
        var setup = _features.AddTo(new MeshSetup(_node.Handshake, SystemRandom.Instance, _node.Transports, _settings.Mesh) { Journal = journal });
        _node.Mesh = Context.ActorOf(MeshActor.Props(setup), "mesh");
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
            StampFor = _ => stamps.Now(clock),
        };
        _node.Objects = Context.ActorOf(_settings.Registry(_features.AddTo(services)), "objects");
        _awaited = Context.ActorOf(AwaitedActor.Props(_node.Objects, _settings.Objects), "awaited");
        _features.OnObjectsStarted();
    }

    // A command-line process may still be using the same store.
    // If so, this starts an actor that opens the changed objects once the process has exited.
    // Call this before the node lists its objects at start-up, so that no write of that process is missed.
    private void WatchCommand(IJournal journal)
    {
        if (_settings is not { IsOffline: false, Journal.IsShared: true, DataDirectory: { } directory }) return;
        if (!JournalStore.IsLockedByCommand(directory)) return;
        Context.ActorOf(RunningCommandActor.Props(journal, directory, journal.Objects), "command");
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
        _features.OnReloaded();
        bool isStale = read.Changes != _blockedChanges;   // A peer was blocked or unblocked on this node during the read.
        if (!isStale) ApplyBlocked(read.Stored);
        if (isStale || _mustReadAgain) ReadBlocked();
    }

    private void Starting()
    {
        Receive<MeshActor.Listening>(listening =>
        {
            _node.Listening.Add(listening.Address);
            RunWhenListening();
        });
        Receive<Status.Failure>(failure => Fail(failure.Cause));
        ReceiveAny(_ => Stash.Stash());
    }

    private void RunWhenListening()
    {
        if (_node.Listening.Count < _settings.Listen.Count) return;
        _features.OnListening();
        Become(_note.Enter(Running));
        Stash.UnstashAll();
    }

    private void Running()
    {
        Receive<NodeProtocol.GetReady>(_ => Sender.Tell(_features.AddTo(
            new NodeProtocol.Ready(_node.Identity.KeyId, _node.Identity.PublicKey, [.. _node.Listening], _journal!) { Identity = _node.Identity })));
        Receive<NodeProtocol.GetSeed>(get => Sender.Tell(new NodeProtocol.Seed(SeedOf(_node.Identity, get.Name))));
        Receive<MeshActor.Accepted>(_node.Mesh.Forward);
        Receive<NodeProtocol.SignSnapshot>(claim => Sender.Tell(StateClaim.Make(claim.Head, _node.Identity)));
        // The readiness check lives here, and not in the command-line tool. So an app that embeds the node gets the same health check as 'hhs serve'.
        Receive<NodeProtocol.GetReadiness>(_ =>
        {
            string? storeError = _storeFailure ?? _journal!.Database?.OutageReason;
            Sender.Tell(new NodeProtocol.Readiness(storeError ?? _settings.Singletons.WhyNotInCluster(Context.System)));
        });
        Receive<JournalProtocol.JournalFailed>(failed =>
        {
            _storeFailure = failed.Reason;
            _features.OnStoreFailed();
        });
        Receive<JournalProtocol.JournalRecovered>(_ => _storeFailure = null);
        Receive<MeshProtocol.AddPeer>(add =>
        {
            _node.ExpectPeers();
            _node.Mesh.Forward(add);
            _features.OnPeerAdded(add);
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
        Receive<object>(_features.TryHandle);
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
        _node.Log.Error(failure, "{0} failed", Sender.Path);
        // The child failed while starting. Stop it, because a restart would fail in the same way, in an endless loop.
        if (failure is ActorInitializationException) return Directive.Stop;
        // The store is temporarily unavailable. Let the child resume, because a restarted child would have to read its state from the store.
        if (failure is JournalException { IsTransient: true }) return Directive.Resume;
        return Sender.Equals(_node.JournalActor) || Sender.Equals(_node.Objects) ? Directive.Restart : Directive.Resume;
    });

    /// <summary>The file name of the store in a data folder.</summary>
    public const string StoreName = JournalStore.FileName;
}
