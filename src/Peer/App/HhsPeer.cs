using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Peer.App;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Invitation;

namespace Hhs.Peer;

/// <summary>A complete peer for a desktop or phone app. It stores data in a folder, and syncs with relays or your server. Source: docs/devices.md.</summary>
/// <remarks>
/// <para>
/// Set <see cref="Folder"/>, and choose how to sync with <see cref="Peers"/>, <see cref="Via"/> or <see cref="Server"/>.
/// Then get collections by name, such as with <see cref="Map"/>, or handles of other data types, such as with <see cref="TextAsync"/>.
/// Reads and writes use the local copy, so they work offline. A collection of the server needs a connection the first time that it is opened.
/// </para>
/// <para>
/// The first call that needs the store opens it, and throws a <see cref="Actors.Journal.JournalException"/> if that fails.
/// The next call tries again. Only one peer at a time can use a folder.
/// A write returns when it is on the disk, so a crash loses no write that has returned.
/// </para>
/// <para>
/// Changes sync in the background while the peer is open. <see cref="Connections"/> and <see cref="SyncStatesAsync"/> report the state,
/// and <see cref="SyncAsync"/> waits until the sync is complete.
/// With a server, the store belongs to the first user who logs in, until <see cref="SignOutAsync"/> deletes the store.
/// </para>
/// <para>
/// All members are thread-safe. The peer does its work on an internal event loop, which runs on the thread pool and needs no actor system.
/// Calls that are pending when the peer is disposed of, and all later calls, throw <see cref="ObjectDisposedException"/>.
/// </para>
/// </remarks>
[UnsupportedOSPlatform("browser")]
public sealed class HhsPeer : IAsyncDisposable, IDisposable, INamedObjects
{
    private readonly Lock _lock = new();
    private Task<LoopPeer>? _opening;
    // The running peer, once the store is open. The field is set before warnings about the store go to the app's Warn callback.
    // If that callback calls this HhsPeer, the call then does not wait for the opening to finish.
    private LoopPeer? _opened;
    private Task? _closing;
    private Task _erasing = Task.CompletedTask;
    private AppServerClient? _server;
    private LoginGuard? _guard;

    // The following properties configure the peer.

    /// <summary>
    /// The folder for the store; <c>~</c> stands for the home folder. The folder contains the private key, so exclude it from cloud backups.
    /// </summary>
    public required string Folder { get; init; }

    /// <summary>Relays and other nodes to stay connected to, each as <c>KEYID@wss://host</c>.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>
    /// The addresses of blind relays at which other devices can reach this device. A blind relay forwards encrypted connections and stores no data.
    /// </summary>
    public IReadOnlyList<string> Via { get; init; } = [];

    /// <summary>
    /// The URL of your server's <c>MapHhs</c> endpoint; null for no server.
    /// If it is set, the server hosts all maps, lists, logs and texts that are not end-to-end encrypted, and controls the access to them.
    /// </summary>
    public Uri? Server { get; init; }

    /// <summary>
    /// Returns the user's bearer token for <see cref="Server"/>. The function is called before each connection, and the token is never stored.
    /// </summary>
    public Func<CancellationToken, Task<string?>>? Token { get; init; }

    /// <summary>Whether reads and writes fail after the <see cref="Server"/> answers "not logged in", until the store's user logs in again.</summary>
    /// <remarks>
    /// By default, reads and writes continue, and sync after that user's next login.
    /// They always fail while the server reports that another user is logged in.
    /// </remarks>
    public bool RequireLogin { get; init; }

    /// <summary>The author name that other users see in the history of your changes; null for none.</summary>
    public string? Name { get; init; }

    /// <summary>The size in bytes up to which attachments are downloaded automatically. Set it to 0 to save mobile data.</summary>
    public long FetchMax { get; init; } = new AttachmentSettings().FetchMax;

    /// <summary>
    /// Receives warnings, for example about a damaged store. It may be called on any thread. By default, warnings are written to standard error.
    /// </summary>
    public Action<string> Warn { get; init; } = Console.Error.WriteLine;

    // The following properties give access to this device's identity, its connections and the peer's features.

    /// <summary>The id of this device's key.</summary>
    public KeyId KeyId => Opened.Identity.KeyId;

    /// <summary>This device's public key.</summary>
    public PublicKey PublicKey => Opened.Identity.PublicKey;

