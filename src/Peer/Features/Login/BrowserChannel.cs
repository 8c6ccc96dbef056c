using System.Buffers.Text;
using System.Text;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>The channel of a Blazor app. It logs in with the token, or else with the page's cookie. Source: docs/protocol/login.md#connecting.</summary>
/// <remarks>A browser sets no headers on a WebSocket, and hides why one has failed. So the socket gets the token and the pass as subprotocols.</remarks>
/// <param name="endpoint">The address of <c>MapHhs</c>.</param>
/// <param name="http">A client that sends requests with <c>fetch</c>. The channel disposes of it.</param>
/// <param name="challenges">Limits the requests that the server redirects to a login.</param>
internal sealed class BrowserChannel(Uri endpoint, HttpClient http, ChallengeLimiter challenges) : IServerChannel
{
    /// <summary>The last answer that has named a user.</summary>
    public LoginAnswer? Login { get; private set; }

    /// <summary>Whether the last request had no token.</summary>
    public bool UsesCookie { get; private set; }

    // A response without CORS headers looks like a missing network.
    public bool HidesAnswers => true;

    public bool CanDial { get; private set; }

    public async Task<LoginAnswer> AskAsync(string? token, CancellationToken cancel)
    {
        (CanDial, UsesCookie) = (false, token is null);
        if (!await challenges.MayAskAsync(token, () => ProbeAsync(cancel)).ConfigureAwait(false)) return NotLoggedIn(token);
        using var response = await FetchAsync(endpoint, token, [], cancel).ConfigureAwait(false);
        challenges.OnAnswer(token, IsRedirect(response));
        if (IsRedirect(response) || LoginAnswer.RefusalOf(response.StatusCode) is not null) return NotLoggedIn(token);
        var answer = await LoginAnswer.ReadAsync(response, cancel).ConfigureAwait(false);
        if (answer.Welcome is not null) (Login, CanDial) = (answer, true);
        return answer;
    }

    // The mode "cors" fails without CORS headers. "no-cors" fails with Cross-Origin-Resource-Policy, and must follow a redirect, whose target can fail.
    public async Task PingAsync(CancellationToken cancel)
    {
        try
        {
            (await FetchAsync(endpoint, null, new() { ["credentials"] = "omit" }, cancel).ConfigureAwait(false)).Dispose();
        }
        catch (HttpRequestException)
        {
            Dictionary<string, object> options = new() { ["credentials"] = "omit", ["mode"] = "no-cors", ["redirect"] = "follow" };
            (await FetchAsync(endpoint, null, options, cancel).ConfigureAwait(false)).Dispose();
        }
    }

    public async Task<IFrameTransport> DialAsync(string? token, CancellationToken cancel)
    {
        List<string> protocols = ["hhs", $"hhs.pass.{Login?.Pass}"];
        if (token is not null) protocols.Add($"hhs.token.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(token))}");
        try
        {
            return await BrowserFrames.ConnectAsync(AppAddresses.SocketOf(endpoint), protocols, cancel).ConfigureAwait(false);
        }
        catch (IOException failure)
        {
            throw new HttpRequestException(failure.Message, failure);
        }
    }

    public void Dispose() => http.Dispose();

    private async Task<string?> ProbeAsync(CancellationToken cancel)
    {
        var address = new Uri($"{endpoint.GetLeftPart(UriPartial.Path).TrimEnd('/')}/hhs-login");
        using var response = await FetchAsync(address, null, [], cancel).ConfigureAwait(false);
        return IsRedirect(response) ? null : await LoginAnswer.ReadProbeAsync(response.Content, cancel).ConfigureAwait(false);
    }

    private async Task<HttpResponseMessage> FetchAsync(Uri address, string? token, Dictionary<string, object> options, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        if (token is not null) request.Headers.Add("Authorization", $"Bearer {token}");
        options.TryAdd("redirect", "manual");   // A redirect leads to the app's login page.
        options.TryAdd("cache", "no-store");
        request.Options.Set(new HttpRequestOptionsKey<IDictionary<string, object>>("WebAssemblyFetchOptions"), options);
        try
        {
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel).ConfigureAwait(false);
        }
        catch (HttpRequestException failure)
        {
            throw new HttpRequestException(NoResponse, failure);
        }
    }

    // A browser hides the status of a redirect that it does not follow.
    private static bool IsRedirect(HttpResponseMessage response) => response.StatusCode == 0;

    private static LoginAnswer NotLoggedIn(string? token) => new(LoginOutcome.NotLoggedIn, token is null ? NoCookie : LoginAnswer.TokenRefused);

    private const string NoCookie = "nobody is logged in: log in first. A page of another origin than the server's needs a token";
    private const string NoResponse = "you are offline, the server is down, or its CORS policy does not allow this page";
}
