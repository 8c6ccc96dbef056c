using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Samples.Login;

/// <summary>Samples of docs/server/login.md.</summary>
public sealed class LoginSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_login_sample_identifies_a_logged_in_user_and_returns_her_teams_cards_in_its_report()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings lie beside the tests
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Logging.ClearProviders();
        builder.Services.AllowMemoryStore().AddDataProtection().UseEphemeralDataProtectionProvider();

        // Program.cs
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Card>("boards");   // boards/a, boards/b, ...
        builder.Services.AddAuthentication().AddCookie();
        builder.Services.AddAuthorization();
        var app = builder.Build();
        await using var ended = app;
        app.UseFileServer();

        app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
            name != $"boards/{user.FindFirstValue("team")}" ? Access.None
            : user.IsInRole("editor") ? Access.Write : Access.Read).RequireAuthorization();

        app.MapGet("/report", (ClaimsPrincipal user, IReplicatedMaps<Card> boards) =>
            boards[user.FindFirstValue("team")!].Where(card => !card.Done).ToListAsync()).RequireAuthorization();

        app.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, "eve"), new("team", "a")], "Cookies"))));
        await app.StartAsync();
        await app.Services.GetRequiredService<IReplicatedMaps<Card>>()["a"].AddAsync(new("bread", false));
        using var http = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = new(app.Urls.Single()) };
        Assert.False((await http.GetAsync("/sync")).IsSuccessStatusCode);
        await http.GetAsync("/login");
        Assert.Contains("user", (await http.GetFromJsonAsync<Dictionary<string, string>>("/sync"))!.Keys);
        Assert.Contains("\"title\":\"bread\"", await http.GetStringAsync("/report"), StringComparison.Ordinal);

        var users = app.Services.GetRequiredService<HhsUsers>();
        await users.RefreshAsync("eve");   // asks the callback again, also for her offline devices
        await users.RevokeAsync("eve");    // ends all her rights and connections, until a later login
        await app.StopAsync();
    }
}

record Card(string Title, bool Done);
