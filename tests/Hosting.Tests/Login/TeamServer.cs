using System.Collections.Concurrent;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting.Tests.Login;

internal sealed record Card(string Title, bool Done = false, Attachment? File = null);

/// <summary>An app with a board for each team, on a real port. A token is the user's name and the second of the login.</summary>
internal sealed class TeamServer : IAsyncDisposable
{
    private WebApplication _app = null!;

    /// <summary>The app's own table of rights, by user and name.</summary>
    public ConcurrentDictionary<(string User, string Name), Access> Rights { get; } = new()
    {
        [("ann", "boards/a")] = Access.Write, [("eve", "boards/a")] = Access.Write, [("vic", "boards/a")] = Access.Read, [("bob", "boards/b")] = Access.Write,
    };

    /// <summary>Awaited by each call of the callback, with the user and the name.</summary>
    public Func<string, string, Task> BeforeAnswer { get; set; } = (_, _) => Task.CompletedTask;

    public HostLog Log { get; } = new();

    public Uri Address { get; private set; } = new("http://127.0.0.1:0");

    public IServiceProvider Services => _app.Services;

    public HhsUsers Users => Services.GetRequiredService<HhsUsers>();

    public IReplicatedMaps<Card> Boards => Services.GetRequiredService<IReplicatedMaps<Card>>();

    public static string TokenOf(string user) => $"{user}.{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";

    /// <summary>Starts, at the port that it had before.</summary>
    public async Task<TeamServer> StartAsync(Action<WebApplicationBuilder, HhsBuilder>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings lie beside the tests
        builder.Configuration.AddInMemoryCollection();
        builder.WebHost.UseUrls(Address.GetLeftPart(UriPartial.Authority));
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.Services.AddAuthorization().AddAuthentication("Token").AddScheme<AuthenticationSchemeOptions, TokenHandler>("Token", null);
        configure ??= (_, _) => { };
        configure(builder, builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Card>("boards"));
        _app = builder.Build();
        _app.MapHhs("/sync", async (user, name) =>
        {
            await BeforeAnswer(user.Identity!.Name!, name);
            return Rights.GetValueOrDefault((user.Identity.Name!, name));
        }).RequireAuthorization();
        await _app.StartAsync();
        Address = new($"{_app.Urls.Single()}/sync");
        return this;
    }

    public async Task<string[]> TitlesAsync(string team = "a") => [.. (await Boards[team].ToDictionaryAsync()).Values.Select(card => card.Title).Order()];

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private sealed class TokenHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            if ($"{Request.Headers.Authorization}".Split(' ', '.') is not ["Bearer", var name, var time] || !long.TryParse(time, out long second))
                return Task.FromResult(AuthenticateResult.NoResult());
            var issued = DateTimeOffset.FromUnixTimeSeconds(second);
            var user = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, name)], "Token"));
            return Task.FromResult(AuthenticateResult.Success(new(user, new() { IssuedUtc = issued, ExpiresUtc = issued.AddHours(8) }, "Token")));
        }
    }
}
