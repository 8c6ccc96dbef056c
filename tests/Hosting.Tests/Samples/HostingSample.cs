using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Samples.Rules;

namespace Hhs.Hosting.Tests;

/// <summary>The tenants of docs/server/hosting.md, and the lockout of docs/server/restore.md.</summary>
public sealed class HostingSample : IDisposable
{
    private readonly DataFolder _first = new(), _second = new();

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_tenants_share_neither_collections_nor_users_of_the_same_name()
    {
        var builder = CreateBuilder();
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Job>("jobs");   // jobs/acme/north, jobs/zenith/north, ...
        builder.Services.Configure<HhsLoginOptions>(options => options.UserId = user =>
            user.FindFirstValue("tenant") is { } tenant && user.FindFirstValue("sub") is { } id ? $"{tenant}/{id}" : null);
        await using var app = builder.Build();
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
            name.Split('/') is [_, var tenant, _] && user.HasClaim("tenant", tenant) ? Access.Write : Access.None).RequireAuthorization();
        await app.StartAsync();

        await using var ofAcme = LogIn(app, "ann@acme", _first);
        await using var ofZenith = LogIn(app, "ann@zenith", _second);
        await ofAcme.Map("jobs/acme/north", TestJson.Default.Job).PutAsync("1", new("boiler", IsClosed: false));
        var refused = await Assert.ThrowsAsync<HhsException>(() => ofZenith.Map("jobs/acme/north", TestJson.Default.Job).GetAsync("1"));
        Assert.Contains("you have no access to it", refused.Message, StringComparison.Ordinal);
        Assert.Single(await app.Services.GetRequiredService<HhsUsers>().DevicesAsync("acme/ann"));

        Assert.True(await ofAcme.SyncAsync(Hang.Wait));
        var jobs = app.Services.GetRequiredService<IReplicatedMaps<Job>>();
        Assert.Equal(["acme/north"], await jobs.NamesAsync());
        Assert.Equal("boiler", (await jobs["acme/north"].GetAsync("1"))?.Title);
        await app.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_user_who_is_locked_out_keeps_her_writes_and_saves_them_afterwards()
    {
        var builder = CreateBuilder();
        builder.Configuration["LockedOut:0"] = "vic";
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Job>("jobs");
        await using var app = builder.Build();
        var lockedOut = app.Configuration.GetSection("LockedOut");   // an array of user ids
        app.MapHhs("/sync", AccessOf).RequireAuthorization().RequireAuthorization(policy => policy.RequireAssertion(request =>
            lockedOut.GetChildren().All(id => id.Value != request.User.FindFirstValue(ClaimTypes.NameIdentifier))));
        await app.StartAsync();
        await using (var before = LogIn(app, "eve@acme", _first)) await before.Map("jobs/a", TestJson.Default.Job).GetAsync("1");

        lockedOut["0"] = "eve";
        await using var eve = LogIn(app, "eve@acme", _first);
        await eve.Map("jobs/a", TestJson.Default.Job).PutAsync("1", new("boiler", IsClosed: false));
        await eve.SyncStatesAsync("jobs/a").FirstAsync(state => state is { Status: SyncStatus.Expired, Access: Access.Write, Unsaved: > 0 });

        lockedOut["0"] = "vic";
        Assert.True(await eve.SyncAsync(Hang.Wait));
        Assert.NotNull(await app.Services.GetRequiredService<IReplicatedMaps<Job>>()["a"].GetAsync("1"));
        await app.StopAsync();
    }

    private static Access AccessOf(ClaimsPrincipal user, string name) => Access.Write;

    private static HhsPeer LogIn(WebApplication app, string token, DataFolder folder) =>
        new() { Folder = folder.Path, Server = new($"{app.Urls.Single()}/sync"), Token = _ => Task.FromResult<string?>(token) };

    // A token has the form USER@TENANT.
    private static WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings lie beside the tests
        builder.Configuration.AddInMemoryCollection();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.Configure<HhsLoginOptions>(options => options.CallbackTimeout = Hang.Wait);
        builder.Services.AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication().AddBearerToken(bearer => bearer.Events.OnMessageReceived = login =>
        {
            string[] parts = $"{login.Request.Headers.Authorization}"["Bearer ".Length..].Split('@');
            Claim[] claims = [new("sub", parts[0]), new(ClaimTypes.NameIdentifier, parts[0]), new("tenant", parts[1])];
            login.Principal = new(new ClaimsIdentity(claims, "Test"));
            login.Success();
            return Task.CompletedTask;
        });
        return builder;
    }
}
