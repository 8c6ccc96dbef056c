using System.Collections.Immutable;
using System.Diagnostics;
using System.Net.WebSockets;
using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>The server's side of a logged-in device's WebSocket. It decides which objects the device may sync.</summary>
/// <remarks>
/// <para>
/// The socket carries two kinds of messages. Sync frames pass through to the node's session actor, for which this class is
/// an ordinary connection. Login messages, which open a collection or sign out, are handled in this class.
/// The other inputs are a periodic timer, and the calls of <see cref="HhsUsers"/> after a user's rights have changed.
/// </para>
/// <para>
/// To open a collection, the socket calls the app's <see cref="AccessCallback"/>, and <see cref="UserRights"/> grants or revokes
/// the write permission. The outputs are a new <see cref="AllowList"/> for the session, and a response to the device.
/// <see cref="LoginEndpoint"/> authenticates the request and creates the socket. <see cref="AttachmentAccess"/> decides about attachments.
/// </para>
/// <para>
/// The socket's reader, the session actor, the timer and the app all call this class, from different threads.
/// Requests and checks wait in one queue, and run one at a time with a rate limit. Only queued work changes the open collections.
/// A change of rights also takes the user's lock in <see cref="HhsUsers"/>, because a user can have several sockets.
/// </para>
/// <para>
/// The allow list starts empty, and contains only the objects of open collections. It is emptied before this class closes the socket.
/// No request runs before the device's key is authenticated and registered for the user.
/// The check for a revoked login bypasses the queue, so a callback that hangs cannot delay a revocation.
/// The device never receives the text of an exception from the app's callback. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed partial class LoginSocket(
    WebSocket socket, string remote, LoginDevice login, HhsNode node, HhsUsers users, ServedObjects served, ILogger log)
    : WebSocketConnection(socket, null, remote, node.Limits), ILoginConnection
{
    private readonly SemaphoreSlim _sendLock = new(1);

    // The device's requests and the access checks wait for this lock, so that they run one at a time.
    // It starts locked, and opens once the device has been registered for its user.
    private readonly SemaphoreSlim _queue = new(0);
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(users.Options.NamesMax, RequestInterval);
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly AttachmentAccess _attachments = new(node);

    // The open collections by name, each with the device's request and the last response.
    private ImmutableDictionary<string, (LoginMessage.Open Request, LoginMessage.Opened Response)> _opened =
        ImmutableDictionary.Create<string, (LoginMessage.Open, LoginMessage.Opened)>(StringComparer.Ordinal);
    private volatile ImmutableHashSet<string> _topics = [];   // The ids of the objects that the device may currently sync.
    private volatile bool _isClosed;
    private IActorRef _session = ActorRefs.Nobody;
    private PublicKey? _key;
    private int _queueLength;   // The number of requests and checks in the queue.
    private bool _haveRightsChanged;   // True if the user's rights have changed, and the open collections have not been rechecked yet.

    /// <summary>The id of the device's key, or null until the handshake has authenticated it.</summary>
    public KeyId? Key => _key?.KeyId;

    private LoginDevice Device => login with { Key = Key ?? default };

    /// <summary>Runs the session until the socket closes or the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        users.Add(this, login.User, node);
        await SendLoginMessageAsync(new LoginMessage.Welcome($"{login.User}", node.KeyId)).ConfigureAwait(false);
        node.Accept(this);
        using var checks = users.Time.CreateTimer(
            state => _ = CheckAsync(haveRightsChanged: false), null, users.Options.CheckEvery, users.Options.CheckEvery);
        await Ended.WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End("the login has expired, or the server stops");

        // This wait has a timeout, because the connection never reports its end if the node has already stopped.
        await Ended.WaitAsync(RequestInterval * 500, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        users.Remove(this);
        // If the device never authenticated its key, the queue is still locked. Unlock it, so that the waiting requests can finish.
        if (_key is null) _queue.Release();
    }

    public void Identified(PublicKey key, IActorRef session)
    {
        (_key, _session) = (key, session);
        _ = Task.Run(async () =>
        {
            await RunGuardedAsync("", () => WithUserLockAsync(rights => rights.BindAsync(Device, ConnectedKeys()))).ConfigureAwait(false);
            _queue.Release();
        });

        KeyId[] ConnectedKeys() => [.. users.SocketsOf(login.User).Select(other => other.Key).OfType<KeyId>()];
    }

    public bool Shares(ContentHash file, bool isVisited) =>
        _attachments.MayDownload(file, isVisited, _topics, check => _ = EnqueueAsync("", check));

    /// <summary>Closes the socket if its login is revoked. Otherwise asks the app's access callback again about each open collection.</summary>
    /// <param name="haveRightsChanged">
    /// True if the user's rights have changed. The stored write permissions are then updated even if the callback returns the same access as before.
    /// </param>
    public async Task CheckAsync(bool haveRightsChanged)
    {
        // Check for a revoked login immediately, without entering the request queue.
        // In the queue, the check could wait behind a call of the app's access callback that hangs.
        await RunGuardedAsync("", () => CloseIfRevokedAsync(new(node, served, users.Options, login.User))).ConfigureAwait(false);
        if (_key is null || _isClosed) return;
        if (haveRightsChanged) Volatile.Write(ref _haveRightsChanged, true);
        await EnqueueAsync("", () => haveRightsChanged ? Task.CompletedTask : RecheckAllAsync(haveRightsChanged: false)).ConfigureAwait(false);
    }

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        while (await base.ReadFrameAsync(cancel).ConfigureAwait(false) is { } bytes)
        {
            if (bytes is [LoginMessage.FrameMark, .. var frame]) return frame;
            if (!LoginMessage.TryRead(bytes, out var message))
                throw new FrameFaultException(RejectCode.Malformed, "the frame is not a valid login message");
            if (message is LoginMessage.Open open) _ = EnqueueAsync(open.Name, () => OpenAsync(open, previousAccess: null));
            else if (message is LoginMessage.Ended) _ = EnqueueAsync("", SignOutAsync);
            else throw new FrameFaultException(RejectCode.UnexpectedMessage, "only a server sends this login message");
        }
        return null;
    }

    protected override ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel) =>
        WriteAsync([LoginMessage.FrameMark, .. frame.Span], cancel);

    // Asks the app's access callback again about each open collection, and applies the result.
    // Unless `haveRightsChanged` is true, nothing is done for a collection whose access is unchanged.
    private async Task RecheckAllAsync(bool haveRightsChanged)
    {
        foreach (var (name, (request, response)) in _opened)
        {
            Access? previousAccess = haveRightsChanged ? null : response.Access;
            await RunGuardedAsync(name, () => OpenAsync(request, previousAccess)).ConfigureAwait(false);
        }
    }

    // Asks the app's access callback about one collection, applies the result, and responds to the device.
    // If the callback returns `previousAccess` again, nothing is changed or sent.
    private async Task OpenAsync(LoginMessage.Open open, Access? previousAccess)
    {
        string name = open.Name;
        bool isOverLimit = !_opened.ContainsKey(name) && _opened.Count >= users.Options.NamesMax;
        if (isOverLimit) throw HhsException.Invalid($"this device has reached the limit of {users.Options.NamesMax} open collections");
        bool lacksProof = previousAccess is null && !open.IsProvedFor(_key!.KeyId);
        if (lacksProof) throw HhsException.Invalid("the writer's key is not proved");

        var access = served.Find(name) is null ? Access.None : await GetAccessAsync(name).ConfigureAwait(false);
        if (access == previousAccess) return;
        // Stop syncing the collection at once, without waiting until the loss of access has been stored.
        if (access == Access.None) SetOpenCollections(_opened.Remove(name));

        LoginMessage? response = null;
        await WithUserLockAsync(async rights =>
        {
            response = await rights.ApplyAsync(Device, name, open.Writer ?? _key!, access).ConfigureAwait(false);
        }).ConfigureAwait(false);
        if (response is null) return;   // The socket has closed, or the login was revoked meanwhile.

        if (response is LoginMessage.Opened opened) SetOpenCollections(_opened.SetItem(name, (open, opened)));
        else SetOpenCollections(_opened.Remove(name));
        await SendLoginMessageAsync(response).ConfigureAwait(false);
    }

    // Calls the access callback. Its exception is wrapped, so that the text of the app's exception never reaches the device.
    private async Task<Access> GetAccessAsync(string name)
    {
        try
        {
            return await served.Callback!.GetAccessAsync(login.Claims, name).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException("the callback of MapHhs has failed, or has not returned in time", failure);
        }
    }

    private async Task SignOutAsync()
    {
        await users.WithUserLockAsync(login.User, rights => rights.RetireAsync(Device)).ConfigureAwait(false);
        End("signed out");
    }

    // Runs work under the user's lock, unless the socket has closed or the login has been revoked.
    private Task WithUserLockAsync(Func<UserRights, Task> work) => users.WithUserLockAsync(login.User, async rights =>
    {
        if (!await CloseIfRevokedAsync(rights).ConfigureAwait(false)) await work(rights).ConfigureAwait(false);
    });

    // Closes the socket if its login has been revoked. Returns true if the socket is closed, for that or any other reason.
    private async Task<bool> CloseIfRevokedAsync(UserRights rights)
    {
        if (_isClosed || _key is null || !rights.IsLoginRevoked(Device)) return _isClosed;
        _session.Tell(new AllowList([]), ActorRefs.NoSender);
        if (login.Issued is null) LogNoTime(log, login.User);
        await SendLoginMessageAsync(new LoginMessage.Ended()).ConfigureAwait(false);
        End("the login was revoked");
        return true;
    }

    // Queues work for a collection, or for the whole socket if the name is empty.
    private async Task EnqueueAsync(string name, Func<Task> work)
    {
        bool isQueueFull = Interlocked.Increment(ref _queueLength) > 2 * users.Options.NamesMax + 16;
        if (isQueueFull) End("too many requests");
        if (_isClosed) return;
        await _queue.WaitAsync().ConfigureAwait(false);
        _rateLimit.Spend(RequestInterval, Stopwatch.GetElapsedTime(_started));
        if (_rateLimit.IsOverdrawn(Stopwatch.GetElapsedTime(_started))) await Task.Delay(RequestInterval).ConfigureAwait(false);
        await Task.Yield();   // The work reads the store, so it must not run on the caller's thread.

        // A change of rights is applied before the device's own requests.
        if (Interlocked.Exchange(ref _haveRightsChanged, false)) await RecheckAllAsync(haveRightsChanged: true).ConfigureAwait(false);
        await RunGuardedAsync(name, work).ConfigureAwait(false);
        Interlocked.Decrement(ref _queueLength);
        _queue.Release();
    }

    // Runs `work`. If it fails, the device is told, and the collection `name` is closed, or the whole socket if `name` is empty.
    // A failure does not revoke any right, so the device can retry its request.
    private async Task RunGuardedAsync(string name, Func<Task> work)
    {
        try
        {
            if (!_isClosed) await work().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // If the request was deliberately refused, the device is told the reason.
            // Any other exception is only logged, and the device gets a generic message.
            bool isRefusal = failure is HhsException { Why.Code: RejectCode.InvalidOperation };
            string? refusal = isRefusal ? failure.Message : null;
            LogTrouble(log, refusal is null ? failure : null, Reject.Excerpt(name), refusal ?? failure.Message);
            if (name.Length > 0) SetOpenCollections(_opened.Remove(name));
            await SendLoginMessageAsync(new LoginMessage.Trouble(name, refusal ?? "the server cannot check your access now"))
                .ConfigureAwait(false);
            if (name.Length == 0) End("refused");
        }
    }

    // Replaces the set of open collections, and tells the sync session which objects the device may now sync.
    private void SetOpenCollections(ImmutableDictionary<string, (LoginMessage.Open Request, LoginMessage.Opened Response)> opened)
    {
        _opened = opened;
        _topics = [.. opened.Values.SelectMany(one => one.Response.Objects).Select(id => id.ToString())];
        if (!_isClosed) _session.Tell(new AllowList(_topics), ActorRefs.NoSender);
    }

    // Closes the socket. It first withdraws the device's access to all objects, because messages from the device can still arrive for a
    // moment after the close.
    private void End(string why)
    {
        _isClosed = true;
        _session.Tell(new AllowList([]), ActorRefs.NoSender);
        Close(why);
    }

    // Sends a login message, and closes the socket if sending times out.
    // Otherwise a device that stops reading from its socket could delay the revocation of its login.
    private async Task SendLoginMessageAsync(LoginMessage message)
    {
        using var timeout = new CancellationTokenSource(node.Limits.RequestTimeout);
        var sent = WriteAsync(message.ToBytes(), timeout.Token).AsTask();
        await sent.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sent.IsCompletedSuccessfully) End("the device does not read");
    }

    private async ValueTask WriteAsync(byte[] message, CancellationToken cancel)
    {
        await _sendLock.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await base.WriteFrameAsync(message, cancel).ConfigureAwait(false);
        }
        finally
        {
            _sendLock.Release();
        }
    }

    [LoggerMessage(5, LogLevel.Warning, "A login of the revoked user {User} is refused because its time is unknown. "
        + "To accept new logins, add the claim auth_time or iat, or set HhsLoginOptions.LoginTime")]
    private static partial void LogNoTime(ILogger log, ContentHash user);

    [LoggerMessage(4, LogLevel.Warning, "A device's request for '{Name}' is refused: {Why}")]
    private static partial void LogTrouble(ILogger log, Exception? failure, string name, string why);

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(10);
}
