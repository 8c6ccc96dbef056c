using System.Collections.Concurrent;
using System.Security.Claims;
using Hhs.Peer;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A renewed cookie is the same login, for a revocation, for a logout, and for a page that has signed out.</summary>
public sealed class CookieRenewalTests
{
    private readonly StoppedClock _clock = new();
    private readonly EphemeralDataProtectionProvider _keys = new();
    private readonly TicketStore _tickets = new();

    [Theory(Timeout = Hang.Test)]
    [InlineData("sliding expiration", false), InlineData("sliding expiration", true)]
    [InlineData("security stamp", false), InlineData("security stamp", true)]
    [InlineData("session store", false), InlineData("session store", true)]
    [InlineData("events that refresh the claims", false)]
    [InlineData("policy with schemes", false)]
    public async Task A_renewed_cookie_keeps_its_login_time_and_stays_revoked(string renewal, bool isFromBeforeUpgrade)
    {
        var authentication = AuthenticationOf(renewal);
        await using var server = await new TeamServer { Authentication = authentication }.StartAsync((builder, _) => AddSharedServices(builder.Services));
        string cookie = isFromBeforeUpgrade ? await LogInWithoutLibraryAsync(authentication) : await server.LogInAsync("eve");
        string since = $"{_clock.GetUtcNow().ToUnixTimeSeconds()}";
        await server.Users.RevokeAsync("eve");

        for (int renewals = 0; renewals < 2; renewals++)
        {
            // Identity checks the security stamp after 30 minutes. A cookie of 14 days slides after 7.
            _clock.Move(renewal == "security stamp" ? TimeSpan.FromHours(1) : TimeSpan.FromDays(8));
            using var response = await CookieRequests.GetAsync(server.Address, cookie);
            cookie = CookieRequests.CookiesOf(response);
            Assert.NotEmpty(cookie);
        }

        await UserDevice.AssertRevokedAsync(server, cookie);
        Assert.Equal(since, await server.SinceAsync(cookie));
        await using var eve = await UserDevice.LogInAsync(server, "eve", token: await server.LogInAsync("eve"));
        await eve.SaveAsync("logged in again");
        Assert.NotEqual(since, await server.SinceAsync(eve.Token));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("sliding expiration", false), InlineData("sliding expiration", true)]
    [InlineData("session store", false), InlineData("session store", true)]
    [InlineData("policy with schemes", false)]
    public async Task A_logout_with_a_renewed_cookie_ends_the_connection_of_that_login_and_of_no_other(string renewal, bool isFromBeforeUpgrade)
    {
        var authentication = AuthenticationOf(renewal);
        await using var server = await new TeamServer { Authentication = authentication }.StartAsync((builder, _) => AddSharedServices(builder.Services));
        string cookie = isFromBeforeUpgrade ? await LogInWithoutLibraryAsync(authentication) : await server.LogInAsync("eve");
        await using var browser = await UserDevice.LogInAsync(server, "eve", token: cookie);
        await using var phone = await UserDevice.LogInAsync(server, "eve", token: await server.LogInAsync("eve"));   // in the same second
        await browser.SaveAsync("before");
        await phone.SeesAsync("before");
        _clock.Move(TimeSpan.FromDays(8));
        using var renewed = await CookieRequests.GetAsync(server.Address, cookie);

        using var logout = await CookieRequests.GetAsync(new(server.Address, "/logout"), CookieRequests.CookiesOf(renewed));

        Assert.Equal("hhs-logout=1", CookieRequests.CookiesOf(logout));
        await browser.WhenAsync(state => state.Status != SyncStatus.Online);
        using var again = await CookieRequests.GetAsync(server.Address, cookie);
        Assert.False(again.IsSuccessStatusCode);
        await phone.SaveAsync("after");
        Assert.Equal(["before"], await browser.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Signing_out_and_in_again_within_one_request_is_no_logout()
    {
        await using var server = await new TeamServer { Authentication = AuthenticationOf("sliding expiration") }.StartAsync();
        using var refreshed = await CookieRequests.GetAsync(new(server.Address, "/refresh-login"), await server.LogInAsync("eve"));
        string cookies = CookieRequests.CookiesOf(refreshed);

        Assert.DoesNotContain("hhs-logout", cookies, StringComparison.Ordinal);
        await using var eve = await UserDevice.LogInAsync(server, "eve", token: cookies);
        await eve.SaveAsync("still logged in");
    }

    private AppAuthentication AuthenticationOf(string renewal) => renewal == "security stamp"
        ? new IdentityAuthentication(useCookies: true)
        : new CustomAuthentication(services =>
        {
            services.AddScoped<RenewingEvents>().AddAuthentication("Cookies").AddBearerToken().AddCookie();
            services.PostConfigure<CookieAuthenticationOptions>("Cookies", cookie =>
            {
                if (renewal == "session store") cookie.SessionStore = _tickets;
                if (renewal == "events that refresh the claims") cookie.EventsType = typeof(RenewingEvents);
            });
            if (renewal != "policy with schemes") return;
            services.AddAuthorizationBuilder().SetDefaultPolicy(new AuthorizationPolicyBuilder("Cookies", "BearerToken").RequireAuthenticatedUser().Build());
        });

    private void AddSharedServices(IServiceCollection services) => services.AddSingleton<TimeProvider>(_clock).AddSingleton<IDataProtectionProvider>(_keys);

    // The same app without AddHhs issues the cookies that an earlier version has issued.
    private async Task<string> LogInWithoutLibraryAsync(AppAuthentication authentication)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings are in the same folder as the tests
        builder.Configuration.AddInMemoryCollection();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        authentication.AddTo(builder.Services.AddAuthorization());
        AddSharedServices(builder.Services);
        await using var app = builder.Build();
        authentication.Map(app);
        await app.StartAsync();
        string cookie = await authentication.LogInAsync(new(app.Urls.Single()), "eve");
        await app.StopAsync();
        return cookie;
    }

    private sealed class RenewingEvents(TimeProvider clock) : CookieAuthenticationEvents
    {
        public override Task ValidatePrincipal(CookieValidatePrincipalContext context)
        {
            Claim[] claims = [new(ClaimTypes.Name, "eve"), new("iat", $"{clock.GetUtcNow().ToUnixTimeSeconds()}")];
            context.ReplacePrincipal(new(new ClaimsIdentity(claims, "Refreshed")));
            context.ShouldRenew = true;
            return Task.CompletedTask;
        }
    }

    private sealed class TicketStore : ITicketStore
    {
        private readonly ConcurrentDictionary<string, byte[]> _tickets = new();

        public async Task<string> StoreAsync(AuthenticationTicket ticket)
        {
            string key = $"{Guid.NewGuid()}";
            await RenewAsync(key, ticket);
            return key;
        }

        public Task RenewAsync(string key, AuthenticationTicket ticket) => Task.FromResult(_tickets[key] = TicketSerializer.Default.Serialize(ticket));

        public Task<AuthenticationTicket?> RetrieveAsync(string key) =>
            Task.FromResult(_tickets.TryGetValue(key, out byte[]? stored) ? TicketSerializer.Default.Deserialize(stored) : null);

        public Task RemoveAsync(string key) => Task.FromResult(_tickets.TryRemove(key, out _));
    }

    // It stands at the end of a second, because RevokeAsync waits for the next one.
    private sealed class StoppedClock : TimeProvider
    {
        private long _milliseconds = DateTimeOffset.UtcNow.ToUnixTimeSeconds() * 1000 + 999;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(Interlocked.Read(ref _milliseconds));

        public void Move(TimeSpan by) => Interlocked.Add(ref _milliseconds, (long)by.TotalMilliseconds);
    }
}