    /// <summary>The state of the connection to each peer and to the server, with the reason if a connection fails.</summary>
    public IReadOnlyList<PeerState> Connections =>
        Opened.Peers is var peers && _server is not null ? _server.WithServer(peers) : peers;

    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => LazyInitializer.EnsureInitialized(ref field, () => new(Opened));

    /// <summary>Manages your devices and the recovery phrase.</summary>
    public UserDevices Devices =>
        LazyInitializer.EnsureInitialized(ref field, () => new(Opened, Opened.PrivateIndex, ThrowIfUnusable));

    /// <summary>Manages the members of your private (end-to-end encrypted) objects.</summary>
    public PrivateMembers Members =>
        LazyInitializer.EnsureInitialized(ref field, () => new(Opened, Opened, ThrowIfUnusable));

    // Typed collections. The methods for maps, lists and logs are synchronous, because an app's startup code cannot await.
    // The collection is opened later, on its first use.

    /// <summary>Returns the map with the given name. The map is opened or created on its first use.</summary>
    /// <remarks>Reuse the returned instance, because calls keep their order only within one instance.</remarks>
    /// <param name="name">The name of the collection on this device, or at the <see cref="Server"/>.</param>
    /// <param name="type">The source-generated JSON metadata of an item, such as <c>AppJson.Default.Todo</c>.</param>
    /// <param name="isPrivate">
    /// Whether the collection is end-to-end encrypted, so that only its members can read it. Your other devices find it by name.
    /// </param>
    public IReplicatedMap<T> Map<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedMap<T>(name, FindServer(name, "map", isPrivate) ?? this, CreateSerializer(type, isPrivate), isPrivate);

    /// <summary>Returns the maps of a family that the <see cref="Server"/> keeps on this device. Source: docs/many-collections.md.</summary>
    /// <param name="family">The prefix of the maps' names, such as <c>jobs</c> for <c>jobs/42</c>.</param>
    /// <param name="type">The source-generated JSON metadata of an item, such as <c>AppJson.Default.Work</c>.</param>
    public KeptMaps<T> Maps<T>(string family, JsonTypeInfo<T> type) where T : notnull
    {
        if (LocalNames.WhyInvalid(ArgumentChecks.NotNull(family)) is { } error) throw new ArgumentException(error, nameof(family));
        return new(this, NameNormalizer.Composed(family), ArgumentChecks.NotNull(type));
    }

    /// <summary>Returns the list with the given name. The list is opened or created on its first use.</summary>
    /// <inheritdoc cref="Map" path="/param"/>
    public IReplicatedList<T> List<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedList<T>(name, FindServer(name, "list", isPrivate) ?? this, CreateSerializer(type, isPrivate), isPrivate);

    /// <summary>Returns the log with the given name. The log is opened or created on its first use.</summary>
    /// <inheritdoc cref="Map" path="/param"/>
    public IReplicatedLog<T> Log<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedLog<T>(name, FindServer(name, "log", isPrivate) ?? this, CreateSerializer(type, isPrivate), isPrivate);

