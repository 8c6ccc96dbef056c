using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting;

/// <summary>Determines when the login of an HTTP request began, and when its cookie or token was issued. Source: SECURITY.md.</summary>
internal static class LoginTimes
{
    /// <summary>Returns the time when the user authenticated, for comparison with the time of a revocation. Returns null if the time is unknown.</summary>
    public static async Task<DateTimeOffset?> FindAsync(HttpContext http, HhsLoginOptions options)
    {
        if (options.LoginTime?.Invoke(http.User) is { } supplied) return supplied;
        var tickets = await TicketsAsync(http).ConfigureAwait(false);
        if (tickets.Count == 0) return FromClaims(http.User);
        var times = new List<DateTimeOffset?>();
        foreach (var ticket in tickets) times.Add(await BeganAsync(http, ticket).ConfigureAwait(false));

        // A request can carry both a new cookie and an old, revoked token. Use the oldest login time, so that the cookie cannot make the token valid.
        return times.Contains(null) ? null : times.Min();
    }

    /// <summary>Returns the time of the cookie's original sign-in, or the time when the token was issued. Returns null if the time is unknown.</summary>
    /// <remarks>
    /// A web page uses this time to recognize a new login after it has called <c>signOut</c>.
    /// The claim <c>auth_time</c> is ignored, because an identity provider keeps its old value when it logs the user in again without a prompt.
    /// </remarks>
    public static async Task<DateTimeOffset?> FindIssuedAsync(HttpContext http)
    {
        var times = new List<DateTimeOffset?>();
        foreach (var ticket in await TicketsAsync(http).ConfigureAwait(false))
            times.Add(CookieStamps.TimeOf(ticket) ?? await FromSchemeAsync(http, ticket).ConfigureAwait(false) ?? FromClaim(ticket.Principal, "iat"));
        return times.Min();
    }

    /// <summary>Returns the <see cref="CookieStamps.IdOf">id</see> of the request's cookie login, or null if it has none.</summary>
    public static async Task<string?> FindCookieIdAsync(HttpContext http) =>
        (await TicketsAsync(http).ConfigureAwait(false)).Select(CookieStamps.IdOf).FirstOrDefault(id => id is not null);

    // Returns a separate authentication ticket for each scheme that authenticated the request.
    // If an authorization policy lists schemes, ASP.NET Core merges their tickets into one, which loses properties such as the time of
    // issue. So each scheme is asked again.
    private static async Task<List<AuthenticationTicket>> TicketsAsync(HttpContext http)
    {
        if (http.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Ticket is not { } merged) return [];
        var tickets = new List<AuthenticationTicket>();
        foreach (string name in merged.AuthenticationScheme.Split(';'))
        {
            if (await SchemeAsync(http, name).ConfigureAwait(false) is null) continue;
            if ((await http.AuthenticateAsync(name).ConfigureAwait(false)).Ticket is { } own) tickets.Add(own);
        }
        return tickets.Count > 0 ? tickets : [merged];
    }

    private static async Task<DateTimeOffset?> BeganAsync(HttpContext http, AuthenticationTicket ticket)
    {
        var claimed = FromClaims(ticket.Principal);

        // Use the earlier of the time in the claims and the cookie's original sign-in time.
        // Renewing a cookie can replace its claims with those of a newer token, which must not make the login look newer.
        if (CookieStamps.TimeOf(ticket) is { } stamped) return claimed < stamped ? claimed : stamped;
        return claimed ?? await FromSchemeAsync(http, ticket).ConfigureAwait(false);
    }

    private static async Task<DateTimeOffset?> FromSchemeAsync(HttpContext http, AuthenticationTicket ticket)
    {
        if (ticket.Properties.IssuedUtc is { } time) return time;

        // Tokens from ASP.NET Core's AddBearerToken have no time of issue, so subtract their lifetime from their expiry time.
        // Their handler's type is not public. So recognize them by the suffix of the scheme name and by the handler's assembly.
        if (!ticket.AuthenticationScheme.EndsWith(BearerSuffix, StringComparison.Ordinal)) return null;
        string name = ticket.AuthenticationScheme[..^BearerSuffix.Length];
        if ((await SchemeAsync(http, name).ConfigureAwait(false))?.HandlerType.Assembly != typeof(BearerTokenOptions).Assembly) return null;
        return ticket.Properties.ExpiresUtc - http.RequestServices.GetRequiredService<IOptionsMonitor<BearerTokenOptions>>().Get(name).BearerTokenExpiration;
    }

    // Returns the login time from the user's claims, or null.
    // The claim auth_time is preferred over iat, because auth_time stays the same when a token is refreshed.
    // Some JWT handlers rename auth_time to AuthenticationInstant.
    private static DateTimeOffset? FromClaims(ClaimsPrincipal user) =>
        FromClaim(user, "auth_time") ?? FromClaim(user, ClaimTypes.AuthenticationInstant) ?? FromClaim(user, "iat");

    // A JWT's times are seconds since 1970, and may have a fraction.
    private static DateTimeOffset? FromClaim(ClaimsPrincipal user, string type) =>
        double.TryParse(user.FindFirstValue(type), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double seconds)
        && seconds is >= 0 and <= SecondsMax ? DateTimeOffset.FromUnixTimeSeconds((long)seconds) : null;

    private static async Task<AuthenticationScheme?> SchemeAsync(HttpContext http, string name) =>
        http.RequestServices.GetService<IAuthenticationSchemeProvider>() is { } schemes ? await schemes.GetSchemeAsync(name).ConfigureAwait(false) : null;

    private const string BearerSuffix = ":AccessToken";
    private const double SecondsMax = 253_402_300_799;   // This is the end of the year 9999, the limit of DateTimeOffset.
}
