using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Decides which collections the device of one <see cref="LoginSocket"/> may sync.</summary>
/// <remarks>
/// <para>
/// The inputs are the device's requests, a periodic timer, and the calls of <see cref="HhsUsers"/> after a user's rights have changed.
/// To open a collection, this class calls the app's <see cref="AccessCallback"/>, and <see cref="UserRights"/> grants or revokes
/// the write permission. The outputs are a change of the <see cref="OpenCollections"/>, and a response to the device.
/// </para>
/// <para>
/// The inputs come from different threads, and wait in one <see cref="RequestQueue"/>. Only queued work opens a collection.
/// A change of rights also takes the user's lock in <see cref="HhsUsers"/>, because a user can have several sockets.
/// </para>
/// <para>
/// No request runs before the device's key is authenticated and registered for the user.
/// The check for a revoked login bypasses the queue, so a callback that hangs cannot delay a revocation.
/// The device never receives the text of an exception from the app's callback. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed partial class LoginSession(LoginSocket socket, LoginDevice login, HhsNode node, HhsUsers users, ServedObjects served, ILogger log)
{
    private readonly RequestQueue _queue = new(users.Options.NamesMax);
    private PublicKey? _key;
    private bool _haveRightsChanged;   // True if the user's rights have changed, and the open collections have not been rechecked yet.

    /// <summary>The id of the device's key, or null until the handshake has authenticated it.</summary>
    public KeyId? Key => _key?.KeyId;

    private LoginDevice Device => login with { Key = Key ?? default };

    private OpenCollections Collections => socket.Collections;

    /// <summary>Registers the authenticated device for its user, and then starts running its requests.</summary>
    public void Start(PublicKey key)
    {
        _key = key;
        _ = Task.Run(async () =>
        {
            await RunGuardedAsync("", () => WithUserLockAsync(rights => rights.BindAsync(Device, ConnectedKeys()))).ConfigureAwait(false);
            users.CountLogin();
            _queue.Start();
        });

        KeyId[] ConnectedKeys() => [.. users.SocketsOf(login.User).Select(other => other.Session.Key).OfType<KeyId>()];
    }

    /// <summary>Lets the waiting requests finish if the device never authenticated its key. They do nothing, because the socket is closed.</summary>
    public void OnEnded()
    {
        if (_key is null) _queue.Start();
    }

    public void Open(LoginMessage.Open request) => _ = EnqueueAsync(request.Name, () => OpenAsync(request, previousAccess: null));

    public void SignOut() => _ = EnqueueAsync("", async () =>
    {
        await users.WithUserLockAsync(login.User, rights => rights.RetireAsync(Device)).ConfigureAwait(false);
        socket.End("signed out");
    });

    /// <summary>Closes the socket if its login is revoked. Otherwise asks the app's access callback again about each open collection.</summary>
    /// <param name="haveRightsChanged">
    /// True if the user's rights have changed. The stored write permissions are then updated even if the callback returns the same access as before.
    /// </param>
    public async Task RecheckAsync(bool haveRightsChanged)
    {
        await RunGuardedAsync("", () => CloseIfRevokedAsync(new(node, served, users.Options, login.User))).ConfigureAwait(false);
        if (_key is null || socket.IsClosed) return;
        if (haveRightsChanged) Volatile.Write(ref _haveRightsChanged, true);
        await EnqueueAsync("", () => haveRightsChanged ? Task.CompletedTask : RecheckAllAsync(haveRightsChanged: false)).ConfigureAwait(false);
    }

    /// <summary>Answers the device's last request for a collection again, if the collection is open. Call it from queued work.</summary>
    public Task ReopenAsync(string name) =>
        Collections.ByName.TryGetValue(name, out var open) ? OpenAsync(open.Request, previousAccess: null) : Task.CompletedTask;

    /// <summary>Queues work for a collection, or for the whole socket if the name is empty.</summary>
    public Task EnqueueAsync(string name, Func<Task> work)
    {
        if (_queue.IsFull) socket.End("too many requests");
        if (socket.IsClosed) return Task.CompletedTask;
        return _queue.RunAsync(async () =>
        {
            // A change of rights is applied before the device's own requests.
            if (Interlocked.Exchange(ref _haveRightsChanged, false)) await RecheckAllAsync(haveRightsChanged: true).ConfigureAwait(false);
            await RunGuardedAsync(name, work).ConfigureAwait(false);
        });
    }

    private async Task RecheckAllAsync(bool haveRightsChanged)
    {
        foreach (var (name, (request, response)) in Collections.ByName)
        {
            Access? previousAccess = haveRightsChanged ? null : response.Access;
            await RunGuardedAsync(name, () => OpenAsync(request, previousAccess)).ConfigureAwait(false);
        }
    }

    // Asks the app's access callback about one collection, applies the result, and responds to the device.
    // If the callback returns `previousAccess` again, nothing is changed or sent.
    private async Task OpenAsync(LoginMessage.Open request, Access? previousAccess)
    {
        string name = request.Name;
        if (previousAccess is null) Validate(request);
        var type = served.Find(name);
        if (type is { IsChecked: true } && socket.Version <= LoginMessage.FirstVersion)
        {
            // Such a device cannot remove a refused write, so all its later writes would stay unsaved.
            await socket.SendAsync(new LoginMessage.Trouble(name, OutOfDate)).ConfigureAwait(false);
            return;
        }

        var access = type is null ? Access.None : await served.Callback!.GetAccessForDeviceAsync(login.Claims, name).ConfigureAwait(false);
        if (access == previousAccess) return;
        // Stop syncing the collection at once, without waiting until the loss of access has been stored.
        if (access == Access.None) Collections.Remove(name);

        LoginMessage? response = null;
        await WithUserLockAsync(async rights =>
        {
            response = await rights.ApplyAsync(Device, name, request.Writer ?? _key!, access).ConfigureAwait(false);
        }).ConfigureAwait(false);
        if (response is null) return;   // The socket has closed, or the login was revoked meanwhile.

        if (response is LoginMessage.Opened { Objects: [var id, ..] }) await PrepareCheckAsync(name, id, type!.IsChecked).ConfigureAwait(false);
        if (response is LoginMessage.Opened opened) Collections.Set(new(request, opened));
        else Collections.Remove(name);
        await socket.SendAsync(response).ConfigureAwait(false);
        if (response is LoginMessage.Opened { Access: Access.Write }) await socket.Checks.RepeatFailureAsync(name).ConfigureAwait(false);
    }

    private void Validate(LoginMessage.Open request)
    {
        bool isOverLimit = !Collections.ByName.ContainsKey(request.Name) && Collections.ByName.Count >= users.Options.NamesMax;
        if (isOverLimit) throw HhsException.Invalid($"this device has reached the limit of {users.Options.NamesMax} open collections");
        if (!request.IsProvedFor(_key!.KeyId)) throw HhsException.Invalid("the writer's key is not proved");
    }

    // The object may run on another instance, which must know of the check and of the device's receipts before an entry arrives.
    private async Task PrepareCheckAsync(string name, ContentHash id, bool isChecked)
    {
        if (node.IsShared) CheckedObjects.Mark(node.Journal, id, isChecked);
        var shown = socket.ShownReceipts.Take(name);
        if (!isChecked) return;
        new LoginRecords(node.Journal).SetName(id, name);
        await socket.Receipts.OpenAsync(name, id, _key!.KeyId, shown).ConfigureAwait(false);
    }

    // Runs work under the user's lock, unless the socket has closed or the login has been revoked.
    private Task WithUserLockAsync(Func<UserRights, Task> work) => users.WithUserLockAsync(login.User, async rights =>
    {
        if (!await CloseIfRevokedAsync(rights).ConfigureAwait(false)) await work(rights).ConfigureAwait(false);
    });

    // Closes the socket if its login has been revoked. Returns true if the socket is closed, for that or any other reason.
    private async Task<bool> CloseIfRevokedAsync(UserRights rights)
    {
        if (socket.IsClosed || _key is null || !rights.IsLoginRevoked(Device)) return socket.IsClosed;
        Collections.CloseAll();
        if (login.Issued is null) LogNoTime(log, login.User);
        await socket.SendAsync(new LoginMessage.Ended()).ConfigureAwait(false);
        socket.End("the login was revoked");
        return true;
    }

    // Runs `work`. If it fails, the device is told, and the collection `name` is closed, or the whole socket if `name` is empty.
    // A failure does not revoke any right, so the device can retry its request.
    private async Task RunGuardedAsync(string name, Func<Task> work)
    {
        try
        {
            if (!socket.IsClosed) await work().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // If the request was deliberately refused, the device is told the reason.
            // Any other exception is only logged, and the device gets a generic message.
            bool isRefusal = failure is HhsException { Why.Code: RejectCode.InvalidOperation };
            string? refusal = isRefusal ? failure.Message : null;
            LogTrouble(log, refusal is null ? failure : null, Reject.Excerpt(name), refusal ?? failure.Message);
            if (name.Length > 0) Collections.Remove(name);
            await socket.SendAsync(new LoginMessage.Trouble(name, refusal ?? "the server cannot check your access now")).ConfigureAwait(false);
            if (name.Length == 0) socket.End("refused");
        }
    }

    [LoggerMessage(5, LogLevel.Warning, "A login of the revoked user {User} is refused because its time is unknown. "
        + "To accept new logins, add the claim auth_time or iat, or set HhsLoginOptions.LoginTime")]
    private static partial void LogNoTime(ILogger log, ContentHash user);

    [LoggerMessage(4, LogLevel.Warning, "A device's request for '{Name}' is refused: {Why}")]
    private static partial void LogTrouble(ILogger log, Exception? failure, string name, string why);

    private const string OutOfDate = "this app is out of date: reload or update it. Your changes stay on this device until then";
}
