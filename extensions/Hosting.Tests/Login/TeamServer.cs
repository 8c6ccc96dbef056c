using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Security.Claims;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Login;

internal sealed record Card(string Title, bool Done = false, Attachment? File = null);

/// <summary>An app with a board for each team, on a real port.</summary>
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

    public Uri Address { get; set; } = new("http://127.0.0.1:0");

    /// <summary>A callback in the place of the one that reads <see cref="Rights"/>.</summary>
    public Delegate? Callback { get; init; }

    /// <summary>Registers the app's collections, in the place of the unchecked family <c>boards</c>.</summary>
    public Action<HhsBuilder> Collections { get; init; } = hhs => hhs.AddMaps<Card>("boards");

    public AppAuthentication Authentication { get; init; } = new TeamAuthentication();

    /// <summary>Maps all endpoints, in the place of the default <c>/sync</c> and those of <see cref="Authentication"/>.</summary>
    public Action<WebApplication>? Endpoints { get; init; }

    public HhsNode Node => Services.GetRequiredService<HhsNode>();

    public IServiceProvider Services => _app.Services;

    public HhsUsers Users => Services.GetRequiredService<HhsUsers>();

    public IReplicatedMaps<Card> Boards => Services.GetRequiredService<IReplicatedMaps<Card>>();

    /// <summary>A token that the default <see cref="Authentication"/> accepts.</summary>
    public static string TokenOf(string user) => TeamAuthentication.TokenOf(user, DateTimeOffset.UtcNow);

    /// <summary>Starts, at the port that it had before.</summary>
    public async Task<TeamServer> StartAsync(Action<WebApplicationBuilder, HhsBuilder>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings lie beside the tests
        builder.Configuration.AddInMemoryCollection();
        builder.WebHost.UseUrls(Address.GetLeftPart(UriPartial.Authority));
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.Services.AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.Configure<HhsLoginOptions>(options => options.CallbackTimeout = Hang.Wait);
        configure ??= (_, _) => { };
        var hhs = builder.Services.AllowMemoryStore().AddHhs(builder.Configuration.GetSection("Hhs"));
        Collections(hhs);
        Authentication.AddTo(builder.Services);
        configure(builder, hhs);
        _app = builder.Build();
        (Endpoints ?? MapDefaultEndpoints)(_app);
        await _app.StartAsync();
        Address = new($"{_app.Urls.Single()}/sync");
        return this;
    }

    public Task<TeamServer> StartAsync(Action<HhsLoginOptions> options) => StartAsync((builder, _) => builder.Services.Configure(options));

    public Task<TeamServer> StartAsync(DataFolder folder) => StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);

    /// <inheritdoc cref="AppAuthentication.LogInAsync"/>
    public Task<string> LogInAsync(string user) => Authentication.LogInAsync(Address, user);

    /// <summary>The value by which a page distinguishes one login from the next.</summary>
    public async Task<string> SinceAsync(string credential)
    {
        using var http = new HttpClient();
        UserDevice.SetCredential(credential, http.DefaultRequestHeaders.Add);
        return (await http.GetFromJsonAsync<Dictionary<string, string>>(Address))!["since"];
    }

    /// <summary>Changes a right in a collection, and tells the library.</summary>
    public Task GiveAsync(string user, Access access, string name = "boards/a")
    {
        Rights[(user, name)] = access;
        return Users.RefreshAsync(user);
    }

    /// <summary>Ends a recovery without waiting for the missing devices.</summary>
    public Task EndRecoveryAsync() => Services.GetRequiredService<HhsStorage>().EndRecoveryAsync();

    public Task AllGoneAsync(string user) => Eventually.Holds(() => Users.SocketsOf(HhsUsers.HashOf(user)).Count == 0, "the user's sockets have ended");

    public async Task<string[]> TitlesAsync(string team = "a") => [.. (await Boards[team].ToDictionaryAsync()).Values.Select(card => card.Title).Order()];

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private void MapDefaultEndpoints(WebApplication app)
    {
        Authentication.Map(app);
        app.MapHhs("/sync", Callback ?? AnswerAsync).RequireAuthorization();
    }

    private async Task<Access> AnswerAsync(ClaimsPrincipal user, string name)
    {
        await BeforeAnswer(user.Identity!.Name!, name);
        return Rights.GetValueOrDefault((user.Identity.Name!, name));
    }
}
