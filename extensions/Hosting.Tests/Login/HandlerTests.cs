using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The promises of SECURITY.md that depend on the app's authentication hold with each handler of ASP.NET Core.</summary>
public sealed class HandlerTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("AddCookie")]
    [InlineData("AddBearerToken")]
    [InlineData("AddIdentityApiEndpoints with cookies")]
    [InlineData("AddIdentityApiEndpoints with tokens")]
    [InlineData("AddJwtBearer")]
    [InlineData("AddOpenIdConnect")]
    public async Task With_each_authentication_handler_rights_apply_revocation_refuses_only_earlier_logins_and_no_token_is_stored(string handler)
    {
        await using var provider = await new MockProvider().StartAsync();
        await using var server = await new TeamServer { Authentication = AuthenticationOf(handler, provider) }
            .StartAsync((builder, _) => builder.Logging.SetMinimumLevel(LogLevel.Trace));
        string old = await server.LogInAsync("eve");
        await using var eve = await UserDevice.LogInAsync(server, "eve", token: old);
        await using var vic = await UserDevice.LogInAsync(server, "vic", token: await server.LogInAsync("vic"));
        await eve.SaveAsync("before");
        await vic.SeesAsync("before");
        await vic.WhenAsync(state => state.Access == Access.Read);
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => eve.OpenAsync("boards/b"))).Message);

        await server.Users.RevokeAsync("eve");
        await eve.WhenAsync(state => state is { Access: Access.None, Status: SyncStatus.Expired });
        await UserDevice.AssertRevokedAsync(server, old);

        eve.Token = await server.LogInAsync("eve");
        Assert.NotEqual(await server.SinceAsync(old), await server.SinceAsync(eve.Token));
        await eve.GreetAsync();
        await eve.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online });
        await eve.SaveAsync("logged in again");
        Assert.Equal(["before", "logged in again"], await server.TitlesAsync());

        string kept = KeptText(server);
        Assert.Contains("boards/a", kept);
        Assert.All([old, eve.Token, vic.Token], credential => Assert.DoesNotContain(credential[^40..], kept));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("AddJwtBearer")]
    [InlineData("AddOpenIdConnect")]
    public async Task A_revoked_user_stays_revoked_after_a_silent_login_at_the_identity_provider(string handler)
    {
        await using var provider = await new MockProvider { HasSessions = true }.StartAsync();
        await using var server = await new TeamServer { Authentication = AuthenticationOf(handler, provider) }.StartAsync();
        string old = await server.LogInAsync("eve");
        await server.Users.RevokeAsync("eve");

        string silent = await server.LogInAsync("eve");
        await UserDevice.AssertRevokedAsync(server, silent);
        Assert.NotEqual(await server.SinceAsync(old), await server.SinceAsync(silent));   // a page accepts a silent login after signOut

        provider.EndSessions();
        await using var eve = await UserDevice.LogInAsync(server, "eve", token: await server.LogInAsync("eve"));
        await eve.SaveAsync("authenticated again");
    }

    private static AppAuthentication AuthenticationOf(string handler, MockProvider provider) => handler switch
    {
        "AddCookie" => new CustomAuthentication(services => services.AddAuthentication().AddCookie()),
        "AddBearerToken" => new CustomAuthentication(services => services.AddAuthentication().AddBearerToken()),
        "AddIdentityApiEndpoints with cookies" => new IdentityAuthentication(useCookies: true),
        "AddIdentityApiEndpoints with tokens" => new IdentityAuthentication(useCookies: false),
        "AddJwtBearer" => new JwtAuthentication(provider),
        "AddOpenIdConnect" => new OpenIdAuthentication(provider),
        _ => throw new ArgumentOutOfRangeException(nameof(handler)),
    };

    // The log, the store's settings, and the claims that are encoded in the settings.
    private static string KeptText(TeamServer server)
    {
        var settings = server.Node.Journal.Settings("").Select(one => one.Key + Encoding.UTF8.GetString(one.Value.Span));
        var claims = new LoginRecords(server.Node.Journal).DevicesOf(HhsUsers.HashOf("eve")).SelectMany(device => device.Claims.Claims);
        return string.Join('\n', server.Log.Lines.Select(line => line.Text).Concat(settings).Concat(claims.Select(claim => claim.Value)));
    }
}
