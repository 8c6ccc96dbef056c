using System.Net;
using Hhs.Actors.Mesh;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer.Sessions;

namespace Hhs.Peer;

/// <summary>The client for the <c>MapHhs</c> endpoint of an app's server. It asks who is logged in, and dials. Source: docs/protocol/login.md.</summary>
internal sealed class AppServerClient(Uri endpoint, Func<CancellationToken, Task<string?>>? token) : IDisposable
{
    private readonly IServerChannel _channel =
        OperatingSystem.IsBrowser() ? new BrowserChannel(endpoint, new(), ChallengeLimiter.OfPage(endpoint)) : new DeviceChannel(endpoint);
    private readonly CancellationTokenSource _disposed = new();
    private int _requests, _newestAnswered;
    private LoginGuard _guard = null!;
    private volatile LoginClient? _login;
    private Task<bool> _firstLoginCheck = Task.FromResult(false);
    // The wait for the server's first login answer.
    // All callers share this task and its timeout, so that an unresponsive network delays the app's start only once.
    private Task? _firstLoginWait;

    public Uri SocketAddress { get; } = AppAddresses.SocketOf(endpoint);

    /// <summary>Attaches this client to a peer that has just opened, and asks the server who is logged in.</summary>
    public void Start(LoopPeer peer, LoginGuard guard)
    {
        _guard = guard;
        peer.Loop.Post(() => (_login = peer.Login).UserReported = guard.OnUser);
        _firstLoginCheck = CheckLoginAsync(peer, CancellationToken.None);
        if (_channel is BrowserChannel browser) new BrowserLoginKeeper(this, browser, peer).Start();
    }

