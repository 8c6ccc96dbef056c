using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting;

/// <summary>Finds the times of a request's login. Source: SECURITY.md.</summary>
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

        // The oldest time counts, so that a new cookie cannot make a revoked token in the same request valid.
        return times.Contains(null) ? null : times.Min();
    }

    /// <summary>Returns the time when the cookie was signed in or the token was issued, or null if the time is unknown.</summary>
    /// <remarks>It ignores <c>auth_time</c>, because a page must accept a silent login after <c>signOut</c> as a new one.</remarks>
    public static async Task<DateTimeOffset?> FindIssuedAsync(HttpContext http)
    {
        var times = new List<DateTimeOffset?>();
        foreach (var ticket in await TicketsAsync(http).ConfigureAwait(false))
            times.Add(CookieStamps.TimeOf(ticket) ?? await FromSchemeAsync(http, ticket).ConfigureAwait(false) ?? FromClaim(ticket.Principal, "iat"));
        return times.Min();
    }

    // A policy that names schemes merges their results into one ticket, which has their names but not their properties.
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

        // A renewal can replace a cookie's claims with those of a refreshed token.
        if (CookieStamps.TimeOf(ticket) is { } stamped) return claimed < stamped ? claimed : stamped;
        return claimed ?? await FromSchemeAsync(http, ticket).ConfigureAwait(false);
    }

    private static async Task<DateTimeOffset?> FromSchemeAsync(HttpContext http, AuthenticationTicket ticket)
    {
        if (ticket.Properties.IssuedUtc is { } time) return time;

        // AddBearerToken sets only ExpiresUtc, and adds a suffix to the scheme's name. Its handler is internal, so it is recognized by its assembly.
        if (!ticket.AuthenticationScheme.EndsWith(BearerSuffix, StringComparison.Ordinal)) return null;
        string name = ticket.AuthenticationScheme[..^BearerSuffix.Length];
        if ((await SchemeAsync(http, name).ConfigureAwait(false))?.HandlerType.Assembly != typeof(BearerTokenOptions).Assembly) return null;
        return ticket.Properties.ExpiresUtc - http.RequestServices.GetRequiredService<IOptionsMonitor<BearerTokenOptions>>().Get(name).BearerTokenExpiration;
    }

    // auth_time comes first because a refreshed token keeps it. A JWT handler that maps claim names can rename it to AuthenticationInstant.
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
