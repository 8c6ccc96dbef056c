using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>
/// A complete peer on one event loop, without actors. It stores objects in a journal, validates every entry, and syncs with other peers.
/// </summary>
/// <remarks>
/// <para>
/// It runs in the worker of a web page, inside <c>HhsPeer</c>, and in commands that use a store without a running node.
/// The decisions are made by the same state machines that a node's actors use. This class connects those machines to each other.
/// </para>
/// <para>
/// The inputs are calls from handles and pages, frames from connections, and timers.
/// The outputs are commits to the journal, frames to peers, results of calls, and streams of changes.
/// </para>
/// <para>
/// The state of objects and connections belongs to <see cref="Loop"/>. Any thread may call the methods, which post their work to the loop.
/// Members that must be used on the loop say so in their comments.
/// </para>
/// <para>
/// A write is applied in memory first. Pending writes of all objects are committed together when the loop is idle.
/// A call completes only after the entries that it wrote or read are stored.
/// If a commit fails, the affected objects are reloaded from the journal, and the calls that wrote to them fail.
/// </para>
/// <para>
/// <see cref="OpenObjects"/> holds the open objects, and <see cref="CallRunner"/> delays results until the commit.
/// <see cref="LoadScheduler"/> unloads the objects that the app does not use, and <see cref="UnloadedObject"/> answers peers for them.
/// <see cref="Connections"/> holds the sessions, and an <see cref="ILoginClient"/> talks to an app's server.
/// The constructor registers each <see cref="ConnectionFeature"/>, and the login adds its <see cref="IObjectHooks"/> when it is first used.
/// <see cref="Device"/> provides names, invitations and background work, and uses this class as its host.
/// </para>
/// </remarks>
internal sealed class LoopPeer : IObjectHost, IDeviceHost, IPermissionsHost, IAsyncDisposable
{
    private readonly OpenObjects _objects;
    private readonly Connections _connections;
    private readonly LoopBlindRelays _blindRelays;
    private readonly LoopPresence _presence;
    private readonly LoopAttachments? _attachments;   // Null if the peer only works on its store.
    private readonly CallRunner _calls;
    private readonly CancellationTokenSource _closing = new();
    private readonly WakeUp? _wakeUp;
    private TaskCompletionSource? _syncDelay;   // Null once the sync has started.

    /// <summary>Starts a peer. Its key is read from the journal, or generated and stored there, unless the environment supplies a key.</summary>
    /// <param name="journal">The store. The peer uses it exclusively, and disposes of it.</param>
    /// <param name="connect">Opens a connection to an address.</param>
    /// <param name="verify">Verifies signatures in batches before validation; null to verify each signature during validation.</param>
    /// <param name="types">The known data types; null for the built-in types.</param>
    /// <param name="environment">The clock, the randomness and the limits; null for the defaults.</param>
    /// <param name="createLogin">Creates the login client. A peer whose store has a login needs it.</param>
    public LoopPeer(
        IJournal journal,
        Connect connect,
        VerifySignatures? verify = null,
        TypeRegistry? types = null,
        PeerEnvironment? environment = null,
        Func<LoopPeer, ILoginClient>? createLogin = null)
    {
        environment ??= PeerEnvironment.Default;
        bool hasLogin = !environment.IsOffline && journal.Settings(StoreKeys.Login).Count > 0;
        if (hasLogin && createLogin is null)
            throw new ArgumentException("the store has a login, so the peer needs a login client to choose the key of its writes", nameof(createLogin));
        (Journal, Types, _wakeUp) = (journal, (types ?? TypeRegistry.BuiltIn).WithRetired(RuledSpaceType.Instance), environment.WakeUp);
        Identity = environment.Identity ?? LoadOrCreateIdentity(journal, environment.Random);
        Loop = new(() => _objects!.Commit(), failure => Logged?.Invoke($"a step failed: {failure}"), environment);
        _objects = new(
            journal, Identity, Types, Loop, environment, verify,
            opened => _connections!.OnObjectChanged(opened.Id), error => Logged?.Invoke(error));
        _calls = new(Loop, _objects, environment.ResultDelay);
        _objects.Waits.Changed += _objects.WakeGroups;
        Task<IFrameTransport> DialNowAsync(Uri address) => LoginClient?.ConnectAsync(connect, address) ?? connect(address);
        Task<IFrameTransport> DialAsync(Uri address) => _syncDelay is null ? DialNowAsync(address) : DialLaterAsync(_syncDelay.Task, address);
        async Task<IFrameTransport> DialLaterAsync(Task delay, Uri address)
        {
            await delay.ConfigureAwait(false);
            return await DialNowAsync(address).ConfigureAwait(false);
        }
        PeersChanged += () => LoginClient?.RefreshStates();
        if (environment.WakeUp is { } wakeUp) PeersChanged += wakeUp.Signal;
        _connections = new(_objects, DialAsync, environment.Dialling, () => PeersChanged?.Invoke());
        bool exchangesPeers = environment is { IsOffline: false, IsStepped: false };
        var peerExchange = exchangesPeers ? _connections.Register(new LoopPeerExchange(_connections, environment.Time)) : null;
        _blindRelays = new(Loop, Identity, _objects, _connections, peerExchange, connect, () => PeersChanged?.Invoke());
        _presence = _connections.Register(new LoopPresence(_connections));
        Names = new(this);
        AttachmentPeers = new LoopTransfers(this, _connections, environment.Time);
        Device = CreateDevice(environment);
        if (!environment.IsOffline) _attachments = _connections.Register(new LoopAttachments(_connections, Attachments));
        _attachments?.Start();
        _objects.Refused += error => _connections.Pause(error);
        if (environment.IsOffline) return;
        if (journal.Persistent is { } store) store.EntriesLost += id => Loop.Post(() => OnEntriesLost(id));
        _objects.Recovery.Reloaded += _connections.RestartSync;
        // If the user has logged in to an app's server before, create the login client now. That client chooses the key that signs writes.
        // It must exist before the app's first write, which may come before the next login.
        if (hasLogin) LoginClient = createLogin!(this);
        if (environment.SyncDelay is { } delay) DelaySync(delay);
        Names.DialStoredPeers();
        Loop.Post(_objects.OpenUnfinished);
        if (environment is { IsStepped: false, SyncDelay: null }) StartBackgroundWork();
    }

