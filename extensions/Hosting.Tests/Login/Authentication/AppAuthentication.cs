using System.Net.Http.Json;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The way in which an app logs its users in, with handlers of ASP.NET Core. The app sets no time on a login.</summary>
internal abstract class AppAuthentication
{
    public abstract void AddTo(IServiceCollection services);

    /// <summary>Adds the endpoints that log a user in and out.</summary>
    public virtual void Map(WebApplication app)
    {
        app.MapGet("/login", (string user) => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, user)], "Password"))));
        app.MapGet("/logout", () => Results.SignOut());
        app.MapGet("/refresh-login", async http =>
        {
            var login = await http.AuthenticateAsync();
            await http.SignOutAsync();
            await http.SignInAsync(login.Principal!, login.Properties);
        });
    }

    /// <summary>Logs in over HTTP. Returns a bearer token, or a cookie with its name.</summary>
    public virtual async Task<string> LogInAsync(Uri app, string user)
    {
        using var response = await CookieRequests.GetAsync(new(app, $"/login?user={user}"));
        return await CredentialOfAsync(response);
    }

    protected static async Task<string> CredentialOfAsync(HttpResponseMessage response) => CookieRequests.CookiesOf(response) is { Length: > 0 } cookies
        ? cookies
        : (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<AccessTokenResponse>())!.AccessToken;
}

/// <summary>An app whose handlers a test adds itself.</summary>
internal sealed class CustomAuthentication(Action<IServiceCollection> add) : AppAuthentication
{
    public override void AddTo(IServiceCollection services) => add(services);
}
