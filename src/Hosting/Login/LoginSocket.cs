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

/// <summary>WebSocket of a logged-in user. It answers the device's questions in their order, and keeps the allow list of its session.</summary>
internal sealed partial class LoginSocket(WebSocket socket, string remote, LoginDevice login, HhsNode node, HhsUsers users, ServedObjects served, ILogger log)
    : WebSocketConnection(socket, null, remote, node.Limits), ILoginConnection
{
    private readonly SemaphoreSlim _sending = new(1), _turn = new(0);   // the first turn begins when the device is bound to its user
    private readonly Pace _pace = Pace.Allowing(users.Options.NamesMax, RequestEvery);
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly CopiedFiles _files = new(node);
    private ImmutableDictionary<string, (LoginMessage.Open Asked, LoginMessage.Opened Told)> _opened =
        ImmutableDictionary.Create<string, (LoginMessage.Open, LoginMessage.Opened)>(StringComparer.Ordinal);
    private volatile ImmutableHashSet<string> _topics = [];
    private volatile bool _isOver;
    private IActorRef _session = ActorRefs.Nobody;
    private PublicKey? _key;
    private int _waiting;
    private bool _hasNews;

    /// <summary>The device's key, once it is proved.</summary>
    public KeyId? Key => _key?.KeyId;

    private LoginDevice Device => login with { Key = Key ?? default };

    /// <summary>Runs the session until the socket ends, or a token is cancelled.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        users.Add(this, login.User, node);
        await SayAsync(new LoginMessage.Welcome($"{login.User}", node.KeyId)).ConfigureAwait(false);
        node.Accept(this);
        using var checks = users.Time.CreateTimer(state => _ = CheckAsync(isNews: false), null, users.Options.CheckEvery, users.Options.CheckEvery);
        await Ended.WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End("the login has expired, or the server stops");
        await Ended.WaitAsync(RequestEvery * 500, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // or the node is gone
        users.Remove(this);
        if (_key is null) _turn.Release();
    }

    public void Identified(PublicKey key, IActorRef session)
    {
        (_key, _session) = (key, session);
        _ = Task.Run(async () =>
        {
            await GuardedAsync("", () => InUsersTurnAsync(rights => rights.BindAsync(Device, ConnectedKeys()))).ConfigureAwait(false);
            _turn.Release();
        });

        KeyId[] ConnectedKeys() => [.. users.SocketsOf(login.User).Select(other => other.Key).OfType<KeyId>()];
    }

    public bool Shares(ContentHash file, bool isVisited) => _files.MayHave(file, isVisited, _topics, look => _ = InTurnAsync("", look));

    /// <summary>Asks the callback again. After news, the permissions are looked at also where its answer is the same.</summary>
    public async Task CheckAsync(bool isNews)
    {
        await GuardedAsync("", () => HasEndedAsync(new(node, served, users.Options, login.User))).ConfigureAwait(false);   // not behind a callback that hangs
        if (_key is null || _isOver) return;
        if (isNews) Volatile.Write(ref _hasNews, true);
        await InTurnAsync("", () => isNews ? Task.CompletedTask : OpenAllAsync(isNews: false)).ConfigureAwait(false);
    }

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        while (await base.ReadFrameAsync(cancel).ConfigureAwait(false) is { } bytes)
        {
            if (bytes is [LoginMessage.FrameMark, .. var frame]) return frame;
            if (!LoginMessage.TryRead(bytes, out var message)) throw new FrameFaultException(RejectCode.Malformed, "no login message");
            if (message is LoginMessage.Open open) _ = InTurnAsync(open.Name, () => OpenAsync(open, unless: null));
            else if (message is LoginMessage.Ended) _ = InTurnAsync("", SignOutAsync);
            else throw new FrameFaultException(RejectCode.UnexpectedMessage, "only a server sends this login message");
        }
        return null;
    }

    protected override ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel) =>
        WriteAsync([LoginMessage.FrameMark, .. frame.Span], cancel);

    private async Task OpenAllAsync(bool isNews)
    {
        foreach (var (name, (asked, told)) in _opened) await GuardedAsync(name, () => OpenAsync(asked, isNews ? null : told.Access)).ConfigureAwait(false);
    }

    private async Task OpenAsync(LoginMessage.Open open, Access? unless)
    {
        string name = open.Name;
        if (!_opened.ContainsKey(name) && _opened.Count >= users.Options.NamesMax)
            throw HhsException.Invalid($"{users.Options.NamesMax} collections are open, the most");
        if (unless is null && !open.IsProvedFor(_key!.KeyId)) throw HhsException.Invalid("the writer's key is not proved");
        var access = served.Find(name) is null ? Access.None : await AskAsync(name).ConfigureAwait(false);
        if (access == unless) return;
        if (access == Access.None) Allow(_opened.Remove(name));
        LoginMessage? answer = null;
        await InUsersTurnAsync(async rights => answer = await rights.ApplyAsync(Device, name, open.Writer ?? _key!, access).ConfigureAwait(false))
            .ConfigureAwait(false);
        if (answer is null) return;
        Allow(answer is LoginMessage.Opened told ? _opened.SetItem(name, (open, told)) : _opened.Remove(name));
        await SayAsync(answer).ConfigureAwait(false);
    }

    // The device is told no words of the app's exception.
    private async Task<Access> AskAsync(string name)
    {
        try
        {
            return await served.Callback!.AskAsync(login.Claims, name).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException("the callback of MapHhs has failed, or has not returned in time", failure);
        }
    }

    private async Task SignOutAsync()
    {
        await users.InTurnAsync(login.User, rights => rights.RetireAsync(Device)).ConfigureAwait(false);
        End("signed out");
    }

    private Task InUsersTurnAsync(Func<UserRights, Task> work) => users.InTurnAsync(login.User, async rights =>
    {
        if (!await HasEndedAsync(rights).ConfigureAwait(false)) await work(rights).ConfigureAwait(false);
    });

    private async Task<bool> HasEndedAsync(UserRights rights)
    {
        if (_isOver || _key is null || !rights.HasEnded(Device)) return _isOver;
        _session.Tell(new AllowList([]), ActorRefs.NoSender);
        if (login.Issued is null) LogNoTime(log, login.User);
        await SayAsync(new LoginMessage.Ended()).ConfigureAwait(false);
        End("the login was revoked");
        return true;
    }

    private async Task InTurnAsync(string name, Func<Task> work)
    {
        if (Interlocked.Increment(ref _waiting) > 2 * users.Options.NamesMax + 16) End("too many requests");
        if (_isOver) return;
        await _turn.WaitAsync().ConfigureAwait(false);
        _pace.Spend(RequestEvery, Stopwatch.GetElapsedTime(_started));
        if (_pace.IsOverdrawn(Stopwatch.GetElapsedTime(_started))) await Task.Delay(RequestEvery).ConfigureAwait(false);
        await Task.Yield();   // the work reads the store
        if (Interlocked.Exchange(ref _hasNews, false)) await OpenAllAsync(isNews: true).ConfigureAwait(false);   // before the device's own requests
        await GuardedAsync(name, work).ConfigureAwait(false);
        Interlocked.Decrement(ref _waiting);
        _turn.Release();
    }

    // A failure closes the collection, or without a name the socket. It changes no right, and the device asks again.
    private async Task GuardedAsync(string name, Func<Task> work)
    {
        try
        {
            if (!_isOver) await work().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            string? refusal = failure is HhsException { Why.Code: RejectCode.InvalidOperation } ? failure.Message : null;
            LogTrouble(log, refusal is null ? failure : null, Reject.Excerpt(name), refusal ?? failure.Message);
            if (name.Length > 0) Allow(_opened.Remove(name));
            await SayAsync(new LoginMessage.Trouble(name, refusal ?? "the server cannot check your access now")).ConfigureAwait(false);
            if (name.Length == 0) End("refused");
        }
    }

    private void Allow(ImmutableDictionary<string, (LoginMessage.Open Asked, LoginMessage.Opened Told)> opened)
    {
        _opened = opened;
        _topics = [.. opened.Values.SelectMany(one => one.Told.Objects).Select(id => id.ToString())];
        if (!_isOver) _session.Tell(new AllowList(_topics), ActorRefs.NoSender);
    }

    // A peer can go on sending for a moment after the socket is closed.
    private void End(string why)
    {
        _isOver = true;
        _session.Tell(new AllowList([]), ActorRefs.NoSender);
        Close(why);
    }

    // A device that does not read must not hold up a revocation.
    private async Task SayAsync(LoginMessage message)
    {
        using var patience = new CancellationTokenSource(node.Limits.RequestTimeout);
        var sent = WriteAsync(message.ToBytes(), patience.Token).AsTask();
        await sent.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sent.IsCompletedSuccessfully) End("the device does not read");
    }

    private async ValueTask WriteAsync(byte[] message, CancellationToken cancel)
    {
        await _sending.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await base.WriteFrameAsync(message, cancel).ConfigureAwait(false);
        }
        finally
        {
            _sending.Release();
        }
    }

    [LoggerMessage(5, LogLevel.Warning, "A login of the revoked user {User} is refused because its time is unknown. "
        + "To accept new logins, add the claim auth_time or iat, or set HhsLoginOptions.LoginTime")]
    private static partial void LogNoTime(ILogger log, ContentHash user);

    [LoggerMessage(4, LogLevel.Warning, "A device's request for '{Name}' is refused: {Why}")]
    private static partial void LogTrouble(ILogger log, Exception? failure, string name, string why);

    private static readonly TimeSpan RequestEvery = TimeSpan.FromMilliseconds(10);
}