    /// <summary>Manages local names, joins objects, and runs the background work.</summary>
    public Device Device { get; }

    public EventLoop Loop { get; }

    public IJournal Journal { get; }

    /// <summary>
    /// The background service that maintains private objects while the app does not have them open.
    /// It updates their encryption keys, and revokes invitations that have run out.
    /// </summary>
    public KeyMaintenance KeyUpkeep => Device.Maintenance;

    /// <summary>The data types that this peer knows.</summary>
    public TypeRegistry Types { get; }

    /// <summary>Transfers attachments to and from the connected peers.</summary>
    public IAttachmentPeers AttachmentPeers { get; }

    /// <summary>The names that a web page has given to its objects, and the stored addresses of the peers to connect to.</summary>
    public PageNames Names { get; }

    /// <summary>The client for the login at an app's server, or null until the peer uses a login. Use it on the event loop.</summary>
    public ILoginClient? LoginClient { get; set; }

    /// <summary>The sessions with other peers. Use them on the event loop.</summary>
    public Connections Connections => _connections;

    /// <summary>Deletes the host's own copies of a server's collection, such as a page's stored results, before the peer erases its copy.</summary>
    /// <remarks>The arguments are the collection's name, and whether its id stays usable. A <see cref="JournalException"/> postpones the erasure.</remarks>
    public Action<string, bool>? Erasing { get; set; }

    /// <summary>
    /// Several web pages can share this peer. This maps each page's id to the version after its last write to a text or list.
    /// The pages choose their own ids. The page with the most recent write comes last.
    /// </summary>
    public OrderedDictionary<string, Position> LastWriteByPage { get; } = new(StringComparer.Ordinal);

    /// <summary>The key of this peer, which signs its writes.</summary>
    public SecretKey Identity { get; }

    /// <summary>Called before each read and write of an object, in the caller's context. It throws to refuse the call.</summary>
    public Action? CheckCaller { get; init; }

    /// <summary>Raised on the event loop when a connection has opened or closed, or its status has changed.</summary>
    public event Action? PeersChanged;

    /// <summary>Raised with a diagnostic message, such as the error of a background task. Usually raised on the event loop.</summary>
    public event Action<string>? Logged;

    /// <summary>A summary of each stored object. Read it on the event loop.</summary>
    public IReadOnlyList<ObjectSummary> Objects
    {
        get
        {
            _objects.Commit();   // Commit first, so that the result includes earlier writes.
            return Journal.ReplicatedObjects();
        }
    }

