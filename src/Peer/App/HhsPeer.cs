using System.Collections.Concurrent;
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
using Hhs.Actors.Objects;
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

/// <summary>A whole peer for an app on a desktop or phone: a store in a folder, and sync with relays or your server. Source: docs/devices.md.</summary>
/// <remarks>
/// The first call that needs the store opens it, and throws a <see cref="Actors.Journal.JournalException"/> if it cannot. The next call tries again.
/// A write returns when it is on the disk. Safe for use by many threads.
/// Calls that are pending at the disposal, and later ones, throw <see cref="ObjectDisposedException"/>.
/// </remarks>
[UnsupportedOSPlatform("browser")]
public sealed class HhsPeer : IAsyncDisposable, IDisposable, INamedObjects
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, string> _ofServer = new(StringComparer.Ordinal);   // by name: its kind
    private Task<LoopPeer>? _opening;
    private LoopPeer? _opened;   // set before the opening sends its warnings, because Warn may call this peer
    private Task? _closing;
    private Task _erasing = Task.CompletedTask;
    private AppServer? _server;
    private LoginGuard? _guard;

    // Settings

    /// <summary>The app's own folder for the store; <c>~</c> is the home folder. It has the private key, so keep it out of cloud backups.</summary>
    public required string Folder { get; init; }

    /// <summary>Relays and other nodes to stay connected to, each as <c>KEYID@wss://host</c>.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>Blind relays at which other devices can reach this one.</summary>
    public IReadOnlyList<string> Via { get; init; } = [];

    /// <summary>The <c>MapHhs</c> endpoint of your server. Maps, lists, logs and texts that are not private are then the server's.</summary>
    public Uri? Server { get; init; }

    /// <summary>Returns the user's bearer token for <see cref="Server"/>. It is asked before each connection, and never stored.</summary>
    public Func<CancellationToken, Task<string?>>? Token { get; init; }

    /// <summary>Whether reads and writes fail after the <see cref="Server"/> answers "not logged in", until the store's user logs in again.</summary>
    /// <remarks>By default they go on, and sync after that user's next login. They are always refused while the server names another user.</remarks>
    public bool RequireLogin { get; init; }

    /// <summary>The name that others see in the history of your changes; null for none.</summary>
    public string? Name { get; init; }

    /// <summary>Attachments of up to so many bytes are fetched unasked. 0 spares mobile data.</summary>
    public long FetchMax { get; init; } = new AttachmentSettings().FetchMax;

    /// <summary>Receives warnings, such as that of a damaged store, on any thread. By default they go to standard error.</summary>
    public Action<string> Warn { get; init; } = Console.Error.WriteLine;

    // Identity, connections and features

    /// <summary>The id of this device's key.</summary>
    public KeyId KeyId => Opened.Identity.KeyId;

    /// <summary>This device's public key.</summary>
    public PublicKey PublicKey => Opened.Identity.PublicKey;

    /// <summary>The state of each connection that it keeps, with the reason for one that fails.</summary>
    public IReadOnlyList<PeerState> Connections =>
        Opened.Peers is var peers && _server is not null ? _server.WithServer(peers) : peers;

    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => LazyInitializer.EnsureInitialized(ref field, () => new(Opened));

    /// <summary>Your devices, and the recovery phrase.</summary>
    public UserDevices Devices =>
        LazyInitializer.EnsureInitialized(ref field, () => new(Opened, Opened.Keeper, ThrowIfUnusable));

    /// <summary>Members of your private objects.</summary>
    public PrivateMembers Members =>
        LazyInitializer.EnsureInitialized(ref field, () => new(Opened, Opened, ThrowIfUnusable));

    // Typed collections. Maps, lists and logs return at once and open on first use, because the start of an app cannot wait.

    /// <summary>The map with a name. Its first use opens it, or creates it. Keep it: one map keeps the order of its calls.</summary>
    /// <param name="name">Its name on this device, or at the <see cref="Server"/>.</param>
    /// <param name="type">The metadata of a source generator, such as <c>AppJson.Default.Todo</c>.</param>
    /// <param name="isPrivate">Whether only its members read it. Your other devices find it by the name.</param>
    public IReplicatedMap<T> Map<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedMap<T>(name, this, FormatOf(name, "map", type, isPrivate), isPrivate);

    /// <summary>The list with a name.</summary>
    /// <inheritdoc cref="Map" path="/param"/>
    public IReplicatedList<T> List<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedList<T>(name, this, FormatOf(name, "list", type, isPrivate), isPrivate);

    /// <summary>The log with a name.</summary>
    /// <inheritdoc cref="Map" path="/param"/>
    public IReplicatedLog<T> Log<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedLog<T>(name, this, FormatOf(name, "log", type, isPrivate), isPrivate);

    /// <summary>The space with a name, whose members a class declares. Source: docs/shop.md.</summary>
    [RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, await DeviceAsync(cancel).ConfigureAwait(false), _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    // Handles of the other data types, named as in HhsNode. Source: docs/types/README.md.

    /// <summary>The text with a name. A new name makes a new object. With a <see cref="Server"/>, a text that is not private is the server's.</summary>
    public Task<TextHandle> TextAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        IsOfServer(name, "text", isPrivate)
            ? TypedHandles.NamedAsync<TextHandle>(this, name, TextPayloads.Create, isPrivate, null, cancel)
            : NamedAsync<TextHandle>(name, TextPayloads.Create, isPrivate, cancel);

    /// <summary>The sequence with a name: a list of JSON values.</summary>
    public Task<SequenceHandle> SequenceAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<SequenceHandle>(name, SequencePayloads.Create, isPrivate, cancel);

    /// <summary>The log of JSON values with a name.</summary>
    public Task<LogHandle> LogAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<LogHandle>(name, LogPayloads.Create, isPrivate, cancel);

    /// <summary>The counter with a name. A new one begins at <paramref name="initial"/>.</summary>
    public Task<CounterHandle> CounterAsync(string name, long initial = 0, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<CounterHandle>(name, seed => CounterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>The register with a name: one JSON value.</summary>
    public Task<RegisterHandle> RegisterAsync(string name, Literal? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<RegisterHandle>(name, seed => RegisterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>The record with a name: named fields.</summary>
    public Task<RecordHandle> RecordAsync(string name, Literal.Map? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<RecordHandle>(name, seed => RecordPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>The set with a name.</summary>
    public Task<SetHandle> SetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<SetHandle>(name, seed => SetPayloads.Create(new() { Seed = seed }, false), isPrivate, cancel);

    /// <summary>The set with a name from which nothing is ever removed.</summary>
    public Task<GrowSetHandle> GrowSetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<GrowSetHandle>(name, seed => GrowSetPayloads.Create(seed, []), isPrivate, cancel);

    /// <summary>The space with a name, for transactions. This device is the creator of a new one.</summary>
    public Task<SpaceHandle> SpaceAsync(string name, CancellationToken cancel = default) =>
        NamedAsync<SpaceHandle>(name, seed => SpacePayloads.Create(new() { Seed = seed, Creators = [PublicKey] }), isPrivate: false, cancel);

    /// <summary>Joins the object of an invitation, and returns when it is here. Its id then opens a handle of its type.</summary>
    /// <exception cref="HhsException">It is no invitation, or it lets nobody in any more.</exception>
    public async Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default)
    {
        var device = await DeviceAsync(cancel).ConfigureAwait(false);
        return await device.JoinAndEnterAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);
    }

    /// <summary>A handle, such as <see cref="TextHandle"/>, of an object that may not be here yet. It is looked for from now on.</summary>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var peer = await OpenedForUserAsync(cancel).ConfigureAwait(false);
        var handle = await peer.FollowAsync(id).ConfigureAwait(false);
        if (handle.TypeId.Length > 0) ObjectHandle.RequireType(id, handle.TypeId, TypedHandles.TypeIdOf<THandle>());
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    /// <summary>Deletes an object from this device, if connected peers show all its changes and attachments. Source: docs/deleting.md.</summary>
    /// <exception cref="HhsException">This may be the last copy of something.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) =>
        await (await DeviceAsync(cancel).ConfigureAwait(false)).DropIfSyncedAsync(id, cancel).ConfigureAwait(false);

    // Sync on demand, and the login at the server

    /// <summary>Connects anew, and waits until all changes have come and gone. Call it when the app wakes, or in a background job.</summary>
    /// <returns>False at the disposal, or on a timeout. After a timeout the sync goes on, and <see cref="Connections"/> has the reason.</returns>
    /// <remarks>It also waits until your attachments have left. It does not wait for those of others.</remarks>
    public async Task<bool> SyncAsync(TimeSpan within, CancellationToken cancel = default)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(within);
        var peer = await OpenedAsync(cancel).ConfigureAwait(false);
        using var closing = peer.Closing.Register(() => _ = patience.CancelAsync());
        _guard?.ExemptCurrentTask();
        try
        {
            var sync = new OnDemandSync(this, peer, _server);
            return await sync.RunAsync(patience.Token).WaitAsync(patience.Token).ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>The state of a collection's sync with the <see cref="Server"/>, now and after each change.</summary>
    /// <exception cref="HhsException">The collection is not the server's, or cannot be opened.</exception>
    public async IAsyncEnumerable<SyncState> SyncStatesAsync(string name, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var peer = await OpenedAsync(cancel).ConfigureAwait(false);
        var id = await FetchAsync(peer, name, cancel).ConfigureAwait(false);
        await foreach (var state in peer.Login.StatesAsync(id, cancel).ConfigureAwait(false)) yield return state;
    }

    /// <summary>Empties <see cref="SyncState.Rejected"/> of a collection.</summary>
    public async Task DismissRejectedAsync(string name, CancellationToken cancel = default)
    {
        var peer = await OpenedForUserAsync(cancel).ConfigureAwait(false);
        var id = await FetchAsync(peer, name, cancel).ConfigureAwait(false);
        await peer.Loop.DoAsync(() => peer.Login.Dismiss(id)).ConfigureAwait(false);
    }

    /// <summary>Deletes the store with its key, also offline, and disposes of this peer. Make a new one for the next user.</summary>
    /// <param name="lose">Whether data that may exist only on this device is discarded.</param>
    /// <exception cref="HhsException">
    /// Unless <paramref name="lose"/> is true: writes or files are unsaved, rejected writes are not dismissed, or an object is on this device only.
    /// </exception>
    public async Task SignOutAsync(bool lose = false)
    {
        if (Server is null) throw new InvalidOperationException("only a peer with a Server has a user who can sign out");
        var peer = await OpenedAsync(default).ConfigureAwait(false);
        _guard!.ExemptCurrentTask();
        await peer.Login.SignOutAsync(lose).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        await _erasing.ConfigureAwait(false);
    }

    // Disposal

    /// <summary>Closes the connections and the store. An app that is killed instead loses no write that has returned.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock) _closing ??= Task.Run(CloseAsync);
        await _closing.ConfigureAwait(false);
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    // Internal members

    /// <summary>Connects to other peers than the server. Tests cut them off.</summary>
    internal Connect Connect { get; init; } = WebSocketFrames.ConnectAsync;

    /// <summary>The store is read into one array, and is up to three times this size while it is written anew.</summary>
    internal long StoreBytesMax { get; init; } = 512 << 20;

    /// <summary>The longest time that opening a collection waits for the server to say who is logged in.</summary>
    internal TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(3);

    internal LoopPeer Opened => OpenedAsync(default).GetAwaiter().GetResult();

    /// <summary>The names of the server's collections that the app has asked for.</summary>
    internal IEnumerable<string> ServerCollections => _ofServer.Keys;

    // A collection that is here opens without the network.
    internal async Task<ContentHash> FetchAsync(LoopPeer peer, string name, CancellationToken cancel)
    {
        if (_server is null) throw new HhsException(new(RejectCode.InvalidOperation, "this peer has no Server"));
        bool isStored = new LocalNames(peer.Journal).TryFind(name, out _);
        if (!isStored) await _server.GreetAsync(peer, cancel).ConfigureAwait(false);
        var (id, kind) = await peer.Login.OpenAsync(Accents.Composed(name), cancel).ConfigureAwait(false);
        if (_ofServer.GetValueOrDefault(name, kind) == kind) return id;
        throw new HhsException(new(RejectCode.InvalidOperation, $"'{name}' is a {kind} at the server, and not a {_ofServer[name]}"));
    }

    async Task<NamedTarget> INamedObjects.OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var peer = await OpenedForUserAsync(cancel).ConfigureAwait(false);
        if (!isPrivate && _ofServer.ContainsKey(name)) await FetchAsync(peer, name, cancel).ConfigureAwait(false);
        return await peer.Device.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);
    }

    Task<ObjectHandle> INamedObjects.JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        Opened.Device.JoinAsync(invitation, NotOfServer(name), part, cancel);

    Task INamedObjects.JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) =>
        Opened.Device.JoinWithItemsAsync(invitation, NotOfServer(name)!, cancel);

    // Helpers

    private ItemSerializer<T> FormatOf<T>(string name, string kind, JsonTypeInfo<T> type, bool isPrivate) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        return new(IsOfServer(name, kind, isPrivate) ? ItemOptions.ForWeb(type) : type);
    }

    // It is noted, so that SyncAsync fetches it before its first use.
    private bool IsOfServer(string name, string kind, bool isPrivate)
    {
        if (LocalNames.WhyNot(Given.NotNull(name)) is { } why) throw new ArgumentException(why, nameof(name));
        bool isOfServer = Server is not null && !isPrivate;
        if (isOfServer) _ofServer[name] = kind;
        return isOfServer;
    }

    private string? NotOfServer(string? name) => name is not null && _ofServer.ContainsKey(name)
        ? throw new HhsException(new(RejectCode.InvalidOperation, $"'{name}' is the server's, and takes no invitation: join with a private collection"))
        : name;

    private async Task<Device> DeviceAsync(CancellationToken cancel) =>
        (await OpenedForUserAsync(cancel).ConfigureAwait(false)).Device;

    private async Task<THandle> NamedAsync<THandle>(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var device = await DeviceAsync(cancel).ConfigureAwait(false);
        return await TypedHandles.NamedAsync<THandle>(device, name, create, isPrivate, null, cancel).ConfigureAwait(false);
    }

    // On another thread: the caller may be a window, and the event loop must not take on its context.
    private Task<LoopPeer> OpenedAsync(CancellationToken cancel)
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
        var (warnings, found) = (new AppWarnings(Warn), new List<string>());
        LoopPeer peer;
        try
        {
            peer = Open(found.Add, warnings.Post);
        }
        catch
        {
            found.ForEach(warnings.Post);
            throw;
        }
        lock (_lock) _opened = peer;
        found.ForEach(warnings.Send);
        return peer;
    }

    private LoopPeer Open(Action<string> warnOfStore, Action<string> warnOfLoop)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(Folder);
        ArgumentOutOfRangeException.ThrowIfNegative(FetchMax);
        var (peers, relays, folder) = (AddressesOf(Peers), AddressesOf(Via), new StoreFolder(Folder));
        _server ??= Server is null ? null : new(Server, Token);
        var environment = PeerEnvironment.OfSystem with
        {
            Stamps = new(Name, tellsTimes: true),
            Attachments = new() { FetchMax = FetchMax },
            FreeBytes = folder.FreeBytes,
            WakeUp = new(),
            DisposedName = typeof(HhsPeer).FullName,
        };
        var store = folder.Open(StoreBytesMax, warnOfStore);
        try
        {
            _guard = _server is null ? null : new(store, RequireLogin);
            _guard?.ExemptCurrentTask();   // the event loop and the background work start here
            var peer = new LoopPeer(store, ConnectAsync, environment: environment)
            {
                WhyNobody = WhyNobody,
                CheckCaller = () => _guard?.ThrowIfRefused(),
            };
            peer.Noted += warnOfLoop;
            if (_server is not null) _ = peer.Login;   // made here, before two threads can ask for it
            peers.ForEach(peer.AddPeer);
            relays.ForEach(peer.StandBy);
            _server?.Start(peer, _guard!);
            return peer;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    // Without the wait, another user could write before the server's first answer.
    private async Task<LoopPeer> OpenedForUserAsync(CancellationToken cancel)
    {
        var peer = await OpenedAsync(cancel).ConfigureAwait(false);
        if (_server is not null) await _server.WaitForLoginAsync(peer, LoginTimeout, cancel).ConfigureAwait(false);
        _guard?.ThrowIfRefused();
        return peer;
    }

    private async Task<IFrames> ConnectAsync(Uri address) => address == _server?.SocketAddress
        ? await _server.ConnectAsync(await _opening!.ConfigureAwait(false)).ConfigureAwait(false)
        : await Connect(address).ConfigureAwait(false);

    private async Task CloseAsync()
    {
        if (_opened is null && _opening is not null) await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_opened is not null) await _opened.DisposeAsync().ConfigureAwait(false);
        _server?.Dispose();
        if (_server is null || _opened?.Login.IsSignedOut != true) return;
        // Only here, and so only once: after the disposal, the folder may have the store of the next user.
        _erasing = Task.Run(() => new StoreFolder(Folder).Erase());
        await _erasing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // SignOutAsync reports a failure
    }

    private void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_closing is not null, this);

    private void ThrowIfUnusable()
    {
        ThrowIfClosed();
        _guard?.ThrowIfRefused();
    }

    private static List<PeerAddress> AddressesOf(IReadOnlyList<string> texts) => [.. texts.Select(ParseAddress)];

    private static PeerAddress ParseAddress(string text)
    {
        if (!PeerAddress.TryParse(text.Trim(), out var address, out string why)) throw new ArgumentException(why);
        if (address.Endpoint.Scheme is "ws" or "wss") return address;
        throw new ArgumentException($"'{text}' cannot be dialled: an app takes ws:// and wss://");
    }

    private const string WhyNobody = "an invitation would not work: no connected peer has the object. Name a relay in Peers or Via, and look at Connections";
}
