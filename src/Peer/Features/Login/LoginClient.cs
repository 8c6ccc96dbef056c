using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Replay;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer.Objects;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Peer.Login;

/// <summary>The device's side of the login at an app's server. It opens the server's collections by name, and tracks the access to each of them.</summary>
/// <remarks>
/// <para>
/// Login messages share one WebSocket with the sync session, and <see cref="LoginFrames"/> separates the two.
/// After the server's welcome, the client requests each collection by name. The server responds with the object ids and the user's access.
/// </para>
/// <para>
/// The inputs are those messages, and the results of the HTTP requests that the page or app makes.
/// The outputs are requests to the server, stored settings, the signing key for each write, and a <see cref="SyncState"/> for each collection.
/// </para>
/// <para>
/// All state belongs to the event loop. The asynchronous methods may be called on any thread, and the other methods must be called on the loop.
/// </para>
/// <para>
/// A store belongs permanently to its first user and server, so a welcome for another user or from another server closes the socket.
/// The server's collections are offered only to the server. A signing key that the server has retired is replaced by a new key.
/// After a sign-out, all writes are refused.
/// </para>
/// <para>
/// <see cref="ServerCollection"/> holds the state of one collection, and <see cref="SyncStateTracker"/> computes its sync state.
/// <see cref="Replayer"/> handles refused writes and retired keys. <see cref="DataLossCheck"/> guards the sign-out. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed class LoginClient
{
    private readonly OpenObjects _objects;
    private readonly Connections _connections;
    private readonly SyncStateTracker _states;
    private readonly DataLossCheck _lossCheck;
    private readonly Dictionary<string, ServerCollection> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<ContentHash, ServerCollection> _byId = [];
    private LoginMessage.Welcome? _owner;
    private PeerAddress? _address;
    // The socket to the server. It is null until the server has confirmed that the logged-in user is the owner of this store.
    private LoginFrames? _socket;
    private (SyncStatus Status, string Why)? _failure;
    private bool _isSignedOut, _isRevoked, _isServerCurrent;

    public LoginClient(OpenObjects objects, Connections connections, Device device)
    {
        (_objects, _connections) = (objects, connections);
        _states = new(this, objects, device);
        _lossCheck = new(this, _states, objects, device);
        (Closer, Kept, Clean) = (new(this, objects), new(this, objects), new(this, objects));
        Schemas = new(objects.Journal);
        objects.Loading.TryRelease = Clean.TryRelease;
        (objects.WriterOf, objects.OnSyncActivity) = (WriterOf, _states.ScheduleRefresh);
        objects.BeforeUndo = RecordUndo;
        Copies = new(this, objects, device.Attachments);
        objects.OnSyncActivity += Copies.Mover.OnSyncActivity;
        Order = new(this, objects);
        objects.OnSyncActivity += Order.OnSyncActivity;
        device.LoginLossAsync = _lossCheck.FindLossByDropAsync;
        objects.TryHoldRequest = (id, submit) => _byId.TryGetValue(id, out var collection) && collection.Replayer.TryHold(submit);
        foreach (var stored in ServerCollection.ReadAll(objects, connections)) _byName[stored.Name] = _byId[stored.Id!.Value] = stored;
        if (Journal.TryGetSetting(OwnerKey, out var storedOwner) && LoginMessage.TryRead(storedOwner.Span, out var welcome))
            _owner = welcome as LoginMessage.Welcome;
        Loop.Post(Copies.Start);
    }

    public CopyLifecycle Copies { get; }

    public Connections Connections => _connections;

    public SyncStateTracker States => _states;

    public KeptCollections Kept { get; }

    public CollectionCloser Closer { get; }

    public CleanCopies Clean { get; }

    public WriteOrder Order { get; }

    public StoredSchemas Schemas { get; }

    /// <summary>The names of the server's collections that this device has opened.</summary>
    public IEnumerable<string> OpenedNames => _byId.Values.Select(collection => collection.Name);

    /// <summary>Whether the server has been added to the peers that this device stays connected to.</summary>
    public bool IsDialling => _address is not null;

    /// <summary>The reason why the device cannot sync with the server; null if no reason is known. Any thread may read it.</summary>
    public string? Error { get; private set; }

    /// <summary>Called each time the server reports the logged-in user. The argument is true if the store belongs to that user.</summary>
    public Action<bool>? UserReported { get; set; }

    /// <summary>
    /// Whether the user has signed out, so that the store must be deleted. It becomes true once the sign-out's check for data loss has passed.
    /// </summary>
    public bool IsSignedOut => _isSignedOut;

    /// <summary>Whether a socket to the server is open, and the server has confirmed on it that the store's owner is logged in.</summary>
    public bool IsConnected => _socket is not null;

    /// <summary>The reason why no answer of the server can be expected now; null while connected or connecting.</summary>
    public string? WhyUnreachable => !_connections.IsOnline ? "you are offline" : _socket is null ? _failure?.Why : null;

    /// <summary>Whether the server has revoked the login. It becomes false again when the server next answers a request to open a collection.</summary>
    public bool IsRevoked => _isRevoked;

    /// <summary>The user and the server to which this store belongs; null before the first login.</summary>
    public LoginMessage.Welcome? Owner => _owner;

    /// <summary>The status and the reason of the last failure to connect or log in; null if there is none.</summary>
    public (SyncStatus Status, string Why)? Failure => _failure;

    /// <summary>The collections of the server whose ids are known.</summary>
    public IReadOnlyDictionary<ContentHash, ServerCollection> Collections => _byId;

    // The following methods manage the connection to the server.

    /// <summary>Stays connected to the server from now on, if its key is known.</summary>
    /// <param name="address">The WebSocket address of the server.</param>
    /// <param name="welcome">The user and the key that the server has just reported; null if the request failed.</param>
    public void Start(Uri address, LoginMessage.Welcome? welcome)
    {
        if (_owner is null && welcome is not null) Journal.PutSetting(OwnerKey, welcome.ToBytes());
        _owner ??= welcome;
        if (welcome is null) _failure ??= (SyncStatus.Offline, "the server cannot be reached");
        else if (CheckOwner(welcome)) _failure = null;
        if (_owner is not null) _connections.Add(_address = new(_owner.Server.Hash, address));
        if (welcome is not null) _connections.DialNow();
        RefreshStates();
    }

    /// <summary>Records that the server has refused the login. Local writes stay unsaved until the next login.</summary>
    public void Expire(string why = "your login has expired: log in again") => ReportFailure(SyncStatus.Expired, why);

    /// <summary>Closes the socket, so that the next connection uses the newest login.</summary>
    public void Reconnect() => _socket?.Close("there is a new login");

    /// <summary>Opens a connection with <paramref name="connect"/>. A connection to the server is wrapped, so that it also carries login messages.</summary>
    public async Task<IFrameTransport> ConnectAsync(Connect connect, Uri address)
    {
        if (address != _address?.Endpoint) return await connect(address).ConfigureAwait(false);
        try
        {
            var frames = await connect(address).ConfigureAwait(false);
            return new LoginFrames(frames, (socket, message) => Loop.InvokeAsync(() => OnMessage(socket, message)));
        }
        catch (Exception failure)
        {
            // Record the network error, unless a login failure is already recorded. A login failure stays as the reported reason.
            Loop.Post(() =>
            {
                bool isLoginRefused = _failure is { Status: not SyncStatus.Offline };
                if (!isLoginRefused) ReportFailure(SyncStatus.Offline, $"the server cannot be reached: {failure.Message}");
            });
            throw;
        }
    }

    /// <summary>
    /// Returns whether the server's welcome message names the same user and server key that this store belongs to.
    /// A mismatch is recorded as the reason why the sync fails.
    /// </summary>
    public bool CheckOwner(LoginMessage.Welcome welcome)
    {
        UserReported?.Invoke(welcome.User == _owner!.User);
        if (welcome.Server != _owner!.Server)
            ReportFailure(SyncStatus.OtherServer, "the server has another identity than before: its operator has to restore it");
        else if (welcome.User != _owner.User)
            Expire("another user is logged in");
        return welcome == _owner;
    }

    /// <summary>Records the reason why the device cannot sync with the server.</summary>
    public void ReportFailure(SyncStatus status, string why)
    {
        _failure = (status, why);
        RefreshStates();
    }

    /// <summary>Publishes the current error, and schedules a refresh of all sync states.</summary>
    public void RefreshStates()
    {
        Error = _failure?.Why;
        _states.RefreshAll();
    }

    // The following methods open the server's collections and track their state.

    /// <summary>Opens a collection by name. The first time, it waits for the server's answer and for all entries.</summary>
    /// <exception cref="HhsException">The name is invalid, the user has no access, or the server cannot be reached.</exception>
    public async Task<(ContentHash Id, string Kind)> OpenAsync(string name, CancellationToken cancel)
    {
        // Refuse a name with extra blanks or invisible characters.
        // Such padding could make the name arbitrarily long, and the server closes the socket if a request is too long.
        string? spellingError = NameNormalizer.Clean(name) == name
            ? null
            : $"'{Reject.Excerpt(name)}' cannot be a name: it has extra blanks or invisible characters";
        if ((LocalNames.WhyInvalid(name) ?? spellingError) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        ServerCollection collection = null!;
        await Loop.InvokeAsync(() =>
        {
            collection = GetOrAdd(name);
            Closer.OnOpening(collection);
            if (!_states.IsDownloaded(collection)) RequestOpen(collection);
        }).ConfigureAwait(false);
        string refusal = await _states.Signals.WaitUntilAsync(name, () => _states.IsDownloaded(collection) ? "" : GetOpenError(collection), cancel)
            .ConfigureAwait(false);
        if (refusal.Length > 0) throw new HhsException(new(RejectCode.Declined, $"'{name}' cannot be opened: {refusal}"));
        return (collection.Id!.Value, collection.Kind);
    }

    /// <summary>Returns the collection with a name, or null if it is not open.</summary>
    public ServerCollection? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Returns the collection with a valid name. A new one is not requested from the server yet.</summary>
    public ServerCollection GetOrAdd(string name) => Find(name) ?? (_byName[name] = new(name, _objects, _connections));

    /// <summary>Deletes a collection from this device. Returns the error, or null on success.</summary>
    public Reject? Remove(ServerCollection collection)
    {
        if ((Copies.Mover.Cancel(collection) ?? Copies.Eraser.Remove(collection)) is { } error) return error;
        if (collection.Id is { } id) _byId.Remove(id);
        _byName.Remove(collection.Name);
        return null;
    }

    /// <summary>Registers a collection under its new id. <paramref name="dropped"/> is its former object, if that has left the store.</summary>
    public void OnIdChanged(ServerCollection collection, ContentHash? dropped)
    {
        if (dropped is { } oldId) _byId.Remove(oldId);
        _byId[collection.Id!.Value] = collection;
    }

    /// <summary>Sends a message of the current protocol version, if a server that understands it is connected.</summary>
    public void Send(LoginMessage message)
    {
        if (_isServerCurrent) _socket?.Send(message);
    }

    /// <inheritdoc cref="SyncStateTracker.StatesAsync"/>
    public IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, CancellationToken cancel) => _states.StatesAsync(id, cancel);

    /// <inheritdoc cref="SyncStateTracker.Dismiss"/>
    public void Dismiss(ContentHash id) => _states.Dismiss(id);

    /// <inheritdoc cref="SyncStateTracker.ListRejected"/>
    public IReadOnlyList<RejectedWrite> ListRejected(ContentHash id) => _states.ListRejected(id);

    /// <summary>Refuses all further writes, and asks the server to forget this device. The caller then deletes the store.</summary>
    /// <exception cref="HhsException">Data would be lost, even after a short wait, and <paramref name="lose"/> is false.</exception>
    public async Task SignOutAsync(bool lose)
    {
        await _lossCheck.RunIfNoLossAsync(lose, () =>
        {
            _isSignedOut = true;
            _socket?.Send(new LoginMessage.Ended());
        }).ConfigureAwait(false);
        // Wait briefly for the server to close the socket, which confirms that it has removed this device.
        var closed = _states.Signals.WaitUntilAsync(StateSignals.Store, () => _socket is null ? "" : null, default);
        await Task.WhenAny(closed, Task.Delay(DataLossCheck.ServerTimeout, Loop.Time)).ConfigureAwait(false);
    }

    /// <summary>Throws if <see cref="SignOutAsync"/> would refuse now. It does not sign out.</summary>
    public Task CheckSignOutAsync() => _lossCheck.RunIfNoLossAsync(lose: false, () => { });

    private EventLoop Loop => _objects.Loop;

    private IJournal Journal => _objects.Journal;

    private SecretKey? WriterOf(ContentHash id)
    {
        if (_isSignedOut) return null;
        if (!_byId.TryGetValue(id, out var collection)) return _objects.Identity;
        return collection is { Access: Access.Write, IsGone: false } ? collection.Keys.Signing : null;
    }

    private Reject? RecordUndo(LocalObject local, ObjectProtocol.ApplyAll request)
    {
        if (request is not { Commands: [PatchMessages.Patching undo], By.Mark: { } mark } || local.Replica.Object is not { } target) return null;
        return _byId.ContainsKey(target.Id) ? OpenObjects.TryStore(() => new UndoRecords(Journal, target).Add(mark, undo)) : null;
    }

    private string? GetOpenError(ServerCollection collection)
    {
        if (Find(collection.Name) != collection) return "it was closed meanwhile";
        if (!_connections.IsOnline) return "you are offline";
        if (collection is { IsAnswered: true, Access: Access.None }) return NoAccess;
        return _socket is null ? _failure?.Why : collection.Error;
    }

    private void OnMessage(LoginFrames socket, LoginMessage? message)
    {
        if (message is LoginMessage.Welcome welcome) OnWelcome(socket, welcome);
        if (socket != _socket) return;
        Kept.OnMessage(message);
        switch (message)
        {
            case null:
                _socket = null;
                foreach (var collection in _byName.Values) (collection.IsAnswered, collection.Error) = (false, null);
                foreach (var collection in _byName.Values) collection.Replayer.OnDisconnected();
                Copies.Mover.OnDisconnected();
                break;
            case LoginMessage.Gone gone:
                DisconnectOn(Copies.OnGone(gone));
                break;
            case LoginMessage.Schema schema:
                Schemas.Add(schema);
                return;
            case LoginMessage.Saved saved when _byName.TryGetValue(saved.Name, out var collection):
                Copies.OnSaved(collection, saved);
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Moved moved when _byName.TryGetValue(moved.Name, out var collection):
                collection.AnnouncedMove = moved;
                return;
            case LoginMessage.LastWrite(var name, var time) when Find(name) is { AnnouncedMove: { } move } collection:
                collection.AnnouncedMove = move with { LastWriteTime = time };
                return;
            // These messages are frequent, so they do not refresh the states of other collections.
            case LoginMessage.Receipt receipt when _byName.TryGetValue(receipt.Name, out var collection):
                OnReceipt(collection, receipt);
                return;
            case LoginMessage.Held held when _byName.TryGetValue(held.Name, out var collection):
                Order.OnHeld(collection, held.Entry);
                return;
            case LoginMessage.Refused refused when _byName.TryGetValue(refused.Name, out var collection):
                collection.Replayer.Add(refused);
                if (!refused.More && collection.Id is not null) Loop.Post(() => _states.ReplayAndRefresh(collection));
                return;
            case LoginMessage.Opened opened when _byName.TryGetValue(opened.Name, out var collection):
                if (_isRevoked) RefreshStates();
                OnOpened(collection, opened);
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Retired(var name, var writer) retired when _byName.TryGetValue(name, out var collection):
                if (writer == collection.Keys.Current.KeyId) collection.Keys.Retire(retired.MayReplay && collection.Access == Access.Write);
                else if (!retired.MayReplay && collection.Keys.Replaced.Any(key => key.KeyId == writer)) collection.Keys.ReplacedCount = 0;
                collection.Save();
                RequestOpen(collection);
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Trouble("", var why):
                ReportFailure(SyncStatus.Offline, why);
                break;
            case LoginMessage.Trouble(var name, var why) when _byName.TryGetValue(name, out var collection):
                (collection.IsAnswered, collection.Error) = (false, why);
                Loop.Schedule(RetryDelay, () =>
                {
                    if (socket == _socket && Find(name) == collection && collection is { IsAnswered: false, Id: not null }) RequestOpen(collection);
                });
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Ended:
                foreach (var collection in _byId.Values.Where(collection => collection.Access != Access.None)) RevokeAccess(collection);
                _isRevoked = true;
                Expire(Revoked);
                break;
            case not LoginMessage.Welcome:
                return;
        }
        RefreshStates();
    }

    private void OnWelcome(LoginFrames socket, LoginMessage.Welcome welcome)
    {
        if (!CheckOwner(welcome) || _isSignedOut)
        {
            socket.Close("this store is not for that login");
            return;
        }
        (_socket, _failure) = (socket, null);
        _isServerCurrent = welcome.Version > LoginMessage.FirstVersion;
        if (_isServerCurrent) socket.Send(new LoginMessage.Hello(LoginMessage.CurrentVersion) { WantsSchemas = Schemas.AreWanted });
        Copies.Scrubber.StartAll();
        foreach (var collection in _byName.Values) collection.OutdateState();
        foreach (var collection in _byName.Values) collection.HasFinalReport = false;
        foreach (var collection in _byName.Values) _states.AddCheckpoint(collection);
        foreach (var collection in _byName.Values) RequestOpen(collection);
    }

    private void OnOpened(ServerCollection collection, LoginMessage.Opened opened)
    {
        (collection.IsAnswered, collection.Error) = (true, null);
        collection.UpdateAccess(opened);
        _isRevoked = false;
        if (opened.Access != Access.Write) collection.Keys.ReplacedCount = 0;
        DisconnectOn(Copies.OnOpened(collection, opened));
        collection.Save();
    }

    // The server's next messages build on the one that could not be stored. It repeats them all on the next connection.
    private void DisconnectOn(Reject? storeError)
    {
        if (storeError is not { } error) return;
        _socket?.Close(error.Detail);
        _connections.Pause(error);
        ReportFailure(SyncStatus.Offline, error.Detail);
    }

    // The entries that a receipt covers follow it on the socket. They must not be stored without it, so a full store ends the connection.
    private void OnReceipt(ServerCollection collection, LoginMessage.Receipt receipt)
    {
        _objects.Commit();   // Only stored entries may make an older receipt unnecessary.
        if (collection.Id is { } copy && _objects.Unloaded.Find(copy) is { } unloaded && collection.Receipts.TryAdd(receipt, unloaded.Heads)) return;
        var log = collection.Id is { } id ? _objects.Find(id)?.Local?.Replica.Log : null;
        bool coversNewEntries = log is null || !receipt.Heads.All(log.Contains);
        if (collection.Receipts.Add(receipt, log) is { } error && coversNewEntries) _connections.Pause(error);
    }

    private void RevokeAccess(ServerCollection collection)
    {
        if (collection.Access == Access.Write) collection.Keys.Retire(mayReplay: false);
        (collection.Access, collection.HasForgottenGrant) = (Access.None, false);
        collection.Save();
    }

    /// <summary>Asks the server for the access to a collection, if there is a connection.</summary>
    public void RequestOpen(ServerCollection collection)
    {
        if (collection.Id is null) (collection.IsAnswered, collection.Error) = (false, null);
        if (_socket is null) return;
        collection.Replayer.OnConnected();
        foreach (var receipt in collection.Receipts.All) Send(receipt);
        var copy = _isServerCurrent ? collection.DescribeCopy() : null;
        _socket.Send(LoginMessage.Open.By(collection.Name, collection.Keys.Current, _objects.Identity.KeyId) with { Copy = copy });
    }

    public const string NoAccess = "you have no access to it";
    public const string Revoked = "your login was revoked: log in again";
    public const string OnlyCopy = "the server was restored from a backup, and this may be the only copy: ask its operator for write access";

    private const string OwnerKey = StoreKeys.Login + "server";
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
}