    /// <summary>The objects that are open in memory. Use them on the event loop.</summary>
    public OpenObjects Replicas => _objects;

    /// <summary>Keeps the index of the user's private objects up to date.</summary>
    public PrivateIndexSync PrivateIndex => Device.PrivateIndex;

    /// <summary>
    /// The error message for creating an invitation when no reachable peer has the object.
    /// Null selects the default message, which refers to the JavaScript API.
    /// </summary>
    public string? NoPeerMessage { get; init; }

    /// <summary>Cancelled when the disposal begins.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>Cancelled on the event loop after the last commit, while the objects are still open.</summary>
    public CancellationToken Ended => _calls.Ended;

    /// <inheritdoc/>
    public ProtectedObjects Protected => Device.Protected;

    /// <inheritdoc/>
    public IOwnNotes Notes => KeyUpkeep.Notes;

    /// <inheritdoc/>
    public TimeProvider Time => Loop.Time;

    /// <summary>Stops the peer: closes the connections, commits pending writes, fails waiting calls, and disposes of the journal.</summary>
    public async ValueTask DisposeAsync()
    {
        _closing.Cancel();
        _objects.Waits.Changed -= _objects.WakeGroups;
        await Device.StopAsync().ConfigureAwait(false);
        if (!_objects.IsOffline) SetOnline(false);
        Loop.End(() =>
        {
            if (!_objects.IsOffline) SetOnline(false);   // Check again, because a sync on another thread may have put the peer back online.
            _objects.CommitLast();
            _objects.Restores?.Stop();
            _objects.Hooks?.BeforeStop();
            _calls.End();
            _objects.End(CallRunner.StoreClosed);
        });
        await Loop.Ended.ConfigureAwait(false);
        Journal.Dispose();
    }

    // The following members manage the connections to other peers.

    /// <summary>The current sessions, including those that are still in their handshake. Read them on the event loop.</summary>
    public IReadOnlyList<SessionDriver> Sessions => _connections.Sessions;

    /// <summary>The connection state of each peer that this peer stays connected to.</summary>
    public IReadOnlyList<PeerState> Peers => _connections.States;

    /// <summary>Returns the addresses of the connected peers that sync an object.</summary>
    /// <remarks>It waits for peers that are being dialled. It also gives a relay the timeout to fetch an object that is new to the relay.</remarks>
    public async Task<IReadOnlyList<PeerAddress>> FindPeersWithAsync(ContentHash id, TimeSpan timeout, CancellationToken cancel)
    {
        IReadOnlyList<PeerAddress> found = [];
        var (deadline, isDialling) = (Loop.Now + timeout, false);
        var peerKeys = Peers.Select(peer => PeerAddress.TryParse(peer.Address, out var address, out _) ? address.KeyId : default);
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Keys = [.. peerKeys], ShouldStopAsync = _ => IsKnownAsync() };
        var waiting = wait.WaitAsync(new(this, id), cancel);
        await WaitNotice.AwaitAsync(waiting, this, () => $"a relay to fetch object {id}, so that an invitation can name it", cancel).ConfigureAwait(false);
        if (await waiting.ConfigureAwait(false)) await IsKnownAsync().ConfigureAwait(false);
        return found;

