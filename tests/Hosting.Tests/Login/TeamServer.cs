using System.Collections.Concurrent;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting.Tests.Login;

internal sealed record Card(string Title, bool Done = false, Attachment? File = null);

/// <summary>An app with a board for each team, on a real port. A token is the user's name and the second of the login, also in a cookie.</summary>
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

    /// <summary>A callback in the place of the one that reads <see cref="Rights"/>.</summary>
    public Delegate? Callback { get; init; }

    public HhsNode Node => Services.GetRequiredService<HhsNode>();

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
        builder.Services.Configure<HhsLoginOptions>(options => options.CallbackTimeout = Hang.Wait);
        configure ??= (_, _) => { };
        configure(builder, builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Card>("boards"));
        _app = builder.Build();
        _app.MapHhs("/sync", Callback ?? AnswerAsync).RequireAuthorization();
        await _app.StartAsync();
        Address = new($"{_app.Urls.Single()}/sync");
        return this;
    }

    public Task<TeamServer> StartAsync(Action<HhsLoginOptions> options) => StartAsync((builder, _) => builder.Services.Configure(options));

    /// <summary>Changes a right in the board of team A, and tells the library.</summary>
    public Task GiveAsync(string user, Access access)
    {
        Rights[(user, "boards/a")] = access;
        return Users.RefreshAsync(user);
    }

    public Task AllGoneAsync(string user) => Eventually.Holds(() => Users.SocketsOf(HhsUsers.HashOf(user)).Count == 0, "the user's sockets have ended");

    public async Task<string[]> TitlesAsync(string team = "a") => [.. (await Boards[team].ToDictionaryAsync()).Values.Select(card => card.Title).Order()];

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private async Task<Access> AnswerAsync(ClaimsPrincipal user, string name)
    {
        await BeforeAnswer(user.Identity!.Name!, name);
        return Rights.GetValueOrDefault((user.Identity.Name!, name));
    }

    private sealed class TokenHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            string token = Request.Cookies["login"] ?? $"{Request.Headers.Authorization}".Replace("Bearer ", "", StringComparison.Ordinal);
            if (token.Split('.') is not [var name, var time] || !long.TryParse(time, out long second))
                return Task.FromResult(AuthenticateResult.NoResult());
            var issued = DateTimeOffset.FromUnixTimeSeconds(second);
            var user = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, name), new("access_token", token)], "Token"));
            return Task.FromResult(AuthenticateResult.Success(new(user, new() { IssuedUtc = issued, ExpiresUtc = issued.AddHours(8) }, "Token")));
        }
    }
}
