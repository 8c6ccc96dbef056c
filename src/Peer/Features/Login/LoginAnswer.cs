using System.Globalization;
using System.Net;
using System.Text.Json;
using Hhs.Login;

namespace Hhs.Peer;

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
    /// <summary>The secret that a page of another origin must show to connect.</summary>
    public string? Pass { get; private init; }

    /// <summary>The remaining life of the login; null if it is unknown.</summary>
    public TimeSpan? ExpiresIn { get; private init; }

    /// <summary>Classifies a response whose headers have arrived. A body that breaks off is an outage.</summary>
    public static async Task<LoginAnswer> ReadAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        if (RefusalOf(response.StatusCode) is { } refusal) return refusal;
        int status = (int)response.StatusCode;
        if (status is 408 or 429 or >= 500) return new(LoginOutcome.Outage, $"it answers {status}");
        try
        {
            var login = response.IsSuccessStatusCode ? ReadLogin(await ReadTextsAsync(response.Content, cancel).ConfigureAwait(false)) : null;
            return login ?? new(LoginOutcome.OtherPage, $"it answers {status}, and the response is not that of a MapHhs endpoint");
        }
        catch (Exception failure) when (failure is IOException or HttpRequestException or OperationCanceledException)
        {
            return new(LoginOutcome.Outage, cancel.IsCancellationRequested ? NoAnswerInTime : failure.Message);
        }
    }

    /// <summary>Reads the response of the route <c>hhs-login</c>: a text that differs for each login, and is empty without one.</summary>
    public static async Task<string> ReadProbeAsync(HttpContent content, CancellationToken cancel) =>
        (await ReadTextsAsync(content, cancel).ConfigureAwait(false)).GetValueOrDefault("login", "");

    /// <summary>Returns the answer for a status that means "not logged in", and null for any other.</summary>
    public static LoginAnswer? RefusalOf(HttpStatusCode status) => (int)status switch
    {
        302 or 401 or 403 => new(LoginOutcome.NotLoggedIn, TokenRefused),
        // These also lead from http to https, where a new login would not help.
        301 or 303 or 307 or 308 => new(LoginOutcome.NotLoggedIn, $"{TokenRefused}, or check the address, which redirects with {(int)status}"),
        _ => null,
    };

    private static LoginAnswer? ReadLogin(Dictionary<string, string> texts)
    {
        if (texts.GetValueOrDefault("user") is not { Length: > 0 } user || !KeyId.TryParse(texts.GetValueOrDefault("key"), out var key)) return null;
        bool expires = int.TryParse(texts.GetValueOrDefault("expiresIn"), CultureInfo.InvariantCulture, out int seconds);
        var expiresIn = expires ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
        return new(LoginOutcome.LoggedIn, "", new(user, key)) { Pass = texts.GetValueOrDefault("pass"), ExpiresIn = expiresIn };
    }

    // Returns the string members of a JSON object, and none for any other body.
    private static async Task<Dictionary<string, string>> ReadTextsAsync(HttpContent content, CancellationToken cancel)
    {
        byte[] body = new byte[BodyBytesMax];
        var stream = await content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        int length = await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
        try
        {
            using var json = JsonDocument.Parse(body.AsMemory(0, length));
            var members = json.RootElement.EnumerateObject().Where(member => member.Value.ValueKind == JsonValueKind.String);
            return members.ToDictionary(member => member.Name, member => member.Value.GetString()!);
        }
        catch (Exception failure) when (failure is JsonException or ArgumentException or InvalidOperationException)
        {
            return [];
        }
    }

    public const string NoAnswerInTime = "there was no answer in time";
    public const string TokenRefused = "the server does not accept your token: log in again";

    private const int BodyBytesMax = 16 * 1024;   // MapHhs sends a few hundred bytes, so a longer body is another page.
}
