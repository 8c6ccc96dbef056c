using System.Net;
using System.Net.WebSockets;
using System.Runtime.Versioning;
using System.Text.Json;
using Hhs.Actors.Mesh;
using Hhs.Model.Identity;
using Hhs.Peer.Login;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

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
        if (!peers.Any(IsServer)) return [.. peers, new($"{SocketAddress}", IsConnected: false, error ?? NoAnswerYet)];
        return [.. peers.Select(peer => IsServer(peer) && !peer.IsConnected ? peer with { Trouble = error ?? peer.Trouble ?? NoAnswerYet } : peer)];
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
            if (response.IsRefused) OnLoginRefused(peer);
            else if (response.Welcome is null) peer.Login.ReportFailure(SyncStatus.Offline, $"the server {endpoint} cannot be reached: {response.Why}");
        }).ConfigureAwait(false);
        return response.IsRefused || response.Welcome is not null;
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
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
        deadline.CancelAfter(WebSocketFrames.ConnectTimeout);
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, KeepAliveInterval = TimeSpan.Zero } };
        socket.Options.SetRequestHeader("User-Agent", UserAgent);
        if (await GetBearerHeaderAsync(deadline.Token).ConfigureAwait(false) is { } bearer) socket.Options.SetRequestHeader("Authorization", bearer);
        try
        {
            await socket.ConnectAsync(SocketAddress, _http, deadline.Token).ConfigureAwait(false);
            peer.Loop.Post(() => AcceptIfNewest(requestNumber));
            return new WebSocketFrames(socket);
        }
        catch (WebSocketException) when (IsRefusal(socket.HttpStatusCode))
        {
            peer.Loop.Post(() => { if (AcceptIfNewest(requestNumber)) OnLoginRefused(peer); });
            throw;
        }
        catch (Exception failure) when (failure is WebSocketException or OperationCanceledException)
        {
            if (socket.HttpStatusCode == HttpStatusCode.TooManyRequests) throw new IOException("it answers 429: there are too many connections", failure);
            // A plain HTTP request distinguishes a server that is down from one that is busy, or from a proxy that blocks only WebSockets.
            var response = await RequestLoginAsync(CancellationToken.None).ConfigureAwait(false);
            bool mayBeBusy = failure is OperationCanceledException && response.Welcome is not null;
            if (mayBeBusy && mayRetry) return await ConnectAsync(peer, mayRetry: false).ConfigureAwait(false);
            throw new IOException(ReportFailure(peer, requestNumber, response), failure);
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

    private void OnLoginRefused(LoopPeer peer)
    {
        _guard.OnNotLoggedIn();
        peer.Login.Expire(TokenRefused);
    }

    // Returns a message that explains why the WebSocket could not connect, given the response to a plain request.
    private string ReportFailure(LoopPeer peer, int requestNumber, (LoginMessage.Welcome? Welcome, bool IsRefused, string Why) response)
    {
        if (response is { Welcome: null, IsRefused: false }) return response.Why;
        peer.Loop.Post(() =>
        {
            if (!AcceptIfNewest(requestNumber)) return;
            if (response.Welcome is null) OnLoginRefused(peer);
            else if (peer.Login.CheckOwner(response.Welcome)) peer.Login.ReportFailure(SyncStatus.Offline, NoWebSockets);
        });
        return response.IsRefused ? TokenRefused : NoWebSockets;
    }

    private async Task<(LoginMessage.Welcome? Welcome, bool IsRefused, string Why)> RequestLoginAsync(CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel, _disposed.Token);
        deadline.CancelAfter(WebSocketFrames.ConnectTimeout);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
            request.Headers.Add("User-Agent", UserAgent);
            if (await GetBearerHeaderAsync(deadline.Token).ConfigureAwait(false) is { } bearer) request.Headers.Add("Authorization", bearer);
            using var response = await _http.SendAsync(request, deadline.Token).ConfigureAwait(false);
            if (IsRefusal(response.StatusCode)) return (null, true, TokenRefused);
            using var json = JsonDocument.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(deadline.Token).ConfigureAwait(false));
            return (new(json.RootElement.GetProperty("user").GetString()!, KeyId.Parse(json.RootElement.GetProperty("key").GetString()!)), false, "");
        }
        // Catch every exception type, because the app's token callback runs in this block and can throw anything.
        catch (Exception failure) when (!cancel.IsCancellationRequested)
        {
            return (null, false, failure switch
            {
                JsonException or KeyNotFoundException => "the response is not that of a MapHhs endpoint",
                OperationCanceledException when deadline.IsCancellationRequested => "there was no answer in time",
                _ => failure.Message,
            });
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

    private static bool IsRefusal(HttpStatusCode status) => (int)status is 302 or 401 or 403;

    private const string UserAgent = "Hhs.Peer";   // Firewalls such as AWS WAF answer 403 to a request without a user agent.
    private const string NoAnswerYet = "the server has not answered yet";
    private const string NoWebSockets = "the server answers requests, but the WebSocket fails: a proxy probably does not forward WebSockets";
    private const string TokenRefused = "the server does not accept your token: log in again";
}
