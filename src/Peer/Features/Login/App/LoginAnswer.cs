using System.Net;
using System.Text.Json;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Peer.App;

/// <summary>The outcomes of asking the server who is logged in. A page tells the same ones apart, in <c>login.js</c>.</summary>
internal enum LoginOutcome
{
    /// <summary>No response has arrived.</summary>
    Offline,

    /// <summary>The server has named a user.</summary>
    LoggedIn,

    /// <summary>The response is 401, 403 or a redirect.</summary>
    NotLoggedIn,

    /// <summary>The server or a proxy responds, but cannot check the login now.</summary>
    Outage,

    /// <summary>Any other response, such as a proxy's login form.</summary>
    OtherPage,
}

/// <summary>The result of asking the server who is logged in. Source: docs/protocol/login.md#connecting.</summary>
/// <param name="Outcome">The kind of result.</param>
/// <param name="Why">The reason why it names no user.</param>
/// <param name="Welcome">The user and the server's key, if a user is logged in.</param>
internal sealed record LoginAnswer(LoginOutcome Outcome, string Why, LoginMessage.Welcome? Welcome = null)
{
    /// <summary>Classifies a response whose headers have arrived. Throws if its body breaks off.</summary>
    public static async Task<LoginAnswer> ReadAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        if (RefusalOf(response.StatusCode) is { } refusal) return refusal;
        int status = (int)response.StatusCode;
        if (status is 408 or 429 or >= 500) return new(LoginOutcome.Outage, $"it answers {status}");
        var welcome = response.IsSuccessStatusCode ? await ReadWelcomeAsync(response.Content, cancel).ConfigureAwait(false) : null;
        if (welcome is not null) return new(LoginOutcome.LoggedIn, "", welcome);
        return new(LoginOutcome.OtherPage, $"it answers {status}, and the response is not that of a MapHhs endpoint");
    }

    /// <summary>Returns the answer for a status that means "not logged in", and null for any other.</summary>
    public static LoginAnswer? RefusalOf(HttpStatusCode status) => (int)status switch
    {
        302 or 401 or 403 => new(LoginOutcome.NotLoggedIn, TokenRefused),
        // These also lead from http to https, where a new login would not help.
        301 or 303 or 307 or 308 => new(LoginOutcome.NotLoggedIn, $"{TokenRefused}, or check the address, which redirects with {(int)status}"),
        _ => null,
    };

    private static async Task<LoginMessage.Welcome?> ReadWelcomeAsync(HttpContent content, CancellationToken cancel)
    {
        byte[] body = new byte[BodyBytesMax];
        var stream = await content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        int length = await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
        try
        {
            using var json = JsonDocument.Parse(body.AsMemory(0, length));
            if (json.RootElement.GetProperty("user").GetString() is not { Length: > 0 } user) return null;
            return KeyId.TryParse(json.RootElement.GetProperty("key").GetString(), out var key) ? new(user, key) : null;
        }
        catch (Exception failure) when (failure is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    private const int BodyBytesMax = 16 * 1024;   // MapHhs sends a few hundred bytes, so a longer body is another page.
    private const string TokenRefused = "the server does not accept your token: log in again";
}
