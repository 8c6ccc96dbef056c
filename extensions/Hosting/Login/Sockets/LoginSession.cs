using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Decides which collections the device of one <see cref="LoginSocket"/> may sync.</summary>
/// <remarks>
/// <para>
/// The inputs are the device's requests, a periodic timer, and the calls of <see cref="LoginServer"/> after rights or collections have changed.
/// To open a batch of collections, this class calls the app's access callback for each, and passes the results to <see cref="CollectionOpener"/>.
/// </para>
/// <para>
/// The inputs wait in one <see cref="RequestQueue"/>. Only queued work opens a collection.
/// A change of rights also takes the user's lock in <see cref="LoginServer"/>, because a user can have several sockets.
/// </para>
/// <para>
/// No request runs before the device's key is authenticated and registered for the user.
/// The check for a revoked login bypasses the queue, so a callback that hangs cannot delay a revocation.
/// The device never receives the text of an exception from the app's callback. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed partial class LoginSession(LoginSocket socket, LoginServer server)
{
    private readonly RequestQueue _queue = new(socket.Link);
    private readonly CollectionOpener _opener = new(socket, server.Host);
    private readonly HashSet<string> _replaced = new(StringComparer.Ordinal);   // The names whose reopening is queued.
    private readonly List<ContentHash> _copiedFiles = [];                       // The files whose check is queued.
    private readonly TaskCompletionSource _firstOpening = new();
    private int _regularChecks, _closes;
    private bool _haveRightsChanged;   // True if the user's rights have changed, and the open collections have not been rechecked yet.

    /// <summary>The keys of the user's devices that are connected to this instance.</summary>
    public KeyId[] ConnectedKeys => [.. server.SocketsOf(Link.User).Select(other => other.Link.Key).OfType<KeyId>()];

    /// <summary>Completes when the device's first requests to open have been answered.</summary>
    public Task FirstOpening => _firstOpening.Task;

    /// <summary>True while the device waits for the server. Requests that precede the handshake's end wait for the device instead.</summary>
    /// <remarks>Other threads may read it as a hint.</remarks>
    public bool IsBusy => Link.Key is not null && !_queue.IsEmpty;

    private ILoginHost Host => server.Host;

    private DeviceLink Link => socket.Link;

    private SocketLoop Loop => socket.Loop;

    private OpenCollections Collections => socket.Collections;

    /// <summary>Registers the authenticated device for its user, and then starts running its requests.</summary>
    public void Start(PublicKey key)
    {
        Link.PublicKey = key;
        server.OnIdentified(socket, key.KeyId);
        _ = Loop.RunAsync(async () =>
        {
            await RunGuardedAsync("", () => socket.Recovery.Judged).On(Loop);   // A device that comes from a copy of the server is not registered.
            await RunGuardedAsync("", () => WithUserLockAsync(rights => rights.BindAsync(Link.Device, ConnectedKeys))).On(Loop);
            if (!Link.IsClosed) socket.Progress.Save(isConnected: true);
            _queue.Start();
        });
    }

    /// <summary>Ends the session after its socket has closed.</summary>
    public void OnEnded()
    {
        // Without a key, the queue has not started. Its requests must still finish, and do nothing.
        if (Link.Key is null) _queue.Start();
        // The socket of a lost connection can end after the device has connected again.
        else if (!server.SocketsOf(Link.User).Any(other => other != socket && other.Link.Key == Link.Key)) socket.Progress.Save(isConnected: false);
    }

    public void Open(IReadOnlyList<LoginMessage.Open> requests)
    {
        if (requests.Count > 0 && TakesRequests()) _queue.Add(requests, batch => RunQueuedAsync("", () => OpenAsync(batch)));
    }

    /// <summary>Frees a collection's place. The right stays on record for now, because its key can still write.</summary>
    public void Close(string name) => _ = EnqueueAsync(name, async () =>
    {
        Collections.Remove(name);
        socket.Progress.SetOpen(name, null);
        socket.Receipts.Close(name);
        await socket.LostAccess.CancelAsync(name).On(Loop);
        await WithUserLockAsync(rights =>
        {
            new LoginRecords(Host.Journal).MarkClosed(Link.Device, name, Host.Time.GetUtcNow());
            // Trimming reads all the user's rights, so it runs only each time a tenth of the limit has been closed.
            bool isDue = _closes++ % (1 + (Host.Options.ClosedRightsMax / 10)) == 0;
            return isDue ? rights.TrimClosedAsync(Link.Device) : Task.CompletedTask;
        }).On(Loop);
    });

    /// <summary>Tells the device that a collection was deleted or has a new generation, if it has that collection open.</summary>
    public void OnReplaced(string name)
    {
        if (!_opener.Uses(name) || !_replaced.Add(name)) return;
        _ = EnqueueAsync(name, () =>
        {
            _replaced.Remove(name);
            return Collections.ByName.TryGetValue(name, out var open) && _opener.IsOutdated(open) ? OpenAsync([open.Request]) : Task.CompletedTask;
        });
    }

    /// <summary>Has the copied references to a file checked, because the device asks for that file.</summary>
    public void CheckCopies(ContentHash file)
    {
        _copiedFiles.Add(file);
        if (_copiedFiles.Count > 1) return;
        _ = EnqueueAsync("", () =>
        {
            ContentHash[] files = [.. _copiedFiles];
            _copiedFiles.Clear();
            return new AttachmentAccess(Host).DecideAsync(files);
        });
    }

    public void SignOut() => _ = EnqueueAsync("", async () =>
    {
        await server.WithUserLockAsync(Link.User, rights => rights.RetireAsync(Link.Device)).On(Loop);
        Link.End(SignedOut);
    });

    /// <summary>Closes the socket if its login is revoked. Otherwise asks the app's access callback again about each open collection.</summary>
    /// <param name="haveRightsChanged">
    /// True if the user's rights have changed. The stored write permissions are then updated even if the callback returns the same access as before.
    /// </param>
    public async Task RecheckAsync(bool haveRightsChanged)
    {
        await RunGuardedAsync("", () => Task.FromResult(CloseIfRevoked(new(Host, Link.User)))).On(Loop);
        socket.Revocation.Resume();
        if (Link.Key is null || Link.IsClosed) return;
        _haveRightsChanged |= haveRightsChanged;
        await EnqueueAsync("", () => haveRightsChanged ? Task.CompletedTask : CheckRegularlyAsync()).On(Loop);
    }

    /// <summary>Answers the device's last request for a collection again, if the collection is open. Call it from queued work.</summary>
    public Task ReopenAsync(string name) =>
        Collections.ByName.TryGetValue(name, out var open) ? OpenAsync([open.Request]) : Task.CompletedTask;

    /// <summary>Queues work for a collection, or for the whole socket if the name is empty.</summary>
    public Task EnqueueAsync(string name, Func<Task> work) => TakesRequests() ? _queue.RunAsync(() => RunQueuedAsync(name, work)) : Task.CompletedTask;

    /// <inheritdoc cref="EnqueueAsync"/>
    public void Enqueue(string name, Action work) => _ = EnqueueAsync(name, () =>
    {
        work();
        return Task.CompletedTask;
    });

    /// <summary>Runs work under the user's lock, unless the socket has closed or the login has been revoked.</summary>
    public Task WithUserLockAsync(Func<UserRights, Task> work) =>
        server.WithUserLockAsync(Link.User, rights => Loop.EnterAsync(() => CloseIfRevoked(rights) ? Task.CompletedTask : work(rights)));

    /// <summary>Tells the device of a failure, and closes the collection, or the whole socket if the name is empty.</summary>
    /// <remarks>A failure does not revoke any right, so the device can retry its request.</remarks>
    public async Task ReportFailureAsync(string name, Exception failure)
    {
        // If the request was deliberately refused, the device is told the reason.
        // Any other exception is only logged, and the device gets a generic message.
        bool isRefusal = failure is HhsException { Why.Code: RejectCode.InvalidOperation };
        string? refusal = isRefusal ? failure.Message : null;
        LogTrouble(Host.Log, refusal is null ? failure : null, Reject.Excerpt(name), refusal ?? failure.Message);
        if (name.Length > 0) Collections.Remove(name);
        await Link.SendAsync(new LoginMessage.Trouble(name, refusal ?? "the server cannot check your access now")).On(Loop);
        if (name.Length == 0) Link.End("refused");
    }

    private bool TakesRequests()
    {
        Loop.AssertCurrent();
        if (_queue.IsFull) Link.End("too many requests");
        return !Link.IsClosed;
    }

    private async Task RunQueuedAsync(string name, Func<Task> work)
    {
        // A change of rights is applied before the device's own requests.
        if (_haveRightsChanged) await RunGuardedAsync("", ApplyChangedRightsAsync).On(Loop);
        await RunGuardedAsync(name, work).On(Loop);
    }

    // In a cluster, the news that a collection was deleted or has a new generation can be lost, so the regular check also reads the generations.
    // Each name costs a row of a query, so each check reads only some of the names.
    private async Task CheckRegularlyAsync()
    {
        int turns = 1 + (Collections.ByName.Count / GenerationsPerCheck);
        int position = _regularChecks++;
        var outdated = Host.IsShared ? _opener.FindOutdated([.. Collections.ByName.Values.Where(_ => position++ % turns == 0)]) : [];
        outdated.UnionWith(Host.Recovery.Erasures.FindWithheld(Collections.ByName.Keys));
        await RecheckAllAsync(mustAnswer: open => outdated.Contains(open.Request.Name) || socket.LostAccess.IsStalled(open.Request.Name)).On(Loop);
        if (!Link.IsClosed) socket.Progress.Save(isConnected: true);
    }

    // A change of the user's rights can retire this device's key although its access stays the same.
    // So each open collection is answered again, unless its right is still on record with the same key.
    private Task ApplyChangedRightsAsync()
    {
        _haveRightsChanged = false;
        var rights = new LoginRecords(Host.Journal).RightsOf(Link.User).Where(right => right.Device == Link.Key);
        var stored = rights.Select(right => (right.Name, right.Writer)).ToHashSet();
        return RecheckAllAsync(mustAnswer: open => !stored.Contains((open.Request.Name, WriterOf(open))));

        KeyId? WriterOf(OpenCollection open) => open.Allowed == Access.Write ? (open.Request.Writer ?? Link.PublicKey!).KeyId : null;
    }

    // Asks the app again about each open collection, and then about the kept names.
    private async Task RecheckAllAsync(Func<OpenCollection, bool> mustAnswer)
    {
        await using var scope = Host.CreateScope();
        foreach (var (name, open) in Collections.ByName)
        {
            await RunGuardedAsync(name, async () =>
            {
                var access = await GetAccessAsync(name, scope).On(Loop);
                bool hasWaitEnded = open.IsWaiting && !Host.Recovery.Policy.HoldsAccessChanges;
                if (access != open.Allowed || hasWaitEnded || mustAnswer(open)) await _opener.AnswerAsync([new(open.Request, access)]).On(Loop);
            }).On(Loop);
        }
        if (!Link.IsClosed) await socket.Checks.ResumeAsync().On(Loop);
        if (!Link.IsClosed) await socket.Kept.RefreshAsync().On(Loop);
    }

    private async Task OpenAsync(IReadOnlyList<LoginMessage.Open> requests)
    {
        var waiting = new Queue<LoginMessage.Open>(requests);
        while (waiting.Count > 0) await _opener.AnswerAsync(await DecideAsync(waiting).On(Loop)).On(Loop);
        _firstOpening.TrySetResult();
    }

    // Asks the app about the waiting requests. It stops early if the callback is slow, so that the device gets the first answers meanwhile.
    private async Task<List<AccessDecision>> DecideAsync(Queue<LoginMessage.Open> waiting)
    {
        var (decisions, start) = (new List<AccessDecision>(), Host.Time.GetTimestamp());
        var generations = _opener.PrefetchGenerations(waiting);
        await using var scope = Host.CreateScope();
        while (waiting.TryDequeue(out var request))
        {
            await RunGuardedAsync(request.Name, async () =>
            {
                var current = await _opener.ReportDeletionAsync(request, generations.GetValueOrDefault(request.Name)).On(Loop);
                Validate(current, decisions);
                decisions.Add(new(current, await GetAccessAsync(current.Name, scope).On(Loop)));
            }).On(Loop);
            if (Host.Time.GetElapsedTime(start) >= AnswerDelayMax) break;
        }
        return decisions;
    }

    // The callback's exception is wrapped, so that its text never reaches the device.
    private async Task<Access> GetAccessAsync(string name, IAppScope scope)
    {
        if (Host.RegistrationOf(name) is null) return Access.None;
        try
        {
            return await scope.GetAccessAsync(Link.Device.Claims, name).On(Loop);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException("the callback of MapHhs has failed, or has not returned in time", failure);
        }
    }

    private void Validate(LoginMessage.Open request, List<AccessDecision> unanswered)
    {
        var open = Collections.ByName;
        int free = Host.Options.NamesMax - open.Count;
        bool isFull = unanswered.Count >= free && unanswered.Count(other => !open.ContainsKey(other.Request.Name)) >= free;
        bool isOverLimit = isFull && !open.ContainsKey(request.Name);
        if (isOverLimit) throw HhsException.Invalid($"this device has reached the limit of {Host.Options.NamesMax} open collections");
        if (!request.IsProvedFor(Link.Device.Key)) throw HhsException.Invalid("the writer's key is not proved");
    }

    // Closes the socket if its login has been revoked. Returns true if the socket is closed, for that or any other reason.
    private bool CloseIfRevoked(UserRights rights)
    {
        if (Link.IsClosed || Link.Key is null || !rights.IsLoginRevoked(Link.Device)) return Link.IsClosed;
        socket.Progress.CloseAll();
        socket.Revocation.Start();
        if (Link.Device.Issued is null) LogNoTime(Host.Log, Link.User);
        return true;
    }

    private async Task RunGuardedAsync(string name, Func<Task> work)
    {
        try
        {
            if (!Link.IsClosed) await work().On(Loop);
        }
        catch (Exception failure)
        {
            await ReportFailureAsync(name, failure).On(Loop);
        }
    }

    [LoggerMessage(5, LogLevel.Warning, "A login of the revoked user {User} is refused because its time is unknown. "
        + "To accept new logins, add the claim auth_time or iat, or set HhsLoginOptions.LoginTime")]
    private static partial void LogNoTime(ILogger log, ContentHash user);

    [LoggerMessage(4, LogLevel.Warning, "A device's request for '{Name}' is refused: {Why}")]
    private static partial void LogTrouble(ILogger log, Exception? failure, string name, string why);

    public const string SignedOut = "signed out";

    private const int GenerationsPerCheck = 20;
    private static readonly TimeSpan AnswerDelayMax = TimeSpan.FromSeconds(1);
}
