using System.Collections.Concurrent;

namespace Hhs.Peer;

/// <summary>Holds back a page's requests while the server redirects them to a login. Source: docs/protocol/login.md#connecting.</summary>
/// <remarks>
/// Each OpenID Connect challenge sets cookies, until the server refuses the headers as too large.
/// So after a redirect, the page polls a route that starts no challenge. A browser runs this class on one thread.
/// </remarks>
internal sealed class ChallengeLimiter(TimeProvider time)
{
    private static readonly ConcurrentDictionary<Uri, ChallengeLimiter> ByEndpoint = new();
    private (string? Token, long At)? _redirect;
    private string _lastLogin = "";
    private bool _isProbeRedirected;

    /// <summary>Returns the page's limiter for a server. The cookies outlast a peer, which ends whenever another tab takes the store.</summary>
    public static ChallengeLimiter OfPage(Uri endpoint) => ByEndpoint.GetOrAdd(endpoint, _ => new(TimeProvider.System));

    /// <summary>Returns whether a request may be sent: none was redirected lately, or there is a new login.</summary>
    /// <param name="token">The token of the request.</param>
    /// <param name="probe">Returns a text that differs for each login, and is empty without one. It returns null if it is redirected too.</param>
    public async Task<bool> MayAskAsync(string? token, Func<Task<string?>> probe)
    {
        if (_redirect is not var (refusedToken, at) || token != refusedToken || time.GetElapsedTime(at) >= Pause) return true;
        if (_isProbeRedirected) return false;
        string? login = await probe().ConfigureAwait(false);
        bool isNew = !string.IsNullOrEmpty(login) && login != _lastLogin;
        (_lastLogin, _isProbeRedirected) = (login ?? "", login is null);
        return isNew;
    }

    public void OnAnswer(string? token, bool isRedirect)
    {
        _redirect = isRedirect ? (token, time.GetTimestamp()) : null;
        if (!isRedirect) (_lastLogin, _isProbeRedirected) = ("", false);
    }

    public static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);
}
