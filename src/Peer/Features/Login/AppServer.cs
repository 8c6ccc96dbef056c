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
internal sealed class AppServer(Uri endpoint, Func<CancellationToken, Task<string?>>? token) : IDisposable
{
    // Redirects are not followed, because they lead to the app's login page.
    // SocketsHttpHandler is used because, on Android, HttpClientHandler is the system's handler, which lacks WebSockets.
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
    private readonly CancellationTokenSource _disposed = new();
    private int _requests, _lastHeard;
    private LoginGuard _guard = null!;
    private volatile LoginClient? _login;
    private Task _firstGreeting = Task.CompletedTask;
    private Task? _firstAnswer;   // All callers share this wait, so that an unresponsive network delays the start only once.

    public Uri SocketAddress { get; } = endpoint is { IsAbsoluteUri: true, Scheme: "http" or "https" }
        ? new UriBuilder(endpoint) { Scheme = endpoint.Scheme == "https" ? "wss" : "ws" }.Uri
        : throw new ArgumentException($"the Server '{endpoint}' has to begin with https:// or http://, and end with the path of MapHhs");

    /// <summary>Attaches this client to a peer that has just opened, and sends the first request.</summary>
    public void Start(LoopPeer peer, LoginGuard guard)
    {
        _guard = guard;
        peer.Loop.Post(() => (_login = peer.Login).UserNamed = guard.OnUser);
        _firstGreeting = GreetAsync(peer, CancellationToken.None);
    }

    /// <summary>
    /// Waits for the server's first answer, up to the timeout. While calls are refused, it sends a new request, because the user may have logged in.
    /// </summary>
    public async Task WaitForLoginAsync(LoopPeer peer, TimeSpan timeout, CancellationToken cancel)
    {
        bool asksAgain = _firstGreeting.IsCompleted && _guard.Refusal is not null;
        var answer = asksAgain ? GreetAsync(peer, CancellationToken.None) : _firstAnswer ??= _firstGreeting.WaitAsync(timeout, CancellationToken.None);
        await answer.WaitAsync(timeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
    }

    /// <summary>Returns the peer's connection states including the server, even before the server's key is known.</summary>
    /// <remarks>A login error takes precedence over a dial error, because it explains more.</remarks>
    public IReadOnlyList<PeerState> WithServer(IReadOnlyList<PeerState> peers)
    {
        string? trouble = _login?.Trouble;
        bool IsServer(PeerState peer) => PeerAddress.TryParse(peer.Address, out var address, out _) && address.Endpoint == SocketAddress;
        if (!peers.Any(IsServer)) return [.. peers, new($"{SocketAddress}", IsConnected: false, trouble ?? NoAnswerYet)];
        return [.. peers.Select(peer => IsServer(peer) && !peer.IsConnected ? peer with { Trouble = trouble ?? peer.Trouble ?? NoAnswerYet } : peer)];
    }

    /// <summary>Asks the server for the logged-in user and the server's key, and makes the peer stay connected to the server.</summary>
    public async Task GreetAsync(LoopPeer peer, CancellationToken cancel)
    {
        int number = Interlocked.Increment(ref _requests);
        var told = await AskAsync(cancel).ConfigureAwait(false);
        await peer.Loop.DoAsync(() =>
        {
            if (!TakeIfNewest(number)) return;
            peer.Login.Begin(SocketAddress, told.Welcome);
            if (told.IsRefused) Refuse(peer);
            else if (told.Welcome is null) peer.Login.Fail(SyncStatus.Offline, $"the server {endpoint} cannot be reached: {told.Why}");
        }).ConfigureAwait(false);
    }

    public async Task<IFrames> ConnectAsync(LoopPeer peer)
    {
        int number = Interlocked.Increment(ref _requests);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
        patience.CancelAfter(WebSocketFrames.ConnectWithin);
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, KeepAliveInterval = TimeSpan.Zero } };
        socket.Options.SetRequestHeader("User-Agent", UserAgent);
        if (await BearerAsync(patience.Token).ConfigureAwait(false) is { } bearer) socket.Options.SetRequestHeader("Authorization", bearer);
        try
        {
            await socket.ConnectAsync(SocketAddress, _http, patience.Token).ConfigureAwait(false);
            peer.Loop.Post(() => TakeIfNewest(number));
            return new WebSocketFrames(socket);
        }
        catch (WebSocketException) when (IsRefusal(socket.HttpStatusCode))
        {
            peer.Loop.Post(() => { if (TakeIfNewest(number)) Refuse(peer); });
            throw;
        }
        catch (Exception failure) when (failure is WebSocketException or OperationCanceledException)
        {
            throw new IOException(await ExplainAsync(peer, number, socket.HttpStatusCode).ConfigureAwait(false), failure);
        }
    }

    public void Dispose()
    {
        _ = _disposed.CancelAsync();   // Cancel on another thread, because the app's token callback may have registered cancellation handlers.
        _http.Dispose();
    }

    // Runs on the event loop. Returns false if a later request, which may carry a newer token, has already been answered.
    private bool TakeIfNewest(int request)
    {
        _lastHeard = Math.Max(_lastHeard, request);
        return request == _lastHeard;
    }

    private void Refuse(LoopPeer peer)
    {
        _guard.OnNotLoggedIn();
        peer.Login.Expire(Refused);
    }

    // A plain HTTP request distinguishes a server that is down from a proxy that blocks only WebSockets.
    private async Task<string> ExplainAsync(LoopPeer peer, int number, HttpStatusCode status)
    {
        if (status == HttpStatusCode.TooManyRequests) return "it answers 429: there are too many connections";
        var told = await AskAsync(CancellationToken.None).ConfigureAwait(false);
        if (told is { Welcome: null, IsRefused: false }) return told.Why;
        peer.Loop.Post(() =>
        {
            if (!TakeIfNewest(number)) return;
            if (told.Welcome is null) Refuse(peer);
            else if (peer.Login.IsOwn(told.Welcome)) peer.Login.Fail(SyncStatus.Offline, NoWebSockets);
        });
        return told.IsRefused ? Refused : NoWebSockets;
    }

    private async Task<(LoginMessage.Welcome? Welcome, bool IsRefused, string Why)> AskAsync(CancellationToken cancel)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel, _disposed.Token);
        patience.CancelAfter(WebSocketFrames.ConnectWithin);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
            request.Headers.Add("User-Agent", UserAgent);
            if (await BearerAsync(patience.Token).ConfigureAwait(false) is { } bearer) request.Headers.Add("Authorization", bearer);
            using var answer = await _http.SendAsync(request, patience.Token).ConfigureAwait(false);
            if (IsRefusal(answer.StatusCode)) return (null, true, Refused);
            using var json = JsonDocument.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(patience.Token).ConfigureAwait(false));
            return (new(json.RootElement.GetProperty("user").GetString()!, KeyId.Parse(json.RootElement.GetProperty("key").GetString()!)), false, "");
        }
        catch (Exception failure) when (!cancel.IsCancellationRequested)   // The app's token callback can throw any exception.
        {
            return (null, false, failure switch
            {
                JsonException or KeyNotFoundException => "the response is not that of a MapHhs endpoint",
                OperationCanceledException when patience.IsCancellationRequested => "there was no answer in time",
                _ => failure.Message,
            });
        }
    }

    // The app's callback runs on the thread pool, because it must not run on the event loop.
    // The token is validated first, because the exception for an invalid header would quote the token.
    private async Task<string?> BearerAsync(CancellationToken cancel)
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
    private const string Refused = "the server does not accept your token: log in again";
}
