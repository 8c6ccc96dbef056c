using System.Net.Http.Json;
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

/// <summary>The tenants of docs/server/hosting.md, and the endpoints of docs/server/restore.md.</summary>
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
    public async Task An_admin_reads_the_report_of_a_recovery_and_ends_it()
    {
        using var folder = new DataFolder();
        Hhs.Actors.IdentityFile.LoadOrCreate(Path.Combine(folder.Path, "identity.json"));
        var builder = CreateBuilder();
        builder.Configuration["Hhs:restored"] = "2027-01-31";
        builder.Configuration["Hhs:data-directory"] = folder.Path;
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Job>("jobs");
        builder.Services.AddAuthorizationBuilder().AddPolicy("admin", policy => policy.RequireClaim("sub", "ann"));
        await using var app = builder.Build();
        app.MapGet("/recovery", (HhsStorage storage) => storage.RecoveryReportAsync()).RequireAuthorization("admin");
        app.MapPost("/recovery/end", (HhsStorage storage) => storage.EndRecoveryAsync()).RequireAuthorization("admin");
        app.MapPost("/recovery/erasures", (HhsStorage storage, bool confirm) => storage.ResolveErasuresAsync(confirm)).RequireAuthorization("admin");
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new(app.Urls.Single()), DefaultRequestHeaders = { Authorization = new("Bearer", "ann@acme") } };

        Assert.Equal(RecoveryStatus.Running, (await http.GetFromJsonAsync<RecoveryReport>("/recovery"))!.Status);
        using var ended = await http.PostAsync("/recovery/end", null);
        Assert.Contains("\"EndedByCall\"", await ended.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var resolved = await http.PostAsync("/recovery/erasures?confirm=true", null);
        Assert.True(resolved.IsSuccessStatusCode);
        await app.StopAsync();
    }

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
        builder.Services.AllowMemoryStore().AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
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
