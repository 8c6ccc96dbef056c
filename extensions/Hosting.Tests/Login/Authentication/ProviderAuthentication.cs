using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary><c>AddJwtBearer</c>, with the keys and tokens of a provider.</summary>
internal sealed class JwtAuthentication(MockProvider provider) : AppAuthentication
{
    public override void AddTo(IServiceCollection services) => services.AddAuthentication().AddJwtBearer(jwt =>
    {
        (jwt.Authority, jwt.Audience, jwt.RequireHttpsMetadata) = (provider.Address, MockProvider.Client, false);
        (jwt.BackchannelTimeout, jwt.TokenValidationParameters.NameClaimType) = (Hang.Wait, "name");
    });

    public override Task<string> LogInAsync(Uri app, string user) => Task.FromResult(provider.TokenOf(user));
}

/// <summary><c>AddOpenIdConnect</c> with the code flow, which ends in a cookie.</summary>
internal sealed class OpenIdAuthentication(MockProvider provider) : AppAuthentication
{
    public override void AddTo(IServiceCollection services) => services.AddAuthentication("Cookies").AddCookie().AddOpenIdConnect(openId =>
    {
        (openId.Authority, openId.ClientId, openId.RequireHttpsMetadata) = (provider.Address, MockProvider.Client, false);
        (openId.ResponseType, openId.ResponseMode, openId.SaveTokens) = ("code", "query", true);
        (openId.BackchannelTimeout, openId.TokenValidationParameters.NameClaimType) = (Hang.Wait, "name");
    });

    public override void Map(WebApplication app) => app.MapGet("/login", () => Results.Challenge(new() { RedirectUri = "/" }, ["OpenIdConnect"]));

    public override async Task<string> LogInAsync(Uri app, string user)
    {
        using var challenge = await CookieRequests.GetAsync(new(app, "/login"));
        using var authorized = await CookieRequests.GetAsync(new($"{challenge.Headers.Location!.AbsoluteUri}&login_hint={user}"));
        using var signedIn = await CookieRequests.GetAsync(authorized.Headers.Location!, CookieRequests.CookiesOf(challenge));
        return await CredentialOfAsync(signedIn);
    }
}
