using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The sample of OpenID Connect in docs/server/authentication.md.</summary>
public sealed class OpenIdSample
{
    private readonly MovedClock _clock = new();

    [Fact(Timeout = Hang.Test)]
    public async Task Sync_outlives_the_providers_token_a_write_survives_an_expired_cookie_and_logging_out_ends_both_sessions()
    {
        await using var provider = await new MockProvider { Time = _clock, HasSessions = true, AddClaims = claims => claims["roles"] = "editor" }.StartAsync();
        await using var server = await StartAsync(provider);
        var codeFlow = new OpenIdAuthentication(provider);
        string cookie = await codeFlow.LogInAsync(server.Address, "ann");
        _clock.Move(TimeSpan.FromHours(2));   // the provider's token lasts one hour
        await using var ann = await UserDevice.LogInAsync(server, "ann", token: cookie);
        await ann.SaveAsync("before");

        _clock.Move(TimeSpan.FromDays(15));
        await ann.WhenAsync(state => state.Trouble?.Contains("status code") == true);
        using var refused = await CookieRequests.GetAsync(server.Address, cookie);
        Assert.Equal("/login", refused.Headers.Location!.AbsolutePath);
        Assert.Empty(CookieRequests.CookiesOf(refused));
        await (await ann.OpenAsync()).AddAsync(new("waiting"));
        await ann.WhenAsync(state => state.Unsaved == 1);
        ann.Token = await codeFlow.LogInAsync(server.Address, "ann");
        await ann.GreetAsync();
        await ann.SavedAsync();
        Assert.Equal(["before", "waiting"], await server.TitlesAsync());

        await ann.Peer.Login.SignOutAsync(lose: false);
        using var logout = await CookieRequests.SendAsync(HttpMethod.Post, new(server.Address, "/logout"), ann.Token);
        Assert.Contains(logout.Headers.GetValues("Set-Cookie"), line => line.StartsWith(".AspNetCore.Cookies=;", StringComparison.Ordinal));
        Assert.True(provider.HasSession("ann"));
        using var atProvider = await CookieRequests.GetAsync(logout.Headers.Location!);
        Assert.False(provider.HasSession("ann"));
        Assert.Equal("/signout-callback-oidc", atProvider.Headers.Location!.AbsolutePath);
        using var back = await CookieRequests.GetAsync(atProvider.Headers.Location);
        Assert.Equal("/", back.Headers.Location!.OriginalString);
    }

    private static void AddServices(WebApplicationBuilder builder)
    {
        builder.Services.AddAuthentication("Cookies").AddCookie(cookie => cookie.LoginPath = "/login").AddOpenIdConnect(openId =>
        {
            openId.Authority = builder.Configuration["Login:Authority"];
            openId.ClientId = builder.Configuration["Login:ClientId"];
            openId.ClientSecret = builder.Configuration["Login:ClientSecret"];
            openId.ResponseType = "code";
            openId.MapInboundClaims = false;
            openId.SaveTokens = true;   // the logout sends the ID token back to the provider
        });
    }

    private static void MapEndpoints(WebApplication app)
    {
        app.MapGet("/login", () => Results.Challenge(new() { RedirectUri = "/", IsPersistent = true }, ["OpenIdConnect"]));
        app.MapPost("/logout", () => Results.SignOut(new() { RedirectUri = "/" }, ["Cookies", "OpenIdConnect"])).RequireAuthorization();
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
            name == "boards/a" && user.HasClaim("roles", "editor") ? Access.Write : Access.None).RequireAuthorization();
    }

    private Task<TeamServer> StartAsync(MockProvider provider) =>
        new TeamServer { Authentication = new CustomAuthentication(_ => { }), Endpoints = MapEndpoints }.StartAsync((builder, _) =>
        {
            (builder.Configuration["Login:Authority"], builder.Configuration["Login:ClientId"]) = (provider.Address, MockProvider.Client);
            AddServices(builder);
            builder.Services.AddSingleton<TimeProvider>(_clock);
            builder.Services.ConfigureAll<OpenIdConnectOptions>(openId => (openId.RequireHttpsMetadata, openId.BackchannelTimeout) = (false, Hang.Wait));
        });
}
