using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Runs the server and the web page of docs/server/README.md.</summary>
[Trait("Category", "Long")]
public sealed class ServerIndexTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    record Job(string Title, bool IsClosed = false);

    [Fact(Timeout = Hang.Test)]
    public async Task The_sample_page_saves_a_job_shows_the_servers_changes_reports_a_rejected_write_and_reloads_offline()
    {
        await using var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var app = BuildApp();
        await app.StartAsync();
        var jobs = app.Services.GetRequiredService<IReplicatedMaps<Job>>()["north"];
        await page.GoToAsync($"{app.Urls.Single()}/login");
        await page.GoToAsync(app.Urls.Single());
        await foreach (var change in jobs.ChangesAsync(withAll: true).Take(1)) Assert.Equal(new Job("Repair the pump"), change.Item);

        await jobs.PutAsync("valve", new Job("Replace the valve", IsClosed: true));
        await CheckedSite.RunAsync(page, """
            const shows = text => until(() => document.body.innerText.includes(text));
            await shows('Repair the pump');
            await shows('Replace the valve');
            await jobs.update('valve', { title: 'Too late' });
            await shows('0 unsaved. This job is closed.');
            same((await failureOf(hhs.map('jobs/south'))).split(':')[0], 'Declined');
            await window.cached;
            """);
        Assert.Equal("Replace the valve", (await jobs.GetAsync("valve"))?.Title);
        await page.GoToAsync("about:blank");
        string address = app.Urls.Single();
        await app.StopAsync();

        await page.GoToAsync(address);
        await CheckedSite.RunAsync(page, "await until(() => document.body.innerText.includes('Replace the valve'));");
    }

    private static WebApplication BuildApp()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0));
        builder.Logging.ClearProviders();
        builder.Services.AddRouting().AddAuthorization().AddAuthentication().AddCookie();
        builder.Services.AllowMemoryStore().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.Configure<HhsLoginOptions>(login => login.WebFolder = Site.Folder);

        // Program.cs
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs"))
            .AddMaps<Job>("jobs")   // one map of jobs for each team: jobs/north, jobs/south, ...
            .Check((Change<Job> change) => change.Before is { IsClosed: true } ? "This job is closed." : null);

        var app = builder.Build();
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
            name == $"jobs/{user.FindFirstValue("team")}" ? Access.Write : Access.None).RequireAuthorization();

        app.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, "ann"), new("team", "north")], "Test"))));
        // The test needs the script's variables, and the script never gets past its last loop.
        string html = Checkout.Samples("docs/server/README.md", "html").Single()
            .Replace("keepOffline({", "window.cached = keepOffline({", StringComparison.Ordinal)
            .Replace("for await", "Object.assign(window, { hhs, jobs }); for await", StringComparison.Ordinal);
        app.MapGet("/", () => Results.Content(html, "text/html"));
        return app;
    }
}