        async Task<bool> IsKnownAsync()
        {
            await Loop.InvokeAsync(() => (found, isDialling) = (_connections.PeersWith(id), _connections.IsDialling)).ConfigureAwait(false);
            if (isDialling) deadline = Loop.Now + timeout;
            if (found.Count > 0) return true;
            if (isDialling) return false;
            return Loop.Now > deadline || !Peers.Any(peer => peer.IsConnected);
        }
    }

    /// <summary>
    /// Returns this peer's addresses at blind relays (servers that only forward encrypted connections).
    /// It first waits until each registration at a relay has succeeded or failed.
    /// </summary>
    public async Task<IReadOnlyList<BlindRelayState>> GetBlindRelaysAsync()
    {
        for (bool areOpening = false; ; await Task.Delay(RelayTimeout / 50).ConfigureAwait(false))
        {
            await Loop.InvokeAsync(() => areOpening = _blindRelays.IsRegistering).ConfigureAwait(false);
            if (!areOpening) return _blindRelays.States;
        }
    }

    /// <summary>
    /// Registers at a blind relay (a server that only forwards encrypted connections), and stays connected to it.
    /// Other peers can then reach this peer through the relay.
    /// </summary>
    public void AddBlindRelay(PeerAddress relay) => RunOnLoop(() => _blindRelays.Add(relay));

    public void AddPeer(PeerAddress address) => RunOnLoop(() => _connections.Add(address));

    public void RemovePeer(PeerAddress address) => RunOnLoop(() => _connections.Remove(address));

    /// <summary>Stops dialling a peer, and deletes its stored addresses.</summary>
    public Task ForgetPeerAsync(KeyId key) => ((IDeviceHost)this).WithStoreAsync(() =>
    {
        Names.DeleteAddressesOf(key.Hash);
        _connections.Forget(key);
    });

    /// <summary>Starts a session on a connection that the caller has opened.</summary>
    /// <param name="frames">The connection.</param>
    /// <param name="expectedKey">The expected key of the other peer if this side starts the handshake; null if this side responds.</param>
    /// <param name="create">Creates the session's driver; null for a plain <see cref="SessionDriver"/>.</param>
    public void Accept(IFrameTransport frames, KeyId? expectedKey, CreateSession? create = null) =>
        Loop.Post(() => _connections.Accept(frames, new(expectedKey), create));

    /// <summary>Ends the wait of <see cref="PeerEnvironment.SyncDelay"/>. It does nothing if the sync has started already.</summary>
    public void StartSync() => RunOnLoop(() =>
    {
        if (_syncDelay is not { } delay || _closing.IsCancellationRequested) return;
        _syncDelay = null;
        delay.SetResult();

        // That work opens the home and other objects, which would delay the first exchange and its drawing.
        Loop.Schedule(BackgroundPause, StartBackgroundWork);
    });

    /// <summary>Goes offline, which closes all connections, or goes online, which dials the peers again.</summary>
    public void SetOnline(bool isOnline) => RunOnLoop(() =>
    {
        _connections.SetOnline(isOnline);
        _blindRelays.UpdateOnline();
    });

    /// <summary>Dials without waiting for the back-off. Call it when the network may be available again.</summary>
    public void DialNow() => RunOnLoop(() =>
    {
        _connections.DialNow();
        _blindRelays.DialNow();
    });

    // The following members create, fetch, share and delete objects.

    /// <summary>Creates an object of any known type from its create payload.</summary>
    /// <param name="createPayload">The payload of the create entry.</param>
    /// <param name="rules">The rule set for a data type of the TypeScript version; null for the default.</param>
    /// <param name="isPrivate">Whether the object is end-to-end encrypted, so that only members can read it.</param>
    public async Task<ObjectHandle> CreateAsync(Literal.Map createPayload, RuleSet? rules = null, bool isPrivate = false)
    {
        string typeId = createPayload.Text("type") ?? "";
        if (isPrivate && PrivateObjects.WhyNotPrivate(createPayload, Types) is { } error) throw new HhsException(error);
        await Protected.RequireSafeAsync(createPayload, Types, rules).ConfigureAwait(false);
        if (isPrivate) createPayload = new DeviceUser(Journal, Identity).Seal(createPayload);
        var create = Types.CreateEntry(createPayload, Types.RulesOf(createPayload, rules, _objects.Has));
        var message = new ObjectProtocol.CreateWith(create) { Rules = rules };
        void Send(TaskCompletionSource<object> response) => _objects.OpenNew(create).Handle(message, response);
        await RunAndCommitAsync(() => SetSharing(create.Hash, createPayload) is { } failed
            ? Task.FromException<ObjectProtocol.Applied>(new HhsException(failed))
            : _calls.RequestAsync<ObjectProtocol.Applied>(create.Hash, Send, RequestTimeout, default)).ConfigureAwait(false);
        if (isPrivate) PrivateIndex.RequestUpdate();
        var created = new ObjectHandle(this, create.Hash) { TypeId = typeId };
        await Protected.OnCreatedAsync(created, createPayload).ConfigureAwait(false);
        return created;
    }

    /// <summary>Returns a handle for an object. If the object is not stored yet, it is requested from peers from now on.</summary>
    public Task<ObjectHandle> FollowAsync(ContentHash id) => OpenHandleAsync(id, _objects.Follow);

    /// <summary>Requests a partial copy of an object, and keeps the copy in sync. Source: docs/peer-to-peer/partial-sync.md.</summary>
    /// <exception cref="HhsException">A full copy is already stored, or is being fetched.</exception>
    public async Task<ObjectHandle> FollowPartialCopyAsync(ContentHash id, PartTerms terms)
    {
        var error = await Loop.GetAsync(() => _objects.FollowPartialCopy(id, terms)).ConfigureAwait(false);
        return error is { } refused ? throw new HhsException(refused) : await FollowAsync(id).ConfigureAwait(false);
    }

    /// <summary>Sets the allow list of an object to the given peers and the peers that invited this device. Null allows all peers.</summary>
    public Task SetAllowListAsync(ContentHash id, IReadOnlyCollection<KeyId>? allowed) => Loop.InvokeAsync(() =>
    {
        _objects.AllowLists.Set(id, allowed);
        _connections.OnObjectChanged(id);
        if (_connections.Share(id) is { } error) throw new HhsException(error);
    });

    Task IObjectHost.ShareAsync(ContentHash id, CancellationToken cancel) => Loop.InvokeAsync(() =>
    {
        if (_connections.Share(id) is { } error) throw new HhsException(error);
    });

    Task<RelayLimit?> IObjectHost.FindRelayRefusalAsync(ContentHash id, CancellationToken cancel) =>
        Loop.GetAsync(() => Sessions.Select(session => session.RefusalOf($"{id}")).FirstOrDefault(limit => limit is not null));

    /// <inheritdoc/>
    public Task DropAsync(ContentHash id) => Device.DropAsync(id);

    /// <inheritdoc/>
    public Task DeleteAsync(ContentHash id) => Loop.InvokeAsync(() =>
    {
        if ((_objects.Hooks?.BeforeDelete(id) ?? _objects.Drop(id)) is { } error) throw new HhsException(error);
        _connections.OnObjectChanged(id);   // Notify the sessions, so that they stop syncing the deleted object.
    });

    /// <inheritdoc/>
    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => Device.InviteAsync(id, link, cancel);

    /// <inheritdoc/>
    public async Task DeliverAsync(string invitation, CancellationToken cancel)
    {
        await CommitAsync().ConfigureAwait(false);   // The sync knows only stored entries, and would report that the peers lack nothing.
        var delivery = new InvitationDelivery(this, this) { Attachments = Attachments, CreateReceiptTest = CreateTest };
        await delivery.RunAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);

        Func<Task<bool>> CreateTest(ContentHash id)
        {
            var goal = new PeerSyncGoal(_objects, id);
            return () => Loop.GetAsync(goal.IsMet);
        }
    }

    InvitationRedeemer IObjectHost.Entrance => Device.Entrance;

    void IObjectHost.Warn(string message) => Logged?.Invoke(message);

    // The following members read and write the contents of objects.

    /// <summary>Runs a function on the event loop, and completes when all entries that the function wrote or read are stored.</summary>
    /// <remarks>
    /// Inside the function, calls to objects are answered at once from memory.
    /// So they run in order, each sees the earlier writes, and all can share one commit.
    /// The exception is a call that must wait for other peers or objects.
    /// </remarks>
    public Task<T> RunAndCommitAsync<T>(Func<Task<T>> work) => RunAndCommitAsync(work, null);

    /// <summary>
    /// Runs a function on the event loop, and completes when the entries that it wrote or read are stored.
    /// <paramref name="stamps"/> sets the writer name and time recorded in those writes.
    /// It is given per call, because several web pages can share one peer.
    /// </summary>
    public Task<T> RunAndCommitAsync<T>(Func<Task<T>> work, StampSettings? stamps) => _calls.RunAsync(work, stamps);

    /// <summary>Commits all pending writes. Call it before storing something elsewhere that depends on those writes.</summary>
    /// <exception cref="HhsException">The store refused the commit.</exception>
    public Task CommitAsync() => Loop.InvokeAsync(() =>
    {
        if (_objects.Commit() is { } error) throw new HhsException(error);
    });

    /// <inheritdoc/>
    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default) => AskAsync<T>(id, message, null, cancel);

    /// <summary>Sends a message to an object, and tells <paramref name="tracker"/> whether it has caused a write.</summary>
    public Task<T> AskAsync<T>(ContentHash id, object message, CallWrites? tracker, CancellationToken cancel) => RunIfAllowedAsync(
        () => _calls.RequestAsync<T>(id, response => RequestRouter.Route(_objects, id, message, response), RequestTimeout, cancel), tracker);

    /// <inheritdoc/>
    public Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel)
    {
        void Send(TaskCompletionSource<object> response) => _objects.Recovery.Submit(_objects.Request(Resolve(id)), ObjectProtocol.Open.Instance, response);
        return RunIfAllowedAsync(() => _calls.RequestAsync<ObjectProtocol.Status>(id, Send, Timeout.InfiniteTimeSpan, cancel));
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<object> ChangesAsync(
        ContentHash id,
        IObjectDelta delta,
        IObjectQuery? first,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        CheckCaller?.Invoke();
        var reader = new ChangeSubscription(first);
        reader.LimitBacklog(_objects, id, delta);
        using var registration = _calls.Ended.Register(() => reader.Changes.Writer.TryComplete(_calls.ClosedError()));
        await Loop.InvokeAsync(() =>
        {
            _objects.Commit();   // Commit first, so that earlier writes are not reported as changes.
            if (_objects.FindAndPin(Resolve(id)) is { } found) _objects.Recovery.Submit(found, new ObjectProtocol.Subscribe(delta), reader);
            else reader.Changes.Writer.TryComplete(new ObjectNotHereException(id));
        }).ConfigureAwait(false);
        try
        {
            await foreach (object change in reader.Changes.Reader.ReadAllAsync(cancel).ConfigureAwait(false))
            {
                reader.Backlog!.OnRead();
                yield return change;
            }
        }
        finally
        {
            Loop.Post(() => _objects.FindOpen(Resolve(id))?.RemoveCaller(reader));
        }
    }

    /// <summary>Returns those of the given entries that this peer wrote itself. It knows only its recent writes since it started.</summary>
    /// <remarks>The peer has to remember its writes, because most entries are not signed and so do not show their author.</remarks>
    public Task<IReadOnlySet<ContentHash>> FilterOwnEntriesAsync(IEnumerable<ContentHash> entries) =>
        Loop.GetAsync<IReadOnlySet<ContentHash>>(() => entries.Where(_objects.OwnEntries.Contains).ToHashSet());

    // Attachments. Source: docs/data/attachments.md, docs/data/attachments.md#automatic-downloads.

    /// <summary>The background service that downloads attachments, sends them to peers, and deletes them.</summary>
    public AttachmentManager Attachments => Device.Attachments;

    /// <summary>
    /// The writer that stores new attachments. Do not use it inside <see cref="RunAndCommitAsync{T}(Func{Task{T}})"/>, because the whole
    /// file would then stay in memory until the single commit at the end.
    /// </summary>
    public AttachmentWriter AttachmentWriter => field ??= new(this, _objects.Random);

    public AttachmentReader AttachmentReader => field ??= new(this);

    IAttachmentManager IAttachmentHost.Manager => Attachments;

    TimeProvider IAttachmentHost.Time => Loop.Time;

    TimeSpan IAttachmentHost.FetchTimeout => _objects.PieceTimeout;

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => CreateAsync(create);

    // The following members support presence: who has an object open, and where their cursors are.

    /// <summary>
    /// The presence handles of the web pages that share this peer. Presence shows who has an object open, and their cursors.
    /// The key is the id of a page's first presence session. Use it on the event loop.
    /// </summary>
    public Dictionary<string, ObjectPresence> PresenceByPage => field ??= new(StringComparer.Ordinal);

    // Presence shows no default name for this peer, because each web page that shares the peer sets its own name.
    string? IPresenceHost.OwnName => null;

    CancellationToken[] IPresenceHost.PresenceStopTokens => [_closing.Token];

    void IPresenceHost.RequirePresence()
    {
        if (_closing.IsCancellationRequested) throw _calls.ClosedError();
    }

    void IPresenceHost.Post(PresenceRequest request) => Loop.Post(() => _presence.OnRequest(request));

    // The following members implement IPersonHost and IDeviceHost, through which Device uses this peer.

    string IPersonHost.DeviceName => OperatingSystem.IsBrowser() ? "browser" : Environment.MachineName;

    IEnumerable<string> IDeviceHost.ConnectionErrors => Peers.Where(peer => !peer.IsConnected).Select(peer => peer.Trouble).OfType<string>();

    TimeSpan IPersonHost.PeerTimeout => ObjectSearchTimeout;

    // The peers of a starting app may still be queued on the event loop, so an empty list is read there again.
    async Task<bool> IPersonHost.HasPeersAsync() =>
        Peers.Count > 0 || await Loop.GetAsync(() => Peers.Count > 0 || Sessions.Count > 0).ConfigureAwait(false);

    // This includes the peers of invitations. A guest's page often has no other relay.
    Task<IReadOnlyList<KeyId>> IDeviceHost.ConfiguredPeersAsync() => Loop.GetAsync(() => _connections.PermanentKeys);

    Task<bool> IPersonHost.IsConnectedAsync() => Loop.GetAsync(() => Sessions.Count > 0);

    // Maintenance goes through all private objects, so it must not keep them loaded.
    Task<ObjectHandle> IPersonHost.FollowAsync(ContentHash id) => OpenHandleAsync(id, _objects.Request);

    // This does nothing, because this peer cannot withdraw a request for an object. It keeps asking other peers until it stops.
    void IPersonHost.Unfollow(ContentHash id)
    {
    }

    Task IPersonHost.ImportAsync(ContentHash id, IReadOnlyList<Entry> entries) => RunAndCommitAsync(() =>
    {
        // The response is ignored, because the caller checks the object afterwards.
        _objects.Follow(id).Handle(new ObjectProtocol.Take(entries), new TaskCompletionSource<object>());
        // Commit now, so that the caller's next request sees these entries as stored.
        return _objects.Commit() is { } error ? throw new HhsException(error) : Task.FromResult(true);
    });

    Task IPersonHost.NameAsync(string name, ContentHash id) => Device.MoveNameAsync(name, id);

    // Connects to the peers that an invitation names. It uses only WebSocket addresses, because a browser has no other transport.
    // It skips this peer's own address, because a web page can be opened with an invitation that it created itself.
    void IPersonHost.Dial(ObjectInvitation invitation)
    {
        foreach (var inviter in ObjectInvitations.PeersOf(invitation))
        {
            bool isWebSocket = inviter.Endpoint.Scheme is "ws" or "wss";
            if (isWebSocket && inviter.KeyId != Identity.KeyId.Hash) Names.AddStoredPeer(inviter);
        }
    }

    // Connects to the peers that an invitation names, but only when the object is first joined. Their addresses are stored at that time.
    // Connecting again on later calls would bring back a peer that the app has deliberately disconnected.
    void IDeviceHost.DialInviters(ObjectInvitation invitation, bool isNew)
    {
        if (!isNew) return;
        _objects.AllowLists.SaveInviters(invitation.Object, invitation.Peers.Select(inviter => new KeyId(inviter.KeyId)));
        ((IPersonHost)this).Dial(invitation);
    }

    // No check is needed, because the event loop refuses all work after it has ended.
    void IDeviceHost.ThrowIfStopped()
    {
    }

    Task IDeviceHost.WithStoreAsync(Action work, CancellationToken cancel) => Loop.InvokeAsync(() =>
    {
        _objects.Commit();
        if (OpenObjects.TryStore(work) is { } error) throw new HhsException(error);
    });

    async Task<ObjectHandle> IDeviceHost.CreateAsync(
        string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        var created = await CreateAsync(create(SystemRandom.NewSeed()), rules, isPrivate).ConfigureAwait(false);
        // Commit before the caller stores the object's name, so that a crash cannot leave a name without an object.
        await CommitAsync().ConfigureAwait(false);
        return created;
    }

    Task<ObjectHandle> IDeviceHost.FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? FollowAsync(id) : FollowPartialCopyAsync(id, part);

    // Returns the addresses to put into an invitation: the permanent peers that are connected and sync the object,
    // and this peer's own addresses at relays that forward connections. Both lists are cut to the limits of an invitation.
    async Task<ObjectSources> IDeviceHost.SourcesAsync(ContentHash id, CancellationToken cancel)
    {
        var status = await new ObjectHandle(this, id).StatusAsync(cancel).ConfigureAwait(false);
        // Without a blind relay the invitation needs a relay, so a slow one gets more time. An app's server never fetches an object.
        bool needsRelay = await Loop.GetAsync(() => _blindRelays.States.Count == 0 && LoginClient is not { IsDialling: true }).ConfigureAwait(false);
        var others = await FindPeersWithAsync(id, needsRelay ? NeededRelayTimeout : RelayTimeout, cancel).ConfigureAwait(false);
        var blindRelays = await GetBlindRelaysAsync().ConfigureAwait(false);
        bool isReachable = others.Count > 0 || blindRelays.Any(blindRelay => blindRelay.IsOpen);
        if (!isReachable) throw new HhsException(new(RejectCode.InvalidOperation, NoPeerMessage ?? DescribeNoPeer(blindRelays)));
        var ownAddresses = blindRelays.Select(blindRelay => blindRelay.Address).Take(InvitationCodec.EndpointsMax);
        return new(status.InvitedTypeId, [.. others.Take(InvitationCodec.PeersMax - 1), .. ownAddresses], []);
    }

    void IDeviceHost.LogFailure(string what, Exception failure)
    {
        if (failure is not ObjectDisposedException) Logged?.Invoke($"{what}: {failure.Message}");
    }

    // The following private methods set up and support the members above.

    private Device CreateDevice(PeerEnvironment environment)
    {
        void Log(Exception failure) => Logged?.Invoke($"attachment maintenance failed, and will be retried: {failure.Message}");
        void Post(Action work) => Loop.Post(work);
        return new(this, new(Journal, Identity, Types, this, AttachmentPeers, environment.Time, Post, DeleteAsync, Log)
        {
            Settings = environment.Attachments,
            FreeBytes = environment.FreeBytes,
            Rank = environment.Rank,
            IsStepped = environment.IsStepped,
            IsShared = environment.IsStoreShared,
        }, isInOrder: true, environment.WakeUp, environment.Names);
    }

    // Call it before the new object opens, because the sessions then offer it. Returns the error of the store, or null on success.
    private Reject? SetSharing(ContentHash id, Literal.Map create)
    {
        if (UnsharedObjects.BeginsUnshared(create)) return OpenObjects.TryStore(() => UnsharedObjects.TryAdd(Journal, id));
        return UnsharedObjects.PermissionsOf(create) is { } permissions ? _connections.Share(permissions) : null;
    }

    private void OnEntriesLost(ContentHash id)
    {
        if (_objects.IsQuiet(id)) _attachments!.OnTruncated(id);
        else if (_objects.Unloaded.Find(id) is not null) _objects.GetOrOpen(id);   // Loading replaces the outdated heads, and fetches the entries.
        else _objects.Recovery.ReloadIfDamaged(id);
    }

    private async Task<ObjectHandle> OpenHandleAsync(ContentHash id, Func<ContentHash, ObjectDriver> open)
    {
        object status = await Loop.GetAsync(() => _objects.Recovery.StatusOf(open(Resolve(id)))).ConfigureAwait(false);
        return new(this, id) { ExpectedTypeId = "", TypeId = (status as ObjectProtocol.Status)?.TypeId ?? "" };
    }

    private Task<T> RunIfAllowedAsync<T>(Func<Task<T>> work, CallWrites? tracker = null)
    {
        try
        {
            CheckCaller?.Invoke();
        }
        catch (HhsException refused)
        {
            return Task.FromException<T>(refused);
        }
        return _calls.RunAsync(work, null, tracker);
    }

    private ContentHash Resolve(ContentHash id) => _objects.Redirects.Resolve(id);

    private void RunOnLoop(Action work)
    {
        if (Loop.IsOnLoop) work();
        else Loop.Post(work);
    }

    private static SecretKey LoadOrCreateIdentity(IJournal journal, IRandomSource random)
    {
        if (journal.TryGetSetting(StoreKeys.Identity, out var seed)) return SecretKey.FromSeed(seed.Span);
        var created = SecretKey.Generate(random);
        byte[] bytes = new byte[SecretKey.SeedBytes];
        created.CopySeedTo(bytes);
        journal.PutSetting(StoreKeys.Identity, bytes);
        return created;
    }

    private void DelaySync(TimeSpan timeout)
    {
        _syncDelay = new();
        Loop.Schedule(timeout, StartSync);
    }

    private void StartBackgroundWork()
    {
        if (!_closing.IsCancellationRequested) Device.Start(isOnline: true, _closing.Token, end => new UpgradeUpkeep(Device).RunAsync(_wakeUp, end));
    }

    private static string DescribeNoPeer(IReadOnlyList<BlindRelayState> blindRelays)
    {
        string errors = string.Join("; ", blindRelays.Select(blindRelay => blindRelay.Error));
        string cause = blindRelays.Count == 0
            ? "this page uses no relay. Name a relay with open({ peers }), or a blind relay with open({ via })"
            : $"peers cannot reach this page: {errors}. Invite again when hhs.doors() shows one that is open";
        return $"an invitation would not work: no connected peer has the object, and {cause}";
    }

    private static readonly TimeSpan RelayTimeout = TimeSpan.FromSeconds(3), NeededRelayTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BackgroundPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ObjectSearchTimeout = TimeSpan.FromSeconds(10);
}
