using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Identity.EntityFrameworkCore;
using Microsoft.AspNetCore.Routing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The sample of ASP.NET Core Identity in docs/server/authentication.md.</summary>
public sealed class IdentitySample : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-identity");
    private readonly MovedClock _clock = new();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_role_gives_access_a_write_survives_an_expired_cookie_and_logging_out_ends_the_connection()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann", token: await CookieAsync(server));
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => ann.OpenAsync())).Message);
        await WithAccountAsync(server, (accounts, account) => accounts.AddToRoleAsync(account, "editor"));
        await ann.SaveAsync("before");

        _clock.Move(TimeSpan.FromDays(15));
        await ann.WhenAsync(state => state.Trouble?.Contains("'401'") == true);
        await (await ann.OpenAsync()).AddAsync(new("waiting"));
        await ann.WhenAsync(state => state.Unsaved == 1);
        ann.Token = await CookieAsync(server);
        await ann.GreetAsync();
        await ann.SavedAsync();
        Assert.Equal(["before", "waiting"], await server.TitlesAsync());

        using var logout = await CookieRequests.SendAsync(HttpMethod.Post, new(server.Address, "/logout"), ann.Token);
        Assert.Contains(logout.Headers.GetValues("Set-Cookie"), cookie => cookie.StartsWith(".AspNetCore.Identity.Application=;", StringComparison.Ordinal));
        await ann.WhenAsync(state => state.Trouble?.Contains("'401'") == true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_locked_account_loses_its_connection_and_its_cookie_refresh_token_and_password_are_refused()
    {
        await using var server = await StartAsync();
        await WithAccountAsync(server, (accounts, account) => accounts.AddToRoleAsync(account, "editor"));
        string cookie = await CookieAsync(server);
        using var login = await PostAsync(server, "/account/login", Ann);
        var tokens = (await login.Content.ReadFromJsonAsync<AccessTokenResponse>())!;
        await using var ann = await UserDevice.LogInAsync(server, "ann", token: tokens.AccessToken);
        await ann.SaveAsync("by token");
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(server, "/account/refresh", new { tokens.RefreshToken }));

        var users = server.Users;
        await WithAccountAsync(server, async (accounts, account) =>
        {
            await accounts.SetLockoutEndDateAsync(account, DateTimeOffset.MaxValue);   // refuses new logins
            await accounts.UpdateSecurityStampAsync(account);                          // invalidates refresh tokens
            await users.RevokeAsync(account.Id);                                       // ends the sync of all devices now
        });

        await ann.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Expired });
        await UserDevice.AssertRevokedAsync(server, cookie);
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(server, "/account/refresh", new { tokens.RefreshToken }));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(server, "/account/login", Ann));
    }

    private static void AddServices(WebApplicationBuilder builder)
    {
        builder.Services.AddDbContext<IdentityDbContext>(db => db.UseSqlite(builder.Configuration.GetConnectionString("Accounts")));
        builder.Services.AddIdentityApiEndpoints<IdentityUser>().AddRoles<IdentityRole>().AddEntityFrameworkStores<IdentityDbContext>();
    }

    private static void MapEndpoints(WebApplication app)
    {
        app.MapGroup("/account").MapIdentityApi<IdentityUser>();
        app.MapPost("/logout", (SignInManager<IdentityUser> signIn) => signIn.SignOutAsync()).RequireAuthorization();
        app.MapHhs("/sync", async (ClaimsPrincipal user, string name, UserManager<IdentityUser> accounts) =>
        {
            if (name != "boards/a" || await accounts.GetUserAsync(user) is not { } account) return Access.None;
            return await accounts.IsInRoleAsync(account, "editor") ? Access.Write : Access.None;
        }).RequireAuthorization();
    }

    private async Task<TeamServer> StartAsync()
    {
        var server = await new TeamServer { Authentication = new CustomAuthentication(_ => { }), Endpoints = MapEndpoints }.StartAsync((builder, _) =>
        {
            builder.Configuration["ConnectionStrings:Accounts"] = $"Data Source={Path.Join(_folder.FullName, "accounts.db")};Pooling=false";
            builder.Services.AddSingleton<TimeProvider>(_clock).Configure<PasswordHasherOptions>(hasher => hasher.IterationCount = 1);
            AddServices(builder);
        });
        await using var scope = server.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<IdentityDbContext>().Database.EnsureCreatedAsync();
        await scope.ServiceProvider.GetRequiredService<RoleManager<IdentityRole>>().CreateAsync(new("editor"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(server, "/account/register", Ann));
        return server;
    }

    private static async Task WithAccountAsync(TeamServer server, Func<UserManager<IdentityUser>, IdentityUser, Task> change)
    {
        await using var scope = server.Services.CreateAsyncScope();
        var accounts = scope.ServiceProvider.GetRequiredService<UserManager<IdentityUser>>();
        await change(accounts, await accounts.Users.SingleAsync());
    }

    private static async Task<string> CookieAsync(TeamServer server)
    {
        using var response = await PostAsync(server, "/account/login?useCookies=true", Ann);
        return CookieRequests.CookiesOf(response);
    }

    private static async Task<HttpStatusCode> StatusAsync(TeamServer server, string path, object body)
    {
        using var response = await PostAsync(server, path, body);
        return response.StatusCode;
    }

    private static Task<HttpResponseMessage> PostAsync(TeamServer server, string path, object body) =>
        CookieRequests.Http.PostAsJsonAsync(new Uri(server.Address, path), body);

    private static readonly object Ann = new { Email = "ann@team.example", Password = "Bread and 2 apples" };
}
