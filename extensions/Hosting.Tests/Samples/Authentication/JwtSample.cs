using System.Security.Claims;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The samples of JWT bearer tokens and Entra ID in docs/server/authentication.md.</summary>
public sealed partial class JwtSample : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-jwt").FullName;
    private readonly MovedClock _clock = new();
    private volatile string? _token;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_survives_an_expired_token_and_signing_out_deletes_the_store_but_leaves_the_token_valid()
    {
        await using var provider = await new MockProvider { Time = _clock, AddClaims = AddClaims }.StartAsync();
        await using var server = await StartAsync(provider);
        var (folder, sync) = (_folder, server.Address);
        _token = provider.TokenOf("ann");
        await using var hhs = new HhsPeer { Folder = folder, Server = sync, Token = GetAccessTokenAsync };   // sync is https://app.example/sync
        var board = hhs.Map("boards/a", JwtJson.Default.Card);
        await board.AddAsync(new("before"));
        Assert.True(await hhs.SyncAsync(Hang.Wait, Cancel));

        _clock.Move(TimeSpan.FromMinutes(61));   // less than the handler's ClockSkew after the token's end
        await hhs.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state.Status == SyncStatus.Expired, Cancel);
        await board.AddAsync(new("waiting"));
        Assert.Contains("has not saved", (await Assert.ThrowsAsync<HhsException>(() => hhs.SignOutAsync())).Message);
        _token = provider.TokenOf("ann");
        Assert.True(await hhs.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(["before", "waiting"], await server.TitlesAsync());

        await hhs.SignOutAsync();
        Assert.Empty(Directory.GetFileSystemEntries(folder));
        await using var other = await UserDevice.LogInAsync(server, "ann", token: _token);
        await other.SeesAsync("waiting");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Tokens_with_different_subjects_and_one_oid_belong_to_one_user()
    {
        await using var provider = await new MockProvider { AddClaims = AddClaims }.StartAsync();
        await using var server = await StartAsync(provider, builder =>
        {
            builder.Services.Configure<HhsLoginOptions>(login => login.UserId = user => user.FindFirstValue("oid"));
        });
        await using var web = await UserDevice.LogInAsync(server, "ann", token: provider.TokenOf("ann on the web"));
        await using var desktop = await UserDevice.LogInAsync(server, "ann", token: provider.TokenOf("ann on the desktop"));
        await Task.WhenAll(web.OpenAsync(), desktop.OpenAsync());
        Assert.Equal(2, (await server.Users.DevicesAsync("id of ann", Cancel)).Count);
    }

    private static void AddServices(WebApplicationBuilder builder)
    {
        builder.Services.AddAuthentication().AddJwtBearer(jwt =>
        {
            jwt.Authority = builder.Configuration["Login:Authority"];   // such as https://login.example
            jwt.Audience = builder.Configuration["Login:Audience"];
            jwt.MapInboundClaims = false;                               // claims keep the names that they have in the token
        });
    }

    private static void MapEndpoints(WebApplication app)
    {
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
            name == "boards/a" && user.HasClaim("roles", "editor") ? Access.Write : Access.None).RequireAuthorization();
    }

    private Task<TeamServer> StartAsync(MockProvider provider, Action<WebApplicationBuilder>? configure = null) =>
        new TeamServer { Authentication = new CustomAuthentication(_ => { }), Endpoints = MapEndpoints }.StartAsync((builder, _) =>
        {
            (builder.Configuration["Login:Authority"], builder.Configuration["Login:Audience"]) = (provider.Address, MockProvider.Client);
            AddServices(builder);
            builder.Services.AddSingleton<TimeProvider>(_clock);
            builder.Services.ConfigureAll<JwtBearerOptions>(jwt => (jwt.RequireHttpsMetadata, jwt.BackchannelTimeout) = (false, Hang.Wait));
            configure?.Invoke(builder);
        });

    private Task<string?> GetAccessTokenAsync(CancellationToken cancel) => Task.FromResult(_token);

    private static void AddClaims(Dictionary<string, object> claims) => (claims["roles"], claims["oid"]) = ("editor", "id of ann");

    [JsonSerializable(typeof(Card))]
    private sealed partial class JwtJson : JsonSerializerContext;
}
