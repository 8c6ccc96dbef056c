using System.Net;
using System.Net.WebSockets;
using System.Runtime.Versioning;
using Hhs.Actors.Mesh;
using Hhs.Peer.Login;
using Hhs.Peer.Sessions;

namespace Hhs.Peer.App;

/// <summary>
/// The HTTP and WebSocket client for the <c>MapHhs</c> endpoint of an app's server. It sends a bearer token. Source: docs/protocol/login.md.
/// </summary>
[UnsupportedOSPlatform("browser")]
internal sealed class AppServerClient(Uri endpoint, Func<CancellationToken, Task<string?>>? token) : IDisposable
{
    // Redirects are not followed, because they lead to the app's login page.
    // SocketsHttpHandler is used because, on Android, HttpClientHandler is the system's handler, which lacks WebSockets.
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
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
        using var deadline = CreateDeadline(CancellationToken.None);
        string? bearer = await GetBearerHeaderForDialAsync(peer, requestNumber, deadline.Token).ConfigureAwait(false);
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, KeepAliveInterval = TimeSpan.Zero } };
        socket.Options.SetRequestHeader("User-Agent", UserAgent);
        if (bearer is not null) socket.Options.SetRequestHeader("Authorization", bearer);
        try
        {
            await socket.ConnectAsync(SocketAddress, _http, deadline.Token).ConfigureAwait(false);
            peer.Loop.Post(() => AcceptIfNewest(requestNumber));
            return new WebSocketFrames(socket);
        }
        catch (WebSocketException) when (LoginAnswer.RefusalOf(socket.HttpStatusCode) is { } refusal)
        {
            peer.Loop.Post(() => OnDialFailed(peer, requestNumber, refusal, refusal.Why));
            throw;
        }
        catch (Exception failure) when (failure is WebSocketException or OperationCanceledException)
        {
            bool isLimited = socket.HttpStatusCode == HttpStatusCode.TooManyRequests;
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
        _http.Dispose();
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
        var (isSent, isAnswered) = (false, false);
        try
        {
            string? bearer = await GetBearerHeaderAsync(deadline.Token).ConfigureAwait(false);
            isSent = true;
            using var response = await GetAsync(bearer, deadline.Token).ConfigureAwait(false);
            isAnswered = true;
            return await LoginAnswer.ReadAsync(response, deadline.Token).ConfigureAwait(false);
        }
        // Catch every exception type, because the app's token callback runs in this block and can throw anything.
        catch (Exception failure) when (!cancel.IsCancellationRequested)
        {
            string why = failure is OperationCanceledException && deadline.IsCancellationRequested ? "there was no answer in time" : failure.Message;
            if (!isSent && _guard.NeedsConfirmation) isAnswered = await AnswersWithoutTokenAsync(cancel).ConfigureAwait(false);
            return new(isAnswered ? LoginOutcome.Outage : LoginOutcome.Offline, why);
        }
    }

    // A token callback throws without a network, but it may also throw because nobody is logged in.
    private async Task<bool> AnswersWithoutTokenAsync(CancellationToken cancel)
    {
        using var deadline = CreateDeadline(cancel);
        try
        {
            using var response = await GetAsync(bearer: null, deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            cancel.ThrowIfCancellationRequested();
            return false;
        }
    }

    private async Task<HttpResponseMessage> GetAsync(string? bearer, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
        request.Headers.Add("User-Agent", UserAgent);
        if (bearer is not null) request.Headers.Add("Authorization", bearer);
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel).ConfigureAwait(false);
    }

    private CancellationTokenSource CreateDeadline(CancellationToken cancel)
    {
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel, _disposed.Token);
        deadline.CancelAfter(WebSocketFrames.ConnectTimeout);
        return deadline;
    }

    private async Task<string?> GetBearerHeaderForDialAsync(LoopPeer peer, int requestNumber, CancellationToken cancel)
    {
        try
        {
            return await GetBearerHeaderAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (_guard.NeedsConfirmation)
        {
            bool isAnswered = await AnswersWithoutTokenAsync(CancellationToken.None).ConfigureAwait(false);
            var answer = new LoginAnswer(isAnswered ? LoginOutcome.Outage : LoginOutcome.Offline, failure.Message);
            peer.Loop.Post(() => OnDialFailed(peer, requestNumber, answer, answer.Why));
            throw;
        }
    }

    // Returns the Authorization header value, or null if there is no token.
    // The app's token callback runs on the thread pool, so that it cannot block the event loop.
    // The token's characters are checked here, because .NET's exception for an invalid header would reveal the token in its message.
    private async Task<string?> GetBearerHeaderAsync(CancellationToken cancel)
    {
        string? text = token is null ? null : await Task.Run(() => token(cancel), cancel).WaitAsync(cancel).ConfigureAwait(false);
        if (string.IsNullOrWhiteSpace(text)) return null;
        if (text.AsSpan().Trim().ContainsAnyExceptInRange('!', '~')) throw new FormatException("the token has a character that a header cannot carry");
        return $"Bearer {text.Trim()}";
    }

    private const string UserAgent = "Hhs.Peer";   // Firewalls such as AWS WAF answer 403 to a request without a user agent.
    private const string NoAnswerYet = "the server has not answered yet";
    private const string NoWebSockets = "the server answers requests, but the WebSocket fails: a proxy probably does not forward WebSockets";
    private const string TooManyConnections = "it answers 429: there are too many connections";
}
