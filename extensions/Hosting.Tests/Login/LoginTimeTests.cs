using System.Security.Claims;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Peer;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A revocation separates old logins from new ones with the handlers of ASP.NET Core, which do not all set <c>IssuedUtc</c>.</summary>
public sealed class LoginTimeTests
{
    private const string Bearer = "BearerToken", Cookies = "Cookies";

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Bearer, Bearer)]
    [InlineData(Bearer, "Cookies,BearerToken")]
    [InlineData(Cookies, Cookies)]
    [InlineData(Cookies, "Cookies,BearerToken")]
    public async Task After_a_revocation_the_old_login_is_refused_on_a_new_device_and_a_new_login_works_on_the_old_device(string scheme, string schemesOfPolicy)
    {
        await using var server = await StartAsync(schemesOfPolicy);
        await using var own = await UserDevice.LogInAsync(server, "eve", token: await SignInAsync(server, scheme));
        await own.SaveAsync("before");

        await server.Users.RevokeAsync("eve");
        await own.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Expired });
        await UserDevice.AssertRevokedAsync(server, own.Token);

        own.Token = await SignInAsync(server, scheme);
        await own.GreetAsync();
        await own.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online });
        await own.SaveAsync("logged in again");
        Assert.Equal(["before", "logged in again"], await server.TitlesAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("auth_time", "iat")]
    [InlineData(ClaimTypes.AuthenticationInstant, "iat")]
    [InlineData("iat", "other")]
    public async Task A_token_issued_after_a_revocation_is_refused_if_its_login_time_is_before_the_revocation(string first, string second)
    {
        await using var server = await StartAsync();
        var old = Now(first);
        await server.Users.RevokeAsync("eve");

        await UserDevice.AssertRevokedAsync(server, await SignInAsync(server, Bearer, old, Now(second)));
        await WorksAsync(server, await SignInAsync(server, Bearer, Now(first)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_cookie_does_not_make_a_revoked_token_valid()
    {
        await using var server = await StartAsync("Cookies,BearerToken");
        string old = await SignInAsync(server, Bearer);
        await server.Users.RevokeAsync("eve");

        await UserDevice.AssertRevokedAsync(server, old, await SignInAsync(server, Cookies));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_revocation_a_login_without_a_time_is_refused_until_the_LoginTime_option_supplies_the_time()
    {
        await using var server = await StartAsync(hasTickets: false);
        string token = await SignInAsync(server, Bearer, new("auth_time", "soon"), new("iat", "99999999999999999999"));
        await WorksAsync(server, token);
        await server.Users.RevokeAsync("eve");

        await UserDevice.AssertRevokedAsync(server, token);
        Assert.Contains(server.Log.Lines, line => line.Level == LogLevel.Warning && line.Text.Contains("LoginTime", StringComparison.Ordinal));

        server.Users.Options.LoginTime = user => user.FindFirstValue("began") is { } text ? JsonSerializer.Deserialize<DateTimeOffset>(text) : null;
        await UserDevice.AssertRevokedAsync(server, token);
        await WorksAsync(server, await SignInAsync(server, Bearer, new Claim("began", JsonSerializer.Serialize(DateTimeOffset.UtcNow))));
    }

    private static Claim Now(string type) => new(type, $"{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}");

    private static async Task WorksAsync(TeamServer server, string token)
    {
        await using var device = await UserDevice.LogInAsync(server, "eve", token: token);
        await device.SaveAsync($"{Guid.NewGuid()}");
    }

    private static Task<TeamServer> StartAsync(string schemesOfPolicy = "", bool hasTickets = true) =>
        new TeamServer { Authentication = new CustomAuthentication(services => AddHandlers(services, schemesOfPolicy, hasTickets)) }.StartAsync();

    private static void AddHandlers(IServiceCollection services, string schemesOfPolicy, bool hasTickets)
    {
        services.AddAuthentication(Cookies).AddBearerToken(bearer => bearer.BearerTokenExpiration = TimeSpan.FromHours(3))
            .AddCookie(cookie => cookie.ForwardDefaultSelector = http => schemesOfPolicy == "" && http.Request.Headers.Authorization.Count > 0 ? Bearer : null);
        var policy = new AuthorizationPolicyBuilder(schemesOfPolicy.Split(',', StringSplitOptions.RemoveEmptyEntries)).RequireAuthenticatedUser();

        // An app that replaces HttpContext.User discards the handler's result, and the time with it.
        if (!hasTickets) policy.RequireAssertion(asked => (((HttpContext)asked.Resource!).User = new(asked.User.Identities)).Identity is not null);
        services.AddAuthorizationBuilder().SetDefaultPolicy(policy.Build());
    }

    // Returns the token or the cookie that the handler issues.
    private static async Task<string> SignInAsync(TeamServer server, string scheme, params Claim[] claims)
    {
        await using var scope = server.Services.CreateAsyncScope();
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { RequestServices = scope.ServiceProvider, Response = { Body = body } };
        await http.SignInAsync(scheme, new(new ClaimsIdentity([new(ClaimTypes.Name, "eve"), .. claims], scheme)));
        return scheme == Cookies
            ? $"{http.Response.Headers.SetCookie}".Split(';')[0]
            : JsonSerializer.Deserialize<AccessTokenResponse>(body.ToArray(), JsonSerializerOptions.Web)!.AccessToken;
    }
}
