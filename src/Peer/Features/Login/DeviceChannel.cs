using System.Net.WebSockets;
using System.Runtime.Versioning;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>The channel of a desktop or phone app. It sends the token as a header, and no cookies.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed class DeviceChannel(Uri endpoint) : IServerChannel
{
    // Redirects are not followed, because they lead to the app's login page.
    // SocketsHttpHandler is used because, on Android, HttpClientHandler is the system's handler, which lacks WebSockets.
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });

    public bool HidesAnswers => false;

    public bool CanDial => true;

    public async Task<LoginAnswer> AskAsync(string? token, CancellationToken cancel)
    {
        using var response = await GetAsync(token, cancel).ConfigureAwait(false);
        return await LoginAnswer.ReadAsync(response, cancel).ConfigureAwait(false);
    }

    public async Task PingAsync(CancellationToken cancel) => (await GetAsync(token: null, cancel).ConfigureAwait(false)).Dispose();

    public async Task<IFrameTransport> DialAsync(string? token, CancellationToken cancel)
    {
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, KeepAliveInterval = TimeSpan.Zero } };
        socket.Options.SetRequestHeader("User-Agent", UserAgent);
        if (token is not null) socket.Options.SetRequestHeader("Authorization", $"Bearer {token}");
        try
        {
            await socket.ConnectAsync(AppAddresses.SocketOf(endpoint), _http, cancel).ConfigureAwait(false);
            return new WebSocketFrames(socket);
        }
        catch (WebSocketException failure)
        {
            throw new HttpRequestException(failure.Message, failure, socket.HttpStatusCode);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> GetAsync(string? token, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
        request.Headers.Add("User-Agent", UserAgent);
        if (token is not null) request.Headers.Add("Authorization", $"Bearer {token}");
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel).ConfigureAwait(false);
    }

    private const string UserAgent = "Hhs.Peer";   // Firewalls such as AWS WAF answer 403 to a request without a user agent.
}
