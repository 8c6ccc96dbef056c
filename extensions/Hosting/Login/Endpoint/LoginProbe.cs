using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Tells a page whose cookie has expired whether the user has logged in again. Source: docs/protocol/login.md.</summary>
/// <remarks>
/// The page cannot poll <see cref="LoginEndpoint"/> for this, because each OpenID Connect challenge sets cookies.
/// This route allows anonymous requests, so it starts no challenge.
/// </remarks>
internal static class LoginProbe
{
    public static void Map(IEndpointRouteBuilder endpoints, string pattern) =>
        endpoints.MapGet($"{pattern.TrimEnd('/')}/hhs-login", RespondAsync).AllowAnonymous().CacheOutput(policy => policy.NoCache());

    private static async Task RespondAsync(HttpContext http)
    {
        var since = await LoginTimes.FindIssuedAsync(http).ConfigureAwait(false);
        string login = http.User.Identity?.IsAuthenticated == true ? $"{since?.ToUnixTimeSeconds() ?? 0}" : "";
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.WriteAsJsonAsync(new Dictionary<string, string> { ["login"] = login }, JsonSerializerOptions.Default).ConfigureAwait(false);
    }
}
