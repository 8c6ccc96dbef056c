using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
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
/// <see cref="ServerObject"/> holds the state of one collection, and <see cref="SyncStateTracker"/> computes its sync state.
/// <see cref="DataLossCheck"/> guards the sign-out. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed class LoginClient
{
    private readonly LoopObjects _objects;
    private readonly Connections _connections;
    private readonly SyncStateTracker _states;
    private readonly DataLossCheck _lossCheck;
    private readonly Dictionary<string, ServerObject> _named = new(StringComparer.Ordinal);
    private readonly Dictionary<ContentHash, ServerObject> _byId = [];
    private LoginMessage.Welcome? _own;
    private PeerAddress? _address;
    private LoginFrames? _socket;   // This is null until the server has welcomed the user of this store.
    private (SyncStatus Status, string Why)? _trouble;
    private bool _isSignedOut, _isRevoked;

    public LoginClient(LoopObjects objects, Connections connections, Device device)
    {
        (_objects, _connections) = (objects, connections);
        _states = new(this, objects, device);
        _lossCheck = new(this, _states, objects, device);
        (objects.WriterOf, objects.Moved) = (WriterOf, _states.Moved);
        device.LoginLossAsync = _lossCheck.LossByDropAsync;
        foreach (var (key, value) in Journal.Settings(Names))
        {
            var kept = ServerObject.Read(key[Names.Length..], objects.Identity, value.Span);
            _named[kept.Name] = _byId[kept.Id!.Value] = kept;
        }
        if (Journal.TryGetSetting(Server, out var own) && LoginMessage.TryRead(own.Span, out var welcome))
            _own = welcome as LoginMessage.Welcome;
    }

    /// <summary>The names of the server's collections that this device has opened.</summary>
    public IEnumerable<string> Opened => _byId.Values.Select(named => named.Name);

    /// <summary>Whether the server has been added to the peers that this device stays connected to.</summary>
    public bool IsDialling => _address is not null;

    /// <summary>The reason why the device cannot sync with the server; null if no reason is known. Any thread may read it.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Called each time the server reports the logged-in user. The argument is true if the store belongs to that user.</summary>
    public Action<bool>? UserNamed { get; set; }

    /// <summary>Whether a sign-out has passed its check, so that the store must be deleted.</summary>
    public bool IsSignedOut => _isSignedOut;

    /// <summary>Whether the server has welcomed the user of this store on the current socket.</summary>
    public bool IsConnected => _socket is not null;

    /// <summary>Whether the server has revoked the login, and has not opened a collection since.</summary>
    public bool IsRevoked => _isRevoked;

    /// <summary>The user and the server to which this store belongs; null before the first login.</summary>
    public LoginMessage.Welcome? Owner => _own;

    /// <summary>The status and the reason of the last failure to connect or log in; null if there is none.</summary>
    public (SyncStatus Status, string Why)? Failure => _trouble;

    /// <summary>The collections of the server whose ids are known.</summary>
    public IReadOnlyDictionary<ContentHash, ServerObject> Collections => _byId;

    // The connection

    /// <summary>Stays connected to the server from now on, if its key is known.</summary>
    /// <param name="address">The WebSocket address of the server.</param>
    /// <param name="greeting">The user and the key that the server has just reported; null if the request failed.</param>
    public void Begin(Uri address, LoginMessage.Welcome? greeting)
    {
        if (_own is null && greeting is not null) Journal.PutSetting(Server, greeting.ToBytes());
        _own ??= greeting;
        if (greeting is null) _trouble ??= (SyncStatus.Offline, "the server cannot be reached");
        else if (IsOwn(greeting)) _trouble = null;
        if (_own is not null) _connections.Add(_address = new(_own.Server.Hash, address));
        if (greeting is not null) _connections.DialNow();
        Changed();
    }

    /// <summary>Records that the server has refused the login. Local writes stay unsaved until the next login.</summary>
    public void Expire(string why = "your login has expired: log in again") => Fail(SyncStatus.Expired, why);

    /// <summary>Closes the socket, so that the next connection uses the newest login.</summary>
    public void Reconnect() => _socket?.Close("there is a new login");

    /// <summary>Opens a connection with <paramref name="connect"/>. A connection to the server is wrapped, so that it also carries login messages.</summary>
    public async Task<IFrames> ConnectAsync(Connect connect, Uri address)
    {
        if (address != _address?.Endpoint) return await connect(address).ConfigureAwait(false);
        try
        {
            var frames = await connect(address).ConfigureAwait(false);
            return new LoginFrames(frames, (from, message) => Loop.DoAsync(() => Hear(from, message)));
        }
        catch (Exception failure)
        {
            // A network error replaces an earlier network error, but not a refused login.
            Loop.Post(() =>
            {
                bool isLoginRefused = _trouble is { Status: not SyncStatus.Offline };
                if (!isLoginRefused) Fail(SyncStatus.Offline, $"the server cannot be reached: {failure.Message}");
            });
            throw;
        }
    }

    /// <summary>Returns whether a welcome names the server and the user of this store. A mismatch is recorded as the reason why the sync fails.</summary>
    public bool IsOwn(LoginMessage.Welcome welcome)
    {
        UserNamed?.Invoke(welcome.User == _own!.User);
        if (welcome.Server != _own!.Server)
            Fail(SyncStatus.OtherServer, "the server has another identity than before: its operator has to restore it");
        else if (welcome.User != _own.User)
            Expire("another user is logged in");
        return welcome == _own;
    }

    /// <summary>Records the reason why the device cannot sync with the server.</summary>
    public void Fail(SyncStatus status, string why)
    {
        _trouble = (status, why);
        Changed();
    }

    /// <summary>Publishes the current error, and schedules a refresh of all sync states.</summary>
    public void Changed()
    {
        Trouble = _trouble?.Why;
        _states.RefreshAll();
    }

    // Collections

    /// <summary>Opens a collection by name. The first time, it waits for the server's answer and for all entries.</summary>
    /// <exception cref="HhsException">The name is invalid, the user has no access, or the server cannot be reached.</exception>
    public async Task<(ContentHash Id, string Kind)> OpenAsync(string name, CancellationToken cancel)
    {
        // Extra blanks are refused. Otherwise a name could have any length, and the server closes a socket whose request is too long.
        string? odd = Accents.Seen(name) == name
            ? null
            : $"'{Reject.Excerpt(name)}' cannot be a name: it has extra blanks or invisible characters";
        if ((LocalNames.WhyNot(name) ?? odd) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        ServerObject named = null!;
        await Loop.DoAsync(() =>
        {
            if (!_named.TryGetValue(name, out named!)) _named[name] = named = new(name, _objects.Identity);
            if (!_states.IsHere(named)) Ask(named);
        }).ConfigureAwait(false);
        string refusal = await _states.UntilAsync(() => _states.IsHere(named) ? "" : WhyNotOpen(named), cancel)
            .ConfigureAwait(false);
        if (refusal.Length > 0) throw new HhsException(new(RejectCode.Declined, $"'{name}' cannot be opened: {refusal}"));
        return (named.Id!.Value, named.Kind);
    }

    /// <inheritdoc cref="SyncStateTracker.StatesAsync"/>
    public IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, CancellationToken cancel) => _states.StatesAsync(id, cancel);

    /// <inheritdoc cref="SyncStateTracker.Dismiss"/>
    public void Dismiss(ContentHash id) => _states.Dismiss(id);

    /// <summary>Stores the access, the signing key and the saved version of a collection, if they have changed.</summary>
    /// <remarks>A full store is ignored, so that the sync continues. The server repeats its answers on the next connection.</remarks>
    public void Keep(ServerObject named)
    {
        byte[] bytes = named.ToBytes();
        bool isKept = Journal.TryGetSetting(Names + named.Name, out var kept) && kept.Span.SequenceEqual(bytes);
        if (named.Id is not null && !isKept) LoopObjects.TryStore(() => Journal.PutSetting(Names + named.Name, bytes));
    }

    // Signing out

    /// <summary>Refuses all further writes, and asks the server to forget this device. The caller then deletes the store.</summary>
    /// <exception cref="HhsException">Data would be lost, even after a short wait, and <paramref name="lose"/> is false.</exception>
    public async Task SignOutAsync(bool lose)
    {
        await _lossCheck.WhenNothingIsLostAsync(lose, () =>
        {
            _isSignedOut = true;
            _socket?.Say(new LoginMessage.Ended());
        }).ConfigureAwait(false);
        // The server closes the socket when it has forgotten the device.
        var closed = _states.UntilAsync(() => _socket is null ? "" : null, default);
        await Task.WhenAny(closed, Task.Delay(DataLossCheck.SavedWithin, Loop.Time)).ConfigureAwait(false);
    }

    /// <summary>Throws if <see cref="SignOutAsync"/> would refuse now. It does not sign out.</summary>
    public Task CheckSignOutAsync() => _lossCheck.WhenNothingIsLostAsync(lose: false, () => { });

    // Helpers

    private EventLoop Loop => _objects.Loop;

    private IJournal Journal => _objects.Journal;

    private SecretKey? WriterOf(ContentHash id)
    {
        if (_isSignedOut) return null;
        if (!_byId.TryGetValue(id, out var named)) return _objects.Identity;
        return named.Access == Access.Write ? named.Writer : null;
    }

    private string? WhyNotOpen(ServerObject named)
    {
        if (!_connections.IsOnline) return "you are offline";
        if (named is { IsAnswered: true, Access: Access.None }) return NoAccess;
        return _socket is null ? _trouble?.Why : named.Trouble;
    }

    private void Hear(LoginFrames from, LoginMessage? message)
    {
        if (message is LoginMessage.Welcome welcome) OnWelcome(from, welcome);
        if (from != _socket) return;
        switch (message)
        {
            case null:
                _socket = null;
                foreach (var named in _named.Values) (named.IsAnswered, named.Trouble) = (false, null);
                break;
            case LoginMessage.Opened opened when _named.TryGetValue(opened.Name, out var named):
                OnOpened(named, opened);
                break;
            case LoginMessage.Retired(var name, var writer) when _named.TryGetValue(name, out var named):
                if (writer == named.Writer.KeyId) named.RetireWriter();
                Keep(named);
                Ask(named);
                break;
            case LoginMessage.Trouble("", var why):
                Fail(SyncStatus.Offline, why);
                break;
            case LoginMessage.Trouble(var name, var why) when _named.TryGetValue(name, out var named):
                (named.IsAnswered, named.Trouble) = (false, why);
                Loop.After(AskAgainAfter, () =>
                {
                    if (from == _socket && named is { IsAnswered: false, Id: not null }) Ask(named);
                });
                break;
            case LoginMessage.Ended:
                foreach (var named in _byId.Values.Where(named => named.Access != Access.None)) Lose(named);
                _isRevoked = true;
                Expire(Revoked);
                break;
        }
        Changed();
    }

    private void OnWelcome(LoginFrames from, LoginMessage.Welcome welcome)
    {
        if (!IsOwn(welcome) || _isSignedOut)
        {
            from.Close("this store is not for that login");
            return;
        }
        (_socket, _trouble) = (from, null);
        foreach (var named in _named.Values) named.OutdateState();
        foreach (var named in _named.Values) _states.AddCheckpoint(named);
        foreach (var named in _named.Values) Ask(named);
    }

    private void OnOpened(ServerObject named, LoginMessage.Opened opened)
    {
        (named.IsAnswered, named.Trouble, named.Access) = (true, null, opened.Access);
        _isRevoked = false;
        if (opened.Objects is [var id, ..] && id != named.Id)
        {
            foreach (var one in opened.Objects) _objects.Audiences.Set(one, [_own!.Server]);
            (named.Id, named.Kind, _byId[id]) = (id, opened.Kind, named);
        }
        Keep(named);
        foreach (var one in opened.Objects) _objects.Follow(one);
    }

    private void Lose(ServerObject named)
    {
        if (named.Access == Access.Write) named.RetireWriter();
        named.Access = Access.None;
        Keep(named);
    }

    private void Ask(ServerObject named)
    {
        if (named.Id is null) (named.IsAnswered, named.Trouble) = (false, null);
        _socket?.Say(LoginMessage.Open.By(named.Name, named.Writer, _objects.Identity.KeyId));
    }

    public const string NoAccess = "you have no access to it";
    public const string Revoked = "your login was revoked: log in again";

    private const string Server = StoreKeys.Login + "server", Names = StoreKeys.Login + "name/";
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(5);
}
