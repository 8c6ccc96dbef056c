using System.Diagnostics;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Bench.Tab;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using PuppeteerSharp;

namespace Hhs.Bench.Login;

/// <summary>The processor time that a page needs to open many small collections of a server: the first time, after a reconnect, and after a reload.</summary>
/// <remarks>Further builds of the page's runtime can be named. They are measured by turns, each with a new browser and a new server.</remarks>
internal static class CollectionsScenario
{
    public static async Task<int> RunAsync(TextWriter output, int count, int rounds, IEnumerable<string> otherRuntimes)
    {
        if (TabScenario.FilesOrComplain() is not { } files) return 2;
        output.WriteLine($"| {count} collections: processor seconds of the page (elapsed) | new | reconnect | reload |");
        output.WriteLine("|---|---:|---:|---:|");
        for (int round = 0; round < rounds; round++)
        {
            foreach (string runtime in otherRuntimes.Prepend(files)) output.WriteLine($"| {runtime} | {await MeasureAsync(runtime, count)} |");
        }
        return 0;
    }

    private static async Task<string> MeasureAsync(string runtime, int count)
    {
        HttpContext? socket = null;
        await using var app = await StartServerAsync(runtime, http => socket = http);
        var jobs = app.Services.GetRequiredService<IReplicatedMaps<Job>>();
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => jobs[$"{i}"].PutAsync("a", new($"job {i}"))));
        await using var browser = await TabScenario.LaunchAsync();
        var session = await browser.CreateCDPSessionAsync();
        var page = await browser.NewPageAsync();
        await LoadAsync();

        string first = await TimeAsync(session, () => page.EvaluateFunctionAsync(OpenAll, count));
        await page.EvaluateExpressionAsync("window.lost = when(maps[0], 'offline'); 0");
        string reconnect = await TimeAsync(session, () =>
        {
            socket!.Abort();
            return page.EvaluateExpressionAsync("lost.then(allOnline)");
        });
        string reload = await TimeAsync(session, async () =>
        {
            await LoadAsync();
            await page.EvaluateFunctionAsync(OpenAll, count);
            await page.EvaluateExpressionAsync("allOnline()");
        });
        await app.StopAsync();
        return $"{first} | {reconnect} | {reload}";

        async Task LoadAsync()
        {
            await page.GoToAsync(app.Urls.Single());
            await page.EvaluateFunctionAsync(Start);
        }
    }

    private static async Task<string> TimeAsync(ICDPSession browser, Func<Task> work)
    {
        double before = await RendererSecondsAsync(browser);
        var clock = Stopwatch.StartNew();
        await work();
        var elapsed = clock.Elapsed;
        await Task.Delay(TimeSpan.FromSeconds(1.5));   // Work that the page has put off counts too.
        return $"{await RendererSecondsAsync(browser) - before:0.0} ({elapsed.TotalSeconds:0.0})";
    }

    private static async Task<double> RendererSecondsAsync(ICDPSession browser) =>
        (await browser.SendAsync("SystemInfo.getProcessInfo"))!.Value.GetProperty("processInfo").EnumerateArray()
            .Where(process => process.GetProperty("type").GetString() == "renderer").Max(process => process.GetProperty("cpuTime").GetDouble());

    private static async Task<WebApplication> StartServerAsync(string runtime, Action<HttpContext> onSocket)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().Configure<HhsLoginOptions>(options => options.WebFolder = runtime);
        builder.Services.AddHhs(options => options.Settings = new() { Journal = new() { Provider = JournalProvider.Memory } }).AddMaps<Job>("jobs");
        var app = builder.Build();
        app.Use((http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, "tina")], "Bench"));
            if (http.Request.Headers.Upgrade.Count > 0) onSocket(http);
            return next(http);
        });
        app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.Write);
        app.MapGet("/", () => Results.Content("<!DOCTYPE html>", "text/html"));
        await app.StartAsync();
        return app;
    }

    private sealed record Job(string Title);

    private const string Start = """
        async () => {
          window.hhs = await (await import('/sync/hhs.js')).open({ server: '/sync' });
          window.when = (map, status) => new Promise(resolve => { const stop = map.onSync(state => state.status === status && resolve(stop())); });
          window.allOnline = async () => { for (const map of maps) await when(map, 'online'); };
        }
        """;

    private const string OpenAll = """
        async count => {
          window.maps = await Promise.all(Array.from({ length: count }, async (_, i) => {
            const map = await hhs.map(`jobs/${i}`);
            if (!await map.get('a')) throw new Error(`jobs/${i} is empty`);
            return map;
          }));
        }
        """;
}