    /// <summary>
    /// Waits, up to the timeout, until the server has first reported who is logged in.
    /// If the login check currently blocks the app's reads and writes, this method asks the server again, because the user may have logged in since.
    /// </summary>
    public async Task WaitForLoginAsync(LoopPeer peer, TimeSpan timeout, CancellationToken cancel)
    {
        bool checksAgain = _firstLoginCheck.IsCompleted && _guard.Refusal is not null;
        Task answer = checksAgain
            ? CheckLoginAsync(peer, CancellationToken.None)
            : _firstLoginWait ??= _firstLoginCheck.WaitAsync(timeout, CancellationToken.None);
        await answer.WaitAsync(timeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
    }

    /// <summary>Returns the peer's connection states including the server, even before the server's key is known.</summary>
    /// <remarks>A login error takes precedence over a dial error, because it explains more.</remarks>
    public IReadOnlyList<PeerState> WithServer(IReadOnlyList<PeerState> peers)
    {
        string? error = _login?.Error;
        bool IsServer(PeerState peer) => PeerAddress.TryParse(peer.Address, out var address, out _) && address.Endpoint == SocketAddress;
        if (!peers.Any(IsServer)) return peers.Append(new($"{SocketAddress}", IsConnected: false, error ?? NoAnswerYet)).ToArray();
        return peers.Select(peer => IsServer(peer) && !peer.IsConnected ? peer with { Trouble = error ?? peer.Trouble ?? NoAnswerYet } : peer).ToArray();
    }

    /// <summary>Asks the server for the logged-in user and the server's key, and makes the peer stay connected to the server.</summary>
    /// <returns>False if the server could not be reached.</returns>
    public async Task<bool> CheckLoginAsync(LoopPeer peer, CancellationToken cancel)
    {
        int requestNumber = Interlocked.Increment(ref _requests);
        var response = await RequestLoginAsync(cancel).ConfigureAwait(false);
        await peer.Loop.InvokeAsync(() =>
        {
            if (!AcceptIfNewest(requestNumber)) return;
            peer.Login.Start(SocketAddress, response.Welcome);
            if (response.Welcome is not null) return;
            _guard.OnNoUser(response);
            if (response.Outcome == LoginOutcome.NotLoggedIn) peer.Login.Expire(response.Why);
            else peer.Login.ReportFailure(SyncStatus.Offline, $"the server {endpoint} cannot be reached: {response.Why}");
        }).ConfigureAwait(false);
        return response.Outcome is LoginOutcome.LoggedIn or LoginOutcome.NotLoggedIn;
    }

    /// <summary>Sends a request that renews a sliding cookie. The socket stays open, so a failure is not reported.</summary>
    public Task RenewAsync() => RequestLoginAsync(CancellationToken.None);

    /// <summary>Asks the server again if the last attempt to log in or to connect has failed. Call it before a call that needs the server.</summary>
    public async Task RetryIfFailedAsync(LoopPeer peer, CancellationToken cancel)
    {
        // A request that has just found no server is not repeated, because that would double the caller's wait.
        if (!_firstLoginCheck.IsCompleted && !await _firstLoginCheck.WaitAsync(cancel).ConfigureAwait(false)) return;
        if (_login is not { IsDialling: true, Error: null }) await CheckLoginAsync(peer, cancel).ConfigureAwait(false);
    }

    public async Task<IFrameTransport> ConnectAsync(LoopPeer peer, bool mayRetry = true)
    {
        int requestNumber = Interlocked.Increment(ref _requests);
        if (!_channel.CanDial && await RequestLoginAsync(CancellationToken.None).ConfigureAwait(false) is { Welcome: null } noUser)
        {
            peer.Loop.Post(() => OnDialFailed(peer, requestNumber, noUser, noUser.Why));
            throw new IOException(noUser.Why);
        }
        using var deadline = CreateDeadline(CancellationToken.None);
        string? bearer = await GetTokenForDialAsync(peer, requestNumber, deadline.Token).ConfigureAwait(false);
        try
        {
            var frames = await _channel.DialAsync(bearer, deadline.Token).ConfigureAwait(false);
            peer.Loop.Post(() => AcceptIfNewest(requestNumber));
            return frames;
        }
        catch (HttpRequestException failure) when (failure.StatusCode is { } status && LoginAnswer.RefusalOf(status) is { } refusal)
        {
            peer.Loop.Post(() => OnDialFailed(peer, requestNumber, refusal, refusal.Why));
            throw;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            bool isLimited = failure is HttpRequestException { StatusCode: HttpStatusCode.TooManyRequests };
            if (isLimited && !_guard.NeedsConfirmation) throw new IOException(TooManyConnections, failure);
            // A plain HTTP request distinguishes a server that is down from one that is busy, or from a proxy that blocks only WebSockets.
            var response = await RequestLoginAsync(CancellationToken.None).ConfigureAwait(false);
            bool mayBeBusy = failure is OperationCanceledException && response.Welcome is not null;
            if (mayBeBusy && mayRetry) return await ConnectAsync(peer, mayRetry: false).ConfigureAwait(false);
            string socketError = isLimited ? TooManyConnections : NoWebSockets;
            string why = response.Welcome is null ? response.Why : socketError;
            peer.Loop.Post(() => OnDialFailed(peer, requestNumber, response, why));
            throw new IOException(why, failure);
        }
    }

    public void Dispose()
    {
        _ = _disposed.CancelAsync();   // Cancel on another thread, because the app's token callback may have registered cancellation handlers.
        _channel.Dispose();
    }

    // Runs on the event loop. Returns false if a later request, which may carry a newer token, has already been answered.
    private bool AcceptIfNewest(int request)
    {
        _newestAnswered = Math.Max(_newestAnswered, request);
        return request == _newestAnswered;
    }

    // Runs on the event loop.
    private void OnDialFailed(LoopPeer peer, int requestNumber, LoginAnswer answer, string why)
    {
        if (requestNumber < _newestAnswered) return;
        // After a mere failure, an earlier request may still report who is logged in.
        if (answer.Outcome is LoginOutcome.LoggedIn or LoginOutcome.NotLoggedIn) _newestAnswered = requestNumber;
        if (answer.Welcome is null) _guard.OnNoUser(answer);
        else if (peer.Login.CheckOwner(answer.Welcome)) peer.Login.ReportFailure(SyncStatus.Offline, why);
        if (answer.Outcome == LoginOutcome.NotLoggedIn) peer.Login.Expire(why);
    }

    private async Task<LoginAnswer> RequestLoginAsync(CancellationToken cancel)
    {
        using var deadline = CreateDeadline(cancel);
        bool isSent = false;
        try
        {
            string? bearer = await GetTokenAsync(deadline.Token).ConfigureAwait(false);
            isSent = true;
            var answer = await _channel.AskAsync(bearer, deadline.Token).ConfigureAwait(false);
            cancel.ThrowIfCancellationRequested();
            return answer;
        }
        // Catch every exception type, because the app's token callback runs in this block and can throw anything.
        catch (Exception failure) when (!cancel.IsCancellationRequested)
        {
            bool isLate = failure is OperationCanceledException && deadline.IsCancellationRequested;
            bool mayBeAnswered = !isSent || (_channel.HidesAnswers && !isLate);
            bool isAnswered = mayBeAnswered && _guard.NeedsConfirmation && await AnswersWithoutTokenAsync(cancel).ConfigureAwait(false);
            return new(isAnswered ? LoginOutcome.Outage : LoginOutcome.Offline, isLate ? LoginAnswer.NoAnswerInTime : failure.Message);
        }
    }

    // A token callback throws without a network, but it may also throw because nobody is logged in.
    private async Task<bool> AnswersWithoutTokenAsync(CancellationToken cancel)
    {
        using var deadline = CreateDeadline(cancel);
        try
        {
            await _channel.PingAsync(deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            cancel.ThrowIfCancellationRequested();
            return false;
        }
    }

    private CancellationTokenSource CreateDeadline(CancellationToken cancel)
    {
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel, _disposed.Token);
        deadline.CancelAfter(WebSocketFrames.ConnectTimeout);
        return deadline;
    }

    private async Task<string?> GetTokenForDialAsync(LoopPeer peer, int requestNumber, CancellationToken cancel)
    {
        try
        {
            return await GetTokenAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (_guard.NeedsConfirmation)
        {
            bool isAnswered = await AnswersWithoutTokenAsync(CancellationToken.None).ConfigureAwait(false);
            var answer = new LoginAnswer(isAnswered ? LoginOutcome.Outage : LoginOutcome.Offline, failure.Message);
            peer.Loop.Post(() => OnDialFailed(peer, requestNumber, answer, answer.Why));
            throw;
        }
    }

    // Returns null if there is no token.
    // The app's token callback runs on the thread pool, so that it cannot block the event loop.
    // The token's characters are checked here, because .NET's exception for an invalid header would reveal the token in its message.
    private async Task<string?> GetTokenAsync(CancellationToken cancel)
    {
        string? text = token is null ? null : await Task.Run(() => token(cancel), cancel).WaitAsync(cancel).ConfigureAwait(false);
        if (string.IsNullOrWhiteSpace(text)) return null;
        if (text.AsSpan().Trim().ContainsAnyExceptInRange('!', '~')) throw new FormatException("the token has a character that a header cannot carry");
        return text.Trim();
    }

    private const string NoAnswerYet = "the server has not answered yet";
    private const string NoWebSockets = "the server answers requests, but the WebSocket fails: a proxy probably does not forward WebSockets";
    private const string TooManyConnections = "it answers 429: there are too many connections";
}
