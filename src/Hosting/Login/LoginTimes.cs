using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting;

/// <summary>Finds when the login of a request began, to compare it with the time of a revocation. Source: SECURITY.md.</summary>
internal static class LoginTimes
{
    /// <summary>The time of the login; null if nothing provides it.</summary>
    public static async Task<DateTimeOffset?> FindAsync(HttpContext http, HhsLoginOptions options)
    {
        if (options.LoginTime?.Invoke(http.User) is { } supplied) return supplied;
        if (http.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Ticket is not { } ticket) return FromClaims(http.User);
        string[] names = ticket.AuthenticationScheme.Split(';');
        if (names.Length == 1 && await FromTicketAsync(http, ticket).ConfigureAwait(false) is { } time) return time;

        // A policy that names schemes merges their results into one ticket, which has their names but no IssuedUtc.
        var times = new List<DateTimeOffset?>();
        foreach (string name in names)
        {
            if (await SchemeAsync(http, name).ConfigureAwait(false) is null) continue;
            if ((await http.AuthenticateAsync(name).ConfigureAwait(false)).Ticket is { } own) times.Add(await FromTicketAsync(http, own).ConfigureAwait(false));
        }
        // The oldest counts, so that a new cookie cannot make a revoked token in the same request valid.
        return times.Contains(null) ? null : times.Min();
    }

    private static async Task<DateTimeOffset?> FromTicketAsync(HttpContext http, AuthenticationTicket ticket)
    {
        if ((FromClaims(ticket.Principal) ?? ticket.Properties.IssuedUtc) is { } time) return time;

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
    private const double SecondsMax = 253_402_300_799;   // the end of the year 9999, the limit of DateTimeOffset
}