    /// <summary>
    /// Opens or creates the space with the given name. A space is a group of objects that a transaction can change together.
    /// The class <typeparamref name="T"/> declares those objects. Source: docs/shop.md.
    /// </summary>
    [RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, await GetDeviceAsync(cancel).ConfigureAwait(false), _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    // Methods that return handles for the other data types. The methods have the same names as in HhsNode. Source: docs/types/README.md.

    /// <summary>
    /// Opens or creates the collaborative text with the given name.
    /// If <see cref="Server"/> is set, the server hosts the text, unless <paramref name="isPrivate"/> makes it end-to-end encrypted.
    /// </summary>
    public Task<TextHandle> TextAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        FindServer(name, "text", isPrivate) is { } server
            ? TypedHandles.NamedAsync<TextHandle>(server, name, TextPayloads.Create, isPrivate, null, cancel)
            : OpenNamedAsync<TextHandle>(name, TextPayloads.Create, isPrivate, cancel);

    /// <summary>Opens or creates the sequence with the given name. A sequence is a list of JSON values.</summary>
    public Task<SequenceHandle> SequenceAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<SequenceHandle>(name, SequencePayloads.Create, isPrivate, cancel);

    /// <summary>Opens or creates the log of JSON values with the given name.</summary>
    public Task<LogHandle> LogAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<LogHandle>(name, LogPayloads.Create, isPrivate, cancel);

    /// <summary>Opens or creates the counter with the given name. A new counter starts at <paramref name="initial"/>.</summary>
    public Task<CounterHandle> CounterAsync(string name, long initial = 0, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<CounterHandle>(name, seed => CounterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>Opens or creates the register with the given name. A register holds one JSON value.</summary>
    public Task<RegisterHandle> RegisterAsync(string name, Literal? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<RegisterHandle>(name, seed => RegisterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>Opens or creates the record with the given name. A record holds named fields.</summary>
    public Task<RecordHandle> RecordAsync(string name, Literal.Map? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<RecordHandle>(name, seed => RecordPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>Opens or creates the set with the given name.</summary>
    public Task<SetHandle> SetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<SetHandle>(name, seed => SetPayloads.Create(new() { Seed = seed }, false), isPrivate, cancel);

    /// <summary>Opens or creates the grow-only set with the given name. Elements cannot be removed from such a set.</summary>
    public Task<GrowSetHandle> GrowSetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<GrowSetHandle>(name, seed => GrowSetPayloads.Create(seed, []), isPrivate, cancel);

    /// <summary>
    /// Opens or creates the space with the given name. A space is a group of objects that a transaction can change together.
    /// A new space records this device as its creator.
    /// </summary>
    public Task<SpaceHandle> SpaceAsync(string name, CancellationToken cancel = default) =>
        OpenNamedAsync<SpaceHandle>(name, seed => SpacePayloads.Create(new() { Seed = seed, Creators = [PublicKey] }), isPrivate: false, cancel);

    /// <summary>Joins the object of an invitation, and returns when the object has arrived.</summary>
    /// <remarks>To get a typed handle, pass the id of the result to <see cref="FollowAsync"/>.</remarks>
    /// <exception cref="HhsException">The invitation is invalid, or no longer admits new members.</exception>
    public async Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default)
    {
        var device = await GetDeviceAsync(cancel).ConfigureAwait(false);
        return await device.JoinAsMemberAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns a handle, such as a <see cref="TextHandle"/>, for an object. If the object is not stored yet, it is requested from peers from now on.
    /// </summary>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var peer = await EnsureOpenForUserAsync(cancel).ConfigureAwait(false);
        var handle = await peer.FollowAsync(id).ConfigureAwait(false);
        if (handle.TypeId.Length > 0) ObjectHandle.RequireType(id, handle.TypeId, TypedHandles.TypeIdOf<THandle>());
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    /// <summary>Deletes an object from this device, if connected peers have all of its changes and attachments. Source: docs/deleting.md.</summary>
    /// <exception cref="HhsException">This device may have the only copy of a change or an attachment.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) =>
        await (await GetDeviceAsync(cancel).ConfigureAwait(false)).DropIfSyncedAsync(id, cancel).ConfigureAwait(false);

    // The following methods sync on demand, report the sync state, and sign out at the server.

    /// <summary>Reconnects, and waits until all changes are sent and received. Call it when the app resumes, or in a background job.</summary>
    /// <returns>
    /// True if everything is in sync. False on a timeout, if the peer is disposed of meanwhile, or if there is no server or peer to sync with.
    /// After a timeout, the sync continues, and <see cref="Connections"/> shows any connection errors.
    /// </returns>
    /// <remarks>It also waits until your attachments are uploaded. It does not wait for the attachments of other users.</remarks>
    public async Task<bool> SyncAsync(TimeSpan within, CancellationToken cancel = default)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(within);
        var peer = await EnsureOpenAsync(cancel).ConfigureAwait(false);
        using var closing = peer.Closing.Register(() => _ = timeout.CancelAsync());
        _guard?.ExemptCurrentTask();
        try
        {
            var sync = new OnDemandSync(this, peer, _server);
            return await sync.RunAsync(timeout.Token).WaitAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Returns the current state of a collection's sync with the <see cref="Server"/>, and then each new state.</summary>
    /// <exception cref="HhsException">The collection does not belong to the server, or cannot be opened.</exception>
    public async IAsyncEnumerable<SyncState> SyncStatesAsync(string name, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var peer = await EnsureOpenAsync(cancel).ConfigureAwait(false);
        var id = await OpenServerCollectionAsync(peer, name, expectedKind: null, cancel).ConfigureAwait(false);
        await foreach (var state in peer.Login.StatesAsync(id, cancel).ConfigureAwait(false))
            yield return _guard?.Refusal is null ? state : state with { Refused = [] };   // The items are not for another user's eyes.
    }

    /// <summary>Returns the current state of the sync of all collections with the <see cref="Server"/>, and then each new state.</summary>
    /// <exception cref="HhsException">The peer has no server.</exception>
    public async IAsyncEnumerable<StoreSyncState> StoreSyncStatesAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        RequireServer();
        var peer = await EnsureOpenAsync(cancel).ConfigureAwait(false);
        await _server!.WaitForLoginAsync(peer, LoginTimeout, cancel).ConfigureAwait(false);
        await foreach (var state in peer.Login.States.Store.StatesAsync(cancel).ConfigureAwait(false))
            yield return _guard!.Refusal is null ? state : state with { Rejected = new Dictionary<string, IReadOnlyList<RejectedWrite>>() };
    }

    /// <summary>Deletes this device's copy of a collection of the <see cref="Server"/>, and frees its place among the open collections.</summary>
    /// <remarks>The next use of a map, list or log downloads it again. A name that is not open is ignored.</remarks>
    /// <exception cref="HhsException">The server keeps the collection on this device, or it has unsaved or rejected writes.</exception>
    public async Task CloseCollectionAsync(string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        var peer = await OpenAtServerAsync(cancel).ConfigureAwait(false);
        await peer.Login.Closer.CloseAsync(NameNormalizer.Composed(name), cancel).ConfigureAwait(false);
        ServerCollections.RemovePending(name);
    }

    /// <summary>Returns the writes to a collection that the <see cref="Server"/> did not accept, with the reasons. Source: docs/rejected-writes.md.</summary>
    /// <remarks>They stay on the device until <see cref="DismissRejectedAsync"/>. <see cref="SyncStatesAsync"/> reports when there are new ones.</remarks>
    /// <param name="name">The name of the map, list, log or text.</param>
    /// <param name="type">The source-generated JSON metadata of an item. For a text, pass that of <see cref="string"/>.</param>
    /// <param name="cancel">Cancels the call.</param>
    /// <exception cref="HhsException">The collection does not belong to the server, or cannot be opened.</exception>
    public async Task<IReadOnlyList<RejectedWrite<T>>> RejectedAsync<T>(string name, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        var peer = await EnsureOpenForUserAsync(cancel).ConfigureAwait(false);
        var id = await OpenServerCollectionAsync(peer, name, expectedKind: null, cancel).ConfigureAwait(false);
        var writes = await peer.Loop.GetAsync(() => peer.Login.ListRejected(id)).ConfigureAwait(false);
        var serializer = new ItemSerializer<T>(ItemOptions.ForWeb(type));
        return [.. writes.Select(write => write.Read(serializer))];
    }

    /// <summary>Clears the lists <see cref="SyncState.Rejected"/> and <see cref="SyncState.Refused"/> of a collection.</summary>
    public async Task DismissRejectedAsync(string name, CancellationToken cancel = default)
    {
        var peer = await EnsureOpenForUserAsync(cancel).ConfigureAwait(false);
        var id = await OpenServerCollectionAsync(peer, name, expectedKind: null, cancel).ConfigureAwait(false);
        await peer.Loop.InvokeAsync(() => peer.Login.Dismiss(id)).ConfigureAwait(false);
    }

    /// <summary>Deletes the store and its key, and disposes of this peer. This also works offline. Create a new peer for the next user.</summary>
    /// <param name="lose">Whether to discard data that may exist only on this device.</param>
    /// <exception cref="HhsException">
    /// <paramref name="lose"/> is false, and writes or files are unsaved, rejected writes are not dismissed, or an object exists only on this device.
    /// </exception>
    public async Task SignOutAsync(bool lose = false)
    {
        if (Server is null) throw new InvalidOperationException("only a peer with a Server has a user who can sign out");
        var peer = await EnsureOpenAsync(default).ConfigureAwait(false);
        _guard!.ExemptCurrentTask();
        await peer.Login.SignOutAsync(lose).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        await _erasing.ConfigureAwait(false);
    }

    /// <summary>Closes the connections and the store. If the app is killed without this call, no write that has returned is lost.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock) _closing ??= Task.Run(CloseAsync);
        await _closing.ConfigureAwait(false);
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    // The remaining members are not part of the public API.

    /// <summary>Opens connections to all peers except the server. Tests replace it to simulate network failures.</summary>
    internal Connect Connect { get; init; } = WebSocketFrames.ConnectAsync;

    /// <summary>
    /// The maximum size of the store in bytes. A limit is needed because the store file is read into one array, and compacting the store
    /// takes up to three times this size.
    /// </summary>
    internal long StoreBytesMax { get; init; } = 512 << 20;

    /// <summary>The maximum time that opening a collection waits for the server to report the logged-in user.</summary>
    internal TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(3);

    internal LoopPeer Opened => EnsureOpenAsync(default).GetAwaiter().GetResult();

    internal AppCollections ServerCollections => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    /// <summary>Opens the store for a call that needs the server.</summary>
    internal Task<LoopPeer> OpenAtServerAsync(CancellationToken cancel)
    {
        RequireServer();
        return EnsureOpenForUserAsync(cancel);
    }

    // Opens a collection of the server, and returns its id. A collection that is already stored opens without the network.
    internal async Task<ContentHash> OpenServerCollectionAsync(LoopPeer peer, string name, string? expectedKind, CancellationToken cancel)
    {
        RequireServer();
        bool isStored = new LocalNames(peer.Journal).TryFind(name, out _);
        if (!isStored) await _server!.CheckLoginAsync(peer, cancel).ConfigureAwait(false);
        var (id, kind) = await peer.Login.OpenAsync(NameNormalizer.Composed(name), cancel).ConfigureAwait(false);
        ServerCollections.OnOpened(name, kind, expectedKind);
        return id;
    }

    async Task<NameBinding> INamedObjects.OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var peer = await EnsureOpenForUserAsync(cancel).ConfigureAwait(false);
        return await peer.Device.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);
    }

    Task<ObjectHandle> INamedObjects.JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        Opened.Device.JoinAsync(invitation, RequireLocalName(name), part, cancel);

    Task INamedObjects.JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) =>
        Opened.Device.JoinWithItemsAsync(invitation, RequireLocalName(name)!, cancel);

    private ItemSerializer<T> CreateSerializer<T>(JsonTypeInfo<T> type, bool isPrivate) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        return new(Server is not null && !isPrivate ? ItemOptions.ForWeb(type) : type);
    }

    // Returns the resolver of a collection that the app's server hosts, or null for any other collection.
    // It also records the name, so that SyncAsync fetches the collection even before its first use.
    internal INamedObjects? FindServer(string name, string kind, bool isPrivate)
    {
        if (LocalNames.WhyInvalid(ArgumentChecks.NotNull(name)) is { } error) throw new ArgumentException(error, nameof(name));
        if (Server is null || isPrivate) return null;
        ServerCollections.AddPending(name, kind);
        return ServerCollections.Of(kind);
    }

    private void RequireServer()
    {
        if (Server is null) throw new HhsException(new(RejectCode.InvalidOperation, "this peer has no Server"));
    }

    // A name that is already open needs no check here, because a private collection refuses to open an unencrypted object.
    private string? RequireLocalName(string? name) => ServerCollections.Pending.Contains(name) ? throw AppCollections.TakesNoInvitation(name) : name;

    private async Task<Device> GetDeviceAsync(CancellationToken cancel) =>
        (await EnsureOpenForUserAsync(cancel).ConfigureAwait(false)).Device;

    private async Task<THandle> OpenNamedAsync<THandle>(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var device = await GetDeviceAsync(cancel).ConfigureAwait(false);
        return await TypedHandles.NamedAsync<THandle>(device, name, create, isPrivate, null, cancel).ConfigureAwait(false);
    }

    // The store is opened on the thread pool, because the caller may be a UI thread, whose synchronization context the event loop must not capture.
    private Task<LoopPeer> EnsureOpenAsync(CancellationToken cancel)
    {
        lock (_lock)
        {
            ThrowIfClosed();
            cancel.ThrowIfCancellationRequested();
            if (_opened is not null) return Task.FromResult(_opened);
            if (_opening is null or { IsFaulted: true }) _opening = Task.Run(OpenAndWarn, CancellationToken.None);
            return _opening.WaitAsync(cancel);
        }
    }

    private LoopPeer OpenAndWarn()
    {
        var (warnings, storeWarnings) = (new AppWarnings(Warn), new List<string>());
        LoopPeer peer;
        try
        {
            peer = Open(storeWarnings.Add, warnings.Post);
        }
        catch
        {
            storeWarnings.ForEach(warnings.Post);
            throw;
        }
        lock (_lock) _opened = peer;
        storeWarnings.ForEach(warnings.Send);
        return peer;
    }

    private LoopPeer Open(Action<string> onStoreWarning, Action<string> onLoopWarning)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(Folder);
        ArgumentOutOfRangeException.ThrowIfNegative(FetchMax);
        var (peers, relays, folder) = (ParseAddresses(Peers), ParseAddresses(Via), new StoreFolder(Folder));
        _server ??= Server is null ? null : new(Server, Token);
        var environment = PeerEnvironment.Default with
        {
            Stamps = new(Name, includesTime: true),
            Attachments = new() { FetchMax = FetchMax },
            FreeBytes = folder.FreeBytes,
            WakeUp = new(),
            DisposedName = typeof(HhsPeer).FullName,
        };
        var store = folder.Open(StoreBytesMax, onStoreWarning);
        try
        {
            _guard = _server is null ? null : new(store, RequireLogin);
            // Exempt the current task from the login check.
            // The event loop and the background work start below and inherit the exemption, so they can use the store even while the app's
            // calls are refused.
            _guard?.ExemptCurrentTask();
            var peer = new LoopPeer(store, ConnectAsync, environment: environment)
            {
                NoPeerMessage = NoPeerMessage,
                CheckCaller = () => _guard?.ThrowIfRefused(),
            };
            peer.Logged += onLoopWarning;
            // The Login property creates the login client on first access. Access it now, so that two threads cannot race to create the client later.
            if (_server is not null) _ = peer.Login;
            peers.ForEach(peer.AddPeer);
            relays.ForEach(peer.AddBlindRelay);
            _server?.Start(peer, _guard!);
            return peer;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    // Opens the store, and waits until the server has reported who is logged in.
    // Without the wait, a user who does not own the store could write to it before the login check refuses that user.
    private async Task<LoopPeer> EnsureOpenForUserAsync(CancellationToken cancel)
    {
        var peer = await EnsureOpenAsync(cancel).ConfigureAwait(false);
        if (_server is not null) await _server.WaitForLoginAsync(peer, LoginTimeout, cancel).ConfigureAwait(false);
        _guard?.ThrowIfRefused();
        return peer;
    }

    private async Task<IFrameTransport> ConnectAsync(Uri address) => address == _server?.SocketAddress
        ? await _server.ConnectAsync(await _opening!.ConfigureAwait(false)).ConfigureAwait(false)
        : await Connect(address).ConfigureAwait(false);

    private async Task CloseAsync()
    {
        if (_opened is null && _opening is not null) await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_opened is not null) await _opened.DisposeAsync().ConfigureAwait(false);
        _server?.Dispose();
        if (_server is null || _opened?.Login.IsSignedOut != true) return;
        // Erase the store's files after a sign-out. This is done only here, because this method runs exactly once.
        // A repeated erase after the disposal could delete the store that the next user has created in the same folder.
        _erasing = Task.Run(() => new StoreFolder(Folder).Erase());
        // An erase error is suppressed here, because SignOutAsync awaits the same task and throws the error to the app.
        await _erasing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_closing is not null, this);

    private void ThrowIfUnusable()
    {
        ThrowIfClosed();
        _guard?.ThrowIfRefused();
    }

    private static List<PeerAddress> ParseAddresses(IReadOnlyList<string> texts) => [.. texts.Select(ParseAddress)];

    private static PeerAddress ParseAddress(string text)
    {
        if (!PeerAddress.TryParse(text.Trim(), out var address, out string error)) throw new ArgumentException(error);
        if (address.Endpoint.Scheme is "ws" or "wss") return address;
        throw new ArgumentException($"'{text}' cannot be dialled: an app supports only ws:// and wss://");
    }

    private const string NoPeerMessage =
        "an invitation would not work: no connected peer has the object. Name a relay in Peers or Via, and look at Connections";
}
