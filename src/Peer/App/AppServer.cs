using System.Net;
using System.Net.WebSockets;
using System.Runtime.Versioning;
using System.Text.Json;
using Hhs.Model.Identity;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Peer.App;

/// <summary>The <c>MapHhs</c> endpoint of an app's server, reached with a bearer token. Source: docs/protocol/login.md.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed class AppServer(Uri endpoint, Func<CancellationToken, Task<string?>>? token) : IDisposable
{
    // A redirect leads to the app's login page. On Android, HttpClientHandler is the system's handler, which has no WebSockets.
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
    private int _greetings, _lastHeard;

    public Uri SocketAddress { get; } = endpoint is { IsAbsoluteUri: true, Scheme: "http" or "https" }
        ? new UriBuilder(endpoint) { Scheme = endpoint.Scheme == "https" ? "wss" : "ws" }.Uri
        : throw new ArgumentException($"the Server '{endpoint}' has to begin with https:// or http://, and end with the path of MapHhs");

    /// <summary>Asks who is logged in, and has the peer stay connected from then on.</summary>
    public async Task GreetAsync(LoopPeer peer, CancellationToken cancel)
    {
        int number = Interlocked.Increment(ref _greetings);
        (LoginMessage.Welcome? Welcome, bool IsRefused, string Why) told = (null, false, "");
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(WebSocketFrames.ConnectWithin);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
            request.Headers.Add("User-Agent", UserAgent);
            if (await BearerAsync(patience.Token).ConfigureAwait(false) is { } bearer) request.Headers.Add("Authorization", bearer);
            using var answer = await _http.SendAsync(request, patience.Token).ConfigureAwait(false);
            told.IsRefused = IsRefusal(answer.StatusCode);
            using var json = JsonDocument.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(patience.Token).ConfigureAwait(false));
            told.Welcome = new(json.RootElement.GetProperty("user").GetString()!, KeyId.Parse(json.RootElement.GetProperty("key").GetString()!));
        }
        catch (Exception failure) when (!cancel.IsCancellationRequested)   // the app's own callback can throw anything
        {
            told.Why = failure is JsonException or KeyNotFoundException ? "it does not answer as MapHhs does" : failure.Message;
        }
        await peer.Loop.DoAsync(() =>
        {
            if (number < _lastHeard) return;   // a later one, with a newer token, was quicker
            _lastHeard = number;
            peer.Login.Begin(SocketAddress, told.Welcome);
            if (told.IsRefused) peer.Login.Expire(Refused);
            else if (told.Welcome is null) peer.Login.Fail(SyncStatus.Offline, $"the server {endpoint} cannot be reached: {told.Why}");
        }).ConfigureAwait(false);
    }

    public async Task<IFrames> ConnectAsync(LoopPeer peer)
    {
        using var patience = new CancellationTokenSource(WebSocketFrames.ConnectWithin);
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, KeepAliveInterval = TimeSpan.Zero } };
        socket.Options.SetRequestHeader("User-Agent", UserAgent);
        if (await BearerAsync(patience.Token).ConfigureAwait(false) is { } bearer) socket.Options.SetRequestHeader("Authorization", bearer);
        try
        {
            await socket.ConnectAsync(SocketAddress, _http, patience.Token).ConfigureAwait(false);
            return new WebSocketFrames(socket);
        }
        catch (WebSocketException) when (IsRefusal(socket.HttpStatusCode))
        {
            peer.Loop.Post(() => peer.Login.Expire(Refused));
            throw;
        }
    }

    public void Dispose() => _http.Dispose();

    // The app's callback must not run on the event loop. The message of a bad header would quote the token.
    private async Task<string?> BearerAsync(CancellationToken cancel)
    {
        string? text = token is null ? null : await Task.Run(() => token(cancel), cancel).WaitAsync(cancel).ConfigureAwait(false);
        if (string.IsNullOrWhiteSpace(text)) return null;
        if (text.AsSpan().Trim().ContainsAnyExceptInRange('!', '~')) throw new FormatException("the token has a character that a header cannot carry");
        return $"Bearer {text.Trim()}";
    }

    private static bool IsRefusal(HttpStatusCode status) => (int)status is 302 or 401 or 403;

    private const string UserAgent = "Hhs.Peer";   // firewalls such as AWS WAF answer 403 to a request without one
    private const string Refused = "the server does not accept your token: log in again";
}
