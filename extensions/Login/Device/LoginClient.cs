using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Login;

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
/// <see cref="ServerLink"/> holds the state of the login, and <see cref="CollectionTable"/> holds a <see cref="ServerCollection"/> for each name.
/// <see cref="CopyLifecycle"/> takes a copy through its phases, and <see cref="SyncStateTracker"/> computes its sync state.
/// <see cref="LoginHooks"/> connects the client to the reads and writes of objects. <see cref="SyncWatchdog"/> reconnects if the sync stalls.
/// <see cref="Replayer"/> handles refused writes and retired keys. <see cref="DataLossCheck"/> guards the sign-out. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed class LoginClient : ILoginClient
{
    private readonly OpenObjects _objects;
    private readonly Connections _connections;
    private readonly CollectionTable _collections;
    private readonly ServerLink _link;
    private readonly StoredMark _mark;
    private readonly Scrubber _scrubber;
    private readonly GenerationMover _mover;
    private readonly SyncStateTracker _states;
    private readonly DownloadTracker _downloads;
    private readonly DataLossCheck _lossCheck;
    private readonly StoredDecisions _decisions;
    private PeerAddress? _address;

    public LoginClient(OpenObjects objects, Connections connections, Device device, Action<string, bool> onErasing)
    {
        (_objects, _connections) = (objects, connections);
        _collections = new(objects);
        Replayers = new(objects, connections);
        _link = new(objects, connections, Replayers);
        _mark = new(objects);
        _scrubber = new(objects, device.Attachments, RefreshStates);
        var eraser = new CopyEraser(objects, connections, _scrubber, onErasing);
        _mover = new(_collections, _link, objects, connections, eraser, _scrubber);
        Copies = new(_collections, _link, objects, _mover, eraser, _scrubber);
        Schemas = new(objects.Journal);
        _states = new(_collections, _link, objects, device, Replayers, Copies, eraser, Schemas);
        _lossCheck = new(_collections, _link, _states, objects, device);
        Closer = new(_collections, _link, objects, _states, Copies, IsKept);
        Kept = new(_collections, _link, objects, _states, Closer);
        Clean = new(_collections, _states, objects);
        _downloads = new(_collections, _link, objects, _states, Kept);
        StoreStates = new(_collections, _states, Kept, _downloads);
        Order = new(_link, new(_collections, _states, objects), Loop);
        Watchdog = new(_collections, _link, objects, connections, _states, Kept, Order);
        _decisions = new(objects, _link);
        Subscribe();
        device.LoginLossAsync = _lossCheck.FindLossByDropAsync;
        Loop.Post(Copies.Start);
        foreach (var id in Replayers.Pending.Objects.ToList()) Loop.Post(() => _states.ScheduleRefresh(id));
    }

    public CopyLifecycle Copies { get; }

    public Replayers Replayers { get; }

    public SyncStateTracker States => _states;

    public StoreStateTracker StoreStates { get; }

    public KeptCollections Kept { get; }

    public CollectionCloser Closer { get; }

    public CleanCopies Clean { get; }

    public WriteOrder Order { get; }

    public SyncWatchdog Watchdog { get; }

    public StoredSchemas Schemas { get; }

    /// <inheritdoc/>
    public IEnumerable<string> OpenedNames => Collections.Values.Select(collection => collection.Name);

    /// <summary>Whether the server has been added to the peers that this device stays connected to.</summary>
    public bool IsDialling => _address is not null;

    /// <summary>The reason why the device cannot sync with the server; null if no reason is known. Any thread may read it.</summary>
    public string? Error => _link.Failure?.Why;

    /// <summary>Called each time the server reports the logged-in user. The argument is true if the store belongs to that user.</summary>
    public Action<bool>? UserReported { get; set; }

    /// <inheritdoc cref="ServerLink.WhyUnreachable"/>
    public string? WhyUnreachable => _link.WhyUnreachable;

    /// <summary>The collections of the server whose ids are known.</summary>
    public IReadOnlyDictionary<ContentHash, ServerCollection> Collections => _collections.ById;

    // The following methods manage the connection to the server.

    /// <summary>Stays connected to the server from now on, if its key is known.</summary>
    /// <param name="address">The WebSocket address of the server.</param>
    /// <param name="welcome">The user and the key that the server has just reported; null if the request failed.</param>
    public void Start(Uri address, LoginMessage.Welcome? welcome)
    {
        if (welcome is not null)
        {
            _link.ClaimStore(welcome);
            if (CheckOwner(welcome)) _link.OnLoginConfirmed();
        }
        else if (_link.Failure is null) _link.OnFailure(SyncStatus.Offline, "the server cannot be reached");
        if (_link.Owner is not null) _connections.Add(_address = new(_link.Server.Hash, address));
        if (welcome is not null) _connections.DialNow();
        RefreshStates();
    }

    /// <summary>Records that the server has refused the login. Local writes stay unsaved until the next login.</summary>
    public void Expire(string why = "your login has expired: log in again") => ReportFailure(SyncStatus.Expired, why);

    /// <summary>Closes the socket, so that the next connection uses the newest login.</summary>
    public void Reconnect() => _link.Socket?.Close("there is a new login");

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
                bool isLoginRefused = _link.Failure is { Status: not SyncStatus.Offline };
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
        var owner = _link.Owner!;
        UserReported?.Invoke(welcome.PlainUser == owner.PlainUser);
        if (welcome.Server != _link.Server)
            ReportFailure(SyncStatus.OtherServer, "the server has another identity than before: its operator has to restore it");
        else if (welcome.PlainUser != owner.PlainUser)
            Expire("another user is logged in");
        else if (welcome.User != owner.User)
            ReportFailure(SyncStatus.OtherServer, owner.User == owner.PlainUser ? StagingServer : StagingStore);
        return welcome == owner;
    }

    /// <summary>Records the reason why the device cannot sync with the server.</summary>
    public void ReportFailure(SyncStatus status, string why)
    {
        _link.OnFailure(status, why);
        RefreshStates();
    }

    /// <inheritdoc cref="StoredMark.Save"/>
    public void SaveMark() => _mark.Save();

    /// <summary>Schedules a refresh of all sync states.</summary>
    public void RefreshStates() => _states.RefreshAll();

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
        if (refusal.Length > 0) throw new HhsException(RemovedData.CannotOpen(name, refusal));
        return (collection.Id!.Value, collection.Kind);
    }

    /// <summary>Begins a wait for the sync of a collection.</summary>
    public CollectionSyncGoal CreateGoal(ServerCollection collection) => new(collection, _link, _objects, _states, Order);

    /// <inheritdoc/>
    public string? DescribeObstacle()
    {
        if (!_link.IsConnected) return null;
        foreach (var collection in _collections.All)
        {
            if (CreateGoal(collection).WhyNotSynced() is { } obstacle) return $"'{collection.Name}': {obstacle.Text}";
        }
        return Kept.WhyNotListed?.Text;
    }

    /// <inheritdoc/>
    public bool HasName(string name) => Find(name) is not null;

    /// <inheritdoc/>
    public bool HasStates(ContentHash id) => _states.Has(id);

    /// <inheritdoc/>
    public bool AllowsSharedEntries(ContentHash id) => Collections.GetValueOrDefault(id) is not { } collection || Schemas.AllowsSharedEntries(collection.Name);

    /// <inheritdoc cref="CollectionTable.Find"/>
    public ServerCollection? Find(string name) => _collections.Find(name);

    /// <inheritdoc cref="CollectionTable.GetOrAdd"/>
    public ServerCollection GetOrAdd(string name) => _collections.GetOrAdd(name);

    /// <inheritdoc cref="ServerLink.RequestOpen"/>
    public void RequestOpen(ServerCollection collection) => _link.RequestOpen(collection);

    /// <inheritdoc cref="ServerLink.Send"/>
    public void Send(LoginMessage message) => _link.Send(message);

    /// <inheritdoc cref="SyncStateTracker.StatesAsync"/>
    public IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, CancellationToken cancel) => _states.StatesAsync(id, cancel);

    /// <inheritdoc cref="SyncStateTracker.Dismiss"/>
    public void Dismiss(ContentHash id) => _states.Dismiss(id);

    /// <inheritdoc cref="SyncStateTracker.ListRejected"/>
    public IReadOnlyList<RejectedWrite> ListRejected(ContentHash id) => _states.ListRejected(id);

    /// <summary>Returns true if one of this device's latest edits of a text has a mark.</summary>
    public bool HasEdit(ContentHash id, string mark)
    {
        id = _objects.Redirects.Resolve(id);
        if (Collections.GetValueOrDefault(id) is not { } collection || _objects.Find(id) is not { } driver) return false;
        return ServerCollection.ReadableObjectOf(driver) is { } text && new OwnEditMarks(_objects.Journal, collection, text).Has(mark);
    }

    /// <inheritdoc/>
    public async Task SignOutAsync(bool lose)
    {
        await BeginSignOutAsync(lose).ConfigureAwait(false);
        // Wait briefly for the server to close the socket, which confirms that it has removed this device.
        var closed = _states.Signals.WaitUntilAsync(StateSignals.Store, () => _link.IsConnected ? null : "", default);
        await Task.WhenAny(closed, Task.Delay(DataLossCheck.ServerTimeout, Loop.Time)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task BeginSignOutAsync(bool lose) => _lossCheck.RunIfNoLossAsync(lose, _link.SignOut);

    /// <summary>Throws if <see cref="SignOutAsync"/> would refuse now. It does not sign out.</summary>
    public Task CheckSignOutAsync() => _lossCheck.RunIfNoLossAsync(lose: false, () => { });

    private EventLoop Loop => _objects.Loop;

    private IJournal Journal => _objects.Journal;

    private void Subscribe()
    {
        _mover.Finished += _states.ScheduleRefresh;
        _mover.Failed += RefreshStates;
        Copies.Removed += _states.OnRemoved;
        _link.Sent += Watchdog.Wake;
        _states.Changed += Watchdog.OnChanged;
        _states.Changed += Kept.OnChanged;
        _states.Changed += _downloads.OnChanged;
        _states.FoundSaved += Clean.MarkSoon;
        _objects.Hooks = new LoginHooks(this, _mover, _objects);
    }

    private bool IsKept(string name) => Kept.IsListed(name);

    private string? GetOpenError(ServerCollection collection)
    {
        if (!_collections.IsOpen(collection)) return "it was closed meanwhile";
        if (!_connections.IsOnline) return "you are offline";
        if (collection is { Answer.IsReceived: true, Access: Access.None }) return NoAccess;
        return _link.IsConnected ? collection.Answer.Error : Error;
    }

    private void OnMessage(LoginFrames socket, LoginMessage? message)
    {
        // A late welcome would make a closed socket the current one, and the messages of its successor would then be ignored.
        if (message is LoginMessage.Welcome && socket.IsClosed) return;
        foreach (var affected in FindAffected(message)) _states.FinishReplay(affected);
        if (message is LoginMessage.Welcome welcome) OnWelcome(socket, welcome);
        if (socket != _link.Socket) return;
        Kept.OnMessage(message);
        Watchdog.Wake();
        switch (message)
        {
            case null:
                OnDisconnected();
                break;
            case LoginMessage.Batch batch:
                OnBatch(socket, batch.Messages);
                return;
            case LoginMessage.Gone gone:
                DisconnectOn(Copies.OnGone(gone));
                break;
            case LoginMessage.StoreMark { HasNewAddress: true } mark:
                _mark.Set(new(mark.Text));
                _link.OnAddressAccepted();
                break;
            case LoginMessage.StoreMark mark:
                _mark.Set(mark);
                return;
            case LoginMessage.Decisions decisions:
                _decisions.OnReceived(decisions);
                return;
            case LoginMessage.DecisionRequest:
                _decisions.OnRequested();
                return;
            case LoginMessage.Schema schema:
                Schemas.Add(schema);
                return;
            case LoginMessage.Saved saved when Find(saved.Name) is { } collection:
                Copies.OnSaved(collection, saved);
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Moved moved when Find(moved.Name) is { } collection:
                collection.Answer.OnMoved(moved);
                return;
            case LoginMessage.LastWrite last when Find(last.Name) is { } collection:
                collection.Answer.OnLastWrite(last);
                return;
            case LoginMessage.GenerationRecord record when Find(record.Name) is { } collection:
                collection.Answer.OnRecord(record);
                return;
            case LoginMessage.ShowGeneration(var name):
                Send(new LoginMessage.GenerationRecord(name, StoredGeneration.Read(Journal, Find(name)?.Id)));
                return;
            case LoginMessage.ListWrites question:
                _states.LostWrites.Reply(question, Find(question.Name));
                return;
            case LoginMessage.Restored:
                _states.LostWrites.OnRestored(_collections.All.Where(_states.IsDownloaded));
                break;
            // These messages are frequent, so they do not refresh the states of other collections.
            case LoginMessage.Receipt receipt:
                OnReceipts([receipt]);
                return;
            case LoginMessage.Held held when Find(held.Name) is { } collection:
                Order.OnHeld(collection, held.Entry);
                return;
            case LoginMessage.Refused refused when Find(refused.Name) is { } collection:
                Replayers.Of(collection).Add(refused);
                Watchdog.OnProgress();
                if (!refused.More && collection.Id is not null) Loop.Post(() => _states.ContinueReplay(collection));
                return;
            case LoginMessage.Opened opened when Find(opened.Name) is { } collection:
                if (_link.IsRevoked) RefreshStates();
                OnOpened(collection, opened);
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Size size when Find(size.Name) is { } collection:
                _downloads.OnSize(collection, size.EntryCount);
                return;
            case LoginMessage.Retired retired when Find(retired.Name) is { } collection:
                collection.OnKeyRetired(retired);
                collection.Save();
                RequestOpen(collection);
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Trouble("", var why) { IsOtherServer: true }:
                _link.OnAddressRefused(why);
                break;
            case LoginMessage.Trouble("", var why):
                ReportFailure(SyncStatus.Offline, why);
                break;
            case LoginMessage.Trouble(var name, var why) when Find(name) is { } collection:
                collection.Answer.OnTrouble(why);
                Loop.Schedule(RetryDelay, () =>
                {
                    bool isStillAwaited = socket == _link.Socket && _collections.IsOpen(collection) && !collection.Answer.IsReceived;
                    if (isStillAwaited && collection.Id is not null) RequestOpen(collection);
                });
                _states.OnAnswered(collection);
                return;
            case LoginMessage.Ended:
                OnLoginRevoked();
                break;
            case not LoginMessage.Welcome:
                return;
        }
        RefreshStates();
    }

    // Returns the collections whose keys, access or copy a message can change. Their stored logs must first get the entries that the server has saved.
    private List<ServerCollection> FindAffected(LoginMessage? message)
    {
        string? name = message switch
        {
            null or LoginMessage.Welcome or LoginMessage.Ended => "",
            LoginMessage.Gone gone => gone.Name,
            LoginMessage.Moved moved => moved.Name,
            LoginMessage.Opened opened => opened.Name,
            LoginMessage.Retired retired => retired.Name,
            LoginMessage.Saved saved => saved.Name,
            LoginMessage.Trouble trouble => trouble.Name,
            _ => null,
        };
        if (name == "") return [.. _collections.All];
        return name is not null && Find(name) is { } collection ? [collection] : [];
    }

    private void OnBatch(LoginFrames socket, IReadOnlyList<LoginMessage> messages)
    {
        if (messages.All(message => message is LoginMessage.Receipt))
        {
            OnReceipts(messages.Cast<LoginMessage.Receipt>());
            return;
        }
        Copies.StoreFirstAnswers(messages.TakeWhile(message => message is LoginMessage.Opened).Cast<LoginMessage.Opened>());
        foreach (var message in messages) OnMessage(socket, message);
    }

    private void OnWelcome(LoginFrames socket, LoginMessage.Welcome welcome)
    {
        if (!CheckOwner(welcome) || _objects.IsSignedOut)
        {
            socket.Close("this store is not for that login");
            return;
        }
        if (welcome.Version < LoginMessage.CurrentVersion)
        {
            socket.Close(OutdatedServer);
            ReportFailure(SyncStatus.Offline, OutdatedServer);
            return;
        }
        _link.OnConnected(socket);
        string address = $"{_address?.Endpoint.Authority}{_address?.Endpoint.AbsolutePath}";
        _link.Send(new LoginMessage.Hello(LoginMessage.CurrentVersion) { WantsSchemas = Schemas.AreWanted, Address = address });
        if (_mark.Newest is { } mark) _link.Send(mark);
        _decisions.OnConnected(isNew: Collections.Count == 0);
        _scrubber.StartAll();
        foreach (var collection in _collections.All) collection.OnConnected();
        Watchdog.OnConnected();
        // If the store is full, the checkpoints stay in memory, so that the sync can continue.
        _objects.InOneCommit(() =>
        {
            foreach (var collection in _collections.All) _states.AddCheckpoint(collection);
        });
        foreach (var collection in _collections.All) RequestOpen(collection);
        // A server that has revoked the login reports only on the names that it gets before the handshake ends.
        _link.Flush();
    }

    private void OnDisconnected()
    {
        _link.OnDisconnected();
        SaveMark();
        _states.SaveChanged();
        foreach (var collection in _collections.All)
        {
            collection.Answer.Reset();
            Replayers.Of(collection).OnDisconnected();
        }
        _mover.OnDisconnected();
    }

    private void OnOpened(ServerCollection collection, LoginMessage.Opened opened)
    {
        collection.OnOpened(opened);
        _link.OnCollectionOpened();
        DisconnectOn(Copies.OnOpened(collection, opened));
        collection.Save();
        _downloads.OnOpened(collection);
    }

    // The server's next messages build on the one that could not be stored. It repeats them all on the next connection.
    private void DisconnectOn(Reject? storeError)
    {
        if (storeError is not { } error) return;
        _link.Socket?.Close(error.Detail);
        _connections.Pause(error);
        ReportFailure(SyncStatus.Offline, error.Detail);
    }

    // The entries that a receipt covers follow it on the socket. They must not be stored without it, so a full store ends the connection.
    private void OnReceipts(IEnumerable<LoginMessage.Receipt> receipts)
    {
        _objects.Commit();   // Only stored entries may make an older receipt unnecessary.
        var added = new List<(ServerCollection Collection, Position Heads)>();
        foreach (var receipt in receipts)
        {
            if (Find(receipt.Name) is not { } collection) continue;
            collection.AddReceipt(receipt);
            added.Add((collection, receipt.Heads));
        }
        if (StoredReceipts.Store(_objects.Settings, added.Select(each => each.Collection.Receipts)) is not { } error) return;
        bool coversNewEntries = added.Exists(each => each.Collection.Id is not { } id || !each.Heads.All(head => Journal.Contains(id, head)));
        if (coversNewEntries) _connections.Pause(error);
    }

    private void OnLoginRevoked()
    {
        foreach (var collection in Collections.Values)
        {
            collection.OnLoginRevoked();
            collection.Save();
        }
        _link.OnRevoked();
        Expire(ServerLink.Revoked);
    }

    public const string NoAccess = "you have no access to it";

    private const string OutdatedServer = "the server is out of date: its operator has to update it. Your changes stay on this device until then";
    private const string StagingServer = "this is a staging server, and the data on this device belongs to the real one: use another folder";
    private const string StagingStore = "the data on this device belongs to a staging server, and this is another server: use another folder";
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
}
